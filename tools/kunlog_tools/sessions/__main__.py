"""Random transactions by real SQL through many sessions, while processes of the cluster are killed; every answer is checked.

Starts a cluster of its own in --data, and ends with status 0 where all was right, with 1 and the history around the fault where
something was not. docs/testing/checks.md tells how to read that. Status 77: skipped, because namespaces cannot be made.
"""

from __future__ import annotations

import argparse
import contextlib
import math
import os
import random
import shutil
import signal
import sys
import tempfile

from kunlog_tools.bench.common import Failure, consecutive_ports
from kunlog_tools.cluster import Cluster
from kunlog_tools.program import add_kunlog_option

from .clocks import Clocks
from .disturbances import ROLES, Disturbances, Intervals, Outages
from .history import Level
from .machines import PARTITION_KINDS, Machines, isolate
from .run import Options, Runner
from .session import Server
from .workload import KINDS

SKIPPED = 77
COMPUTE_NODES = 3
LOOPS = 2


def duration_range(text: str) -> tuple[float, float]:
    """`2-30`, or `30` for exactly so long."""
    least, _, most = text.partition("-")
    if not 0 < float(least) <= float(most or least) < math.inf:
        raise ValueError
    return float(least), float(most or least)


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="tools/check-sessions", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=600, help="how long sessions work (default: %(default)s)")
    parser.add_argument("--sessions", type=int, default=16, help="default: %(default)s")
    parser.add_argument(
        "--level", choices=[level.option for level in Level], help="the sessions' isolation level (default: a mix of all)")
    parser.add_argument(
        "--kill-every", type=float, default=5, metavar="SECONDS", help="kill -9 of one process; 0: never (default: %(default)s)")
    parser.add_argument(
        "--pause-every", type=float, default=0, metavar="SECONDS",
        help="have a process stand still; 0: never (default: %(default)s)")
    parser.add_argument("--pause-role", choices=list(ROLES), help="pause only such nodes (default: any)")
    parser.add_argument(
        "--partition-every", type=float, default=0, metavar="SECONDS",
        help="run on three machines in network namespaces, and cut links between them; 0: never (default: %(default)s)")
    parser.add_argument("--partition-kind", choices=PARTITION_KINDS, help="only such partitions (default: a mix of all)")
    parser.add_argument(
        "--outage-seconds", type=duration_range, default="0.5-5", metavar="LEAST-MOST",
        help="the length of a pause or a partition (default: %(default)s)")
    parser.add_argument(
        "--move-every", type=float, default=0, metavar="SECONDS",
        help="move a table to the other shard; 0: never (default: %(default)s)")
    parser.add_argument(
        "--split-every", type=float, default=0, metavar="SECONDS",
        help="split a table over both shards, or merge it; 0: never (default: %(default)s)")
    parser.add_argument(
        "--clock-skew", type=int, default=0, metavar="MILLISECONDS",
        help="spread the nodes' wall clocks over this range; needs libfaketime (default: %(default)s)")
    parser.add_argument("--seed", type=int, default=1, help="what sessions do and who is killed (default: %(default)s)")
    parser.add_argument(
        "--round-seconds", type=float, default=20, help="after which the history is checked (default: %(default)s)")
    parser.add_argument(
        "--statement-seconds", type=float, help="within which each statement has an end (default: 25 and the longest outage)")
    parser.add_argument(
        "--without", default="", metavar="KIND,…", help=f"what clients do not do, to find a cause: {', '.join(KINDS)}")
    parser.add_argument("--data", help="a directory for the cluster, kept after a fault (default: a temporary one)")
    add_kunlog_option(parser)
    parser.add_argument("--node-port", type=int, help="the first of 13 (default: free ones)")
    parser.add_argument("--postgres-port", type=int, help="the first of 3 (default: free ones)")
    parser.add_argument(
        "--postgresql", metavar="ADDRESS",
        help="run on a PostgreSQL server instead ('host=127.0.0.1 dbname=…'), where the check has to find nothing")
    parser.add_argument(
        "--expect-serializable", action="store_true",
        help="judge REPEATABLE READ as SERIALIZABLE, to see that the check finds write skew")
    given = parser.parse_args()
    given.without = frozenset(filter(None, given.without.split(",")))
    if unknown := given.without - set(KINDS):
        parser.error(f"--without knows no {', '.join(sorted(unknown))}")
    given.levels = tuple(level for level in Level if given.level in (None, level.option) and level.option not in given.without)
    if not given.levels:
        parser.error(f"--level {given.level} contradicts --without {given.level}")
    if given.without.isdisjoint({"reports", "dumps"}) and not shutil.which("pg_dump"):
        parser.error("pg_dump is missing: apt-get install postgresql-client, or use --without dumps")
    if given.sessions < 1:
        parser.error("--sessions must be at least 1")
    if given.clock_skew < 0:
        parser.error("--clock-skew must not be negative")
    if given.clock_skew and given.postgresql:
        parser.error("--clock-skew needs a cluster of the check's own, not --postgresql")
    if given.partition_every > 0 and (given.postgresql or given.clock_skew or given.node_port or given.postgres_port):
        parser.error("--partition-every cannot be used with --postgresql, --clock-skew, --node-port or --postgres-port")
    if given.partition_kind and given.partition_every <= 0:
        parser.error("--partition-kind needs --partition-every")
    if given.pause_role and given.pause_every <= 0:
        parser.error("--pause-role needs --pause-every")
    given.statement_seconds = given.statement_seconds or 25 + given.outage_seconds[1]
    return given


def start_quick_start(given: argparse.Namespace, cluster: Cluster, clocks: Clocks | None) -> dict[str, str]:
    """Returns the addresses of the compute nodes, as libpq takes them."""
    # The nodes' metrics are 100 ports above them.
    free = consecutive_ports(120)
    port = given.postgres_port or free + 40
    starter = Cluster(clocks.launcher, cluster.data, LOOPS, cluster.timeout_seconds) if clocks else cluster
    starter.start("--fresh", "--node-port", str(given.node_port or free), "--postgres-port", str(port))
    return {
        f"compute-{number + 1}": f"host=127.0.0.1 port={port + number} user=abc password=abc dbname=postgres sslmode=disable"
        for number in range(COMPUTE_NODES)}


def main() -> int:
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    given = arguments()
    if given.partition_every > 0 and (reason := isolate()) is not None:
        print(f"tools/check-sessions: skipped, because network namespaces cannot be made: {reason}")
        return SKIPPED
    data = given.data or tempfile.mkdtemp(prefix="kunlog-sessions-")
    os.makedirs(data, exist_ok=True)
    options = Options(
        given.seconds, given.round_seconds, given.sessions, given.seed, data, given.without, given.levels,
        given.expect_serializable)
    if given.postgresql:
        server = Server({"postgresql": given.postgresql}, False, given.statement_seconds)
        return 0 if Runner(options, server).run() else 1
    try:
        with contextlib.ExitStack() as stack:
            clocks = stack.enter_context(Clocks(given.kunlog, data, given.clock_skew, given.seed)) if given.clock_skew else None
            folder = os.path.abspath(f"{data}/machines/operator") if given.partition_every > 0 else f"{data}/cluster"
            cluster = Cluster(given.kunlog, folder, LOOPS, timeout_seconds=120)
            machines = Machines(cluster) if given.partition_every > 0 else None
            addresses = machines.start() if machines else start_quick_start(given, cluster, clocks)
            stack.callback((machines or cluster).stop)
            if clocks:
                print(clocks.verify(cluster, addresses), flush=True)
            server = Server(addresses, True, given.statement_seconds)
            kinds = (given.partition_kind,) if given.partition_kind else PARTITION_KINDS
            disturbances = Disturbances(
                cluster, random.Random(f"{given.seed} disturbances"),
                Intervals(given.kill_every, given.pause_every, given.move_every, given.split_every, given.partition_every),
                Outages(given.outage_seconds, given.pause_role, kinds), machines)
            stack.callback(disturbances.end)
            is_right = Runner(options, server, disturbances).run()
            if clocks and is_right:
                print(clocks.verify(cluster, addresses), flush=True)
    except Failure as failure:
        print(f"tools/check-sessions: {failure}", file=sys.stderr)
        return 2
    if is_right and not given.data:
        shutil.rmtree(data, ignore_errors=True)
    return 0 if is_right else 1


if __name__ == "__main__":
    sys.exit(main())
