"""tools/bench backup: how fast a shard is backed up and restored, and what that costs its clients, beside pg_basebackup."""

import argparse
import contextlib
import os
import random
import shutil
import tempfile
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from kunlog_tools.cluster import Cluster, quick_start

from .common import Failure, consecutive_ports, percentile, progress, require_disk, run
from .postgresql import Database, newest_postgresql, scratch_postgresql

# Four rows fill a page of SQLite. Their text is hexadecimal, so it compresses to half.
ROW_BYTES, BATCH = 960, 20_000
LOAD = "\\set id random(1, 10000)\nSELECT n FROM counters WHERE id = :id;\nUPDATE counters SET n = n + 1 WHERE id = :id;\n"
TOTALS = "SELECT (SELECT count(*) FROM documents), sum(n) FROM counters"


def add_arguments(commands) -> None:
    backup = commands.add_parser("backup", help="a backup under load, and its restore")
    backup.add_argument("--gigabytes", type=float, default=1, help="of rows (1); each replica needs three times that")
    backup.add_argument("--replicas", type=int, default=3, help="of the shard (3)")
    backup.add_argument("--rate", type=int, default=300, help="reads with an update, per second (300)")
    backup.add_argument("--max-rate", type=int, nargs="*", default=[], help="further backups, limited to so many MB/s")
    backup.add_argument("--later", type=int, default=10, help="seconds of load between backup and restored moment (10)")
    backup.add_argument("--scratch", default="/var/tmp", help="where the servers live, on the disk to be measured (/var/tmp)")
    backup.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.gigabytes, arguments.replicas, arguments.rate, arguments.later, *arguments.max_rate) <= 0:
        parser.error("every number must be above 0")


def fill(database: Database, gigabytes: float, options: str = "") -> None:
    database.psql(f"CREATE TABLE documents (id bigint PRIMARY KEY, body text) {options}")
    database.psql(f"CREATE TABLE counters (id int PRIMARY KEY, n int) {options}")
    database.psql("INSERT INTO counters SELECT g, 0 FROM generate_series(1, 10000) g")
    chance, rows = random.Random(1), int(gigabytes * 1e9 / ROW_BYTES)
    for first in range(0, rows, BATCH):
        if first % (50 * BATCH) == 0:
            progress(f"{database.name}: {first:,} of {rows:,} rows …")
        text = "".join(f"{key}\t{chance.randbytes(ROW_BYTES // 2).hex()}\n" for key in range(first, min(rows, first + BATCH)))
        run(["psql", "-X", "-c", "COPY documents FROM STDIN"], input=text, env=database.environment())
    os.sync()


def under_load(database: Database, rate: int, directory: Path, work: Callable[[], object]) -> tuple[float, float]:
    """The seconds that the work takes, and the clients' p99 in milliseconds meanwhile."""
    (directory / "load.sql").write_text(LOAD)
    is_over = threading.Event()

    def load() -> None:
        while not is_over.is_set():
            run(["pgbench", "-n", "-f", "load.sql", "-c4", "-T3", f"-R{rate}", "-l"], cwd=directory, env=database.environment())

    with ThreadPoolExecutor() as pool:
        clients, start = pool.submit(load), time.time()
        try:
            work()
        finally:
            is_over.set()
        end = time.time()
        clients.result()
    latencies = []
    for log in directory.glob("pgbench_log.*"):
        # client, transaction, microseconds, script, its end in seconds and microseconds
        rows = [line.split() for line in log.read_text().splitlines()]
        # The first ones wait while pgbench opens its other connections.
        latencies += [int(row[2]) / 1000 for row in rows if int(row[1]) > 20 and int(row[4]) + int(row[5]) / 1e6 <= end]
        log.unlink()
    return end - start, percentile(sorted(latencies), 0.99)


def measure(database: Database, command: list[str], arguments: argparse.Namespace, directory: Path) -> float:
    """Prints what a backup costs, and returns its seconds."""
    progress(f"{database.name}: load, then a backup …")
    # The first round lets the server finish what the filling has left to do.
    for _ in range(2):
        _, before = under_load(database, arguments.rate, directory, lambda: time.sleep(15))
    seconds, during = under_load(database, arguments.rate, directory, lambda: run(command, env=database.environment()))
    print(
        f"{database.name}: backup {arguments.gigabytes * 1000 / seconds:.0f} MB/s;"
        f" p99 {before:.1f} ms before, {during:.1f} ms meanwhile ({during / before:.2f} ×)", flush=True)
    return seconds


def restore(program: str, folder: str, totals: str, directory: Path) -> float:
    """The seconds until the restored cluster answers with the last update."""
    port, start = consecutive_ports(130), time.monotonic()
    copy = Cluster(program, str(directory / "restored"), timeout_seconds=None)
    copy.restore(folder, port + 5, port)
    progress(f"the files are written after {time.monotonic() - start:.0f} s …")
    with copy.running():
        while time.monotonic() - start < 3600:
            with contextlib.suppress(Failure):
                copy.database.psql("SELECT sum(n) FROM counters")
                break
        seconds = time.monotonic() - start
        if (found := copy.database.psql(TOTALS)) != totals:
            raise Failure(f"the restored cluster has {found}, not {totals}")
    shutil.rmtree(copy.data)
    return seconds


def benchmark(arguments: argparse.Namespace) -> None:
    program, binaries = arguments.kunlog, newest_postgresql(None)
    with tempfile.TemporaryDirectory(prefix="kunlog-bench-", dir=arguments.scratch) as name:
        require_disk(name)
        directory, folder = Path(name), f"{name}/backups"
        with quick_start(program, name) as cluster:
            kunlog, cluster.timeout_seconds = cluster.database, None
            cluster.run("shard", "add", "--replicas", str(arguments.replicas))
            fill(kunlog, arguments.gigabytes, "WITH (shard = 3)")
            create = [program, "backup", "create", "--folder", folder, "--data", cluster.data, "--full"]
            ours = measure(kunlog, create, arguments, directory)
            for rate in arguments.max_rate:
                measure(kunlog, [*create, "--max-rate", str(rate), "--keep", "1"], arguments, directory)
            under_load(kunlog, arguments.rate, directory, lambda: time.sleep(arguments.later))
            cluster.run("backup", "archive", "--folder", folder)
            totals = kunlog.psql(TOTALS)
        shutil.rmtree(cluster.data)
        print(f"kunlog: restore {arguments.gigabytes * 1000 / restore(program, folder, totals, directory):.0f} MB/s", flush=True)
        with scratch_postgresql(binaries, arguments.scratch) as peer:
            fill(peer, arguments.gigabytes)
            peer.psql("VACUUM")
            peer.psql("CHECKPOINT")
            command = [f"{binaries}/pg_basebackup", "-D", f"{name}/base", "-Ft", "-Zclient-zstd:1", "-cfast"]
            print(f"the backup's rate over PostgreSQL's: {measure(peer, command, arguments, directory) / ours:.2f}")
