"""What a batch of lives must survive: other replicas as leaders, failovers, a restart, a move, a restore and a dump."""

import contextlib
import tempfile
from collections.abc import Callable, Generator

from kunlog_tools.bench.common import Failure, consecutive_ports
from kunlog_tools.cluster import Cluster
from kunlog_tools.compat.comparison import Difference
from kunlog_tools.compat.connection import Answer

from .exclusions import MAY_KEEP_NULL, loadable
from .pair import Finding, Pair, Run
from .servers import MySQLServer
from .steps import Step, tokens

# How many of its writes a life repeats after a stage.
PROBES = 2
# Says when the rows are compared.
Moments = Generator[str, None, None]


class Stages:
    """Each stage yields whenever the rows are to be compared."""

    def __init__(self, pair: Pair, cluster: Cluster | None, scratch: str) -> None:
        self.pair, self.cluster, self.scratch = pair, cluster, scratch

    def check(self, stage: str, runs: list[Run]) -> tuple[Run | None, Finding] | None:
        """The first life that the stage has changed. If a command fails, the finding belongs to no single life."""
        try:
            with contextlib.closing(STAGES[stage](self, [life.schema for life in runs])) as moments:
                for moment in moments:
                    for life in runs:
                        if finding := self.compare(life):
                            finding.stage, finding.probe = stage, f"{moment}: {finding.probe}"
                            return life, finding
        except Failure as failure:
            steps = runs[0].steps if len(runs) == 1 else []
            return None, Finding(steps, Difference("error"), Answer("ok"), Answer(sqlstate="failure", message=str(failure)), stage)
        return None

    def compare(self, life: Run) -> Finding | None:
        """Reads all rows. Then repeats some writes and takes them back, which shows constraints, defaults and triggers."""
        again, reads = Run(life.schema, is_probe=True), self.pair.reads(life.schema)
        self.pair.follow(again, reads)
        for write in [step for step in life.steps if step.is_write][-PROBES:]:
            if not again.finding:
                repeated = Step(write.sql + MAY_KEEP_NULL * self.meets_null(write))
                self.pair.follow(again, [Step("BEGIN"), repeated, *reads, Step("ROLLBACK")])
        self.pair.kunlog.enter(life.schema)
        if finding := again.finding:
            shown = again.steps[max((place for place, step in enumerate(again.steps) if step.sql == "BEGIN"), default=-1):]
            finding.steps, finding.probe = life.steps, " ".join(step.line() for step in shown)
        return finding

    def meets_null(self, write: Step) -> bool:
        """Whether an upsert without a mark assigns a column that has got a NULL since, perhaps from that upsert."""
        changes = write.sql.partition(" ON DUPLICATE KEY UPDATE ")[2]
        if not changes or write.sql.endswith("*/"):
            return False
        parts = [token for token in tokens(changes) if not token.isspace()]
        nulls = " OR ".join(f"{name} IS NULL" for name, following in zip(parts, parts[1:]) if following == "=")
        table = write.sql.partition(" INTO ")[2].split()[0]
        return bool(self.pair.reference.run(Step(f"SELECT 1 FROM {table} WHERE {nulls}")).rows)

    def operator(self) -> Cluster:
        assert self.cluster, "only the dump works without the cluster's directory"
        return self.cluster

    def checksums(self, _: list[str]) -> Moments:
        self.operator().run("shard", "verify")
        yield from ()

    def replicas(self, _: list[str]) -> Moments:
        cluster = self.operator()
        names = [name for name, one in cluster.processes().items() if one["role"] == "storage"]
        for number in sorted({name.split("-")[2] for name in names}):
            leaders = [name for name in names if name.split("-")[2] == number]
            for name in leaders:
                cluster.run("shard", "transfer", name.split("-")[1], "--to", name)
            yield f"with the leaders {' and '.join(leaders)}"

    def failovers(self, _: list[str]) -> Moments:
        cluster = self.operator()
        cluster.kill(*cluster.await_leaders())
        yield "after the leaders were killed"
        with cluster.paused(*cluster.await_leaders()):
            yield "while the former leaders are paused"
        cluster.await_leaders()
        yield "after the former leaders have returned"

    def restart(self, _: list[str]) -> Moments:
        self.pair.kunlog.close()
        self.operator().stop()
        self.operator().start()
        yield "after a restart"

    def move(self, schemas: list[str]) -> Moments:
        cluster = self.operator()
        # Partitions move one by one, and mirror tables are on both shards already.
        tables = [
            table for table in cluster.document("table", "list")["tables"]
            if table["name"].split(".")[-2] in schemas and len(table["shards"]) == 1 and "partitioned" not in table["kind"]]
        for source, target in ((1, 2), (2, 1)):
            if identifiers := [str(table["id"]) for table in tables if table["shards"] == [source]]:
                cluster.run("table", "move", *identifiers, "--to", str(target))
        yield "after a move to the other shard"

    def restore(self, _: list[str]) -> Moments:
        cluster, kunlog = self.operator(), self.pair.kunlog
        with tempfile.TemporaryDirectory(prefix="kunlog-lives-", dir=self.scratch) as directory:
            restored = Cluster(cluster.program, f"{directory}/restored", cluster.loops)
            port, ports = consecutive_ports(150), kunlog.ports
            cluster.run("backup", "create", "--folder", f"{directory}/backup")
            restored.restore(f"{directory}/backup", port, port + 30)
            try:
                restored.start()
                kunlog.close()
                kunlog.ports = [restored.port + isinstance(kunlog, MySQLServer)]
                yield "in a restored backup"
            finally:
                kunlog.close()
                kunlog.ports = ports
                restored.stop()

    def dump(self, schemas: list[str]) -> Moments:
        dump = self.pair.kunlog.dump(schemas)
        for schema in schemas:
            self.pair.kunlog.drop(schema)
            if isinstance(self.pair.reference, MySQLServer):
                self.pair.reference.round_floats(schema)
        self.pair.kunlog.load(loadable(dump))
        yield "after loading a dump"


STAGES: dict[str, Callable[[Stages, list[str]], Moments]] = {
    "checksums": Stages.checksums, "replicas": Stages.replicas, "failovers": Stages.failovers, "restart": Stages.restart,
    "move": Stages.move, "restore": Stages.restore, "dump": Stages.dump}
