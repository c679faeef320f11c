"""Restores to just before a DROP TABLE that the meta nodes have labelled too early: meta_clock.py KUNLOG DATA PORT"""

import datetime
import json
import os
import pathlib
import shutil
import sys
import time

from operating import connect, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
HERE, CLUSTER = ("--folder", f"{data}/backups"), ("--data", data)
COPY = f"{data}/restored"
RESTORE = (kunlog, "backup", "restore", *HERE, "--into", COPY, "--postgres-port", port + 20, "--node-port", port + 30)
lag = os.open(f"{data}/lag", os.O_RDWR | os.O_CREAT)


def set_lag(milliseconds):
    os.pwrite(lag, milliseconds.to_bytes(8, sys.byteorder), 0)


set_lag(0)
run("clang", "-shared", "-fPIC", "-o", f"{data}/meta_clock.so", pathlib.Path(__file__).with_suffix(".c"))
run(kunlog, "quickstart", "stop", *CLUSTER)
preloaded = os.environ | {"LD_PRELOAD": f"{data}/meta_clock.so", "META_CLOCK": f"{data}/lag"}
run(kunlog, "quickstart", "--detach", *CLUSTER, env=preloaded)
db = connect(port)
db.execute("create table dropped (n int)")
run(kunlog, "backup", "create", *HERE, *CLUSTER)
# The wrong label must still be later than all others, so that the log shows no jump.
time.sleep(8)
db.execute("insert into dropped select generate_series(1, 10)")
moment = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
index = json.loads(run(kunlog, "cluster", "status", "--json", *CLUSTER))["metadata_index"]
set_lag(7000)
db.execute("drop table dropped")
set_lag(0)
run(kunlog, "backup", "archive", *HERE, *CLUSTER)

run(*RESTORE, "--time", moment, status=1, says="is ambiguous")
run(*RESTORE, "--index", index)
try:
    run(kunlog, "quickstart", "--data", COPY, "--detach")
    assert connect(port + 20).execute("select count(*) from dropped").fetchone() == (10,)
finally:
    run(kunlog, "quickstart", "stop", "--data", COPY)
    shutil.rmtree(COPY)
