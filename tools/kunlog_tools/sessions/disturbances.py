"""What happens to the cluster while sessions work: processes are killed or paused, links are cut, tables move, split and merge."""

from __future__ import annotations

import contextlib
import os
import random
import signal
import subprocess
from collections.abc import Callable
from dataclasses import dataclass, field

from .cluster import Cluster, Failure, Process
from .guards import NAMES
from .machines import PARTITION_KINDS, Machines, Partition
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
    partition: float = 0


@dataclass(frozen=True, slots=True)
class Outages:
    """What pauses and partitions are like."""

    # The shortest and the longest.
    seconds: tuple[float, float] = (0.5, 5)
    # None: any.
    paused_role: str | None = None
    partition_kinds: tuple[str, ...] = PARTITION_KINDS


@dataclass(frozen=True, slots=True)
class Outage:
    """A pause or a partition that is under way."""

    until: float
    end: Callable[[], None]
    end_text: str
    # None for a partition.
    paused: Process | None = None


@dataclass(slots=True)
class Disturbances:
    cluster: Cluster
    chance: random.Random
    intervals: Intervals
    outages: Outages
    events: list[Event] = field(default_factory=list)
    _last: dict[str, float] = field(default_factory=dict)
    _places: dict[str, int] = field(default_factory=places)
    # One at a time, so that each group keeps a majority.
    outage: Outage | None = None
    # The commands that split or merge a table, while they run, and the tables that they have split.
    _reshaping: dict[str, subprocess.Popen[str]] = field(default_factory=dict)
    _split: set[str] = field(default_factory=set)

    @property
    def moves_rows(self) -> bool:
        return self.intervals.move > 0 or self.intervals.split > 0

    def act(self, now: float) -> None:
        self.resume_if_due(now)
        is_partitioned = self.outage is not None and self.outage.paused is None
        if not is_partitioned and self._is_due("kill", self.intervals.kill, now) and (victim := self._victim(now)):
            self._signal(victim.loops()[:1], signal.SIGKILL)
            self.events.append(Event(now, f"kill -9 {victim}", is_kill=True))
        if self._is_due("partition", self.intervals.partition, now) and not self.outage:
            self._partition(now)
        if self._is_due("pause", self.intervals.pause, now) and not self.outage:
            self._pause(now)
        if self._is_due("move", self.intervals.move, now):
            self._move(now)
        if self._is_due("split", self.intervals.split, now):
            self._reshape(now)

    def end(self) -> None:
        """Ends the commands that still run, and the outage."""
        self.resume(0)
        for command in self._reshaping.values():
            command.kill()
            command.communicate()

    def resume(self, now: float) -> None:
        """Ends the outage."""
        if self.outage:
            self.outage.end()
            self.events.append(Event(now, self.outage.end_text))
            self.outage = None

    def resume_if_due(self, now: float) -> None:
        if self.outage and now >= self.outage.until:
            self.resume(now)

    def _pause(self, now: float) -> None:
        if not (victim := self._victim(now, self.outages.paused_role)):
            return
        pids, text = victim.loops(), str(victim)
        if len(pids) > 1 and self.chance.random() < 0.3:
            pids, text = [self.chance.choice(pids)], f"one loop of {victim}"
        self._signal(pids, signal.SIGSTOP)
        until = now + self.chance.uniform(*self.outages.seconds)
        self.outage = Outage(until, lambda: self._signal(pids, signal.SIGCONT), f"{victim.name} goes on", victim)
        self.events.append(Event(now, f"pause {text}"))

    def _partition(self, now: float) -> None:
        machines = self.cluster
        assert isinstance(machines, Machines)
        partition = Partition.random(self.chance.choice(self.outages.partition_kinds), self.chance)
        machines.cut(partition)
        self.outage = Outage(now + self.chance.uniform(*self.outages.seconds), lambda: machines.heal(partition), "all links are up")
        self.events.append(Event(now, partition.text))

    def _is_due(self, kind: str, interval: float, now: float) -> bool:
        if interval <= 0 or now - self._last.get(kind, 0) < interval:
            return False
        self._last[kind] = now
        return True

    def _victim(self, now: float, role: str | None = None) -> Process | None:
        away = {self.outage.paused.name} if self.outage and self.outage.paused else set[str]()
        try:
            return self.cluster.victim(self.chance, away, role)
        except Failure as failure:
            # A command may meet what was killed last.
            self.events.append(Event(now, f"no victim: {str(failure).splitlines()[0]}"))
            return None

    @staticmethod
    def _signal(pids: list[int], number: signal.Signals) -> None:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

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
