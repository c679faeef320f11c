"""What happens to the cluster while sessions work: processes are killed or stand still, tables move, split and merge."""

from __future__ import annotations

import contextlib
import os
import random
import signal
import subprocess
from dataclasses import dataclass, field

from .cluster import Cluster, Failure, Process
from .guards import NAMES
from .report import Event
from .statements import PARTITIONS
from .workload import DOMAINS


def places() -> dict[str, int]:
    """The shard of each table and partition at first."""
    result: dict[str, int] = {}
    for table, domain in DOMAINS.items():
        if domain is None:
            result |= {f"{table}_{number}": number % 2 + 1 for number in range(PARTITIONS)}
        else:
            result[table] = int(domain[-1])
    return result


@dataclass(frozen=True, slots=True)
class Intervals:
    """Seconds between two of a kind; 0: there are none."""

    kill: float = 0
    pause: float = 0
    move: float = 0
    split: float = 0


@dataclass(slots=True)
class Disturbances:
    cluster: Cluster
    chance: random.Random
    intervals: Intervals
    events: list[Event] = field(default_factory=list)
    _last: dict[str, float] = field(default_factory=dict)
    _places: dict[str, int] = field(default_factory=places)
    # Who stands still, and until when.
    _paused: tuple[Process, float] | None = None
    # The commands that split or merge a table, while they run, and the tables that they have split.
    _reshaping: dict[str, subprocess.Popen[str]] = field(default_factory=dict)
    _split: set[str] = field(default_factory=set)

    @property
    def moves_rows(self) -> bool:
        return self.intervals.move > 0 or self.intervals.split > 0

    def act(self, now: float) -> None:
        if self._paused and now >= self._paused[1]:
            self.resume(now)
        if self._is_due("kill", self.intervals.kill, now) and (victim := self._victim(now)):
            self._signal(victim, signal.SIGKILL)
            self.events.append(Event(now, f"kill -9 {victim}", is_kill=True))
        if self._is_due("pause", self.intervals.pause, now) and not self._paused and (victim := self._victim(now)):
            self._signal(victim, signal.SIGSTOP)
            self._paused = victim, now + self.chance.uniform(0.5, 5)
            self.events.append(Event(now, f"pause {victim}"))
        if self._is_due("move", self.intervals.move, now):
            self._move(now)
        if self._is_due("split", self.intervals.split, now):
            self._reshape(now)

    def end(self) -> None:
        """Ends the commands that still run."""
        for command in self._reshaping.values():
            command.kill()
            command.communicate()

    def resume(self, now: float) -> None:
        """Ends a pause."""
        if self._paused:
            self._signal(self._paused[0], signal.SIGCONT)
            self.events.append(Event(now, f"{self._paused[0].name} goes on"))
            self._paused = None

    def _is_due(self, kind: str, interval: float, now: float) -> bool:
        if interval <= 0 or now - self._last.get(kind, 0) < interval:
            return False
        self._last[kind] = now
        return True

    def _victim(self, now: float) -> Process | None:
        away = {self._paused[0].name} if self._paused else set[str]()
        try:
            return self.cluster.victim(self.chance, away)
        except Failure as failure:
            # A command may meet what was killed last.
            self.events.append(Event(now, f"no victim: {str(failure).splitlines()[0]}"))
            return None

    @staticmethod
    def _signal(process: Process, number: signal.Signals) -> None:
        if process.pid is not None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process.pid, number)

    def _move(self, now: float) -> None:
        table = self.chance.choice(sorted(self._places))
        target = 3 - self._places[table]
        try:
            self.cluster.run("table", "move", table, "--to", str(target), "--no-wait", "--data", self.cluster.data)
        except Failure as failure:
            # Its last move may not have ended, or nobody leads at this moment.
            self.events.append(Event(now, f"no move of {table}: {str(failure).splitlines()[0].rpartition('Error: ')[2]}"))
            return
        self._places[table] = target
        self.events.append(Event(now, f"move {table} to shard {target}"))

    def _reshape(self, now: float) -> None:
        for table, command in list(self._reshaping.items()):
            if command.poll() is not None:
                output, errors = self._reshaping.pop(table).communicate()
                if errors.strip():
                    self.events.append(Event(now, f"{table} stays: {errors.strip().splitlines()[0].rpartition('Error: ')[2]}"))
                if "is not split" in errors or "all rows" in output:
                    self._split.discard(table)
                elif "split into" in output:
                    self._split.add(table)
        table = self.chance.choice([*sorted(self._places), *NAMES])
        if table in self._reshaping:
            return
        how = ["merge", table] if table in self._split else ["split", table, "--into", str(self.chance.randint(2, 5)), "--spread"]
        self._reshaping[table] = subprocess.Popen(
            [self.cluster.kunlog, "table", *how, "--data", self.cluster.data],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.events.append(Event(now, " ".join(how)))
