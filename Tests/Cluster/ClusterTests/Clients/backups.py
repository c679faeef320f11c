"""Backups beside writers, restores to a moment, and a shard that loses its quorum: backups.py KUNLOG DATA PORT"""

import contextlib
import datetime
import json
import os
import pathlib
import re
import shutil
import sys
import urllib.request

from operating import TOTAL, Writers, allow_end, connect, eventually, is_transient, run, wait_for_status

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
folder = pathlib.Path(data, "backups")
HERE, CLUSTER = ("--folder", folder), ("--data", data)
# Ports.swift keeps these free for a second cluster.
PORTS = ("--postgres-port", port + 20, "--node-port", port + 30)
os.environ["PGPASSWORD"] = "abc"


@contextlib.contextmanager
def restored(*options):
    place = f"{data}/restored"
    run(kunlog, "backup", "restore", "--into", place, *PORTS, *options)
    try:
        run(kunlog, "quickstart", "--data", place, "--detach", "--compute-loops", 2)
        with connect(port + 20) as copy:
            yield copy
        run(kunlog, "log", "verify", "--data", place)
        assert "no page checksums" not in run(kunlog, "shard", "verify", "--data", place)
        run(kunlog, "backup", "create", *HERE, "--data", place, status=1, says="another cluster")
    finally:
        run(kunlog, "quickstart", "stop", "--data", place)
    events = pathlib.Path(place, "log/supervisor.log").read_text()
    assert " ended (" not in events, events
    shutil.rmtree(place)


def damage_after(when):
    """The next step may have a note about a clock, so its damage gives a warning."""
    before = set(folder.glob("*.zst"))
    db.execute("create table afterwards (id int)")
    run(kunlog, "backup", "archive", *HERE, *CLUSTER)
    files = {file: file.read_bytes() for file in set(folder.glob("*.zst")) - before}
    for file in files:
        file.write_bytes(b"damaged")
    run(kunlog, "backup", "restore", *HERE, *when, "--into", f"{data}/warned", *PORTS, says="may record that a clock was wrong")
    shutil.rmtree(f"{data}/warned")
    for file, whole in files.items():
        file.write_bytes(whole)


def mistake():
    writers = Writers(lambda: connect(port), 16)
    writers.go_on()
    run(kunlog, "backup", "create", *HERE, *CLUSTER, says="2 shards")
    assert backup_age("backup_archive") == float("inf")
    dump = run("pg_dump", "-h", "127.0.0.1", "-p", port, "-U", "abc", "-a", "-t", "money*", "postgres")
    assert sum(int(line.split("\t")[1]) for line in dump.splitlines() if "\t" in line) == TOTAL
    run(kunlog, "shard", "add", "--replicas", 1, *CLUSTER)
    run(kunlog, "table", "move", "money2", "--to", 3, *CLUSTER)
    run(kunlog, "backup", "archive", *HERE, *CLUSTER)
    assert backup_age("backup_archive", "storage-3-1") < float("inf"), "the new shard took its first step for a base"
    db.execute("create table later (id serial primary key) partition by range (id)")
    db.execute("create table later1 partition of later for values from (0) to (1000000); insert into later default values")
    writers.go_on()
    moment = datetime.datetime.now(datetime.UTC)
    writers.go_on()
    assert all(is_transient(state) for _, state, _ in writers.errors), writers.errors
    db.execute("drop table ledger")
    writers.stop()
    when = ("--time", moment.strftime("%Y-%m-%dT%H:%M:%S.%fZ"))
    run(kunlog, "backup", "restore", *HERE, "--into", f"{data}/early", *when, status=1, says="run 'kunlog backup archive' first")
    run(kunlog, "backup", "archive", *HERE, *CLUSTER)
    with restored(*HERE, *when) as copy:
        count = writers.check(copy, moment.timestamp())
        print(f"restored {count} of {len(writers.acknowledged)} acknowledged rows")
        assert count < len(writers.acknowledged)
        assert copy.execute("insert into later default values returning id").fetchone()[0] > 1
    damage_after(when)
    one = (kunlog, "backup", "restore", *HERE, *when, "--into", f"{data}/one", *PORTS)
    one += ("--to", f"postgresql://abc@127.0.0.1:{port}/postgres", "--table")
    run(*one, "legder", status=1, says="ledger")
    run(*one, "later", status=1, says="overwrites nothing")
    run(*one, "ledger")
    assert db.execute("select count(*) from ledger").fetchone()[0] == count
    run(*one, "later", "--schema", "It's *")
    assert db.execute("""insert into "It's *".later default values returning id""").fetchone()[0] > 1
    assert db.execute("""select count(*) from "It's *".later""").fetchone() == (2,) and not list(pathlib.Path(data).glob("one*"))


def damage():
    run(kunlog, "backup", "restore", *HERE, "--into", data, status=1, says="overwrites nothing")
    for file in (max(folder.glob("*.zst"), key=os.path.getsize), sorted(folder.glob("*.step"))[1]):
        whole = file.read_bytes()
        file.write_bytes(whole[:200] + bytes([whole[200] ^ 4]) + whole[201:])
        run(kunlog, "backup", "verify", *HERE, status=1, says=f"{file.name} is damaged")
        file.unlink()
        run(kunlog, "backup", "restore", *HERE, "--into", f"{data}/none", status=1, says=f"{file.name} is missing")
        assert not list(pathlib.Path(data).glob("none*"))
        file.write_bytes(whole)
    run(kunlog, "backup", "verify", *HERE, says="whole")


def commands():
    file = pathlib.Path(data, "backup.toml")
    file.write_text(
        f'data = "{data}"\nput-command = "cp %p {folder}/%f"\nget-command = "cp {folder}/%f %p"\n'
        f'list-command = "ls -l {folder}"\ndelete-command = "rm {folder}/%f"\n'
    )
    run(
        kunlog,
        "backup",
        "create",
        "--config",
        file,
        "--put-command",
        "cp %p /dev/full 2> /dev/null # %f",
        status=1,
        says="--put-command has failed",
    )
    run(kunlog, "backup", "create", "--config", file, "--keep", 1, "--max-rate", 50, says="1 older backups are deleted")
    db.execute("insert into later values (7)")
    index = json.loads(run(kunlog, "cluster", "status", "--json", *CLUSTER))["metadata_index"]
    db.execute("drop table later")
    run(kunlog, "backup", "archive", "--config", file)
    assert len(json.loads(run(kunlog, "backup", "list", "--config", file, "--json"))) == 1
    with restored("--config", file, "--index", index) as copy:
        assert copy.execute("select max(id) from later").fetchone()[0] == 7


def backup_age(kind="backup", name="storage-1-1"):
    processes = json.loads(pathlib.Path(data, "cluster.json").read_text())["processes"]
    metrics_port = next(process["metrics_port"] for process in processes if process["name"] == name)
    with urllib.request.urlopen(f"http://127.0.0.1:{metrics_port}/metrics") as answer:
        return float(re.search(rf"^kunlog_storage_{kind}_age_seconds\S* (\S+)", answer.read().decode(), re.MULTILINE)[1])


def encryption():
    place, key = pathlib.Path(data, "encrypted"), pathlib.Path(data, "backup.key")
    key.write_text(os.urandom(32).hex())
    options = ("--folder", place, "--key-file", key)
    db.execute("create table salaries (note text); insert into salaries values ('in the snapshot')")
    run(kunlog, "backup", "create", *options, *CLUSTER)
    db.execute("insert into salaries values ('in the archive')")
    moment = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    db.execute("delete from salaries")
    run(kunlog, "backup", "archive", *options, *CLUSTER)
    for file in place.iterdir():
        content = file.read_bytes()
        assert content.startswith(b"kunlog encrypted") and not re.search(b"salaries|in the |sha256", content), file
    with restored(*options, "--time", moment) as copy:
        assert copy.execute("select * from salaries order by 1").fetchall() == [("in the archive",), ("in the snapshot",)]
    restore = (kunlog, "backup", "restore", *options, "--into", f"{data}/none")
    file = max(place.iterdir(), key=os.path.getsize)
    whole = file.read_bytes()
    file.write_bytes(whole[:200] + bytes([whole[200] ^ 4]) + whole[201:])
    run(*restore, status=1, says=f"{file.name} is damaged or was changed")
    key.write_text(os.urandom(32).hex())
    run(*restore, status=1, says="Wrong key")
    run(kunlog, "backup", "create", "--folder", place, *CLUSTER, status=1, says="Pass their key")


def lost_quorum():
    count = db.execute("select count(*) from ledger").fetchone()
    run(kunlog, "storage", "recover", "--data", f"{data}/storage-1-1", "--yes", status=1, says="in use")
    run(kunlog, "quickstart", "stop", *CLUSTER)
    for name in ("storage-1-2", "storage-1-3"):
        shutil.rmtree(f"{data}/{name}")
        allow_end(data, name, "exited with 1")
    run(kunlog, "quickstart", "--detach", *CLUSTER)
    wait_for_status(kunlog, data, 3, says="Shard 1 has no leader")
    run(kunlog, "quickstart", "stop", *CLUSTER)
    run(kunlog, "storage", "recover", "--data", f"{data}/storage-1-1", "--yes", says="What may be lost")
    run(kunlog, "quickstart", "--detach", *CLUSTER)
    run(kunlog, "access", "password", "abc", *CLUSTER, input="sécret\n")
    eventually("the recovery is recorded", lambda: "QuorumRecovered" in run(kunlog, "log", "show", *CLUSTER))
    assert connect(port, password="sécret").execute("select count(*) from ledger").fetchone() == count
    run(kunlog, "storage", "add", "--shard", 1, *CLUSTER, says="its replicas are storage-1-1, storage-1-4")
    run(kunlog, "backup", "archive", *HERE, *CLUSTER, status=1, says="Create a new backup")


db = connect(port)
assert backup_age() == float("inf")
for part in (mistake, damage, commands, encryption, lost_quorum):
    part()
assert backup_age() < float("inf"), "the node forgot the backup when it restarted"
