"""Restores after the clocks of one role were wrong, and the logs were too idle to show it: role_clock.py KUNLOG DATA PORT"""

import contextlib
import datetime
import json
import os
import pathlib
import shutil
import sys
import time

from operating import connect, eventually, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
HERE, CLUSTER = ("--folder", f"{data}/backups"), ("--data", data)
COPY = f"{data}/restored"
RESTORE = (kunlog, "backup", "restore", *HERE, "--into", COPY, "--postgres-port", port + 20, "--node-port", port + 30)
NODES = {"meta": 3, "storage": 6}
os.mkdir(f"{data}/lags")
lags = {role: os.open(f"{data}/lags/{role}", os.O_RDWR | os.O_CREAT) for role in NODES}


def set_lag(role, seconds):
    os.pwrite(lags[role], (seconds * 1000).to_bytes(8, sys.byteorder, signed=True), 0)


def jump(role, seconds):
    """Returns when all nodes of the role have noted the jump."""

    def notes():
        return run(kunlog, "log", "show", *CLUSTER).count("jumped")

    before = notes()
    set_lag(role, seconds)
    eventually("the jump is noted", lambda: notes() >= before + NODES[role])


@contextlib.contextmanager
def behind(role, seconds):
    # The wrong labels must still be later than all others.
    time.sleep(max(seconds + 1, 0))
    jump(role, seconds)
    yield
    jump(role, 0)
    run(kunlog, "backup", "archive", *HERE, *CLUSTER)


def now():
    return datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def restored(table, *options):
    run(*RESTORE, *options)
    try:
        run(kunlog, "quickstart", "--data", COPY, "--detach")
        return connect(port + 20).execute(f"select count(*) from {table}").fetchone()[0]
    finally:
        run(kunlog, "quickstart", "stop", "--data", COPY)
        shutil.rmtree(COPY)


for name in NODES:
    set_lag(name, 0)
run("clang", "-shared", "-fPIC", "-o", f"{data}/role_clock.so", pathlib.Path(__file__).with_suffix(".c"))
run(kunlog, "quickstart", "stop", *CLUSTER)
preloaded = os.environ | {"LD_PRELOAD": f"{data}/role_clock.so", "CLOCK_LAGS": f"{data}/lags"}
run(kunlog, "quickstart", "--detach", *CLUSTER, env=preloaded)
db = connect(port)
db.execute("create table ticks (n int); create table dropped (n int)")
run(kunlog, "backup", "create", *HERE, *CLUSTER)
db.execute("insert into dropped select generate_series(1, 10)")

with behind("meta", 7):
    moment = now()
    index = json.loads(run(kunlog, "cluster", "status", "--json", *CLUSTER))["metadata_index"]
    db.execute("drop table dropped")
run(*RESTORE, "--time", moment, status=1, says="is ambiguous")
run(kunlog, "log", "at", "--time", moment, *CLUSTER, status=1, says="the clock of meta node")
assert restored("dropped", "--index", index) == 10

with behind("storage", 7):
    moment = now()
    db.execute("insert into ticks default values")
run(*RESTORE, "--time", moment, status=1, says="jumped back by 7 s")

with behind("storage", -4):
    db.execute("insert into ticks default values")
    moment = now()
    # The wrong labels must be earlier than the correction.
    time.sleep(5)
run(*RESTORE, "--time", moment, status=1, says="jumped ahead by 4 s")

moment = now()
db.execute("insert into ticks default values")
run(kunlog, "backup", "archive", *HERE, *CLUSTER)
assert restored("ticks", "--time", moment) == 2
