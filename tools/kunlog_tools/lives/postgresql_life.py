"""Lives in PostgreSQL's dialect."""

import re
from collections.abc import Iterator

from . import exclusions, postgresql_types
from .life import Action, Column, Life, Table
from .servers import COUNTER, Server
from .steps import Sending, Step, tokens
from .values import Type

ZONES = ["UTC", "Europe/Berlin", "America/New_York", "Asia/Kathmandu", "Pacific/Auckland"]
DATE_STYLES = ["ISO, MDY", "ISO, DMY", "ISO, DMY", "SQL, DMY", "German, DMY", "Postgres, MDY"]
REFERENTIAL_ACTIONS = ["NO ACTION", "RESTRICT", "CASCADE", "CASCADE", "SET NULL", "SET DEFAULT"]
OWN_TABLES = "c.relnamespace = current_schema()::regnamespace AND c.relname ~ '^t[0-9]+$'"
COLUMNS = f"""
  SELECT c.relname, c.relkind, a.attname, format_type(a.atttypid, a.atttypmod), a.attgenerated, a.attnotnull, p.relname, r.attname
  FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
  LEFT JOIN LATERAL (
    SELECT * FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f' AND conkey[1] = a.attnum ORDER BY oid LIMIT 1) f ON true
  LEFT JOIN pg_class p ON p.oid = f.confrelid LEFT JOIN pg_attribute r ON r.attrelid = p.oid AND r.attnum = f.confkey[1]
  WHERE {OWN_TABLES} ORDER BY c.relname, a.attnum"""
CONSTRAINTS = f"""
  SELECT c.relname, k.conname, a.attname FROM pg_class c JOIN pg_constraint k ON k.conrelid = c.oid AND k.conparentid = 0
  LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = ANY (k.conkey) AND k.contype IN ('p', 'u')
  WHERE {OWN_TABLES} ORDER BY k.oid, a.attnum"""
INDEXES = f"""
  SELECT c.relname, i.indexrelid::regclass FROM pg_class c JOIN pg_index i ON i.indrelid = c.oid
  WHERE {OWN_TABLES} AND i.indexrelid::regclass::text ~ '^i[0-9]+$' ORDER BY i.indexrelid"""


class PostgreSQLLife(Life):
    types = postgresql_types.TYPES
    expressions = postgresql_types.EXPRESSIONS
    conditions = postgresql_types.CONDITIONS
    conversions = postgresql_types.CONVERSIONS

    def __init__(self, seed: str, reference: Server) -> None:
        super().__init__(seed, reference)
        # For ON CONFLICT: the target of each unique index.
        self.arbiters: dict[str, str] = {}
        # Columns that the body of a trigger names. After a change of theirs, PostgreSQL fails only if it has cached the plan.
        self.pinned: set[str] = set()

    def quote(self, name: str) -> str:
        return name if re.fullmatch(r"c\d+", name) else '"' + name.replace('"', '""') + '"'

    def literal(self, type_: Type, value: str) -> str:
        if type_.family in ("integer", "numeric", "float") and re.fullmatch(r"\d+(\.\d+)?", value) and self.happens(0.7):
            return value
        # PostgreSQL cannot tell the type of a row from the other side of a comparison.
        has_cast = type_.family == "composite" or self.happens(0.1)
        return "'" + value.replace("'", "''") + "'" + (f"::{type_.name}" if has_cast else "")

    def as_text(self, column: Column) -> str:
        return f"{column.name}::text"

    def read_tables(self) -> list[Table]:
        tables: dict[str | None, Table] = {}
        for name, kind, column, type_, generated, required, parent, key in self.ask(COLUMNS):
            table = tables.setdefault(name, Table(str(name), is_partitioned=kind == "p"))
            if column == COUNTER:
                table.has_counter = True
            else:
                table.columns.append(Column(
                    self.quote(str(column)), self.type_named(str(type_)), bool(generated), required == "t",
                    (parent, self.quote(key)) if parent and key else None))
        keys: dict[tuple[str | None, str], list[str]] = {}
        for name, constraint, column in self.ask(CONSTRAINTS):
            keys.setdefault((name, str(constraint)), []).extend([self.quote(column)] if column and column != COUNTER else [])
        for (name, constraint), columns in keys.items():
            tables[name].constraints.append(constraint)
            tables[name].keys += [columns] if columns else []
        for name, index in self.ask(INDEXES):
            tables[name].indexes.append(str(index))
        return list(tables.values())

    def settings(self) -> Iterator[str]:
        yield f"SET TimeZone = '{self.chance.choice(ZONES)}'"
        yield f"SET DateStyle = '{self.chance.choice(DATE_STYLES)}'"
        if self.happens(0.15):
            yield f"SET IntervalStyle = '{self.chance.choice(['iso_8601', 'sql_standard', 'postgres_verbose'])}'"

    def writes(self) -> dict[Action, float]:
        return {
            self.insert: 16, self.update: 20, self.delete: 4, self.upsert: 8, self.merge: 2, self.copy: 3, self.update_from: 1.5,
            self.insert_select: 1.5, self.truncate: 0.3}

    def definitions(self) -> dict[Action, float]:
        return {
            self.add_column: 6, self.change_type: 7, self.drop_column: 1.5, self.rename: 1.5, self.change_column: 3,
            self.add_constraint: 3, self.drop_constraint: 1, self.create_index: 5, self.drop_index: 0.5, self.create_trigger: 2,
            self.inherit: 0.7}

    def actions_in_block(self) -> dict[Action, float]:
        return {**self.writes(), **self.definitions(), self.query: 5}

    # Writes.

    def mark(self, table: Table) -> str:
        is_computed = any(column.name in self.pinned for column in table.columns)
        return exclusions.TRIGGER_COMPUTES + self.key_mark(table) if is_computed else ""

    def key_mark(self, table: Table) -> str:
        return exclusions.HAS_ROWWISE_KEY if self.ask(exclusions.ROWWISE_KEYS.format(table=table.name)) else ""

    def update(self, table: Table) -> Iterator[str]:
        yield f"UPDATE {table.name} SET {self.assignments(table)}{self.where(table)}{self.returning()}{self.mark(table)}"

    def copy(self, table: Table) -> Iterator[Step]:
        yield Step(f"INSERT INTO {table.name} {self.new_rows(table)[1]}", self.session, Sending.COPY)

    def upsert(self, table: Table) -> Iterator[str]:
        targets = [f"({', '.join(key)})" for key in table.keys]
        targets += [self.arbiters[index] for index in table.indexes if index in self.arbiters]
        action = "DO NOTHING"
        if targets and self.happens(0.8):
            changes = ", ".join(
                f"{column.name} = " + (f"excluded.{column.name}" if self.happens(0.7) else self.written_value(table, column))
                for column in self.some(table.writable, 2))
            name = self.chance.choice(table.columns).name
            only = f" WHERE {table.name}.{name}::text IS DISTINCT FROM excluded.{name}::text" if self.happens(0.2) else ""
            action = f"{self.chance.choice(targets)} DO UPDATE SET {changes}{only}"
        yield f"INSERT INTO {table.name} {self.new_rows(table, stored=0.5)[1]} ON CONFLICT {action}{self.returning()}"

    def merge(self, table: Table) -> Iterator[str]:
        if table.ordered and not self.ask(exclusions.CHILDREN.format(table=table.name)):
            key = self.chance.choice(table.ordered)
            matched = "DELETE" if self.happens(0.2) else f"UPDATE SET {self.assignments(table)}"
            yield (
                f"MERGE INTO {table.name} USING (SELECT CAST({self.value(table, key, 0.6)} AS {key.type.name}) AS k) s"
                f" ON {key.name} = s.k WHEN MATCHED THEN {matched} WHEN NOT MATCHED THEN INSERT {self.new_rows(table, 1)[1]}"
                + self.key_mark(table))

    def update_from(self, table: Table) -> Iterator[str]:
        column = self.chance.choice(table.writable)
        yield (
            f"UPDATE {table.name} SET {column.name} = s.v"
            f" FROM (SELECT CAST({self.value(table, column)} AS {column.type.name}) AS v) s{self.where(table)}"
            + self.mark(table))

    def insert_select(self, table: Table) -> Iterator[str]:
        if len(self.rows(table)) < 20:
            names = ", ".join(column.name for column in table.writable)
            values = ", ".join(self.expression(table, column, keeps_type=True)[0] for column in table.writable)
            yield f"INSERT INTO {table.name} ({names}) SELECT {values} FROM {table.name}{self.where(table)}"

    # Definitions.

    def define_type(self, type_: Type) -> Iterator[str]:
        name = type_.name.removesuffix("[]")
        if name in postgresql_types.DEFINITIONS and not self.ask(f"SELECT 1 WHERE to_regtype('{name}') IS NOT NULL"):
            yield postgresql_types.DEFINITIONS[name]

    def define_column(self, table: Table, has_default: float) -> tuple[Column, str]:
        """A new column, and its definition."""
        if table.writable and self.happens(0.12):
            expression, type_ = self.expression(table, self.chance.choice(table.writable))
            column = self.new_column(table, type_)
            column.is_generated = True
            return column, f"{column.name} {type_.name} GENERATED ALWAYS AS ({expression}) STORED"
        column = self.new_column(table)
        text = f"{column.name} {column.type.name}"
        if self.happens(has_default):
            text += f" DEFAULT {self.value(table, column)}" + (" NOT NULL" if self.happens(0.2) else "")
        if self.happens(0.12):
            text += f" CONSTRAINT {self.new_name('k')} CHECK ({self.check(table, column)})"
        return column, text

    def placement(self, *others: str) -> str:
        return f" /*kunlog WITH (shard = {self.chance.choice(['1', '2', *others])}) */"

    def references(self, parent: Table, key: list[str]) -> str:
        on_delete, on_update = self.chance.choices(REFERENTIAL_ACTIONS, k=2)
        deferred = " DEFERRABLE INITIALLY DEFERRED" if self.happens(0.15) else ""
        return f"REFERENCES {parent.name} ({', '.join(key)}) ON DELETE {on_delete} ON UPDATE {on_update}{deferred}"

    def create_table(self) -> Iterator[str]:
        table, parts = Table(self.new_name("t")), []
        for _ in range(self.chance.randint(2, 6)):
            column, text = self.define_column(table, has_default=0.25)
            yield from self.define_type(column.type)
            table.columns.append(column)
            parts.append(text)
        if (parents := [other for other in self.tables.values() if other.keys]) and self.happens(0.7):
            parent = self.chance.choice(parents)
            key, names = self.chance.choice(parent.keys), []
            for referred in (column for column in parent.columns if column.name in key):
                table.columns.append(self.new_column(table, referred.type))
                names.append(table.columns[-1].name)
                parts.append(f"{names[-1]} {referred.type.name}")
            parts.append(f"CONSTRAINT {self.new_name('k')} FOREIGN KEY ({', '.join(names)}) {self.references(parent, key)}")
        if self.happens(0.1):
            counter = self.chance.choice(["serial", "bigint GENERATED ALWAYS AS IDENTITY"])
            parts.insert(self.chance.randint(0, len(parts)), f"{COUNTER} {counter}")
        candidates = [column for column in table.ordered if not column.is_generated]
        primary = self.some(candidates, self.chance.choice([1, 2])) if self.happens(0.8) else []
        if primary:
            parts.append(f"PRIMARY KEY ({', '.join(column.name for column in primary)})")
        if candidates and self.happens(0.25):
            yield from self.create_partitioned(table, parts, self.chance.choice(primary or candidates))
            return
        if table.ordered and self.happens(0.3):
            parts.append(f"CONSTRAINT {self.new_name('k')} UNIQUE ({', '.join(one.name for one in self.some(table.ordered, 2))})")
        yield f"CREATE TABLE {table.name} ({', '.join(parts)}){self.placement(*['1', '2', 'all'] if primary else [])}"

    def create_partitioned(self, table: Table, parts: list[str], key: Column) -> Iterator[str]:
        value, other = self.value(table, key), self.value(table, key)
        method, bounds = self.chance.choice([
            ("HASH", [f"FOR VALUES WITH (MODULUS 2, REMAINDER {remainder})" for remainder in range(2)]),
            ("RANGE", [f"FOR VALUES FROM (MINVALUE) TO ({value})", "DEFAULT"]),
            ("LIST", [f"FOR VALUES IN ({value}, {other})", "DEFAULT"])])
        if method == "HASH" and not exclusions.can_be_hashed(key.type.family):
            method, bounds = "LIST", [f"FOR VALUES IN ({value})", "DEFAULT"]
        is_computed = not any(part.startswith("PRIMARY KEY") for part in parts) and self.happens(0.5)
        by = f"(coalesce({key.name}, {other}))" if is_computed and key.type.family == "integer" else key.name
        yield f"CREATE TABLE {table.name} ({', '.join(parts)}) PARTITION BY {method} ({by})"
        for number, bound in enumerate(bounds if table.name in self.tables else [], 1):
            yield f"CREATE TABLE {table.name}_{number} PARTITION OF {table.name} {bound}{self.placement()}"

    def inherit(self, table: Table) -> Iterator[str]:
        """A child with the parent's rows, which later statements reach through the parent."""
        if not table.is_partitioned and not table.has_counter and len(self.rows(table)) < 20:
            child, names = self.new_name("child"), ", ".join(column.name for column in table.writable)
            yield f"CREATE TABLE {child} () INHERITS ({table.name}){self.placement()}"
            yield f"INSERT INTO {child} ({names}) SELECT {names} FROM ONLY {table.name}"

    def changeable(self, table: Table) -> list[Column]:
        return [column for column in table.columns if column.name not in self.pinned]

    def add_column(self, table: Table) -> Iterator[str]:
        column, text = self.define_column(table, has_default=0.7)
        yield from self.define_type(column.type)
        yield f"ALTER TABLE {table.name} ADD COLUMN {text}"

    def change_type(self, table: Table) -> Iterator[str]:
        changes = []
        columns = [one for one in self.changeable(table) if not one.is_generated or exclusions.converts_generated(one.type.family)]
        for column in self.some(columns, self.chance.choice([1, 1, 2])):
            target = self.converted_type(column)
            using = self.chance.choice(["", f" USING {column.name}::{target.name}"])
            if column.type.family in ("text", "array", "range") and target.family != "text":
                using = f" USING {column.name}::text::{target.name}"
            elif self.happens(0.25):
                expression, target = self.expression(table, column)
                using = f" USING {expression}"
            yield from self.define_type(target)
            changes.append(f"ALTER {column.name} TYPE {target.name}{using}")
        if changes:
            yield f"ALTER TABLE {table.name} {', '.join(changes)}"

    def drop_column(self, table: Table) -> Iterator[str]:
        if len(table.writable) > 2 and (columns := self.changeable(table)):
            yield f"ALTER TABLE {table.name} DROP COLUMN {self.chance.choice(columns).name}{self.chance.choice(['', ' CASCADE'])}"

    def rename(self, table: Table) -> Iterator[str]:
        if self.happens(0.25):
            yield f"ALTER TABLE {table.name} RENAME TO {self.new_name('t')}"
        elif columns := self.changeable(table):
            old, new = self.chance.choice(columns).name, self.new_column(table).name
            self.arbiters = {index: target for index, target in self.arbiters.items() if old not in tokens(target)}
            yield f"ALTER TABLE {table.name} RENAME COLUMN {old} TO {new}"

    def change_column(self, table: Table) -> Iterator[str]:
        column = self.chance.choice(table.writable)
        default = f"SET DEFAULT {self.value(table, column)}"
        change = self.chance.choice([default, default, "DROP DEFAULT", "SET NOT NULL", "DROP NOT NULL"])
        yield f"ALTER TABLE {table.name} ALTER {column.name} {change}"

    def add_constraint(self, table: Table) -> Iterator[str]:
        column = self.chance.choice(table.columns)
        choices = [f"CHECK ({self.check(table, column)})"] * 2
        if table.ordered:
            names = ", ".join(one.name for one in self.some(table.ordered, 2))
            choices += [f"UNIQUE ({names})", f"PRIMARY KEY ({names})", f"UNIQUE NULLS NOT DISTINCT ({names})"]
        if column.type.family == "range" and not table.is_partitioned:
            choices += [f"EXCLUDE USING gist ({column.name} WITH &&)"] * 3
        for parent in self.tables.values():
            for referred in parent.columns:
                if [referred.name] in parent.keys and referred.type is column.type and referred is not column:
                    choices += [f"FOREIGN KEY ({column.name}) {self.references(parent, [referred.name])}"] * 3
        constraint = self.chance.choice(choices)
        is_later = constraint.startswith(("CHECK", "FOREIGN")) and not table.is_partitioned and self.happens(0.25)
        name = self.new_name("unchecked" if is_later else "k")
        yield f"ALTER TABLE {table.name} ADD CONSTRAINT {name} {constraint}{' NOT VALID' if is_later else ''}"
        if is_later and self.happens(0.5):
            yield f"ALTER TABLE {table.name} VALIDATE CONSTRAINT {name}"

    def drop_constraint(self, table: Table) -> Iterator[str]:
        if table.constraints and not exclusions.may_be_dropped_early(table.keys):
            yield f"ALTER TABLE {table.name} DROP CONSTRAINT {self.chance.choice(table.constraints)}"

    def create_index(self, table: Table) -> Iterator[str]:
        name, keys = self.new_name("i"), []
        searched = [column for column in table.columns if column.type.name in ("jsonb", "text[]", "tsvector")]
        if searched and self.happens(0.3):
            yield f"CREATE INDEX {name} ON {table.name} USING gin ({self.chance.choice(searched).name})"
            return
        for column in self.some(table.ordered, 2):
            keys.append(f"({self.expression(table, column)[0]})" if self.happens(0.35) else column.name)
        if keys:
            where = f" WHERE {self.condition(table)}" if self.happens(0.4) else ""
            is_unique = not table.is_partitioned and self.happens(0.45)
            if is_unique:
                self.arbiters[name] = f"({', '.join(keys)}){where}"
            ordered = ", ".join(key + self.chance.choice(["", "", "", " DESC", " NULLS FIRST"]) for key in keys)
            nulls = " NULLS NOT DISTINCT" if is_unique and self.happens(0.2) else ""
            yield f"CREATE {'UNIQUE ' if is_unique else ''}INDEX {name} ON {table.name} ({ordered}){nulls}{where}"
            if where and not self.has_failed_block():
                yield f"SELECT * FROM {table.name}{where}"

    def drop_index(self, table: Table) -> Iterator[str]:
        if table.indexes:
            yield f"DROP INDEX {self.chance.choice(table.indexes)}"

    def create_trigger(self, table: Table) -> Iterator[str]:
        if self.ask(exclusions.HASHED.format(table=table.name)):
            return
        name, column = self.new_name("f"), self.chance.choice(table.writable)
        field = Column(f"new.{column.name}", column.type)
        if self.happens(0.5):
            yield f"CREATE TABLE IF NOT EXISTS journal (operation text, before jsonb, after jsonb){self.placement()}"
            moment = "AFTER INSERT OR UPDATE OR DELETE"
            body = f"INSERT INTO journal VALUES (tg_op, to_jsonb(old) - '{COUNTER}', to_jsonb(new) - '{COUNTER}'); RETURN NULL;"
        else:
            self.pinned.add(column.name)
            moment = "BEFORE " + self.chance.choice(["INSERT", "UPDATE", "INSERT OR UPDATE"])
            body = f"{field.name} := {self.expression(table, field, keeps_type=True)[0]}; RETURN new;"
            if self.happens(0.5) and not exclusions.leaves_orphans(one.parent for one in table.columns):
                body = f"IF {field.name} IS NULL THEN RETURN NULL; END IF; RETURN new;"
        settings = exclusions.TRIGGER_SETTINGS if "BEFORE" in moment and "'" in body and column.type.family != "text" else ""
        yield f"CREATE FUNCTION {name}() RETURNS trigger LANGUAGE plpgsql {settings}AS $$ BEGIN {body} END $$"
        yield f"CREATE TRIGGER {name} {moment} ON {table.name} FOR EACH ROW EXECUTE FUNCTION {name}()"
