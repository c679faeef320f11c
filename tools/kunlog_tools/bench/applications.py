"""tools/bench applications: searches of text beside PostgreSQL, and dumps of single rows beside PostgreSQL and MariaDB."""

import argparse
import random
import re
import tempfile
import time
from collections.abc import Callable
from functools import partial
from itertools import accumulate
from pathlib import Path

from kunlog_tools.cluster import quick_start

from .common import Failure, progress, run
from .postgresql import Database, newest_postgresql, scratch_postgresql
from .sharded import MariaDBServer, mariadb

VOCABULARY = 50_000
QUIET_SECONDS = 20
SEARCHES = {
    "a rare word": "SELECT id FROM document WHERE words @@ to_tsquery('simple', 'w20000')",
    "a rare and a common word": "SELECT id FROM document WHERE words @@ to_tsquery('simple', 'w20000 & w3')",
    "the count of a frequent word": "SELECT count(*) FROM document WHERE words @@ to_tsquery('simple', 'w100')",
    "the ten best of two words": (
        "SELECT id FROM document, to_tsquery('simple', 'w1000 | w2000') q WHERE words @@ q "
        "ORDER BY ts_rank(words, q) DESC, id LIMIT 10"),
    "a phrase": "SELECT id FROM document WHERE words @@ to_tsquery('simple', 'w200 <-> w300')"}


def add_arguments(commands) -> None:
    parser = commands.add_parser("applications", help="searches of text, and dumps of single rows")
    parser.add_argument("--documents", type=int, default=1_000_000, help="(1000000); 0: no searches")
    parser.add_argument("--inserts", type=int, default=100_000, help="(100000); 0: no dumps")
    parser.add_argument("--scratch", default="/var/tmp", help="where the servers live (/var/tmp)")
    parser.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.documents, arguments.inserts) < 0:
        parser.error("--documents and --inserts cannot be negative")


def script(database: Database, text: str) -> None:
    run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1"], input=text, env=database.environment())


def documents(count: int) -> str:
    """Ten words each, as frequent as Zipf's law says."""
    chance, weights = random.Random(1), list(accumulate(1 / rank for rank in range(1, VOCABULARY + 1)))
    words = [f"w{rank}" for rank in range(1, VOCABULARY + 1)]
    texts = (enumerate(chance.choices(words, cum_weights=weights, k=10), 1) for _ in range(count))
    rows = (f"{number}\t" + " ".join(f"{word}:{place}" for place, word in text) for number, text in enumerate(texts))
    return (
        "CREATE TABLE document (id int PRIMARY KEY, words tsvector); COPY document FROM STDIN;\n" + "\n".join(rows)
        + "\n\\.\nCREATE INDEX ON document USING gin (words); VACUUM ANALYZE document;")


def milliseconds(database: Database, sql: str, folder: str) -> float:
    path = Path(folder, "search.sql")
    path.write_text(sql)
    report = run(["pgbench", "-n", "-f", str(path), "-T3"], env=database.environment())
    return float(re.findall(r"latency average = ([\d.]+)", report)[0])


def await_splits(kunlog: Database) -> None:
    """The manager splits so large a table by itself. Searches are timed once it has had nothing to do for a while."""
    began = quiet_since = time.monotonic()
    while time.monotonic() - quiet_since < QUIET_SECONDS:
        if kunlog.psql("SELECT count(*) FROM kunlog.migrations WHERE state NOT IN ('completed', 'rolled back')") != "0":
            quiet_since = time.monotonic()
            progress(f"the manager divides the table, {quiet_since - began:.0f} s so far")
        time.sleep(5)


def searches(both: list[Database], count: int, folder: str) -> None:
    text = documents(count)
    for database in both:
        began = time.monotonic()
        script(database, text)
        progress(f"{database.name} has loaded and indexed the documents in {time.monotonic() - began:.0f} s")
    await_splits(both[0])
    print("| Search | Kunlog | PostgreSQL | Ratio |\n|---|--:|--:|--:|")
    for name, sql in SEARCHES.items():
        if len({tuple(sorted(database.psql(sql).split())) for database in both}) > 1:
            raise Failure(f"the answers differ for {name}")
        own, peer = map(min, zip(*([milliseconds(database, sql, folder) for database in both] for _ in range(3)), strict=True))
        print(f"| {name} | {own:.2f} ms | {peer:.2f} ms | {own / peer:.1f} |", flush=True)


def dumps(name: str, loaders: list[Callable[[str], object]], count: int) -> None:
    for table, (head, tail) in {"in_one_transaction": ("BEGIN;", "COMMIT;"), "each_by_itself": ("", "")}.items():
        rows = "".join(f"INSERT INTO {table} VALUES ({n}, 'name {n}', {n % 977}.25, '2024-01-02');\n" for n in range(count))
        seconds = []
        for load in loaders:
            load(f"CREATE TABLE {table} (id int PRIMARY KEY, name varchar(40), amount decimal(8,2), day date);")
            began = time.monotonic()
            load(head + rows + tail)
            seconds.append(time.monotonic() - began)
        own, peer = seconds
        print(f"| {name}, {table.replace('_', ' ')} | {own:.1f} s | {peer:.1f} s | {own / peer:.1f} |", flush=True)


def benchmark(arguments: argparse.Namespace) -> None:
    scratch = tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch)
    peer = scratch_postgresql(newest_postgresql(None), arguments.scratch, ["-c", "shared_buffers=1GB"])
    with scratch as folder, quick_start(arguments.kunlog, folder) as cluster, peer as postgresql:
        both = [cluster.database, postgresql]
        if arguments.inserts:
            print("| Dump | Kunlog | The reference | Ratio |\n|---|--:|--:|--:|")
            dumps("psql", [partial(script, database) for database in both], arguments.inserts)
            Path(folder).chmod(0o755)
            other = MariaDBServer(folder, "mariadb", "127.0.0.1", lambda _: [])
            try:
                other.query("CREATE USER abc IDENTIFIED BY 'abc'; GRANT ALL ON *.* TO abc")
                ports = [cluster.port + 3, other.port]
                for number in ports:
                    mariadb(number, "CREATE DATABASE dump", "abc")
                dumps("mysql", [partial(mariadb, number, user="abc", database="dump") for number in ports], arguments.inserts)
            finally:
                other.stop()
        if arguments.documents:
            searches(both, arguments.documents, folder)
