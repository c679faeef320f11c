"""tools/bench loops: how many `SELECT 1` one compute node answers with one loop, and with one for each core."""

import argparse
import os
import select
import socket
import statistics
import struct
import tempfile
import time

from kunlog_tools.cluster import quick_start

from .common import Failure, progress
from .libpq import Connection

QUERY = b"Q" + struct.pack("!i", 13) + b"SELECT 1\0"
READY = b"Z" + struct.pack("!i", 5) + b"I"
DONE = b"SELECT 1\0" + READY
BATCH = 200


def add_arguments(commands) -> None:
    parser = commands.add_parser("loops", help="one compute node with one loop and with several")
    parser.add_argument("--duration", type=int, default=4, help="seconds per round (4)")
    parser.add_argument("--rounds", type=int, default=3, help="rounds per side, alternating (3)")
    parser.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.duration, arguments.rounds) < 1:
        parser.error("--duration and --rounds must be positive")


def load(port: int, connections: int, seconds: int) -> tuple[float, float]:
    """Answers per second, and the cores that this client has used. Each connection has one or two batches under way."""
    sessions = [Connection(port) for _ in range(connections)]
    lines = [socket.socket(fileno=os.dup(one.fileno())) for one in sessions]
    pending, rest, answered = dict.fromkeys(lines, 0), dict.fromkeys(lines, b""), 0
    began, used = time.monotonic(), time.process_time()
    while time.monotonic() - began < seconds:
        for line in lines:
            if pending[line] <= BATCH:
                line.sendall(QUERY * BATCH)
                pending[line] += BATCH
        for line in select.select(lines, [], [], 10)[0]:
            whole, end, rest[line] = (rest[line] + line.recv(1 << 20)).rpartition(READY)
            count = whole.count(READY) + bool(end)
            if (whole + end).count(DONE) != count:
                raise Failure(f"a statement has failed: {whole[:200]!r}")
            pending[line] -= count
            answered += count
    passed = time.monotonic() - began
    for line, session in zip(lines, sessions, strict=True):
        line.close()
        session.close()
    return answered / passed, (time.process_time() - used) / passed


def benchmark(arguments: argparse.Namespace) -> None:
    program, cores = arguments.kunlog, len(os.sched_getaffinity(0))
    rounds: dict[int, list[tuple[float, float]]] = {1: [], cores: []}
    with tempfile.TemporaryDirectory(prefix="kunlog-loops-", dir="/var/tmp") as name, quick_start(program, name) as cluster:
        for loops in [*rounds] * arguments.rounds:
            cluster.stop()
            cluster.start("--compute-loops", str(loops))
            rounds[loops].append(load(cluster.port, 4 * cores, arguments.duration))
            progress(f"{loops} loops: {rounds[loops][-1][0]:,.0f}/s")
    rates = {loops: statistics.median(rate for rate, _ in all_rounds) for loops, all_rounds in rounds.items()}
    print("| Loops | SELECT 1 /s | Ratio | Cores of the client |\n|--:|--:|--:|--:|")
    for loops, rate in rates.items():
        print(f"| {loops} | {rate:,.0f} | {rate / rates[1]:.2f} | {max(used for _, used in rounds[loops]):.2f} |")
