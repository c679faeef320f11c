"""Fences and locks while shards or meta nodes are silent: outages.py KUNLOG DATA PORT"""

import contextlib
import sys
import urllib.error
import urllib.request

import psycopg
from operating import connect, eventually, kill, paused, processes, refused, run, wait_for_status

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
nodes = {process["name"]: process for process in processes(kunlog, data)}


@contextlib.contextmanager
def silent(*prefixes):
    with contextlib.ExitStack() as stack:
        for name in nodes:
            if name.startswith(prefixes):
                stack.enter_context(paused(kunlog, data, name))
        yield


def value(session, sql):
    return session.execute(sql).fetchone()[0]


def readiness(name="compute-1"):
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{nodes[name]['ports']['metrics']}/readyz", timeout=60) as page:
            return page.status
    except urllib.error.HTTPError as error:
        return error.code


def login_error():
    try:
        connect(port).close()
    except psycopg.OperationalError as error:
        return str(error)
    return ""


db, holder = connect(port), connect(port + 2)
db.execute("create table one (n int) with (shard = 1); create table two (n int) with (shard = 2)")

# Advisory locks outlast all replicas of the shard that keeps them.
holder.execute("select pg_advisory_lock(1)")
for replica in [name for name in nodes if name.startswith("storage-1")]:
    kill(kunlog, data, replica)
wait_for_status(kunlog, data, 0)
assert not value(db, "select pg_try_advisory_lock(1)")

# A silent shard might still take the holder's commit, so nothing is handed on without it.
holder.execute("begin; insert into two values (1)")
with silent("compute-3"):
    with silent("storage-2"):
        eventually("the holder is fenced", lambda: "fenced" in run(kunlog, "meta", "image", "/epochs", "--data", data))
        assert refused(db, "create view never as select 1") == "08006"
        assert not value(db, "select pg_try_advisory_lock(1)")
        db.execute("insert into one values (1)")
    eventually("the lock is free", lambda: value(db, "select pg_try_advisory_lock(1)"))
with contextlib.suppress(psycopg.OperationalError):
    holder.execute("commit")
    raise AssertionError("the former holder has committed")
assert (value(db, "select count(*) from two"), value(db, "select to_regclass('never')")) == (0, None)
wait_for_status(kunlog, data, 0)

# Even an idle node finds out that it reaches no shard.
with silent("storage"):
    eventually("the node is not ready", lambda: readiness() == 503)
    assert refused(db, "select pg_create_logical_replication_slot('never', 'pgoutput')") == "08006"
eventually("it is ready again", lambda: readiness() == 200)
wait_for_status(kunlog, data, 0)

# A node needs the metadata log or a shard. Without both it sends its clients elsewhere.
with silent("meta"):
    db.execute("select pg_sleep(5)")
    eventually("the manager is not ready", lambda: readiness("manager-1") == 503)
    with silent("manager"):
        db.execute("insert into one values (2)")
        assert (readiness(), login_error()) == (200, "")
        with silent("storage"):
            assert refused(db, "select from one") == "08006"
            eventually("the node is not ready", lambda: readiness() == 503)
            eventually("it refuses logins", lambda: "cannot serve" in login_error())
        eventually("it serves again", lambda: readiness() == 200 and refused(db, "select from one") is None)
assert value(db, "select sum(n) from one") == 3
eventually("the manager is ready again", lambda: readiness("manager-1") == 200)
