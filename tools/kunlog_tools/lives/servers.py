"""A server of either protocol with two sessions, in which each life has a schema of its own."""

import contextlib
import re
import subprocess
import time
from abc import ABC, abstractmethod
from dataclasses import replace
from decimal import Decimal
from typing import Any

import mysql.connector

from kunlog_tools.bench.common import Failure
from kunlog_tools.compat.connection import TIMEOUT, Answer, Connection, Lost
from kunlog_tools.compat.mysql import SQL_MODE, connect, execute, login

from .steps import RECEIVE, SCHEMA, STRING, SUBSCRIBE, Sending, Step, tokens
from .subscriber import Subscriber

# The name of the column that a sequence or AUTO_INCREMENT fills.
COUNTER = "counter"
# The SQLSTATE of an answer that the end of the connection has cut off.
LOST = "lost"
SESSIONS = (1, 2)
TIMEOUT_SECONDS = 40
DATABASE = "lives"
# The role to which policies apply.
ROLE = "lives_user"
FLOAT_COLUMNS = """
  SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = database() AND data_type = 'float'"""


class Server(ABC):
    """Sessions are opened when they are first used."""

    def __init__(self, name: str, ports: list[int]) -> None:
        self.name, self.ports = name, ports
        self.connections: dict[int, Any] = {}

    @abstractmethod
    def run(self, step: Step) -> Answer: ...

    @abstractmethod
    def close(self) -> None: ...

    @abstractmethod
    def create(self, schema: str) -> None: ...

    @abstractmethod
    def drop(self, schema: str) -> None: ...

    @abstractmethod
    def enter(self, schema: str) -> None:
        """Leaves both sessions in the schema, outside of a block and with default settings."""

    @abstractmethod
    def tables(self) -> list[str]:
        """Those of the current schema, without partitions."""

    @abstractmethod
    def dump(self, schemas: list[str]) -> bytes: ...

    @abstractmethod
    def load(self, dump: bytes) -> None: ...

    def reads(self) -> list[str]:
        """The queries that show all rows of the current schema."""
        return [f"SELECT * FROM {table}" for table in self.tables()]

    def has_open_block(self) -> bool:
        return any(connection.in_transaction for connection in self.connections.values())

    def has_failed_block(self, session: int) -> bool:
        return False

    def port(self, session: int) -> int:
        return self.ports[(session - 1) % len(self.ports)]

    def rows(self, sql: str, session: int = 1) -> list[tuple[str | None, ...]]:
        """For statements that are no steps of a life, and must not fail."""
        answer = self.run(Step(sql, session))
        if answer.sqlstate:
            raise Failure(f"{self.name} answers {answer.text()} to: {' '.join(sql.split())}")
        return answer.rows or []


def run_client(command: list[str], script: bytes = b"") -> bytes:
    """Like kunlog_tools.bench's `run`, but a dump is bytes: text mode would change its line ends."""
    try:
        result = subprocess.run(command, input=script, capture_output=True, timeout=600, check=False)
    except subprocess.TimeoutExpired:
        raise Failure(f"{command[0]} does not end") from None
    if result.returncode:
        raise Failure(f"{command[0]} fails: {result.stderr.decode(errors='replace').strip()}")
    return result.stdout


class PostgreSQLServer(Server):
    def __init__(self, name: str, ports: list[int], database: str = DATABASE, creates_database: bool = True) -> None:
        super().__init__(name, ports)
        self.database, self.creates_database = database, creates_database
        self.connections: dict[int, Connection] = {}
        self.schema = ""

    def address(self, session: int = 1, database: str = "") -> str:
        return f"host=127.0.0.1 port={self.port(session)} user=abc password=abc dbname={database or self.database} sslmode=disable"

    def connection(self, session: int) -> Connection:
        if self.creates_database and not self.connections:
            with contextlib.closing(Connection(self.name, self.address(database="postgres"), [])) as first:
                first.run(f"CREATE DATABASE {self.database}")
                first.run(f"CREATE ROLE {ROLE}")
        if session not in self.connections:
            extensions = [f"CREATE EXTENSION IF NOT EXISTS {name}" for name in ("citext", "hstore")]
            self.connections[session] = Connection(self.name, self.address(session), extensions, TIMEOUT_SECONDS)
        return self.connections[session]

    def run(self, step: Step) -> Answer:
        step = replace(step, sql=step.sql.replace(SCHEMA, self.schema))
        try:
            connection = self.connection(step.session)
            if step.sql == SUBSCRIBE:
                return connection.run(f"SELECT 1 AS n FROM pg_create_logical_replication_slot('{self.schema}', 'pgoutput')")[-1]
            if step.sql == RECEIVE:
                return self.receive()
            match step.sending:
                case Sending.LITERALS:
                    return connection.run(step.sql)[-1]
                case Sending.COPY:
                    return connection.run(*self.as_copy(step.sql))[-1]
                case Sending.PARAMETERS:
                    sql, parameters = self.with_parameters(step.sql)
                    return connection.run(sql, parameters=parameters, is_binary=False)[-1]
        except Lost as error:
            self.close()
            return Answer(sqlstate=LOST, message=str(error))

    def receive(self) -> Answer:
        with contextlib.closing(Connection(self.name, f"{self.address()} replication=database", [], TIMEOUT_SECONDS)) as stream:
            answer = Subscriber().receive(stream, self.schema)
        self.drop_slot(self.schema)
        return answer

    def drop_slot(self, name: str) -> None:
        """A slot stays in use (55006) for a moment after its connection has closed."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while self.run(Step(f"SELECT pg_drop_replication_slot('{name}')")).sqlstate == "55006" and time.monotonic() < deadline:
            time.sleep(0.05)

    @staticmethod
    def with_parameters(sql: str) -> tuple[str, list[str]]:
        """Strings become parameters, except in a conflict's target, which must repeat the index's definition."""
        parts, values, is_target = tokens(sql), [], False
        for place, token in enumerate(parts):
            is_target = token == "CONFLICT" or is_target and token != "DO"
            if token.startswith("'") and not is_target and parts[place - 2] != "interval":
                values.append(token[1:-1].replace("''", "'"))
                parts[place] = f"${len(values)}"
        return "".join(parts), values

    @staticmethod
    def as_copy(sql: str) -> tuple[str, str]:
        """The COPY and its data for an INSERT."""
        head, _, rows = sql.removeprefix("INSERT INTO ").partition(" VALUES ")
        lines: list[list[str]] = []
        depth = 0
        for token in tokens(rows):
            depth += (token == "(") - (token == ")")
            if token == "(" and depth == 1:
                lines.append([])
            elif token.startswith("'"):
                escapes = str.maketrans({"\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r"})
                lines[-1].append(token[1:-1].replace("''", "'").translate(escapes))
            elif depth == 1 and (token == "NULL" or token[0].isdigit()):
                lines[-1].append("\\N" if token == "NULL" else token)
        return f"COPY {head} FROM STDIN", "".join("\t".join(line) + "\n" for line in lines)

    def close(self) -> None:
        while self.connections:
            self.connections.popitem()[1].close()

    def has_failed_block(self, session: int) -> bool:
        return self.connection(session).status == "INERROR"

    def end_blocks(self) -> None:
        for connection in self.connections.values():
            if connection.in_transaction:
                connection.run("ROLLBACK")
            connection.run("RESET ROLE")

    def create(self, schema: str) -> None:
        self.end_blocks()
        self.rows(f"CREATE SCHEMA {schema}")

    def drop(self, schema: str) -> None:
        self.end_blocks()
        self.drop_slot(schema)
        self.rows(f"DROP PUBLICATION IF EXISTS {schema}")
        self.rows(f"DROP SCHEMA IF EXISTS {schema} CASCADE")

    def enter(self, schema: str) -> None:
        self.end_blocks()
        self.schema = schema
        for session in SESSIONS:
            self.rows(
                f"SET search_path = {schema}, public; SET TimeZone = 'UTC'; SET DateStyle = 'ISO, MDY';"
                " SET IntervalStyle = 'postgres'", session)

    def tables(self) -> list[str]:
        return [str(name) for (name,) in self.rows(
            "SELECT relname FROM pg_class WHERE relnamespace = current_schema()::regnamespace AND relkind IN ('r', 'p')"
            " AND NOT relispartition ORDER BY 1")]

    def dump(self, schemas: list[str]) -> bytes:
        return run_client(["pg_dump", "-d", self.address(), *(f"--schema={schema}" for schema in schemas)])

    def load(self, dump: bytes) -> None:
        run_client(["psql", "-X", "-q", "-v", "ON_ERROR_STOP=1", "-d", self.address()], dump)


class MySQLServer(Server):
    """An answer's `sqlstate` is the error's number, and its tag the count of affected rows."""

    uses_tls = False

    def run(self, step: Step) -> Answer:
        try:
            if step.session not in self.connections:
                self.connections[step.session] = connect(self.port(step.session), TIMEOUT_SECONDS, uses_tls=self.uses_tls)
            sql, parameters = self.with_parameters(step.sql) if step.sending is Sending.PARAMETERS else (step.sql, None)
            answer = execute(self.connections[step.session], sql, parameters)
            # For a definition, MariaDB counts the rows that it copies.
            return Answer("ok") if answer.rows is None and not step.is_write else answer
        except mysql.connector.Error as error:
            is_late = isinstance(error, mysql.connector.errors.ReadTimeoutError)
            if is_late or error.errno < 0 or 2000 <= error.errno < 3000:
                self.close()
                return Answer(sqlstate=TIMEOUT if is_late else LOST, message=str(error.msg))
            return Answer(sqlstate=str(error.errno), message=str(error.msg))

    @staticmethod
    def with_parameters(sql: str) -> tuple[str, list[object]]:
        parts = tokens(sql)
        values: list[object] = []
        for place, token in enumerate(parts):
            if re.fullmatch(STRING, token):
                values.append(re.sub(r"''|\\.", lambda pair: "\0" if pair[0] == "\\0" else pair[0][1], token[1:-1]))
            elif token.startswith("x'"):
                values.append(bytes.fromhex(token[2:-1]))
            elif re.fullmatch(r"\d{1,18}(\.\d+)?", token) and parts[place - 1] != "-":
                values.append(Decimal(token) if "." in token else int(token))
            else:
                continue
            parts[place] = "?"
        return "".join(parts), values

    def close(self) -> None:
        while self.connections:
            with contextlib.suppress(mysql.connector.Error):
                self.connections.popitem()[1].close()

    def end_blocks(self) -> None:
        for session, connection in list(self.connections.items()):
            if connection.in_transaction:
                self.rows("ROLLBACK", session)

    def create(self, schema: str) -> None:
        self.end_blocks()
        self.rows(f"CREATE DATABASE {schema} CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci")

    def drop(self, schema: str) -> None:
        self.end_blocks()
        self.rows(f"DROP DATABASE IF EXISTS {schema}")

    def enter(self, schema: str) -> None:
        self.end_blocks()
        for session in SESSIONS:
            self.rows(f"USE {schema}", session)
            self.rows(f"SET time_zone = '+00:00', sql_mode = '{SQL_MODE}', tx_isolation = 'READ-COMMITTED'", session)

    def tables(self) -> list[str]:
        return sorted(str(name) for (name,) in self.rows("SHOW TABLES"))

    def reads(self) -> list[str]:
        """A float shows only six digits, and all of them as a double."""
        floats = sorted(self.rows(FLOAT_COLUMNS), key=repr)
        return super().reads() + [f"SELECT `{column}` + 0e0 AS exact FROM {table}" for table, column in floats]

    def round_floats(self, schema: str) -> None:
        """Leaves each float with the six digits that it has in a dump."""
        self.enter(schema)
        for table, column in self.rows(f"{FLOAT_COLUMNS} AND is_generated = 'NEVER'"):
            self.rows(f"UPDATE {table} SET `{column}` = concat(`{column}`) WHERE `{column}` <> CAST(concat(`{column}`) AS FLOAT)")

    def dump(self, schemas: list[str]) -> bytes:
        options = ["--default-character-set=utf8mb4", "--routines"]
        return run_client(["mysqldump", *login(self.port(1)), *options, "--databases", *schemas])

    def load(self, dump: bytes) -> None:
        run_client(["mariadb", *login(self.port(1)), "--binary-mode"], dump)
