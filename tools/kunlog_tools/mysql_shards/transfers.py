"""Transfers between accounts on both kinds of shard, through both protocols, while processes are killed and paused.

Each transfer also adds a row to a ledger. So the end shows which transfers are committed, and whether each is whole.
"""

import itertools
import random
import statistics
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial

from kunlog_tools.bench.common import Failure, wait_until
from kunlog_tools.streams.site import expect

from .faults import FAULTS, Faults
from .sessions import Session, SQLFailure, background
from .site import MYSQL_SHARDS, PATIENCE_SECONDS, Site, report

SHARDS = (1, *MYSQL_SHARDS)
ACCOUNTS_PER_SHARD = 20
ACCOUNTS = ACCOUNTS_PER_SHARD * len(SHARDS)
START_BALANCE = 1000
WRITERS, READERS = 6, 2


class Bank:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.numbers = itertools.count(1)
        # Numbers of transfers by what their clients were told.
        self.acknowledged: list[int] = []
        self.unknown: set[int] = set()
        self.sums = 0
        self.errors: Counter[str] = Counter()

    def create(self) -> None:
        """Accounts and ledger rows are on shard `SHARDS[place]`."""
        self.site.sql(
            "CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL) PARTITION BY RANGE (id)",
            "CREATE TABLE ledger (place int, id bigint, payer int, payee int, amount int, PRIMARY KEY (id, place))"
            " PARTITION BY LIST (place)")
        for place, shard in enumerate(SHARDS):
            first = place * ACCOUNTS_PER_SHARD
            self.site.sql(
                f"CREATE TABLE accounts_{shard} PARTITION OF accounts FOR VALUES FROM ({first}) TO ({first + ACCOUNTS_PER_SHARD})"
                f" WITH (shard = {shard})",
                f"CREATE TABLE ledger_{shard} PARTITION OF ledger FOR VALUES IN ({place}) WITH (shard = {shard})")
        self.site.sql(f"INSERT INTO accounts SELECT g, {START_BALANCE} FROM generate_series(0, {ACCOUNTS - 1}) g")

    def client(self, number: int, step: Callable[[Session], None], stop: threading.Event) -> None:
        """Repeats the step. Only the errors that docs/reference/errors.md allows may occur."""
        while not stop.is_set():
            try:
                with self.site.session(number) as session:
                    while not stop.is_set():
                        step(session)
            except SQLFailure as failure:
                if not failure.is_rolled_back and not failure.is_unknown:
                    raise
                self.errors[failure.state] += 1
                time.sleep(0.1)

    def transfer(self, session: Session) -> None:
        """A third of them stay on one shard. Accounts are locked in any order, so there are deadlocks too."""
        number, (payer, payee), amount = next(self.numbers), random.sample(range(ACCOUNTS), 2), random.randint(1, 50)
        session.run("BEGIN")
        session.run(f"UPDATE accounts SET balance = balance - {amount} WHERE id = {payer}")
        session.run(f"UPDATE accounts SET balance = balance + {amount} WHERE id = {payee}")
        session.run(f"INSERT INTO ledger VALUES ({payer // ACCOUNTS_PER_SHARD}, {number}, {payer}, {payee}, {amount})")
        try:
            session.run("COMMIT")
        except SQLFailure as failure:
            if failure.is_unknown:
                self.unknown.add(number)
            raise
        self.acknowledged.append(number)

    def audit(self, session: Session) -> None:
        found = session.run("SELECT count(*), sum(balance) FROM accounts")
        expect("the accounts and their sum", found, [(ACCOUNTS, ACCOUNTS * START_BALANCE)])
        self.sums += 1
        for number in self.acknowledged[-1:]:
            expect("the last acknowledged transfer", session.run(f"SELECT id FROM ledger WHERE id = {number}"), [(number,)])
        time.sleep(0.05)

    def await_progress(self, stop: threading.Event) -> None:
        transfers, sums = len(self.acknowledged), self.sums
        wait_until(
            "transfers and sums go on.",
            lambda: stop.is_set() or len(self.acknowledged) >= transfers + 20 and self.sums > sums, PATIENCE_SECONDS)

    def verify(self) -> None:
        ledger = self.site.sql("SELECT id, payer, payee, amount FROM ledger")
        committed = {row[0] for row in ledger}
        expect("acknowledged transfers that are lost", sorted(set(self.acknowledged) - committed), [])
        expect("refused transfers that are committed", sorted(committed - set(self.acknowledged) - self.unknown), [])
        balances = dict.fromkeys(range(ACCOUNTS), START_BALANCE)
        for _, payer, payee, amount in ledger:
            balances[payer] -= amount
            balances[payee] += amount
        expect("balances by the ledger", dict(self.site.sql("SELECT id, balance FROM accounts ORDER BY id")), balances)
        errors = ", ".join(f"{count} × {state}" for state, count in sorted(self.errors.items()))
        report(
            f"{len(self.acknowledged)} transfers acknowledged, {len(self.unknown)} unknown ({len(self.unknown & committed)} of"
            f" them committed), {self.sums} right sums; errors: {errors or 'none'}")


def schedule(chance: random.Random, only: list[str] | None) -> Iterator[str]:
    """Each round has every fault once. Even a short run has the first two."""
    first, others = ([], list(only)) if only else (list(FAULTS)[:2], list(FAULTS)[2:])
    while True:
        yield from first + chance.sample(others, len(others))


def expect_settled(site: Site, shard: int) -> None:
    """No server has a prepared branch left, and the replicas have the primary's rows."""
    def has_no_branch() -> bool:
        for server in site.servers(shard):
            with site.direct(server) as session:
                expect(f"XA RECOVER on {server.name}", session.run("XA RECOVER"), [])
        return True
    site.caught_up(shard)
    wait_until("all XA branches end.", has_no_branch, PATIENCE_SECONDS)
    for table in (f"accounts_{shard}", f"ledger_{shard}"):
        rows = site.sql(f"SELECT * FROM {table} ORDER BY id")
        for server in site.caught_up(shard):
            with site.direct(server) as session:
                found = session.run(f"SELECT * FROM postgres.{table} ORDER BY id")
            expect(f"rows of {table} that differ on {server.name}", sorted(set(found) ^ set(rows)), [])


def check(site: Site, seconds: float, seed: int, only: list[str] | None) -> None:
    chance = random.Random(seed)
    bank, faults = Bank(site), Faults(site, chance)
    bank.create()
    steps = [bank.transfer] * WRITERS + [bank.audit] * READERS
    injected: list[str] = []
    try:
        with background([partial(bank.client, number, step) for number, step in enumerate(steps)]) as stop:
            deadline = time.monotonic() + seconds
            bank.await_progress(stop)
            for name in schedule(chance, only):
                if stop.is_set() or time.monotonic() > deadline and len(injected) >= 2:
                    break
                injected.append(name)
                faults.inject(name)
                bank.await_progress(stop)
        for shard in MYSQL_SHARDS:
            expect_settled(site, shard)
        bank.verify()
    except Failure as failure:
        raise Failure(f"{failure}\n--seed {seed}; the last faults: {', '.join(injected[-5:])}") from None
    report(f"{len(injected)} faults (--seed {seed}); seconds until the shard took a write again:")
    for name, times in sorted(faults.outages.items()):
        report(f"  {name:28} {len(times):3} times, median {statistics.median(times):4.1f}, longest {max(times):4.1f}")
    site.sql("DROP TABLE accounts, ledger, " + ", ".join(f"probe_{shard}" for shard in MYSQL_SHARDS))
