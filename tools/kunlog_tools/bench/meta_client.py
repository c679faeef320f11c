"""The client of the metadata benchmarks, and the command lines of its servers: meta nodes or etcd, with mutual TLS and fsync on."""

import json
import os
import shutil
import uuid
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from kunlog_tools.cluster import Cluster

from .common import Failure, free_ports, run
from .disks import MemberDisks

MEMBERS = 3
SYSTEMS = {"kunlog": "Kunlog", "etcd": "etcd"}


class MetaClient:
    """Runs `kunlog bench meta` against the nodes of a cluster. A member is a position in `names`."""

    def __init__(self, system: str, cluster: Cluster, names: list[str], ports: list[int]) -> None:
        self.system, self.cluster, self.names, self.ports = system, cluster, names, ports
        self.disks: MemberDisks | None = None

    def version(self) -> str:
        return run(["etcd", "--version"]).split("\n")[0] if self.system == "etcd" else "this tree"

    def data(self, member: int) -> str:
        return f"{self.cluster.data}/{self.names[member]}{'/data' if self.disks else ''}"

    def files(self, name: str) -> list[str]:
        """The certificate, the key and the authority of a node or of the client."""
        return [f"{self.cluster.data}/certificates/{file}" for file in (f"{name}.crt", f"{name}.key", "ca.crt")]

    def credentials(self, name: str) -> list[str]:
        certificate, key, authority = self.files(name)
        return ["--certificate", certificate, "--key", key, "--authority", authority]

    def access(self, members: Sequence[int] = ()) -> list[str]:
        ports = [self.ports[member] for member in members] or self.ports
        return ["--endpoints", ",".join(f"127.0.0.1:{port}" for port in ports), *self.credentials("client")]

    def command(self, *arguments: object, members: Sequence[int] = ()) -> list[str]:
        return [self.cluster.program, "bench", "meta", *map(str, arguments), "--system", self.system, *self.access(members)]

    def run(self, *arguments: object, members: Sequence[int] = (), timeout: float = 600) -> str:
        return run(self.command(*arguments, members=members), timeout=timeout)

    def await_leader(self) -> int:
        try:
            return json.loads(self.run("prepare", timeout=60))["leader"]
        except Failure as failure:
            logs = {name: Path(self.cluster.data, f"{name}.log").read_text(errors="replace") for name in self.names}
            lines = [f"{name}: {line}" for name, log in logs.items() for line in log.splitlines()[-5:]]
            raise Failure("\n".join([f"{SYSTEMS[self.system]} does not start: {failure}", *lines])) from None

    def load(self, *flags: str, **options: object) -> dict[str, Any]:
        """The report of one measurement."""
        words = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
        report = json.loads(self.run("load", *flags, *words, *(f"--process={pid}" for pid in self.cluster.pids().values())))
        if report["completed"] == 0 or report["failed"] * 1000 > report["completed"]:
            raise Failure(f"{SYSTEMS[self.system]}: {report['failed']} operations failed: {report.get('failure')}")
        return report

    def transfer(self, target: int) -> None:
        """Makes another member the leader."""
        if self.system == "etcd":
            self.run("prepare", "--transfer-to", target, timeout=30)
        else:
            run([self.cluster.program, "meta", "transfer", *self.access(), "--to", str(target + 1)], timeout=30)

    def memory_bytes(self) -> list[int]:
        """The resident memory of each server."""
        pages = [int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in self.cluster.pids().values()]
        return [count * os.sysconf("SC_PAGE_SIZE") for count in pages]


def meta_commands(client: MetaClient) -> Iterator[list[str]]:
    identity = uuid.uuid4().hex
    peers = [word for number, port in enumerate(client.ports, 1) for word in ("--member", f"{number}=127.0.0.1:{port}")]
    for member, name in enumerate(client.names):
        yield [
            client.cluster.program, "meta", "--name", name, "--node-id", str(member + 1), "--cluster-id", identity,
            "--listen", f"127.0.0.1:{client.ports[member]}", *client.credentials(name), "--data", client.data(member), *peers]


def etcd_commands(client: MetaClient, peer_ports: list[int]) -> Iterator[list[str]]:
    peers = ",".join(f"{name}=https://127.0.0.1:{port}" for name, port in zip(client.names, peer_ports))
    for member, name in enumerate(client.names):
        certificate, key, authority = client.files(name)
        peer_url, url = (f"https://127.0.0.1:{ports[member]}" for ports in (peer_ports, client.ports))
        yield [
            "etcd", "--name", name, "--data-dir", client.data(member), "--log-level", "error",
            "--listen-client-urls", url, "--advertise-client-urls", url,
            "--listen-peer-urls", peer_url, "--initial-advertise-peer-urls", peer_url,
            "--initial-cluster", peers, "--initial-cluster-token", client.cluster.data, "--initial-cluster-state", "new",
            "--cert-file", certificate, "--key-file", key, "--trusted-ca-file", authority, "--client-cert-auth",
            "--peer-cert-file", certificate, "--peer-key-file", key, "--peer-trusted-ca-file", authority, "--peer-client-cert-auth",
            # Its default of 2 GiB could fill up within a long run, and it would then refuse writes.
            "--quota-backend-bytes", str(8 << 30)]


@contextmanager
def meta_servers(
    system: str, program: str, directory: str, *options: str, members: int = MEMBERS, has_own_disks: bool = False
) -> Iterator[MetaClient]:
    """Runs servers of one of the SYSTEMS with the options, and removes their files afterwards."""
    cluster, ports = Cluster(program, f"{directory}/{system}"), free_ports(2 * members)
    client = MetaClient(system, cluster, [f"{system}-{number + 1}" for number in range(members)], ports[:members])
    with ExitStack() as stack:
        os.makedirs(certificates := f"{cluster.data}/certificates")
        stack.callback(shutil.rmtree, cluster.data, ignore_errors=True)
        roles = ["client=admin", *(f"{name}=meta" for name in client.names)]
        run([program, "bench", "meta", "certificates", "--directory", certificates, *roles])
        if has_own_disks:
            client.disks = MemberDisks(cluster.data, client.names)
            stack.callback(client.disks.close)
        commands = etcd_commands(client, ports[members:]) if system == "etcd" else meta_commands(client)
        cluster.nodes = {name: [*command, *options] for name, command in zip(client.names, commands)}
        stack.enter_context(cluster.running())
        client.await_leader()
        yield client


def require_etcd() -> None:
    if not shutil.which("etcd"):
        raise Failure("etcd is missing: apt-get install etcd-server")
