"""tools/bench counts: the instructions and allocations of single statements, which a noisy machine does not change."""

import argparse
import glob
import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from kunlog_tools.streams.site import wait_until

from . import usage
from .clusters import find_kunlog
from .common import Failure, progress, run
from .postgresql import Database
from .sharded import quick_start
from .watch import ROOT

TABLES = """
    CREATE TABLE account (id int PRIMARY KEY, balance int, filler text) WITH (shard = 1);
    CREATE TABLE entry (id int PRIMARY KEY, amount int, made timestamp) WITH (shard = 1);
    CREATE TABLE line (id int PRIMARY KEY, account int REFERENCES account) WITH (shard = 1);
    INSERT INTO account SELECT g, 0, repeat('x', 84) FROM generate_series(1, 20000) g"""
READ = "SELECT balance FROM account WHERE id = :id;"
UPDATE = "UPDATE account SET balance = balance + 1 WHERE id = :id;"
INSERT = "INSERT INTO entry VALUES (:new, 1, now());"
# The alias changes with each run, so no plan is reused.
NEW_JOIN = """SELECT a.balance, count(*) AS n:new FROM account a JOIN line l ON l.account = a.id LEFT JOIN entry e ON e.id = l.id
    WHERE a.id = :id GROUP BY a.balance ORDER BY 2;"""
# The statements, and how they are sent. A block has its own cost, so others in it count as the difference.
LOADS = {
    "SELECT": ([READ], "prepared"), "SELECT, unprepared": ([READ], "simple"), "UPDATE": ([UPDATE], "prepared"),
    "BEGIN, UPDATE, COMMIT": (["BEGIN;", UPDATE, "COMMIT;"], "prepared"),
    "a new join of three tables, with its planning": ([NEW_JOIN], "simple")}
IN_BLOCK = {
    "SELECT": (READ, "prepared"), "UPDATE": (UPDATE, "prepared"), "unprepared UPDATE": (UPDATE, "simple"),
    "INSERT": (INSERT, "prepared"), "INSERT with a foreign key check": ("INSERT INTO line VALUES (:new, :id);", "prepared")}
REPEATS = 4
ALLOCATORS = {"malloc", "calloc", "realloc", "posix_memalign", "aligned_alloc"}
Counts = list[float]


def add_arguments(commands) -> None:
    parser = commands.add_parser("counts", help="instructions and allocations of single statements")
    parser.add_argument("--transactions", type=int, default=128, help="of each load (128)")
    parser.add_argument("--keep", metavar="FOLDER", help="keeps the profiles there, for callgrind_annotate")
    parser.add_argument("--kunlog", help="the executable (.build/release/kunlog)")
    parser.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if arguments.transactions < 1:
        parser.error("--transactions must be positive")


def totals(profile: str) -> Counts:
    """Instructions and allocations in a file of Callgrind."""
    names = dict(re.findall(r"^c?fn=\((\d+)\) (\S+)", profile, re.MULTILINE))
    calls = re.findall(r"^cfn=\((\d+)\).*\ncalls=(\d+)", profile, re.MULTILINE)
    instructions = re.findall(r"^(?:summary|totals): (\d+)", profile, re.MULTILINE)[-1]
    return [int(instructions), sum(int(count) for callee, count in calls if names.get(callee) in ALLOCATORS)]


@contextmanager
def simulated(program: str, data: str, folder: Path) -> Iterator[None]:
    """Starts the cluster again, with Callgrind for a compute node and shard 1. All clocks go slower, so leaders stay."""
    run([program, "quickstart", "stop", "--data", data])
    command = [
        "valgrind", "--tool=callgrind", "--instr-atstart=no", "--trace-children=yes", f"--callgrind-out-file={folder}/%p",
        "--trace-children-skip-by-arg=meta-?,manager-?,storage-2-?,compute-2,compute-3",
        program, "quickstart", "start", "--data", data, "--console-port", "0"]
    clocks = {"LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketime.so.1")[0], "FAKETIME": "+0 x0.1"}
    with open(folder / "log", "wb") as log, subprocess.Popen(command, env=os.environ | clocks, stdout=log, stderr=log) as process:
        try:
            yield
        finally:
            process.terminate()


class Counter:
    def __init__(self, arguments: argparse.Namespace, cluster: Database, pids: dict[str, str], folder: Path) -> None:
        self.arguments, self.cluster, self.pids, self.folder = arguments, cluster, pids, folder

    def tell(self, *words: str) -> None:
        for pid in self.pids.values():
            run(["vgdb", f"--pid={pid}", *words])

    def count(self, name: str, statements: list[str], protocol: str) -> Counts:
        """For one transaction."""
        script = self.folder / "script"
        script.write_text("".join(f"\\set id random(1, 20000)\n\\set new random(1, 2000000000)\n{one}\n" for one in statements))
        command = ["pgbench", "-n", f"-M{protocol}", "-f", str(script)]
        return self.measure(name, lambda times: [*command, f"-t{times}"], 8, self.arguments.transactions)

    def measure(self, name: str, command: Callable[[int], list[str]], least: int, number: int) -> Counts:
        """For one repetition. Two runs of different length take the cost of connecting out."""
        progress(f"{name} …")
        runs = []
        for times in (least, least, least + number):
            self.tell("zero")
            run(command(times), env=self.cluster.environment())
            self.tell("dump")
            runs.append([value for role, pid in self.pids.items() for value in self.take(pid, f"{name}.{role}")])
        return [(long - short) / number for short, long in zip(*runs[1:], strict=True)]

    def take(self, pid: str, name: str) -> Counts:
        (file,) = self.folder.glob(f"{pid}.*")
        counts = totals(file.read_text())
        shutil.move(file, Path(self.arguments.keep or self.folder, name.replace(" ", "-")))
        return counts


def report(counter: Counter) -> None:
    def row(name: str, counts: Counts) -> None:
        print(f"| {name} | {' | '.join(f'{value:,.0f}' for value in counts)} |", flush=True)
    print("| Statement | Compute node: instructions | allocations | Shard's leader: instructions | allocations |")
    print("|---|--:|--:|--:|--:|")
    for name, (statements, protocol) in LOADS.items():
        row(name, counter.count(name, statements, protocol))
    blocks = {way: counter.count(f"block {way}", ["BEGIN;", UPDATE, "COMMIT;"], way) for way in ("prepared", "simple")}
    for name, (statement, protocol) in IN_BLOCK.items():
        longer = counter.count(f"further {name}", ["BEGIN;", UPDATE, *[statement] * REPEATS, "COMMIT;"], protocol)
        extra = [(long - short) / REPEATS for short, long in zip(blocks[protocol], longer, strict=True)]
        row(f"each extra {name} in a transaction", extra)
    row("psql's `\\d account`", counter.measure("describe", lambda times: ["psql", "-X", *["-c", "\\d account"] * times], 1, 4))


def benchmark(arguments: argparse.Namespace) -> None:
    if not shutil.which("vgdb") or not glob.glob("/usr/lib/*/faketime"):
        raise Failure("programs are missing: apt-get install valgrind libfaketime")
    program = find_kunlog(arguments.kunlog, ROOT)
    with tempfile.TemporaryDirectory(prefix="kunlog-counts-", dir="/var/tmp") as name, quick_start(program, name) as (data, port):
        cluster, folder = Database("kunlog", "127.0.0.1", port, "abc", "abc", "postgres"), Path(name)
        cluster.psql(TABLES)
        with simulated(program, data, folder):
            progress("starting it again under Valgrind …")
            wait_until("the cluster serves", lambda: cluster.psql("UPDATE account SET balance = 1 WHERE id = 1; SELECT 1"), 300)
            leader = json.loads(run([program, "cluster", "status", "--json", "--data", data]))["shards"][0]["leader"]
            pids = {role: usage.processes(data)[node].name for role, node in (("compute", "compute-1"), ("storage", leader))}
            counter = Counter(arguments, cluster, pids, folder)
            counter.tell("instrumentation", "on")
            report(counter)
