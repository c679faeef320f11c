"""Restores, past moments and the history after the clock has jumped and was corrected: clock_jumps.py KUNLOG DATA PORT"""

import datetime
import glob
import os
import pathlib
import shutil
import sys
import time

import psycopg
from operating import connect, eventually, refused, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
HERE, CLUSTER = ("--folder", f"{data}/backups"), ("--data", data)
COPY = f"{data}/restored"
RESTORE = (kunlog, "backup", "restore", *HERE, "--into", COPY, "--postgres-port", port + 20, "--node-port", port + 30)
COUNT = "select count(*) from ticks"
FAKED = os.environ | {
    "LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0],
    "FAKETIME_TIMESTAMP_FILE": f"{data}/offset",
    "FAKETIME_CACHE_DURATION": "1",
    "FAKETIME_DONT_FAKE_MONOTONIC": "1",
    "FAKETIME_FORCE_MONOTONIC_FIX": "0",
    "FAKETIME_SHARED": "/none /none",
    "NO_FAKE_STAT": "1",
}


def write_offset(seconds):
    pathlib.Path(data, "offset.new").write_text(f"{seconds:+}\n")
    os.replace(f"{data}/offset.new", f"{data}/offset")


def jump(seconds):
    """Returns when all six storage nodes have noted the jump."""

    def notes():
        return run(kunlog, "log", "show", *CLUSTER).count("the clock of node")

    before = notes()
    write_offset(seconds)
    # libfaketime reads its file again after this time.
    time.sleep(2)
    eventually("the jump is noted", lambda: notes() >= before + 6)


def tick():
    """Adds a row, and returns the true time afterwards."""
    db.execute("insert into ticks default values")
    return datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def restored(*options):
    run(*RESTORE, *options)
    try:
        run(kunlog, "quickstart", "--data", COPY, "--detach")
        return connect(port + 20).execute(COUNT).fetchone()[0]
    finally:
        run(kunlog, "quickstart", "stop", "--data", COPY)
        shutil.rmtree(COPY)


def count_as_of(moment):
    """None if the moment is refused."""
    with connect(port) as reader:
        reader.execute(f"set kunlog.as_of = '{moment}'")
        try:
            return reader.execute(COUNT).fetchone()[0]
        except psycopg.Error as error:
            assert error.sqlstate == "72000" and "jumped" in str(error), error
            return None


write_offset(0)
run(kunlog, "quickstart", "stop", *CLUSTER)
run(kunlog, "quickstart", "--detach", *CLUSTER, env=FAKED)
db = connect(port)
db.execute("create table ticks (n int)")
run(kunlog, "backup", "create", *HERE, *CLUSTER)
ROUNDS = [(0, 3600, "archive"), (3, -3600, "create"), (6, 3600, "create"), (9, -3600, "archive")]
for rows, offset, step in ROUNDS if os.getenv("KUNLOG_LONG_TESTS") else ROUNDS[:2]:
    jump(offset)
    during = tick()
    run(kunlog, "backup", step, *HERE, *CLUSTER, env=FAKED)
    jump(0)
    db.execute(f"create table after_{rows} (n int)")
    after = tick()
    assert count_as_of(during) is None
    assert eventually("past moments are read again", lambda: count_as_of("-1ms")) == rows + 2
    tick()
    run(kunlog, "backup", "archive", *HERE, *CLUSTER)
    run(*RESTORE, "--time", during, status=1, says="a clock jumped")
    assert (restored("--time", after), restored()) == (rows + 2, rows + 3)
    run(kunlog, "log", "at", "--time", during, *CLUSTER, status=1, says="a clock jumped")
    run(kunlog, "table", "list", "--at", after, *CLUSTER, says=f"after_{rows}")

if os.getenv("KUNLOG_LONG_TESTS"):
    # The jump is shorter than the time since the last step, so the steps' times still rise.
    time.sleep(20)
    before = tick()
    jump(-15)
    tick()
    run(kunlog, "backup", "create", *HERE, *CLUSTER, env=FAKED)
    jump(0)
    after = tick()
    run(kunlog, "backup", "archive", *HERE, *CLUSTER)
    run(*RESTORE, "--time", before, status=1, says="is ambiguous")
    assert restored("--time", after) == 15

# An open transaction keeps its moment, or fails.
with connect(port) as reader:
    rows = eventually("past moments are read again", lambda: count_as_of("-1ms"))
    reader.execute("set kunlog.as_of = '-1ms'")
    reader.execute("begin isolation level repeatable read")
    assert reader.execute(COUNT).fetchone()[0] == rows
    jump(-3600)
    assert refused(reader, COUNT) == "72000"
