"""Locks, LISTEN and NOTIFY take effect once, and with their transaction: session_effects.py KUNLOG DATA PORT"""

import contextlib
import json
import sys
from concurrent.futures import ThreadPoolExecutor

import pymysql
from operating import connect, eventually, paused, refused, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
db, other, listener = connect(port), connect(port + 1), connect(port + 2)
mysql, other_mysql = (
    pymysql.connect(host="127.0.0.1", port=port + node, user="abc", password="abc", database="public", autocommit=True)
    for node in (3, 4))
pool = ThreadPoolExecutor()
notifications = []
listener.add_notify_handler(lambda notification: notifications.append(notification.payload))


def answer(session, sql):
    """The first value, or MySQL's error number."""
    try:
        with session.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetchone()[0] if cursor.description else None
    except pymysql.Error as error:
        return error.args[0]


def heard():
    """The payloads since the last call."""
    other.execute("notify news, 'end'")
    eventually("the last notification comes", lambda: answer(listener, "select 1") and notifications[-1:] == ["end"])
    payloads, notifications[:] = notifications[:-1], []
    return payloads


def is_free(key):
    return answer(other, f"select pg_try_advisory_xact_lock({key})")


def amid(sql, interruption):
    """The SQLSTATE of a statement that waits for advisory lock 1 until the interruption is over."""
    other.execute("select pg_advisory_lock(1)")
    result = pool.submit(refused, db, sql)
    eventually("it waits", lambda: result.done() or answer(other, "select count(*) from pg_locks where not granted"))
    interruption()
    other.execute("select pg_advisory_unlock(1)")
    return result.result()


def move(shard):
    return lambda: run(kunlog, "table", "move", "moved", "--to", shard, "--data", data)


listener.execute("listen news")
db.execute("notify news, 'caf\u00e9'; notify news, 'cafe\u0301'; notify news, 'caf\u00e9'")
assert heard() == ["caf\u00e9", "cafe\u0301"]
db.execute("declare held cursor with hold for select pg_notify('news', g::text) from generate_series(1, 3000) g")
assert len(heard()) == 3000
db.execute("close held")

# A statement that meets a moved table or a changed row runs again.
db.execute("create table moved (id int primary key, note text) with (shard = 1)")
WAIT = "(pg_advisory_xact_lock(1) is null)::text"
assert not amid(f"insert into moved select 1, pg_try_advisory_lock(2) || {WAIT} from generate_series(1, 1)", move(2))
assert answer(db, "select pg_advisory_unlock(2)") and is_free(2)
db.execute("select pg_advisory_lock(3), pg_advisory_lock(3)")
state = amid(f"insert into moved select 2, pg_advisory_unlock(3) || {WAIT} from generate_series(1, 1)", move(1))
assert state in (None, "40001") and not is_free(3), state
assert not amid(
    f"select pg_notify('news', note), pg_try_advisory_lock(4), {WAIT} from moved where id = 1 for update",
    lambda: other.execute("update moved set note = 'changed' where id = 1"))
assert heard() == ["changed"]
assert answer(db, "select pg_advisory_unlock(4)") and is_free(4)

# So does a batch in which a row is skipped.
db.cursor().executemany(
    "insert into moved values (%s, pg_try_advisory_lock(%s::bigint)) on conflict do nothing",
    [(key, key + 10) for key in (5, 1, 6, 7)])
assert all(answer(db, f"select pg_advisory_unlock({key})") and is_free(key) for key in (15, 11, 16, 17))

# Looking at a named lock does not take it.
looks = pool.submit(lambda: {answer(other_mysql, "select is_free_lock('job')") for _ in range(100)})
while not looks.done():
    assert answer(mysql, "select get_lock('job', 0)") == 1
    assert answer(mysql, "select release_lock('job')") == 1
assert looks.result() <= {0, 1}
answer(mysql, "select get_lock('job', 0)")
LOOKS = ["select is_free_lock('job')", "select release_lock('job')", "select is_used_lock('job')"]
assert [answer(other_mysql, sql) for sql in LOOKS] == [0, 0, mysql.thread_id()]
answer(mysql, "select release_lock('job')")
assert [answer(other_mysql, sql) for sql in LOOKS] == [1, None, None]

answer(mysql, "create table locked (id int primary key)")
answer(mysql, "lock tables locked write")
for sql in ("alter table locked partition by hash (id) partitions 2", "create or replace table locked (n int)"):
    assert answer(mysql, sql) == 1235, sql
answer(mysql, "unlock tables")

db.execute("create table first (n int) with (shard = 1); create table second (n int) with (shard = 2)")
for sql, expected in [
        ("set autocommit = 0", None), ("insert into first values (1)", None),
        ("set autocommit = 1, kunlog_as_of = 'junk'", 1210), ("rollback", None), ("set autocommit = 1", None),
        ("begin", None), ("insert into first values (2)", None), ("savepoint s", None), ("insert into first values (3)", None),
        ("insert into second values (3)", None), ("set max_statement_time = 0.2", None)]:
    assert (found := answer(mysql, sql)) == expected, (sql, found)
with contextlib.ExitStack() as shard:
    for replica in (1, 2, 3):
        shard.enter_context(paused(kunlog, data, f"storage-2-{replica}"))
    assert answer(mysql, "rollback to s") == 1213
    assert refused(db, "select pg_total_relation_size('second')") == "08006"
    assert answer(db, "select pg_total_relation_size('first')") > 0
assert answer(mysql, "set max_statement_time = 0") is None and answer(mysql, "commit") is None
assert answer(db, "select count(*) from (table first union all table second) as rows") == 0

# With one replica paused, fullsync delays the answer to a COMMIT that others can already see.
run(kunlog, "shard", "set", 2, "--fullsync-consistency-level", 2, "--data", data)
status = run(kunlog, "cluster", "status", "--json", "--data", data)
follower = next(name for name in ("storage-2-1", "storage-2-2") if name != json.loads(status)["shards"][1]["leader"])
listener.execute("unlisten news")
with paused(kunlog, data, follower):
    commit = pool.submit(refused, listener, "begin; listen news; insert into second values (4); commit")
    eventually("the row is there", lambda: answer(db, "select count(*) from second"))
    db.execute("notify news, 'early'")
assert commit.result() in (None, "08007") and heard() == ["early"]
