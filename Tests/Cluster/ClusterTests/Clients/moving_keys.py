"""Keys hold while rows change their pieces, and single writes do not deadlock: moving_keys.py KUNLOG DATA PORT."""

import random
import sys
import threading
from concurrent.futures import ThreadPoolExecutor, wait

import psycopg
import pymysql
from operating import connect, eventually, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
db, pool = connect(port), ThreadPoolExecutor(4)


def split(table, column):
    run(kunlog, "table", "split", table, "--by", column, "--into", 4, "--alone", "--spread", "--data", data)


def state(link, sql):
    try:
        link.execute(sql)
    except psycopg.Error as error:
        return error.sqlstate
    return None


db.execute("create table product (id int primary key); insert into product select generate_series(1, 41)")
db.execute("create table item (id int primary key, cart int not null, code text unique, product int references product)")
db.execute("create table wish (id int primary key, cart int not null, product int references product on delete cascade)")
db.execute("insert into item values (1, 1, null, 1); insert into wish select g, g, g from generate_series(2, 41) g")
split("item", "cart")
split("wish", "cart")
readable = "select count(*) from kunlog.global_indexes where state = 'readable'"
eventually("the global indexes are readable", lambda: db.execute(readable).fetchone() == (3,))
is_over, wish = threading.Event(), 2


def keep_moving(statement):
    link = connect(port)
    while not is_over.is_set():
        assert state(link, statement()) is None


movers = [
    pool.submit(keep_moving, lambda: "update item set cart = (cart * 31 + 7) % 1009 where id = 1"),
    pool.submit(keep_moving, lambda: f"update wish set cart = (cart * 31 + 7) % 1009 where id = {wish}")]
try:
    for wish in range(2, 42):
        for level in "read committed", "repeatable read", "read committed":
            db.execute(f"set default_transaction_isolation = '{level}'")
            allowed = {"23503"} | ({"40001"} if level == "repeatable read" else set())
            assert state(db, "delete from product where id = 1") in allowed, level
        db.execute(f"delete from product where id = {wish}")
finally:
    is_over.set()
for mover in movers:
    mover.result()
assert db.execute("select count(*) from wish").fetchone() == (0,)


# The same for a child that is newer than the snapshot of the DELETE.
other = connect(port)
for number, level in enumerate(["repeatable read", "serializable"] * 10, 100):
    other.execute(f"insert into product values ({number})")
    db.execute(f"begin isolation level {level}; select count(*) from item")
    other.execute(f"insert into item values ({number}, 1, null, {number})")
    is_over.clear()
    mover = pool.submit(keep_moving, lambda row=number: f"update item set cart = (cart * 31 + 7) % 1009 where id = {row}")
    try:
        assert state(db, f"delete from product where id = {number}") == "23503", level
    finally:
        is_over.set()
    mover.result()
    db.execute("rollback")

# A child that was deleted since the snapshot does not keep its parent.
db.execute("begin isolation level repeatable read; select count(*) from item")
other.execute("delete from item where id >= 100")
db.execute("delete from product where id >= 100; commit")

# That check reads a later snapshot, which must not hide an earlier read's conflict.
other.execute("insert into product values (100), (101)")
db.execute("begin isolation level serializable; select count(*) from item")
other.execute("insert into item values (100, 1, null, 100)")
db.execute("delete from product where id = 101")
assert state(db, "commit") == "40001"
other.execute("delete from item where id = 100; delete from product where id >= 100")

# A parent that has changed its piece since the snapshot is the same row. A deleted one is not, and a new one is not visible.
db.execute("create table task (id int primary key, project int not null); create table note (task int references task)")
db.execute("insert into task select g, g from generate_series(1, 8) g")
split("task", "project")
eventually("the index of task is readable", lambda: db.execute(readable).fetchone() == (4,))
for change, tasks, expected in (
    ("update task set project = project + 11", "1, 7", None),
    ("delete from task where id = 8", "7, 8", "40001"),
    ("insert into task values (9, 9)", "9, 9", "23503"),
):
    db.execute("begin isolation level repeatable read; select count(*) from task")
    other.execute(change)
    assert state(db, f"insert into note select generate_series({tasks})") == expected, change
    db.execute("commit")
assert state(other, "delete from task where id = 1") == "23503"


def upsert(seed):
    link, chance = connect(port), random.Random(seed)
    values = [f"{1000 * seed + number}, {chance.randrange(1000)}, 'one'" for number in range(25)]
    statement = "insert into item values ({}) on conflict (code) do update set cart = excluded.cart"
    return {state(link, statement.format(each)) for each in values}


assert list(pool.map(upsert, range(1, 5))) == [{None}] * 4

# Upserts of many rows in one order do not deadlock, whether their rows are new or not, and each fires its trigger once.
db.execute("create function bump() returns trigger language plpgsql as 'begin new.version := old.version + 1; return new; end'")
for table in "tally", "split_tally":
    db.execute(f"create table {table} (id int primary key, n int, version int default 1)")
    db.execute(f"create trigger bump before update on {table} for each row execute function bump()")
    if table == "split_tally":
        split(table, "id")

    def tally(seed, table=table):
        link, chance = connect(port + seed % 3), random.Random(seed)
        statement = f"insert into {table} select unnest(%s::int[]), 1 on conflict (id) do update set n = {table}.n + 1"
        for first in range(0, 250, 10):
            assert link.execute(statement, [sorted(chance.sample(range(first, first + 40), 20))]).rowcount == 20

    list(pool.map(tally, range(4)))
    assert db.execute(f"select sum(n), bool_and(n = version) from {table}").fetchone() == (2000, True)

# An INSERT that waits for a unique value has not locked its parent yet.
for cart in 2, 3:
    db.execute(f"begin; insert into item values ({cart}, 1, 'c{cart}', 1)")
    second = pool.submit(state, connect(port), f"insert into item values (9, {cart}, 'c{cart}', 1)")
    wait([second], 0.5)
    db.execute("select * from product for update; commit")
    assert second.result() == "23505"

# MySQL's UPDATE waits for a transaction that has given a row the key.
one, other = (
    pymysql.connect(host="127.0.0.1", port=port + 3, user="abc", password="abc", autocommit=True).cursor() for _ in range(2))
one.execute("create database shop")
one.execute("create table shop.account (id int primary key, email varchar(20) unique, balance int)")
one.execute("insert into shop.account values (1, 'old', 0)")
split("shop.account", "id")
eventually("the index of email is readable", lambda: db.execute(readable).fetchone() == (5,))
one.execute("begin")
one.execute("update shop.account set email = 'new' where id = 1")
waiting = pool.submit(other.execute, "update shop.account set balance = 5 where email = 'new'")
assert not wait([waiting], 1).done
one.execute("commit")
assert waiting.result() == 1

# A stored program's REPLACE of many rows works for a client of PostgreSQL's dialect, on a table with its triggers.
one.execute("create table shop.stock (id int primary key, n int)")
one.execute(f"insert into shop.stock values {', '.join(f'({n}, 1)' for n in range(10))}")
one.execute(f"create procedure shop.refill() replace into shop.stock values {', '.join(f'({n}, 2)' for n in range(5, 15))}")
db.execute("create function pass() returns trigger language plpgsql as 'begin return new; end'")
db.execute("create trigger pass before insert on shop.stock for each row execute function pass()")
db.execute("call shop.refill()")
assert db.execute("select count(*), sum(n) from shop.stock").fetchone() == (15, 25)

# A shard takes any number of open savepoints.
db.execute("begin; " + "savepoint s; " * 5000)
db.execute("insert into product values (2); rollback to s; insert into product values (3); commit")
assert db.execute("select id from product order by id").fetchall() == [(1,), (3,)]
