"""What happens to the cluster while sessions work: processes are killed or paused, links are cut, tables move, split and merge."""

from __future__ import annotations

import contextlib
import random
import signal
import subprocess
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from kunlog_tools.bench.common import Failure
from kunlog_tools.cluster import Cluster, send_signal

from .guards import NAMES
from .machines import PARTITION_KINDS, Machines, Partition
from .report import Event
from .statements import PARTITIONS
from .workload import DOMAINS

# How often each is the victim: much of what can go wrong with a transaction does so at a storage node.
ROLES = {"meta": 1, "storage": 2, "compute": 1}
# The meta nodes, the replicas of a shard and the compute nodes are groups of this size. Each can do without one node.
GROUP_SIZE = 3


@dataclass(frozen=True, slots=True)
class Victim:
    name: str
    pid: int
    is_leader: bool

    def __str__(self) -> str:
        return self.name + (" (leader)" if self.is_leader else "")

    def loops(self) -> list[int]:
        """Its own process id, then those of a compute node's further loops."""
        found = [self.pid]
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            for children in Path(f"/proc/{self.pid}/task").glob("*/children"):
                found += map(int, children.read_text().split())
        return found


def reason(failure: Failure) -> str:
    """The first line that the failed command has printed, which follows the line that names the command."""
    return str(failure).splitlines()[:2][-1].rpartition("Error: ")[2]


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
    paused: Victim | None = None


@dataclass(slots=True)
class Disturbances:
    cluster: Cluster
    chance: random.Random
    intervals: Intervals
    outages: Outages
    # None for a quick start.
    machines: Machines | None = None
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
            send_signal([victim.pid], signal.SIGKILL)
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
        send_signal(pids, signal.SIGSTOP)
        until = now + self.chance.uniform(*self.outages.seconds)
        self.outage = Outage(until, lambda: send_signal(pids, signal.SIGCONT), f"{victim.name} goes on", victim)
        self.events.append(Event(now, f"pause {text}"))

    def _partition(self, now: float) -> None:
        machines = self.machines
        assert machines
        partition = Partition.random(self.chance.choice(self.outages.partition_kinds), self.chance)
        machines.cut(partition)
        self.outage = Outage(now + self.chance.uniform(*self.outages.seconds), lambda: machines.heal(partition), "all links are up")
        self.events.append(Event(now, partition.text))

    def _is_due(self, kind: str, interval: float, now: float) -> bool:
        if interval <= 0 or now - self._last.get(kind, 0) < interval:
            return False
        self._last[kind] = now
        return True

    def _victim(self, now: float, role: str | None = None) -> Victim | None:
        """A node whose group is complete, so that it can do without the node."""
        role = role or self.chance.choices(list(ROLES), list(ROLES.values()))[0]
        try:
            shards = self.cluster.status()["shards"] if role == "storage" and self.chance.random() < 0.5 else []
            pids = (self.machines or self.cluster).pids()
        except Failure as failure:
            # A command may meet what was killed last.
            self.events.append(Event(now, f"no victim: {reason(failure)}"))
            return None
        if self.outage and self.outage.paused:
            pids.pop(self.outage.paused.name, None)
        leaders, sizes = {shard.get("leader") for shard in shards}, Counter(name.rpartition("-")[0] for name in pids)
        victims = [
            Victim(name, pid, name in leaders) for name, pid in pids.items()
            if name.startswith(role) and sizes[name.rpartition("-")[0]] == GROUP_SIZE]
        return self.chance.choice([one for one in victims if one.is_leader] or victims) if victims else None

    def _move(self, now: float) -> None:
        table = self.chance.choice(sorted(self._places))
        target = 3 - self._places[table]
        try:
            self.cluster.run("table", "move", table, "--to", str(target), "--no-wait")
        except Failure as failure:
            # Its last move may not have ended, or nobody leads at this moment.
            self.events.append(Event(now, f"no move of {table}: {reason(failure)}"))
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
            [self.cluster.program, "table", *how, "--data", self.cluster.data],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.events.append(Event(now, " ".join(how)))
