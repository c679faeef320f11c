"""Snapshots outlive the leaders of their shards: failover_snapshots.py KUNLOG DATA PORT."""

import json
import sys

import psycopg
from operating import connect, kill, run, wait_for_status, wait_until_all_run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
ROWS = 20_000
main = connect(port)
main.execute("create table wide (id int primary key, amount int, filler text) with (shard = 1)")
main.execute("create table narrow (id int primary key, amount int) with (shard = 2)")
main.execute(f"insert into wide select n, 0, repeat('x', 2000) from generate_series(1, {ROWS}) n")
main.execute("insert into narrow values (1, 0)")
BOTH = "select (select sum(amount) from wide), (select sum(amount) from narrow)"


def change():
    main.execute("update wide set amount = amount + 1 where id = %s", (ROWS,))
    main.execute("update wide set amount = amount + 1 where id = 1; update narrow set amount = amount + 2")


def transfer():
    """Not to the node that was killed, which may know nothing of older snapshots."""
    follower = next(name for name in shard()["replicas"] if name not in (killed, shard()["leader"]))
    run(kunlog, "shard", "transfer", "1", "--to", follower, "--data", data)


def shard():
    shards = json.loads(run(kunlog, "cluster", "status", "--data", data, "--json"))["shards"]
    return next(found for found in shards if found["id"] == 1)


change()
wait_for_status(kunlog, data, 0)
report, copier, writer, importer = connect(port), connect(port + 1), connect(port), connect(port + 2)
for db in report, copier, writer, importer:
    db.execute("begin isolation level repeatable read")
for db in report, copier, writer:
    assert db.execute(BOTH).fetchone() == (2, 2)
name = report.execute("select pg_export_snapshot()").fetchone()[0]
writer.execute("update wide set amount = 100 where id = 2")
change()

# The rows are more than the connections hold, so the leader dies amid them.
with copier.cursor().copy("copy wide to stdout") as copy:
    rows = copy.rows()
    seen = [next(rows)[:2]]
    killed = shard()["leader"]
    kill(kunlog, data, killed)
    seen += [row[:2] for row in rows]
assert sorted(int(key) for key, _ in seen) == list(range(1, ROWS + 1))
assert sum(int(amount) for _, amount in seen) == 2

change()
importer.execute(f"set transaction snapshot '{name}'")
for db in report, copier, importer:
    assert db.execute(BOTH).fetchone() == (2, 2)
try:
    writer.execute(BOTH)
    raise AssertionError("a transaction goes on without its changes")
except psycopg.errors.SerializationFailure:
    writer.execute("rollback")

# Readers do not hold up a transfer of the leadership, and can write afterwards.
wait_until_all_run(kunlog, data)
wait_for_status(kunlog, data, 0)
transfer()
report.execute("update wide set amount = 10 where id = 2")
assert report.execute(BOTH).fetchone() == (12, 2)
for db in report, copier, importer:
    db.execute("commit")
assert main.execute(BOTH).fetchone() == (16, 6)

# Followers keep a table that has moved away.
report.execute("begin isolation level repeatable read")
assert report.execute("select amount from narrow").fetchone() == (6,)
change()
run(kunlog, "table", "move", "wide", "--to", "2", "--data", data)
change()
transfer()
assert report.execute(BOTH).fetchone() == (16, 6)
report.execute("commit")
main.execute("drop table wide, narrow")
