"""tools/bench counts: the instructions, allocations and system calls of single statements, which a noisy machine hardly changes."""

import argparse
import glob
import os
import platform
import re
import shutil
import statistics
import subprocess
import tempfile
import time
import tomllib
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.cluster import Cluster, quick_start

from . import callgrind, usage
from .common import Failure, progress, run, wait_until
from .counts_loads import LOADS, REPEATS, TABLES, Client

BUDGETS = Path(ROOT, "tools/budgets.toml")
FAKETIME = "/usr/lib/*/faketime/libfaketime.so.1"
# Background work spoils single samples, so the median of this many counts.
SAMPLES = 5
# System calls need more: one checkpoint of a replica makes as many as twenty transactions do.
TRACED_SAMPLES = 80
# These loads also get their system calls counted, and their instructions sorted by kind.
DETAILED = ["read", "update", "block", "pgbench", "two-shards"]
# These nodes work in batches, which a median would miss. All samples count for them, with their background work.
BATCHING = {"update": ["followers"], "pgbench": ["followers"], "two-shards": ["followers", "meta"]}
# Followers apply entries after 400 ms of the slowed clock.
APPLY_SECONDS = 5
TITLES = {name: load.title for name, load in LOADS.items()} | {"describe": "psql's `\\d account`"}
ROLES = {"compute": "Compute node", "leader": "Leader", "followers": "Both followers", "meta": "All meta nodes"}
# For one transaction. The keys are those of the budgets, and a role followed by a kind.
Counts = dict[str, float]


def add_arguments(commands) -> None:
    parser = commands.add_parser("counts", help="instructions, allocations and system calls of single statements")
    parser.add_argument("loads", nargs="*", metavar="LOAD", help=f"only these: {', '.join(TITLES)}")
    parser.add_argument("--check", action="store_true", help="fails if a count is more than a tenth above tools/budgets.toml")
    parser.add_argument("--keep", metavar="FOLDER", type=Path, help="keeps Callgrind's profiles and the system calls by name there")
    parser.add_argument("--callers", type=int, default=0, help="the depth of the stacks in profiles (0); needs a quiet machine")
    parser.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if unknown := set(arguments.loads) - set(TITLES):
        parser.error(f"there is no load {', '.join(sorted(unknown))}; the loads are {', '.join(TITLES)}")
    if arguments.callers < 0:
        parser.error("--callers must not be negative")


class Site:
    """A quick start with the tables of the loads."""

    def __init__(self, cluster: Cluster, folder: Path, kept: Path) -> None:
        self.cluster, self.database, self.folder, self.kept = cluster, cluster.database, folder, kept
        self.database.psql(TABLES)
        # Otherwise the cluster would do this during the first samples.
        self.database.psql("ANALYZE")
        cluster.stop()

    @contextmanager
    def under(self, tool: list[str]) -> Iterator[Client]:
        """Runs the cluster under the tool. All clocks go ten times slower, so that leaders stay and timers count for little."""
        progress(f"starting it again under {tool[0]} …")
        # libfaketime changes the environment of its first program, after which Swift finds no arguments. Hence the second env.
        command = [
            *tool, "env", f"LD_PRELOAD={glob.glob(FAKETIME)[0]}", "FAKETIME=+0 x0.1", "env",
            self.cluster.program, "quickstart", "start", "--data", self.cluster.data, "--console-port", "0"]
        with open(self.folder / "log", "wb") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
            try:
                writes = "".join(f"UPDATE {table} SET balance = 1 WHERE id = 1;" for table in ("account", "far_account"))
                wait_until(
                    "the cluster serves", lambda: process.poll() is not None or self.database.psql(f"{writes} SELECT 1"), 300)
                if process.returncode is not None:
                    raise Failure(f"the cluster has ended under {tool[0]}:\n{(self.folder / 'log').read_text()}")
                client = Client(self.database.port)
                yield client
                client.connection.close()
            finally:
                process.terminate()

    def describe(self, times: int) -> None:
        run(["psql", "-X", *["-c", "\\d account"] * times], env=self.database.environment())

    def shard_leader(self) -> str:
        # A node under Valgrind often answers too late.
        return wait_until("shard 1 has a leader", lambda: self.cluster.status()["shards"][0].get("leader"), 120)


class Profiler:
    """Takes samples from the nodes that run under Callgrind."""

    def __init__(self, site: Site) -> None:
        self.site, self.leader = site, site.shard_leader()
        self.pids = {node: folder.name for node, folder in usage.processes(site.cluster.data).items()}
        self.nodes = {
            "compute": ["compute-1"], "leader": [self.leader], "meta": [node for node in self.pids if node.startswith("meta")],
            "followers": [node for node in self.pids if node.startswith("storage-1") and node != self.leader]}

    def tell(self, roles: list[str], *words: str) -> None:
        commands = [
            ["vgdb", "--max-invoke-ms=10", f"--pid={self.pids[node]}", *words] for role in roles for node in self.nodes[role]]
        with ThreadPoolExecutor() as pool:
            list(pool.map(partial(run, timeout=120), commands))

    def dump(self, roles: list[str]) -> dict[str, list[Path]]:
        """The profiles of each role's nodes since they were zeroed."""
        self.tell(roles, "dump")
        folder = self.site.folder
        return {
            role: [file.rename(folder / f"taken-{file.name}") for node in self.nodes[role]
                   for file in folder.glob(f"{self.pids[node]}.*")]
            for role in roles}

    def read(self, name: str, role: str, files: list[Path], times: int) -> Counts:
        sums: Counter[str] = Counter()
        for number, file in enumerate(sorted(files, key=callgrind.instructions, reverse=True), 1):
            profile = callgrind.Profile(file)
            sums.update({role: profile.own.total(), f"{role}-allocations": profile.allocations})
            if name in DETAILED:
                sums.update({f"{role} {kind}": cost for kind, cost in profile.by_kind().items()})
            shutil.move(file, self.site.kept / f"{name}.{role}{number if len(files) > 1 else ''}.x{times}")
        return {key: value / times for key, value in sums.items()}

    def count(self, name: str, work: Callable[[int], object], times: int) -> Counts:
        progress(f"{name} …")
        sampled, batching = ["compute", "leader"] if name in LOADS else ["compute"], BATCHING.get(name, [])
        self.tell(sampled + batching, "instrumentation", "on")
        work(times)
        time.sleep(APPLY_SECONDS if batching else 0)
        self.tell(batching, "zero")
        samples = []
        counts: Counts = {}
        for _ in range(SAMPLES):
            # This one renews the leases that have run out during a dump.
            work(1)
            self.tell(sampled, "zero")
            work(times)
            samples.append(self.dump(sampled))
        time.sleep(APPLY_SECONDS if batching else 0)
        for role, files in self.dump(batching).items():
            counts |= self.read(name, role, files, (times + 1) * SAMPLES)
        for role in sampled:
            median = sorted((sample[role][0] for sample in samples), key=callgrind.instructions)[SAMPLES // 2]
            counts |= self.read(name, role, [median], times)
        return counts


def difference(longer: Counts, base: Counts, times: int) -> Counts:
    return {key: (value - base[key]) / times for key, value in longer.items()}


def count_instructions(site: Site, names: list[str], callers: int) -> dict[str, Counts]:
    tool = [
        "valgrind", "--tool=callgrind", "--instr-atstart=no", "--trace-children=yes", f"--callgrind-out-file={site.folder}/%p",
        "--trace-children-skip-by-arg=manager-?,storage-2-?,compute-2,compute-3",
        *([f"--separate-callers={callers}", "--compress-mangled=yes"] if callers else [])]
    counts: dict[str, Counts] = {}
    with site.under(tool) as client:
        profiler = Profiler(site)
        for name in names:
            if load := LOADS.get(name):
                client.warm_up()
                whole = profiler.count(name, partial(client.run, load), load.times)
                counts[name] = difference(whole, counts[load.base], REPEATS) if load.base else whole
            else:
                # The second command of a session costs less than the first.
                base = profiler.count("connect", site.describe, 1)
                counts[name] = difference(profiler.count(name, lambda times: site.describe(times + 1), 1), base, 1)
        profiler.tell(list(ROLES), "instrumentation", "off")
        if site.shard_leader() != profiler.leader:
            raise Failure("the shard changed its leader during the run; repeat it with less other load on the machine")
    return counts


def count_system_calls(site: Site, names: list[str]) -> dict[str, Counts]:
    """Those of all nodes together."""
    trace, periods = site.folder / "trace", defaultdict(list)
    # With -D, the process that `under` ends is the quick start itself.
    with site.under(["strace", "-D", "-f", "-qq", "-ttt", "-e", "raw=all", "-o", str(trace)]) as client:
        for name in names:
            client.warm_up()
            client.run(LOADS[name])
            for _ in range(TRACED_SAMPLES):
                start = time.time()
                client.run(LOADS[name])
                periods[name].append((start, time.time()))
        folders = usage.processes(site.cluster.data)
        nodes = {thread: node for node, folder in folders.items() for thread in os.listdir(folder / "task")}
    calls = [
        (float(moment), nodes.get(thread, "other"), call)
        for thread, moment, call in re.findall(r"^(\d+) +([\d.]+) (\w+)\(", trace.read_text(), re.MULTILINE)]
    counts = {}
    for name in names:
        samples = [Counter((node, call) for moment, node, call in calls if start <= moment < end) for start, end in periods[name]]
        # The mean, because a replica's checkpoint falls into only some samples. A median has all of it or nothing.
        total, times = sum(samples[1:], samples[0]), LOADS[name].times
        runs = times * TRACED_SAMPLES
        syncs = [sum(number for (_, call), number in sample.items() if call in ("fsync", "fdatasync")) for sample in samples]
        counts[name] = {"system-calls": total.total() / runs, "syncs": statistics.median(syncs) / times}
        lines = [f"{node:12} {call:16} {number / runs:6.2f}\n" for (node, call), number in sorted(total.items())]
        (site.kept / f"{name}.system-calls").write_text("".join(lines))
    return counts


def table(heads: list[str], rows: list[list[str]]) -> None:
    if rows:
        lines = [f"| {' | '.join(row)} |" for row in [heads, *rows]]
        print(lines[0], "|---|" + "--:|" * (len(heads) - 1), *lines[1:], "", sep="\n", flush=True)


def report_instructions(counts: dict[str, Counts]) -> None:
    keys = [key for role in ROLES for key in (role, f"{role}-allocations")]
    table(
        ["Instructions", *(ROLES.get(key, "allocations") for key in keys)],
        [[TITLES[name], *(f"{round(one[key]):,}" if key in one else "" for key in keys)] for name, one in counts.items()])
    table(["Thousands of instructions", *callgrind.KINDS], [
        [f"{TITLES[name]}: {title.lower()}", *(f"{one.get(f'{role} {kind}', 0) / 1000:.0f}" for kind in callgrind.KINDS)]
        for name, one in counts.items() if name in DETAILED for role, title in ROLES.items() if role in one])


def check(counts: dict[str, Counts]) -> None:
    excesses = [
        f"{name}.{key} is {counts[name][key]:,.1f}; its budget is {budget:,}"
        for name, budgets in tomllib.loads(BUDGETS.read_text()).items() if name in counts
        for key, budget in budgets.items()
        if counts[name][key] > budget * 1.1 and (key not in ROLES or platform.machine() == "x86_64")]
    if excesses:
        raise Failure("\n  ".join(["these counts are more than a tenth above tools/budgets.toml:", *excesses]))


def benchmark(arguments: argparse.Namespace) -> None:
    if not all(map(shutil.which, ("vgdb", "strace", "objcopy"))) or not glob.glob(FAKETIME):
        raise Failure("programs are missing: run tools/dependencies counts")
    wanted = {*(arguments.loads or TITLES), *(LOADS[name].base for name in arguments.loads if name in LOADS)}
    names = [name for name in TITLES if name in wanted]
    with tempfile.TemporaryDirectory(prefix="kunlog-counts-", dir="/var/tmp") as directory:
        folder, program = Path(directory), f"{directory}/program"
        kept = arguments.keep or folder
        kept.mkdir(parents=True, exist_ok=True)
        # Valgrind would read the debug information again for each node.
        run(["objcopy", "--strip-debug", arguments.kunlog, program])
        with quick_start(program, directory, loops=1) as cluster:
            site = Site(cluster, folder, kept)
            detailed = [name for name in names if name in DETAILED]
            calls = count_system_calls(site, detailed) if detailed else {}
            counts = count_instructions(site, names, arguments.callers)
    report_instructions(counts)
    table(
        ["In the whole cluster", "System calls", "Syncs"],
        [[TITLES[name], f"{one['system-calls']:.0f}", f"{one['syncs']:.1f}"] for name, one in calls.items()])
    if arguments.check:
        check({name: one | calls.get(name, {}) for name, one in counts.items()})
