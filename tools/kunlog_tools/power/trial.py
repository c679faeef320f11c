"""What the scenarios are made of."""

import random
import threading
import time
from collections.abc import Callable
from pathlib import Path

import psycopg

from kunlog_tools.power.cluster import Cluster
from kunlog_tools.power.disk import Disk
from kunlog_tools.power.ledger import SCHEMA, WRITE_TO_BOTH_SHARDS, Fact, Ledger
from kunlog_tools.power.load import USUAL_LOAD, Step, churn, copy_notes
from kunlog_tools.power.waiting import PATIENCE_SECONDS, CommandFailure, Connection, require, wait_until


class Trial:
    """A cluster on its disk, and the clients that write to it until the next cut."""

    def __init__(self, program: str, folder: Path, kind: str, port: int, chance: random.Random) -> None:
        (folder / "log").mkdir(parents=True)
        self.chance = chance
        self.disk = Disk(folder, kind)
        self.cluster = Cluster(program, self.disk.path / "data", folder / "log", port)
        self.ledger = Ledger()
        self.clients: list[threading.Thread] = []
        self.is_over = threading.Event()
        self.wrong_answers: list[str] = []
        self.remarks: list[str] = []
        self.repairs = 0

    def close(self) -> None:
        self.cluster.kill()
        self.end_load()
        self.disk.unmount()

    def set_up(self) -> None:
        """Starts the cluster and creates the tables, unless it runs already."""
        if self.cluster.supervisor:
            return
        self.cluster.start()
        self.cluster.await_answer("SELECT 1")
        with self.cluster.connect() as connection:
            for statement in SCHEMA:
                connection.execute(statement)
            copy_notes(connection, self.ledger, 20_000)

    def repeat(self, step: Step) -> threading.Event:
        """Starts a client. The event is set whenever its step has succeeded."""
        chance, has_succeeded = random.Random(self.chance.random()), threading.Event()

        def work() -> None:
            while not self.is_over.wait(0.05):
                try:
                    with self.cluster.connect() as connection:
                        while not self.is_over.wait(0.005):
                            step(connection, self.ledger, chance)
                            has_succeeded.set()
                except psycopg.IntegrityError as error:
                    self.wrong_answers.append(str(error))
                except (psycopg.Error, CommandFailure):
                    pass

        self.clients.append(threading.Thread(target=work, daemon=True))
        self.clients[-1].start()
        return has_succeeded

    def begin_load(self) -> None:
        self.set_up()
        for event in [self.repeat(step) for step in USUAL_LOAD]:
            require(event.wait(PATIENCE_SECONDS), "a client makes no progress")

    def end_load(self) -> None:
        self.is_over.set()
        while self.clients:
            self.clients.pop().join()
        self.is_over.clear()

    def pause(self, at_most: float) -> None:
        time.sleep(self.chance.uniform(0, at_most))

    def cut(self) -> None:
        is_torn = self.chance.random() < 0.6
        if is_torn:
            self.cluster.freeze()
            self.disk.write_back_parts(self.chance)
        self.disk.cut(flushes_journal=is_torn)
        self.close()
        self.disk.mount()
        self.remarks.append("torn cut" if is_torn else "sudden cut")

    def restart(self) -> None:
        began = time.monotonic()
        self.cluster.start()
        self.cluster.await_answer(WRITE_TO_BOTH_SHARDS)
        self.remarks.append(f"writes after {time.monotonic() - began:.1f} s")

    def check_rows_once(self) -> bool:
        self.check_rows()
        return True

    def check_rows(self) -> None:
        require(not self.wrong_answers, f"clients were told: {self.wrong_answers[:3]}")
        with self.cluster.connect() as connection:
            self.ledger.check(connection)

    def await_rest(self) -> None:
        wait_until(lambda: self.cluster.run("cluster", "status"), "a healthy cluster")
        for kind in "migrations", "schema_changes":
            wait_until(lambda: not self.cluster.report("migration", "list", "--open")[kind], f"the end of {kind}")  # noqa: B023

    def check(self) -> None:
        self.await_rest()
        self.check_rows()
        wait_until(lambda: self.cluster.run("shard", "verify"), "replicas that agree")
        repairs = self.cluster.run("log", "show", "--kind", "NoteRecorded")
        require(repairs.count("verification") == self.repairs, f"replicas differed: {repairs}")
        self.cluster.run("log", "verify")
        self.remarks.append(f"{len(self.ledger.acknowledged)} commits")

    def cut_and_check(self) -> None:
        self.cut()
        self.restart()
        self.check()

    def cut_during(self, step: Step) -> None:
        """Repeats an operation, and cuts right after its success or anywhere in its next two runs."""
        began = time.monotonic()
        require(self.repeat(step).wait(PATIENCE_SECONDS), "the operation never succeeds")
        if self.chance.random() < 0.75:
            self.pause(2 * (time.monotonic() - began))
        self.cut_and_check()

    def cut_while_alternating(self, observe: Callable[[Connection], object], actions: dict[object, str]) -> None:
        """Each action, which is SQL or a command of `kunlog`, makes `observe` return its key."""
        self.begin_load()
        with self.cluster.connect() as connection:
            fact = self.ledger.facts["the state of notes"] = Fact(observe, {observe(connection)})

        def alternate(connection: Connection, ledger: Ledger, chance: random.Random) -> None:
            present = observe(connection)
            wanted, action = next(pair for pair in actions.items() if pair[0] != present)
            with fact.becoming(wanted):
                if action.startswith("kunlog "):
                    self.cluster.run(*action.split()[1:], abandon=self.is_over)
                else:
                    connection.execute(action)

        self.cut_during(alternate)
        del self.ledger.facts["the state of notes"]

    def await_file(self, pattern: str) -> None:
        wait_until(lambda: any(self.cluster.data.glob(pattern)), f"a file {pattern}", pause=0.005)

    def compact_log(self, replica: str) -> None:
        """Writes until the replica has a new snapshot, and rests until it drops what is now the end of its log."""
        files = self.cluster.data / replica / "log"
        segment, snapshots = max(files.glob("log/*.log")), set(files.glob("snapshots/*.description"))
        self.repeat(churn)
        wait_until(lambda: set(files.glob("snapshots/*.description")) - snapshots, "a snapshot")
        self.end_load()
        wait_until(lambda: not segment.exists(), "a compaction of the log", pause=0.002)
