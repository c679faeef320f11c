"""A cluster of the check's own, whose processes are killed."""

from __future__ import annotations

import abc
import contextlib
import json
import random
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

COMPUTE_NODES = 3
LOOPS = 2
# How often each is the victim: much of what can go wrong with a transaction does so at a storage node.
ROLES = {"meta": 1, "storage": 2, "compute": 1}


class Failure(Exception):
    """Something that the user has to know and can act on."""


@dataclass(frozen=True, slots=True)
class Process:
    role: str
    name: str
    pid: int | None
    is_leader: bool = False

    def __str__(self) -> str:
        return self.name + (" (leader)" if self.is_leader else "")

    @property
    def group(self) -> str:
        """Who can do without one of them: the meta nodes, the replicas of a shard, the compute nodes."""
        return self.name.rpartition("-")[0]

    def loops(self) -> list[int]:
        """Its own process id, then those of a compute node's further loops."""
        found = [self.pid] if self.pid else []
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            for children in Path(f"/proc/{self.pid}/task").glob("*/children"):
                found += map(int, children.read_text().split())
        return found


class Cluster(abc.ABC):
    def __init__(self, kunlog: str, data: str) -> None:
        self.kunlog, self.data = kunlog, data

    @property
    @abc.abstractmethod
    def addresses(self) -> dict[str, str]:
        """Of the compute nodes, as libpq takes them."""

    @abc.abstractmethod
    def start(self) -> None: ...

    @abc.abstractmethod
    def stop(self) -> None: ...

    @abc.abstractmethod
    def processes(self) -> list[Process]: ...

    def run(self, *arguments: str, program: Sequence[str] = ()) -> str:
        try:
            result = subprocess.run(
                [*(program or [self.kunlog]), *arguments], capture_output=True, text=True, timeout=120, check=False)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise Failure(f"kunlog {' '.join(arguments)}: {error}") from None
        if result.returncode != 0:
            raise Failure(f"kunlog {' '.join(arguments)}: {result.stderr.strip() or result.stdout.strip()}")
        return result.stdout

    def is_healthy(self) -> bool:
        try:
            status = json.loads(self.run("cluster", "status", "--data", self.data, "--json"))
        except Failure:
            return False
        return not status["outages"] and all(node["state"] == "up" for node in status["nodes"])

    def leaders(self) -> list[str]:
        """The storage nodes that lead a shard, as far as that is known now."""
        status = json.loads(self.run("cluster", "status", "--data", self.data, "--json"))
        return [shard["leader"] for shard in status["shards"] if shard.get("leader")]

    def victim(self, chance: random.Random, away: set[str], role: str | None = None) -> Process | None:
        """A process whose group can do without it; None: too many of its kind are away already.

        - away: names of processes that run but do not answer.
        """
        role = role or chance.choices(list(ROLES), list(ROLES.values()))[0]
        leaders = self.leaders() if role == "storage" and chance.random() < 0.5 else []
        processes = self.processes()
        weak = {process.group for process in processes if process.pid is None or process.name in away}
        victims = [one for one in processes if one.role == role and one.pid and one.group not in weak]
        victims = [one for one in victims if one.name in leaders] or victims
        if not victims:
            return None
        victim = chance.choice(victims)
        return replace(victim, is_leader=victim.name in leaders)


class QuickStart(Cluster):
    def __init__(self, kunlog: str, data: str, node_port: int, postgres_port: int, launcher: str | None = None) -> None:
        """`launcher`: a program that stands in for kunlog."""
        super().__init__(kunlog, data)
        self.node_port, self.postgres_port, self.launcher = node_port, postgres_port, launcher

    @property
    def addresses(self) -> dict[str, str]:
        return {
            f"compute-{number + 1}":
                f"host=127.0.0.1 port={self.postgres_port + number} user=abc password=abc dbname=postgres sslmode=disable"
            for number in range(COMPUTE_NODES)}

    def start(self) -> None:
        self.run(
            "quickstart", "--data", self.data, "--node-port", str(self.node_port), "--postgres-port",
            str(self.postgres_port), "--fresh", "--detach", "--compute-loops", str(LOOPS), program=[self.launcher or self.kunlog])

    def stop(self) -> None:
        self.run("quickstart", "stop", "--data", self.data)

    def processes(self) -> list[Process]:
        status = json.loads(self.run("quickstart", "status", "--data", self.data, "--json"))
        return [Process(one["role"], one["name"], one.get("pid")) for one in status["processes"]]
