"""tools/bench operations: what the checks of privileges cost a compute node, and how soon each role serves after its start."""

import argparse
import contextlib
import os
import re
import signal
import statistics
import tempfile
import time
import urllib.request
from pathlib import Path

from kunlog_tools.cluster import quick_start

from .common import Failure, progress, run
from .postgresql import Database
from .usage import processes

SETUP = """CREATE TABLE prices (id int PRIMARY KEY, cents int); INSERT INTO prices SELECT g, g FROM generate_series(1, 10000) g;
CREATE ROLE readers; CREATE USER app PASSWORD 'app' IN ROLE readers;
REVOKE CREATE ON SCHEMA public FROM PUBLIC; GRANT SELECT ON prices TO readers"""
STATEMENTS = 8000


def add_arguments(commands) -> None:
    operations = commands.add_parser("operations", help="the cost of privileges, and the start of nodes")
    operations.add_argument("--rounds", type=int, default=60, help="of reads, for each of two roles (60)")
    operations.add_argument("--scratch", default="/var/tmp", help="where the cluster lives (/var/tmp)")
    operations.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if arguments.rounds < 2:
        parser.error("--rounds must be at least 2")


def microseconds_per_read(database: Database, script: Path, node: Path) -> float:
    """Processor time of the compute node."""

    def used() -> int:
        return sum(int((thread / "schedstat").read_text().split()[0]) for thread in (node / "task").iterdir())

    before = used()
    run(["pgbench", "-n", "-Mprepared", "-f", str(script), "-c1", f"-t{STATEMENTS}"], env=database.environment())
    return (used() - before) / 1000 / STATEMENTS


def privileges(data: str, port: int, rounds: int) -> None:
    owner, member = (Database("kunlog", "127.0.0.1", port, user, user, "postgres") for user in ("abc", "app"))
    for sql in SETUP.split(";"):
        owner.psql(sql)
    script, node = Path(data, "read.sql"), processes(data)["compute-1"]
    script.write_text("\\set id random(1, 10000)\nSELECT cents FROM prices WHERE id = :id;\n")
    times: dict[str, list[float]] = {"abc": [], "app": []}
    for number in range(rounds):
        if number % 10 == 0:
            progress(f"round {number + 1} of {rounds} …")
        for database in (owner, member)[:: 1 if number % 2 else -1]:
            times[database.user].append(microseconds_per_read(database, script, node))
    more = [checked - free for free, checked in zip(times["abc"], times["app"], strict=True)]
    base, error = statistics.mean(times["abc"]), statistics.stdev(more) / rounds**0.5
    print(
        f"a read takes a superuser {base:.1f} µs, and a member of a role {statistics.mean(more):+.1f} ± {error:.1f} µs"
        f" ({statistics.mean(times['app']) / base:.2f} ×)", flush=True)


def seconds_until_ready(data: str, name: str) -> float:
    """From the kill of a node, which its supervisor starts again at once."""
    old = processes(data)[name]
    found = re.search(r"--metrics-port\0(\d+)", (old / "cmdline").read_text())
    if not found:
        raise Failure(f"{name} serves no metrics")
    web = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    start = time.monotonic()
    os.kill(int(old.name), signal.SIGKILL)
    while time.monotonic() - start < 60:
        time.sleep(0.005)
        with contextlib.suppress(OSError):
            if not old.exists() and web.open(f"http://127.0.0.1:{found[1]}/readyz", timeout=1):
                return time.monotonic() - start
    raise Failure(f"{name} is not ready a minute after its start")


def benchmark(arguments: argparse.Namespace) -> None:
    scratch = tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch)
    with scratch as name, quick_start(arguments.kunlog, name) as cluster:
        privileges(cluster.data, cluster.port, arguments.rounds)
        # The supervisor delays the start of a node that has lived less than this.
        time.sleep(10)
        for node in sorted(set(processes(cluster.data)) - {"supervisor"}):
            print(f"{node} is ready after {seconds_until_ready(cluster.data, node):.2f} s", flush=True)
            time.sleep(1)
