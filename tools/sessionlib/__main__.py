"""Random transactions by real SQL through many sessions, while processes of the cluster are killed; every answer is checked.

Starts a quick start of its own in --data, and ends with status 0 where all was right, with 1 and the history around the fault where
something was not. docs/testing/sessions.md tells how to read that.
"""

from __future__ import annotations

import argparse
import contextlib
import os
import random
import shutil
import sys
import tempfile

from benchlib.sharded import consecutive_ports

from .clocks import Clocks
from .cluster import Cluster, Failure
from .disturbances import Disturbances, Intervals
from .history import Level
from .run import Options, Runner
from .session import Server
from .workload import KINDS

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))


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
        help="have a process stand still for up to 5 s; 0: never (default: %(default)s)")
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
        "--statement-seconds", type=float, default=30, help="within which each statement has an end (default: %(default)s)")
    parser.add_argument(
        "--without", default="", metavar="KIND,…", help=f"what clients do not do, to find a cause: {', '.join(KINDS)}")
    parser.add_argument("--data", help="a directory for the cluster, kept after a fault (default: a temporary one)")
    parser.add_argument("--kunlog", default=os.path.join(ROOT, ".build", "release", "kunlog"), help="default: %(default)s")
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
    return given


def main() -> int:
    given = arguments()
    data = given.data or tempfile.mkdtemp(prefix="kunlog-sessions-")
    os.makedirs(data, exist_ok=True)
    options = Options(
        given.seconds, given.round_seconds, given.sessions, given.seed, data, given.without, given.levels,
        given.expect_serializable)
    if given.postgresql:
        server = Server({"postgresql": given.postgresql}, False, given.statement_seconds)
        return 0 if Runner(options, server).run() else 1
    # The nodes' metrics are 100 ports above them.
    free = consecutive_ports(120)
    cluster = Cluster(given.kunlog, os.path.join(data, "cluster"), given.node_port or free, given.postgres_port or free + 40)
    try:
        with contextlib.ExitStack() as stack:
            clocks = stack.enter_context(Clocks(given.kunlog, data, given.clock_skew, given.seed)) if given.clock_skew else None
            cluster.start(clocks.launcher if clocks else None)
            stack.callback(cluster.stop)
            if clocks:
                print(clocks.verify(cluster), flush=True)
            server = Server(cluster.addresses, True, given.statement_seconds)
            disturbances = Disturbances(
                cluster, random.Random(f"{given.seed} disturbances"),
                Intervals(given.kill_every, given.pause_every, given.move_every, given.split_every))
            stack.callback(disturbances.end)
            is_right = Runner(options, server, disturbances).run()
            if clocks and is_right:
                print(clocks.verify(cluster), flush=True)
    except Failure as failure:
        print(f"tools/check-sessions: {failure}", file=sys.stderr)
        return 2
    if is_right and not given.data:
        shutil.rmtree(data, ignore_errors=True)
    return 0 if is_right else 1


if __name__ == "__main__":
    sys.exit(main())
