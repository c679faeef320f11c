"""Debezium's connector takes a snapshot and follows transfers over two shards, with a restart. Arguments: the port, a folder."""

import json
import os
import sys
import threading
import time
from typing import Any

import psycopg
from pydbzengine import BasePythonChangeHandler, DebeziumJsonEngine  # type: ignore[import-not-found]

TRANSFERS = 400
port, folder = sys.argv[1:]
database = psycopg.connect(f"host=127.0.0.1 port={port} user=abc password=abc dbname=debezium", autocommit=True)
database.execute("""
    CREATE TABLE east (id int PRIMARY KEY, step int) WITH (shard = 1);
    CREATE TABLE west (id int PRIMARY KEY, step int) WITH (shard = 2);
    INSERT INTO east VALUES (1, 0); INSERT INTO west VALUES (1, 0)""")
seen: list[tuple[str, str, int]] = []


class Handler(BasePythonChangeHandler):  # type: ignore[misc]
    def handleJsonBatch(self, records: list[Any]) -> None:  # noqa: N802
        for change in (json.loads(str(record.value())) for record in records):
            seen.append((change["op"], change["source"]["table"], change["after"]["step"]))


def fail(reason: str) -> None:
    """Java's threads would keep the process alive."""
    print(reason, file=sys.stderr, flush=True)
    os._exit(1)


def follow(steps: range) -> None:
    engine = DebeziumJsonEngine(handler=Handler(), properties={
        "name": "check", "topic.prefix": "check", "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "plugin.name": "pgoutput", "database.hostname": "127.0.0.1", "database.port": port, "database.user": "abc",
        "database.password": "abc", "database.dbname": "debezium", "converter.schemas.enable": "false",
        "offset.storage.file.filename": f"{folder}/offsets", "offset.flush.interval.ms": "0", "errors.max.retries": "0"})
    thread = threading.Thread(target=engine.run, daemon=True)
    thread.start()

    def wait_for(count: int) -> None:
        deadline = time.monotonic() + 60
        while len(seen) < count:
            if time.monotonic() > deadline or not thread.is_alive():
                fail(f"{len(seen)} of {count} changes have come; the last: {seen[-4:]}")
            time.sleep(0.1)
    wait_for(2)
    for step in steps:
        database.execute(f"UPDATE west SET step = {step}; UPDATE east SET step = {step}")
    wait_for(2 * steps.stop)
    engine.close()
    thread.join()


follow(range(1, TRANSFERS // 2))
follow(range(TRANSFERS // 2, TRANSFERS))
wanted = [("u" if step else "r", table, step) for step in range(TRANSFERS) for table in ("east", "west")]
if seen != wanted:
    fail(f"the first difference: {next((pair for pair in zip(seen, wanted, strict=False) if pair[0] != pair[1]), seen[-4:])}")
