"""Runs `kunlog pod run` as an orchestrator would. Usage: pods.py PROGRAM FIRST_PORT"""

import json
import shutil
import subprocess
import sys
import tempfile
import time
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import psycopg

META = ["meta-0", "meta-1", "meta-2"]
SHARD = ["storage-1-0", "storage-1-1", "storage-1-2"]
FIRST = [*META, *SHARD, "compute-0", "manager-0"]
ALL = [*FIRST, "storage-2-0"]


class Pods:
    def __init__(self, program: str, port: int, folder: Path) -> None:
        self.program, self.folder = program, folder
        self.ports = {name: port + 4 * place for place, name in enumerate(ALL)}
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        (folder / "password").write_text("secret\n")
        self.common = ["--authority", "ca.pem", "--authority-key", "ca.key", "--metadata", self.addresses(META)]
        self.run("cert", "init-ca", "--directory", ".")
        self.run("pod", "credentials", "--data", "admin", *self.common)

    def addresses(self, names: list[str]) -> str:
        return ",".join(f"localhost:{self.ports[name]}" for name in names)

    def run(self, *words: str, status: int = 0) -> str:
        result = subprocess.run([self.program, *words], cwd=self.folder, capture_output=True, text=True, check=False)
        assert result.returncode == status, result
        return result.stdout or result.stderr

    def start(self, *names: str) -> None:
        for name in names:
            role, number, *_ = name.split("-")
            port = self.ports[name]
            words = [self.program, "pod", "run", role, "--name", name, "--data", name, *self.common]
            words += ["--listen", f"127.0.0.1:{port}", "--advertise", self.addresses([name])]
            words += ["--metrics-port", str(port + 2), "--zone", "z0" if name == SHARD[1] else "z" + name[-1]]
            words += {
                "meta": ["--password-file", "password", "--witnesses", self.addresses(SHARD)],
                "storage": ["--shard", number, "--replicas", self.addresses([n for n in ALL if n[:-1] == name[:-1]])],
                "compute": ["--", "--postgres", f"127.0.0.1:{port + 3}", "--loops", "2"],
                "manager": [],
            }[role]
            with (self.folder / f"{name}.log").open("a") as log:
                self.running[name] = subprocess.Popen(words, cwd=self.folder, stderr=log)

    def kill(self, *names: str) -> None:
        for name in names:
            self.running[name].kill()
            self.running.pop(name).wait()

    def delete(self, name: str) -> None:
        """Stops the pod cleanly, and deletes its volume."""
        self.running[name].terminate()
        assert self.running[name].wait(60) == 0
        shutil.rmtree(self.folder / name)

    def swap_volumes(self, *names: str) -> None:
        """Restarts the pods with their other volumes, which are empty at first."""
        self.kill(*names)
        for name in names:
            own, other = self.folder / name, self.folder / f"{name}.other"
            other.mkdir(exist_ok=True)
            moved = own.rename(self.folder / "moved")
            other.rename(own)
            moved.rename(other)
        self.start(*names)

    def readiness(self, name: str) -> str:
        connection = HTTPConnection("127.0.0.1", self.ports[name] + 2, timeout=30)
        try:
            connection.request("GET", "/readyz")
            return connection.getresponse().read().decode()
        except OSError as error:
            return str(error)
        finally:
            connection.close()

    def wait(self, names: list[str], text: str = "ready") -> None:
        deadline = time.monotonic() + 120
        for name in names:
            while not (answer := self.readiness(name)).startswith(text):
                log = (self.folder / f"{name}.log").read_text()[-2000:]
                assert self.running[name].poll() is None and time.monotonic() < deadline, f"{name}: {answer}\n{log}"
                time.sleep(0.1)

    def status(self) -> Any:
        return json.loads(self.run("cluster", "status", "--json", "--data", "admin"))

    def connect(self) -> psycopg.Connection[Any]:
        port = self.ports["compute-0"] + 3
        return psycopg.connect(f"postgresql://admin:secret@127.0.0.1:{port}/postgres", autocommit=True)


def check(pods: Pods) -> None:
    # Bad input is refused before the pod waits for others.
    odd = ["--name", "odd", "--data", "odd", "--listen", pods.addresses(META[:1]), *pods.common]
    assert "--typo" in pods.run("pod", "run", "manager", *odd, "--", "--typo", status=64)
    (pods.folder / "wide").write_text("secret", encoding="utf-16")
    odd += ["--witnesses", pods.addresses(SHARD), "--password-file", "wide"]
    assert "not UTF-8" in pods.run("pod", "run", "meta", *odd, status=64)

    pods.start(*reversed(FIRST))
    pods.wait(FIRST)
    with pods.connect() as session:
        session.execute("CREATE TABLE t AS SELECT generate_series(1, 100) AS n")
    pods.run("shard", "set", "1", "--fullsync-consistency-level", "2", "--data", "admin")
    before = pods.status()
    zones = [warning.split(",")[0] for warning in before["warnings"] if warning.startswith("Zone")]
    assert zones == ["Zone z0 holds 2 of the 3 replicas of shard 1"], before

    # A whole group with empty volumes waits, and goes on when its volumes are back.
    for group in (META, SHARD):
        pods.swap_volumes(*group)
        pods.wait(group, "waiting: this volume is empty, and cannot join the existing")
        pods.swap_volumes(*group)
        pods.wait(group)

    wiped = [META[0], SHARD[0], "compute-0", "manager-0"]
    pods.swap_volumes(*wiped)
    pods.start("storage-2-0")
    pods.wait(ALL)
    with pods.connect() as session:
        session.execute("CREATE TABLE u WITH (shard = 2) AS SELECT * FROM t")
        session.execute("INSERT INTO t SELECT * FROM u")
        assert session.execute("SELECT sum(n) FROM t").fetchall() == [(10100,)]
    after = pods.status()
    assert after["cluster_id"] == before["cluster_id"]
    assert sorted(node["name"] for node in after["nodes"]) == sorted(ALL), after
    ids = {node["id"] for node in after["nodes"]}
    assert {node["name"] for node in before["nodes"] if node["id"] not in ids} == set(wiped), after

    hook = ["pod", "check-shards", "--data", "admin", *pods.common, "--shards"]
    pods.run(*hook, "2")
    assert "kunlog shard drain shard2" in pods.run(*hook, "1", status=1)


def check_lost_majority(pods: Pods) -> None:
    def start_compute() -> int:
        pods.start("compute-0")
        pods.wait(["compute-0"])
        with pods.connect() as session:
            assert session.execute("SELECT sum(n) FROM u").fetchall() == [(5050,)]
        return int(json.loads((pods.folder / "compute-0/compute.json").read_text())["nodeID"])

    survivor, *lost = SHARD
    pods.kill(*SHARD)

    # The only compute pod serves shard 2 after each kind of restart. The kill leaves epochs that cannot be retired.
    pods.delete("compute-0")
    node = start_compute()
    pods.kill("compute-0")
    assert start_compute() == node
    pods.delete("compute-0")
    assert start_compute() == node

    hold = pods.folder / survivor / "hold"
    hold.touch()
    for name in lost:
        shutil.rmtree(pods.folder / name)
    pods.start(*SHARD)
    pods.wait([survivor], "waiting: the node is on hold")
    pods.run("storage", "recover", "--data", f"{survivor}/node", "--yes")
    hold.unlink()
    pods.wait(SHARD)
    with pods.connect() as session:
        assert session.execute("SELECT sum(n) FROM t").fetchall() == [(10100,)]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="kunlog-pods-") as temporary:
        cluster = Pods(sys.argv[1], int(sys.argv[2]), Path(temporary))
        try:
            check(cluster)
            check_lost_majority(cluster)
        finally:
            cluster.kill(*cluster.running)
