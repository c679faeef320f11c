"""Compares the answers through MySQL's protocol with MariaDB's: columns, rows, counts, insert ids, error numbers.

Each file of mysql_cases has a statement per line and runs in an empty database. `-- differs: why` ends the line of a known
difference; docs/reference/mysql.md names them all. Queries run a second time as prepared statements, in the binary protocol.
What dump.sql leaves in MariaDB goes to Kunlog and back by mysqldump.
"""

import argparse
import contextlib
import difflib
import os
import re
import subprocess
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import mysql.connector
from benchlib.clusters import find_kunlog
from benchlib.sharded import MariaDBServer, quick_start, require_mariadb

CASES = Path(__file__).parent / "mysql_cases"
# Kunlog's defaults, which differ from MariaDB's in zero dates and isolation.
SQL_MODE = "STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION"
SERVER_OPTIONS = [
    "--character-set-server=utf8mb4", "--transaction-isolation=READ-COMMITTED", "--innodb-flush-log-at-trx-commit=0",
    f"--sql-mode={SQL_MODE}"]


def connect(port: int, timeout: int = 60) -> Any:
    connection = mysql.connector.connect(
        host="127.0.0.1", port=port, user="abc", password="abc", autocommit=True, use_pure=True, ssl_disabled=True,
        collation="utf8mb4_general_ci", time_zone="+00:00", read_timeout=timeout)
    # Otherwise each cursor begins with a ping, which resets ROW_COUNT().
    vars(connection)["is_connected"] = lambda: True
    return connection


class Session:
    def __init__(self, port: int) -> None:
        self.connection = connect(port)
        self.message = ""
        for sql in ("DROP DATABASE IF EXISTS compat", "CREATE DATABASE compat", "USE compat"):
            self.connection.cursor().execute(sql)

    def answer(self, sql: str, is_prepared: bool) -> str:
        self.message = ""
        try:
            with contextlib.closing(self.connection.cursor(prepared=is_prepared)) as cursor:
                cursor.execute(sql)
                if not cursor.with_rows:
                    # MariaDB counts the rows that ALTER TABLE copies.
                    return "ok" if sql.startswith("ALTER") else f"{cursor.rowcount} rows, id {cursor.lastrowid or 0}"
                rows = [repr([plain(value) for value in row]) for row in cursor.fetchall()]
                return f"{cursor.column_names} {' '.join(rows if re.search('ORDER BY|^SHOW|^DESC', sql) else sorted(rows))}"
        except mysql.connector.Error as error:
            if error.errno < 0 or 2000 <= error.errno < 3000:
                raise SystemExit(f"compat: the client has failed ({error.msg}) at: {sql}") from error
            self.message = f" {error.msg}"
            return f"error {error.errno} {error.sqlstate}"

    def answers(self, sql: str) -> list[str]:
        is_repeatable = sql.startswith(("SELECT", "WITH", "(")) and not re.search(r"@|%s|_ROWS|ROW_COUNT|_LOCK|_ID\(", sql)
        return [self.answer(sql, is_prepared) for is_prepared in ([False, True] if is_repeatable else [False])]


def plain(value: object) -> object:
    return bytes(value) if isinstance(value, bytearray) else sorted(value) if isinstance(value, set) else value


@contextlib.contextmanager
def scratch_mariadb(scratch: str) -> Iterator[int]:
    """The port of a MariaDB that has Kunlog's defaults and the user abc, and is gone afterwards."""
    require_mariadb()
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-compat-", dir=scratch))
        os.chmod(directory, 0o755)
        server = MariaDBServer(directory, "mariadb", "127.0.0.1", lambda _: SERVER_OPTIONS)
        stack.callback(server.stop)
        server.query("CREATE USER abc IDENTIFIED BY 'abc'; GRANT ALL ON *.* TO abc WITH GRANT OPTION")
        yield server.port


@contextlib.contextmanager
def ports(arguments: argparse.Namespace) -> Iterator[tuple[int, int]]:
    """Those of MariaDB and of Kunlog."""
    with contextlib.ExitStack() as stack:
        mariadb, port = stack.enter_context(scratch_mariadb(arguments.scratch)), arguments.port
        if port is None:
            directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-compat-", dir=arguments.scratch))
            port = stack.enter_context(quick_start(find_kunlog(arguments.kunlog, str(CASES.parents[2])), directory))[1] + 3
        yield mariadb, port


def login(port: int) -> list[str]:
    """The first options of mariadb and mysqldump."""
    return ["--no-defaults", "-h127.0.0.1", f"-P{port}", "-uabc", "-pabc"]


def dump_differences(mariadb: int, kunlog: int) -> list[str]:
    def client(program: str, port: int, *options: str, script: bytes = b"") -> bytes:
        command = [program, *login(port), *options]
        return subprocess.run(command, input=script, stdout=subprocess.PIPE, check=True, timeout=120).stdout

    def dump(port: int, *options: str) -> bytes:
        return client("mysqldump", port, "--skip-comments", "--order-by-primary", "--add-drop-database", *options, "-B", "compat")

    def lines(text: bytes) -> list[str]:
        # Compute nodes reserve values in ranges.
        return re.sub(r" AUTO_INCREMENT=\d+", "", text.decode(errors="backslashreplace")).splitlines()

    first = dump(mariadb)
    client("mariadb", kunlog, script=first)
    differences: list[str] = []
    for options in ([], ["--single-transaction", "--routines", "--events", "--hex-blob"]):
        client("mariadb", mariadb, script=dump(kunlog, *options))
        differences += difflib.unified_diff(lines(first), lines(dump(mariadb)), n=0, lineterm="")
    return differences


def compare(arguments: argparse.Namespace) -> int:
    counts: Counter[str] = Counter()
    with ports(arguments) as both:
        for name in arguments.names or sorted(path.stem for path in CASES.glob("*.sql")):
            mariadb, kunlog = map(Session, both)
            for number, line in enumerate((CASES / f"{name}.sql").read_text(encoding="utf-8").splitlines(), 1):
                sql, is_known, _ = line.partition(" -- differs: ")
                pairs = [pair for pair in zip(mariadb.answers(sql), kunlog.answers(sql)) if pair[0] != pair[1]]
                counts["unexpected" if bool(pairs) != bool(is_known) else "known" if pairs else "same"] += 1
                if is_known and not pairs:
                    print(f"{name}.sql:{number}: no difference any more: {sql}")
                elif pairs and not is_known:
                    start = max(0, len(os.path.commonprefix(pairs[0])) - 40)
                    print(f"{name}.sql:{number}: {sql}")
                    for title, answer, session in zip(("MariaDB", "Kunlog"), pairs[0], (mariadb, kunlog)):
                        print(f"  {title:8}{'…' if start else ''}{answer[start:start + 200]}{session.message}", flush=True)
            for session in (mariadb, kunlog):
                session.connection.close()
            if name == "dump" and (differences := dump_differences(*both)):
                counts["unexpected"] += 1
                print("dump.sql: the way to Kunlog and back has changed it:", *differences, sep="\n  ")
    print(f"compat: {', '.join(f'{count} {kind}' for kind, count in counts.most_common())}")
    return 1 if counts["unexpected"] else 0
