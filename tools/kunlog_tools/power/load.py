"""The load. Each step is repeated by a client of its own."""

import hashlib
import random
import time
from collections.abc import Callable

import psycopg

from kunlog_tools.power.ledger import ACCOUNTS, Fact, Ledger
from kunlog_tools.power.waiting import Connection, value

Step = Callable[[Connection, Ledger, random.Random], None]


def transfer(connection: Connection, ledger: Ledger, chance: random.Random) -> None:
    amount = chance.randint(1, 100)
    with ledger.commit() as number, connection.transaction():
        for shard, change in (1, -amount), (2, amount):
            account = chance.randint(1, ACCOUNTS)
            connection.execute(f"UPDATE accounts_{shard} SET balance = balance + {change} WHERE id = {account}")
            connection.execute(f"INSERT INTO transfers_{shard} VALUES ({number}, {account}, {change})")


def note(number: int, position: int, size: int) -> tuple[int, int, int, str]:
    id = number * 100_000 + position
    return id, number, size, hashlib.md5(str(id).encode()).hexdigest() * 4


def insert(connection: Connection, ledger: Ledger, chance: random.Random) -> None:
    with ledger.commit() as number:
        connection.execute("INSERT INTO notes VALUES (%s, %s, %s, %s)", note(number, 0, 1))
    # A sequence that repeats a value after a cut violates this table's key.
    with ledger.commit() as number:
        connection.execute("INSERT INTO tickets (commit) VALUES (%s)", [number])


def copy_notes(connection: Connection, ledger: Ledger, size: int) -> None:
    with ledger.commit() as number, connection.cursor().copy("COPY notes FROM STDIN") as rows:
        for position in range(size):
            rows.write_row(note(number, position, size))


def copy(connection: Connection, ledger: Ledger, chance: random.Random) -> None:
    copy_notes(connection, ledger, chance.randint(2, 100))
    time.sleep(0.3)


def define(connection: Connection, ledger: Ledger, chance: random.Random) -> None:
    """Takes a new table through its life, or a part of it."""
    name = f"brief_{next(ledger.numbers)}"

    def shape(reader: Connection) -> tuple[int, int, int] | None:
        """Columns, indexes and rows."""
        try:
            rows = reader.execute(f"TABLE {name}")
        except psycopg.errors.UndefinedTable:
            return None
        indexes = value(reader, f"SELECT count(*) FROM pg_index WHERE indrelid = '{name}'::regclass")
        return len(rows.description or []), indexes, rows.rowcount

    life = [
        (f"CREATE TABLE {name} (id int PRIMARY KEY) WITH (shard = {chance.randint(1, 2)})", (1, 1, 0)),
        (f"INSERT INTO {name} SELECT generate_series(1, 50)", (1, 1, 50)),
        (f"ALTER TABLE {name} ADD extra int DEFAULT 7", (2, 1, 50)),
        (f"CREATE INDEX ON {name} (extra)", (2, 2, 50)),
        (f"TRUNCATE {name}", (2, 2, 0)),
        (f"DROP TABLE {name}", None),
    ]
    fact = ledger.facts[name] = Fact(shape, {None})
    for statement, after in life if chance.random() < 0.9 else life[: chance.randint(1, 5)]:
        with fact.becoming(after):
            connection.execute(statement)
        time.sleep(0.05)


def churn(connection: Connection, ledger: Ledger, chance: random.Random) -> None:
    """Lets the log of shard 1 grow fast, with 25 MB of rows that do not compress."""
    id, number, body = chance.randrange(50), next(ledger.numbers), chance.randbytes(500_000)
    query = f"SELECT max(commit) FROM blobs WHERE id = {id}"
    with ledger.facts.setdefault(f"blob {id}", Fact(lambda reader: value(reader, query), {None})).becoming(number):
        connection.execute(
            "INSERT INTO blobs VALUES (%s, %s, %s, %b) ON CONFLICT (id) DO UPDATE "
            "SET commit = excluded.commit, digest = excluded.digest, body = excluded.body",
            [id, number, hashlib.md5(body).hexdigest(), body],
        )


USUAL_LOAD: list[Step] = [transfer, transfer, insert, copy, define]
