"""Compute nodes of three loops each: loops.py KUNLOG DATA PORT. It kills a loop and a node, and starts the cluster again."""

import os
import re
import signal
import sys
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pymysql
from operating import connect, eventually, kill, processes, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
pool = ThreadPoolExecutor()


def restart(*options):
    run(kunlog, "quickstart", "stop", "--data", data)
    run(kunlog, "quickstart", "start", "--data", data, "--detach", *options)


def value(db, sql):
    return db.execute(sql).fetchone()[0]


def state(db, sql):
    try:
        db.execute(sql)
    except psycopg.Error as error:
        return error.sqlstate or "lost"
    return None


def node(name="compute-1"):
    return next(process for process in processes(kunlog, data) if process["name"] == name)


def further_loops():
    pid = node()["pid"]
    return [int(child) for task in Path(f"/proc/{pid}/task").iterdir() for child in (task / "children").read_text().split()]


def metric(name):
    with urllib.request.urlopen(f"http://127.0.0.1:{node()['ports']['metrics']}/metrics") as page:
        return sum(float(number) for number in re.findall(rf"^{name}(?:{{.*}})? (\S+)$", page.read().decode(), re.MULTILINE))


def one_at_each_loop():
    """Sessions at the first node. A process id begins with a number of its loop."""
    try:
        found = sorted((connect(port) for _ in range(3)), key=lambda db: db.info.backend_pid)
    except psycopg.OperationalError:
        return None
    return found if len({db.info.backend_pid // 1_000_000 for db in found}) == 3 else None


restart("--compute-loops", "3", "--max-connections", "5")
first, second, third = eventually("each loop gets a client", one_at_each_loop)
other = connect(port + 1)
assert len(further_loops()) == 2
assert "compute-1" not in run(kunlog, "cluster", "status", "--data", data).replace("compute-1", "", 1)

# The limit of sessions and the metrics are those of the node.
more = [connect(port), pymysql.connect(host="127.0.0.1", port=port + 3, user="abc", password="abc")]
try:
    connect(port)
    raise AssertionError("a sixth session was let in")
except psycopg.OperationalError as refusal:
    assert "too many clients" in str(refusal), refusal
assert (metric("kunlog_sql_sessions"), metric("kunlog_sql_maximum_sessions")) == (5, 5)
assert value(other, "select count(*) from pg_stat_activity") == 6
for each in more:
    each.close()

# Each loop commits over two shards, and knows what the others have defined, locked and announced.
first.execute("create table one (n int) with (shard = 1); create table two (n int) with (shard = 2)")
third.execute("listen news")
for n, db in enumerate((first, second, third)):
    db.execute(f"begin; insert into one values ({n}); insert into two values ({n}); create view v{n} as table two; commit")
    assert [value(reader, f"select count(*) from v{n}") for reader in (first, second, third, other)] == [n + 1] * 4
assert metric("kunlog_compute_distributed_commits_total") >= 3
for holder, asker in (second, third), (other, third), (third, other):
    holder.execute("begin; lock one")
    assert state(asker, "begin; lock one in access share mode nowait") == "55P03"
    for db in holder, asker:
        db.execute("rollback")
second.execute("notify news, 'hello'")
assert [one.payload for one in third.notifies(timeout=60, stop_after=1)] == ["hello"]

first.execute("create role few login password 'abc' connection limit 1")
with connect(port, "few"):
    try:
        connect(port, "few")
        raise AssertionError("the role has two sessions")
    except psycopg.OperationalError as refusal:
        assert "too many connections for role" in str(refusal), refusal

# A request to cancel comes to any loop.
for db in first, second, third:
    sleeping = pool.submit(state, db, "select pg_sleep(100)")
    eventually("it sleeps", lambda: value(other, "select count(*) from pg_stat_activity where state = 'active'") == 2)
    db.cancel()
    assert sleeping.result(60) == "57014"

# A loop that dies takes only its own sessions with it, and comes back.
for db in second, third:
    db.execute("create temp table mine (n int)")
    db.execute("begin; lock two in share mode")
for pid in further_loops():
    os.kill(pid, signal.SIGKILL)
assert (state(second, "select 1"), state(first, "insert into two values (3)")) == ("lost", None)
first.close()
first, second, third = eventually("the loops are back", one_at_each_loop)
eventually("their tables are gone", lambda: value(other, "select count(*) from pg_class where relname = 'mine'") == 0)

# They end with their node.
orphans = further_loops()
kill(kunlog, data, "compute-1")
assert state(third, "select pg_sleep(100)") == "lost"
first, second, third = eventually("the node is back", one_at_each_loop)
assert not set(orphans) & set(further_loops())

# A node that is removed waits for the sessions of all its loops.
for db in first, second:
    db.close()
third.execute("create temp table mine (n int)")
removal = pool.submit(run, kunlog, "compute", "remove", "compute-1", "--grace", "100", "--data", data)
eventually("it leaves", lambda: value(other, "select count(*) from kunlog.history where kind = 'NodeDrainBegun'"))
assert value(third, "select count(*) from two") == 4 and not removal.done()
eventually("it says that it is not ready", lambda: metric("kunlog_ready") == 0)
third.close()
removal.result()
assert value(other, "select count(*) from pg_class where relname = 'mine'") == 0

restart("--compute-loops", "1")
assert state(connect(port + 1), "drop table one") is None
