"""How long the metadata log takes no appends when its leader, or the leader's disk, goes."""

import argparse
import subprocess
import threading
import time
from collections.abc import Callable
from typing import Any

from .common import Failure, percentile, progress
from .meta_client import MEMBERS, SYSTEMS, MetaClient, meta_servers


class Probe:
    """The client that appends at every member each millisecond, and what it has seen acknowledged."""

    def __init__(self, client: MetaClient) -> None:
        self.process = subprocess.Popen(
            client.command("probe"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        # (ended, begun, member), in nanoseconds of the monotonic clock, by the order of their ends.
        self.acknowledged: list[tuple[int, int, int]] = []
        self.thread = threading.Thread(target=self._read, daemon=True)
        self.thread.start()

    def _read(self) -> None:
        for line in self.process.stdout or ():
            _, member, begun, ended = line.split()
            self.acknowledged.append((int(ended), int(begun), int(member)))

    def first_after(self, moment: int, timeout: float = 15.0) -> int:
        """When the first append that was begun after a moment was acknowledged."""
        deadline = time.monotonic() + timeout
        position = max(0, len(self.acknowledged) - 1)
        while time.monotonic() < deadline:
            while position < len(self.acknowledged):
                ended, begun, _ = self.acknowledged[position]
                if begun > moment:
                    return ended
                position += 1
            time.sleep(0.002)
        raise Failure("no append was acknowledged within 15 s of the fault")

    def longest_gap(self, start: int, end: int) -> int:
        """Nanoseconds between two acknowledgements that follow each other, at most, within a time."""
        times = sorted(ended for ended, _, _ in list(self.acknowledged) if ended >= start)
        times = [start] + [one for one in times if one <= end] + [end]
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def leader(self) -> int | None:
        """The member that acknowledged last: of Kunlog, the leader."""
        return self.acknowledged[-1][2] if self.acknowledged else None

    def forget(self) -> None:
        del self.acknowledged[:]

    def close(self) -> None:
        assert self.process.stdin
        self.process.stdin.close()
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()


def failover(arguments: argparse.Namespace, kunlog: str, directory: str) -> dict[str, Any]:
    result: dict[str, Any] = {}
    for system, title in SYSTEMS.items():
        result[system] = {}
        for name, fault in FAULTS.items():
            # etcd's leader goes on sending heartbeats while its disk hangs: there is no end to measure.
            if fault is disk_stalled and system == "etcd":
                continue
            # etcd's take seconds each, and are there to compare with.
            count = max(1, arguments.tries // 5) if system == "etcd" else arguments.tries
            try:
                with meta_servers(system, kunlog, directory, has_own_disks=fault is disk_stalled) as client:
                    times = tries(count, client, fault)
            except Failure as failure:
                progress(f"{title}, leader {name}: {failure}")
                result[system][name] = {"unavailable": str(failure).split("\n")[0]}
                continue
            result[system][name] = {
                "tries": len(times), "p50": round(percentile(times, 0.5), 1), "p99": round(percentile(times, 0.99), 1),
                "maximum": round(times[-1], 1)}
            progress(
                f"{title}, leader {name}: p50 {percentile(times, 0.5):.1f} ms,"
                f" p99 {percentile(times, 0.99):.1f} ms of {len(times)} tries")
    return result


def tries(count: int, client: MetaClient, fault: Callable[[MetaClient, Probe, int], int]) -> list[float]:
    """Milliseconds until the next acknowledged append, ascending."""
    times = []
    probe = Probe(client)
    try:
        for _ in range(count):
            leader = client.await_leader()
            time.sleep(0.5)
            times.append(fault(client, probe, leader) / 1e6)
            probe.forget()
    finally:
        probe.close()
    return sorted(times)


def killed(client: MetaClient, probe: Probe, leader: int) -> int:
    moment = time.monotonic_ns()
    client.cluster.kill(client.names[leader])
    waited = probe.first_after(moment) - moment
    client.cluster.start_node(client.names[leader])
    client.run("reach", timeout=90)
    return waited


def stopped(client: MetaClient, probe: Probe, leader: int) -> int:
    moment = time.monotonic_ns()
    with client.cluster.paused(client.names[leader]):
        waited = probe.first_after(moment) - moment
    time.sleep(0.3)
    client.run("reach", timeout=90)
    return waited


def transferred(client: MetaClient, probe: Probe, leader: int) -> int:
    """The longest time without acknowledgement around a transfer: the command itself takes a while to start."""
    moment = time.monotonic_ns()
    client.transfer((leader + 1) % MEMBERS)
    time.sleep(0.5)
    return probe.longest_gap(moment, time.monotonic_ns())


def disk_stalled(client: MetaClient, probe: Probe, leader: int) -> int:
    """The longest time without acknowledgement while the leader's disk takes nothing for two seconds."""
    moment = time.monotonic_ns()
    assert client.disks
    with client.disks.frozen(leader):
        time.sleep(2)
    waited = probe.longest_gap(moment, time.monotonic_ns())
    client.run("reach", timeout=90)
    return waited


FAULTS = {"killed": killed, "stopped": stopped, "transferred": transferred, "disk_stalled": disk_stalled}
