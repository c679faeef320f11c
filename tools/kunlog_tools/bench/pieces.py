"""tools/bench pieces: what a statement by primary key costs on a table of many pieces, beside a table of one."""

import argparse
import statistics
import tempfile
import time
from pathlib import Path

from kunlog_tools.cluster import quick_start

from .common import progress, run
from .postgresql import Database
from .usage import processor_seconds

ROWS = 100_000
# Each with how often it runs in a round.
STATEMENTS = {
    "read": ("SELECT cents FROM {} WHERE id = :id", 8000),
    "update": ("UPDATE {} SET cents = cents + 1 WHERE id = :id", 800)}


def add_arguments(commands) -> None:
    pieces = commands.add_parser("pieces", help="the cost of a split table")
    pieces.add_argument("--shards", type=int, default=8, help="(8)")
    pieces.add_argument("--pieces", type=int, default=64, help="(64)")
    pieces.add_argument("--rounds", type=int, default=7, help="(7)")
    pieces.add_argument("--scratch", default="/var/tmp", help="where the cluster lives (/var/tmp)")
    pieces.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.shards, arguments.pieces) < 2 or arguments.rounds < 1:
        parser.error("--shards and --pieces must be at least 2, and --rounds at least 1")


def used_seconds(data: str) -> float:
    """Processor time of all nodes."""
    return sum(processor_seconds(data).values())


def idle_share(data: str) -> float:
    """Processor seconds per second."""
    before, began = used_seconds(data), time.monotonic()
    time.sleep(10)
    return (used_seconds(data) - before) / (time.monotonic() - began)


def microseconds(database: Database, data: str, sql: str, count: int, idle: float) -> float:
    script = Path(data, "statement.sql")
    script.write_text(f"\\set id random(1, {ROWS})\n{sql};\n")
    before, began = used_seconds(data), time.monotonic()
    run(["pgbench", "-n", "-Mprepared", "-f", str(script), "-c1", f"-t{count}"], env=database.environment())
    return (used_seconds(data) - before - idle * (time.monotonic() - began)) * 1e6 / count


def benchmark(arguments: argparse.Namespace) -> None:
    scratch = tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch)
    with scratch as name, quick_start(arguments.kunlog, name) as cluster:
        database, data = cluster.database, cluster.data
        cluster.run("rebalance", "--automatic", "off")
        for number in range(3, arguments.shards + 1):
            progress(f"adding shard {number} …")
            cluster.run("shard", "add")
        for table in ("whole", "split"):
            database.psql(f"CREATE TABLE {table} (id int PRIMARY KEY, cents int)")
            database.psql(f"INSERT INTO {table} SELECT g, g FROM generate_series(1, {ROWS}) g")
        progress("splitting …")
        cluster.timeout_seconds = None
        cluster.run("table", "split", "split", "--into", str(arguments.pieces), "--spread")
        idle = idle_share(data)
        print(f"{arguments.shards} idle shards use {idle:.1%} of a core", flush=True)
        for kind, (sql, count) in STATEMENTS.items():
            times: dict[str, list[float]] = {"whole": [], "split": []}
            for number in range(arguments.rounds):
                for table in list(times)[:: 1 if number % 2 else -1]:
                    times[table].append(microseconds(database, data, sql.format(table), count, idle))
            whole, split = (statistics.median(values) for values in times.values())
            print(f"{kind}: {whole:.0f} µs on one piece, {split:.0f} µs on {arguments.pieces} ({split / whole:.2f} ×)", flush=True)
