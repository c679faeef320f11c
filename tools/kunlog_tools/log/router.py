"""Compares the answers of examples/python/router.py with the pieces at which the cluster looks for the rows."""

import argparse
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import psycopg
from psycopg import sql

from kunlog_tools import ROOT
from kunlog_tools.bench.common import Failure, end_with_parent, wait_until
from kunlog_tools.cluster import Cluster, quick_start

# By table: the key's type, its value for the number n, and the options of the split.
KEYS = {
    "serials": ("int", "n", []),
    "bigints": ("bigint", "(n - 100) * 922337203685477", []),
    "booleans": ("boolean", "n % 2 = 0", []),
    "numerics": ("numeric(20, 3)", "(n - 100) / 8.0", []),
    "texts": ("text", "'é ' || n", []),
    "chars": ("char(12)", "'c' || n", []),
    "citexts": ("citext", "CASE n % 50 WHEN 0 THEN 'É' ELSE 'Ab' END || n", []),
    "byteas": ("bytea", "decode(md5(n::text), 'hex')", []),
    "uuids": ("uuid", "md5(n::text)::uuid", []),
    "dates": ("date", "date '1999-12-01' + n", []),
    "times": ("time", "time '00:00' + n * interval '1.5 s'", []),
    "stamps": ("timestamp", "timestamp '1999-12-31' + n * interval '1.25 hours'", []),
    "moments": ("timestamptz", "timestamptz '1999-12-31 00:00+02' + n * interval '1 hour'", []),
    "moods": ("mood", "(ARRAY['sad', 'fine', 'glad'])[n % 3 + 1]::mood", []),
    "ranges": ("int", "n", ["--at", "50", "--at", "120"]),
    "words": ("text", "md5(n::text)", ["--at", "5", "--at", "b"]),
}


class Router:
    def __init__(self, cluster: Cluster) -> None:
        folder = f"{cluster.data}/certificates"
        endpoints = ",".join(node["address"] for node in cluster.document("meta", "status")["nodes"])
        command = [sys.executable, "-B", str(ROOT / "examples/python/router.py"), "--endpoints", endpoints]
        command += ["--authority", f"{folder}/ca.pem", "--certificate", f"{folder}/operator.pem", "--key", f"{folder}/operator.key"]
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
            preexec_fn=end_with_parent)

    def ask(self, table: str, key: str | None) -> list[str]:
        """The record, tablet, shard and leader."""
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(f"public.{table}" + ("" if key is None else f"\t{key}") + "\n")
        self.process.stdin.flush()
        answer = self.process.stdout.readline().rstrip("\n").split("\t")
        if len(answer) != 4:
            raise Failure(f"the router answers {answer} for {key} in {table}")
        return answer

    def close(self) -> None:
        self.process.kill()
        self.process.wait()


def compare(connection: psycopg.Connection, router: Router, table: str) -> None:
    """While routes change, the router may lag for a moment."""
    name = sql.Identifier(table)

    def agrees(key: str | None) -> bool:
        condition = sql.SQL("IS NULL") if key is None else sql.SQL("= {}").format(key)
        explain = sql.SQL("EXPLAIN SELECT n FROM {} WHERE k {}").format(name, condition)
        plan = str(connection.execute(explain, prepare=False).fetchall())
        planned = [f"tablet {n}" for n in re.findall(r'FROM "t(\d+)"', plan)] + re.findall(r"on (shard \d+)", plan)
        if (answer := router.ask(table, key)[1:3]) != planned:
            raise Failure(f"{table}: the router names {answer} for {key}, and the cluster {planned}")
        return True

    for (key,) in connection.execute(sql.SQL("SELECT DISTINCT k::text FROM {}").format(name)).fetchall():
        wait_until("the router agrees", lambda: agrees(key), 5)  # noqa: B023


def check_failover(cluster: Cluster, router: Router) -> None:
    shard = int(router.ask("serials", "1")[2].split()[1])

    def names_leader() -> bool:
        leader = cluster.await_leaders()[shard - 1]
        address = next(node["address"] for node in cluster.status()["nodes"] if node["name"] == leader)
        return bool(router.ask("serials", "1")[3] == address)

    wait_until("the router names the leader", names_leader)
    first = router.ask("serials", "1")[3]
    with cluster.paused(cluster.await_leaders()[shard - 1]):
        wait_until("the router names another leader", lambda: router.ask("serials", "1")[3] not in (first, "no leader"))
    wait_until("the router names the new leader", names_leader)


def check_router(program: str, folder: str, given: argparse.Namespace) -> None:
    started = quick_start(program, folder, tolerates_stalls=True)
    with started as cluster, closing(Router(cluster)) as router, ThreadPoolExecutor() as pool:
        connection = psycopg.connect(f"host=127.0.0.1 port={cluster.port} user=abc password=abc dbname=postgres", autocommit=True)
        connection.execute("CREATE EXTENSION citext; CREATE TYPE mood AS ENUM ('sad', 'fine', 'glad')")
        for table, (kind, value, _) in KEYS.items():
            rows = f"SELECT n, {value} FROM generate_series(1, {given.keys}) n UNION ALL SELECT 0, NULL"
            connection.execute(f"CREATE TABLE {table} (n int, k {kind}); INSERT INTO {table} {rows}".encode())
        wait_until("the router knows the tables", lambda: router.ask(list(KEYS)[-1], None))
        for table, (_, _, options) in KEYS.items():
            pieces = options or ["--into", "3"]
            split = pool.submit(cluster.run, "table", "split", table, "--by", "k", "--alone", "--spread", *pieces)
            compare(connection, router, table)
            split.result()
            compare(connection, router, table)
        check_failover(cluster, router)
        connection.close()
    print(f"the router agrees on {given.keys} keys of {len(KEYS)} tables, and follows a failover")
