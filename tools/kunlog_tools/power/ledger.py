"""What the clients were told."""

import itertools
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from kunlog_tools.power.waiting import Connection, pairs, require, value

ACCOUNTS = 50
SCHEMA = [
    *(f"CREATE TABLE accounts_{n} (id int PRIMARY KEY, balance bigint NOT NULL) WITH (shard = {n})" for n in (1, 2)),
    *(f"CREATE TABLE transfers_{n} (commit bigint PRIMARY KEY, account int, amount int) WITH (shard = {n})" for n in (1, 2)),
    *(f"INSERT INTO accounts_{n} SELECT id, 0 FROM generate_series(1, {ACCOUNTS}) id" for n in (1, 2)),
    "CREATE TABLE notes (id bigint PRIMARY KEY, commit bigint NOT NULL, size int NOT NULL, body text) WITH (shard = 1)",
    "CREATE TABLE tickets (id bigserial PRIMARY KEY, commit bigint NOT NULL) WITH (shard = 2)",
    "CREATE TABLE blobs (id int PRIMARY KEY, commit bigint, digest text, body bytea) WITH (shard = 1)",
]
WRITE_TO_BOTH_SHARDS = "UPDATE accounts_1 SET balance = balance WHERE id = 1; UPDATE accounts_2 SET balance = balance WHERE id = 1"


@dataclass
class Fact:
    """Something that `observe` reads, and the values that it may have: the acknowledged one, and those tried since."""

    observe: Callable[[Connection], object]
    allowed: set[object]

    @contextmanager
    def becoming(self, new: object) -> Iterator[None]:
        self.allowed.add(new)
        yield
        self.allowed = {new}


@dataclass
class Ledger:
    """Each commit has a number, which its rows carry. One that was sent without an answer is in doubt until the next check."""

    numbers: Iterator[int] = field(default_factory=lambda: itertools.count(1))
    acknowledged: set[int] = field(default_factory=set)
    in_doubt: set[int] = field(default_factory=set)
    facts: dict[str, Fact] = field(default_factory=dict)

    @contextmanager
    def commit(self) -> Iterator[int]:
        number = next(self.numbers)
        self.in_doubt.add(number)
        yield number
        self.acknowledged.add(number)

    def check(self, connection: Connection) -> None:
        present = whole_commits(connection)
        lost, invented = self.acknowledged - present, present - self.acknowledged - self.in_doubt
        require(not lost, f"{len(lost)} acknowledged commits are lost, such as {sorted(lost)[:5]}")
        require(not invented, f"commits that were absent have appeared: {sorted(invented)[:5]}")
        self.acknowledged, self.in_doubt = present, set()
        for name, fact in self.facts.items():
            found = fact.observe(connection)
            require(found in fact.allowed, f"{name} is {found}, and should be one of {fact.allowed}")
            fact.allowed = {found}


def whole_commits(connection: Connection) -> set[int]:
    """The commits that the tables hold, none of which may be partial."""
    first, second = (pairs(connection, f"SELECT commit, amount FROM transfers_{n}") for n in (1, 2))
    require(first == {number: -amount for number, amount in second.items()}, f"half transfers: {first.keys() ^ second.keys()}")
    for n in (1, 2):
        sums = pairs(connection, f"SELECT account, sum(amount) FROM transfers_{n} GROUP BY 1")
        balances = pairs(connection, f"SELECT id, balance FROM accounts_{n}")
        require(balances == {id: sums.get(id, 0) for id in range(1, ACCOUNTS + 1)}, f"accounts_{n} differs from its transfers")
    query = "SELECT commit, count(*) = min(size) AND bool_and(body = repeat(md5(id::text), 4)) FROM notes GROUP BY 1"
    notes = pairs(connection, query)
    require(all(notes.values()), f"partial or wrong notes: {[number for number, is_whole in notes.items() if not is_whole][:5]}")
    require(value(connection, "SELECT count(*) FROM blobs WHERE md5(body) <> digest") == 0, "a blob differs from its digest")
    return {*first, *notes, *(number for (number,) in connection.execute("SELECT commit FROM tickets"))}
