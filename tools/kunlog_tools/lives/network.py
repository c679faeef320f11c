"""Cuts the shards' leaders off with nftables, in a network namespace of the check's own.

All nodes of a quick start share one address, and a leader reconnects from new ports. So during a partition the firewall drops the
data of every connection to a node until a thread has looked up its process and admitted it. TCP then sends the data again.
"""

import contextlib
import re
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from kunlog_tools.bench.common import Failure, progress, run, wait_until
from kunlog_tools.cluster import Cluster
from kunlog_tools.sessions.machines import ENVIRONMENT, isolate

ADMIT_EVERY_SECONDS = 0.1
# A line of `ss`: the local port, the peer's port and the process.
CONNECTION = re.compile(r":(\d+) +\S+:(\d+) +users:.*?pid=(\d+)")
TABLE = """table ip lives {
  set nodes { type inet_service; }
  set admitted { type inet_service . inet_service; }
  chain input {
    type filter hook input priority 0
    tcp flags syn accept
    tcp dport @nodes tcp sport . tcp dport != @admitted drop
    tcp sport @nodes tcp dport . tcp sport != @admitted drop
  }
}"""


class Network:
    """Creating it starts the program again in a new namespace, so do that before any server starts."""

    def __init__(self) -> None:
        if (reason := isolate()) is not None:
            raise Failure(f"cannot make a network namespace: {reason}")
        if run(["ip", "link", "show", "up"], env=ENVIRONMENT).strip():
            raise Failure("the network namespace is already in use, so the check does not change its firewall")
        run(["ip", "link", "set", "lo", "up"], env=ENVIRONMENT)
        self._nft(TABLE)

    @contextlib.contextmanager
    def partition(self, cluster: Cluster, is_full: bool) -> Iterator[None]:
        """Fails unless each shard elects another leader. If it is not full, compute nodes still reach the former leaders."""
        leaders = cluster.pids_of(*cluster.await_leaders())
        nodes = cluster.processes().values()
        names = {node["ports"]["grpc"]: node["name"] for node in nodes if node.get("pid") in leaders}
        peers = {node.get("pid") for node in nodes if node["role"] != "compute"}

        def is_cut(pid: int, port: int) -> bool:
            return pid in leaders or (port in names and (is_full or pid in peers))

        def has_new_leaders() -> bool:
            shards = cluster.status()["shards"]
            return all(shard.get("leader") not in (None, *names.values()) for shard in shards)

        text = f"{' and '.join(names.values())} are cut off from all {'nodes' if is_full else 'but the compute nodes'}"
        with self._firewall({node["ports"]["grpc"] for node in nodes}, is_cut):
            progress(text)
            wait_until(f"new leaders are elected while {text}", has_new_leaders)
            yield
        for name in names.values():
            self._rejoin(cluster, name)

    def _rejoin(self, cluster: Cluster, former: str) -> None:
        """A node is "up" before its links recover. Leadership transfers show that it has caught up and reaches each replica."""
        shard = next(shard for shard in cluster.status()["shards"] if former in shard["replicas"])
        for other in sorted(set(shard["replicas"]) - {former}):
            for name in (former, other):
                transfer = partial(cluster.run, "shard", "transfer", str(shard["id"]), "--to", name)
                wait_until(f"{name} takes the lead after the partition", transfer)

    @contextlib.contextmanager
    def _firewall(self, ports: set[int], is_cut: Callable[[int, int], bool]) -> Iterator[None]:
        """`is_cut` gets the process that has opened a connection, and the port to which it leads."""
        admitted: set[str] = set()
        healed = threading.Event()

        def admit() -> None:
            connections = CONNECTION.findall(run(["ss", "-Htnp"], env=ENVIRONMENT))
            allowed = {
                f"{own} . {port}" for own, port, pid in connections if int(port) in ports and not is_cut(int(pid), int(port))}
            if new := allowed - admitted:
                self._nft(f"add element ip lives admitted {{ {', '.join(new)} }}")
                admitted.update(new)

        def keep_admitting() -> None:
            while not healed.wait(ADMIT_EVERY_SECONDS):
                admit()

        admit()
        self._nft(f"add element ip lives nodes {{ {', '.join(map(str, ports))} }}")
        with ThreadPoolExecutor(1) as pool:
            admitting = pool.submit(keep_admitting)
            try:
                yield
            finally:
                healed.set()
                admitting.result()
                self._nft("flush set ip lives nodes; flush set ip lives admitted")

    def _nft(self, script: str) -> None:
        run(["nft", "--file", "-"], input=script + "\n", env=ENVIRONMENT)
