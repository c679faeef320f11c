"""Runs of files and of generated statements on both systems."""

import random
import re
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from .pieces import Piece, reduce
from .script import Script
from .sessions import Outcome, Sessions
from .statements import Statements
from .tables import TABLES, Table, rows

# Rows of each generated table: enough to join and to group, few enough to read.
ROWS = 30


LITERAL = re.compile(r"\b(text|date|time|timestamp|timestamptz|interval|uuid|numeric|jsonb) '((?:[^']|'')*)'")
# A file that others need to have run before them, as PostgreSQL's own tests do.
SETUP = "test_setup.sql"
SERVER_FILE = re.compile(r"\bfrom\s+'([^']+)'", re.IGNORECASE)


def run_file(sessions: Sessions, path: Path) -> Iterator[tuple[int, Outcome]]:
    """Each statement's line and outcome, in a database that holds what the folder's setup makes."""
    sessions.clear()
    if (setup := path.with_name(SETUP)).exists() and setup != path:
        for _ in run_script(sessions, setup):
            pass
    yield from run_script(sessions, path)


def run_script(sessions: Sessions, path: Path) -> Iterator[tuple[int, Outcome]]:
    folder = path.parent.parent
    script = Script(path.read_text(errors="surrogateescape"), {"PG_ABS_SRCDIR": str(folder)})
    for statement in script.statements():
        sql, data = statement.text, statement.copy_data
        file = SERVER_FILE.search(sql) if sql.lower().startswith("copy") else None
        if file and Path(file.group(1)).is_relative_to(folder):
            # The servers need not be able to read it.
            sql = f"{sql[:file.start()]}FROM STDIN{sql[file.end():]}"
            data = Path(file.group(1)).read_text(errors="surrogateescape")
        outcome = sessions.run(sql, data)
        if statement.ending.startswith("\\gset") and not outcome.difference and outcome.expected[-1].rows:
            prefix = (statement.ending.split() + [""])[1]
            for name, value in zip(outcome.expected[-1].names, outcome.expected[-1].rows[0]):
                script.variables[prefix + name] = value or ""
        yield statement.line, outcome


class Generated:
    """Generated statements: queries, and writes after each of which the tables are compared."""

    def __init__(self, sessions: Sessions, seed: int) -> None:
        self.sessions, self.seed = sessions, seed
        self.statements = Statements(seed)
        self.chance = random.Random(seed)
        self.ran = 0

    def run(self, count: int, deadline: float) -> Iterator[Outcome]:
        """What differs, each made as small as it can be. Ends at the count, or at the deadline of the monotonic clock."""
        self.sessions.clear()
        self.sessions.compares_modifiers = False
        for table in TABLES:
            yield from self.fill(table, create=True)
        self.sessions.layout.arrange([table.name for table in TABLES])
        while self.ran < count and time.monotonic() < deadline:
            self.ran += 1
            if self.ran % 4:
                yield from self.query()
            else:
                yield from self.write()

    def fill(self, table: Table, create: bool = False) -> Iterator[Outcome]:
        """The rows that a table begins with."""
        first = table.create() if create else f"DELETE FROM {table.name}"
        for sql in (first, rows(random.Random(self.seed), table, ROWS)):
            outcome = self.sessions.run(sql)
            if outcome.difference:
                yield outcome

    def query(self) -> Iterator[Outcome]:
        query = self.statements.query()
        run = self.with_parameters if self.chance.random() < 0.3 else self.sessions.run
        outcome = run(query.text())
        if outcome.difference:
            yield self.reduced(query, outcome, run)

    def with_parameters(self, sql: str) -> Outcome:
        """Sends literals apart from the text, as drivers do; equal ones once, since places must stay equal."""
        values: list[str] = []

        def parameter(literal: re.Match[str]) -> str:
            value = literal.group(2).replace("''", "'")
            if value not in values:
                values.append(value)
            return f"${values.index(value) + 1}::{literal.group(1)}"

        return self.sessions.run(LITERAL.sub(parameter, sql), parameters=values)

    def reduced(self, statement: Piece, outcome: Outcome, run: Callable[[str], Outcome]) -> Outcome:
        """The smallest statement that differs in the same way."""
        assert outcome.difference
        kind, smallest = outcome.difference.kind, outcome
        if kind in ("crash", "hang"):
            return outcome

        def fails(sql: str) -> bool:
            nonlocal smallest
            tried = run(sql)
            if tried.difference is None or tried.difference.kind != kind:
                return False
            smallest = tried
            return True

        reduce(statement, fails)
        return smallest

    def write(self) -> Iterator[Outcome]:
        """A block of a few writes, or a single one, and the rows that they leave."""
        block = self.chance.random() < 0.3
        if block:
            self.sessions.run("BEGIN")
        for _ in range(self.chance.randint(2, 4) if block else 1):
            table, statement = self.statements.write()
            outcome = self.changed(table, statement.text())
            if outcome.difference:
                self.sessions.run("ROLLBACK")
                yield from self.fill(table)
                yield self.reduced(statement, outcome, partial(self.undone, table))
                return
        if block:
            self.sessions.run(self.chance.choice(["COMMIT", "ROLLBACK"]))

    def changed(self, table: Table, sql: str) -> Outcome:
        """The outcome of a write, which differs too where the table's rows do afterwards."""
        outcome = self.sessions.run(sql)
        content = self.sessions.run(f"SELECT * FROM {table.name} ORDER BY id")
        outcome.difference = outcome.difference or content.difference
        return outcome

    def undone(self, table: Table, sql: str) -> Outcome:
        self.sessions.run("BEGIN")
        outcome = self.changed(table, sql)
        self.sessions.run("ROLLBACK")
        return outcome
