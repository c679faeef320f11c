"""tools/bench meta: the metadata log beside etcd."""

import argparse
import contextlib
import json
import os
import statistics
import subprocess
import sys
import tempfile
from typing import Any

from kunlog_tools import ROOT

from . import endurance, faults, floor, meta_report
from .common import Failure, command_line, machine, now, progress, require_disk, run
from .meta_client import SYSTEMS, MetaClient, meta_servers, require_etcd

LEVELS = (1, 64, 1000)
SECTIONS = ("throughput", "rate", "batches", "syncs", "failover", "restart", "snapshots", "subscribers", "steady")


def add_arguments(commands: Any) -> None:
    meta = commands.add_parser("meta", help="appends, reads and faults of the metadata log")
    meta.add_argument("--against", choices=["etcd"], required=True, help="what to compare with")
    meta.add_argument("--sections", default=",".join(SECTIONS), help=f"what to measure ({','.join(SECTIONS)})")
    meta.add_argument("--rounds", type=int, default=3, help="rounds per side, alternating (3)")
    meta.add_argument("--duration", type=float, default=4.0, help="seconds of each measurement (4)")
    meta.add_argument("--warmup", type=float, default=1.0, help="seconds before each measurement (1)")
    meta.add_argument("--tries", type=int, default=50, help="tries of each fault, of etcd a fifth (50)")
    meta.add_argument("--events", type=int, default=1_000_000, help="events of the restart (1,000,000)")
    meta.add_argument("--tables", type=int, default=50_000, help="tables of a large catalog, each with a key (50,000)")
    meta.add_argument("--steady", type=int, default=600, help="seconds of full load in which nobody may campaign (600)")
    meta.add_argument("--subscribers", type=int, default=1000, help="subscribers, one of which never reads (1,000)")
    meta.add_argument("--value-bytes", type=int, default=256, help="bytes of a value (256)")
    meta.add_argument("--scratch", default="/var/tmp", help="where the servers' data live, on a disk (/var/tmp)")
    meta.add_argument("--plot", help="write a plot of throughput and latency to this SVG file")
    meta.add_argument("--report", help="write the tables to this Markdown file, between its markers, the plot beside it")
    meta.add_argument("--json", action="store_true", help="print one JSON document")
    meta.set_defaults(run=main)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    arguments.sections = arguments.sections.split(",")
    unknown = [name for name in arguments.sections if name not in SECTIONS]
    if unknown:
        parser.error(f"there is no section {unknown[0]}; there are {', '.join(SECTIONS)}")
    counts = (
        arguments.rounds, arguments.tries, arguments.events, arguments.tables, arguments.steady, arguments.subscribers - 1,
        arguments.value_bytes)
    if min(counts) < 1:
        parser.error(
            "--rounds, --tries, --events, --tables, --steady, --value-bytes must be at least 1, --subscribers at least 2")
    if arguments.duration < 0.1 or arguments.warmup < 0:
        parser.error("--duration is at least 0.1, --warmup at least 0")


def main(arguments: argparse.Namespace) -> None:
    require_etcd()
    kunlog = arguments.kunlog
    document: dict[str, Any] = {
        "benchmark": "meta", "against": "etcd", "date": now(), "command": command_line(), "machine": machine(),
        "commit": commit(), "value_bytes": arguments.value_bytes, "transport": "gRPC over mutual TLS, both systems",
    }
    with tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch) as directory:
        document["machine"]["file_system"] = require_disk(directory)
        if needs(arguments, "throughput", "rate", "batches", "syncs"):
            document.update(compare(arguments, kunlog, directory))
        for section, measure in (
                ("failover", faults.failover), ("restart", endurance.restart), ("snapshots", endurance.snapshots),
                ("subscribers", endurance.subscribers), ("steady", endurance.steady)):
            if needs(arguments, section):
                document[section] = measure(arguments, kunlog, directory)
    if arguments.report and not arguments.plot:
        arguments.plot = os.path.splitext(arguments.report)[0] + ".svg"
    if arguments.plot and "rounds" in document:
        with open(arguments.plot, "w", encoding="utf-8") as file:
            file.write(meta_report.plot(document))
    if arguments.report:
        meta_report.write(document, arguments.report, arguments.plot)
    if arguments.json:
        json.dump(document, sys.stdout, indent=2)
        print()
    else:
        print(meta_report.table(document))


def needs(arguments: argparse.Namespace, *sections: str) -> bool:
    return any(section in arguments.sections for section in sections)


def commit() -> str:
    """What was measured, as far as the tree knows it."""
    try:
        return run(["git", "-C", str(ROOT), "rev-parse", "--short", "HEAD"]).strip()
    except (Failure, OSError):
        return "unknown"


def compare(arguments: argparse.Namespace, kunlog: str, directory: str) -> dict[str, Any]:
    """Both systems side by side; the one that is not measured idles."""
    result: dict[str, Any] = {}
    with contextlib.ExitStack() as stack:
        clients = []
        for system, title in SYSTEMS.items():
            progress(f"starting {title} …")
            clients.append(stack.enter_context(meta_servers(system, kunlog, directory)))
        result["versions"] = {client.system: client.version() for client in clients}
        if needs(arguments, "throughput"):
            result.update(throughput(arguments, clients, directory))
        if needs(arguments, "rate"):
            result["same_rate"] = same_rate(arguments, clients, result.get("systems"))
        if needs(arguments, "batches"):
            result["batches"] = batches(arguments, clients[0])
            if "ratios" in result:
                for level in LEVELS:
                    ours = result["batches"][f"one stream, {level:,} outstanding"]["events_per_second"]
                    theirs = result["systems"]["etcd"][f"append_{level}"]["per_second"]
                    result["ratios"][f"append_streamed_throughput_{level}"] = round(ours / theirs, 3)
        if needs(arguments, "syncs"):
            result["synchronizations"] = {c.system: synchronizations(arguments, c) for c in clients}
    return result


def throughput(arguments: argparse.Namespace, clients: list[MetaClient], directory: str) -> dict[str, Any]:
    rounds = []
    for number in range(1, arguments.rounds + 1):
        one: dict[str, Any] = {"floor": {
            "fdatasync_microseconds": floor.fdatasync(directory),
            "fdatasync_of_three_microseconds": floor.fdatasync(directory, files=3)}}
        for client in clients:
            one[client.system] = {}
            for operation, outstanding in [("ping", 1)] + [("append", n) for n in LEVELS] + [("read", LEVELS[-1])]:
                report = client.load(
                    operation=operation, outstanding=outstanding, value_bytes=arguments.value_bytes,
                    seconds=arguments.duration if operation != "ping" else 1, warmup=arguments.warmup)
                one[client.system][f"{operation}_{outstanding}"] = report
                latency = report["latency_microseconds"]
                progress(
                    f"round {number}: {client.system:6} {operation:6} {outstanding:5} outstanding"
                    f" {report['per_second']:9.0f}/s   p50 {latency['p50']:9.0f} µs   p99 {latency['p99']:9.0f} µs")
        rounds.append(one)
    systems = {client.system: medians([one[client.system] for one in rounds]) for client in clients}
    floors = {
        name: statistics.median(one["floor"][name]["p50"] for one in rounds) for name in rounds[0]["floor"]}
    return {"rounds": rounds, "systems": systems, "floor": floors, "ratios": ratios(systems)}


def medians(rounds: list[dict[str, Any]]) -> dict[str, Any]:
    """Of each figure of each measurement."""
    result: dict[str, Any] = {}
    for name in rounds[0]:
        reports = [one[name] for one in rounds]
        result[name] = {
            "per_second": round(statistics.median(r["per_second"] for r in reports), 1),
            "latency_microseconds": {
                key: round(statistics.median(r["latency_microseconds"][key] for r in reports), 1)
                for key in ("mean", "p50", "p99", "p999")},
            "server_seconds_per_1000": round(statistics.median(1000 * r["server_seconds"] / r["completed"] for r in reports), 4),
            "client_seconds_per_1000": round(statistics.median(1000 * r["client_seconds"] / r["completed"] for r in reports), 4),
        }
    return result


def ratios(systems: Any) -> dict[str, Any]:
    """Kunlog over etcd."""
    ours, theirs = systems["kunlog"], systems["etcd"]

    def rate(name: str) -> float:
        return round(ours[name]["per_second"] / theirs[name]["per_second"], 3)
    result = {f"append_throughput_{level}": rate(f"append_{level}") for level in LEVELS}
    result["append_p50_1"] = round(
        ours["append_1"]["latency_microseconds"]["p50"] / theirs["append_1"]["latency_microseconds"]["p50"], 3)
    result[f"read_throughput_{LEVELS[-1]}"] = rate(f"read_{LEVELS[-1]}")
    return result


def same_rate(arguments: argparse.Namespace, clients: list[MetaClient], systems: Any) -> dict[str, Any]:
    """Latencies where both are offered what etcd can carry: half of its throughput with 64 outstanding."""
    if systems:
        rate = int(systems["etcd"]["append_64"]["per_second"] * 0.5)
    else:
        report = clients[1].load(operation="append", outstanding=64, seconds=arguments.duration)
        rate = int(report["per_second"] * 0.5)
    rounds: dict[str, list[Any]] = {client.system: [] for client in clients}
    for _ in range(arguments.rounds):
        for client in clients:
            rounds[client.system].append(client.load(
                operation="append", rate=rate, value_bytes=arguments.value_bytes, seconds=arguments.duration,
                warmup=arguments.warmup)["latency_microseconds"])
    result: dict[str, Any] = {"offered_per_second": rate}
    for system, reports in rounds.items():
        result[system] = {
            key: round(statistics.median(one[key] for one in reports), 1) for key in ("p50", "p99", "p999")}
        progress(f"at {rate}/s: {system:6} p50 {result[system]['p50']:.0f} µs, p99 {result[system]['p99']:.0f} µs")
    return result


def batches(arguments: argparse.Namespace, client: MetaClient) -> dict[str, Any]:
    """Appends on one stream, and many events in one append: of these etcd has no counterpart."""
    cases = {
        "one stream, 1 outstanding": {"outstanding": 1, "events": 1},
        "one stream, 64 outstanding": {"outstanding": 64, "events": 1},
        "one stream, 1,000 outstanding": {"outstanding": 1000, "events": 1},
        "one stream, 16 outstanding, 100 events each": {"outstanding": 16, "events": 100},
    }
    result: dict[str, Any] = {}
    for name, case in cases.items():
        reports = [
            client.load(
                "--stream", operation="append", value_bytes=arguments.value_bytes, seconds=arguments.duration,
                warmup=arguments.warmup, **case)
            for _ in range(arguments.rounds)]
        latency = {
            key: round(statistics.median(one["latency_microseconds"][key] for one in reports), 1)
            for key in ("p50", "p99", "p999")}
        rate = statistics.median(one["per_second"] for one in reports) * case["events"]
        events = [one["completed"] * case["events"] for one in reports]
        result[name] = {
            "events_per_second": round(rate), "latency_microseconds": latency,
            "server_seconds_per_1000_events": round(statistics.median(
                1000 * one["server_seconds"] / count for one, count in zip(reports, events)), 4)}
        progress(f"{name}: {rate:,.0f} events/s")
    return result


def synchronizations(arguments: argparse.Namespace, client: MetaClient) -> dict[str, Any]:
    """fdatasync calls of the three servers per append, counted by the kernel (needs perf and the right to trace)."""
    events = ("syscalls:sys_enter_fdatasync", "syscalls:sys_enter_fsync")
    counter = ["perf", "stat", "-x", ";"]
    for event in events:
        counter += ["-e", event]
    pids = ",".join(map(str, client.cluster.pids().values()))
    load = client.command(
        "load", "--operation", "append", "--outstanding", LEVELS[-1], "--value-bytes", arguments.value_bytes,
        "--seconds", 2, "--warmup", 0)
    try:
        result = subprocess.run(counter + ["-p", pids, "--"] + load, capture_output=True, text=True, check=False)
    except OSError:
        return {"unavailable": "perf is missing: apt-get install linux-perf"}
    counts = [line.split(";") for line in result.stderr.splitlines() if "sys_enter" in line]
    if result.returncode != 0 or not counts or not all(fields[0].isdigit() for fields in counts):
        return {"unavailable": "perf may not count system calls here"}
    completed = json.loads(result.stdout)["completed"]
    calls = sum(int(fields[0]) for fields in counts)
    return {"calls": calls, "appends": completed, "calls_per_append": round(calls / completed, 4)}
