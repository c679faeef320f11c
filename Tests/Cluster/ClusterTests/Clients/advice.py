"""Commands say what has happened, and advise what works: advice.py KUNLOG DATA PORT. Damages its quick start."""

import json
import shutil
import subprocess
import sys

from operating import allow_end, connect, eventually, run, wait_for_status

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
CLUSTER = ("--data", data)


def output(*words: str) -> str:
    """What a command prints on both streams, whatever its exit status. It must not crash."""
    done = subprocess.run(
        [kunlog, *words, *CLUSTER], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=200, check=False
    )
    assert done.returncode >= 0, done
    return done.stdout


def execute(*statements: str) -> None:
    with connect(port) as db:
        for statement in statements:
            db.execute(statement)


def rollbacks() -> None:
    execute("create table kept (id int primary key)", "begin", "drop table kept", "rollback")
    eventually("blame shows the abort", lambda: " abort" in output("log", "blame", "table", "kept"))
    execute("begin", "savepoint s", "create index on kept (id)", "rollback to s", "commit")
    run(kunlog, "log", "blame", "table", "kept", *CLUSTER, says="DefinitionsUndone")


def roles() -> None:
    changes = {
        "password 'second'": "login: new password",
        "password null": "login: password removed",
        "connection limit 3": ": now connection limit 3",
        "nologin": ": no longer login",
        "valid until '2031-02-03 04:05:06+00'": ") 2031-02-03T04:05:06.000Z",
        "valid until 'infinity'": ") infinity",
    }
    execute("create role bob login password 'first'", *(f"alter role bob {change}" for change in changes))
    for text in changes.values():
        run(kunlog, "log", "blame", "role", "bob", *CLUSTER, says=text)


def refused_move() -> None:
    execute(*(f"create table {name} (id int primary key) with (shard = 1, tablegroup = g)" for name in ("one", "other")))
    for options in ((), ("--dry-run",)):
        printed = run(kunlog, "table", "move", "one", "--to", 2, *options, *CLUSTER, status=1, says="rest of table group")
        assert not printed, printed
    run(kunlog, "table", "move", "--group", "g", "--to", 2, "--dry-run", *CLUSTER, says="would move public.other")


def backups() -> None:
    options = ("--folder", f"{data}/backups", *CLUSTER)
    run(kunlog, "backup", "create", *options)
    run(kunlog, "backup", "list", *options, says="indexes")
    run(kunlog, "backup", "verify", *options, says="whole")


def members_of_second_shard() -> list[str]:
    """The leader comes first."""
    members = json.loads(run(kunlog, "storage", "list", "--shard", 2, "--json", *CLUSTER))["members"]
    return [member["name"] for member in sorted(members, key=lambda member: not member["is_leader"])]


def rebuild() -> None:
    """The manager knows the leader from the first move, and must not ask it for the second."""
    execute(*(f"create table {name} (id int primary key) with (shard = 1)" for name in ("early", "late")))
    run(kunlog, "table", "move", "early", "--to", 2, *CLUSTER)
    leader = members_of_second_shard()[0]
    text = output("storage", "rebuild", leader)
    assert f"is in the place of {leader}" in text and "?" not in text, text
    run(kunlog, "table", "move", "late", "--to", 2, *CLUSTER)


def few_replicas() -> None:
    wait_for_status(kunlog, data, 0)
    for name, left in zip(sorted(members_of_second_shard())[1::-1], ("two replicas", "one replica"), strict=True):
        run(kunlog, "storage", "remove", name, *CLUSTER)
        wait_for_status(kunlog, data, 2, says=f"Shard 2 has only {left}")


def lost_majority() -> None:
    run(kunlog, "cluster", "failures", "--mark-after", 2, *CLUSTER)
    run(kunlog, "quickstart", "stop", *CLUSTER)
    for name in ("storage-1-2", "storage-1-3"):
        shutil.rmtree(f"{data}/{name}")
        allow_end(data, name, "exited with 1")
    run(kunlog, "quickstart", "--detach", *CLUSTER)
    eventually("a lost replica is marked", lambda: "storage-1-2 has failed" in output("cluster", "status"))
    text = wait_for_status(kunlog, data, 3, says="stop storage-1-1 and run: kunlog storage recover")
    assert "storage rebuild storage-1" not in text, text
    run(kunlog, "storage", "rebuild", "storage-1-2", *CLUSTER, status=1, says="kunlog storage recover")


for part in (rollbacks, roles, refused_move, backups, rebuild, few_replicas, lost_majority):
    part()
