"""The tables of generated statements, with rows that join, repeat and are NULL in places."""

import random
from dataclasses import dataclass


@dataclass(frozen=True)
class Table:
    """The first column is the key, an integer."""

    name: str
    columns: dict[str, str]
    # What CREATE TABLE says of a column, where that is more than its type.
    definitions: dict[str, str]

    def create(self) -> str:
        columns = ", ".join(f"{name} {self.definitions.get(name, type_)}" for name, type_ in self.columns.items())
        return f"CREATE TABLE {self.name} ({columns})"


PEOPLE = Table(
    "people",
    {
        "id": "integer",
        "name": "text",
        "city": "varchar",
        "born": "date",
        "height": "numeric",
        "active": "boolean",
        "chief": "integer",
        "tags": "text[]",
    },
    {
        "id": "integer PRIMARY KEY",
        "name": "text NOT NULL",
        "city": "varchar(20)",
        "height": "numeric(6,2)",
        "active": "boolean DEFAULT true",
    },
)
ORDERS = Table(
    "orders",
    {
        "id": "integer",
        "person": "integer",
        "placed": "timestamp",
        "total": "numeric",
        "state": "char",
        "quantity": "smallint",
        "weight": "double",
        "serial": "bigint",
        "token": "uuid",
    },
    {"id": "integer PRIMARY KEY", "total": "numeric(12,2) DEFAULT 0", "state": "char(3)", "weight": "double precision"},
)
EVENTS = Table(
    "events",
    {
        "id": "integer",
        "person": "integer",
        "at": "timestamptz",
        "span": "interval",
        "clock": "time",
        "data": "jsonb",
        "counts": "integer[]",
        "content": "bytea",
        "title": "text",
    },
    {"id": "integer PRIMARY KEY"},
)
TABLES = [PEOPLE, ORDERS, EVENTS]

# Values by type: few, so that rows meet in joins and groups.
VALUES = {
    "text": ["'Anna'", "'Bob'", "'anna'", "'Éva'", "''", "'Zoë  x'", "'o''neil'", "'100%'"],
    "varchar": ["'Rome'", "'Oslo'", "'rome'", "'São Paulo'"],
    "char": ["'new'", "'ok'", "'x'"],
    "date": ["'1980-02-29'", "'1999-12-31'", "'2001-06-15'", "'2024-03-31'"],
    "numeric": ["0", "1.5", "172.25", "-3.10", "99.99", "1000"],
    "boolean": ["true", "false"],
    "integer": ["0", "1", "2", "3", "5", "8", "13", "-4"],
    "smallint": ["1", "2", "10", "-1"],
    "bigint": ["1", "5000000000", "-9000000000", "42"],
    "double": ["0.5", "-1.25", "1e10", "0", "3"],
    "timestamp": ["'2024-02-29 12:30:00'", "'1999-12-31 23:59:59.5'", "'2001-01-01'", "'2024-07-14 08:15'"],
    "timestamptz": ["'2024-03-31 01:30+00'", "'2024-10-27 01:30+00'", "'2000-01-01 00:00+00'"],
    "interval": ["'1 day'", "'2 months'", "'-3 hours'", "'1 year 2 days 00:00:01.5'"],
    "time": ["'08:00'", "'23:59:59.25'", "'00:00'"],
    "uuid": ["'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'", "'00000000-0000-0000-0000-000000000001'"],
    "jsonb": ['\'{"a": 1, "b": [1, 2]}\'', "'[3, \"x\"]'", "'\"text\"'", '\'{"a": null, "long": 1.50}\'', "'{}'"],
    "text[]": ["'{a,b}'", "'{}'", "'{x,NULL,\"y z\"}'"],
    "integer[]": ["'{1,2,3}'", "'{}'", "'{7,NULL}'"],
    "bytea": ["'\\x00ff10'", "'\\x'", "'\\x616263'"],
}


def value(chance: random.Random, type_: str, name: str = "") -> str:
    """A literal for a column; its first column is a number of its own, and a name is never NULL."""
    if name not in ("id", "name") and chance.random() < 0.15:
        return "NULL"
    return chance.choice(VALUES[type_])


def rows(chance: random.Random, table: Table, count: int) -> str:
    """An INSERT of rows with the keys 1 to `count`."""
    lines = []
    for key in range(1, count + 1):
        values = [str(key)] + [value(chance, type_, name) for name, type_ in list(table.columns.items())[1:]]
        lines.append(f"({', '.join(values)})")
    return f"INSERT INTO {table.name} VALUES\n" + ",\n".join(lines)
