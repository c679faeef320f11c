"""Counters that clients read, and write back raised by one. Only a lock keeps two clients from writing the same value."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

from .history import Fault, Outcome
from .session import Client, ClientThread, Settings, outcome_of
from .wire import Lost, Result

TABLES = tuple(
    statement for table in ("counter", "counter_locked")
    for statement in (f"drop table if exists {table}", f"create table {table} (key text primary key, n int not null)"))


@dataclass(frozen=True, slots=True)
class Lock:
    """How the clients of one counter exclude each other."""

    name: str
    table: str
    take: str
    # None: the lock is taken in a transaction block, and ends with it.
    release: str | None = None

    def key(self, round_number: int) -> str:
        return f"'{self.name} {round_number}'"

    def fill(self, round_number: int) -> str:
        return f"insert into {self.table} values ({self.key(round_number)}, 0) on conflict do nothing"

    def read(self, round_number: int) -> str:
        return f"select n from {self.table} where key = {self.key(round_number)}"


LOCKS = (
    Lock("pg_advisory_lock", "counter", "select pg_advisory_lock(1)", "select pg_advisory_unlock(1)"),
    Lock("pg_advisory_xact_lock", "counter", "select pg_advisory_xact_lock(2)"),
    Lock("LOCK TABLE", "counter_locked", "lock table counter_locked in exclusive mode"))


@dataclass(frozen=True, slots=True)
class Increment:
    """An attempt to commit `value`, from the grant of the lock to the answer."""

    value: int
    outcome: Outcome
    node: str
    began: float
    ended: float

    def __str__(self) -> str:
        return f"{self.node} from {self.began:.3f} to {self.ended:.3f}"


def check(name: str, increments: list[Increment], final: int, at: float) -> list[Fault]:
    """The first fault of one counter, which has gone from 0 to `final`."""
    writers: dict[int, Increment] = {}
    for one in sorted(increments, key=lambda one: one.ended):
        if one.outcome is Outcome.COMMITTED and (first := writers.setdefault(one.value, one)) is not one:
            return [Fault(f"two sessions raised the counter under {name} to {one.value}: {first}, and {one}", (), (), one.ended)]
    if final < max(writers, default=0):
        return [Fault(f"the counter under {name} is {final}, but {max(writers)} was committed", (), (), at)]
    possible = {one.value for one in increments if one.outcome is not Outcome.REFUSED}
    if unexplained := set(range(1, final + 1)) - possible:
        return [Fault(f"the counter under {name} reached {min(unexplained)}, but every such write was refused", (), (), at)]
    return []


def summary(commits: Counter[str]) -> str:
    return ", ".join(f"{commits[lock.name]} under {lock.name}" for lock in LOCKS)


class Incrementer(ClientThread):
    """Raises one counter again and again. After any error it connects anew, which releases its locks."""

    def __init__(self, client: Client, until: float, lock: Lock, round_number: int) -> None:
        super().__init__(client, until)
        self.lock, self.round_number = lock, round_number
        self.increments: list[Increment] = []

    def work(self) -> None:
        client, lock = self.client, self.lock
        self.sleep(client.chance.uniform(0.02, 0.1))
        client.connect()
        client.use(Settings(lock_timeout_milliseconds=10_000))
        if lock.release is None:
            self._require("begin")
        self._require(lock.take)
        began = client.clock()
        value = int(self._require(lock.read(self.round_number)).rows[0][0] or 0) + 1
        # A fault should find the lock held, and the row not yet locked.
        self.sleep(client.chance.uniform(0.05, 0.3))
        # A write in doubt may come late, and must not lower the counter then.
        write = f"update {lock.table} set n = greatest(n, {value}) where key = {lock.key(self.round_number)}"
        if lock.release is None:
            self._require(write)
        tag, error = client.command(write if lock.release else "commit")
        outcome = Outcome.REFUSED if tag == "ROLLBACK" else outcome_of(error)
        self.increments.append(Increment(value, outcome, client.node, began, client.clock()))
        if error:
            client.close()
        elif lock.release:
            self._require(lock.release)

    def _require(self, text: str) -> Result:
        result = self.client.execute(text)[-1]
        if result.error:
            self.client.close()
            raise Lost
        return result
