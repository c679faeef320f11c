"""tools/bench scaling: a model of how capacity grows with shards, from the processor time of the busiest storage node."""

import argparse
import http.client
import itertools
import re
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kunlog_tools.cluster import Cluster, quick_start

from .common import Failure, progress
from .libpq import Connection
from .scaling_loads import APPLICATIONS, Rows, Transaction
from .usage import processes

COPIES = ("whole", "split")
CLIENTS_PER_SHARD = 2
METRICS = {"requests": "kunlog_storage_call_seconds_count", "two phases": "kunlog_compute_distributed_commits_total"}
# The METRICS, and the processor seconds of each storage node.
Usage = dict[str, float]


def add_arguments(commands) -> None:
    scaling = commands.add_parser("scaling", help="how capacity grows with shards")
    scaling.add_argument("--application", choices=APPLICATIONS, default="tracker", help="(tracker)")
    scaling.add_argument("--shards", type=int, nargs="+", default=[2, 4, 8], help="(2 4 8)")
    scaling.add_argument("--scale", type=float, default=1, help="multiplies the number of transactions (1)")
    scaling.add_argument("--scratch", default="/var/tmp", help="where the cluster lives (/var/tmp)")
    scaling.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.shards) < 2 or any(b % a for a, b in itertools.pairwise(arguments.shards)) or arguments.scale <= 0:
        parser.error("each of --shards must be at least 2 and a multiple of the one before, and --scale above 0")


class Experiment:
    """Two copies of an application in one cluster. One stays on a single shard."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.cluster, self.application = cluster, APPLICATIONS[name]
        self.clients = {copy: [self.connect(copy) for _ in range(CLIENTS_PER_SHARD)] for copy in COPIES}
        self.shards, self.numbers = 2, itertools.count()
        self.idle: Usage = {}
        statements = Path(__file__).with_name("queries").joinpath(f"{name}.sql").read_text().split(";")
        for copy in COPIES:
            for statement in [f"CREATE SCHEMA {copy}", *statements]:
                self.clients[copy][0].execute(statement)
        self.cluster.run("rebalance", "--automatic", "off")

    def connect(self, copy: str) -> Connection:
        connection = Connection(self.cluster.port)
        connection.execute(f"SET search_path = {copy}")
        return connection

    def grow(self, shards: int) -> None:
        progress(f"splitting over {shards} shards …")
        for _ in range(self.shards, shards):
            self.cluster.run("shard", "add")
        self.shards = shards
        self.cluster.timeout_seconds = None
        for table in self.application.large_tables:
            self.cluster.run("table", "split", f"split.{table}", "--into", str(shards), "--spread")
        self.clients["split"] += [self.connect("split") for _ in range(len(self.clients["split"]), CLIENTS_PER_SHARD * shards)]
        readings = []
        for _ in range(8):
            time.sleep(1)
            readings.append(self.processor_seconds())
        self.idle = {
            node: statistics.median(new[node] - old[node] for old, new in itertools.pairwise(readings)) for node in readings[0]}

    def processor_seconds(self) -> Usage:
        """By Linux's clock for each process, because /proc counts only hundredths."""
        pids = {node: int(folder.name) for node, folder in processes(self.cluster.data).items() if node.startswith("storage")}
        return {node: time.clock_gettime(~pid << 3 | 2) for node, pid in pids.items()}

    def usage(self) -> Usage:
        # Where `quick_start` puts the metrics of the first compute node.
        server = http.client.HTTPConnection("127.0.0.1", self.cluster.port - 8)
        server.request("GET", "/metrics")
        text = server.getresponse().read().decode()
        server.close()
        counts = {key: sum(map(float, re.findall(rf"^{name}\S* (\S+)", text, re.MULTILINE))) for key, name in METRICS.items()}
        return counts | {node: seconds - self.idle[node] * time.monotonic() for node, seconds in self.processor_seconds().items()}

    def answers(self, clients: list[Connection], transaction: Transaction, numbers: list[int]) -> dict[int, Rows]:
        def work(place: int) -> list[tuple[int, Rows]]:
            own = [n for n in numbers if n % self.application.lanes % len(clients) == place]
            try:
                return [(n, transaction(clients[place].execute, n)) for n in own]
            except Failure:
                # The other clients would wait for its locks.
                clients[place].close()
                raise
        with ThreadPoolExecutor(len(clients)) as pool:
            return dict(itertools.chain(*pool.map(work, range(len(clients)))))

    def measure(self, kind: str, count: int) -> list[Usage]:
        """What one transaction uses in each copy."""
        numbers, answers, usages = list(itertools.islice(self.numbers, count)), [], []
        for clients in self.clients.values():
            before = self.usage()
            answers.append(self.answers(clients, self.application.mix[kind][1], numbers))
            usages.append({key: (amount - before[key]) / count for key, amount in self.usage().items()})
        for n in numbers:
            if answers[0][n] != answers[1][n]:
                raise Failure(f"{kind}, number {n}, answers {answers[0][n]} on whole tables, but {answers[1][n]} on split ones")
        return usages

    def check(self) -> None:
        for pair in self.application.conditions:
            first, *others = (sorted(self.clients[copy][0].execute(query)) for copy in COPIES for query in pair)
            if any(rows != first for rows in others):
                raise Failure(f"these differ from each other, or between the copies: {'; '.join(pair)}")
        self.cluster.run("shard", "verify")
        print(f"Equal answers; shard verify and all consistency conditions ({len(self.application.conditions)}) pass.", flush=True)


def print_row(name: str, whole: Usage, split: Usage) -> None:
    before, after = (max(1, *(1e6 * amount for key, amount in usage.items() if key not in METRICS)) for usage in (whole, split))
    print(
        f"{name:14}{whole['requests']:8.1f}{split['requests']:8.1f}{split['two phases']:12.1%}"
        f"{before:10.0f}{after:8.0f}{before / after:7.1f}", flush=True)


def benchmark(arguments: argparse.Namespace) -> None:
    scratch = tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch)
    with scratch as name, quick_start(arguments.kunlog, name, loops=1) as cluster:
        experiment = Experiment(cluster, arguments.application)
        application = experiment.application
        for shards in arguments.shards:
            experiment.grow(shards)
            print(f"\n{f'{shards} shards':14}{'requests':>16}{'two phases':>12}{'busiest node, µs':>18}{'gain':>7}")
            print(f"{'whole':>22}{'split':>8}{'split':>12}{'whole':>10}{'split':>8}")
            mix: list[Usage] = [{} for _ in COPIES]
            for kind, (percent, _) in application.mix.items():
                # Fills the caches.
                experiment.measure(kind, 2 * CLIENTS_PER_SHARD * shards)
                usages = experiment.measure(kind, max(1, round(application.transactions * arguments.scale * percent / 100)))
                print_row(kind, *usages)
                for total, usage in zip(mix, usages):
                    total.update({key: total.get(key, 0) + amount * percent / 100 for key, amount in usage.items()})
            print_row("mix", *mix)
            experiment.check()
