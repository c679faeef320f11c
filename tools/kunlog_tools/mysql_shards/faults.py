"""What happens to the cluster during the transfers. Each fault returns once a client can write to the shard again."""

import random
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import ExitStack, closing

from kunlog_tools.bench.common import wait_until
from kunlog_tools.streams.site import expect

from .site import COMPUTE_NODES, MYSQL_SHARDS, PATIENCE_SECONDS, Site
from .wrapper_reads import WrapperReads

PAUSE_SECONDS = 4


class Faults:
    def __init__(self, site: Site, chance: random.Random) -> None:
        self.site, self.chance = site, chance
        # For each fault, the seconds from its start until a write was acknowledged.
        self.outages: dict[str, list[float]] = defaultdict(list)
        self.name, self.shard, self.began = "", 0, 0.0
        for shard in MYSQL_SHARDS:
            site.sql(
                f"CREATE TABLE probe_{shard} (id int PRIMARY KEY, n int) WITH (shard = {shard})",
                f"INSERT INTO probe_{shard} VALUES (1, 0)")

    def inject(self, name: str) -> None:
        self.name, self.shard = name, self.chance.choice(MYSQL_SHARDS)
        self.primary, *replicas = self.site.servers(self.shard)
        self.replica = self.chance.choice(replicas)
        self.compute = f"compute-{self.chance.randrange(COMPUTE_NODES) + 1}"
        self.began = time.monotonic()
        FAULTS[name](self)
        self.site.await_health()

    def await_write(self) -> None:
        wait_until(
            f"shard {self.shard} takes a write after the fault {self.name}.",
            self.write, PATIENCE_SECONDS)
        self.outages[self.name].append(time.monotonic() - self.began)

    def write(self) -> bool:
        with self.site.postgres() as session:
            session.run(f"UPDATE probe_{self.shard} SET n = n + 1")
        return True

    def kill(self, *names: str) -> None:
        self.site.kill(*names)
        self.await_write()

    def pause_until_written(self, *names: str) -> None:
        with self.site.paused(*names):
            self.await_write()

    def pause(self, *names: str) -> None:
        with self.site.paused(*names):
            time.sleep(PAUSE_SECONDS)

    def switch_over(self) -> None:
        self.site.run("shard", "transfer", str(self.shard), "--force")

    def pause_primary_and_manager(self) -> None:
        """The manager is killed during the election, or shortly before it."""
        with self.site.paused(self.primary.name):
            time.sleep(self.chance.uniform(0, PAUSE_SECONDS))
            self.kill("manager-1")

    def wake_primary(self) -> None:
        """The former primary wakes up with a read waiting for it, and cannot learn of its successor from the meta nodes."""
        metas = ("meta-1", "meta-2", "meta-3")
        with closing(WrapperReads(self.site, self.primary.wrapper, f"probe_{self.shard}")) as reads, ExitStack() as later:
            expect("the primary's refusal of a read before its pause", reads.refusal(reads.send(PATIENCE_SECONDS)), None)
            with self.site.paused(self.primary.wrapper, self.primary.name):
                self.await_write()
                later.enter_context(self.site.paused(*metas))
                waiting = reads.send(2)
            served = [reads.refusal(waiting) is None, reads.refusal(reads.send(1)) is None]
        expect(f"reads that the former primary {self.primary.wrapper} has served", served, [False, False])


FAULTS: dict[str, Callable[[Faults], None]] = {
    "wake-primary": Faults.wake_primary,
    "kill-primary": lambda faults: faults.kill(faults.primary.name),
    "kill-primary-wrapper": lambda faults: faults.kill(faults.primary.wrapper),
    "kill-primary-and-wrapper": lambda faults: faults.kill(faults.primary.name, faults.primary.wrapper),
    "pause-primary": lambda faults: faults.pause_until_written(faults.primary.name),
    "pause-primary-wrapper": lambda faults: faults.pause_until_written(faults.primary.wrapper),
    "pause-primary-kill-manager": Faults.pause_primary_and_manager,
    "kill-replica": lambda faults: faults.kill(faults.replica.name),
    "kill-replica-wrapper": lambda faults: faults.kill(faults.replica.wrapper),
    "pause-replica": lambda faults: faults.pause(faults.replica.name, faults.replica.wrapper),
    "kill-all-servers": lambda faults: faults.kill(*(server.name for server in faults.site.servers(faults.shard))),
    "kill-compute": lambda faults: faults.site.kill(faults.compute),
    "pause-compute": lambda faults: faults.pause(faults.compute),
    "kill-manager": lambda faults: faults.site.kill("manager-1"),
    "pause-manager": lambda faults: faults.pause("manager-1"),
    "kill-sqlite-leader": lambda faults: faults.site.kill(faults.site.shard(1)["leader"]),
    "switchover": Faults.switch_over,
}
