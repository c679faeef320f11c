"""tools/bench log: what audits of a long metadata log cost, and what a large catalog costs those who follow it."""

import argparse
import json
import os
import re
import resource
import tempfile
import time
import urllib.request
from contextlib import AbstractContextManager
from typing import Any

from . import log_report
from .common import command_line, free_ports, machine, now, progress, require_disk, run
from .meta import commit
from .meta_client import MetaClient, meta_servers

SECTIONS = ("history", "routes")
TABLE_EVENTS = 3


def add_arguments(commands: Any) -> None:
    log = commands.add_parser("log", help="audits of a long metadata log, routes of a large catalog")
    log.add_argument("--sections", default=",".join(SECTIONS), help=f"what to measure ({','.join(SECTIONS)})")
    log.add_argument("--events", type=int, default=1_000_000, help="events of the log (1,000,000)")
    log.add_argument(
        "--tables", default="0,1000,100000", help="sizes of the catalog that the log begins with (0,1000,100000)")
    log.add_argument("--value-bytes", type=int, default=100, help="bytes of a note (100)")
    log.add_argument("--images", type=int, default=50, help="images at random indexes (50)")
    log.add_argument("--proofs", type=int, default=2000, help="proofs of random records (2,000)")
    log.add_argument("--moves", type=int, default=200, help="tablets that are moved (200)")
    log.add_argument("--scratch", help="a directory on the disk to be measured (the system's temporary directory)")
    log.add_argument("--report", help="also put the tables into this Markdown file")
    log.add_argument("--json", action="store_true", help="print one JSON document")
    log.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    unknown = set(arguments.sections.split(",")) - set(SECTIONS)
    if unknown:
        parser.error(f"--sections knows no {', '.join(sorted(unknown))}")
    try:
        arguments.catalogs = [int(size) for size in arguments.tables.split(",")]
    except ValueError:
        parser.error("--tables is a list of numbers")
    if min(arguments.catalogs) < 0 or min(arguments.events, arguments.value_bytes, arguments.images, arguments.proofs,
                                          arguments.moves) < 1:
        parser.error("every number must be at least 1")
    if "history" in arguments.sections and TABLE_EVENTS * max(arguments.catalogs) >= arguments.events:
        parser.error(f"a table makes {TABLE_EVENTS} events: --events is to be more than --tables of them")


def benchmark(arguments: argparse.Namespace) -> None:
    kunlog = arguments.kunlog
    with tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch) as directory:
        file_system = require_disk(directory)
        document: dict[str, Any] = {
            "date": now(), "commit": commit(), "command": command_line(), "machine": machine() | {"file_system": file_system},
            "load_average": os.getloadavg()[0], "events": arguments.events, "value_bytes": arguments.value_bytes}
        sections = arguments.sections.split(",")
        if "history" in sections:
            document["history"] = [history(arguments, kunlog, directory, tables) for tables in arguments.catalogs]
        if "routes" in sections:
            document["routes"] = [
                routes(arguments, kunlog, directory, tables) for tables in arguments.catalogs if tables >= arguments.moves]
    if arguments.report:
        log_report.write(document, arguments.report)
    print(json.dumps(document, indent=1) if arguments.json else log_report.table(document))


def one_node(kunlog: str, directory: str, metrics_port: int) -> AbstractContextManager[MetaClient]:
    """A meta node that keeps everything and serves its metrics."""
    return meta_servers("kunlog", kunlog, directory, "--archive-mb", "all", "--metrics-port", str(metrics_port), members=1)


def proof_figures(metrics_port: int) -> dict[str, float]:
    """The server's own timing of ProveRecord: the mean, the calls, and their share that took at most a millisecond."""
    with urllib.request.urlopen(f"http://127.0.0.1:{metrics_port}/metrics", timeout=10) as answer:
        lines = [line for line in answer.read().decode().splitlines() if 'method="ProveRecord"' in line]
    text = "\n".join(lines)
    totals = dict(re.findall(r"^kunlog_rpc_request_seconds_(sum|count){.*} (\S+)$", text, re.M))
    buckets = re.findall(r'^kunlog_rpc_request_seconds_bucket{.*le="([^"]+)"} (\S+)$', text, re.M)
    calls = int(float(totals.get("count", 0)))
    quick = next((float(count) for bound, count in buckets if abs(float(bound) - 0.001) < 1e-9), 0.0)
    return {
        "prove_server_seconds": float(totals.get("sum", 0)) / max(1, calls), "prove_calls": calls,
        "prove_within_millisecond": quick / max(1, calls)}


def fill(client: MetaClient, tables: int, events: int, value_bytes: int) -> float:
    """Tables first, then notes of one event each, until there are so many events. Seconds."""
    start = time.monotonic()
    if tables:
        client.run("catalog", "--tables", tables)
    notes = events - TABLE_EVENTS * tables
    if notes > 0:
        client.load("--stream", operation="append", outstanding=1000, value_bytes=value_bytes, total=notes)
    return time.monotonic() - start


def history(arguments: argparse.Namespace, kunlog: str, directory: str, tables: int) -> dict[str, Any]:
    metrics_port = free_ports(1)[0]
    with one_node(kunlog, directory, metrics_port) as client:
        seconds = fill(client, tables, arguments.events, arguments.value_bytes)
        progress(f"{tables:,} tables: {arguments.events:,} events in {seconds:.0f} s")
        # Images along the archive are written in the background.
        time.sleep(5)
        result = json.loads(client.run("history", "--images", arguments.images, "--proofs", arguments.proofs))
        result |= {"tables": tables, "events": arguments.events, "fill_seconds": seconds}
        result |= proof_figures(metrics_port)
        result["memory_bytes"] = client.memory_bytes()[0]
        start = time.monotonic()
        run([kunlog, "log", "replay", "--into", os.path.join(directory, "replayed"), *client.access()], timeout=600)
        result["replay_seconds"] = time.monotonic() - start
        client.cluster.stop()
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        report = json.loads(run([kunlog, "log", "verify", "--json", "--data", client.data(0)], timeout=600))
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        # Where others use the processors too, what it would take alone.
        result["verify_cpu_seconds"] = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
        node = report["nodes"][0]
        result["verify"] = {key: node[key] for key in ("records", "bytes", "seconds")}
    progress(
        f"{tables:,} tables: verified in {result['verify']['seconds']:.2f} s, replayed in {result['replay_seconds']:.2f} s;"
        f" image p50 {result['image_microseconds']['p50'] / 1000:.0f} ms, slowest"
        f" {result['image_microseconds']['maximum'] / 1000:.0f} ms; proof {result['prove_server_seconds'] * 1e6:.0f} µs at the"
        f" server, p99 {result['proof_microseconds']['p99']:.0f} µs at the client")
    return result


def routes(arguments: argparse.Namespace, kunlog: str, directory: str, tables: int) -> dict[str, Any]:
    with one_node(kunlog, directory, free_ports(1)[0]) as client:
        fill(client, tables, 0, arguments.value_bytes)
        result = json.loads(client.run("routes", "--moves", arguments.moves))
    progress(
        f"{tables:,} tablets: a route is {result['messages']:.0f} message of {result['minimum_bytes']} to"
        f" {result['maximum_bytes']} bytes, fold p50 {result['fold_microseconds']['p50']:.1f} µs, delivery p50"
        f" {result['delivery_microseconds']['p50']:.0f} µs")
    return result
