"""Starts, stops, kills, pauses and asks a Kunlog cluster on this machine."""

import json
import os
import signal
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from kunlog_tools.bench.common import Failure, consecutive_ports, end_with_parent, progress, run, wait_until
from kunlog_tools.bench.postgresql import Database

# With these options of `start`, a busy machine causes no failover.
TOLERATE_STALLS = ("--failover-timeout-ms", "3000")


def send_signal(pids: Iterable[int], number: signal.Signals) -> None:
    for pid in pids:
        with suppress(ProcessLookupError):
            os.kill(pid, number)


class Cluster:
    """The cluster in the directory `data`.

    It is a quick start, whose supervisor restarts nodes that end, unless `nodes` has a command line for each node's name.
    """

    def __init__(self, program: str, data: str, loops: int | None = None, timeout_seconds: float | None = 600) -> None:
        self.program, self.data, self.loops, self.timeout_seconds = program, data, loops, timeout_seconds
        # PostgreSQL's port at the first compute node, once it is chosen.
        self.port = 0
        self.nodes: dict[str, list[str]] = {}
        self.children: dict[str, subprocess.Popen[bytes]] = {}

    @property
    def database(self) -> Database:
        return Database("kunlog", "127.0.0.1", self.port, "abc", "abc", "postgres")

    def run(self, *arguments: str, environment: dict[str, str] | None = None) -> str:
        """Runs a kunlog command for this cluster, and returns its output."""
        try:
            return run(
                [self.program, *arguments, "--data", self.data], timeout=self.timeout_seconds, env=os.environ | (environment or {}))
        except OSError as error:
            raise Failure(f"kunlog {' '.join(arguments)}: {error}") from None

    def document(self, *arguments: str) -> Any:
        return json.loads(self.run(*arguments, "--json"))

    def status(self) -> Any:
        return self.document("cluster", "status")

    def await_leaders(self) -> list[str]:
        """The name of each shard's leader, once every shard has one."""
        def leaders() -> list[str]:
            names = [shard.get("leader") for shard in self.status()["shards"]]
            return names if all(names) else []
        return wait_until("every shard has a leader", leaders, 120)

    # Start and stop.

    def fresh_options(self) -> list[str]:
        """Chooses free ports, and returns the options of `start` for an empty cluster on them."""
        first = consecutive_ports(40)
        self.port = first + 30
        return ["--fresh", "--node-port", str(first), "--metrics-port", str(first + 13), "--postgres-port", str(self.port)]

    def restore(self, folder: str, node_port: int, port: int, *options: str) -> None:
        """Fills the directory from a backup, without starting the cluster."""
        self.port = port
        run([
            self.program, "backup", "restore", "--folder", folder, "--into", self.data, "--node-port", str(node_port),
            "--postgres-port", str(port), *options], timeout=self.timeout_seconds)

    def start(self, *options: str) -> str:
        """Returns what the quick start prints."""
        if not self.nodes:
            loops = ["--compute-loops", str(self.loops)] if self.loops else []
            return self.run("quickstart", "start", "--detach", *loops, *options)
        for name in self.nodes:
            self.start_node(name)
        return ""

    def start_node(self, name: str) -> None:
        """Starts one of `nodes`, after its former process has ended."""
        if name in self.children:
            self.children[name].wait()
        with open(f"{self.data}/{name}.log", "ab") as log:
            self.children[name] = subprocess.Popen(
                self.nodes[name], stdin=subprocess.DEVNULL, stdout=log, stderr=log, preexec_fn=end_with_parent)

    def stop(self) -> None:
        if not self.nodes:
            self.run("quickstart", "stop")
        for child in self.children.values():
            child.send_signal(signal.SIGCONT)
            child.terminate()
        for child in self.children.values():
            with suppress(subprocess.TimeoutExpired):
                child.wait(15)
            child.kill()
            child.wait()

    @contextmanager
    def running(self, *options: str) -> Iterator[str]:
        """Yields the result of `start`. A failure to stop is ignored, so that it hides no earlier failure."""
        try:
            yield self.start(*options)
        finally:
            with suppress(Failure):
                self.stop()

    # Processes.

    def processes(self) -> dict[str, Any]:
        """What `kunlog quickstart status` says about each node, by name."""
        return {process["name"]: process for process in self.document("quickstart", "status")["processes"]}

    def pids(self) -> dict[str, int]:
        """Of the nodes that run, by name."""
        if self.nodes:
            return {name: child.pid for name, child in self.children.items() if child.poll() is None}
        return {name: process["pid"] for name, process in self.processes().items() if process.get("pid")}

    def pids_of(self, *names: str) -> list[int]:
        pids = self.pids()
        if missing := [name for name in names if name not in pids]:
            raise Failure(f"these nodes do not run: {', '.join(missing)}")
        return [pids[name] for name in names]

    def kill(self, *names: str) -> None:
        send_signal(self.pids_of(*names), signal.SIGKILL)

    @contextmanager
    def paused(self, *names: str) -> Iterator[None]:
        pids = self.pids_of(*names)
        try:
            send_signal(pids, signal.SIGSTOP)
            yield
        finally:
            send_signal(pids, signal.SIGCONT)


@contextmanager
def quick_start(program: str, directory: str, loops: int | None = None, tolerates_stalls: bool = False) -> Iterator[Cluster]:
    """A new cluster below the directory: 3 meta, 2 x 3 storage and 3 compute nodes, and a manager."""
    cluster = Cluster(program, os.path.join(directory, "kunlog"), loops)
    progress("starting Kunlog …")
    with cluster.running(*cluster.fresh_options(), *TOLERATE_STALLS * tolerates_stalls):
        yield cluster
