"""Runs the SQL files in process, on the quick build.

  tools/test-sql                          all files, in each layout, simple and prepared, and in each wrapper
  tools/test-sql triggers mysql/types     some files; `mysql` is a whole folder
  tools/test-sql --record triggers        writes PostgreSQL's or MariaDB's answers into the files first
  tools/test-sql --layout mysql-shard     with the tables on a MySQL shard; counts same answers and refusals

Tests/SQLTests/README.md describes the files.
"""

import argparse
import contextlib
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kunlog_tools import ROOT
from kunlog_tools.bench.postgresql import newest_postgresql, scratch_postgresql
from kunlog_tools.compat.mysql import scratch_mariadb

from .builds import TEST_PROGRAM, TIMEOUT_SECONDS, build, run, swift_tests

FILES = ROOT / "Tests/SQLTests/Files"
LAYOUTS = ["one-shard", "spread", "partitions", "pieces", "mysql-shard"]
PEERS = ["postgresql", "mysql"]
PROTOCOLS = ["simple", "prepared", "wrapped"]


def files_named(name: str) -> list[Path]:
    return [path for path in sorted(FILES.glob("*/*.sql")) if name in (path.stem, path.parent.name, label(path))]


def find(name: str) -> list[Path]:
    return files_named(name) or sys.exit(f"tools/test-sql: no file or folder '{name}' in {FILES.relative_to(ROOT)}")


def label(path: Path) -> str:
    return f"{path.parent.name}/{path.stem}"


@contextlib.contextmanager
def peer(path: Path) -> Iterator[int]:
    """The port of an empty server that gives the file's answers."""
    folder = path.parent.name
    if folder == "postgresql":
        if path.stem.startswith("pg18-") != ("POSTGRESQL" in os.environ):
            sys.exit("tools/test-sql: for the files pg18-*, and only for these, set POSTGRESQL to the folder with 18's initdb")
        with scratch_postgresql(newest_postgresql(None), "/var/tmp", ["-c", "fsync=off"]) as server:
            yield server.port
    elif folder == "mysql":
        with scratch_mariadb("/var/tmp") as port:
            yield port
    else:
        yield 0


def record(program: Path, path: Path) -> None:
    print(f"recording {label(path)}", flush=True)
    with peer(path) as port:
        environment = {"KUNLOG_SQL_FILES": label(path), "KUNLOG_SQL_PEER_PORT": str(port)}
        outcome = run(swift_tests(program, r"^SQLTests\.Recording"), environment)
    if outcome.failed:
        sys.exit(outcome.problems)


def run_on_mysql_shard(program: Path, environment: dict[str, str]) -> int:
    # The tests find the server on the PATH, or where this installs it.
    subprocess.run([ROOT / "tools/mysql-server"], check=True, stdout=subprocess.DEVNULL)
    print("running on MySQL shards …", flush=True)
    outcome = run(swift_tests(program, r"^SQLTests\.MySQLShardTests"), environment, timeout_seconds=3 * TIMEOUT_SECONDS)
    print(outcome.problems)
    return 1 if outcome.failed or outcome.skipped else 0


def main() -> int:
    parser = argparse.ArgumentParser("tools/test-sql", description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME")
    parser.add_argument("--record", action="store_true", help="records the named files")
    parser.add_argument("--layout", choices=LAYOUTS, default="", help="only this layout")
    parser.add_argument("--protocol", choices=PROTOCOLS, help="only this protocol")
    parser.add_argument("--optimized", action="store_true", help="on the optimized build, which pays for a run of all files")
    arguments = parser.parse_args()
    paths = [path for name in arguments.names for path in find(name)]
    if arguments.record and not paths:
        parser.error("name the files or folders to record")
    began = time.monotonic()
    program = build("--only-tests", *([] if arguments.optimized else ["--quick"])).with_name(TEST_PROGRAM)
    built = time.monotonic()
    for path in paths if arguments.record else []:
        record(program, path)
    environment = {"KUNLOG_SQL_FILES": " ".join(map(label, paths)), "KUNLOG_SQL_LAYOUTS": arguments.layout}
    if arguments.layout == "mysql-shard":
        return run_on_mysql_shard(program, environment)
    environment["KUNLOG_SQL_WRAPPERS"] = "all"
    is_wrapped = arguments.layout in ("", "spread") and (not paths or any(path.parent.name in PEERS for path in paths))
    protocols = [arguments.protocol] if arguments.protocol else PROTOCOLS if is_wrapped else PROTOCOLS[:2]
    if not paths or any(path.parent.name == "rules" for path in paths):
        protocols = [*protocols, "rules"]
    print(f"running {len(paths) or 'all'} files …", flush=True)
    commands = [swift_tests(program, rf"^SQLTests\.FileTests/{name}") for name in protocols]
    with ThreadPoolExecutor() as lanes:
        outcomes = list(lanes.map(lambda command: run(command, environment, timeout_seconds=3 * TIMEOUT_SECONDS), commands))
    failed = [outcome for outcome in outcomes if outcome.failed]
    for outcome in failed:
        print(outcome.problems)
    print(f"{'failed' if failed else 'passed'}: built in {built - began:.0f} s, run in {time.monotonic() - built:.0f} s")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
