"""Reads the system views, settings, operators, casts and functions of PostgreSQL 15 and MariaDB 10.11, and tries each on Kunlog.

It calls administrative functions too, so it uses only servers that it starts itself; KUNLOG_TOOL_PORTS=20000-20199 chooses their
ports. The exit status is 1 if an entry differs, and after an internal error, a crash, a hang, or a view that is wrongly empty."""

import argparse
import signal
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure
from kunlog_tools.bench.postgresql import newest_postgresql, scratch_postgresql
from kunlog_tools.cluster import quick_start
from kunlog_tools.compat.mysql import scratch_mariadb
from kunlog_tools.lives.servers import MySQLServer, PostgreSQLServer
from kunlog_tools.program import add_kunlog_option, find_kunlog

from . import mariadb, postgresql
from .page import Results, page, shares
from .trials import Entry, Trials, Verdict

PAGE = "docs/reference/missing.md"
SCRATCH = "/var/tmp"
LISTS = {"PostgreSQL": postgresql.LISTS, "MariaDB": mariadb.LISTS}
FAILURES = (Verdict.DIFFERS, Verdict.FAULT)


@contextmanager
def servers(server: str, port: int, names: str) -> Iterator[Trials]:
    """Starts the reference, and connects to it and to the quick start at `port`."""
    with ExitStack() as stack:
        enter = stack.enter_context
        if server == "PostgreSQL":
            reference = enter(scratch_postgresql(newest_postgresql(None), SCRATCH, ["-c", "fsync=off", "-c", "wal_level=logical"]))
            yield Trials(
                enter(closing(PostgreSQLServer(server, [reference.port], "abc"))),
                enter(closing(PostgreSQLServer("Kunlog", [port], "abc"))), names)
        else:
            yield Trials(
                enter(closing(MySQLServer(server, [enter(scratch_mariadb(SCRATCH))]))),
                enter(closing(MySQLServer("Kunlog", [port + 3]))), names)


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/check-lists", description=__doc__)
    add_kunlog_option(parser)
    parser.add_argument("--verbose", action="store_true", help="show each entry that does not work, not only the failures")
    parser.add_argument("--dialect", choices=[server.lower() for server in LISTS], help="try only this server's lists")
    parser.add_argument("--only", nargs="+", choices=list(mariadb.LISTS), help="try only these lists")
    parser.add_argument("--names", metavar="PATTERN", help="try only the entries whose whole name matches this regular expression")
    parser.add_argument("--write", action="store_true", help=f"write {PAGE}")
    arguments = parser.parse_args()
    if arguments.write and (arguments.dialect or arguments.only or arguments.names):
        parser.error("--write needs all entries")
    return arguments


def entries(arguments: argparse.Namespace, port: int) -> Iterator[tuple[str, str, Entry]]:
    """Each chosen entry, after the names of its server and its list."""
    for server, lists in LISTS.items():
        if arguments.dialect in (None, server.lower()):
            with servers(server, port, arguments.names or ".*") as trials:
                trials.load(f"{server.lower()}.sql")
                for name, tried in lists.items():
                    if name in (arguments.only or lists):
                        yield from ((server, name, entry) for entry in tried(trials))


def main() -> int:
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    arguments = parse()
    results: Results = {}
    with (
        tempfile.TemporaryDirectory(prefix="kunlog-lists-", dir=SCRATCH) as directory,
        quick_start(find_kunlog(arguments.kunlog), directory, loops=1, tolerates_stalls=True) as cluster
    ):
        for server, name, entry in entries(arguments, cluster.port):
            results.setdefault((server, name), []).append(entry)
            if entry.verdict in FAILURES or arguments.verbose and entry.verdict is not Verdict.WORKS:
                print(f"{entry.verdict.name} {server} {name}, {entry.name}: {entry.detail}", flush=True)
    if not results:
        raise Failure("no entry matches")
    print(shares(results))
    if arguments.write:
        Path(ROOT, PAGE).write_text(page(results), encoding="utf-8")
    return int(any(entry.verdict in FAILURES for tried in results.values() for entry in tried))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Failure as error:
        sys.exit(f"tools/check-lists: {error}")
