"""tools/bench sql: statements, transactions, COPY and scans, beside one PostgreSQL and a replicated one."""

import argparse
import contextlib
import json
import shutil
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

from kunlog_tools.cluster import quick_start

from . import sql_failover, sql_loads, sql_transactions, usage
from .common import Failure, command_line, machine, now, progress
from .postgresql import Database, newest_postgresql, scratch_postgresql
from .replicated import replicated_postgresql

LOADS = ["idle", *sql_loads.STATEMENTS, "transfer", "sysbench", "copy", *sql_loads.SCANS, "routines", "failover"]
PEERS = {"replicated": replicated_postgresql, "postgresql": scratch_postgresql}
TITLES = {"replicated": "Replicated", "postgresql": "One PostgreSQL"}
Result = dict[str, Any]
Load = Callable[[Database], Result]


def transactions(arguments: argparse.Namespace, systems: list[Database], directory: Path) -> Iterator[tuple[str, Load]]:
    """Makes the tables of each load before it, and drops them afterwards."""
    def each(action: Callable[..., object], *words: object) -> None:
        for system in systems:
            action(system, *words)
    for shards in (1, 2) if "transfer" in arguments.loads else ():
        each(sql_transactions.prepare_transfers, shards)
        yield f"pgbench's transaction on {'one shard' if shards == 1 else 'two shards'}", partial(
            sql_transactions.transfers, shards=shards, arguments=arguments, directory=directory)
        each(Database.psql, f"DROP TABLE {', '.join(sql_transactions.tables(shards))}")
    if "sysbench" in arguments.loads:
        each(sql_transactions.oltp, "oltp_read_write", "prepare")
        for script in ("oltp_read_only", "oltp_read_write"):
            yield f"sysbench {script}", partial(sql_transactions.oltp_round, script=script, arguments=arguments)
        each(sql_transactions.oltp, "oltp_read_write", "cleanup")
    if arguments.tpcc:
        progress("filling TPC-C's tables …")
        each(sql_transactions.tpcc, arguments, "--threads=2", "prepare")
        each(Database.psql, "ANALYZE")
        for level, name in (("RC", "READ COMMITTED"), ("RR", "REPEATABLE READ")):
            yield f"TPC-C, {name}", partial(sql_transactions.tpcc_round, level=level, arguments=arguments)
        if "FAILED" in (report := sql_transactions.tpcc(systems[0], arguments, "check")):
            raise Failure(f"TPC-C's tables are inconsistent:\n{report}")
        each(sql_transactions.tpcc, arguments, "cleanup")


def loads(arguments: argparse.Namespace, systems: list[Database], directory: Path) -> Iterator[tuple[str, Load]]:
    for load in sql_loads.STATEMENTS:
        for clients in dict.fromkeys([arguments.clients, 1]) if load in arguments.loads else []:
            yield f"{load}, {clients} connection{'s' if clients > 1 else ''}", partial(
                sql_loads.statements, load=load, clients=clients, arguments=arguments, directory=directory)
    yield from transactions(arguments, systems, directory)
    scans = [load for load in sql_loads.SCANS if load in arguments.loads]
    if scans or "copy" in arguments.loads:
        yield f"copy, {arguments.rows:,} rows", partial(sql_loads.copy, rows=arguments.rows, directory=directory)
    for load in scans:
        yield f"{load} over them", partial(sql_loads.timed, command=sql_loads.SCANS[load], rows=arguments.rows)
    for load in sql_loads.ROUTINES if "routines" in arguments.loads else []:
        yield load, partial(sql_loads.routine, load=load)


def compare(title: str, load: Load, kunlog: Database, peers: list[Database], data: str | None, count: int) -> Result:
    """Alternating rounds. The one with the median ratio to the first peer stands for all."""
    rounds: list[Result] = []
    for _ in range(count):
        before = usage.processor_seconds(data)
        own = load(kunlog)
        own["processor_microseconds"] = {
            name: (seconds - before[name]) * 1e6 / own["count"] for name, seconds in usage.processor_seconds(data).items()}
        others, answer = {peer.name: load(peer) for peer in peers}, own.pop("answer", None)
        if any(other.pop("answer", None) != answer for other in others.values()):
            raise Failure(f"{title}: Kunlog's answer is not PostgreSQL's")
        rounds.append({"kunlog": own, **others, "ratio": own["per_second"] / others[peers[0].name]["per_second"]})
        progress(f"{title}: " + ", ".join(f"{name} {rounds[-1][name]['per_second']:,.0f}/s" for name in ("kunlog", *others)))
    return {"load": title, **sorted(rounds, key=lambda one: one["ratio"])[(count - 1) // 2], "rounds": rounds}


def at_rest(data: str, seconds: int) -> Result:
    progress("at rest …")
    time.sleep(2)
    before = sum(usage.processor_seconds(data).values())
    time.sleep(seconds)
    return {
        "percent_of_a_core": (sum(usage.processor_seconds(data).values()) - before) / seconds * 100,
        "resident_megabytes": usage.megabytes(data, "Rss"), "proportional_megabytes": usage.megabytes(data, "Pss")}


def main(arguments: argparse.Namespace) -> None:
    for program in ("pgbench", "psql"):
        if not shutil.which(program):
            raise Failure(f"{program} is missing: apt-get install postgresql postgresql-client")
    document: Result = {
        "benchmark": "sql", "against": ",".join(arguments.against), "protocol": arguments.protocol, "date": now(),
        "command": command_line(), "machine": machine()}
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch))
        data, port = None, arguments.port or 5401
        if not arguments.port and not arguments.host:
            cluster = stack.enter_context(quick_start(arguments.kunlog, directory))
            data, port = cluster.data, cluster.port
            if "idle" in arguments.loads:
                document["idle"] = at_rest(data, 2 * arguments.duration)
            if "failover" in arguments.loads:
                document["failover_milliseconds"] = sql_failover.measure(data, port, 2 * arguments.rounds - 1)
        kunlog = Database(
            "kunlog", arguments.host or "127.0.0.1", port, arguments.user, arguments.password, arguments.database)
        binaries = newest_postgresql(arguments.postgresql_binaries)
        peers = [stack.enter_context(PEERS[name](binaries, arguments.scratch)) for name in arguments.against]
        document["versions"] = {system.name: system.check() for system in (kunlog, *peers)}
        stack.callback(sql_loads.clean, kunlog)
        for system in (kunlog, *peers):
            sql_loads.prepare(system)
        document["loads"] = [
            compare(title, load, kunlog, peers, data, arguments.rounds)
            for title, load in loads(arguments, [kunlog, *peers], Path(directory))]
    if arguments.json:
        json.dump(document, sys.stdout, indent=2)
        print()
    else:
        report(document)


def report(document: Result) -> None:
    peers = document["against"].split(",")
    columns = [column for peer in peers for column in (f"{TITLES[peer]} /s", "Ratio")]
    columns = ["Kunlog /s", *columns[:2], "Of each round", *columns[2:], "p99 ms", "µs compute", "µs storage"]
    print(f"| Load | {' | '.join(columns)} |\n|---|{'--:|' * len(columns)}")
    for result in document["loads"]:
        own = result["kunlog"]
        used = usage.by_role(own["processor_microseconds"])
        rates = [result[peer]["per_second"] for peer in peers]
        others = [cell for rate in rates for cell in (f"{rate:,.0f}", f"{own['per_second'] / rate:.2f}")]
        cells = [
            result["load"], f"{own['per_second']:,.0f}", *others[:2],
            " ".join(f"{one['ratio']:.2f}" for one in result["rounds"]), *others[2:],
            f"{own['latency_milliseconds']['p99']:.2f}" if "latency_milliseconds" in own else "",
            *(f"{used[role]:,.{2 if used[role] < 20 else 0}f}" if used else "" for role in ("compute", "storage"))]
        print(f"| {' | '.join(cells)} |")
    if idle := document.get("idle"):
        print(
            f"\nAt rest: {idle['percent_of_a_core']:.1f} % of a core; {idle['resident_megabytes']:.0f} MB resident, "
            f"{idle['proportional_megabytes']:.0f} MB if shared pages count once.")
    for kind, times in document.get("failover_milliseconds", {}).items():
        print(f"\nA shard's leader {kind}, until the next update: {', '.join(f'{one:.0f}' for one in times)} ms.")


def add_arguments(commands: Any) -> None:
    sql = commands.add_parser("sql", help="statements, transactions, COPY and scans through PostgreSQL's protocol")
    sql.add_argument("--against", type=lambda text: text.split(","), required=True, help=f"some of {','.join(PEERS)}")
    sql.add_argument("--tpcc", metavar="FOLDER", help="a checkout of Percona's sysbench-tpcc, to run that too")
    sql.add_argument("--short", action="store_true", help="one short round of each load")
    sql.add_argument("--loads", type=lambda text: text.split(","), default=LOADS, help=f"some of {','.join(LOADS)}")
    sql.add_argument("--host", help="a compute node that runs, instead (127.0.0.1)")
    sql.add_argument("--port", type=int, help="its PostgreSQL port (5401)")
    sql.add_argument("--user", default="abc")
    sql.add_argument("--password", default="abc")
    sql.add_argument("--database", default="postgres")
    sql.add_argument("--clients", type=int, default=16, help="connections (16); each load also runs with one")
    sql.add_argument("--threads", type=int, default=2, help="pgbench's threads (2)")
    sql.add_argument("--duration", type=int, default=5, help="seconds per round (5)")
    sql.add_argument("--rounds", type=int, default=3, help="rounds per side, alternating (3)")
    sql.add_argument("--rows", type=int, default=1_000_000, help="rows to copy and scan (1000000)")
    sql.add_argument("--protocol", choices=["simple", "extended", "prepared"], default="prepared")
    sql.add_argument("--scratch", default="/var/tmp", help="where the servers keep their data, on a disk (/var/tmp)")
    sql.add_argument("--postgresql-binaries", help="directory of initdb and postgres (the newest installed)")
    sql.add_argument("--json", action="store_true", help="print one JSON document")
    sql.set_defaults(run=main)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.clients, arguments.threads, arguments.duration, arguments.rounds, arguments.rows) < 1:
        parser.error("--clients, --threads, --duration, --rounds and --rows must be at least 1")
    if unknown := set(arguments.against) - set(PEERS):
        parser.error(f"--against: there is no {min(unknown)}; there are {', '.join(PEERS)}")
    if unknown := set(arguments.loads) - set(LOADS):
        parser.error(f"--loads: there is no {min(unknown)}; there are {', '.join(LOADS)}")
    if arguments.short:
        arguments.rounds, arguments.duration = 1, 2
