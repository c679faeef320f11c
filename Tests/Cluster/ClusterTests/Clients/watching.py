"""What sessions do, seen and stopped from other compute nodes, and who may log in: watching.py KUNLOG DATA PORT"""

import concurrent.futures
import json
import pathlib
import sys

import psycopg
import pymysql
from operating import connect, eventually, refused, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
holder, waiter, watcher = (connect(port + node) for node in range(3))


def value(db, sql, *values):
    return db.execute(sql, values or None).fetchone()[0]


holder.execute("create table observed (id int primary key, n int); insert into observed values (1, 0)")
holder.execute("create user guest password 'hidden'")
pids = [db.info.backend_pid for db in (holder, waiter)]
guest = connect(port, "guest", "hidden")
waiter.execute("set lock_timeout = 20000")
holder.execute("begin; update observed set n = 1")
with concurrent.futures.ThreadPoolExecutor() as pool:
    waiting = pool.submit(refused, waiter, "update observed set n = 2")
    eventually("the wait is seen", lambda: value(watcher, "select pg_blocking_pids(%s)", pids[1]) == pids[:1])
    assert [value(watcher, "select state from pg_stat_activity where pid = %s", pid) for pid in pids] == [
        "idle in transaction",
        "active",
    ]
    listed = json.loads(run(kunlog, "txn", "list", "--json", "--data", data))["transactions"]
    assert any(one["waits_for"] and one["waits_for"] == one["waitsFor"] for one in listed), listed
    run(kunlog, "top", "--count", 1, "--data", data, says="update observed set n = 2")
    assert value(guest, "select count(*) from pg_stat_activity where query like 'update%'") == 0
    assert refused(guest, f"select pg_cancel_backend({pids[1]})") == "42501"
    watcher.execute("grant pg_monitor, pg_signal_backend to guest")
    eventually("a monitor sees all", lambda: value(guest, "select count(*) from pg_stat_activity where query like 'update%'"))
    assert refused(guest, f"select pg_cancel_backend({pids[1]})") == "42501", "that is a superuser's session"
    assert value(watcher, "select pg_cancel_backend(%s)", pids[1]) and waiting.result() == "57014"
assert value(watcher, "select pg_terminate_backend(%s)", pids[0])
assert value(waiter, "update observed set n = n + 5 returning n") == 5

COUNTS = "select xact_commit, xact_rollback, tup_updated, numbackends from pg_stat_database where datname = 'postgres'"
before = watcher.execute(COUNTS).fetchone()
for sql in ("begin", "update observed set n = 6", "commit", "begin", "rollback", "select 1 / (n - 6) from observed"):
    refused(waiter, sql)
after = watcher.execute(COUNTS).fetchone()
assert [new - old for old, new in zip(before, after)][:3] == [2, 2, 1] and after[3] == 3, (before, after)

for key, db in enumerate((waiter, watcher, watcher)):
    db.execute(f"select n from observed where id = {key}")
assert value(waiter, "select calls from pg_stat_statements where query like 'select n from observed%'") == 3
assert value(waiter, "select shard_requests >= calls from pg_stat_statements where query like 'select n from observed%'")
assert value(waiter, "select count(*) from pg_stat_statements where query like 'create%hidden%'") == 0

# A lock wait during Parse counts for the prepared statement, even if another statement ends first.
watcher.execute("begin; lock table observed")
with concurrent.futures.ThreadPoolExecutor() as pool, connect(port) as observer:
    parsing = pool.submit(waiter.pgconn.prepare, b"late", b"select id as late from observed")
    eventually("Parse waits", lambda: value(observer, "select pg_blocking_pids(%s)", pids[1]))
    watcher.execute("select pg_sleep(0.2); commit")
    parsing.result()
waiter.execute("select 1")
waiter.pgconn.exec_prepared(b"late", [])
assert value(waiter, "select total_exec_time from pg_stat_statements where query like 'select id as late%'") >= 200

# MySQL's CALL and DDL count as wholes, whatever their values and quotes.
with pymysql.connect(host="127.0.0.1", port=port + 3, user="abc", password="abc", database="public", autocommit=True) as mysql:
    for sql in (
        "create table tallied (t text, n int, key (n))",
        "create procedure tally(v text) insert into tallied values (v, 1)",
        'call tally("a")',
        r"call tally('\'b') # why",
        "call tally(x'63')",
    ):
        mysql.cursor().execute(sql)
tallied = waiter.execute("select query, calls, rows from pg_stat_statements where query ~ 'tally|tallied' order by 1").fetchall()
assert tallied == [
    ("call tally(?)", 3, 3),
    ("create procedure tally(v text) insert into tallied values (?)", 1, 0),
    ("create table tallied (t text, n int, key (n))", 1, 0),
], tallied
assert value(waiter, "select n_tup_ins from pg_stat_user_tables where relname = 'tallied'") == 3

waiter.execute("set log_min_duration_statement = 50; select pg_sleep(0.06), 'slow one'")
eventually(
    "the slow statement is logged",
    lambda: any(b"slow one" in log.read_bytes() for log in pathlib.Path(data).rglob("*compute*.log")),
)

watcher.execute("alter role guest set statement_timeout = '7s'")
assert value(connect(port + 2, "guest", "hidden"), "show statement_timeout") == "7s"
assert refused(guest, "alter role guest valid until 'infinity'") == "42501"
watcher.execute("alter role guest valid until '2020-01-01'")
try:
    connect(port + 2, "guest", "hidden")
    sys.exit("an expired password was accepted")
except psycopg.OperationalError as error:
    assert "password authentication failed" in str(error), error

assert refused(guest, "create temp table own (n int)") is None and refused(connect(port), "drop role guest") == "2BP01"
assert refused(guest, "drop table own") is None and refused(connect(port), "drop role guest") is None

settings = pathlib.Path(data, "wrong.toml")
for text, words in (("postgres-prot = 1\n", "postgres-prot"), ('node-id = 1\nlisten = "half', "wrong.toml:2")):
    settings.write_text(text)
    run(kunlog, "compute", "--config", settings, status=1, says=words)
