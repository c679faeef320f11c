"""Installs the Helm chart against Kubernetes' control plane, and runs its pods from the image's file system, in namespaces.

Under load, every pod is restarted with a new address, volumes are wiped, and a shard is added and removed. No acknowledged row
may be lost. It needs root and micromamba, but no container engine. Downloads are kept in .build/packaging, or in
KUNLOG_PACKAGE_CACHE.
"""

import base64
import itertools
import json
import random
import signal
import time
import urllib.request
from collections.abc import Callable
from functools import partial
from pathlib import Path

import psycopg

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure, progress, run, wait_until

from .containers import Image, expect, run_check
from .control_plane import NAMESPACE, ControlPlane, Document, install_programs
from .kubelet import DOMAIN, ZONE, Kubelet, Pod, in_background

CHART = str(ROOT / "tools/packaging/chart")
PATIENCE_SECONDS = 240
WAIT = ("--wait", f"--timeout={2 * PATIENCE_SECONDS}s")
# The stand-in kubelet sets no limit of cores.
VALUES = ("--set=backup.enabled=true,backup.archiveEverySeconds=5,compute.options={--loops=1}",)
BACKUPS = ("--config", "/etc/kunlog/backup.toml")


def refusal(attempt: Callable[[], object]) -> str:
    try:
        attempt()
    except Failure as failure:
        return str(failure)
    return ""


class Release:
    """The chart, installed under the name db."""

    def __init__(self, api: ControlPlane, kubelet: Kubelet) -> None:
        self.api, self.kubelet = api, kubelet
        api.helm("install", "db", CHART, *VALUES, *WAIT)
        self.password = base64.b64decode(api.request("GET", f"{NAMESPACE}/secrets/db-keys")["data"]["password"]).decode()

    def upgrade(self, values: str) -> None:
        self.api.helm("upgrade", "db", CHART, "--reuse-values", "--set", values, *WAIT)

    def pods(self, prefix: str = "") -> list[Pod]:
        return [pod for pod in list(self.kubelet.pods.values()) if pod.name.startswith(f"db-{prefix}") and not pod.deleted.is_set()]

    def kunlog(self, *words: str, inside: str = "meta-0") -> str:
        return self.pods(inside)[0].container.execute("kunlog", *words)

    def nodes(self) -> list[Document]:
        return json.loads(self.kunlog("cluster", "status", "--json"))["nodes"]

    def await_nodes(self, count: int) -> None:
        wait_until(f"{count} nodes, all up", lambda: [node["state"] for node in self.nodes()] == ["up"] * count, PATIENCE_SECONDS)

    def connect(self) -> psycopg.Connection:
        addresses = self.kubelet.addresses.get(f"db.{DOMAIN}")
        if not addresses:
            raise psycopg.OperationalError("the Service has no ready pod")
        return psycopg.connect(
            host=random.choice(addresses), port=5432, user="admin", password=self.password, dbname="postgres", autocommit=True,
            connect_timeout=10, keepalives_idle=2, keepalives_interval=1, tcp_user_timeout=10_000)

    def replace(self, pods: list[Pod]) -> None:
        """Kills the pods, and waits until their successors are ready."""
        for pod in pods:
            pod.stop_signal = signal.SIGKILL
            self.api.request("DELETE", f"{NAMESPACE}/pods/{pod.name}")
        self.await_successors(pods)

    def await_successors(self, pods: list[Pod]) -> None:
        latest = self.kubelet.pods
        wait_until(
            f"{', '.join(pod.name for pod in pods)} ready again",
            lambda: all(latest[pod.name] is not pod and latest[pod.name].is_ready for pod in pods), PATIENCE_SECONDS)


class Load:
    """Each transaction inserts its number into two tables, which are on different shards."""

    def __init__(self, release: Release) -> None:
        self._release, self._numbers = release, itertools.count()
        self._acknowledged: list[int] = []
        self._last_error = ""
        with release.connect() as session:
            session.execute("CREATE TABLE debits (id int PRIMARY KEY) WITH (shard = 1)")
            session.execute("CREATE TABLE credits (id int PRIMARY KEY) WITH (shard = 2)")
        for _ in range(2):
            in_background(self._write)

    def _write(self) -> None:
        while True:
            try:
                with self._release.connect() as session:
                    while True:
                        time.sleep(0.1)
                        number = next(self._numbers)
                        with session.transaction():
                            session.execute("INSERT INTO debits VALUES (%s)", [number])
                            session.execute("INSERT INTO credits VALUES (%s)", [number])
                        self._acknowledged.append(number)
            except psycopg.Error as error:
                self._last_error = str(error)
                time.sleep(0.2)

    def verify(self, step: str) -> None:
        count = len(self._acknowledged) + 20
        if late := refusal(lambda: wait_until("more commits", lambda: len(self._acknowledged) >= count, PATIENCE_SECONDS)):
            raise Failure(f"{step}: {late}; the last error: {self._last_error}")
        with self._release.connect() as session:
            session.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
            debits, credits = ({row[0] for row in session.execute(f"SELECT id FROM {table}")} for table in ("debits", "credits"))
        lost, halves = set(self._acknowledged[:count]) - debits, debits ^ credits
        expect(f"{step}: none of {count} acknowledged transactions is lost, and none is half done", (lost, halves), (set(), set()))


def check_templates(api: ControlPlane) -> None:
    rules = f"--set-file=monitoring.rules={ROOT}/tools/monitoring/alerts.yml"
    for values in ((), (*VALUES, "--set=monitoring.enabled=true,console.tlsSecret=tls,existingSecret=keys", rules)):
        api.helm("lint", "--strict", CHART, *values)
    api.helm("template", CHART, "--set=storageClass=-,backup.enabled=true,backup.storageClass=-,service.hosts=null")
    progress("ok: helm lint")
    for value in ("shards=0", "shard=3", "backup.enable=true", "meta.replicas=2", "imagePullSecrets={name}"):
        expect(f"{value} is refused", "schema" in refusal(partial(api.helm, "template", CHART, "--set", value)))


def check_installation(release: Release) -> None:
    release.await_nodes(12)
    for group in ("meta", "shard-1", "shard-2"):
        expect(f"the pods of {group} are in three zones", len({pod.labels[ZONE] for pod in release.pods(group)}), 3)
    expect("nodes know their zones", {node.get("zone") for node in release.nodes()}, {"zone-a", "zone-b", "zone-c"})
    expect("liveness probes pass", [pod.name for pod in release.pods() if not pod.probe("livenessProbe")], [])
    meta = release.pods("meta")[0]
    address = f"postgresql://admin:{release.password}@db.{DOMAIN}/postgres?sslmode=verify-full&sslrootcert=/secrets/ca.pem"
    expect("psql verifies the Service's name", meta.container.execute("psql", "-Atc", "SELECT 1", address), "1")
    wanted = {f"{pod.name}.db-nodes.default.svc:6100" for pod in release.pods() if "kunlog/admin" not in pod.labels}

    def targets() -> set[str]:
        with urllib.request.urlopen(f"http://{meta.host.address}:6100/targets") as response:
            return {target for group in json.load(response) for target in group["targets"]}

    wait_until("Prometheus' targets are the pods", lambda: targets() == wanted)
    console = release.pods("console")[0]
    wait_until("the console listens", lambda: "127.0.0.1:5400" in run([*console.host.enter, "ss", "-Hltn"]))


def check_restarts(release: Release, load: Load) -> None:
    def evict(pod: Pod) -> Document:
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod.name}}
        return release.api.request("POST", f"{NAMESPACE}/pods/{pod.name}/eviction", eviction)

    first, second = random.sample(release.pods("shard-1"), 2)
    evict(first)
    expect("only one replica of a shard can be evicted", "disruption budget" in refusal(lambda: evict(second)))
    release.await_successors([first])

    before = release.pods()
    release.api.kubectl("create", "secret", "tls", "console", f"--cert={release.api.certificate}", f"--key={release.api.key}")
    release.upgrade("image=kunlog:next,console.tlsSecret=console")
    wait_until("the upgrade has replaced every pod", lambda: all(pod.deleted.is_set() for pod in before))
    wait_until("the console's Service has a pod", lambda: f"db-console.{DOMAIN}" in release.kubelet.addresses)
    release.await_nodes(12)
    load.verify("a rolling upgrade")

    release.replace([pod for pod in release.pods() if "kunlog/admin" not in pod.labels])
    release.await_nodes(12)
    load.verify("all nodes killed at once")


def check_wiped_volumes(release: Release, load: Load) -> None:
    for group in ("shard-1", "meta"):
        pod, before = random.choice(release.pods(group)), {node["id"] for node in release.nodes()}
        release.api.request("DELETE", f"{NAMESPACE}/persistentvolumeclaims/data-{pod.name}")
        release.replace([pod])
        release.await_nodes(12)
        expect(f"{pod.name} rejoins under a new identity", len({node["id"] for node in release.nodes()} - before), 1)
        load.verify(f"{pod.name} with an empty volume")


def check_scaling(release: Release, load: Load) -> None:
    before = set(release.pods())
    release.upgrade("shards=3")
    release.await_nodes(15)
    expect("a new shard restarts no pod", before <= set(release.pods()))
    release.kunlog("table", "move", "credits", "--to", "3")
    load.verify("a table moved to a new shard")

    revision = json.loads(release.api.helm("status", "db", "--output=json"))["version"]
    expect("fewer replicas are refused", "cannot be changed" in refusal(lambda: release.upgrade("storage.replicas=1")))
    expect("fewer shards are refused", "db-check-shards" in refusal(lambda: release.upgrade("shards=2")))
    expect("the refusal says what to do", "shard drain" in release.pods("check-shards")[0].log.read_text())
    expect("so is a rollback to fewer shards", "db-check-shards" in refusal(lambda: release.api.helm("rollback", "db", "1")))
    # Helm leaves a refused rollback pending, until another one succeeds.
    release.api.helm("rollback", "db", str(revision), *WAIT)
    expect("the shard keeps its pods", len(release.pods("shard-3")), 3)
    release.kunlog("shard", "drain", "shard3")
    wait_until("the shard's log is archived, and the shard removed", lambda: release.kunlog("shard", "remove", "shard3"))
    release.upgrade("shards=2")
    wait_until("the shard's pods are gone", lambda: not release.pods("shard-3"))
    release.await_nodes(12)
    load.verify("a shard drained and removed")


def check_backups(release: Release) -> None:
    def whole_backups() -> int:
        return release.kunlog("backup", "verify", *BACKUPS, inside="archive").count(": whole")

    before = whole_backups()
    release.api.kubectl("create", "job", "now", "--from=cronjob/db-backup")
    release.api.kubectl("wait", "job/now", "--for=condition=complete", f"--timeout={PATIENCE_SECONDS}s")
    expect("the first backup and the CronJob's are whole", whole_backups(), before + 1)
    without_key = refusal(lambda: release.kunlog("backup", "verify", "--folder=/backups/db", inside="archive"))
    expect("they need the key", "--key-file" in without_key)
    table = ["--table=credits", "--schema=old", f"--to=postgresql://admin:{release.password}@db/postgres"]
    release.kunlog("backup", "restore", *BACKUPS, "--into=/tmp/copy", *table, inside="archive")
    with release.connect() as session:
        expect("a table is restored", session.execute("SELECT count(*) > 100 FROM old.credits").fetchone(), (True,))


def check(folder: Path) -> None:
    api = ControlPlane(folder / "control-plane")
    check_templates(api)
    api.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
    kubelet, began = Kubelet(api, Image.unpacked(folder), folder), time.monotonic()
    release = Release(api, kubelet)
    progress(f"ok: helm install ({time.monotonic() - began:.0f} s)")
    check_installation(release)
    load = Load(release)
    load.verify("the new cluster")
    check_restarts(release, load)
    check_wiped_volumes(release, load)
    check_scaling(release, load)
    check_backups(release)
    api.helm("uninstall", "db", "--cascade=foreground", *WAIT)
    expect("an installation must use all volumes", "data-db-shard-3-0" in refusal(lambda: api.helm("install", "db", CHART)))
    api.kubectl("delete", "pvc", "-l", "app.kubernetes.io/instance=db,app.kubernetes.io/component=shard-3")
    api.helm("install", "db", CHART, *VALUES, *WAIT)
    release.await_nodes(12)
    load.verify("uninstalled and installed again")
    expect("no container has crashed or outlasted its grace period", kubelet.crashes, [])


if __name__ == "__main__":
    run_check("check-chart", __doc__, lambda _: install_programs(), check)
