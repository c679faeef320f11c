"""When the power is cut."""

import os
import random
import shutil
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress

from kunlog_tools.power.cluster import Cluster
from kunlog_tools.power.ledger import Ledger, whole_commits
from kunlog_tools.power.load import churn
from kunlog_tools.power.trial import Trial
from kunlog_tools.power.waiting import Connection, require, value, wait_until

SCENARIOS: dict[str, Callable[[Trial], None]] = {}


def scenario(function: Callable[[Trial], None]) -> Callable[[Trial], None]:
    SCENARIOS[function.__name__.replace("_", "-")] = function
    return function


@scenario
def disk(trial: Trial) -> None:
    """Tests this program: a cut keeps a file that was synced, and loses writes that were not."""
    trial.set_up()
    old, new = bytes([1]) * (1 << 20), bytes([2]) * (1 << 20)
    synced, overwritten, created = (trial.disk.path / name for name in ("synced", "overwritten", "created"))
    trial.cluster.stop()
    for path in synced, overwritten:
        path.write_bytes(old)
    trial.disk.sync()
    with overwritten.open("r+b") as file:
        file.write(new)
    created.write_bytes(new)
    trial.disk.cut(flushes_journal=False)
    trial.disk.unmount()
    trial.disk.mount()
    require(synced.read_bytes() == old, "a synced file is lost")
    require(overwritten.read_bytes() == old and not (created.exists() and created.read_bytes() == new), "a cut loses nothing")
    trial.restart()


@scenario
def first_start(trial: Trial) -> None:
    """While a new cluster starts, or right after its first commits."""
    trial.cluster.kill()
    trial.disk.unmount()
    trial.disk.mount()
    shutil.rmtree(trial.cluster.data, ignore_errors=True)
    trial.disk.sync()
    trial.ledger, trial.repairs = Ledger(), 0
    if trial.chance.random() < 0.75:
        trial.cluster.start()
        files = ["cluster.json", "meta-1/*/log", "storage-1-1/log/log/*.log", "storage-2-3/tablets/*"]
        trial.await_file(trial.chance.choice(files))
        trial.pause(0.3)
        trial.cut()
    trial.set_up()
    trial.cut_and_check()


@scenario
def load(trial: Trial) -> None:
    """During transfers over two shards, inserts, COPY, CREATE, TRUNCATE and DROP. All others have this load too."""
    trial.begin_load()
    trial.pause(3)
    trial.cut_and_check()


@scenario
def recovery(trial: Trial) -> None:
    """Twice more while the cluster recovers."""
    trial.begin_load()
    trial.cut()
    for _ in range(2):
        node = trial.chance.choice(sorted(trial.cluster.data.glob("storage-*"))).name
        before = trial.cluster.log_bytes(node)
        trial.cluster.start()
        wait_until(lambda: trial.cluster.log_bytes(node) > before, "a recovery", pause=0.005)  # noqa: B023
        trial.pause(trial.chance.choice([0.05, 0.5, 2]))
        trial.cut()
    trial.restart()
    trial.check()


@scenario
def lost_leaders(trial: Trial) -> None:
    """The leaders do not come back at first, so the followers must have every commit."""
    trial.begin_load()
    status = trial.cluster.report("cluster", "status")
    trial.cut()
    with ExitStack() as held:
        for node in status["nodes"]:
            if node.get("group_role") == "leader":
                held.enter_context(trial.cluster.holding_down(node["name"]))
        trial.restart()
        trial.check_rows()
    trial.check()


@scenario
def stop(trial: Trial) -> None:
    """Right after an orderly stop, which ends with a checkpoint. Sometimes a kill -9 comes before."""
    trial.begin_load()
    if trial.chance.random() < 0.5:
        trial.cluster.kill()
        trial.end_load()
        trial.restart()
    trial.cluster.stop()
    trial.cut_and_check()


@scenario
def move(trial: Trial) -> None:
    """While a table moves."""

    def shards(_: Connection) -> object:
        tables = trial.cluster.report("table", "list")["tables"]
        return next(tuple(table["shards"]) for table in tables if table["name"].endswith("notes"))

    trial.cut_while_alternating(shards, {(n,): f"kunlog table move notes --to {n}" for n in (1, 2)})


@scenario
def split(trial: Trial) -> None:
    """While a table is split or merged."""
    trial.cut_while_alternating(
        lambda reader: value(reader, "SELECT count(*) FROM kunlog.pieces"),
        {4: "kunlog table split notes --into 4 --spread", 0: "kunlog table merge notes"},
    )


@scenario
def index(trial: Trial) -> None:
    """During CREATE INDEX and DROP INDEX."""
    trial.cut_while_alternating(
        lambda reader: value(reader, "SELECT count(*) FROM pg_class WHERE relname = 'notes_body'"),
        {1: "CREATE INDEX notes_body ON notes (body)", 0: "DROP INDEX notes_body"},
    )


@scenario
def rewrite(trial: Trial) -> None:
    """While ALTER TABLE rewrites the rows."""
    trial.cut_while_alternating(
        lambda reader: value(reader, "SELECT pg_typeof(size)::text FROM notes LIMIT 1"),
        {name: f"ALTER TABLE notes ALTER size TYPE {name}" for name in ("numeric", "integer")},
    )


@scenario
def vacuum(trial: Trial) -> None:
    """While VACUUM FULL replaces a tablet's file."""
    trial.begin_load()
    trial.cut_during(lambda *_: trial.cluster.execute("VACUUM FULL notes"))


@scenario
def backup(trial: Trial) -> None:
    """During backups onto the same disk, and again right after a restore. The copy has all that came before the last success."""
    trial.begin_load()
    folder, original = trial.disk.path / "backups", trial.cluster
    covered: list[set[int]] = []

    def back_up(connection: Connection, ledger: Ledger, chance: random.Random) -> None:
        before = set(ledger.acknowledged)
        words = ["archive"] if covered and chance.random() < 0.5 else ["create", "--keep", "1"]
        original.run("backup", *words, "--folder", folder, abandon=trial.is_over)
        covered.append(before)

    trial.cut_during(back_up)
    original.run("backup", "verify", "--folder", folder)
    original.stop()
    trial.cluster = Cluster(original.program, trial.disk.path / "restored", original.logs, original.port)
    original.run("backup", "restore", "--folder", folder, "--into", trial.cluster.data, *original.ports)
    trial.cut()
    trial.restart()
    with trial.cluster.connect() as connection:
        restored = whole_commits(connection)
    require(covered[-1] <= restored, f"the copy lacks {len(covered[-1] - restored)} commits")
    require(restored <= trial.ledger.acknowledged, "the copy has commits that the original lacks")
    trial.cluster.stop()
    shutil.rmtree(trial.cluster.data)
    trial.cluster = original
    # Replicas keep their logs for an hour after a backup, and later scenarios wait for a compaction.
    for holds in original.data.glob("storage-*/backup-holds"):
        holds.unlink()
    trial.restart()


@scenario
def snapshot(trial: Trial) -> None:
    """While replicas take a checkpoint, or have just taken it."""
    trial.begin_load()
    trial.repeat(churn)
    trial.await_file("storage-1-*/tablets/MANIFEST.new")
    trial.pause(trial.chance.choice([0, 0.1, 1.5]))
    trial.cut_and_check()


@scenario
def compaction(trial: Trial) -> None:
    """While replicas drop the segments of their logs, or write into those that they use again."""
    trial.set_up()
    trial.compact_log("storage-1-1")
    trial.cut_and_check()
    trial.begin_load()
    trial.repeat(churn)
    trial.await_file(f"storage-1-1/log/log/{int(max(trial.cluster.data.glob('storage-1-1/log/log/*.log')).stem) + 1:010}.log")
    trial.pause(0.5)
    trial.cut_and_check()


@scenario
def catch_up(trial: Trial) -> None:
    """While a replica that was down for long fetches tablets."""
    trial.set_up()
    trial.await_rest()
    late, other = trial.cluster.replicas(1, "follower")
    trial.cluster.kill_node(late)
    with trial.cluster.holding_down(late):
        # A leader would keep its log for the late replica; a follower does not.
        shutil.rmtree(trial.cluster.data / late / "tablets/restoring", ignore_errors=True)
        trial.compact_log(other)
        trial.cluster.run("shard", "transfer", 1, "--to", other)
        trial.begin_load()
    trial.await_file(f"{late}/tablets/restoring")
    trial.pause(0.3)
    trial.cut_and_check()


@scenario
def volume(trial: Trial) -> None:
    """Only the disk goes away, as a network volume can, and is mounted again without a reboot."""
    trial.begin_load()
    trial.disk.sync()
    # Long enough for a replica to note how far its tablets are.
    time.sleep(7)
    trial.cut()
    trial.restart()
    trial.check()


@scenario
def flipped_bits(trial: Trial) -> None:
    """No cut: bits flip in one replica's tablets under load. Clients get right rows or an error, and the replica is repaired."""
    trial.begin_load()
    trial.pause(3)
    node = trial.chance.choice(trial.cluster.replicas(1, trial.chance.choice(["leader", "follower"])))
    folder = trial.cluster.data / node / "tablets"
    for path in sorted([*folder.glob("tablets/*.sqlite"), *folder.glob("tablets/*-wal"), *folder.glob("journal/*")]):
        with suppress(FileNotFoundError), path.open("r+b") as file:
            if size := os.fstat(file.fileno()).st_size:
                place = trial.chance.randrange(size)
                byte = os.pread(file.fileno(), 1, place)
                os.pwrite(file.fileno(), bytes(each ^ 1 << trial.chance.randrange(8) for each in byte), place)
    trial.pause(3)
    trial.end_load()
    wait_until(trial.check_rows_once, "right rows")
    # The first run reads every page.
    wait_until(lambda: "rebuilt" not in trial.cluster.run("shard", "verify"), "a repair")
    trial.await_rest()
    trial.check_rows()
    trial.remarks.append(f"at {node}")
    # The notes of these repairs would fail the next scenario.
    trial.repairs = trial.cluster.run("log", "show", "--kind", "NoteRecorded").count("verification")
