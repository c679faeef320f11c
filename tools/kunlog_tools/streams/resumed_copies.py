"""An import's first copy is interrupted while the application writes."""

import random
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any

import psycopg
import pymysql

from kunlog_tools.bench.common import Failure, wait_until

from . import mysql_imports, postgresql_imports
from .site import Site, expect

ROWS = 120_000
WRITERS = 3
TABLES = ["parent", "child", "events", "tallies"]
SCHEMA = f"""
    CREATE TABLE digits (d int); INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
    CREATE TABLE events (n int);
    INSERT INTO events SELECT a.d + 10 * b.d + 100 * c.d + 1000 * d.d + 10000 * e.d
      FROM digits a, digits b, digits c, digits d, digits e WHERE e.d < 2;
    CREATE TABLE parent (id int PRIMARY KEY, code int UNIQUE, pad text);
    INSERT INTO parent SELECT n * 6 + d, n * 6 + d, repeat('x', 110) FROM events, digits WHERE d < 6 ORDER BY 1;
    CREATE TABLE child (id int, tag varchar(9), PRIMARY KEY (tag, id),
      FOREIGN KEY (id) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE);
    CREATE INDEX child_id ON child (id);
    INSERT INTO child SELECT id, CASE WHEN id % 4 = 0 THEN 'a' ELSE 'B' END FROM parent WHERE id % 2 = 0;
    CREATE TABLE tallies (writer int, n int); INSERT INTO tallies SELECT d, 0 FROM digits WHERE d < {WRITERS}"""


def write(connect: Callable[[], Any], writer: int, done: threading.Event) -> None:
    """The writers share no rows, so only the import can make one fail."""
    ids = list(range(writer, ROWS, WRITERS))
    random.Random(writer).shuffle(ids)
    with connect() as connection:
        cursor = connection.cursor()
        while ids and not done.wait(0.2):
            gone, heir = ids.pop(), ids.pop()
            for sql in (
                    f"DELETE FROM parent WHERE id = {gone}",
                    f"UPDATE parent SET code = {gone}, id = {gone if gone % 2 else heir + ROWS} WHERE id = {heir}",
                    "INSERT INTO events VALUES (1)", f"UPDATE tallies SET n = n + 1 WHERE writer = {writer}"):
                cursor.execute(sql)
            connection.commit()


def interrupt(site: Site, name: str, url: str, connect: Callable[[], Any], disconnect: Callable[[], object]) -> None:
    def copied() -> int:
        return int(str(site.state(name)["bytes"]))

    def has_copied(count: int) -> bool:
        seen.append(copied())
        return seen[-1] > count
    seen: list[int] = []
    done = threading.Event()
    with ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(write, connect, writer, done) for writer in range(WRITERS)]
        try:
            site.start_import(url, "--throttle", "512KiB", "--no-wait")
            for disturb in (partial(site.kill, "manager-1"), disconnect):
                wait_until("more rows are copied", partial(has_copied, copied() + 3_000_000))
                expect("the state", site.state(name)["state"], "copying")
                disturb()
                time.sleep(1)
            wait_until("the copy ends", lambda: site.state(name)["state"] != "copying", 120)
        finally:
            done.set()
        expect("the writers' errors", [one.exception() for one in writers], [None] * WRITERS)
    site.run("import", "watch", name)
    expect("the progress", seen, sorted(seen))
    expect(f"{copied()} bytes were loaded, of about 15.5 MB", copied() < 17_000_000, True)
    site.hand_over("cut", name)


def postgresql(site: Site) -> None:
    source, target, url = postgresql_imports.pair(site, "resumed_pg")
    source.psql(SCHEMA)
    connect = partial(
        psycopg.connect, host=source.host, port=source.port, user=source.user, password=source.password, dbname=source.database)
    interrupt(site, "resumed_pg", url, connect, partial(source.psql, """
        SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE application_name = 'kunlog import' AND datname = current_database()"""))
    postgresql_imports.expect_same(source, target, TABLES)


def mysql(site: Site) -> None:
    """The import's user has neither RELOAD nor SUPER."""
    source, target, url = mysql_imports.pair(site, "resumed_my")
    source(SCHEMA)
    site.mariadb.query(f"""
        CREATE USER mover IDENTIFIED BY 'abc'; GRANT ALL ON resumed_my.* TO mover;
        GRANT REPLICATION CLIENT, REPLICATION SLAVE{", XA_RECOVER_ADMIN" if site.mysqld else ""} ON *.* TO mover""")
    connect = partial(
        pymysql.connect, host="127.0.0.1", port=site.mariadb.port, user="abc", password="abc", database="resumed_my",
        init_command="SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED")

    def disconnect() -> None:
        for session in source("SELECT id FROM information_schema.processlist WHERE user = 'mover'").split():
            # The import closes its other connections when one fails.
            with suppress(Failure):
                source(f"KILL {session}")
    interrupt(site, "resumed_my", url.replace("abc@", "mover@"), connect, disconnect)
    mysql_imports.expect_same(source, target, dict.fromkeys(TABLES, "*"))
