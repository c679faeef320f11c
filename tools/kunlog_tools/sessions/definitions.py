"""A client that adds and drops indexes, columns and constraints on the tables that the sessions use.

None of them changes what a session is told, so the history is checked as without them.
"""

from __future__ import annotations

import enum
from collections import Counter
from dataclasses import dataclass, field
from random import Random

from .check import EXPECTED_ERRORS
from .history import LOST, Fault, Outcome
from .report import Event
from .session import Client, ClientThread, Settings, outcome_of
from .wire import Lost
from .workload import DOMAINS, LISTS

PREFIX = "extra_"
# Finds the objects that exist.
NAMES = " union all ".join(
    f"select {column}::text from {table} where {column} like '{PREFIX}%'"
    for table, column in (("pg_class", "relname"), ("pg_attribute", "attname"), ("pg_constraint", "conname")))


class Kind(enum.Enum):
    INDEX = "index"
    COLUMN = "column"
    CHECK = "constraint"


@dataclass(frozen=True, slots=True)
class Definition:
    """One statement that creates or drops an object. No name is used for two objects."""

    table: str
    kind: Kind
    name: str
    creates: bool
    sql: str


def create(table: str, kind: Kind, name: str, chance: Random) -> Definition:
    match kind:
        case Kind.INDEX:
            # A whole list is too long for an entry of PostgreSQL's indexes.
            value = "length(value)" if table in LISTS else "value"
            sql = chance.choice((
                f"create index {name} on {table} ({value})",
                f"create index {name} on {table} (key) where value <> 'a'",
                f"create unique index {name} on {table} (key, {value})"))
        case Kind.COLUMN:
            sql = f"alter table {table} add column {name} {chance.choice(('text', 'int not null default 7'))}"
        case Kind.CHECK:
            sql = f"alter table {table} add constraint {name} check (value <> 'never'){chance.choice(('', ' not valid'))}"
    return Definition(table, kind, name, True, sql)


def rewrite(table: str, name: str) -> Definition:
    """Gives a column other values, so that every row is written anew."""
    return Definition(table, Kind.COLUMN, name, True, f"alter table {table} alter {name} type bigint using length({name}::text)")


def drop(table: str, kind: Kind, name: str, is_in_doubt: bool) -> Definition:
    sql = f"drop {kind.value} {'if exists ' if is_in_doubt else ''}{name}"
    return Definition(table, kind, name, False, sql if kind is Kind.INDEX else f"alter table {table} {sql}")


@dataclass(slots=True)
class Catalog:
    """What the client was told about its objects, over all rounds."""

    # The object to drop next; a table has at most one of each kind.
    current: dict[tuple[str, Kind], str] = field(default_factory=dict)
    # By name: whether it exists. A name whose definition was in doubt is left out for good: the commit may come late.
    exists: dict[str, bool] = field(default_factory=dict)
    events: list[Event] = field(default_factory=list)
    faults: list[Fault] = field(default_factory=list)
    outcomes: Counter[Outcome] = field(default_factory=Counter)
    errors: Counter[str] = field(default_factory=Counter)
    rewrites: int = 0
    _names: int = 0

    def next(self, table: str, kind: Kind, chance: Random) -> Definition:
        """Drops or rewrites the table's object of this kind, or creates one."""
        if name := self.current.get((table, kind)):
            if kind is Kind.COLUMN and self.exists.get(name) and chance.random() < 0.5:
                return rewrite(table, name)
            return drop(table, kind, name, name not in self.exists)
        self._names += 1
        name = f"{PREFIX}{self._names}"
        self.exists[name] = False
        return create(table, kind, name, chance)

    def record(self, definition: Definition, outcome: Outcome) -> None:
        self.outcomes[outcome] += 1
        self.rewrites += outcome is Outcome.COMMITTED and " using " in definition.sql
        if outcome is Outcome.REFUSED:
            return
        if outcome is Outcome.UNKNOWN:
            self.exists.pop(definition.name, None)
        elif definition.name in self.exists:
            self.exists[definition.name] = definition.creates
        if definition.creates:
            self.current[definition.table, definition.kind] = definition.name
        elif outcome is Outcome.COMMITTED:
            del self.current[definition.table, definition.kind]

    def record_error(self, sql: str, error: str, message: str, at: float) -> None:
        self.errors[error] += 1
        if not error.startswith(EXPECTED_ERRORS):
            self.faults.append(Fault(f"'{sql}' gets an error that no client can expect: {error} {message}", (), (), at))

    def check(self, names: set[str], at: float) -> list[Fault]:
        """The faults so far, and each difference from the names that the server has."""
        return self.faults + [
            Fault(f"{name} was created, and is missing" if exists else f"{name} was dropped or rolled back, and exists", (), (), at)
            for name, exists in self.exists.items() if exists != (name in names)]

    def summary(self) -> str:
        errors = ", ".join(f"{error} {count}" for error, count in sorted(self.errors.items()))
        outcomes = ", ".join(f"{self.outcomes[outcome]} {outcome.value}" for outcome in Outcome)
        return f"{outcomes}; {self.rewrites} rewrote their table; errors: {errors or 'none'}"


class Definer(ClientThread):
    """Runs single definitions, and blocks of up to three."""

    def __init__(self, client: Client, until: float, catalog: Catalog) -> None:
        super().__init__(client, until)
        self.catalog = catalog

    def work(self) -> None:
        chance = self.client.chance
        is_block = chance.random() < 0.5
        self.client.connect()
        # All sessions queue behind a block that waits for a report's table lock, so it gives up soon.
        self.client.use(Settings(lock_timeout_milliseconds=chance.choice((100, 400) if is_block else (400, 3000))))
        places = chance.sample([(table, kind) for table in DOMAINS for kind in Kind], chance.randint(1, 3) if is_block else 1)
        definitions = [self.catalog.next(table, kind, chance) for table, kind in places]
        outcome = self._block(definitions) if is_block else outcome_of(self._execute(definitions[0].sql))
        for definition in definitions:
            self.catalog.record(definition, outcome)
        self.sleep(chance.uniform(0.1, 0.6))

    def _block(self, definitions: list[Definition]) -> Outcome:
        statements = ["begin", *(definition.sql for definition in definitions)]
        if all(self._execute(sql) is None for sql in statements) and self.client.chance.random() < 0.8:
            return outcome_of(self._execute("commit"))
        if self.client.connection is not None:
            self._execute("rollback")
        return Outcome.REFUSED

    def _execute(self, sql: str) -> str | None:
        """The statement's error."""
        began = self.client.clock()
        try:
            result = self.client.execute(sql)[-1]
            error, message = result.error, result.message
        except Lost:
            error, message = LOST, ""
        ended = self.client.clock()
        told = f"error {error} {message}".rstrip() if error else "done"
        self.catalog.events.append(Event(began, f"{self.client.node}: {sql}  → {told} at {ended:.3f}"))
        if error:
            self.catalog.record_error(sql, error, message, ended)
        return error
