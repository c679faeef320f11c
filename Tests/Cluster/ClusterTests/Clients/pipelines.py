"""Statements that a driver sends without waiting get the answers that they would get one by one: pipelines.py KUNLOG DATA PORT"""

import asyncio
import sys

import asyncpg  # type: ignore[import-untyped]
import psycopg

ADDRESS = f"postgresql://abc:abc@127.0.0.1:{sys.argv[3]}/postgres"
TABLES = """
    CREATE SCHEMA piped; SET search_path = piped;
    CREATE TABLE item (id int PRIMARY KEY, name varchar(5), stock int DEFAULT 0);
    CREATE TABLE line (id serial PRIMARY KEY, item int REFERENCES item);
    CREATE TABLE tree (id int PRIMARY KEY, parent int REFERENCES tree);
    CREATE TABLE spread (id int PRIMARY KEY) PARTITION BY HASH (id);
    CREATE TABLE spread_0 PARTITION OF spread FOR VALUES WITH (MODULUS 2, REMAINDER 0) WITH (shard = 1);
    CREATE TABLE spread_1 PARTITION OF spread FOR VALUES WITH (MODULUS 2, REMAINDER 1) WITH (shard = 2)"""


def answers(connection, sql, runs):
    """Sends all runs and one Sync in one piece. Returns the tag and values of each, or its SQLSTATE."""
    wire, found = connection.pgconn, []
    wire.prepare(b"", sql.encode())
    wire.enter_pipeline_mode()
    for run in runs:
        wire.send_query_prepared(b"", [str(value).encode() for value in run])
    wire.pipeline_sync()
    while (result := wire.get_result()) is None or result.status != psycopg.pq.ExecStatus.PIPELINE_SYNC:
        if result is None or result.status == psycopg.pq.ExecStatus.PIPELINE_ABORTED:
            continue
        state = result.error_field(psycopg.pq.DiagnosticField.SQLSTATE)
        values = [result.get_value(row, 0) for row in range(result.ntuples)]
        found.append(b" ".join([state or result.command_status, *values]).decode())
    wire.exit_pipeline_mode()
    return found


def one_by_one(connection):
    def check(sql, runs, *expected):
        assert (found := answers(connection, sql, runs)) == list(expected), (sql, found)

    def value(sql):
        return connection.execute(sql).fetchone()[0]
    one, items = "INSERT 0 1", "INSERT INTO item VALUES ($1, $2)"
    check(items + " RETURNING id", [(3, "c"), (1, "a"), (2, "b")], one + " 3", one + " 1", one + " 2")
    check(items, [(4, "d"), (5, "e"), (4, "f"), (6, "g")], one, one, "23505")
    check(items, [(4, "d"), (5, "too long"), (6, "g")], one, "22001")
    check(items, [(4, "d"), (5, "e"), ("six", "g")], one, one, "22P02")
    assert value("SELECT count(*) FROM item") == 3
    check(items + " ON CONFLICT DO NOTHING", [(4, "d"), (1, "x"), (5, "e")], one, "INSERT 0 0", one)
    check(items + " ON CONFLICT (id) DO UPDATE SET stock = item.stock + 1 RETURNING stock", [(6, "f")] * 3, *(
        f"{one} {stock}" for stock in range(3)))
    stock = "UPDATE item SET stock = stock + $2 WHERE id = $1 RETURNING stock"
    check(stock, [(1, 5), (2, 1), (1, 5)], "UPDATE 1 5", "UPDATE 1 1", "UPDATE 1 10")
    check(stock, [(1, 1), (99, 1), (1, 1)], "UPDATE 1 11", "UPDATE 0", "UPDATE 1 12")
    check("INSERT INTO line (item) VALUES ($1)", [(1,), (2,), (99,), (3,)], one, one, "23503")
    check("INSERT INTO tree VALUES ($1, $2)", [(1, 1), (2, 3), (3, 1)], one, "23503")
    check("INSERT INTO spread VALUES ($1)", [(number % 9,) for number in range(10)], *[one] * 9, "23505")
    check("INSERT INTO spread VALUES ($1)", [(number,) for number in range(9)], *[one] * 9)
    check("DELETE FROM spread WHERE id = $1", [(1,), (1,), (2,)], "DELETE 1", "DELETE 0", "DELETE 1")
    assert value("SELECT count(*) FROM spread") == 7


def in_a_block(connection):
    """What was written before a pipeline stays when its first try is undone."""
    connection.execute("BEGIN; UPDATE item SET stock = 100 WHERE id = 3")
    assert answers(connection, "UPDATE item SET stock = stock + 1 WHERE id = $1", [(3,), (99,), (3,)])[1] == "UPDATE 0"
    connection.execute("SAVEPOINT before")
    assert answers(connection, "INSERT INTO item VALUES ($1)", [(7,), (7,)]) == ["INSERT 0 1", "23505"]
    connection.execute("ROLLBACK TO before; COMMIT")
    assert connection.execute("SELECT id, stock FROM item WHERE id IN (3, 7)").fetchall() == [(3, 102)]


def settings_last_until_sync(connection):
    connection.execute("CREATE TABLE early (item int REFERENCES item DEFERRABLE)")
    with connection.pipeline():
        connection.execute("SET LOCAL app.item = 50")
        connection.execute("SET CONSTRAINTS ALL DEFERRED")
        connection.execute("INSERT INTO early VALUES (current_setting('app.item')::int)")
        connection.execute("INSERT INTO item VALUES (50)")
    assert connection.execute("SELECT item FROM early").fetchall() == [(50,)]


async def many():
    connection = await asyncpg.connect(ADDRESS)
    await connection.executemany("INSERT INTO piped.line (item) VALUES ($1)", [(number % 3 + 1,) for number in range(5000)])
    assert await connection.fetchval("SELECT count(DISTINCT id) FROM piped.line") == 5000
    assert await connection.fetchval("SELECT calls FROM pg_stat_statements WHERE query LIKE 'INSERT INTO piped.line%'") == 5000
    await connection.close()


for level in ("read committed", "repeatable read", "serializable"):
    with psycopg.connect(ADDRESS, autocommit=True) as session:
        session.execute(f"DROP SCHEMA IF EXISTS piped CASCADE; {TABLES}; SET default_transaction_isolation = '{level}'")
        session.pgconn.nonblocking = 0
        one_by_one(session)
        in_a_block(session)
        settings_last_until_sync(session)
asyncio.run(many())
with psycopg.connect(ADDRESS, autocommit=True) as session:
    session.execute("DROP SCHEMA piped CASCADE")
