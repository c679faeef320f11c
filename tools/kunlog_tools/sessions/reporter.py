"""A client that runs reports: read-only REPEATABLE READ transactions that read every table several times, over seconds."""

from __future__ import annotations

import subprocess
from collections import Counter
from dataclasses import dataclass, field

from . import dumps
from .history import Level, Outcome, Step, Style, Transaction
from .session import Client, ClientThread
from .statements import answer
from .wire import Lost
from .workload import DOMAINS, Layout

# How often a report reads each table.
PASSES = 4
# No dump begins this close to the end of a round, which would have to wait for it.
DUMP_SECONDS = 3
# The moves whose tables are on the new shard.
MOVES = "select migration from kunlog.migrations where state in ('finishing', 'completed')"


@dataclass(frozen=True, slots=True)
class Survivor:
    """A report or a dump that got all its answers."""

    # From the end of the first pass to the start of the last.
    began: float
    ended: float
    # Whether a table changed its shard in that time.
    saw_move: bool


@dataclass(slots=True)
class Tally:
    """What became of the reports, or of the dumps, of all rounds."""

    survivors: list[Survivor] = field(default_factory=list)
    errors: Counter[str] = field(default_factory=Counter)

    def add(self, result: Survivor | str) -> None:
        if isinstance(result, Survivor):
            self.survivors.append(result)
        else:
            self.errors[result] += 1

    def summary(self, kills: list[float]) -> str:
        moved = sum(one.saw_move for one in self.survivors)
        killed = sum(any(one.began < kill < one.ended for kill in kills) for one in self.survivors)
        errors = ", ".join(f"{error} {count}" for error, count in sorted(self.errors.items()))
        return (
            f"{len(self.survivors)} completed, {moved} of them through a move, {killed} through a kill; failed: {errors or 'none'}")


class Reporter(ClientThread):
    """Its transactions belong to the history, so their answers are checked like all others."""

    def __init__(
        self, client: Client, until: float, layout: Layout, observer: Client | None, reports: Tally, dumps: Tally | None
    ) -> None:
        """`observer` asks for moves from outside of the report's snapshot; None: no table moves. `dumps` None: it makes none."""
        super().__init__(client, until)
        self.layout, self.observer, self.reports, self.dumps = layout, observer, reports, dumps
        if observer:
            observer.silences = client.silences

    def close(self) -> None:
        super().close()
        if self.observer:
            self.observer.close()

    def work(self) -> None:
        client = self.client
        client.connect()
        report = Transaction(
            f"report.{len(self.transactions) + 1}", self.layout.sessions + 1, client.node, Style.BLOCK, Level.REPEATABLE_READ)
        self.transactions.append(report)
        try:
            self.reports.add(client.command("begin isolation level repeatable read read only")[1] or self._read(report))
        except subprocess.TimeoutExpired:
            client.silences.append(f"pg_dump did not go on within {client.server.seconds:.0f} s")
        report.asked = client.clock()
        tag, report.error = client.command("commit")
        report.outcome = Outcome.COMMITTED if tag == "COMMIT" else Outcome.REFUSED
        report.told = client.clock()
        # ALTER TABLE gets its lock only between two reports.
        self.sleep(client.chance.uniform(1, 6))

    def _read(self, report: Transaction) -> Survivor | str:
        """Returns the error, if there is one."""
        chance = self.client.chance
        tables = chance.sample(list(DOMAINS), len(DOMAINS))
        # Such a report begins with one table, so that others move before they are first read. It makes no dump: pg_dump fails
        # if a column was dropped between its snapshot and its table lock.
        is_gradual = chance.random() < 0.5
        if error := self._scan(report, tables[:1] if is_gradual else tables):
            return error
        dump = None if is_gradual or self.client.clock() > self.until - DUMP_SECONDS else self._start_dump()
        try:
            result = self._repeat(report, tables, chance.uniform(0.5, 1.5))
            if dump and self.dumps and isinstance(result, Survivor):
                self.dumps.add(self._finish_dump(dump, report) or result)
            return result
        finally:
            if dump:
                dump.close()

    def _repeat(self, report: Transaction, tables: list[str], pause_seconds: float) -> Survivor | str:
        began, earlier = self.client.clock(), self._moves()
        for _ in range(PASSES - 1):
            self.sleep(pause_seconds)
            later, ended = self._moves(), self.client.clock()
            if error := self._scan(report, tables):
                return error
        return Survivor(began, ended, earlier is not None and later is not None and bool(later - earlier))

    def _scan(self, report: Transaction, tables: list[str]) -> str | None:
        for table in tables:
            step = self.client.step(self.layout.scan(table))
            report.steps.append(step)
            if step.error:
                return f"{step.error} ({step.message})" if step.message else step.error
        return None

    def _start_dump(self) -> dumps.Dump | None:
        """In the report's snapshot, on any compute node."""
        if self.dumps is None:
            return None
        client = self.client
        try:
            exported = client.execute("select pg_export_snapshot()")[-1]
        except Lost:
            return None
        if exported.error:
            self.dumps.add(f"{exported.error} ({exported.message})")
            return None
        address = client.chance.choice(list(client.server.addresses.values()))
        return dumps.Dump(address, str(exported.rows[0][0]), client.server.seconds)

    def _finish_dump(self, dump: dumps.Dump, report: Transaction) -> str | None:
        """Adds the dump's rows to the report, as one more pass. Returns the error, if there is one."""
        began = self.client.clock()
        try:
            text = dump.finish()
        except dumps.DumpFailed as failure:
            return f"({failure})"
        for table in DOMAINS:
            scan, rows = self.layout.scan(table), dumps.rows(text, table, self.layout.keys)
            report.steps.append(Step(scan, began, self.client.clock(), answer(scan, len(rows), rows), message="pg_dump"))
        return None

    def _moves(self) -> set[str] | None:
        """None: not known now."""
        if self.observer is None:
            return None
        try:
            self.observer.connect()
            result = self.observer.execute(MOVES)[-1]
        except Lost:
            return None
        return None if result.error else {str(row[0]) for row in result.rows}
