"""Small clusters that start in about a second: restored backups, which have one node of each role and one per shard."""

import contextlib
import shutil
from collections.abc import Iterator

from kunlog_tools.bench.common import Failure, consecutive_ports
from kunlog_tools.cluster import Cluster, quick_start
from kunlog_tools.compat.connection import Connection

TIMEOUT_SECONDS = 120
# A restored cluster takes five ports for its nodes, two for clients, and five for metrics, 100 above the first.
PORTS_PER_CLUSTER = 8
PORT_COUNT = 150


class SmallCluster(Cluster):
    def __init__(self, program: str, data: str, node_port: int) -> None:
        super().__init__(program, data, loops=1)
        self.node_port, self.port, self.mysql_port = node_port, node_port + 6, node_port + 7
        self.connections: dict[str, Connection] = {}

    def replace_with(self, folder: str, *options: str) -> None:
        shutil.rmtree(self.data, ignore_errors=True)
        self.restore(folder, self.node_port, self.port, *options)

    @contextlib.contextmanager
    def restored(self, folder: str, *options: str) -> Iterator["SmallCluster"]:
        self.replace_with(folder, *options)
        with self.running("--console-port", "0"):
            try:
                yield self
            finally:
                self.disconnect()

    def address(self, database: str = "postgres", user: str = "abc") -> str:
        return f"host=127.0.0.1 port={self.port} user={user} password=abc dbname='{database}' sslmode=disable"

    def rows(self, sql: str, database: str = "postgres") -> list[tuple[str | None, ...]]:
        if database not in self.connections:
            settings = ["SET search_path = ''", "SET TimeZone = 'UTC'", "SET statement_timeout = 0"]
            self.connections[database] = Connection("Kunlog", self.address(database), settings, TIMEOUT_SECONDS)
        answer = self.connections[database].run(sql)[-1]
        if answer.sqlstate:
            raise Failure(f"{answer.text()}\n{' '.join(sql.split())}")
        return answer.rows or []

    def disconnect(self, kept: str = "") -> None:
        for database in set(self.connections) - {kept}:
            self.connections.pop(database).close()


class Site:
    """The directories and ports of a run. `source` runs the statements, `copy` receives a schema or a table, and
    `backup restore --table` gets `temporary`."""

    def __init__(self, program: str, directory: str) -> None:
        self.empty_backup, self.backup = f"{directory}/empty", f"{directory}/backup"
        with quick_start(program, directory, loops=1, tolerates_stalls=True) as cluster:
            cluster.run("backup", "create", "--folder", self.empty_backup)
        shutil.rmtree(cluster.data)
        first = consecutive_ports(PORT_COUNT)
        self.source, self.copy, self.temporary = (
            SmallCluster(program, f"{directory}/{name}", first + number * PORTS_PER_CLUSTER)
            for number, name in enumerate(["source", "copy", "temporary"]))
