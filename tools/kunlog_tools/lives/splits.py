"""Splits the tables of a life while it runs, as a plain `kunlog table split` does: with their families and global indexes."""

from kunlog_tools.bench.common import Failure

from .pair import Pair, Run
from .stages import Cluster


class Splitter:
    def __init__(self, pair: Pair, cluster: Cluster) -> None:
        self.pair, self.cluster = pair, cluster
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

    def split(self, table: str) -> None:
        try:
            self.cluster.command("table", "split", table, "--into", "2", "--spread")
        except Failure as failure:
            if "cannot be split" in str(failure):
                return
            raise
        shown = self.cluster.command("table", "show", table)
        self.pair.counts.update({"split tables": 1, "global indexes": shown.count("readable")})
