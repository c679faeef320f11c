"""A quick start with two SQLite shards and two MySQL shards."""

import configparser
import shutil
import tempfile
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from kunlog_tools.bench.common import Failure, consecutive_ports, wait_until
from kunlog_tools.cluster import Cluster
from kunlog_tools.streams.site import expect

from .sessions import MySQLSession, PostgresSession, Rows, Session

MYSQL_SHARDS = (3, 4)
COMPUTE_NODES = 3
# Only ends a wait that would never end.
PATIENCE_SECONDS = 180


def report(text: str) -> None:
    print(f"        {text}", flush=True)


@dataclass(frozen=True)
class Server:
    wrapper: str
    port: int
    state: str

    @property
    def name(self) -> str:
        """Of its process, if the quick start runs it."""
        return self.wrapper.replace("storage", "mysqld")


class Site(Cluster, ExitStack):
    def __init__(self, program: str, keeps_files: bool) -> None:
        ExitStack.__init__(self)
        self.folder = Path(tempfile.mkdtemp(prefix="kunlog-mysql-shards-", dir="/var/tmp"))
        self.callback(lambda: report(f"the files are in {self.folder}") if keeps_files else shutil.rmtree(self.folder))
        super().__init__(program, str(self.folder / "kunlog"), timeout_seconds=3600)
        # Six for clients, 26 for nodes and servers, and 20 for metrics.
        self.port = consecutive_ports(52)
        self.greeting = ""

    def create(self, servers: int) -> None:
        self.greeting = self.enter_context(self.running(
            "--postgres-port", str(self.port), "--node-port", str(self.port + 6), "--metrics-port", str(self.port + 32),
            "--console-port", "0", "--compute-loops", "1", "--mysql-shard", "--mysql-shard", "--mysql-servers", str(servers)))

    # Sessions.

    def postgres(self, node: int = 0, timeout_seconds: int = 120) -> PostgresSession:
        return PostgresSession(self.port + node, timeout_seconds)

    def mysql(self, node: int = 0) -> MySQLSession:
        return MySQLSession(self.port + COMPUTE_NODES + node)

    def session(self, number: int) -> Session:
        """Consecutive numbers go through all compute nodes and both protocols."""
        return (self.mysql if number % 2 else self.postgres)(number % COMPUTE_NODES)

    def sql(self, *statements: str) -> Rows:
        """The rows of the last one."""
        with self.postgres(timeout_seconds=3600) as session:
            return [session.run(statement) for statement in statements][-1]

    @property
    def reader_file(self) -> Path:
        return Path(self.data, "mysql/reader.cnf")

    def reader_password(self) -> str:
        options = configparser.ConfigParser()
        options.read(self.reader_file)
        return options["client"]["password"]

    def direct(self, server: Server) -> MySQLSession:
        """A session with the MySQL server itself, which can only read."""
        return MySQLSession(server.port, "reader", self.reader_password(), None)

    def administrator(self, server: Server) -> MySQLSession:
        """The same with the wrapper's account."""
        password = Path(self.data, f"mysql/{server.wrapper}.server").read_text().splitlines()[1]
        return MySQLSession(server.port, "kunlog", password, None)

    # The cluster's state.

    def shard(self, number: int) -> dict[str, Any]:
        return next(shard for shard in self.status()["shards"] if shard["id"] == number)

    def servers(self, shard: int) -> list[Server]:
        """The primary comes first."""
        found = [
            Server(node["name"], int(node["mysql"]["address"].rpartition(":")[2]), node["mysql"]["state"])
            for node in self.status()["nodes"] if node.get("shard") == shard]
        return sorted(found, key=lambda server: server.state != "primary")

    def await_health(self) -> None:
        def check() -> bool:
            status = self.status()
            expect("outages and warnings", status["outages"] + status["warnings"], [])
            return not any("failure" in node for node in status["nodes"])
        wait_until("the cluster is healthy.", check, PATIENCE_SECONDS)

    def caught_up(self, shard: int) -> list[Server]:
        """The shard's servers, once each has applied all that the primary has now."""
        servers = self.servers(shard)
        with self.direct(servers[0]) as primary:
            ((gtids,),) = primary.run("SELECT @@global.gtid_executed")
        for server in servers[1:]:
            def has_applied(server: Server = server) -> bool:
                with self.direct(server) as session:
                    return session.run(f"SELECT WAIT_FOR_EXECUTED_GTID_SET('{gtids}', 5)") == [(0,)]
            wait_until(f"{server.name} catches up.", has_applied, 10 * PATIENCE_SECONDS)
        return servers

    def shard_of(self, table: str) -> int:
        return int(self.sql(f"SELECT relshardid FROM pg_class WHERE relname = '{table}'")[0][0])

    def last_migration(self) -> int:
        return max((one["id"] for one in self.document("migration", "list")["migrations"]), default=0)

    def diagnosis(self) -> str:
        """The status, and the last warnings of each node."""
        try:
            lines = [self.run("cluster", "status")]
        except Failure as failure:
            lines = [str(failure)]
        for log in sorted(Path(self.data).glob("log/*.log")):
            words = ("warning", "error", "critical", "[ERROR]", "Fatal")
            found = [line for line in log.read_text(errors="replace").splitlines() if any(word in line for word in words)]
            lines += [f"{log.stem}: {line[:400]}" for line in found[-3:]]
        return "\n".join(lines)
