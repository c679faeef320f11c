"""One client: runs programs over a connection and records what it was told."""

from __future__ import annotations

import contextlib
import random
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from .history import LOST, RESULT_LOST, Action, Level, Outcome, RollBackTo, Savepoint, Step, Style, Transaction
from .statements import answer, sql
from .wire import Connection, Lost, Result, Silent
from .workload import End, Program, Workload


def outcome_of(error: str | None) -> Outcome:
    """What became of a commit that was answered so."""
    if error in (None, RESULT_LOST):
        return Outcome.COMMITTED
    return Outcome.UNKNOWN if error in (LOST, "08007") else Outcome.REFUSED


@dataclass(frozen=True, slots=True)
class Server:
    """Where clients connect. A PostgreSQL server has no shards: every statement sees one moment of all."""

    # By name of the node, as libpq takes them.
    addresses: dict[str, str]
    is_sharded: bool
    # Until when each statement must have been answered, and a client without a server must have found one.
    seconds: float


class Settings(NamedTuple):
    timeout_milliseconds: int = 0
    default_level: Level = Level.READ_COMMITTED
    lock_timeout_milliseconds: int = 0


NO_SETTINGS = Settings()


class Client:
    """A connection to some node, made anew where it is lost."""

    def __init__(self, server: Server, chance: random.Random, clock: Callable[[], float], is_extended: bool) -> None:
        self.server, self.chance, self.clock, self.is_extended = server, chance, clock, is_extended
        self.connection: Connection | None = None
        self.node = ""
        self.settings = NO_SETTINGS
        # What was not answered in time.
        self.silences: list[str] = []

    def connect(self) -> None:
        """Tries nodes until one answers; a silence where none does in time."""
        end = time.monotonic() + self.server.seconds
        while self.connection is None:
            self.node = self.chance.choice(list(self.server.addresses))
            try:
                self.connection = Connection(self.server.addresses[self.node], 5)
            except (Lost, Silent) as error:
                if time.monotonic() > end:
                    self.silences.append(f"no node took a client for {self.server.seconds:.0f} s ({error})")
                    raise Lost from None
                time.sleep(0.05)
            self.settings = NO_SETTINGS

    def close(self) -> None:
        if self.connection is not None:
            self.connection.close()
            self.connection = None

    def execute(self, text: str, is_extended: bool = False) -> list[Result]:
        """Throws Lost where there is no whole answer; the connection is closed then."""
        if self.connection is None:
            raise Lost
        try:
            results = self.connection.execute(text, self.server.seconds, is_extended)
        except Silent:
            self.silences.append(f"{self.node} did not answer within {self.server.seconds:.0f} s: {text}")
            self.close()
            raise Lost from None
        except Lost:
            self.close()
            raise
        # 57P..: this node cannot serve, so the client takes another.
        if results and (results[-1].error or "").startswith("57P"):
            self.close()
        return results

    def step(self, action: Action) -> Step:
        """Runs one statement."""
        began = self.clock()
        try:
            result = self.execute(sql(action), self.is_extended)[-1]
        except Lost:
            return Step(action, began, self.clock(), error=LOST)
        if result.error:
            return Step(action, began, self.clock(), error=result.error, message=result.message)
        return Step(action, began, self.clock(), answer(action, result.count, result.rows))

    def use(self, settings: Settings) -> None:
        """Throws Lost where the session does not take them."""
        if settings == self.settings:
            return
        commands = (
            f"set default_transaction_isolation = '{settings.default_level.value}';"
            f" set lock_timeout = {settings.lock_timeout_milliseconds}; set statement_timeout = {settings.timeout_milliseconds}")
        if self.execute(commands)[-1].error:
            # The timeout of before may have ended it.
            self.close()
            raise Lost
        self.settings = settings

    def leave(self, text: str) -> None:
        if self.connection is not None:
            self.connection.leave(text, self.server.seconds)
            self.connection = None

    def command(self, text: str) -> tuple[str, str | None]:
        """The tag that a statement without rows was answered with, and its error."""
        try:
            result = self.execute(text, self.is_extended)[-1]
            return result.tag, result.error
        except Lost:
            return "", LOST


class ClientThread(threading.Thread):
    """Repeats `work` until the end of the round."""

    def __init__(self, client: Client, until: float) -> None:
        super().__init__(daemon=True)
        self.client, self.until = client, until
        # Those that belong to the history.
        self.transactions: list[Transaction] = []
        # A bug of the check; the main thread raises it.
        self.failure: BaseException | None = None

    def run(self) -> None:
        try:
            while self.client.clock() < self.until and not self.client.silences:
                with contextlib.suppress(Lost):
                    self.work()
        except BaseException as failure:  # pylint: disable=broad-except
            self.failure = failure
        finally:
            self.close()

    def work(self) -> None:
        raise NotImplementedError

    def close(self) -> None:
        self.client.close()

    def sleep(self, seconds: float) -> None:
        """Not beyond the end of the round."""
        time.sleep(max(0.0, min(seconds, self.until - self.client.clock())))


class Session(ClientThread):
    """Runs random programs."""

    def __init__(self, client: Client, workload: Workload, until: float) -> None:
        super().__init__(client, until)
        self.workload = workload

    def work(self) -> None:
        self.perform(self.workload.next())

    def perform(self, program: Program) -> None:
        self.client.connect()
        transaction = Transaction(
            f"{self.workload.session}.{len(self.transactions) + 1}", self.workload.session, self.client.node,
            program.style, program.level if program.style is Style.BLOCK else self.workload.default_level)
        self.client.use(Settings(program.timeout_milliseconds, self.workload.default_level))
        self.transactions.append(transaction)
        if program.style is Style.BLOCK:
            self._block(program, transaction)
        elif program.end is End.LEAVE:
            self._leave(program, transaction)
        elif program.style is Style.QUERY:
            self._query(program, transaction)
        else:
            self._autocommit(program, transaction)
        if transaction.outcome is Outcome.UNKNOWN:
            self.workload.give_up(program)

    def _autocommit(self, program: Program, transaction: Transaction) -> None:
        step = self.client.step(program.actions[0])
        transaction.steps.append(step)
        transaction.asked, transaction.told = step.began, step.ended
        transaction.outcome = outcome_of(step.error)

    def _leave(self, program: Program, transaction: Transaction) -> None:
        transaction.asked = self.client.clock()
        self.client.leave("; ".join(sql(action) for action in program.actions))
        transaction.told = self.client.clock()
        transaction.outcome = Outcome.UNKNOWN
        transaction.steps = [
            Step(action, transaction.asked, transaction.told, error=LOST) for action in program.actions]

    def _query(self, program: Program, transaction: Transaction) -> None:
        """All statements in one query: they commit together, after the last."""
        transaction.asked = self.client.clock()
        results: list[Result] = []
        error: str | None = None
        try:
            results = self.client.execute("; ".join(sql(action) for action in program.actions))
            error = results[-1].error
        except Lost:
            error = LOST
        transaction.told = self.client.clock()
        transaction.outcome = outcome_of(error)
        for number, action in enumerate(program.actions):
            step = Step(action, transaction.asked, transaction.told)
            if number < len(results) and results[number].error is None:
                step.answer = answer(action, results[number].count, results[number].rows)
            elif number == len(results) - 1:
                step.error, step.message = error, results[number].message
            elif error == LOST:
                step.error = error
            transaction.steps.append(step)

    def _block(self, program: Program, transaction: Transaction) -> None:
        transaction.outcome = Outcome.REFUSED
        transaction.asked = self.client.clock()
        error = self.client.command(f"begin isolation level {program.level.value}")[1]
        can_commit = error is None and self._statements(program, transaction)
        transaction.asked = self.client.clock()
        if program.end is End.LEAVE:
            self.client.close()
        elif can_commit and program.end is End.COMMIT:
            tag, transaction.error = self.client.command("commit")
            # PostgreSQL answers ROLLBACK to the COMMIT of a transaction that has failed.
            transaction.outcome = Outcome.REFUSED if tag == "ROLLBACK" else outcome_of(transaction.error)
        else:
            self.client.command("rollback")
        transaction.told = self.client.clock()

    def _statements(self, program: Program, transaction: Transaction) -> bool:
        """Whether the transaction can be committed. An error ends it, or undoes what came since the last savepoint."""
        savepoints: list[str] = []
        for action in program.actions:
            step = self.client.step(action)
            transaction.steps.append(step)
            if step.error is not None:
                # A failed ROLLBACK TO may have destroyed the later savepoints.
                if not savepoints or isinstance(action, RollBackTo) or self.client.connection is None:
                    return False
                undone = self.client.step(RollBackTo(savepoints[-1]))
                transaction.steps.append(undone)
                return undone.error is None
            if isinstance(action, Savepoint):
                savepoints.append(action.name)
            elif isinstance(action, RollBackTo):
                del savepoints[savepoints.index(action.name) + 1:]
        return True
