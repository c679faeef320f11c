"""All meta nodes are lost under load, and rebuilt from an old backup with every acknowledged row: meta_loss.py KUNLOG DATA PORT"""

import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import signal
import sys
import time

from operating import Writers, connect, eventually, processes, refused, run, suspend, wait_for_status

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
backup = f"{data}/meta.backup"
db = connect(port)


def command(*words, **options):
    return run(kunlog, *words, "--data", data, **options)


def is_gone(pid):
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[0] == "Z"
    return True


db.execute("create table item (id serial primary key, name text); create table dropped (id int)")
db.execute("insert into item (name) select 'old' from generate_series(1, 100)")
command("meta", "backup", backup)
# The backup knows none of this.
db.execute("select pg_create_logical_replication_slot('lost', 'pgoutput')")
db.execute("drop table dropped; alter table item add size int default 7; create user late password 'late'")
command("table", "split", "item", "--into", 2, "--spread")
db.execute("insert into item (name, size) select 'new', 8 from generate_series(1, 3000)")
writers = Writers(lambda: connect(port + 1), 6)
writers.go_on()

running = processes(kunlog, data)
for process in running:
    if process["role"] == "meta":
        suspend(process["pid"])
db.execute("update item set name = 'during' where id = 1")
with concurrent.futures.ThreadPoolExecutor() as pool:
    definition = pool.submit(refused, connect(port + 2), "create table never (id int)")
    reads = [pool.submit(refused, connect(port + 2), f"select sum(amount) from money{shard}") for shard in (1, 2)]
    time.sleep(3.5)
    assert refused(db, "update item set size = 0") == "08006", "a commit over two shards is refused before it prepares"
    assert definition.result() in ("08006", "08007") and {read.result() for read in reads} <= {None, "08006"}
command("meta", "rebuild", backup, status=1, says="Stop the quick start first")

pids = [int(pathlib.Path(data, "run/supervisor.pid").read_text())] + [process["pid"] for process in running]
for pid in pids:
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)
eventually("all processes are gone", lambda: all(map(is_gone, pids)))
writers.stop()
command("meta", "rebuild", backup, status=1, says="still has a log")
for number in (1, 2, 3):
    shutil.rmtree(f"{data}/meta-{number}")
command("meta", "rebuild", backup, status=1, says="Replication slot lost is dropped")
print(command("meta", "rebuild", backup, "--accept-loss", says="doubt"))
command("quickstart", "--detach")

db = connect(port)
writers.check(db)
assert db.execute("select name, size, count(*) from item group by 1, 2 order by 1").fetchall() == [
    ("during", 7, 1),
    ("new", 8, 3000),
    ("old", 7, 99),
]
assert refused(db, "select from dropped") == "42P01" and refused(connect(port, "late", "late"), "select 1") is None
db.execute("insert into item (name) select 'after' from generate_series(1, 3000); create table after (id int)")
command("log", "blame", "table", "item", says="size")
command("log", "verify")
wait_for_status(kunlog, data, 0)
