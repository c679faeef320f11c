"""A table moves to a MySQL shard, between two of them and out again, while clients write to it."""

import hashlib
import random
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from decimal import Decimal
from functools import partial
from typing import Any

from kunlog_tools.bench.common import wait_until
from kunlog_tools.streams.site import expect

from .sessions import Session, SQLFailure, background
from .site import MYSQL_SHARDS, PATIENCE_SECONDS, Site, report

WRITERS = 4
BATCH_ROWS = 20_000


def row(key: int, version: int) -> tuple[int, int, str | None, Decimal]:
    return key, version, f"né {key} '{version}'" if key % 10 else None, Decimal(key % 1000 + version) / 4


def checksum(rows: Iterable[tuple[Any, ...]]) -> tuple[int, int]:
    """The number of rows, and a sum that does not depend on their order."""
    digests = [hashlib.md5(repr((*one[:3], f"{one[3]:.2f}")).encode()).digest()[:8] for one in rows]
    return len(digests), sum(int.from_bytes(digest) for digest in digests)


class Table:
    """The table, and what its writers have been told is in it."""

    def __init__(self, site: Site, rows: int) -> None:
        self.site = site
        # By key; None: no row. The last tenth is for inserts.
        self.versions: list[int | None] = [0] * rows + [None] * (rows // 10 + WRITERS)
        self.writes, self.longest_seconds = 0, 0.0
        self.has_failover = False
        site.sql(
            "CREATE TABLE moving (id bigint PRIMARY KEY, version int NOT NULL, note text, amount numeric(12, 2)) WITH (shard = 1)",
            "CREATE INDEX ON moving (version)")
        for first in range(0, rows, BATCH_ROWS):
            site.sql(
                "INSERT INTO moving SELECT g, 0, CASE WHEN g % 10 > 0 THEN 'né ' || g || ' ''0''' END, g % 1000 / 4.0"
                f" FROM generate_series({first}, {min(first + BATCH_ROWS, rows) - 1}) g")

    def write(self, number: int, stop: threading.Event) -> None:
        """Each writer has its own keys."""
        with self.site.session(number) as session:
            while not stop.is_set():
                key = random.randrange(number, len(self.versions), WRITERS)
                sql, version = self.change(key)
                began = time.monotonic()
                try:
                    session.run(sql)
                    self.versions[key] = version
                    self.writes += 1
                except SQLFailure as failure:
                    if self.has_failover and failure.is_unknown:
                        self.versions[key] = self.settled(session, key, (self.versions[key], version))
                    elif failure.state != "40001" and not (self.has_failover and failure.is_rolled_back):
                        raise
                self.longest_seconds = max(self.longest_seconds, time.monotonic() - began)
                time.sleep(0.005)

    @staticmethod
    def settled(session: Session, key: int, possible: tuple[int | None, int | None]) -> int | None:
        """The row's version after a write whose outcome is unknown."""
        found: list[int | None] = []
        def read() -> bool:
            found[:] = [version for (version,) in session.run(f"SELECT version FROM moving WHERE id = {key} FOR UPDATE")] or [None]
            return True
        wait_until(f"row {key} can be read.", read, PATIENCE_SECONDS)
        expect(f"whether row {key} has one of the versions {possible}", found[0] in possible, True)
        return found[0]

    def change(self, key: int) -> tuple[str, int | None]:
        """A statement, and the row's version after it."""
        former = self.versions[key]
        if former is not None and random.random() < 0.1:
            return f"DELETE FROM moving WHERE id = {key}", None
        _, version, text, amount = row(key, (former or 0) + 1)
        note = "NULL" if text is None else "'" + text.replace("'", "''") + "'"
        if former is None:
            return f"INSERT INTO moving VALUES ({key}, {version}, {note}, {amount})", version
        return f"UPDATE moving SET version = version + 1, note = {note}, amount = {amount} WHERE id = {key}", version

    def stored(self, source: Session, name: str) -> Iterator[tuple[Any, ...]]:
        for first in range(0, len(self.versions), BATCH_ROWS):
            yield from source.run(f"SELECT * FROM {name} WHERE id >= {first} AND id < {first + BATCH_ROWS}")

    def step(self, what: str, shard: int, *command: str, fault: Callable[[threading.Event], None] | None = None) -> None:
        """Runs a command under writes. Afterwards the table must be on this shard, with the writers' rows."""
        self.writes, self.longest_seconds = 0, 0.0
        self.has_failover = fault is not None
        with background([*(partial(self.write, number) for number in range(WRITERS)), *([fault] if fault else [])]) as stop:
            def await_writes() -> None:
                before = self.writes
                wait_until("writes go on.", lambda: stop.is_set() or self.writes > before + 20, PATIENCE_SECONDS)
            await_writes()
            began = time.monotonic()
            self.site.run(*command)
            seconds = time.monotonic() - began
            await_writes()
        report(f"{what}: {seconds:.1f} s, {self.writes} writes; the longest, with the cutover, took {self.longest_seconds:.2f} s")
        expect(f"the shard after {what}", self.site.shard_of("moving"), shard)
        wanted = checksum(row(key, version) for key, version in enumerate(self.versions) if version is not None)
        with self.site.postgres() as session:
            expect(f"rows and checksum after {what}", checksum(self.stored(session, "moving")), wanted)
        if shard in MYSQL_SHARDS:
            with self.site.direct(self.site.caught_up(shard)[-1]) as replica:
                expect(f"the same on a replica after {what}", checksum(self.stored(replica, "postgres.moving")), wanted)

    def move(self, what: str, shard: int, *options: str) -> None:
        self.step(what, shard, "table", "move", "moving", "--to", str(shard), *options)

    def reverse(self, shard: int) -> None:
        self.step(f"the way back to shard {shard}", shard, "migration", "reverse", str(self.site.last_migration()))

    def move_from_replica(self, what: str, source: int, target: int) -> None:
        """If the source has replicas, they must send the rows."""
        replicas = self.site.caught_up(source)[1:]
        def rows_read() -> int:
            total = 0
            for replica in replicas:
                with self.site.direct(replica) as session:
                    total += int(session.run("SHOW GLOBAL STATUS LIKE 'Handler_read_next'")[0][1])
            return total
        before = rows_read()
        self.move(what, target)
        if replicas:
            expect("whether replicas have read most rows", rows_read() - before > len(self.versions) // 2, True)

    def move_through_failover(self, failing: int, target: int) -> None:
        """The primary of the source or the target is killed once the target has rows."""
        primary, former, receiver = self.site.servers(failing)[0], self.site.last_migration(), self.site.servers(target)[0]
        def kill(stop: threading.Event) -> None:
            def has_rows() -> bool:
                with self.site.direct(receiver) as session:
                    return self.site.last_migration() > former and bool(session.run("SELECT 1 FROM postgres.moving LIMIT 1"))
            wait_until("the move begins.", has_rows, PATIENCE_SECONDS)
            self.site.kill(primary.name, primary.wrapper)
            stop.wait()
        self.await_drop(target)
        self.step(f"to shard {target}, with a failover of shard {failing}", target, "table", "move", "moving", "--to", str(target),
                  fault=kill)
        self.site.await_health()

    def await_drop(self, shard: int) -> None:
        def is_gone() -> bool:
            with self.site.direct(self.site.servers(shard)[0]) as session:
                return not session.run("SELECT 1 FROM information_schema.tables WHERE table_name LIKE 'moving%'")
        wait_until(f"shard {shard} drops its copy.", is_gone, PATIENCE_SECONDS)


def check(site: Site, rows: int) -> None:
    table = Table(site, rows)
    table.move("into MySQL, keeping the source", 3, "--keep-source")
    table.reverse(1)
    table.move("into MySQL", 3)
    table.move_from_replica("between MySQL shards", 3, 4)
    if len(site.servers(3)) > 1:
        table.move_through_failover(4, 3)
        table.move_through_failover(4, 4)
    table.move("out of MySQL, keeping the source", 2, "--keep-source")
    table.reverse(4)
    table.move("out of MySQL", 1)
    for shard in MYSQL_SHARDS:
        table.await_drop(shard)
    site.sql("DROP TABLE moving")
