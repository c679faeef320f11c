"""The life of a few tables: what both dialects generate alike.

A life keeps no model of its tables. It reads definitions and rows from the reference server, so it stays right after a
statement that failed or was rolled back. The same seed thus gives the same steps.
"""

import random
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from .exclusions import WITHOUT_COALESCE
from .servers import COUNTER, Server
from .steps import Sending, Step
from .values import TWINS, Type

STEPS = 45
ODD_NAMES = ["\u00e9", "e\u0301", "it's", "'\u0301x", "Two Words", "rowid", "select", "a\x01b", '"\u0301']


@dataclass
class Column:
    # Quoted, if it needs that.
    name: str
    type: Type
    is_generated: bool = False
    is_required: bool = False
    # The table and column to which its foreign key refers.
    parent: tuple[str, str] | None = None


@dataclass
class Table:
    name: str
    # Without the counter.
    columns: list[Column] = field(default_factory=list)
    has_counter: bool = False
    is_partitioned: bool = False
    # The columns of the primary key and of each unique constraint.
    keys: list[list[str]] = field(default_factory=list)
    constraints: list[str] = field(default_factory=list)
    indexes: list[str] = field(default_factory=list)

    @property
    def writable(self) -> list[Column]:
        return [column for column in self.columns if not column.is_generated]

    @property
    def ordered(self) -> list[Column]:
        return [column for column in self.columns if column.type.is_ordered]


# Makes the statements of one action on a table. Each runs before the next is asked for.
Action = Callable[[Table], Iterator[str | Step]]


class Life(ABC):
    """Generates steps. A dialect adds its types, definitions and further writes."""

    types: Sequence[Type]
    expressions: Mapping[str, Sequence[tuple[str, str | None]]]
    conditions: Mapping[str, Sequence[str]]
    conversions: Mapping[str, Sequence[str]]

    def __init__(self, seed: str, reference: Server) -> None:
        self.chance, self.reference = random.Random(seed), reference
        self.session, self.names = 1, 0
        self.tables: dict[str, Table] = {}
        self.history: list[Step] = []
        # The rows of the tables since the last step.
        self.cached_rows: dict[str, list[dict[str, str | None]]] = {}
        # Text columns that hold values of another type, so that they can be converted to it.
        self.themes: dict[str, Type] = {}

    @abstractmethod
    def quote(self, name: str) -> str: ...

    @abstractmethod
    def literal(self, type_: Type, value: str) -> str: ...

    @abstractmethod
    def as_text(self, column: Column) -> str:
        """An expression that reads the column as `literal` takes it, and differs for values that print differently."""

    @abstractmethod
    def read_tables(self) -> list[Table]: ...

    @abstractmethod
    def settings(self) -> Iterator[str]:
        """Gives the session a time zone and the like."""

    @abstractmethod
    def create_table(self) -> Iterator[str]: ...

    @abstractmethod
    def writes(self) -> dict[Action, float]:
        """With their weights."""

    @abstractmethod
    def definitions(self) -> dict[Action, float]: ...

    @abstractmethod
    def actions_in_block(self) -> dict[Action, float]: ...

    # The course of a life.

    def steps(self) -> Iterator[Step]:
        """The caller runs each step before it asks for the next."""
        for statement in self.statements():
            step = Step(statement, self.session) if isinstance(statement, str) else statement
            if step.sending is not Sending.COPY:
                has_parameters = self.can_have_parameters(step) and self.happens(0.3)
                step = replace(step, sending=Sending.PARAMETERS if has_parameters else Sending.LITERALS)
            self.history.append(step)
            yield step
            if step.verb != "SELECT":
                self.cached_rows = {}
            if step.verb in ("CREATE", "ALTER", "DROP", "RENAME", "ROLLBACK", "COMMIT") and not self.has_failed_block():
                self.tables = {table.name: table for table in self.read_tables()}

    def statements(self) -> Iterator[str | Step]:
        for self.session in (2, 1):
            yield from self.settings()
        for _ in range(self.chance.choice([1, 1, 2, 2, 3])):
            known = set(self.tables)
            yield from self.create_table()
            for name in sorted(set(self.tables) - known):
                for _ in range(3):
                    yield from self.insert(self.tables[name])
        end = len(self.history) + STEPS
        while self.tables and len(self.history) < end:
            self.session = self.chance.choice([1, 1, 2])
            yield from self.act({
                **self.writes(), **self.definitions(), self.query: 12, self.repeat: 5, self.block: 5,
                lambda _: self.settings(): 1})

    def act(self, actions: dict[Action, float]) -> Iterator[str | Step]:
        """One action, and often a look at the rows that it leaves."""
        name = self.chance.choice(sorted(self.tables))
        yield from self.weighted(actions)(self.tables[name])
        last = self.history[-1]
        if name in self.tables and not self.has_failed_block() and (last.verb == "ALTER" or last.is_write and self.happens(0.5)):
            yield f"SELECT * FROM {name}"

    def block(self, _: Table) -> Iterator[str | Step]:
        yield "BEGIN"
        has_savepoint = False
        for _number in range(self.chance.randint(2, 5)):
            if self.happens(0.3):
                has_savepoint = True
                yield "SAVEPOINT s"
            yield from self.act(self.actions_in_block())
            if has_savepoint and (self.has_failed_block() or self.happens(0.2)):
                yield "ROLLBACK TO SAVEPOINT s"
            if self.has_failed_block():
                break
        yield "COMMIT" if self.happens(0.8) else "ROLLBACK"

    def can_have_parameters(self, step: Step) -> bool:
        return step.is_write or step.verb == "SELECT"

    def has_failed_block(self) -> bool:
        return self.reference.has_failed_block(self.session)

    # Choices.

    def happens(self, probability: float) -> bool:
        return self.chance.random() < probability

    def weighted(self, actions: dict[Action, float]) -> Action:
        return self.chance.choices(list(actions), list(actions.values()))[0]

    def some(self, columns: list[Column], most: int) -> list[Column]:
        return self.chance.sample(columns, min(len(columns), self.chance.randint(1, most)))

    def new_name(self, prefix: str) -> str:
        self.names += 1
        return f"{prefix}{self.names}"

    def new_column(self, table: Table, type_: Type | None = None) -> Column:
        name = self.quote(self.chance.choice(ODD_NAMES)) if self.happens(0.08) else self.new_name("c")
        if any(column.name == name for column in table.columns):
            name = self.new_name("c")
        column = Column(name, type_ or self.any_type())
        if column.type.name in ("text", "varchar(80)") and self.happens(0.25):
            self.themes[name] = self.any_type()
        return column

    def any_type(self, family: str | None = None) -> Type:
        types = [type_ for type_ in self.types if family in (None, type_.family)]
        return self.chance.choices(types, [type_.weight for type_ in types])[0]

    def type_named(self, name: str) -> Type:
        return next(type_ for type_ in self.types if type_.name == name)

    def converted_type(self, column: Column) -> Type:
        """A type to which the column's values have a chance to be converted."""
        family = column.type.family
        if family == "text" and column.name in self.themes:
            return self.themes[column.name]
        target = self.any_type(self.chance.choice([family, "text", *self.conversions.get(family, [])]))
        if target.family == "text" and family != "text":
            self.themes[column.name] = column.type
        return target

    # Values and expressions.

    def ask(self, sql: str) -> list[tuple[str | None, ...]]:
        return self.reference.rows(sql, self.session)

    def rows(self, table: Table) -> list[dict[str, str | None]]:
        if table.name not in self.tables:
            return []
        if table.name not in self.cached_rows:
            columns = self.tables[table.name].columns
            rows = self.ask(f"SELECT {', '.join(self.as_text(column) for column in columns)} FROM {table.name}")
            self.cached_rows[table.name] = [dict(zip((column.name for column in columns), row)) for row in sorted(rows, key=repr)]
        return self.cached_rows[table.name]

    def stored(self, table: Table, name: str) -> list[str]:
        return [value for row in self.rows(table) if (value := row.get(name)) is not None]

    def twin(self, text: str) -> str:
        for pair in self.chance.sample(TWINS, len(TWINS)):
            for one, other in (pair, pair[::-1]):
                if one in text:
                    return text.replace(one, other)
        return text

    def value(self, table: Table, column: Column, stored: float = 0.1) -> str:
        """A literal. `stored` is the probability of a value that the column has already."""
        source, name = table, column.name
        if column.parent and column.parent[0] in self.tables:
            source, name, stored = self.tables[column.parent[0]], column.parent[1], 0.95
        if self.happens(stored) and (values := self.stored(source, name)):
            value = self.chance.choice(values)
            return self.literal(column.type, self.twin(value) if self.happens(0.2) else value)
        type_ = self.themes.get(column.name, column.type) if column.type.family == "text" else column.type
        return self.literal(column.type, type_.values(self.chance))

    def takes_null(self, _: Column, /) -> bool:
        """Whether a life may try to write NULL to the column."""
        return True

    def written_value(self, table: Table, column: Column, stored: float = 0.1) -> str:
        """Also NULL, and values that do not fit."""
        if self.happens(0.01 if column.is_required else 0.15) and self.takes_null(column):
            return "NULL"
        if column.type.misfits and self.happens(0.015):
            return self.literal(column.type, self.chance.choice(column.type.misfits))
        return self.value(table, column, stored)

    def fill(self, template: str, table: Table, column: Column, stored: float = 0.5) -> str:
        return template.format(c=column.name, v=self.value(table, column, stored), w=self.value(table, column, stored))

    def expression(self, table: Table, column: Column, keeps_type: bool = False) -> tuple[str, Type]:
        """An immutable expression of the column, and its type."""
        general = "({c})" if column.type.name in WITHOUT_COALESCE else "coalesce({c}, {v})"
        choices = [*self.expressions.get(column.type.family, []), (general, None)]
        template, type_name = self.chance.choice([choice for choice in choices if not (keeps_type and choice[1])])
        return self.fill(template, table, column), self.type_named(type_name) if type_name else column.type

    def condition(self, table: Table, column: Column | None = None) -> str:
        column = column or self.chance.choice(table.columns)
        templates = ["{c} IS NULL", "{c} IS NOT NULL", *self.conditions.get(column.type.family, [])]
        if column.type.is_ordered:
            templates += ["{c} = {v}"] * 4 + ["{c} <> {v}", "{c} < {v}", "{c} >= {v}"]
            templates += ["{c} IN ({v}, {w})", "{c} BETWEEN {v} AND {w}"]
        template = self.chance.choice(templates)
        return self.fill(template, table, column, 0.7)

    def check(self, table: Table, column: Column) -> str:
        """A condition that most values meet."""
        if not column.type.is_ordered:
            return f"{column.name} IS NOT NULL"
        template = self.chance.choice(["{c} <> {v}", "{c} <> {v}", "{c} NOT IN ({v}, {w})", "{c} <> {v} OR {c} > {w}"])
        return self.fill(template, table, column, 0.2)

    def where(self, table: Table) -> str:
        if table.keys and self.happens(0.5) and (rows := self.rows(table)):
            row, key = self.chance.choice(rows), self.chance.choice(table.keys)
            return " WHERE " + " AND ".join(
                f"{column.name} IS NULL" if (value := row[column.name]) is None
                else f"{column.name} = {self.literal(column.type, value)}" for column in table.columns if column.name in key)
        if self.happens(0.15):
            return ""
        joint = self.chance.choice([" AND ", " OR "])
        return " WHERE " + joint.join(self.condition(table) for _ in range(self.chance.choice([1, 1, 1, 2])))

    # Writes and queries.

    def new_rows(self, table: Table, most: int = 3, stored: float = 0.05) -> tuple[list[Column], str]:
        """Some columns, and `(names) VALUES …` for them."""
        columns = [column for column in table.writable if self.happens(0.98 if column.is_required else 0.8)] or table.writable
        rows = [
            "(" + ", ".join(self.written_value(table, column, stored) for column in columns) + ")"
            for _ in range(self.chance.randint(1, most))]
        return columns, f"({', '.join(column.name for column in columns)}) VALUES {', '.join(rows)}"

    def assignment(self, table: Table, column: Column) -> str:
        if self.happens(0.25):
            return f"{column.name} = {self.expression(table, column, keeps_type=True)[0]}"
        special = self.chance.choice(["DEFAULT", column.name, *([] if column.is_required else ["NULL"] * 3)])
        return f"{column.name} = {special if self.happens(0.25) else self.written_value(table, column)}"

    def assignments(self, table: Table) -> str:
        # The newest column is the one that older rows do not store.
        columns = table.writable[-1:] if self.happens(0.25) else self.some(table.writable, 2)
        return ", ".join(self.assignment(table, column) for column in columns)

    def returning(self) -> str:
        return " RETURNING *" if self.happens(0.3) else ""

    def insert(self, table: Table) -> Iterator[str | Step]:
        yield f"INSERT INTO {table.name} {self.new_rows(table)[1]}{self.returning()}"

    def delete(self, table: Table) -> Iterator[str]:
        yield f"DELETE FROM {table.name}{self.where(table) or ' WHERE ' + self.condition(table)}{self.returning()}"

    def truncate(self, table: Table) -> Iterator[str | Step]:
        yield f"TRUNCATE {table.name}"
        if not self.has_failed_block():
            yield from self.insert(table)

    def query(self, table: Table) -> Iterator[str]:
        queries = [f"SELECT * FROM {table.name}{self.where(table)}"] * 5
        queries.append(f"SELECT {self.expression(table, self.chance.choice(table.columns))[0]} AS e FROM {table.name}")
        if table.has_counter:
            queries.append(f"SELECT count(DISTINCT {COUNTER}) AS n FROM {table.name}")
        if table.ordered:
            column, other = self.chance.choice(table.ordered), self.tables[self.chance.choice(sorted(self.tables))]
            name, direction = column.name, self.chance.choice(["", " DESC"])
            queries.append(f"SELECT {name} AS v FROM {table.name} ORDER BY {name}{direction}, {self.as_text(column)} LIMIT 5")
            queries.append(f"SELECT count(*) AS n FROM {table.name} GROUP BY {name}")
            if alike := [one.name for one in other.columns if one.type is column.type]:
                partner = self.chance.choice(alike)
                queries.append(
                    f"SELECT a.{name} AS v, b.{partner} AS w FROM {table.name} a JOIN {other.name} b ON a.{name} = b.{partner}")
        yield self.chance.choice(queries)

    def repeat(self, _: Table) -> Iterator[Step]:
        """An earlier statement, whose plan may be cached: with twins of its values, perhaps in the other session."""
        step = self.chance.choice([step for step in self.history if step.is_write or step.verb == "SELECT"][-4:])
        yield replace(step, sql=self.twin(step.sql) if self.happens(0.7) else step.sql, session=self.session)
