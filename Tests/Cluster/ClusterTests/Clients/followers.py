"""Followers serve one moment of all shards, a recent one or an exact past one: followers.py KUNLOG DATA PORT"""

import contextlib
import os
import re
import signal
import sys
import time
import urllib.request

import psycopg
import pymysql
from operating import TOTAL, Writers, connect, eventually, kill, processes, refused, run, suspend, wait_for_status

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
db, reader = connect(port), connect(port + 1)
MONEY = "select (select sum(amount) from money1) + (select sum(amount) from money2)"


def value(session, sql):
    return session.execute(sql).fetchone()[0]


def command(*words, **options):
    return run(kunlog, *words, "--data", data, **options)


def metric(name):
    """By storage node."""
    found = {}
    for process in processes(kunlog, data):
        if process["role"] == "storage":
            with urllib.request.urlopen(f"http://127.0.0.1:{process['ports']['metrics']}/metrics", timeout=30) as page:
                found[process["name"]] = float(re.search(rf"^{name}\S* (\S+)", page.read().decode(), re.MULTILINE)[1])
    return found


def replicas(shard, leading):
    roles = metric("kunlog_storage_is_leader")
    return [name for name, leads in roles.items() if name.startswith(f"storage-{shard}") and bool(leads) == leading]


@contextlib.contextmanager
def frozen(names):
    pids = [process["pid"] for process in processes(kunlog, data) if process["name"] in names]
    try:
        suspend(*pids)
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def moment():
    return value(db, "select clock_timestamp()")


def read_at(when, sql):
    reader.execute(f"set kunlog.as_of = '{when}'")
    try:
        return reader.execute(sql).fetchall()
    except psycopg.Error as error:
        return error.sqlstate
    finally:
        reader.execute("reset kunlog.as_of")


# Exact moments, beside transactions over both shards.
command("storage", "add", "--shard", 1, "--no-vote", says="without a vote")
command("shard", "set", 1, "--fullsync-consistency-level", 3, status=1, says="2 followers with a vote")
before_tables = moment()
db.execute("create table price (id int primary key, cents int) with (shard = 1)")
db.execute("insert into price select g, 0 from generate_series(1, 50) g")
writers = Writers(lambda: connect(port + 2), 3)
writers.go_on()
moments = []
for step in range(1, 21):
    db.execute("update price set cents = %s", (step,))
    moments.append(moment())
for step, when in enumerate(moments, 1):
    assert read_at(when, f"select min(cents), max(cents), ({MONEY}) from price") == [(step, step, TOTAL)], step
reader.execute(f"set kunlog.as_of = '{moments[9]}'; begin")
writers.check(reader, moments[9].timestamp())
assert refused(reader, "select * from price for update") == "25006"
reader.execute("rollback; reset kunlog.as_of")
assert read_at(moments[0], "update price set cents = 1") == "25006"
assert read_at(before_tables, "select count(*) from price") == "72000"
assert [read_at(when, "select count(*) from price") for when in ("-1h", "2999-01-01")] == ["72000", "22023"]
assert refused(reader, "set kunlog.as_of = 'soon'") == "22023"
assert refused(reader, "begin; update price set cents = 20; set kunlog.as_of = '-1s'; select * from price") == "25001"
reader.execute("rollback")

# Across a new column, a move and a split; but not across TRUNCATE.
db.execute("alter table price add note text")
command("table", "move", "price", "--to", 2)
db.execute("update price set cents = 21")
moved = moment()
command("table", "split", "price", "--into", 2, "--spread")
db.execute("delete from price where id > 10")
assert read_at(moments[4], "select count(*), max(cents), max(note) from price") == [(50, 5, None)]
assert read_at(moved, "select count(*), max(cents) from price") == [(50, 21)]
full = moment()
assert read_at(full, "select count(*) from price") == [(10,)]
with pymysql.connect(host="127.0.0.1", port=port + 3, user="abc", password="abc", database="public") as mysql:
    cursor = mysql.cursor()
    cursor.execute(f"set kunlog.as_of = '{moved}'")
    cursor.execute("select count(*) from price")
    assert cursor.fetchall() == ((50,),)
db.execute("truncate price")
assert value(db, "select count(*) from price") == 0
eventually("the followers have truncated too", lambda: read_at(full, "select count(*) from price") != [(10,)])
assert read_at(full, "select count(*) from price") == "72000"

# A later unique index says nothing about the rows of that moment.
db.execute("create table code (id int primary key, letter text not null) with (shard = 1)")
db.execute("insert into code values (1, 'a'), (2, 'a')")
twice = moment()
db.execute("delete from code where id = 2")
db.execute("create unique index on code (letter)")
LETTERS = "select letter, (select count(*) from price) from (select distinct letter from code limit 5) as found"
assert read_at(twice, LETTERS) == [("a", 0)]

# A role with a bounded staleness.
db.execute("create user report superuser password 'report'; alter role report set kunlog.max_staleness = '300ms'")
report = connect(port + 1, "report", "report")
served = metric("kunlog_storage_replica_reads_total")
for _ in range(100):
    known = len(writers.acknowledged)
    began = time.time()
    count, total = report.execute(f"select (select count(*) from ledger), ({MONEY})").fetchone()
    assert total == TOTAL and count >= sum(at < began - 0.3 for at in list(writers.acknowledged.values())[:known])
now = metric("kunlog_storage_replica_reads_total")
assert all(now[name] > served[name] for shard in (1, 2) for name in replicas(shard, leading=False)), (served, now)
db.execute("create table young (id int); insert into young values (1)")
eventually("a new table is read", lambda: value(report, "select count(*) from young") == 1)
assert refused(report, "delete from young") == "25006"
writers.stop()
assert not writers.errors, writers.errors

# A frozen follower is passed over, and a single replica serves without a leader.
report.execute("set kunlog.max_staleness = '1min'")
count = len(writers.acknowledged)
eventually("the last commits are read", lambda: value(report, "select count(*) from ledger") == count)
with frozen(replicas(1, leading=False)[:1]):
    assert all(value(report, MONEY) == TOTAL for _ in range(10))
kill(kunlog, data, replicas(1, leading=True)[0])
assert all(value(report, "select count(*) from ledger") == count for _ in range(10))
wait_for_status(kunlog, data, 0)
command("cluster", "retention", "--seconds", "off", says="no past moment")
eventually("the retention has ended", lambda: read_at("-1s", "select count(*) from ledger") == "72000")
