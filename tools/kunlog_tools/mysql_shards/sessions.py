"""Sessions in both protocols, with one interface, and threads that keep them busy."""

import abc
import threading
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from typing import Any, Self

import psycopg
import pymysql

from kunlog_tools.bench.common import Failure

Rows = list[tuple[Any, ...]]

# docs/reference/errors.md. MySQL's error numbers stand for several of these each, so its sessions use SQLSTATEs too.
ROLLED_BACK = {"40001", "40P01", "72000", "55P03", "57014", "08006", "57P03", "53000"}
MYSQL_STATES = {1213: "40001", 1205: "55P03", 1969: "57014", 1317: "57014", 1053: "57P03", 1105: "08006", 1180: "08007"}
LOST = "lost"
# Only ends a session that hangs.
SILENCE_SECONDS = 120


class SQLFailure(Failure):
    def __init__(self, state: str, text: str) -> None:
        super().__init__(f"{state}: {text}")
        self.state = state

    @property
    def is_rolled_back(self) -> bool:
        return self.state in ROLLED_BACK

    @property
    def is_unknown(self) -> bool:
        """If this answers a commit, the transaction may be committed."""
        return self.state in (LOST, "08007") or self.state.startswith("57P0") and not self.is_rolled_back


class Session(abc.ABC):
    """It commits each statement, unless it was told BEGIN."""

    @abc.abstractmethod
    def run(self, sql: str) -> Rows: ...

    @abc.abstractmethod
    def close(self) -> None: ...

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class PostgresSession(Session):
    def __init__(self, port: int, timeout_seconds: int = SILENCE_SECONDS) -> None:
        with self.translating("connect"):
            self.connection = psycopg.connect(
                host="127.0.0.1", port=port, user="abc", password="abc", dbname="postgres", sslmode="disable",
                connect_timeout=30, autocommit=True, prepare_threshold=None, options=f"-c statement_timeout={timeout_seconds}s")

    def run(self, sql: str) -> Rows:
        with self.translating(sql):
            cursor = self.connection.execute(sql.encode())
            return cursor.fetchall() if cursor.description else []

    def close(self) -> None:
        self.connection.close()

    @staticmethod
    @contextmanager
    def translating(sql: str) -> Iterator[None]:
        try:
            yield
        except psycopg.Error as error:
            raise SQLFailure(error.sqlstate or LOST, f"{error} (in: {sql[:200]})") from None


class MySQLSession(Session):
    """With a compute node, or with a MySQL server."""

    def __init__(self, port: int, user: str = "abc", password: str = "abc", database: str | None = "public") -> None:
        with self.translating("connect"):
            self.connection = pymysql.connect(
                host="127.0.0.1", port=port, user=user, password=password, database=database, autocommit=True,
                read_timeout=SILENCE_SECONDS, ssl_disabled=True)

    def run(self, sql: str) -> Rows:
        with self.translating(sql), self.connection.cursor() as cursor:
            cursor.execute(sql)
            return list(cursor.fetchall())

    def close(self) -> None:
        with suppress(pymysql.Error):
            self.connection.close()

    @staticmethod
    @contextmanager
    def translating(sql: str) -> Iterator[None]:
        try:
            yield
        except pymysql.Error as error:
            number = error.args[0]
            is_lost = not isinstance(number, int) or number == 0 or 2000 <= number < 3000
            raise SQLFailure(LOST if is_lost else MYSQL_STATES.get(number, str(number)), f"{error} (in: {sql[:200]})") from None


@contextmanager
def background(jobs: Sequence[Callable[[threading.Event], None]]) -> Iterator[threading.Event]:
    """Runs each job on a thread until the event is set. A job that fails sets it too, and its error is raised at the end."""
    stop = threading.Event()
    with ThreadPoolExecutor(len(jobs)) as pool:
        futures = [pool.submit(job, stop) for job in jobs]
        for future in futures:
            future.add_done_callback(lambda _: stop.set())
        try:
            yield stop
        finally:
            stop.set()
    for future in futures:
        future.result()
