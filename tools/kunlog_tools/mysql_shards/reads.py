"""Reads by key through Kunlog and directly, and a wrapper's memory while it scans a large table."""

import re
import statistics
import time
from pathlib import Path

from kunlog_tools.bench.common import Failure, run
from kunlog_tools.streams.site import expect

from .site import COMPUTE_NODES, Site, report

KEYS = 50_000
ROUNDS, ROUND_SECONDS, THREADS = 3, 5, 8
ROW_BYTES, ROWS_PER_MEGABYTE = 4096, 256
MAXIMUM_MEGABYTES = 500


def check(site: Site, megabytes: int) -> None:
    by_key(site)
    scan(site, megabytes)


def rate(port: int, user: str, password: str, database: str) -> float:
    output = run([
        "sysbench", "oltp_point_select", "--db-driver=mysql", "--mysql-host=127.0.0.1", f"--mysql-port={port}",
        f"--mysql-user={user}", f"--mysql-password={password}", f"--mysql-db={database}", f"--table-size={KEYS}",
        "--rand-type=uniform", f"--threads={THREADS}", f"--time={ROUND_SECONDS}", "run"])
    return float(re.findall(r"queries: +\d+ +\(([\d.]+) per sec", output)[0])


def by_key(site: Site) -> None:
    site.sql(
        "CREATE TABLE sbtest1 (id int PRIMARY KEY, k int NOT NULL, c varchar(120) NOT NULL, pad varchar(60) NOT NULL)"
        " WITH (shard = 3)",
        f"INSERT INTO sbtest1 SELECT g, g, repeat(md5(g::text), 3), md5(g::text) FROM generate_series(1, {KEYS}) g")
    primary = site.caught_up(3)[0]
    # In turns, so that both see the same state of the machine.
    rounds = [
        (rate(site.port + COMPUTE_NODES, "abc", "abc", "public"), rate(primary.port, "reader", site.reader_password(), "postgres"))
        for _ in range(ROUNDS)]
    through, direct = (statistics.median(rates) for rates in zip(*rounds))
    report(f"reads by key, {THREADS} clients: {through:,.0f}/s through Kunlog, {direct:,.0f}/s directly: {through / direct:.2f}")
    site.sql("DROP TABLE sbtest1")


def scan(site: Site, megabytes: int) -> None:
    rows, batch = megabytes * ROWS_PER_MEGABYTE, 4 * ROWS_PER_MEGABYTE
    site.sql("CREATE TABLE large (id int PRIMARY KEY, body text) WITH (shard = 3)", *(
        f"INSERT INTO large SELECT g, repeat(md5(g::text), {ROW_BYTES // 32})"
        f" FROM generate_series({first + 1}, {min(first + batch, rows)}) g" for first in range(0, rows, batch)))
    (pid,) = site.pids_of(site.caught_up(3)[0].wrapper)
    # Linux then counts the peak anew.
    Path(f"/proc/{pid}/clear_refs").write_text("5")
    began = time.monotonic()
    expect("the scan's sums", site.sql("SELECT count(*), sum(length(body)) FROM large"), [(rows, rows * ROW_BYTES)])
    summed = time.monotonic()
    with site.postgres(timeout_seconds=3600) as session, session.translating("COPY"):
        with session.connection.cursor().copy("COPY (SELECT body FROM large) TO STDOUT") as copy:
            expect("bytes that a client has read", sum(len(part) for part in copy), rows * (ROW_BYTES + 1))
    peak = int(re.findall(r"VmHWM:\s+(\d+) kB", Path(f"/proc/{pid}/status").read_text())[0]) // 1024
    report(
        f"{megabytes} MB: summed in {summed - began:.1f} s, sent to a client in {time.monotonic() - summed:.1f} s;"
        f" the wrapper's peak memory was {peak} MB")
    if peak >= MAXIMUM_MEGABYTES:
        raise Failure(f"the wrapper took {peak} MB, not less than {MAXIMUM_MEGABYTES}")
    site.sql("DROP TABLE large")
