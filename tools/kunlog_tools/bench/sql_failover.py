"""How long a client of SQL waits when the leader of a shard is killed, or falls silent."""

import json
import os
import random
import re
import signal
import time
import urllib.request
from pathlib import Path

from . import usage
from .common import Failure, progress
from .libpq import Connection

SIGNALS = {"killed": signal.SIGKILL, "silent": signal.SIGSTOP, "silent after a rest": signal.SIGSTOP}
# A shard without work rests after a second.
REST_SECONDS = 2


def leader(data: str) -> int:
    """The process that leads shard 1."""
    for process in json.loads(Path(data, "cluster.json").read_text())["processes"]:
        if process["role"] == "storage" and process["shard"] == 1:
            with urllib.request.urlopen(f"http://127.0.0.1:{process['metrics_port']}/metrics", timeout=5) as answer:
                if re.search(r"^kunlog_storage_is_leader\S* 1$", answer.read().decode(), re.MULTILINE):
                    return int(usage.processes(data)[process["name"]].name)
    raise Failure("shard 1 has no leader")


def measure(data: str, port: int, tries: int) -> dict[str, list[float]]:
    """Milliseconds from the signal to the next committed update, ascending."""
    session = Connection(port)
    session.execute("CREATE TABLE kunlog_bench_failover (id int PRIMARY KEY, n int) WITH (shard = 1)")
    session.execute("INSERT INTO kunlog_bench_failover VALUES (1, 0)")
    update = "UPDATE kunlog_bench_failover SET n = n + 1 WHERE id = 1"
    times: dict[str, list[float]] = {kind: [] for kind in SIGNALS}
    for kind in [*SIGNALS] * tries:
        victim = leader(data)
        # Reads give the leader a lease, which its successor has to wait for.
        for _ in range(100):
            session.execute(update)
            session.execute("SELECT n FROM kunlog_bench_failover WHERE id = 1")
        if kind.endswith("rest"):
            time.sleep(REST_SECONDS + random.random())
        start = time.monotonic()
        os.kill(victim, SIGNALS[kind])
        try:
            session.execute(update)
            times[kind].append((time.monotonic() - start) * 1000)
        finally:
            if kind != "killed":
                os.kill(victim, signal.SIGCONT)
        progress(f"leader {kind}: {times[kind][-1]:.0f} ms")
        # The quick start brings the node back.
        time.sleep(3)
    session.close()
    return {kind: sorted(found) for kind, found in times.items()}
