"""A cluster on three machines that are network namespaces, with links that can be cut. Clients reach every machine at all times."""

from __future__ import annotations

import contextlib
import itertools
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from random import Random

from kunlog_tools.bench.common import Failure, run
from kunlog_tools.cluster import Cluster

HOSTS = {"a": "10.0.0.1", "b": "10.0.0.2", "c": "10.0.0.3"}
PARTITION_KINDS = ("full", "one-way", "link")
# No interface has this address. Frames to it vanish without an error, as on a broken link.
NOWHERE = "02:00:00:00:00:00"
# Names the network namespace that the check has left.
OUTER_NETWORK = "KUNLOG_SESSIONS_OUTER_NETWORK"
BRIDGE = "ip link set lo up; ip link add bridge0 up type bridge; ip address add 10.0.0.100/24 dev bridge0"
# Debian keeps `ip` outside an ordinary user's PATH.
ENVIRONMENT = os.environ | {"PATH": f"{os.environ.get('PATH', os.defpath)}:/usr/sbin:/sbin"}


def isolate() -> str | None:
    """Starts this program again in namespaces of its own, which end with it. There it returns None; else why that is impossible."""
    network = os.readlink("/proc/self/ns/net")
    if os.environ.get(OUTER_NETWORK, network) != network:
        return None
    unshare = ["unshare", "--net", "--pid", "--kill-child", "--mount-proc", *(["--map-root-user"] if os.getuid() else [])]
    try:
        _shell(f"{BRIDGE}; ip link add type veth", *unshare)
    except Failure as failure:
        return str(failure)
    # The shell stays as process 1, which reaps orphans.
    command = [*unshare, "bash", "-c", '"$@"; exit $?', "bash", sys.executable, *sys.orig_argv[1:]]
    return os.execvpe("unshare", command, os.environ | {OUTER_NETWORK: network})


def _shell(script: str, *prefix: str) -> None:
    try:
        subprocess.run([*prefix, "sh", "-ec", script], env=ENVIRONMENT, capture_output=True, text=True, check=True)
    except subprocess.CalledProcessError as error:
        raise Failure(error.stderr.strip()) from None
    except OSError as error:
        raise Failure(str(error)) from None


@dataclass(frozen=True, slots=True)
class Partition:
    text: str
    # Packets from the first machine to the second are lost.
    links: tuple[tuple[str, str], ...]

    @staticmethod
    def random(kind: str, chance: Random) -> Partition:
        one, *others = chance.sample(list(HOSTS), len(HOSTS))
        outward, inward = tuple((one, other) for other in others), tuple((other, one) for other in others)
        if kind == "full":
            return Partition(f"{one} is cut off", outward + inward)
        if kind == "link":
            return Partition(f"the link between {one} and {others[0]} is down", (outward[0], inward[0]))
        return chance.choice((Partition(f"{one} cannot send", outward), Partition(f"{one} cannot receive", inward)))


class Machines:
    """Installed as in docs/guides/install.md: each machine has one node of each group. Call `isolate` first."""

    def __init__(self, cluster: Cluster) -> None:
        """The machines get their folders beside the operator's, which is `cluster.data`."""
        self.cluster, self.directory = cluster, Path(cluster.data).parent
        # By machine: a process that keeps its namespace.
        self._keepers: dict[str, subprocess.Popen[bytes]] = {}

    def start(self) -> dict[str, str]:
        """Returns the addresses of the compute nodes, as libpq takes them."""
        if self.directory.exists():
            raise Failure(f"{self.directory} exists: remove it, or choose another --data")
        self.directory.mkdir()
        description, loops = self.directory / "cluster.toml", self.cluster.loops
        machines = "".join(f'{name} = "{host}"\n' for name, host in HOSTS.items())
        description.write_text(f'name = "sessions"\n[machines]\n{machines}[shards.1]\n[shards.2]\n[compute]\nloops = {loops}\n')
        self.cluster.run("cluster", "create", str(description))
        _shell(BRIDGE)
        for name in HOSTS:
            self._connect(name)
            token = os.path.join(self.cluster.data, "tokens", name)
            join = [self.cluster.program, "cluster", "join", token, "--data", str(self.directory / name)]
            run([*self._inside(name), *join], timeout=self.cluster.timeout_seconds)
        self.cluster.run("cluster", "apply", str(description))
        password = Path(self.cluster.data, "password").read_text().strip()
        return {
            f"compute-{name}": f"host={host} port=5432 user=admin password={password} dbname=postgres"
            for name, host in HOSTS.items()}

    def _connect(self, name: str) -> None:
        keeper = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; read _"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if not keeper.stdout or not keeper.stdout.readline():
            raise Failure(f"cannot make a network namespace for machine {name}")
        self._keepers[name] = keeper
        _shell(f"ip link add name to-{name} master bridge0 up type veth peer name eth0 netns {keeper.pid}")
        _shell(f"ip link set lo up; ip address add {HOSTS[name]}/24 dev eth0; ip link set eth0 up", *self._inside(name))

    def _inside(self, name: str) -> list[str]:
        return ["nsenter", "--net", "--target", str(self._keepers[name].pid)]

    def stop(self) -> None:
        for name, keeper in self._keepers.items():
            Cluster(self.cluster.program, str(self.directory / name), timeout_seconds=120).run("machine", "stop")
            keeper.communicate()

    def pids(self) -> dict[str, int]:
        """Of the nodes that run, by name."""
        pids = {}
        for group, name in itertools.product(("meta", "storage-1", "storage-2", "compute"), HOSTS):
            with contextlib.suppress(FileNotFoundError, ValueError):
                pids[f"{group}-{name}"] = int((self.directory / name / f"run/{group}-{name}.pid").read_text())
        return {node: pid for node, pid in pids.items() if Path(f"/proc/{pid}").exists()}

    def cut(self, partition: Partition) -> None:
        for sender, receiver in partition.links:
            _shell(f"ip neighbour replace {HOSTS[receiver]} lladdr {NOWHERE} nud permanent dev eth0", *self._inside(sender))

    def heal(self, partition: Partition) -> None:
        for sender, receiver in partition.links:
            _shell(f"ip neighbour delete {HOSTS[receiver]} dev eth0", *self._inside(sender))
