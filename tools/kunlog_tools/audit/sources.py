"""Where the statements come from: the SQL files and generated lives."""

import contextlib
import re
import select
from abc import ABC, abstractmethod
from collections.abc import Generator, Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import mysql.connector

from kunlog_tools.bench.common import Failure
from kunlog_tools.compat.connection import TIMEOUT, Connection
from kunlog_tools.compat.mysql import connect
from kunlog_tools.lives.seeds import life_of
from kunlog_tools.lives.servers import LOST, MySQLServer, PostgreSQLServer
from kunlog_tools.lives.steps import PLACEMENT, RECEIVE, SUBSCRIBE

from .clusters import TIMEOUT_SECONDS, SmallCluster

LATE_ANSWER = "\\answer"
# How long a statement gets to reach the lock for which it waits.
WAIT_SECONDS = 0.3


@dataclass
class Statement:
    sql: str
    # The line of a file, or the step of a life.
    line: int
    login: str = "abc"
    session: str = "main"
    copy_data: str | None = None
    waits: bool = False
    # Whether a transaction is open before it, whose locks could block a dump.
    is_in_block: bool = False
    has_failed: bool = False


class Source(ABC):
    name: str
    is_mysql: bool

    @abstractmethod
    def estimated_seconds(self) -> float:
        """The processor time that the check takes."""

    @abstractmethod
    def run(self, cluster: SmallCluster) -> Generator[Statement, None, None]:
        """Yields each statement just before it runs. Closes its sessions at the end."""


def parse(text: str) -> list[Statement]:
    """Tests/SQLTests/README.md describes the format."""
    statements: list[Statement] = []
    session, logins = "main", {"main": "abc"}
    lines = enumerate(text.split("\n"), 1)
    for number, line in lines:
        if found := re.fullmatch(r"-- session: (.*?)(?: as (.*))?", line):
            session = found[1]
            logins.setdefault(session, found[2] or "abc")
        elif line.startswith(" "):
            statements[-1].sql += "\n" + line
        elif line and not line.startswith("--"):
            if line == LATE_ANSWER:
                next(earlier for earlier in reversed(statements) if earlier.session == session).waits = True
            statements.append(Statement(line, number, logins[session], session))
            if re.match(r"COPY .*FROM STDIN", line, re.IGNORECASE):
                statements[-1].copy_data = "".join(row + "\n" for row in iter(lambda: next(lines)[1], "\\."))
    return [replace(statement, sql=statement.sql.replace("\\;", ";").removesuffix(";")) for statement in statements]


class PostgreSQLSession(Connection):
    def __init__(self, cluster: SmallCluster, login: str) -> None:
        super().__init__("Kunlog", cluster.address(user=login), ["SET TimeZone = 'Europe/Berlin'"], TIMEOUT_SECONDS)

    def send(self, statement: Statement) -> None:
        if statement.waits:
            self.handle.send_query(statement.sql.encode())
            select.select([self.handle.socket], [], [], WAIT_SECONDS)
            return
        answers = self.answers(None) if statement.sql == LATE_ANSWER else self.run(statement.sql, statement.copy_data)
        if answers[0].sqlstate == TIMEOUT:
            raise Failure(f"{answers[0].message}\nline {statement.line}")
        statement.has_failed = bool(answers[0].sqlstate)


class MySQLSession:
    def __init__(self, cluster: SmallCluster, login: str) -> None:
        self.connection: Any = connect(cluster.mysql_port, TIMEOUT_SECONDS, login)
        self.has_table_locks = False
        self.send(Statement("USE compat", 0))

    @property
    def in_transaction(self) -> bool:
        return bool(self.connection.in_transaction) or self.has_table_locks

    def send(self, statement: Statement) -> None:
        try:
            for result in self.connection.cmd_query_iter(statement.sql):
                if "columns" in result:
                    self.connection.get_rows(raw=True)
            if found := re.match(r"(UN)?LOCK ", statement.sql, re.IGNORECASE):
                self.has_table_locks = not found[1]
        except mysql.connector.Error as error:
            if error.errno < 0 or 2000 <= error.errno < 3000:
                raise Failure(f"{error}\nline {statement.line}") from None
            self.connection.unread_result = False
            statement.has_failed = True

    def close(self) -> None:
        with contextlib.suppress(mysql.connector.Error):
            self.connection.close()


class SQLFile(Source):
    def __init__(self, path: Path, name: str) -> None:
        self.path, self.name, self.is_mysql = path, name, path.parent.name == "mysql"

    def estimated_seconds(self) -> float:
        verbs = [statement.sql.split()[0].upper() for statement in self.statements()]
        return 3 + 0.2 * verbs.count("CREATE") + sum(verb in ("ALTER", "DROP", "GRANT", "REVOKE", "COMMENT") for verb in verbs)

    def statements(self) -> Iterator[Statement]:
        if self.is_mysql:
            yield from (Statement("CREATE DATABASE compat", 0), Statement("USE compat", 0))
        yield from parse(self.path.read_bytes().decode())

    def run(self, cluster: SmallCluster) -> Generator[Statement, None, None]:
        sessions: dict[str, PostgreSQLSession | MySQLSession] = {}
        try:
            for statement in self.statements():
                statement.is_in_block = any(session.in_transaction for session in sessions.values())
                yield statement
                if statement.session not in sessions:
                    sessions[statement.session] = (MySQLSession if self.is_mysql else PostgreSQLSession)(cluster, statement.login)
                sessions[statement.session].send(statement)
        finally:
            for session in sessions.values():
                session.close()


class GeneratedLife(Source):
    """A life of tools/check-lives. It reads its tables from Kunlog itself, so it needs no reference server."""

    def __init__(self, seed: int, is_mysql: bool) -> None:
        self.seed, self.is_mysql, self.name = seed, is_mysql, f"{'mysql' if is_mysql else 'postgresql'}/{seed}"

    def estimated_seconds(self) -> float:
        return 12

    def run(self, cluster: SmallCluster) -> Generator[Statement, None, None]:
        server = MySQLServer("Kunlog", [cluster.mysql_port]) if self.is_mysql else PostgreSQLServer("Kunlog", [cluster.port])
        with contextlib.closing(server):
            yield Statement("CREATE SCHEMA life", 0)
            server.create("life")
            server.enter("life")
            for number, step in enumerate(life_of(self.seed, server), 1):
                if step.sql in (SUBSCRIBE, RECEIVE):
                    continue
                statement = Statement(PLACEMENT.sub(r"\1", step.sql), number)
                statement.is_in_block = any(session.in_transaction for session in server.connections.values())
                yield statement
                answer = server.run(replace(step, sql=statement.sql))
                if answer.sqlstate in (LOST, TIMEOUT):
                    raise Failure(f"{answer.message}\n{step.line()}")
                statement.has_failed = bool(answer.sqlstate)
