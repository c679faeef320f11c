"""The transactions whose work `tools/bench counts` counts."""

import itertools
import random
from dataclasses import dataclass

from .libpq import Connection

ROWS = 20000
TABLES = f"""
    CREATE TABLE account (id int PRIMARY KEY, balance int, filler text) WITH (shard = 1);
    CREATE TABLE far_account (id int PRIMARY KEY, balance int, filler text) WITH (shard = 2);
    CREATE TABLE teller (id int PRIMARY KEY, balance int) WITH (shard = 1);
    CREATE TABLE branch (id int PRIMARY KEY, balance int) WITH (shard = 1);
    CREATE TABLE history (teller int, branch int, account int, amount int, made timestamp) WITH (shard = 1);
    CREATE TABLE entry (id int PRIMARY KEY, amount int, made timestamp) WITH (shard = 1);
    CREATE TABLE line (id int PRIMARY KEY, account int REFERENCES account) WITH (shard = 1);
    INSERT INTO account SELECT g, 0, repeat('x', 84) FROM generate_series(1, {ROWS}) g;
    INSERT INTO far_account SELECT * FROM account;
    INSERT INTO teller SELECT g, 0 FROM generate_series(1, 10) g;
    INSERT INTO branch SELECT * FROM teller"""
READ = "SELECT balance FROM account WHERE id = :id"
UPDATE = "UPDATE account SET balance = balance + 1 WHERE id = :id"
# The alias changes with each run, so no plan is reused.
NEW_JOIN = """SELECT a.balance, count(*) AS n:new FROM account a JOIN line l ON l.account = a.id LEFT JOIN entry e ON e.id = l.id
    WHERE a.id = :id GROUP BY a.balance ORDER BY 2"""
# How often a load repeats the statement that it adds to its base.
REPEATS = 4


@dataclass
class Load:
    title: str
    statements: list[str]
    # The number of transactions in one sample.
    times: int
    is_prepared: bool = True
    # The load whose counts are subtracted.
    base: str | None = None


def extra(title: str, statement: str, is_prepared: bool = True) -> Load:
    statements = ["BEGIN", UPDATE, *[statement] * REPEATS, "COMMIT"]
    return Load(f"each extra {title}", statements, 16, is_prepared, "block" if is_prepared else "unprepared-block")


def pgbench(accounts: str) -> list[str]:
    return [
        "BEGIN", f"UPDATE {accounts} SET balance = balance + :amount WHERE id = :id",
        f"SELECT balance FROM {accounts} WHERE id = :id",
        "UPDATE teller SET balance = balance + :amount WHERE id = :teller",
        "UPDATE branch SET balance = balance + :amount WHERE id = :branch",
        "INSERT INTO history VALUES (:teller, :branch, :id, :amount, CURRENT_TIMESTAMP)", "END"]


LOADS = {
    "read": Load("SELECT", [READ], 128),
    "unprepared-read": Load("SELECT, unprepared", [READ], 128, is_prepared=False),
    "update": Load("UPDATE", [UPDATE], 64),
    "block": Load("BEGIN, UPDATE, COMMIT", ["BEGIN", UPDATE, "COMMIT"], 48),
    "unprepared-block": Load("BEGIN, UPDATE, COMMIT, unprepared", ["BEGIN", UPDATE, "COMMIT"], 32, is_prepared=False),
    "extra-read": extra("SELECT", READ),
    "extra-update": extra("UPDATE", UPDATE),
    "extra-unprepared-update": extra("unprepared UPDATE", UPDATE, is_prepared=False),
    "extra-insert": extra("INSERT", "INSERT INTO entry VALUES (:new, 1, now())"),
    "extra-checked-insert": extra("INSERT with a foreign key check", "INSERT INTO line VALUES (:new, :id)"),
    "pgbench": Load("pgbench's transaction on one shard", pgbench("account"), 24),
    "two-shards": Load("pgbench's transaction on two shards", pgbench("far_account"), 24),
    "join": Load("a join of three tables, with its planning", [NEW_JOIN], 8, is_prepared=False),
}
NEW_KEYS = itertools.count(1)


class Client:
    """Sends the same messages as pgbench, but keeps its connection from one sample to the next."""

    def __init__(self, port: int) -> None:
        self.connection, self.random = Connection(port), random.Random(1)

    def warm_up(self) -> None:
        """A statement that misses the kernel's page cache goes to a worker thread, at several times the cost."""
        for table in ("account", "far_account"):
            self.connection.execute(f"SELECT sum(balance) FROM {table}")

    def run(self, load: Load, times: int | None = None) -> None:
        for statement in load.statements * (times or load.times):
            limits = {":id": ROWS, ":amount": 5000, ":teller": 10, ":branch": 10}
            values = {name: self.random.randint(1, limit) for name, limit in limits.items()} | {":new": next(NEW_KEYS)}
            used = {name: str(value) for name, value in values.items() if name in statement}
            for number, (name, value) in enumerate(used.items(), 1):
                statement = statement.replace(name, f"${number}" if load.is_prepared else value)
            if load.is_prepared:
                self.connection.execute_prepared(statement, list(used.values()))
            else:
                self.connection.execute(statement)
