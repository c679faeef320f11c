"""Lives in MySQL's dialect."""

import re
from collections.abc import Iterator

from kunlog_tools.compat.mysql import SQL_MODE

from . import exclusions, mysql_types
from .life import Action, Column, Life, Table
from .servers import COUNTER, Server
from .steps import Step
from .values import Type

# A scratch MariaDB has no tables of named zones.
ZONES = ["+00:00", "+02:00", "-05:00", "+05:45", "+13:00"]
REFERENTIAL_ACTIONS = ["RESTRICT", "CASCADE", "CASCADE", "SET NULL"]
COLUMNS = """
  SELECT table_name, column_name, column_type, collation_name, is_generated, is_nullable FROM information_schema.columns
  WHERE table_schema = database() ORDER BY table_name, ordinal_position"""
KEYS = """
  SELECT table_name, constraint_name, column_name, referenced_table_name, referenced_column_name
  FROM information_schema.key_column_usage WHERE table_schema = database() ORDER BY 1, 2, ordinal_position"""
CHECKS = """
  SELECT table_name, constraint_name FROM information_schema.check_constraints
  WHERE constraint_schema = database() AND level = 'Table' ORDER BY 1, 2"""
INDEXES = "SELECT DISTINCT table_name, index_name FROM information_schema.statistics WHERE table_schema = database() ORDER BY 1, 2"
PARTITIONED = "SELECT table_name FROM information_schema.tables WHERE table_schema = database() AND create_options = 'partitioned'"


class MySQLLife(Life):
    types = mysql_types.TYPES
    expressions = mysql_types.EXPRESSIONS
    conditions = mysql_types.CONDITIONS
    conversions = mysql_types.CONVERSIONS

    def __init__(self, seed: str, reference: Server) -> None:
        super().__init__(seed, reference)
        self.is_lax = self.happens(exclusions.LAX_LIVES)

    def quote(self, name: str) -> str:
        return name if re.fullmatch(r"c\d+", name) else f"`{name}`"

    def literal(self, type_: Type, value: str) -> str:
        if type_.family == "binary":
            return f"x'{value}'"
        is_number = type_.family in ("integer", "decimal", "float") and re.fullmatch(r"-?\d+(\.\d+)?(e-?\d+)?", value)
        if type_.family in ("bit", "year") or is_number and self.happens(0.8):
            return value
        return "'" + value.replace("\\", "\\\\").replace("'", "''").replace("\0", "\\0") + "'"

    def as_text(self, column: Column) -> str:
        if column.type.family == "binary":
            return f"hex({column.name})"
        return f"{column.name} + 0" if column.type.family == "bit" else f"CAST(concat({column.name}) AS BINARY)"

    def read_tables(self) -> list[Table]:
        tables: dict[str | None, Table] = {}
        for name, column, declared, collation, generated, nullable in self.ask(COLUMNS):
            table = tables.setdefault(name, Table(str(name)))
            is_binary = str(collation).endswith("_bin")
            type_ = "json" if declared == "longtext" else f"{declared}{mysql_types.BINARY if is_binary else ''}"
            if collation in mysql_types.WEIGHTED:
                type_ += f" COLLATE {collation}"
            if column == COUNTER:
                table.has_counter = True
            else:
                table.columns.append(
                    Column(self.quote(str(column)), self.type_named(type_), generated != "NEVER", nullable == "NO"))
        keys: dict[tuple[str | None, str | None], list[str]] = {}
        for name, constraint, column, parent, key in self.ask(KEYS):
            if parent and key:
                tables[name].constraints.append(f"FOREIGN KEY {constraint}")
                next(one for one in tables[name].columns if one.name == self.quote(str(column))).parent = (parent, self.quote(key))
            elif column != COUNTER:
                keys.setdefault((name, constraint), []).append(self.quote(str(column)))
        for (name, _), columns in keys.items():
            tables[name].keys.append(columns)
        for name, constraint in self.ask(CHECKS):
            tables[name].constraints.append(f"CONSTRAINT {constraint}")
        for name, index in self.ask(INDEXES):
            tables[name].indexes.append("PRIMARY KEY" if index == "PRIMARY" else f"INDEX `{index}`")
        for (name,) in self.ask(PARTITIONED):
            tables[name].is_partitioned = True
        return list(tables.values())

    def can_have_parameters(self, step: Step) -> bool:
        """In the binary protocol, the driver can read neither MariaDB's RETURNING nor its years."""
        if step.verb == "SELECT":
            return all(column.type.family != "year" for table in self.tables.values() for column in table.columns)
        return step.is_write and " RETURNING " not in step.sql

    def condition(self, table: Table, column: Column | None = None) -> str:
        column = column or self.chance.choice(table.columns)
        text = super().condition(table, column)
        is_left_out = table.is_partitioned and exclusions.prunes_wrongly(text, column.is_required)
        return f"{column.name} IS NOT NULL" if is_left_out else text

    def check(self, table: Table, column: Column) -> str:
        return f"{column.name} IS NOT NULL" if exclusions.checks_by_zone(column.type.family) else super().check(table, column)

    def settings(self) -> Iterator[str]:
        yield f"SET time_zone = '{self.chance.choice(ZONES)}'"
        if self.is_lax and self.happens(0.3):
            yield f"SET sql_mode = '{self.chance.choice([SQL_MODE, 'NO_ENGINE_SUBSTITUTION'])}'"

    def writes(self) -> dict[Action, float]:
        return {
            self.insert: 16, self.update: 20, self.delete: 4, self.upsert: 7, self.replace: 3, self.insert_counter: 2,
            self.insert_ignore: 5 * self.is_lax}

    def definitions(self) -> dict[Action, float]:
        return {
            self.add_column: 6, self.modify: 8, self.drop_column: 1.5, self.rename: 1.5, self.change_default: 2,
            self.add_constraint: 3, self.drop_constraint: 1.5, self.create_index: 3, self.truncate: 0.3, self.repartition: 1}

    def actions_in_block(self) -> dict[Action, float]:
        return {**self.writes(), self.query: 5}

    # Writes.

    def takes_null(self, column: Column) -> bool:
        return not exclusions.stores_now_for_null(column.type.family, column.is_required)

    def assignment(self, table: Table, column: Column) -> str:
        text = super().assignment(table, column)
        is_left_out = text.endswith(" = DEFAULT") and exclusions.refuses_default(column.type.family, column.is_required)
        return f"{column.name} = {column.name}" if is_left_out else text

    def update(self, table: Table) -> Iterator[str]:
        changes = self.assignments(table)
        yield f"UPDATE {table.name} SET {changes}{self.where(table)}"

    def upsert(self, table: Table) -> Iterator[str]:
        assigned = self.some(table.writable, 2)
        changes = ", ".join(
            f"{column.name} = VALUES({column.name})" if self.happens(0.6) else self.assignment(table, column)
            for column in assigned)
        given, rows = self.new_rows(table, stored=0.5)
        # With several rows, a later one may meet an earlier one's NULL.
        may_get_null = "), (" in rows and ("NULL" in rows + changes or any(column not in given for column in assigned))
        has_null = may_get_null or any(row[column.name] is None for column in assigned for row in self.rows(table))
        sql = f"INSERT INTO {table.name} {rows} ON DUPLICATE KEY UPDATE {changes}"
        yield sql + exclusions.MAY_KEEP_NULL * has_null

    def replace(self, table: Table) -> Iterator[str]:
        has_long_key = any(
            column.type.name in ("text", "blob") and column.name in key for key in table.keys for column in table.columns)
        yield f"REPLACE INTO {table.name} {self.new_rows(table, stored=0.5)[1]}{exclusions.HAS_LONG_KEY * has_long_key}"

    def insert_ignore(self, table: Table) -> Iterator[str]:
        yield f"INSERT IGNORE INTO {table.name} {self.new_rows(table, stored=0.4)[1]}"

    def insert_counter(self, table: Table) -> Iterator[str]:
        """Gives the counter a value that AUTO_INCREMENT would hand out soon."""
        if table.has_counter:
            names = ", ".join(column.name for column in table.writable)
            values = ", ".join(self.value(table, column) for column in table.writable)
            soon = f"coalesce(max({COUNTER}), 0) + 2"
            yield f"INSERT INTO {table.name} ({COUNTER}, {names}) SELECT {soon}, {values} FROM {table.name}"

    # Definitions.

    def indexable(self, table: Table) -> list[Column]:
        return [
            column for column in table.ordered
            if column.type.name not in ("text", "blob") and not exclusions.is_lost_in_dump(column.type.name, is_in_key=True)]

    def default(self, table: Table, column: Column) -> str:
        is_small = exclusions.loses_digits_as_default(column.type.name)
        return mysql_types.SMALL(self.chance) if is_small else self.value(table, column)

    def attributes(self, table: Table, column: Column, has_default: float) -> str:
        """The type and what follows it. MariaDB's first timestamp column needs NULL to be an ordinary one."""
        if self.is_lax and exclusions.ignores_differently(column.type.family, column.is_required):
            column.is_required = False
        text = column.type.name + (" NOT NULL" if column.is_required else " NULL" if column.type.family == "timestamp" else "")
        return text + (f" DEFAULT {self.default(table, column)}" if self.happens(has_default) else "")

    def define_column(self, table: Table, has_default: float) -> tuple[Column, str]:
        """A new column, and its definition."""
        if table.writable and not self.is_lax and self.happens(0.2):
            expression, type_ = self.expression(table, self.chance.choice(table.writable))
            column = self.new_column(table, type_)
            column.is_generated = True
            return column, f"{column.name} {type_.name} AS ({expression}) STORED"
        column = self.new_column(table)
        column.is_required = self.happens(0.15)
        if table.name in self.tables and exclusions.ignores_differently(column.type.family, column.is_required):
            column.is_required = False
        check = f" CHECK ({self.check(table, column)})" if self.happens(0.08) else ""
        return column, f"{column.name} {self.attributes(table, column, has_default)}{check}"

    def create_table(self) -> Iterator[str]:
        table, parts = Table(self.new_name("t")), []
        for _ in range(self.chance.randint(2, 6)):
            column, text = self.define_column(table, has_default=0.25)
            table.columns.append(column)
            parts.append(text)
        candidates = [column for column in self.indexable(table) if not column.is_generated]
        primary = self.some(candidates, self.chance.choice([1, 2])) if self.happens(0.8) else []
        if primary:
            parts.append(f"PRIMARY KEY ({', '.join(column.name for column in primary)})")
        if self.happens(0.2):
            parts.append(f"CONSTRAINT {self.new_name('k')} CHECK ({self.check(table, self.chance.choice(table.columns))})")
        if primary and self.happens(0.2):
            key = self.chance.choice(primary)
            method = "HASH" if key.type.family == "integer" else "KEY"
            yield f"CREATE TABLE {table.name} ({', '.join(parts)}) PARTITION BY {method} ({key.name}) PARTITIONS 2"
            return
        if self.happens(0.2):
            counter = f"{COUNTER} bigint AUTO_INCREMENT {'UNIQUE' if primary else 'PRIMARY KEY'}"
            parts.insert(self.chance.randint(0, len(parts)), counter)
        if candidates and self.happens(0.35):
            parts.append(f"UNIQUE {self.new_name('i')} ({', '.join(column.name for column in self.some(candidates, 2))})")
        parents = [
            (other, column) for other in self.tables.values() for column in other.writable
            if [column.name] in other.keys and not other.is_partitioned]
        if parents and self.happens(0.7):
            parent, referred = self.chance.choice(parents)
            column, (on_delete, on_update) = self.new_column(table, referred.type), self.chance.choices(REFERENTIAL_ACTIONS, k=2)
            parts.append(f"{column.name} {self.attributes(table, column, 0)}")
            parts.append(
                f"CONSTRAINT {self.new_name('k')} FOREIGN KEY ({column.name}) REFERENCES {parent.name} ({referred.name})"
                f" ON DELETE {on_delete} ON UPDATE {on_update}")
        yield f"CREATE TABLE {table.name} ({', '.join(parts)}) /*kunlog SHARD = {self.chance.choice([1, 2])} */"

    def repartition(self, table: Table) -> Iterator[str]:
        """MariaDB partitions no table that a foreign key touches, and only by what is in all its keys."""
        is_linked = any(table.name in (row[0], row[3]) for row in self.ask(KEYS) if row[3])
        shared = [one for one in self.indexable(table) if not one.is_generated and all(one.name in key for key in table.keys)]
        if table.is_partitioned:
            change = self.chance.choice(["REMOVE PARTITIONING", "ADD PARTITION PARTITIONS 1", "COALESCE PARTITION 1"])
            yield f"ALTER TABLE {table.name} {change}"
        elif shared and table.keys and not is_linked and not table.has_counter:
            yield f"ALTER TABLE {table.name} PARTITION BY KEY ({self.chance.choice(shared).name}) PARTITIONS 3"

    def position(self, table: Table, column: Column) -> str:
        others = [f" AFTER {other.name}" for other in table.columns if other.name != column.name]
        return self.chance.choice([" FIRST", *others]) if self.happens(0.2) else ""

    def add_column(self, table: Table) -> Iterator[str]:
        column, text = self.define_column(table, has_default=0.7)
        yield f"ALTER TABLE {table.name} ADD COLUMN {text}{self.position(table, column)}"

    def modify(self, table: Table) -> Iterator[str]:
        old = self.chance.choice(table.writable)
        new = Column(old.name, self.converted_type(old), is_required=old.is_required != self.happens(0.15))
        if new.type.family == "timestamp" and any(map(exclusions.is_beyond_timestamps, self.stored(table, old.name))):
            return
        if exclusions.is_lost_in_dump(new.type.name, any(old.name in key for key in table.keys)):
            return
        verb = f"CHANGE {old.name} {self.new_column(table).name}" if self.happens(0.2) else f"MODIFY {old.name}"
        mark = exclusions.FLOAT_TO_BIGINT * (old.type.family == "float" and new.type.name.startswith("bigint"))
        yield f"ALTER TABLE {table.name} {verb} {self.attributes(Table(''), new, 0.2)}{self.position(table, old)}{mark}"

    def drop_column(self, table: Table) -> Iterator[str]:
        if len(table.writable) > 2:
            yield f"ALTER TABLE {table.name} DROP COLUMN {self.chance.choice(table.columns).name}"

    def rename(self, table: Table) -> Iterator[str]:
        if self.happens(0.25):
            yield f"RENAME TABLE {table.name} TO {self.new_name('t')}"
        else:
            old, new = self.chance.choice(table.columns).name, self.new_column(table).name
            yield f"ALTER TABLE {table.name} RENAME COLUMN {old} TO {new}"

    def change_default(self, table: Table) -> Iterator[str]:
        column = self.chance.choice(table.writable)
        change = f"SET DEFAULT {self.default(table, column)}" if self.happens(0.7) else "DROP DEFAULT"
        yield f"ALTER TABLE {table.name} ALTER {column.name} {change}"

    def add_constraint(self, table: Table) -> Iterator[str]:
        choices = [f"CONSTRAINT {self.new_name('k')} CHECK ({self.check(table, self.chance.choice(table.columns))})"] * 2
        if names := ", ".join(column.name for column in self.some(self.indexable(table), 2)):
            choices += [f"UNIQUE {self.new_name('i')} ({names})", f"PRIMARY KEY ({names})"]
        yield f"ALTER TABLE {table.name} ADD {self.chance.choice(choices)}"

    def drop_constraint(self, table: Table) -> Iterator[str]:
        if choices := table.constraints + table.indexes:
            yield f"ALTER TABLE {table.name} DROP {self.chance.choice(choices)}"

    def create_index(self, table: Table) -> Iterator[str]:
        if keys := ", ".join(column.name + self.chance.choice(["", "", " DESC"]) for column in self.some(self.indexable(table), 2)):
            yield f"CREATE INDEX {self.new_name('i')} ON {table.name} ({keys})"
