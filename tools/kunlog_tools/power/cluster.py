"""The cluster on that disk."""

import fcntl
import json
import os
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import psycopg

from kunlog_tools.power.waiting import PATIENCE_SECONDS, CommandFailure, Connection, require, wait_until


class Cluster:
    """A quick start whose supervisor is a child of this process. Its log files are kept off the disk that loses power."""

    def __init__(self, program: str, data: Path, logs: Path, port: int) -> None:
        self.program, self.data, self.logs, self.port = program, data, logs, port
        self.ports = ["--postgres-port", str(port), "--node-port", str(port + 90)]
        self.supervisor: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        log = self.data / "log"
        if not log.is_symlink():
            shutil.rmtree(log, ignore_errors=True)
            self.data.mkdir(exist_ok=True)
            log.symlink_to(self.logs)
        options = ["--data", str(self.data), *self.ports, "--console-port", "0", "--failover-timeout-ms", "3000"]
        with (self.logs / "supervisor.log").open("ab") as output:
            self.supervisor = subprocess.Popen([self.program, "quickstart", *options], stdout=output, stderr=output)

    def stop(self) -> None:
        if self.supervisor:
            self.supervisor.terminate()
            self.supervisor.wait(PATIENCE_SECONDS)
            self.supervisor = None

    def freeze(self) -> list[int]:
        """Stops the supervisor and its descendants, each before its children are listed, and returns their ids."""
        frozen = [self.supervisor.pid] if self.supervisor and self.supervisor.poll() is None else []
        for process in frozen:
            with suppress(ProcessLookupError, FileNotFoundError):
                os.kill(process, signal.SIGSTOP)
                for thread in Path(f"/proc/{process}/task").iterdir():
                    frozen += map(int, (thread / "children").read_text().split())
        return frozen

    def kill(self) -> None:
        for process in reversed(self.freeze()):
            with suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        if self.supervisor:
            self.supervisor.wait()
            self.supervisor = None

    def kill_node(self, node: str) -> None:
        os.kill(int((self.data / "run" / f"{node}.pid").read_text()), signal.SIGKILL)

    def log_bytes(self, node: str) -> int:
        return (self.logs / f"{node}.log").stat().st_size

    @contextmanager
    def holding_down(self, node: str) -> Iterator[None]:
        """Keeps a node that is not running from starting."""
        with (self.data / node / "LOCK").open("a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    def run(self, *words: object, abandon: threading.Event | None = None) -> str:
        """Runs a command of `kunlog`, which is killed if `abandon` is set."""
        command, environment = [self.program, *map(str, words)], dict(os.environ, KUNLOG_DATA=str(self.data))
        deadline = time.monotonic() + PATIENCE_SECONDS
        with subprocess.Popen(command, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            while True:
                try:
                    output, errors = process.communicate(timeout=0.1)
                    break
                except subprocess.TimeoutExpired:
                    if time.monotonic() > deadline or (abandon and abandon.is_set()):
                        process.kill()
        if process.returncode:
            raise CommandFailure(f"kunlog {' '.join(command[1:])} ended with {process.returncode}: {errors}{output[-1000:]}")
        return output

    def report(self, *words: object) -> Any:
        return json.loads(self.run(*words, "--json"))

    def replicas(self, shard: int, role: str) -> list[str]:
        nodes = self.report("cluster", "status")["nodes"]
        return [node["name"] for node in nodes if node.get("shard") == shard and node.get("group_role") == role]

    def connect(self) -> Connection:
        options = f"-c statement_timeout={PATIENCE_SECONDS}s"
        address = f"host=127.0.0.1 port={self.port} user=abc password=abc dbname=postgres connect_timeout=10"
        return psycopg.connect(address, autocommit=True, options=options)

    def execute(self, statement: str) -> None:
        with self.connect() as connection:
            connection.execute(statement)

    def await_answer(self, statement: str) -> None:
        def answers() -> bool:
            require(self.supervisor and self.supervisor.poll() is None, "the quick start has ended: see supervisor.log")
            self.execute(statement)
            return True

        wait_until(answers, f"an answer to {statement}")
