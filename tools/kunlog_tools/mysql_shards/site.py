"""A quick start with two SQLite shards and two MySQL shards."""

import configparser
import json
import os
import shutil
import signal
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from kunlog_tools.bench.common import Failure, consecutive_ports, run
from kunlog_tools.streams.site import expect, wait_until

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


class Site(ExitStack):
    def __init__(self, program: str, keeps_files: bool) -> None:
        super().__init__()
        self.program = program
        self.folder = Path(tempfile.mkdtemp(prefix="kunlog-mysql-shards-", dir="/var/tmp"))
        self.callback(lambda: report(f"the files are in {self.folder}") if keeps_files else shutil.rmtree(self.folder))
        self.data = self.folder / "kunlog"
        # Six for clients, 26 for nodes and servers, and 20 for metrics.
        self.port = consecutive_ports(52)
        self.greeting = ""

    def start(self, servers: int) -> None:
        self.callback(self.stop)
        self.greeting = self.kunlog(
            "quickstart", "start", "--detach", "--postgres-port", str(self.port), "--node-port", str(self.port + 6),
            "--metrics-port", str(self.port + 32), "--console-port", "0", "--compute-loops", "1",
            "--mysql-shard", "--mysql-shard", "--mysql-servers", str(servers))

    def stop(self) -> None:
        with suppress(Failure):
            self.kunlog("quickstart", "stop")

    def kunlog(self, *arguments: str, environment: dict[str, str] | None = None) -> str:
        return run([self.program, *arguments, "--data", str(self.data)], timeout=3600, env=os.environ | (environment or {}))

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
        return self.data / "mysql/reader.cnf"

    def reader_password(self) -> str:
        options = configparser.ConfigParser()
        options.read(self.reader_file)
        return options["client"]["password"]

    def direct(self, server: Server) -> MySQLSession:
        """A session with the MySQL server itself, which can only read."""
        return MySQLSession(server.port, "reader", self.reader_password(), None)

    def administrator(self, server: Server) -> MySQLSession:
        """The same with the wrapper's account."""
        password = (self.data / f"mysql/{server.wrapper}.server").read_text().splitlines()[1]
        return MySQLSession(server.port, "kunlog", password, None)

    # The cluster's state.

    def status(self) -> dict[str, Any]:
        return dict(json.loads(self.kunlog("cluster", "status", "--json")))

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
        return max((one["id"] for one in json.loads(self.kunlog("migration", "list", "--json"))["migrations"]), default=0)

    def diagnosis(self) -> str:
        """The status, and the last warnings of each node."""
        try:
            lines = [self.kunlog("cluster", "status")]
        except Failure as failure:
            lines = [str(failure)]
        for log in sorted(self.data.glob("log/*.log")):
            words = ("warning", "error", "critical", "[ERROR]", "Fatal")
            found = [line for line in log.read_text(errors="replace").splitlines() if any(word in line for word in words)]
            lines += [f"{log.stem}: {line[:400]}" for line in found[-3:]]
        return "\n".join(lines)

    # Its processes. The supervisor starts those again that end.

    def pids(self) -> dict[str, int]:
        processes = json.loads(self.kunlog("quickstart", "status", "--json"))["processes"]
        return {process["name"]: process["pid"] for process in processes if "pid" in process}

    def pids_of(self, names: tuple[str, ...]) -> list[int]:
        pids = self.pids()
        expect("processes that do not run", [name for name in names if name not in pids], [])
        return [pids[name] for name in names]

    def kill(self, *names: str) -> None:
        for pid in self.pids_of(names):
            os.kill(pid, signal.SIGKILL)

    @contextmanager
    def paused(self, *names: str) -> Iterator[None]:
        pids = self.pids_of(names)
        try:
            for pid in pids:
                os.kill(pid, signal.SIGSTOP)
            yield
        finally:
            for pid in pids:
                with suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGCONT)
