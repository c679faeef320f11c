"""Splits the tables of a life while it runs, as a plain `kunlog table split` does: with their families and global indexes."""

import contextlib

from kunlog_tools.bench.common import Failure
from kunlog_tools.cluster import Cluster

from .network import Network
from .pair import Pair, Run


class Splitter:
    def __init__(self, pair: Pair, cluster: Cluster, network: Network | None = None) -> None:
        self.pair, self.cluster, self.network = pair, cluster, network
        # With a network, a partition lasts from a life's first splits until `heal`.
        self.partition: contextlib.ExitStack | None = None
        self.is_due = False

    def __call__(self, run: Run) -> None:
        """Splits new tables after the next write, so that they have rows. A split would wait for an open block."""
        self.is_due |= run.steps[-1].sql.startswith("CREATE TABLE")
        if not self.is_due or run.is_probe or not run.steps[-1].is_write or self.pair.kunlog.has_open_block():
            return
        self.is_due = False
        for table in self.cluster.document("table", "list")["tables"]:
            if table["name"].split(".")[-2] == run.schema and table["kind"] in ("table", "partition") and len(table["shards"]) == 1:
                self.split(str(table["id"]))
        if self.network and not self.partition:
            self.partition = contextlib.ExitStack()
            # The last write determines the kind, so that a seed or a script repeats it.
            self.partition.enter_context(self.network.partition(self.cluster, is_full=len(run.steps[-1].sql) % 2 == 0))
            self.pair.counts["network partitions"] += 1

    def heal(self) -> None:
        partition, self.partition = self.partition, None
        if partition:
            partition.close()

    def split(self, table: str) -> None:
        try:
            self.cluster.run("table", "split", table, "--into", "2", "--spread")
        except Failure as failure:
            if "cannot be split" in str(failure):
                return
            raise
        shown = self.cluster.run("table", "show", table)
        self.pair.counts.update({"split tables": 1, "global indexes": shown.count("readable")})
