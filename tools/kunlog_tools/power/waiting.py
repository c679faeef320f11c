"""Failures, and waiting for a condition."""

import time
from collections.abc import Callable
from typing import Any

import psycopg

PATIENCE_SECONDS = 180

Connection = psycopg.Connection[tuple[Any, ...]]


class Failure(Exception):
    """Kunlog has broken a promise."""


class CommandFailure(Failure):
    """A command of `kunlog` has ended with an error."""


def require(condition: object, complaint: str) -> None:
    if not condition:
        raise Failure(complaint)


def wait_until(condition: Callable[[], object], what: str, pause: float = 0.1) -> None:
    """Errors of SQL and of commands count as "not yet"."""
    deadline, last = time.monotonic() + PATIENCE_SECONDS, ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except (psycopg.Error, CommandFailure) as error:
            last = f"; last error: {error}"
        time.sleep(pause)
    raise Failure(f"waited {PATIENCE_SECONDS} s in vain for {what}{last}")


def value(connection: Connection, query: str) -> Any:
    return connection.execute(query).fetchall()[0][0]


def pairs(connection: Connection, query: str) -> dict[int, int]:
    return {row[0]: row[1] for row in connection.execute(query)}
