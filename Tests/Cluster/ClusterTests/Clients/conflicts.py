"""What two sessions do to each other, and what they do not: conflicts.py KUNLOG DATA PORT."""

import random
import sys
from concurrent.futures import ThreadPoolExecutor

import pymysql
from operating import connect, eventually, refused

port = int(sys.argv[3])
first, second, observer = (connect(port + node) for node in range(3))
first.execute("create schema conflicts")
for session in first, second, observer:
    session.execute("set search_path = conflicts; set statement_timeout = '60s'")
pool = ThreadPoolExecutor(8)


def rows(db, sql):
    return db.execute(sql).fetchall()


def waiting(db, sql):
    """Starts statements, and returns once they wait for a lock. The result is their SQLSTATE."""
    future = pool.submit(refused, db, sql)
    blockers = f"select pg_blocking_pids({db.info.backend_pid})"
    eventually(f"{sql} waits", lambda: future.done() or rows(observer, blockers)[0][0])
    assert not future.done(), (sql, future.result())
    return future


def snapshot_of_new_table(key):
    first.execute(f"drop table if exists t; create table t (id int {key}, name text, n int)")
    first.execute("insert into t values (1, 'a', null), (2, 'b', 5), (3, 'b', 6), (4, 'd', 7)")
    second.execute("begin isolation level repeatable read; select 1")


def a_snapshot_reads_a_table_that_is_changed_and_altered():
    migration = [
        "update t set n = 0 where n is null", "delete from t where id = 3",
        "alter table t add column added int not null default 9", "update t set added = 10 where id = 2",
        "alter table t alter n set not null", "alter table t add check (n <> 6 and name is not null)",
        "create unique index on t (name)", "alter table t rename name to title", "delete from t where id = 4",
        "alter table t add column gone int", "insert into t values (5, 'e', 1, 1, 1)", "alter table t drop gone"]
    for key in "primary key", "":
        for steps in migration, ["begin", *migration, "commit"]:
            snapshot_of_new_table(key)
            for step in steps:
                first.execute(step)
            old = [(1, "a", None, 9), (2, "b", 5, 9), (3, "b", 6, 9), (4, "d", 7, 9)]
            assert rows(second, "select * from t order by id") == old, (key, steps[0])
            assert rows(second, "select id from t where n is null") == [(1,)]
            assert rows(second, "select id from t where title = 'b' order by id") == [(2,), (3,)]
            assert refused(second, "insert into t values (6, 'e', 1, 1)") in ("40001", "23505")
            second.execute("rollback")
            assert rows(second, "select id, added from t order by id") == [(1, 9), (2, 10), (5, 1)]


def a_snapshot_writes_other_rows_of_an_altered_table():
    for block in "{}", "begin; {}; commit":
        snapshot_of_new_table("primary key")
        first.execute("update t set n = 1 where id = 1")
        first.execute(block.format("alter table t add column added int not null default 9"))
        first.execute(block.format("create index on t (n)"))
        second.execute("update t set n = added where id = 2; savepoint s")
        assert refused(second, "update t set n = 2 where id = 1") == "40001"
        second.execute("rollback to s")
        assert refused(second, "update t set added = null where id = 2") == "23502"
        second.execute("rollback to s; commit")
        assert rows(first, "select n from t order by id") == [(1,), (9,), (6,), (7,)]


def a_snapshot_reads_a_rewritten_table_only_if_it_is_unchanged():
    for change, state in ("select 1", None), ("update t set n = 1", "40001"):
        snapshot_of_new_table("primary key")
        first.execute(f"begin; {change}; alter table t alter n type text; commit")
        assert refused(second, "select * from t") == state
        second.execute("rollback")


def copies():
    """The rows of the mirror table, which are the same on both shards."""
    found = [rows(observer, f"select m.* from m, on_{shard} order by id") for shard in (1, 2)]
    assert found[0] == found[1], found
    return found[0]


def writers_of_a_mirror_table_wait_only_for_their_rows():
    first.execute("create table m (id int primary key, code int unique, n int) with (shard = all)")
    for shard in 1, 2:
        first.execute(f"create table on_{shard} (x int) with (shard = {shard}); insert into on_{shard} values (1)")
    first.execute("insert into m select n, n, 0 from generate_series(1, 4) n")
    first.execute("begin; update m set n = n + 1 where id = 1; insert into m values (5, 5, 0); delete from m where id = 4")
    second.execute("begin; update m set n = n + 1 where id = 2; insert into m values (6, 6, 0)")
    assert rows(second, "select id from m, on_2 where id < 5 order by id for update of m skip locked") == [(2,), (3,)]
    assert refused(observer, "select * from m, on_1 where id = 3 for update of m nowait") == "55P03"
    update = waiting(second, "update m set n = n + 1 where id = 1; insert into m values (7, 4, 0); commit")
    first.execute("commit")
    assert update.result() is None
    assert copies() == [(1, 1, 2), (2, 2, 1), (3, 3, 0), (5, 5, 0), (6, 6, 0), (7, 4, 0)]


def write_mirror_table(number):
    chance, added = random.Random(number), 0
    with connect(port + number % 3) as db:
        db.execute("set search_path = conflicts")
        for _ in range(60):
            key, code = chance.randrange(10, 16), chance.randrange(10, 16)
            sql = chance.choice([
                "update m set n = n + 1 where id = 3", f"insert into m values ({key}, {code}, 0)",
                f"delete from m where code = {code}", f"update m set code = {code} where id = {key}",
                f"insert into m values ({key}, {code}, 0), ({code}, {key}, 1) on conflict do nothing",
                "update m set n = n + 1 where id >= 10"])
            state = refused(db, sql)
            assert state in (None, "23505", "40P01"), (sql, state)
            added += state is None and sql.endswith("id = 3")
    return added


def copies_of_a_mirror_table_stay_alike():
    added = sum(pool.map(write_mirror_table, range(6)))
    assert copies()[2] == (3, 3, added)


def after_waiting_in_mysql(held, sql):
    """Runs statements of MySQL's dialect, which wait for those of another transaction until it commits."""
    first.execute("drop table if exists t, u")
    for table, shard in ("t", 1), ("u", 2):
        first.execute(f"create table {table} (id int primary key, n int) with (shard = {shard})")
        first.execute(f"insert into {table} values (1, 0), (2, 0), (3, 0)")
    first.execute(f"begin; {held}")
    with pymysql.connect(host="127.0.0.1", port=port + 4, user="abc", password="abc", database="conflicts", autocommit=True) as db:
        cursor = db.cursor()
        cursor.execute("set @n = 0")
        future = pool.submit(cursor.execute, sql)
        eventually(f"{sql} waits", lambda: future.done() or rows(observer, "select 1 from pg_locks where not granted"))
        assert not future.done(), (sql, future.result())
        first.execute("commit")
        future.result()
    return [rows(first, f"select * from {table} order by id") for table in "tu"]


def a_mysql_statement_that_has_waited_takes_effect_as_a_whole_and_once():
    found = after_waiting_in_mysql("update u set n = 9 where id = 1", "delete t, u from t join u using (id) where u.n = 0")
    assert found == [[(1, 0)], [(1, 9)]], found
    found = after_waiting_in_mysql("update t set n = 9 where id = 2", "update t set n = (@n := @n + 1) order by id")
    assert found[0] == [(1, 1), (2, 2), (3, 3)], found


def a_mysql_update_that_waits_for_a_gap_leaves_its_row_free():
    first.execute("create table flag (id int primary key, state int, n int); insert into flag values (1, 0, 0)")
    first.execute("begin; update flag set n = 1 where id = 1")
    options = {"host": "127.0.0.1", "port": port + 4, "user": "abc", "password": "abc", "database": "conflicts"}
    with pymysql.connect(**options) as setter, pymysql.connect(**options) as clearer:
        future = pool.submit(setter.cursor().execute, "update flag set state = 1 where id = 1 and state = 0")
        eventually("the update waits", lambda: rows(observer, "select 1 from pg_locks where not granted"))
        assert clearer.cursor().execute("update flag set state = 0 where id = 1 and state = 1") == 0
        first.execute("commit")
        assert clearer.cursor().execute("update flag set n = n + 1 where id = 1") == 1
        clearer.commit()
        assert future.result() == 1
        setter.commit()
    assert rows(first, "table flag") == [(1, 1, 2)]


def mysql_inserts_of_the_next_number_take_turns():
    first.execute("create table ticket (k int primary key); insert into ticket values (1)")
    options = {"host": "127.0.0.1", "port": port + 4, "user": "abc", "password": "abc", "database": "conflicts"}

    def insert(_):
        with pymysql.connect(**options, autocommit=True) as db:
            return sum(db.cursor().execute("insert into ticket select max(k) + 1 from ticket") for _ in range(10))
    assert list(pool.map(insert, range(4))) == [10, 10, 10, 10]
    assert rows(first, "select count(*), max(k) from ticket") == [(41, 41)]


def rows_that_exclude_each_other_wait():
    first.execute("""
        create extension if not exists btree_gist;
        create table booking (room int, during int4range, exclude using gist (room with =, during with &&));
        create table price (item text, shop int, unique nulls not distinct (item, shop))""")
    for one, other, unrelated, state in (
            ("booking values (1, '[1,5)')", "booking values (1, '[4,9)')", "booking values (2, '[1,5)')", "23P01"),
            ("price values ('tea', null)", "price values ('tea', null)", "price values ('rye', null)", "23505")):
        first.execute(f"begin; insert into {one}")
        second.execute(f"insert into {unrelated}")
        late = waiting(second, f"insert into {other}")
        first.execute("commit")
        assert late.result() == state, late.result()
    first.execute("drop table booking; drop extension btree_gist")



a_snapshot_reads_a_table_that_is_changed_and_altered()
a_snapshot_writes_other_rows_of_an_altered_table()
a_snapshot_reads_a_rewritten_table_only_if_it_is_unchanged()
writers_of_a_mirror_table_wait_only_for_their_rows()
copies_of_a_mirror_table_stay_alike()
rows_that_exclude_each_other_wait()
a_mysql_statement_that_has_waited_takes_effect_as_a_whole_and_once()
a_mysql_update_that_waits_for_a_gap_leaves_its_row_free()
mysql_inserts_of_the_next_number_take_turns()
first.execute("drop schema conflicts cascade")
