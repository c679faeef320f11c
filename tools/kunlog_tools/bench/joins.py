"""tools/bench joins: an application's joins and TPC-H's queries, beside PostgreSQL. The answers must be the same."""

import argparse
import contextlib
import json
import os
import re
import statistics
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.cluster import quick_start

from .common import Failure, check_choices, command_line, machine, machine_text, now, progress, require_disk, run, write_report
from .libpq import Connection
from .meta import commit
from .postgresql import Database, newest_postgresql, scratch_postgresql

# Each suite's file, and whether Kunlog partitions its large tables.
SUITES = {"forum": ("forum", False), "tpch": ("tpch", False), "tpch_partitioned": ("tpch", True)}
PARTITIONS = 4
GENERATOR = "tpchgen-cli==4.0.0"


@dataclass
class Suite:
    """A file of `queries/`: the statements before and after `-- loaded`, and each `-- query NAME`."""

    tables: list[str]
    indexes: list[str]
    queries: dict[str, str]

    @staticmethod
    def read(name: str, scale: float) -> "Suite":
        text = (Path(__file__).with_name("queries") / f"{name}.sql").read_text().replace("SCALE", str(scale))
        setup, *named = re.split(r"^-- query (.*)\n", text, flags=re.MULTILINE)
        tables, indexes = ([sql for sql in part.split(";") if sql.strip()] for part in setup.split("-- loaded\n"))
        return Suite(tables, indexes, dict(zip(named[::2], named[1::2])))


def add_arguments(commands: argparse._SubParsersAction) -> None:
    joins = commands.add_parser("joins", help="an application's joins and TPC-H's queries")
    joins.add_argument("names", nargs="*", metavar="NAME", help="only these queries")
    joins.add_argument("--suites", default=",".join(SUITES), help="(%(default)s)")
    joins.add_argument("--scale", type=float, default=0.1, help="1 is six million rows of TPC-H's largest table (%(default)s)")
    joins.add_argument("--rounds", type=int, default=3, help="of each query; the median counts (%(default)s)")
    joins.add_argument("--timeout", type=int, default=60, help="seconds for one query (%(default)s)")
    joins.add_argument("--ports", type=int, nargs=2, metavar=("KUNLOG", "POSTGRESQL"), help="servers that run already, for abc/abc")
    joins.add_argument("--loaded", action="store_true", help="with --ports: use the tables of the last run")
    joins.add_argument("--scratch", default="/var/tmp", help="where the servers live, on the disk to be measured (/var/tmp)")
    joins.add_argument("--report", help="also put the tables into this Markdown file")
    joins.add_argument("--json", action="store_true", help="print one JSON document")
    joins.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    check_choices(parser, (arguments.suites, SUITES, "suites"))
    if arguments.loaded and not arguments.ports:
        parser.error("--loaded needs --ports")
    if arguments.scale < 0.001 or min(arguments.rounds, arguments.timeout) < 1:
        parser.error("the scale must be at least 0.001, and the other numbers at least 1")


@contextlib.contextmanager
def servers(arguments: argparse.Namespace, directory: str) -> Iterator[list[int]]:
    """The ports of Kunlog and PostgreSQL."""
    if arguments.ports:
        yield arguments.ports
        return
    with (
        scratch_postgresql(newest_postgresql(None), arguments.scratch) as peer,
        quick_start(arguments.kunlog, directory) as cluster,
    ):
        yield [cluster.port, peer.port]


def benchmark(arguments: argparse.Namespace) -> None:
    results = {}
    with tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch) as directory:
        document = {
            "benchmark": "joins", "date": now(), "commit": commit(), "command": command_line(), "scale": arguments.scale,
            "machine": machine() | {"file_system": require_disk(directory)}}
        with servers(arguments, directory) as ports:
            for name in arguments.suites.split(","):
                file, is_partitioned = SUITES[name]
                suite = Suite.read(file, arguments.scale)
                if not arguments.loaded:
                    files = generate(directory, arguments.scale) if file == "tpch" else []
                    load(ports[0], name, suite, files, is_partitioned)
                    load(ports[1], name, suite, files, is_partitioned=False)
                results[name] = measure(ports, name, suite, arguments)
    text = "\n\n".join(table(name, rows) for name, rows in results.items() if rows)
    if arguments.report:
        write_report(arguments.report, "joins", "Joins beside PostgreSQL", machine_text(document), document["command"], text)
    print(json.dumps(document | {"suites": results}, indent=1) if arguments.json else text)
    if wrong := [f"{name}: {row['query']}" for name, rows in results.items() for row in rows if row["problem"]]:
        raise Failure(f"these queries did not give PostgreSQL's answer: {', '.join(wrong)}")


def generate(directory: str, scale: float) -> list[Path]:
    """TPC-H's tables as CSV files. The generator goes into the tests' Python environment."""
    folder = Path(directory, "tpch")
    if not folder.exists():
        progress("generating TPC-H's rows …")
        python = run([str(ROOT / "tools/python-environment")]).strip()
        run([python, "-m", "pip", "install", "--disable-pip-version-check", GENERATOR])
        run([os.path.join(os.path.dirname(python), "tpchgen-cli"), "csv", "-s", str(scale), "-o", str(folder)])
    return sorted(folder.glob("*.csv"))


def load(port: int, schema: str, suite: Suite, files: list[Path], is_partitioned: bool) -> None:
    progress(f"loading {schema} at port {port} …")
    with contextlib.closing(Connection(port)) as connection:
        connection.execute(f"SET client_min_messages = error; DROP SCHEMA IF EXISTS {schema} CASCADE")
        connection.execute(f"CREATE SCHEMA {schema}; SET search_path = {schema}")
        for sql in suite.tables:
            marked = re.search(r"CREATE TABLE (\w+).*/\* PARTITIONED BY (\w+) \*/", sql, re.DOTALL) if is_partitioned else None
            connection.execute(f"{sql} PARTITION BY HASH ({marked[2]}) WITH (tablegroup = {schema})" if marked else sql)
            for part in range(PARTITIONS) if marked else []:
                assert marked
                bounds = f"WITH (MODULUS {PARTITIONS}, REMAINDER {part})"
                connection.execute(f"CREATE TABLE {marked[1]}_{part} PARTITION OF {marked[1]} FOR VALUES {bounds}")
        for file in files:
            copy = f"\\copy {schema}.{file.stem} FROM '{file}' (FORMAT csv, HEADER)"
            Database(schema, "127.0.0.1", port, "abc", "abc", "postgres").psql(copy)
        for sql in [*suite.indexes, "VACUUM ANALYZE"]:
            connection.execute(sql)


def measure(ports: list[int], schema: str, suite: Suite, arguments: argparse.Namespace) -> list[dict]:
    rows = []
    with contextlib.closing(Connection(ports[0])) as kunlog, contextlib.closing(Connection(ports[1])) as peer:
        for connection in kunlog, peer:
            connection.execute(f"SET search_path = {schema}; SET statement_timeout = '{arguments.timeout}s'")
        for name, sql in suite.queries.items():
            if name not in (arguments.names or [name]):
                continue
            ours: list[float] = []
            theirs, problem = [], ""
            while len(ours) < arguments.rounds and not problem:
                (expected, their_time), (found, our_time) = timed(peer, sql), timed(kunlog, sql)
                ours.append(our_time)
                theirs.append(their_time)
                problem = found if isinstance(found, str) else "" if found == expected else "another answer"
            row = {"query": name, "kunlog_ms": statistics.median(ours), "postgresql_ms": statistics.median(theirs)}
            progress(f"{schema}, {name}: {row['kunlog_ms']:,.1f} ms, PostgreSQL {row['postgresql_ms']:,.1f} ms {problem}")
            rows.append(row | {"problem": problem})
    return rows


def timed(connection: Connection, sql: str) -> tuple[list[list[str]] | str, float]:
    """The rows or the error, and the milliseconds."""
    began = time.perf_counter()
    try:
        answer = connection.execute(sql)
    except Failure:
        answer = connection.message().splitlines()[0]
    return answer, (time.perf_counter() - began) * 1000


def table(name: str, rows: list[dict]) -> str:
    ratios = [row["kunlog_ms"] / row["postgresql_ms"] for row in rows]
    lines = [f"| {name} | Kunlog ms | PostgreSQL ms | Ratio |", "|---|--:|--:|--:|"]
    for row, ratio in zip(rows, ratios):
        verdict = row["problem"] or f"{ratio:.1f}"
        lines.append(f"| {row['query']} | {row['kunlog_ms']:,.1f} | {row['postgresql_ms']:,.1f} | {verdict} |")
    return "\n".join([*lines, f"| geometric mean | | | {statistics.geometric_mean(ratios):.1f} |"])
