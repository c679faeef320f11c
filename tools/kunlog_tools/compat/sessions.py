"""A session of the reference (PostgreSQL or MariaDB) and one of Kunlog that are told the same and stay alike."""

import re
from dataclasses import dataclass

from .comparison import Difference, compare, failure
from .connection import Answer, Connection, Lost
from .layouts import Layout
from .mysql import DATABASE, MySQLConnection

# Also as one of several statements in a message.
CONTROL = re.compile(
    r"(?:^|;)\s*(begin|start\s+transaction|commit|rollback|abort|end|savepoint|release|prepare\s+transaction)\b",
    re.IGNORECASE,
)
# What PostgreSQL refuses in a block, so that it cannot be undone there.
ALONE = re.compile(
    r"\s*(vacuum|cluster|call|do|discard\s+all|(create|drop)\s+database|reindex\s+(database|system)"
    r"|(create|drop)\s+index\s+concurrently)\b",
    re.IGNORECASE,
)
# The user's objects, with what it takes to drop them. Views go with their tables.
OBJECTS = """
  SELECT CASE c.relkind WHEN 'v' THEN 'VIEW' WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, n.nspname, c.relname
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE c.relkind IN ('r', 'p', 'v', 'S') AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'kunlog', 'pg_toast')
  ORDER BY CASE c.relkind WHEN 'v' THEN 1 WHEN 'p' THEN 2 WHEN 'r' THEN 3 ELSE 4 END"""
SCHEMAS = "SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname NOT IN ('information_schema', 'kunlog', 'public')"


@dataclass
class Outcome:
    """Both answers to a statement, and how they differ."""

    sql: str
    expected: list[Answer]
    found: list[Answer]
    difference: Difference | None


class Sessions:
    """Both systems. What Kunlog refuses has no effect on the reference either."""

    def __init__(self, reference: Connection, kunlog: Connection, layout: Layout) -> None:
        self.reference, self.kunlog, self.layout = reference, kunlog, layout
        self.compares_modifiers = True

    def run(self, sql: str, copy_data: str | None = None, parameters: list[str] | None = None) -> Outcome:
        """One message to each. A server that was lost is connected to again, and its block is gone on both sides."""
        try:
            found = self.layout.create(sql, lambda text: self.kunlog.run(text, copy_data, parameters))
            lost = None
        except Lost as error:
            found, lost = [Answer(sqlstate="lost", message=str(error))], Difference("crash", str(error))
            self.kunlog.reconnect()
        undone = (
            failure(found) is not None
            and not self.reference.in_transaction
            and not CONTROL.search(sql)
            and not ALONE.match(sql)
        )
        if undone:
            self.reference.run("BEGIN")
        expected = self.reference.run(sql, copy_data, parameters)
        if undone:
            self.reference.run("ROLLBACK")
        self.align()
        return Outcome(sql, expected, found, lost or compare(expected, found, sql, self.compares_modifiers))

    def align(self) -> None:
        """Both in a block, both in a failed one, or both in none."""
        if self.reference.status == self.kunlog.status:
            return
        sessions = (self.reference, self.kunlog)
        if all(session.in_transaction for session in sessions):
            for session in sessions:
                session.run("SELECT 1 / 0")
        else:
            for session in sessions:
                session.run("ROLLBACK")

    def clear(self) -> None:
        """New sessions, and a database without objects of a user."""
        for session in (self.reference, self.kunlog):
            session.reconnect()
            if isinstance(session, MySQLConnection):
                for command in ("DROP DATABASE IF EXISTS", "CREATE DATABASE", "USE"):
                    session.run(f"{command} {DATABASE}")
                continue
            for (schema,) in session.run(SCHEMAS)[0].rows or []:
                session.run(f'DROP SCHEMA "{schema}" CASCADE')
            for kind, schema, name in session.run(OBJECTS)[0].rows or []:
                session.run(f'DROP {kind} IF EXISTS "{schema}"."{name}" CASCADE')
