"""A restored copy is paused and takes writes, and removing a shard leaves no hidden gap: copies.py KUNLOG DATA PORT"""

import contextlib
import json
import shutil
import sys
import time

import pymysql
from operating import connect, eventually, run, wait_for_status

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
HERE, COPY = ("--folder", f"{data}/backups"), f"{data}/restored"
# Ports.swift keeps these free for a second cluster.
RESTORE = (kunlog, "backup", "restore", *HERE, "--into", COPY, "--postgres-port", port + 20, "--node-port", port + 30)
db = connect(port)


def command(*words, **options):
    return run(kunlog, *words, "--data", data, **options)


def mysql(at, sql):
    with pymysql.connect(host="127.0.0.1", port=at, user="abc", password="abc", database="public", autocommit=True) as session:
        session.cursor().execute(sql)


def ranges():
    command("backup", "archive", *HERE)
    return [row["indexes"] for row in json.loads(command("backup", "list", *HERE, "--json"))]


def use_and_drain(shard):
    command("shard", "add", "--replicas", 1)
    db.execute(f"create table on{shard} (id int primary key) with (shard = {shard}); insert into on{shard} values (1)")
    command("shard", "drain", shard)
    eventually("the move has ended", lambda: "MigrationSourceDropped" in command("log", "blame", "table", f"on{shard}"))


@contextlib.contextmanager
def restored(*options):
    run(*RESTORE, *options, says="cluster resume")
    try:
        run(kunlog, "quickstart", "--data", COPY, "--detach")
        with connect(port + 20) as session:
            yield session
    finally:
        run(kunlog, "quickstart", "stop", "--data", COPY)
    shutil.rmtree(COPY)


db.execute("create table visit (id int) with (shard = 1)")
command("shard", "set", 1, "--fullsync-consistency-level", 2)
mysql(port + 3, "create event sweep on schedule every 1 second do delete from visit")
db.execute("select pg_create_logical_replication_slot('behind', 'pgoutput')")
command("backup", "create", *HERE)
use_and_drain(3)
command("shard", "remove", 3, status=1, says="cannot be restored")
[[_, before_removal]] = ranges()
command("shard", "remove", 3, status=1, says="Replication slot behind")
db.execute("select pg_drop_replication_slot('behind')")
command("shard", "remove", 3)
assert len(ranges()) == 1

with restored("--index", before_removal) as copy:
    assert copy.execute("table on3").fetchall() == [(1,)]
    mysql(port + 21, "insert into visit values (1)")
    wait_for_status(kunlog, COPY, 0, says="cluster resume")
    # No condition shows that an event does not run.
    time.sleep(3)
    assert copy.execute("table visit").fetchall() == [(1,)]
    run(kunlog, "cluster", "resume", "--data", COPY)
    eventually("the event runs", lambda: not copy.execute("table visit").fetchall())

use_and_drain(4)
command("shard", "remove", 4, "--accept-loss", says="cannot be restored")
[[_, last], [first, _]] = ranges()
for index in (last + 1, first - 1):
    run(*RESTORE, "--index", index, status=1, says="Shard 4 was removed")
for index in (last, first):
    run(*RESTORE, "--index", index)
    shutil.rmtree(COPY)

mysql(port + 3, "create event once on schedule at now() + interval 1 second do create table made (id int)")
AUTHOR = "select login, role from kunlog.history where kind = %s order by record desc limit 1"
eventually("the event has run", lambda: db.execute(AUTHOR, ["TableCreated"]).fetchone() == ("(scheduled event)", "abc"))
assert db.execute(AUTHOR, ["FunctionDropped"]).fetchone() == ("(event scheduler)", None)
for statement in ("create temp table brief (id int)", "begin", "discard temp", "commit"):
    db.execute(statement)
assert db.execute(AUTHOR, ["TableDropped"]).fetchone() == ("abc", "abc")
db.execute("create role team superuser")
db.execute("begin; create table mine (id int); set local role team; create table ours (id int); commit")
assert db.execute(AUTHOR, ["TableCreated"]).fetchone() == ("abc", "abc, team")
