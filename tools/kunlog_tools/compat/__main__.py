"""Compares Kunlog's answers with PostgreSQL 15's: rows, types, tags, SQLSTATEs.

  tools/compat                      generated statements, in each layout of Kunlog's tables
  tools/compat --generated 5000 --seed 7
  tools/compat --joins 2000         generated joins of larger tables
  tools/compat --paths 500          generated statements, each under every access path; with --mysql, beside MariaDB
  tools/compat --files DIR [NAME…]  the SQL files of a folder, such as PostgreSQL's own regression tests
  tools/compat --mysql              a dump of MariaDB 10.11, to Kunlog and back
  tools/compat --mariadb-suite 30 --seed 7   30 of MariaDB's own test files, drawn at random (or those named)

It starts a quick start of Kunlog (or uses one: --port) and a scratch PostgreSQL, and ends them. The exit status is 1 if a
difference is found. The project's own SQL files have their answers in them, and tools/test-sql runs those.
"""

import argparse
import contextlib
import json
import signal
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from kunlog_tools.bench.common import Failure
from kunlog_tools.bench.postgresql import newest_postgresql, scratch_postgresql
from kunlog_tools.cluster import Cluster, quick_start
from kunlog_tools.program import add_kunlog_option, find_kunlog

from . import mariadb_suite, mysql
from .comparison import KINDS, failure
from .connection import Connection, Lost
from .joins import Joins
from .layouts import LAYOUTS, MYSQL_LAYOUTS
from .paths import Paths
from .runs import Generated, run_file
from .sessions import Outcome, Sessions

# What is shown of a difference.
SHOWN = 400


class Report:
    """Counts what is compared and prints what differs."""

    def __init__(self, path: str | None, reference: str) -> None:
        self.reference = reference
        self.counts: Counter[str] = Counter()
        # What Kunlog has said already, where it fails: a function that is missing is missing in many statements.
        self.said: set[str] = set()
        self.file = open(path, "w", encoding="utf-8") if path else None

    def add(self, place: str, outcome: Outcome) -> None:
        difference = outcome.difference
        self.counts["same" if difference is None else difference.kind] += 1
        if self.file and difference:
            self.file.write(
                json.dumps(
                    {
                        "place": place,
                        "kind": difference.kind,
                        "detail": difference.detail,
                        "sql": outcome.sql,
                        self.reference.lower(): [answer.text() for answer in outcome.expected],
                        "kunlog": [answer.text() for answer in outcome.found],
                    },
                    ensure_ascii=False,
                )
                + "\n"
            )
        if difference is None:
            return
        failed = failure(outcome.found)
        if failed and failed.message in self.said:
            return
        self.said.add(failed.message if failed else "")
        print(f"{place}: {difference.kind}{': ' if difference.detail else ''}{difference.detail}")
        print(f"  {' '.join(outcome.sql.split())[:SHOWN]}")
        for name, answers in ((self.reference, outcome.expected), ("Kunlog", outcome.found)):
            print(f"  {name:10} {'; '.join(answer.text() for answer in answers)[:SHOWN]}")
        sys.stdout.flush()

    def summary(self) -> str:
        return ", ".join(f"{self.counts[kind]} {kind}" for kind in ["same", *KINDS] if self.counts[kind])


@contextlib.contextmanager
def systems(arguments: argparse.Namespace) -> Iterator[tuple[Connection, Connection, Cluster]]:
    """A session of PostgreSQL or MariaDB, one of Kunlog, and Kunlog's cluster."""
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-compat-"))
        offset = 3 if arguments.mysql else 0
        if arguments.port is None:
            cluster = stack.enter_context(quick_start(find_kunlog(arguments.kunlog), directory, loops=2, tolerates_stalls=True))
        else:
            cluster = Cluster(arguments.kunlog, arguments.data)
            cluster.port = arguments.port - offset

        def connect(name: str, port: int) -> Connection:
            if arguments.mysql:
                settings = [f"SET sql_mode = '{mysql.SQL_MODE},PIPES_AS_CONCAT'"]
                return stack.enter_context(contextlib.closing(mysql.MySQLConnection(name, str(port), settings)))
            information = f"host=127.0.0.1 port={port} user=abc password=abc dbname=postgres"
            return stack.enter_context(
                contextlib.closing(Connection(name, information, ["SET TimeZone = 'Europe/Berlin'"]))
            )

        if arguments.mysql:
            reference = connect("MariaDB", stack.enter_context(mysql.scratch_mariadb(arguments.scratch)))
        else:
            server = scratch_postgresql(newest_postgresql(None), arguments.scratch, ["-c", "fsync=off"])
            reference = connect("PostgreSQL", stack.enter_context(server).port)
        yield reference, connect("Kunlog", cluster.port + offset), cluster


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="tools/compat", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("names", nargs="*", metavar="NAME", help="SQL files, without .sql (all)")
    parser.add_argument("--files", type=Path, metavar="DIR", help="a folder of SQL files")
    parser.add_argument("--mysql", action="store_true", help="compare with MariaDB; --port is one of MySQL's protocol then")
    parser.add_argument("--mariadb-suite", type=int, metavar="N", help="draw N of MariaDB's test files; --port as for --mysql")
    parser.add_argument("--no-files", action="store_true", help="only generated statements")
    parser.add_argument(
        "--generated", type=int, metavar="N", help="generated statements per layout (1000; with --files, --joins or --paths: 0)"
    )
    parser.add_argument("--joins", type=int, default=0, metavar="N", help="generated joins per layout (0)")
    parser.add_argument("--paths", type=int, default=0, metavar="N", help="statements per layout that try each access path (0)")
    parser.add_argument("--seed", type=int, default=1, help="of the generated statements or the draw (1)")
    parser.add_argument("--seconds", type=float, default=3600, help="no new generated statement after so long")
    parser.add_argument("--layouts", help=f"how Kunlog's tables lie ({','.join(LAYOUTS)}; with --mysql: {','.join(MYSQL_LAYOUTS)})")
    parser.add_argument("--port", type=int, help="a compute node that runs; its user's tables are dropped")
    parser.add_argument("--data", metavar="DIR", help="with --port: the directory of its quick start, for the layout pieces")
    add_kunlog_option(parser)
    parser.add_argument("--scratch", default="/var/tmp", help="where the scratch PostgreSQL lies (/var/tmp)")
    parser.add_argument("--json", metavar="FILE", help="writes each difference there, one a line")
    arguments = parser.parse_args()
    layouts = dict(MYSQL_LAYOUTS if arguments.mysql else LAYOUTS)
    if arguments.files or arguments.port and not arguments.data:
        del layouts["pieces"]
    chosen = arguments.layouts.split(",") if arguments.layouts else list(layouts)
    if unknown := set(chosen) - set(layouts):
        parser.error(f"with these options, --layouts knows no {', '.join(sorted(unknown))}")
    arguments.layouts = {name: layouts[name] for name in chosen}
    if arguments.mysql and (arguments.files or arguments.joins or arguments.generated):
        parser.error("of the generators, only --paths has MySQL's dialect")
    if arguments.names and not arguments.files and not arguments.mariadb_suite:
        parser.error("names need --files; tools/test-sql runs the project's own files")
    if arguments.generated is None:
        arguments.generated = 0 if arguments.files or arguments.joins or arguments.paths else 1000
    return arguments


def main() -> int:
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    arguments = parse()
    if arguments.mariadb_suite:
        return mariadb_suite.compare(arguments)
    if arguments.mysql and not arguments.paths:
        return mysql.compare(arguments)
    names: list[str] = []
    if arguments.files and not arguments.no_files:
        names = arguments.names or sorted(path.stem for path in arguments.files.glob("*.sql"))
    deadline = time.monotonic() + arguments.seconds
    with systems(arguments) as (reference, kunlog, cluster):
        report = Report(arguments.json, reference.name)
        for layout, kind in arguments.layouts.items():
            sessions = Sessions(reference, kunlog, kind(cluster))
            for name in names:
                for line, outcome in run_file(sessions, arguments.files / f"{name}.sql"):
                    report.add(f"{layout}, {name}.sql:{line}", outcome)
            generated = Generated(sessions, arguments.seed)
            for outcome in generated.run(arguments.generated, deadline) if arguments.generated else []:
                report.add(f"{layout}, seed {arguments.seed}, statement {generated.ran}", outcome)
            joins = Joins(sessions, arguments.seed)
            for outcome in joins.run(arguments.joins, deadline) if arguments.joins else []:
                report.add(f"{layout}, seed {arguments.seed}, join {joins.ran}", outcome)
            paths = Paths(sessions, arguments.seed)
            for outcome in paths.run(arguments.paths, deadline) if arguments.paths else []:
                report.add(f"{layout}, seed {arguments.seed}, path statement {paths.ran}", outcome)
            report.counts["same"] += generated.ran + joins.ran + paths.ran
    print(f"compat: {report.summary()}")
    return 1 if set(report.counts) - {"same"} else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (Failure, Lost) as error:
        sys.exit(f"tools/compat: {error}")
