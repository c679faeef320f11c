"""Reads the system views, settings, operators, casts and functions of PostgreSQL 15 and MariaDB 10.11, and tries each on Kunlog.

It calls administrative functions too, so it uses only servers that it starts itself. The exit status is 1 after an internal
error, a crash, a hang, or a view that is wrongly empty."""

import argparse
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

from kunlog_tools.bench.clusters import find_kunlog
from kunlog_tools.bench.common import Failure
from kunlog_tools.bench.postgresql import newest_postgresql, scratch_postgresql
from kunlog_tools.bench.sharded import quick_start
from kunlog_tools.bench.watch import ROOT
from kunlog_tools.compat.mysql import scratch_mariadb
from kunlog_tools.lives.servers import MySQLServer, PostgreSQLServer

from . import mariadb, postgresql
from .page import Results, page, shares
from .trials import Trials, Verdict

PAGE = "docs/reference/missing.md"
SCRATCH = "/var/tmp"
LISTS = {"PostgreSQL": postgresql.LISTS, "MariaDB": mariadb.LISTS}


@contextmanager
def servers(program: str) -> Iterator[dict[str, Trials]]:
    with ExitStack() as stack:
        enter = stack.enter_context
        directory = enter(tempfile.TemporaryDirectory(prefix="kunlog-lists-", dir=SCRATCH))
        port = enter(quick_start(program, directory, loops=1, tolerates_stalls=True))[1]
        reference = enter(scratch_postgresql(newest_postgresql(None), SCRATCH, ["-c", "fsync=off", "-c", "wal_level=logical"]))
        yield {
            "PostgreSQL": Trials(
                enter(closing(PostgreSQLServer("PostgreSQL", [reference.port], "abc"))),
                enter(closing(PostgreSQLServer("Kunlog", [port], "abc")))),
            "MariaDB": Trials(
                enter(closing(MySQLServer("MariaDB", [enter(scratch_mariadb(SCRATCH))]))),
                enter(closing(MySQLServer("Kunlog", [port + 3]))))}


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/check-lists", description=__doc__)
    parser.add_argument("--kunlog", help="the executable (.build/release/kunlog)")
    parser.add_argument("--verbose", action="store_true", help="show each entry that does not work, not only the faults")
    scope = parser.add_mutually_exclusive_group()
    scope.add_argument("--only", nargs="+", choices=list(mariadb.LISTS), help="try only these lists")
    scope.add_argument("--write", action="store_true", help=f"write {PAGE}")
    return parser.parse_args()


def main() -> int:
    arguments = parse()
    results: Results = {}
    with servers(find_kunlog(arguments.kunlog, ROOT)) as pairs:
        for server, trials in pairs.items():
            trials.load(f"{server.lower()}.sql")
            for name, entries in LISTS[server].items():
                for entry in entries(trials) if name in (arguments.only or [name]) else []:
                    results.setdefault((server, name), []).append(entry)
                    if entry.verdict is Verdict.FAULT or arguments.verbose and entry.verdict is not Verdict.WORKS:
                        print(f"{entry.verdict.name} {server} {name}, {entry.name}: {entry.detail}", flush=True)
    print(shares(results))
    if arguments.write:
        Path(ROOT, PAGE).write_text(page(results), encoding="utf-8")
    return int(any(entry.verdict is Verdict.FAULT for entries in results.values() for entry in entries))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Failure as error:
        sys.exit(f"tools/check-lists: {error}")
