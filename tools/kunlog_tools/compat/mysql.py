"""Sessions of MySQL's protocol, a scratch MariaDB, and the check that what the SQL file `dump` leaves in it goes to Kunlog and back
by mysqldump."""

import argparse
import contextlib
import difflib
import os
import re
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from typing import Any

import mysql.connector

from kunlog_tools import ROOT
from kunlog_tools.bench.sharded import MariaDBServer, require_mariadb
from kunlog_tools.cluster import quick_start
from kunlog_tools.program import find_kunlog

from .connection import Answer, Connection, Lost

DATABASE = "compared"
TABLES = ROOT / "Tests/SQLTests/Files/mysql/dump.sql"
# Kunlog's defaults, which differ from MariaDB's in zero dates.
SQL_MODE = "STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION"
SERVER_OPTIONS = [
    "--character-set-server=utf8mb4", "--innodb-flush-log-at-trx-commit=0",
    f"--sql-mode={SQL_MODE}"]


def connect(port: int, timeout: int = 60, user: str = "abc", uses_tls: bool = False) -> Any:
    connection = mysql.connector.connect(
        host="127.0.0.1", port=port, user=user, password="abc", autocommit=True, use_pure=True, ssl_disabled=not uses_tls,
        collation="utf8mb4_general_ci", time_zone="+00:00", read_timeout=timeout)
    # Otherwise each cursor begins with a ping, which resets ROW_COUNT().
    vars(connection)["is_connected"] = lambda: True
    return connection


def text(value: object) -> str | None:
    if isinstance(value, bytes | bytearray):
        return value.decode(errors="surrogateescape")
    return None if value is None else str(sorted(value) if isinstance(value, set) else value)


def execute(connection: Any, sql: str, parameters: Sequence[object] | None = None) -> Answer:
    """With parameters, also with none, the statement is prepared. Raises the driver's errors."""
    with contextlib.closing(connection.cursor(raw=True) if parameters is None else connection.cursor(prepared=True)) as cursor:
        cursor.execute(sql, parameters)
        if not cursor.with_rows:
            return Answer(f"{cursor.rowcount} rows")
        # The driver's fetchall waits for ever after an error behind a binary row.
        return Answer(names=list(cursor.column_names), rows=[tuple(map(text, row)) for row in iter(cursor.fetchone, None)])


class MySQLConnection(Connection):
    """Its `information` is the port. An answer's `sqlstate` is the error's number."""

    handle: Any

    def open(self) -> Any:
        return connect(int(self.information))

    def close(self) -> None:
        self.handle.close()

    @property
    def in_transaction(self) -> bool:
        return bool(self.handle.in_transaction)

    @property
    def status(self) -> str:
        return "INTRANS" if self.in_transaction else "IDLE"

    def run(
        self, sql: str, copy_data: str | None = None, parameters: Sequence[object] | None = None, is_binary: bool = True
    ) -> list[Answer]:
        try:
            return [execute(self.handle, sql, parameters)]
        except mysql.connector.Error as error:
            if error.errno < 0 or 2000 <= error.errno < 3000 or isinstance(error, mysql.connector.errors.ReadTimeoutError):
                raise Lost(f"{self.name}: {error}: {sql}") from None
            return [Answer(sqlstate=str(error.errno), message=str(error.msg))]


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
            program = find_kunlog(arguments.kunlog)
            port = stack.enter_context(quick_start(program, directory, loops=2, tolerates_stalls=True)).port + 3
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

    def lines(dumped: bytes) -> list[str]:
        # Compute nodes reserve values in ranges.
        return re.sub(r" AUTO_INCREMENT=\d+", "", dumped.decode(errors="backslashreplace")).splitlines()

    first = dump(mariadb)
    client("mariadb", kunlog, script=first)
    differences: list[str] = []
    for options in ([], ["--single-transaction", "--routines", "--events", "--hex-blob"]):
        client("mariadb", mariadb, script=dump(kunlog, *options))
        differences += difflib.unified_diff(lines(first), lines(dump(mariadb)), n=0, lineterm="")
    return differences


def compare(arguments: argparse.Namespace) -> int:
    with ports(arguments) as (mariadb, kunlog):
        statements = [line for line in TABLES.read_text(encoding="utf-8").splitlines() if not line.startswith("--")]
        with contextlib.closing(connect(mariadb)) as connection:
            for sql in ["CREATE DATABASE compat", "USE compat", *statements]:
                connection.cursor(buffered=True).execute(sql)
        differences = dump_differences(mariadb, kunlog)
    print(f"compat: the way to Kunlog and back has {'changed' if differences else 'kept'} the dump", *differences, sep="\n  ")
    return 1 if differences else 0
