"""A quick start, and the other servers of a check."""

import os
import signal
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import cached_property
from pathlib import Path

from kunlog_tools.bench.common import Failure, progress, run, wait_until
from kunlog_tools.bench.postgresql import Database, newest_postgresql, scratch_postgresql
from kunlog_tools.bench.sharded import MariaDBServer
from kunlog_tools.cluster import TOLERATE_STALLS, Cluster, send_signal


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise Failure(f"{what}: found\n{found}\ninstead of\n{wanted}")


def expect_words(text: str, *wanted: str) -> None:
    expect(f"what is missing in: {text}", [words for words in wanted if words not in text], [])


def expect_failure(words: str, action: Callable[[], object]) -> None:
    try:
        action()
    except Failure as failure:
        if words in str(failure):
            return
        raise Failure(f"an error lacks {words!r}: {failure}") from None
    raise Failure(f"no error with {words!r}")


def query(port: int, database: str, sql: str) -> str:
    command = ["mariadb", "--no-defaults", "-BN", "--default-character-set=utf8mb4", "-h127.0.0.1", f"-P{port}", "-uabc", database]
    return run(command, input="SET time_zone = '+00:00', sql_mode = '';\n" + sql, env=dict(os.environ, MYSQL_PWD="abc")).strip()


def other_database(server: Database, name: str) -> Database:
    return Database(server.name, server.host, server.port, server.user, server.password, name)


@contextmanager
def load(command: list[str], environment: dict[str, str] | None = None) -> Iterator[None]:
    """Keeps a client running. It ends whenever its server is killed or stops writes, and is started again."""
    with subprocess.Popen(
            ["bash", "-c", 'while :; do "$@"; sleep 0.2; done', "load", *command], env=environment, start_new_session=True,
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            os.killpg(process.pid, signal.SIGKILL)


class Site(Cluster, ExitStack):
    def __init__(
        self, program: str, seconds: float, mysqld: str | None = None, loops: int = 2, tolerates_stalls: bool = False
    ) -> None:
        ExitStack.__init__(self)
        self.seconds, self.mysqld = seconds, mysqld
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="kunlog-streams-", dir="/var/tmp")))
        self.folder.chmod(0o755)
        super().__init__(program, str(self.folder / "kunlog"), loops, timeout_seconds=180)
        progress("starting Kunlog …")
        self.enter_context(self.running(*self.fresh_options(), *TOLERATE_STALLS * tolerates_stalls))
        self.password_file = self.folder / "password"
        self.password_file.write_text("abc\n")

    @cached_property
    def postgresql(self) -> Database:
        options = ["-c", "wal_level=logical", "-c", "wal_retrieve_retry_interval=200ms"]
        return self.enter_context(scratch_postgresql(newest_postgresql(None), "/var/tmp", options))

    @cached_property
    def mariadb(self) -> MariaDBServer:
        return self.start_mariadb("mariadb", 1)

    def start_mariadb(self, name: str, server_id: int) -> MariaDBServer:
        options = [
            "--log-bin=log", "--binlog-format=ROW", f"--server-id={server_id}", "--sync-binlog=1", "--log-slave-updates",
            "--character-set-server=utf8mb4"]
        options += ["--mysqlx=OFF", "--gtid-mode=ON", "--enforce-gtid-consistency"] if self.mysqld else []
        server = MariaDBServer(str(self.folder), name, "127.0.0.1", lambda _: options, self.mysqld)
        self.callback(server.stop)
        server.query("SET sql_log_bin = 0; CREATE USER abc IDENTIFIED BY 'abc'; GRANT ALL ON *.* TO abc")
        return server

    def pause(self) -> None:
        time.sleep(self.seconds)

    def kill(self, *names: str) -> None:
        """Waits for nodes that have not come back from an earlier kill."""
        send_signal(wait_until(f"{', '.join(names)} runs", lambda: self.pids_of(*names)), signal.SIGKILL)

    def metrics(self, name: str) -> str:
        port = self.processes()[name]["ports"]["metrics"]
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=10) as answer:
            return str(answer.read().decode())

    def kill_leader(self, shard: int) -> None:
        self.kill(wait_until(f"shard {shard} has a leader", lambda: self.status()["shards"][shard - 1].get("leader")))

    # Imports.

    def start_import(self, url: str, *options: str) -> str:
        return self.run("import", "start", url, "--password-file", str(self.password_file), *options)

    def state(self, name: str) -> dict[str, object]:
        return next(one for one in self.document("import", "list") if one["name"] == name)

    def hand_over(self, request: str, name: str) -> None:
        """Cuts or reverses."""
        self.run("import", request, name)
        stood = self.state(name)["stop_milliseconds"]
        if not isinstance(stood, int) or not 0 < stood < 3000:
            raise Failure(f"writes stood for {stood} ms")
        print(f"        {request} of {name}: writes stood for {stood} ms", flush=True)
