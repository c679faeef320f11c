"""tools/bench order: finds the functions that run most often, and writes their list for the linker."""

import argparse
import re
import shutil
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.cluster import quick_start

from . import sql_loads, sql_transactions, usage
from .common import Failure, progress, run
from .postgresql import Database

LIST = Path(ROOT, "tools/hot-functions.txt")
HEAD = "# Written by `tools/bench order`. The linker puts these functions side by side, and ignores names that no longer exist.\n"
# A function that was seen less often in all loads stays where it is.
MINIMUM_SAMPLES = 3


def add_arguments(commands) -> None:
    parser = commands.add_parser("order", help="writes tools/hot-functions.txt")
    parser.add_argument("--duration", type=int, default=4, help="seconds of each load (4)")
    parser.set_defaults(run=write_list, threads=1, protocol="prepared", clients=4)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if arguments.duration < 1:
        parser.error("--duration must be positive")


def loads(database: Database, arguments: argparse.Namespace, folder: Path) -> Iterator[tuple[str, Callable[[], object]]]:
    """The simplest first: what later ones share with it stays together."""
    yield "rest", partial(time.sleep, arguments.duration)
    sql_loads.prepare(database)
    for name in sql_loads.STATEMENTS:
        yield name, partial(sql_loads.statements, database, name, 1, arguments, folder)
    for shards in (1, 2):
        sql_transactions.prepare_transfers(database, shards)
        yield f"transfers on {shards}", partial(sql_transactions.transfers, database, shards, arguments, folder)
    sql_transactions.oltp(database, "oltp_read_write", "prepare")
    yield "sysbench", partial(sql_transactions.oltp_round, database, "oltp_read_write", arguments)
    as_text = argparse.Namespace(**vars(arguments) | {"protocol": "simple"})
    yield "transfers as text", partial(sql_transactions.transfers, database, 1, as_text, folder)


def sample(load: Callable[[], object], program: str, data: str, folder: Path) -> Counter[tuple[str, str]]:
    """How often each function of the program was running or on the stack, by role."""
    roles = {place.name: name.split("-")[0] for name, place in usage.processes(data).items()}
    file = folder / "samples"
    command = ["perf", "record", "-q", "-g", "-F", "15000", "-e", "cpu-clock:u", "-o", str(file), "-p", ",".join(roles)]
    with subprocess.Popen(command) as perf:
        try:
            load()
        finally:
            perf.terminate()
    found: Counter[tuple[str, str]] = Counter()
    text = run(["perf", "script", "-i", str(file), "--no-demangle", "--no-inline", "-F", "pid,ip,sym,dso"], timeout=600)
    for stack in text.strip().split("\n\n"):
        role = roles[stack.split()[0]]
        found.update((name, role) for name, path in re.findall(r"^\s+\w+ (\S+) \((.*)\)$", stack, re.MULTILINE) if path == program)
    return found


def ordered(samples: list[Counter[tuple[str, str]]]) -> list[str]:
    """By the first load that has run a function, then by the roles that have."""
    totals: Counter[str] = Counter()
    first: dict[str, int] = {}
    roles: dict[str, set[str]] = {}
    for number, found in enumerate(samples):
        for (name, role), count in found.items():
            totals[name] += count
            first.setdefault(name, number)
            roles.setdefault(name, set()).add(role)
    hot = [name for name, count in totals.items() if count >= MINIMUM_SAMPLES and name != "[unknown]"]
    return sorted(hot, key=lambda name: (first[name], sorted(roles[name]), name))


def write_list(arguments: argparse.Namespace) -> None:
    if not shutil.which("perf"):
        raise Failure("perf is missing: apt-get install linux-perf")
    program, samples = arguments.kunlog, []
    with tempfile.TemporaryDirectory(prefix="kunlog-order-", dir="/var/tmp") as name, quick_start(program, name) as cluster:
        for title, load in loads(cluster.database, arguments, Path(name)):
            progress(f"{title} …")
            samples.append(sample(load, program, cluster.data, Path(name)))
    names = ordered(samples)
    LIST.write_text(HEAD + "".join(f"{name}\n" for name in names))
    print(f"{len(names)} functions. They are moved when the program is linked next.")
