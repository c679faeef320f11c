"""A rolling upgrade of a running quick start under load, in which no statement fails: upgrade.py NEW-KUNLOG DATA PORT"""
import concurrent.futures
import os
import pathlib
import re
import signal
import socket
import sys
import time

from operating import Writers, connect, eventually, refused, run, started, wait_for_status

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
HOSTS, PORTS = "127.0.0.1,127.0.0.1,127.0.0.1", f"{port},{port + 1},{port + 2}"
UPGRADE = (kunlog, "cluster", "upgrade", "--data", data)
os.environ["PGPASSWORD"] = "abc"


def pgbench():
    """Its own script: all clients queue for one row, in the middle of their transactions. It repeats nothing."""
    while not writers.is_over:
        command = ("pgbench", "-n", "-c", 4, "-T", 2, "--verbose-errors", "-h", HOSTS, "-p", PORTS, "-U", "abc", "postgres")
        run(*command, says="failed transactions: 0 ")


def slow_transactions():
    while not writers.is_over:
        with connect(PORTS, host=HOSTS) as db, db.transaction():
            db.execute("update slow set n = n + 1")
            time.sleep(0.7)


def dump():
    """The branches, tellers and history are of one moment, although they are on two shards and are being written."""
    text = run("pg_dump", "-h", "127.0.0.1", "-p", port + 1, "-U", "abc", "--data-only", "-t", "pgbench_[bth]*", "postgres")
    sums = {
        table: sum(int(row.split("\t")[3 if table == "history" else 1]) for row in rows.splitlines())
        for table, rows in re.findall(r"^COPY public\.pgbench_(\w+) .*?\n(.*?)^\\\.$", text, re.M | re.S)
    }
    assert len(sums) == 3 and len(set(sums.values())) == 1 and sums["history"] != 0, sums


def upgrade():
    """The command waits for a session that stays, and can be repeated after it was killed meanwhile."""
    with started(*UPGRADE, "--binary", kunlog, "--force", "--keep-sessions") as command:
        said = []
        while not said or "compute-1 still has sessions" not in said[-1]:
            said.append(command.stdout.readline())
            assert said[-1], said
    assert sum(line.startswith("restarting ") or "takes the place of" in line for line in said) == 13, said
    assert lasting.execute("show application_name").fetchone() == ("lasting",)
    lasting.execute("update slow set n = 0")
    lasting.close()
    run(*UPGRADE, "--binary", kunlog)
    dump()
    run(*UPGRADE, says="feature level")
    dump()
    wait_for_status(kunlog, data, 0, says="13 of 13 nodes up")


run(*UPGRADE, "--binary", "/bin/true", status=1, says="is not kunlog")
lasting = connect(port)
for sql in (
    "set application_name = lasting",
    "create table slow (id int primary key, n int)",
    "create table pgbench_branches (bid int primary key, bbalance int)",
    "create table pgbench_tellers (tid int primary key, tbalance int)",
    "create table pgbench_accounts (aid int primary key, abalance int)",
    "create table pgbench_history (tid int, bid int, aid int, delta int, mtime timestamp)",
    "insert into slow values (1, 0)",
    "insert into pgbench_branches values (1, 0)",
    "insert into pgbench_tellers select g, 0 from generate_series(1, 10) g",
    "insert into pgbench_accounts select g, 0 from generate_series(1, 1000) g",
):
    lasting.execute(sql)
writers = Writers(lambda: connect(PORTS, host=HOSTS), 6, session_transactions=40)
with concurrent.futures.ThreadPoolExecutor() as pool:
    loads = [pool.submit(load) for load in (pgbench, slow_transactions)]
    try:
        writers.go_on()
        upgrade()
        writers.go_on()
    finally:
        writers.stop()
    for load in loads:
        load.result()
assert not writers.errors, writers.errors
idle, busy = connect(port), connect(port)
count, total = busy.execute("select count(*), sum(delta) from pgbench_history").fetchone()
assert busy.execute("select bbalance from pgbench_branches").fetchone() == (total,)
print(f"{writers.check(busy)} transfers and {count} transactions of pgbench; none failed, and both dumps are consistent")

# Without a successor, sessions end between transactions.
busy.execute("begin; update slow set n = -1")
os.kill(int(pathlib.Path(data, "run/compute-4.pid").read_text()), signal.SIGTERM)
eventually("the port is closed", lambda: socket.socket().connect_ex(("127.0.0.1", port)))
assert idle.execute("select 1").fetchone() == (1,), "a short session gets time to end by itself"
eventually("the idle session ends", lambda: refused(idle, "select 1") or idle.closed)
busy.execute("commit")
assert connect(port + 1).execute("select n from slow").fetchone() == (-1,)
