"""The loads of `tools/bench sql` that are whole transactions. Each checks what it has done."""

import argparse
import os
import re
from pathlib import Path
from typing import Any

from .common import Failure, run
from .postgresql import Database
from .sql_loads import pgbench

BRANCHES = 10
# The statements of pgbench's own transaction, on tables whose shards are chosen.
TRANSFER = f"""
\\set account random(1, {BRANCHES * 100_000})
\\set teller random(1, {BRANCHES * 10})
\\set branch random(1, {BRANCHES})
\\set delta random(-5000, 5000)
BEGIN;
UPDATE NAME_accounts SET balance = balance + :delta WHERE id = :account;
SELECT balance FROM NAME_accounts WHERE id = :account;
UPDATE NAME_tellers SET balance = balance + :delta WHERE id = :teller;
UPDATE NAME_branches SET balance = balance + :delta WHERE id = :branch;
INSERT INTO NAME_history VALUES (:teller, :branch, :account, :delta, CURRENT_TIMESTAMP);
END;"""
SIZES = {"accounts": BRANCHES * 100_000, "tellers": BRANCHES * 10, "branches": BRANCHES}


def tables(shards: int) -> list[str]:
    return [f"kunlog_bench_{shards}_{name}" for name in (*SIZES, "history")]


def prepare_transfers(database: Database, shards: int) -> None:
    """With two shards, the accounts are on one, and the other tables on the other."""
    def place(shard: int) -> str:
        return f"WITH (shard = {shard})" if database.name == "kunlog" else ""
    *filled, history = tables(shards)
    database.psql(f"DROP TABLE IF EXISTS {', '.join(tables(shards))}")
    for table, size, shard in zip(filled, SIZES.values(), (shards, 1, 1), strict=True):
        database.psql(f"CREATE TABLE {table} (id int PRIMARY KEY, balance int, filler char(84)) {place(shard)}")
        database.psql(f"INSERT INTO {table} SELECT n, 0, '' FROM generate_series(1, {size}) n")
        database.psql(f"VACUUM ANALYZE {table}")
    database.psql(f"CREATE TABLE {history} (teller int, branch int, account int, balance int, made timestamp) {place(1)}")


def transfers(database: Database, shards: int, arguments: argparse.Namespace, directory: Path) -> dict[str, Any]:
    script = TRANSFER.replace("NAME", f"kunlog_bench_{shards}")
    result = pgbench(database, script, f"SELECT count(*) FROM {tables(shards)[-1]}", arguments.clients, arguments, directory)
    if len({database.psql(f"SELECT sum(balance) FROM {table}") for table in tables(shards)[1:]}) != 1:
        raise Failure(f"the balances of {database.name} differ")
    return result


def sysbench(database: Database, script: str, *words: str) -> str:
    command = [
        "sysbench", script, "--db-driver=pgsql", f"--pgsql-host={database.host}", f"--pgsql-port={database.port}",
        f"--pgsql-user={database.user}", f"--pgsql-password={database.password}", f"--pgsql-db={database.database}", *words]
    return run(command, env=dict(database.environment(), LUA_PATH=f"{os.path.dirname(script)}/?.lua;;"), timeout=1800)


def rate(output: str) -> dict[str, Any]:
    count, per_second = re.findall(r"transactions: +(\d+) +\(([\d.]+)", output)[0]
    return {"count": int(count), "per_second": float(per_second)}


def oltp(database: Database, script: str, *words: str) -> str:
    return sysbench(database, script, "--tables=2", "--table-size=100000", "--rand-type=uniform", *words)


def oltp_round(database: Database, script: str, arguments: argparse.Namespace) -> dict[str, Any]:
    return rate(oltp(database, script, f"--threads={arguments.clients}", f"--time={arguments.duration}", "run"))


def tpcc(database: Database, arguments: argparse.Namespace, *words: str) -> str:
    return sysbench(database, f"{arguments.tpcc}/tpcc.lua", "--tables=1", "--scale=2", *words)


def tpcc_round(database: Database, level: str, arguments: argparse.Namespace) -> dict[str, Any]:
    return rate(tpcc(database, arguments, "--threads=8", f"--trx_level={level}", f"--time={2 * arguments.duration}", "run"))
