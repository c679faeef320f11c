"""Sessions add and remove their own rows of a small table, in transactions over two shards. None may meet a row or a lock."""

import threading
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from kunlog_tools.streams.site import expect

from .sessions import background
from .site import MYSQL_SHARDS, Site

# How many rows each session has. With many, MySQL would rather scan the table than use its key.
SIZES = (1, 3, 12)
ROUNDS = 40


def cycle(site: Site, number: int) -> None:
    keys = [100 * number + place for place in range(SIZES[number])]
    listed = ", ".join(map(str, keys))
    with site.session(number) as session:
        for turn in range(ROUNDS):
            insert = "INSERT INTO queue VALUES " + ", ".join(f"({key}, {turn})" for key in keys)
            for change, rows in ((insert, [(turn,)]), (f"DELETE FROM queue WHERE id IN ({listed}) AND turn = {turn}", [])):
                for sql in ("BEGIN", change, f"UPDATE turns SET n = n + 1 WHERE id = {number}", "COMMIT"):
                    session.run(sql)
                # A read waits until the shard has applied the commit, so some writes must follow without one.
                if turn % 2:
                    expect(f"row {keys[-1]} after {change}", session.run(f"SELECT turn FROM queue WHERE id = {keys[-1]}"), rows)


def read_fixed_rows(site: Site, number: int, stop: threading.Event) -> None:
    """These reads share queries to MySQL with those of other sessions."""
    with site.session(number) as session:
        while not stop.is_set():
            for key, rows in ((-number, [(number,)]), (-number - 10, [])):
                expect(f"row {key}", session.run(f"SELECT turn FROM queue WHERE id = {key}"), rows)


def check(site: Site) -> None:
    site.sql(
        f"CREATE TABLE queue (id int PRIMARY KEY, turn int) WITH (shard = {MYSQL_SHARDS[0]})",
        "CREATE TABLE turns (id int PRIMARY KEY, n int) WITH (shard = 1)",
        "INSERT INTO queue VALUES (-1, 1), (-2, 2)", f"INSERT INTO turns SELECT g, 0 FROM generate_series(0, {len(SIZES) - 1}) g")
    with background([partial(read_fixed_rows, site, number) for number in (1, 2)]), ThreadPoolExecutor() as pool:
        list(pool.map(partial(cycle, site), range(len(SIZES))))
    expect("commits", site.sql("SELECT n FROM turns"), [(2 * ROUNDS,)] * len(SIZES))
    site.sql("DROP TABLE queue, turns")
