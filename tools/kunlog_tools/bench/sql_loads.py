"""The loads of `tools/bench sql`. Each checks what it has done."""

import argparse
import re
import statistics
import time
from pathlib import Path
from typing import Any

from .common import Failure, percentile, run
from .postgresql import Database

ROWS = 200_000
PAYLOAD = "forty bytes of payload for every single row"
ACCOUNTS, INSERTED, SALES = "kunlog_bench_accounts", "kunlog_bench_insert", "kunlog_bench_sales"
ANY_ACCOUNT = f"\\set id random(1, {ROWS})\n"
# pgbench's script, and a query whose result grows by one with each statement.
STATEMENTS = {
    "read": (ANY_ACCOUNT + f"SELECT balance, payload FROM {ACCOUNTS} WHERE id = :id;", None),
    "update": (
        ANY_ACCOUNT + f"UPDATE {ACCOUNTS} SET balance = balance + 1 WHERE id = :id;",
        f"SELECT sum(balance) FROM {ACCOUNTS}"),
    # Each client counts for itself, so no two rows have the same key.
    "insert": (
        "\\set n :n + 1\n\\set id :before * 100000000000 + :client_id * 100000000 + :n\n"
        f"INSERT INTO {INSERTED} (id, client, payload) VALUES (:id, :client_id, '{PAYLOAD}');",
        f"SELECT count(*) FROM {INSERTED}"),
}
SCANS = {
    "count": f"SELECT count(*) FROM {SALES}",
    "sum": f"SELECT sum(amount) FROM {SALES}",
    "group": f"SELECT region, count(*), sum(amount) FROM {SALES} GROUP BY region ORDER BY region",
}
MARKED = "kunlog_bench_marked"
FILL = f"INSERT INTO {MARKED} SELECT g, 0 FROM generate_series(1, 100000) g"
# What prepares each, the timed command, and its number of rounds or rows.
ROUTINES = {
    "loop in PL/pgSQL": ("", "DO $$ DECLARE s int8 := 0; BEGIN FOR i IN 1..1000000 LOOP s := s + i; END LOOP; END $$", 1_000_000),
    "INSERT in such a loop": (
        "", f"DO $$ BEGIN FOR i IN 1..100000 LOOP INSERT INTO {MARKED} VALUES (i, 0); END LOOP; END $$", 100_000),
    "INSERT … SELECT": ("", FILL, 100_000),
    "the same with a trigger": (
        f"""CREATE OR REPLACE FUNCTION {MARKED}() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN new.mark := new.id % 7; RETURN new; END';
        CREATE TRIGGER mark BEFORE INSERT ON {MARKED} FOR EACH ROW EXECUTE FUNCTION {MARKED}()""", FILL, 100_000),
    "REFRESH of a filled view": (
        f"{FILL}; CREATE MATERIALIZED VIEW {MARKED}_view AS TABLE {MARKED}", f"REFRESH MATERIALIZED VIEW {MARKED}_view", 100_000),
}


def create(database: Database, table: str, columns: str, partitions: int = 4) -> None:
    """Kunlog's tables have hash partitions, which spread over its shards. PostgreSQL is faster without."""
    partitions = partitions if database.name == "kunlog" else 0
    database.psql(f"DROP TABLE IF EXISTS {table} CASCADE")
    database.psql(f"CREATE TABLE {table} ({columns})" + (" PARTITION BY HASH (id)" if partitions else ""))
    for part in range(partitions):
        database.psql(
            f"CREATE TABLE {table}_{part} PARTITION OF {table} FOR VALUES WITH (MODULUS {partitions}, REMAINDER {part})")


def prepare(database: Database) -> None:
    create(database, INSERTED, "id bigint PRIMARY KEY, client integer, payload text", partitions=0)
    create(database, ACCOUNTS, "id integer PRIMARY KEY, balance integer, payload text")
    database.psql(f"INSERT INTO {ACCOUNTS} SELECT n, 0, '{PAYLOAD}' FROM generate_series(1, {ROWS}) n")
    database.psql(f"VACUUM ANALYZE {ACCOUNTS}")


def clean(database: Database) -> None:
    database.psql(f"DROP TABLE IF EXISTS {ACCOUNTS}, {INSERTED}, {SALES}, {MARKED} CASCADE; DROP FUNCTION IF EXISTS {MARKED}")


def statements(
    database: Database, load: str, clients: int, arguments: argparse.Namespace, directory: Path
) -> dict[str, Any]:
    return pgbench(database, *STATEMENTS[load], clients, arguments, directory)


def pgbench(
    database: Database, text: str, counter: str | None, clients: int, arguments: argparse.Namespace, directory: Path
) -> dict[str, Any]:
    """One round. The counter's result must grow by one with each run of the script."""
    script = directory / "script.sql"
    script.write_text(text + "\n")
    before = int(database.psql(counter)) if counter else 0
    output = run([
        "pgbench", "-n", "-f", str(script), "-c", str(clients), "-j", str(min(clients, arguments.threads)),
        "-T", str(arguments.duration), "-M", arguments.protocol, "-D", "n=0", "-D", f"before={before}",
        "-l", f"--log-prefix={directory}/latencies"], env=database.environment())
    rate = re.search(r"^tps = ([0-9.]+)", output, re.MULTILINE)
    done = re.search(r"^number of transactions actually processed: (\d+)", output, re.MULTILINE)
    if not rate or not done:
        raise Failure(f"pgbench's output was not understood:\n{output}")
    if counter and (found := int(database.psql(counter)) - before) != int(done[1]):
        raise Failure(f"{database.name} acknowledged {done[1]} statements and holds the changes of {found}")
    latencies: list[float] = []
    for log in directory.glob("latencies.*"):
        # client, transaction, microseconds, …
        latencies += [int(line.split()[2]) / 1000 for line in log.read_text().splitlines()]
        log.unlink()
    latencies.sort()
    return {
        "count": int(done[1]), "per_second": float(rate[1]),
        "latency_milliseconds": {
            "mean": statistics.fmean(latencies), "p50": percentile(latencies, 0.50), "p99": percentile(latencies, 0.99),
            "maximum": latencies[-1]}}


def timed(database: Database, command: str, rows: int) -> dict[str, Any]:
    """One command over so many rows, as psql times it."""
    output = run(
        ["psql", "-XAt", "-v", "ON_ERROR_STOP=1", "-c", "\\timing on", "-c", command],
        env=dict(database.environment(), LC_ALL="C"))
    answer, _, timing = output.rpartition("Time: ")
    return {"count": rows, "per_second": rows / (float(timing.split()[0]) / 1000), "answer": answer}


def copy(database: Database, rows: int, directory: Path) -> dict[str, Any]:
    """Fills the table of the scans anew."""
    file = directory / "sales.tsv"
    if not file.exists():
        file.write_text("".join(f"{n}\t{n % 100}\t{n % 9973}.{n % 97:02}\t{PAYLOAD}\n" for n in range(rows)))
    create(database, SALES, "id integer PRIMARY KEY, region integer, amount numeric(12, 2), payload text")
    result = timed(database, f"\\copy {SALES} FROM '{file}'", rows)
    database.psql(f"VACUUM ANALYZE {SALES}")
    # Followers apply the rows after the commit. That must not slow down the next round.
    time.sleep(rows / 200_000 if database.name == "kunlog" else 0)
    return result


def routine(database: Database, load: str) -> dict[str, Any]:
    preparation, command, count = ROUTINES[load]
    create(database, MARKED, "id integer PRIMARY KEY, mark integer")
    database.psql(f"SELECT count(*) FROM {MARKED}; {preparation}")
    time.sleep(0.5)
    return timed(database, command, count)
