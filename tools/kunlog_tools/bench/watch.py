"""tools/bench watch: subscribers of the metadata log beside watchers of etcd."""

import argparse
import json
import resource
import statistics
import tempfile
from typing import Any

from . import watch_report
from .common import command_line, machine, now, progress, require_disk, run
from .meta import commit
from .meta_client import SYSTEMS, meta_servers, require_etcd

SECTIONS = ("load", "connections", "stalled", "idle")


def add_arguments(commands: Any) -> None:
    watch = commands.add_parser("watch", help="many subscribers of the metadata log")
    watch.add_argument("--against", choices=["etcd"], required=True, help="what to compare with")
    watch.add_argument("--sections", default=",".join(SECTIONS), help=f"what to measure ({','.join(SECTIONS)})")
    watch.add_argument("--members", type=int, default=1, help="servers of each cluster; one serves all subscribers (1)")
    watch.add_argument("--subscribers", type=int, default=1000, help="subscribers (1,000)")
    watch.add_argument("--connections", type=int, default=100, help="connections that they share (100)")
    watch.add_argument("--idle", type=int, default=4000, help="idle subscribers of which the memory is measured (4,000)")
    watch.add_argument("--rate", type=int, default=1000, help="records per second (1,000)")
    watch.add_argument("--value-bytes", type=int, default=100, help="bytes of a record's value (100)")
    watch.add_argument("--rounds", type=int, default=3, help="rounds per side, alternating (3)")
    watch.add_argument("--duration", type=float, default=8.0, help="seconds of each measurement (8)")
    watch.add_argument("--scratch", help="a directory on the disk to be measured (the system's temporary directory)")
    watch.add_argument("--report", help="also put the tables into this Markdown file")
    watch.add_argument("--json", action="store_true", help="print one JSON document")
    watch.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.subscribers, arguments.connections, arguments.rate, arguments.rounds, arguments.value_bytes,
           arguments.idle, arguments.members) < 1 or arguments.duration <= 0:
        parser.error("every number must be at least 1")
    if arguments.connections > arguments.subscribers:
        parser.error("--connections is at most --subscribers")
    unknown = set(arguments.sections.split(",")) - set(SECTIONS)
    if unknown:
        parser.error(f"--sections knows no {', '.join(sorted(unknown))}")


def benchmark(arguments: argparse.Namespace) -> None:
    require_etcd()
    kunlog = arguments.kunlog
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch) as directory:
        file_system = require_disk(directory)
        document = {
            "date": now(), "commit": commit(), "command": command_line(), "machine": machine() | {"file_system": file_system},
            "members": arguments.members, "subscribers": arguments.subscribers, "connections": arguments.connections,
            "rate": arguments.rate, "value_bytes": arguments.value_bytes, "rounds": arguments.rounds,
            "duration": arguments.duration, "versions": {}}
        measure(arguments, kunlog, directory, document)
    if arguments.report:
        watch_report.write(document, arguments.report)
    print(json.dumps(document, indent=1) if arguments.json else watch_report.table(document))


def measure(arguments: argparse.Namespace, kunlog: str, directory: str, document: dict[str, Any]) -> None:
    sections = arguments.sections.split(",")
    if "load" in sections:
        document["load"] = alternating(arguments, kunlog, directory, document)
    if "connections" in sections:
        document["connection_each"] = alternating(
            arguments, kunlog, directory, document, connections=arguments.subscribers)
    if "stalled" in sections:
        document["stalled"] = alternating(arguments, kunlog, directory, document, stalled=1)
    if "idle" in sections:
        document["idle"] = {
            name: {
                system: one_run(
                    arguments, system, kunlog, directory, document, count=arguments.idle, connections=connections, rate=0,
                    seconds=1, warmup=3)
                for system in SYSTEMS}
            for name, connections in (("shared", max(1, arguments.idle // 10)), ("own", arguments.idle))}


def alternating(
    arguments: argparse.Namespace, kunlog: str, directory: str, document: dict[str, Any], **options: int
) -> dict[str, Any]:
    """Rounds in turn, a fresh server for each; of the rounds the median counts."""
    rounds: dict[str, list[Any]] = {system: [] for system in SYSTEMS}
    for _ in range(arguments.rounds):
        for system in SYSTEMS:
            rounds[system].append(one_run(arguments, system, kunlog, directory, document, **options))
    return {system: median(reports) for system, reports in rounds.items()}


def one_run(
    arguments: argparse.Namespace, system: str, kunlog: str, directory: str, document: dict[str, Any], count: int | None = None,
    connections: int | None = None, rate: int | None = None, stalled: int = 0, seconds: float | None = None, warmup: int = 2
) -> dict[str, Any]:
    count = count or arguments.subscribers
    connections = min(connections or arguments.connections, count)
    rate = arguments.rate if rate is None else rate
    with meta_servers(system, kunlog, directory, members=arguments.members) as client:
        document["versions"][system] = client.version()
        (pid,) = client.cluster.pids_of(client.names[client.await_leader()])
        report = json.loads(run([
            kunlog, "bench", "watch", "--system", system, *client.access(),
            "--count", str(count), "--connections", str(connections), "--stalled", str(stalled), "--rate", str(rate),
            "--value-bytes", str(arguments.value_bytes), "--seconds", str(seconds or arguments.duration),
            "--warmup", str(warmup), "--process", str(pid)], timeout=300))
    lag = report["lag_microseconds"]
    progress(
        f"{system:6} {count} subscribers, {connections} connections, {stalled} stalled: {report['delivered']:,} of"
        f" {report['expected']:,}, lag p50 {lag['p50'] / 1000:.1f} ms, p99 {lag['p99'] / 1000:.1f} ms; server"
        f" {report['server_seconds'] / report['seconds']:.2f} cores,"
        f" {(report['memory_idle_bytes'] - report['memory_before_bytes']) / count / 1024:.1f} KiB per idle subscriber"
        + (f"; failed: {report['failure']}" if report["failed_subscriptions"] else ""))
    return report


def median(reports: list[dict[str, Any]]) -> dict[str, Any]:
    """Of each figure the median of the rounds."""
    first = reports[0]
    result: dict[str, Any] = {}
    for name, value in first.items():
        values = [report[name] for report in reports if name in report]
        if isinstance(value, dict):
            result[name] = median(values)
        elif isinstance(value, (int, float)):
            result[name] = statistics.median(values)
        else:
            result[name] = value
    for report in reports:
        if report.get("failure"):
            result["failure"] = report["failure"]
    return result
