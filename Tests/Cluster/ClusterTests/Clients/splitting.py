"""Tables under load while they are split and merged.

Each client inserts, renumbers and deletes accounts of its own, writes a journal without a key in the same transaction, and counts
up tallies that all share, by an upsert on their second unique key. Afterwards every table must hold just what was acknowledged.
A statement may fail only with 40001, or, with --kills, as it may when a process dies. Prints one JSON line.
"""
import argparse
import asyncio
import json
import os
import random
import sys

import asyncpg  # type: ignore[import-untyped]
from operating import is_transient

TABLES = """
CREATE TABLE account (gone int, id bigint PRIMARY KEY, email text NOT NULL UNIQUE, pad text);
ALTER TABLE account DROP COLUMN gone;
CREATE TABLE journal (email text, id bigint);
CREATE TABLE tally (id serial PRIMARY KEY, name int NOT NULL UNIQUE, hits int NOT NULL);
INSERT INTO account SELECT -g, 'old' || g, repeat('x', 100) FROM generate_series(1, 3000) g;
INSERT INTO journal SELECT email, id FROM account;
"""
COUNT = "INSERT INTO tally (name, hits) VALUES ($1, 1) ON CONFLICT (name) DO UPDATE SET hits = tally.hits + 1"
FAILURES = (asyncpg.PostgresError, OSError, asyncio.TimeoutError, asyncpg.InterfaceError)


class Load:
    def __init__(self, options):
        self.options = options
        self.statements = self.hits = self.unknown_hits = self.refused = 0
        self.accounts = {f"old{number}": -number for number in range(1, 3001)}
        self.unknown, self.violations = set(), []

    async def connect(self, number):
        while True:
            try:
                return await asyncpg.connect(
                    host="127.0.0.1", port=self.options.port + number % 3, user="abc", password="abc", database="postgres")
            except FAILURES:
                if not self.options.kills:
                    raise
                await asyncio.sleep(0.05)

    @staticmethod
    async def change(connection, email, old, new):
        """Gives an account another number; None: it has none before, or afterwards."""
        async with connection.transaction():
            if old is None:
                tags = [await connection.execute("INSERT INTO account VALUES ($1, $2, 'p')", new, email),
                        await connection.execute("INSERT INTO journal VALUES ($1, $2)", email, new)]
            elif new is None:
                tags = [await connection.execute(f"DELETE FROM {table} WHERE id = $1", old) for table in ("account", "journal")]
            else:
                tags = [await connection.execute(f"UPDATE {table} SET id = $2 WHERE id = $1", old, new)
                        for table in ("account", "journal")]
        return all(tag.endswith(" 1") for tag in tags)

    async def client(self, number):
        draw, connection, own, count = random.Random(number), await self.connect(number), [], 0
        while not os.path.exists(self.options.until_file):
            count += 1
            kind, email = draw.random(), None
            try:
                if kind < 0.3:
                    await connection.execute(COUNT, draw.randrange(count // 10 + 5))
                    self.hits += 1
                else:
                    email = own.pop(draw.randrange(len(own))) if own and kind < 0.6 else f"{number}-{count}"
                    new = None if kind < 0.4 and email in self.accounts else count * 100 + number
                    if not await self.change(connection, email, self.accounts.get(email), new):
                        self.violations.append(f"{email} was not found")
                    self.accounts[email] = new
                    own += [] if new is None else [email]
                self.statements += 1
            except FAILURES as error:
                state = getattr(error, "sqlstate", None)
                if state == "40001":
                    self.refused += 1
                    continue
                if not self.options.kills or not is_transient(state):
                    self.violations.append(f"{state} {error}")
                    break
                self.unknown.add(email)
                self.unknown_hits += email is None
                connection.terminate()
                connection = await self.connect(draw.randrange(3))
        await connection.close()

    async def check(self, connection):
        expected = sorted(pair for pair in self.accounts.items() if pair[1] is not None and pair[0] not in self.unknown)
        accounts, journal = [sorted(map(tuple, await connection.fetch(f"SELECT email, id FROM {table}")))
                             for table in ("account", "journal")]
        if accounts != journal or [pair for pair in accounts if pair[0] not in self.unknown] != expected:
            self.violations.append(f"rows differ: {sorted(set(accounts) ^ set(journal) | set(accounts) ^ set(expected))[:5]}")
        for email, number in random.Random(0).sample(accounts, 200):
            if await connection.fetchval("SELECT email FROM account WHERE id = $1", number) != email:
                self.violations.append(f"account {number} is not in its piece")
        hits, twice = await connection.fetchrow("SELECT sum(hits), count(*) - count(DISTINCT name) FROM tally")
        if twice or not self.hits <= hits <= self.hits + self.unknown_hits:
            self.violations.append(f"{hits} hits instead of {self.hits}, and {twice} names twice")

    async def run(self):
        connection = await self.connect(0)
        await connection.execute(TABLES)
        await connection.close()
        with open(self.options.ready_file, "w", encoding="utf-8"):
            pass
        await asyncio.gather(*(self.client(number) for number in range(self.options.connections)))
        await self.check(await self.connect(1))
        print(json.dumps({
            "statements": self.statements, "rows": len(self.accounts), "refused": self.refused,
            "violations": self.violations[:10]}))
        return 1 if self.violations else 0


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--until-file", required=True)
    parser.add_argument("--ready-file", required=True)
    parser.add_argument("--connections", type=int, default=4)
    parser.add_argument("--kills", action="store_true")
    sys.exit(asyncio.run(Load(parser.parse_args()).run()))


if __name__ == "__main__":
    main()
