"""Snapshots over two shards, beside transfers and moves: snapshots.py KUNLOG DATA PORT."""

import random
import re
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor

from operating import connect, eventually, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
main = connect(port)
main.execute("create schema snapshots")
for table, shard in ("debit", 1), ("credit", 2):
    main.execute(f"create table snapshots.{table} (id int primary key, amount int) with (shard = {shard})")
    main.execute(f"insert into snapshots.{table} select generate_series(1, 20), 0")
BOTH = "select (select sum(amount) from snapshots.debit), (select sum(amount) from snapshots.credit)"
is_over = threading.Event()


def transfer(node):
    with connect(port + node) as db:
        while not is_over.wait(0.005):
            with db.transaction():
                for table in "debit", "credit":
                    db.execute(f"update snapshots.{table} set amount = amount + 1 where id = {random.randint(1, 20)}")


def total(db):
    debit, credit = db.execute(BOTH).fetchone()
    assert debit == credit, (debit, credit)
    return debit


def more_transfers():
    before = total(main)
    eventually("transfers go on", lambda: total(main) > before + 10)


def total_in(snapshot, node):
    with connect(node) as db:
        db.execute(f"begin isolation level repeatable read; set transaction snapshot '{snapshot}'")
        return total(db)


def move(shard):
    run(kunlog, "table", "move", "snapshots.debit", "--to", str(shard), "--data", data)
    more_transfers()


def check():
    more_transfers()
    # One has read before the table moves, one has not, and one takes the snapshot over on another compute node.
    early, late, importer = connect(port), connect(port), connect(port + 1)
    for db in early, late, importer:
        db.execute("begin isolation level repeatable read")
    name = early.execute("select pg_export_snapshot()").fetchone()[0]
    seen = total(early)
    more_transfers()
    for db in late, importer:
        db.execute(f"set transaction snapshot '{name}'")
    move(2)
    assert [total(early), total(late), total_in(name, port + 2)] == [seen] * 3
    move(1)
    assert [total(early), total(late), total(importer), total_in(name, port + 2)] == [seen] * 4
    for db in early, late, importer:
        db.execute("commit")

    # The cut of a move waits for an open writer.
    early.execute("begin; insert into snapshots.debit values (21, 0)")
    moving = pool.submit(move, 2)
    cuts = "select count(*) from kunlog.migrations where table_name like '%debit' and attempt > 0"
    eventually("the first cut is given up", lambda: main.execute(cuts).fetchone()[0])
    early.execute("delete from snapshots.debit where id = 21; commit")
    moving.result()

    with tempfile.TemporaryDirectory() as folder:
        address = f"host=127.0.0.1 port={port} user=abc password=abc dbname=postgres"
        run("pg_dump", "--jobs=2", "--format=directory", "--schema=snapshots", f"--file={folder}/dump", address)
        text = run("pg_restore", "--data-only", "--file=-", f"{folder}/dump")
    amounts = [int(amount) for amount in re.findall(r"^\d+\t(\d+)$", text, re.MULTILINE)]
    assert len(amounts) == 40 and sum(amounts[:20]) == sum(amounts[20:]) > seen, amounts


with ThreadPoolExecutor() as pool:
    writers = [pool.submit(transfer, node) for node in (1, 2)]
    try:
        check()
    finally:
        is_over.set()
    for writer in writers:
        writer.result()
main.execute("drop schema snapshots cascade")
