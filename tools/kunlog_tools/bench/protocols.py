"""tools/bench mysql: the same rows through MySQL's protocol and through PostgreSQL's, beside MariaDB and Spider."""

import contextlib
import os
import statistics
import tempfile

from kunlog_tools.cluster import quick_start

from .common import Failure, progress, require_disk
from .sharded import START_BALANCE, Kunlog, MySQLProtocol, one_mariadb, spider
from .txn import measure


def add_arguments(commands):
    mysql = commands.add_parser("mysql", help="point reads and updates through both protocols")
    mysql.add_argument("--rows", type=int, default=20_000, help="accounts on each shard (20,000)")
    mysql.add_argument("--duration", type=int, default=2, help="seconds per round (2)")
    mysql.add_argument("--rounds", type=int, default=5, help="rounds per side, alternating (5)")
    mysql.add_argument("--scratch", default="/var/tmp", help="where the servers live, on the disk to be measured (/var/tmp)")
    mysql.set_defaults(run=benchmark)


def check_arguments(parser, arguments):
    if min(arguments.rows, arguments.duration, arguments.rounds) < 1:
        parser.error("every number must be at least 1")


def benchmark(arguments):
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch))
        os.chmod(directory, 0o755)
        require_disk(directory)
        kunlog = Kunlog(stack.enter_context(quick_start(arguments.kunlog, directory)))
        peers = [kunlog, stack.enter_context(one_mariadb(directory)), stack.enter_context(spider(directory, arguments.rows))]
        for system in peers:
            system.create(arguments.rows)
        # sysbench's driver for MySQL uses no TLS, so neither does the other one.
        os.environ["PGSSLMODE"] = "disable"
        print("| Load | MySQL's protocol /s | Over PostgreSQL's protocol | Of each round | Over MariaDB | Over Spider |")
        print("|---|--:|--:|---|--:|--:|")
        expected = 2 * arguments.rows * START_BALANCE
        systems = [MySQLProtocol(kunlog.cluster.port + 3, "public"), *peers]
        for workload, connections in (
                ("prepared-read", 16), ("prepared-read", 1), ("read", 16), ("prepared-update", 16), ("prepared-update", 1)):
            progress(f"{workload}, {connections} connections …")
            rounds = [[measure(one, workload, connections, arguments, "") for one in systems] for _ in range(arguments.rounds)]
            expected += sum(one[0]["events"] + one[1]["events"] for one in rounds if workload.endswith("update"))
            ratios = [[one[0]["per_second"] / one[peer]["per_second"] for one in rounds] for peer in (1, 2, 3)]
            cells = [f"{statistics.median(each):.2f}" for each in ratios]
            cells.insert(1, " ".join(f"{ratio:.2f}" for ratio in ratios[0]))
            rate = statistics.median(one[0]["per_second"] for one in rounds)
            print(f"| {workload.replace('-', ' ')}, {connections} at once | {rate:,.0f} | {' | '.join(cells)} |", flush=True)
        if kunlog.total() != expected:
            raise Failure(f"all balances are {kunlog.total()}, not {expected}")
