"""tools/bench streams: imports beside COPY and mysqldump; the delay of a change stream, and what it costs writers."""

import argparse
import os
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from statistics import median

from kunlog_tools.streams.site import Site, other_database, query

from .common import Failure, percentile, progress, run, wait_until
from .postgresql import Database, newest_postgresql
from .sharded import MariaDBServer

TABLES = [f"t{number}" for number in range(4)]
TABLE = "CREATE TABLE {} (id int PRIMARY KEY, k int, c varchar(200))"
ROW_BYTES = 208
MYSQL = dict(os.environ, MYSQL_PWD="abc")
PARTS = ["snapshots", "catching-up", "subscriber", "cutover"]


def add_arguments(commands) -> None:
    parser = commands.add_parser("streams", help="imports and change streams")
    parser.add_argument("--megabytes", type=int, default=2000, help="of the snapshot (2000)")
    parser.add_argument("--seconds", type=int, default=10, help="of each load (10)")
    parser.add_argument("--tables", type=int, default=1000, help="of the cutover (1000)")
    parser.add_argument("--only", choices=PARTS)
    parser.set_defaults(run=benchmark)


def check_arguments(parser: argparse.ArgumentParser, arguments: argparse.Namespace) -> None:
    if min(arguments.megabytes, arguments.seconds, arguments.tables) < 1:
        parser.error("--megabytes, --seconds and --tables must be positive")


def timed(action: Callable[[], object]) -> float:
    began = time.monotonic()
    action()
    return time.monotonic() - began


def peak_megabytes(site: Site) -> dict[str, int]:
    """The most that a process of each role has had since the last call."""
    peaks: dict[str, int] = {}
    for process in site.processes().values():
        role, folder = process["name"].split("-")[0], Path(f"/proc/{process['pid']}")
        peaks[role] = max(peaks.get(role, 0), int(re.findall(r"VmHWM:\s*(\d+)", (folder / "status").read_text())[0]) // 1000)
        (folder / "clear_refs").write_text("5")
    return peaks


def snapshots(site: Site, megabytes: int) -> None:
    rows = megabytes * 1_000_000 // ROW_BYTES // len(TABLES)
    site.postgresql.psql("CREATE DATABASE big")
    site.mariadb.query("CREATE DATABASE big")
    source, file = other_database(site.postgresql, "big"), site.folder / "rows"
    for table in TABLES:
        progress(f"filling {table} at the sources")
        values = "seq, seq % 1000, concat(" + ", ".join(f"md5(concat(seq, '{letter}'))" for letter in "abcdef") + ")"
        source.psql(f"{TABLE.format(table)}; INSERT INTO {table} SELECT {values} FROM generate_series(1, {rows}) seq")
        query(site.mariadb.port, "big", f"{TABLE.format(table)}; INSERT INTO {table} SELECT {values} FROM seq_1_to_{rows}")
    source.psql("VACUUM")
    source.psql("CHECKPOINT")
    source.psql(f"\\copy t0 TO {file}")
    site.run("rebalance", "--automatic", "off")
    print("| Load | Time | MB/s | Of COPY's rate | Largest process |\n|---|--:|--:|--:|---|")

    def report(name: str, seconds: float, shows_memory: bool = True) -> None:
        role, peak = max(peak_megabytes(site).items(), key=lambda pair: pair[1])
        memory = f"{peak} MB ({role})" if shows_memory else ""
        print(f"| {name} | {seconds:.0f} s | {megabytes / seconds:.1f} | {own / seconds:.2f} | {memory} |", flush=True)
    site.database.psql("; ".join(TABLE.format(table) for table in TABLES))
    own = timed(lambda: [site.database.psql(f"\\copy {table} FROM {file}") for table in TABLES])
    report("Kunlog's COPY", own)
    site.database.psql(f"DROP TABLE {', '.join(TABLES)}")
    for name, scheme, port in (("PostgreSQL", "postgresql", source.port), ("MariaDB", "mysql", site.mariadb.port)):
        began = time.monotonic()
        site.start_import(f"{scheme}://abc@127.0.0.1:{port}/big", "--name", scheme, "--no-wait")
        while (state := site.state(scheme))["state"] in ("planned", "copying") and not state["is_paused"]:
            time.sleep(0.5)
        seconds = time.monotonic() - began
        progress(f"the checksums have taken {timed(lambda: site.run('import', 'watch', scheme)):.0f} s")  # noqa: B023
        report(f"an import from {name}", seconds)
        site.run("import", "abort", scheme)
    other = MariaDBServer(str(site.folder), "other", "127.0.0.1", lambda _: [])
    site.callback(other.stop)
    other.query("CREATE USER abc IDENTIFIED BY 'abc'; GRANT ALL ON *.* TO abc; CREATE DATABASE big")
    login = "--no-defaults -h127.0.0.1 -uabc -P"
    pipe = f"mariadb-dump {login}{site.mariadb.port} big | mariadb {login}{other.port} big"
    report("mysqldump into a MariaDB", timed(lambda: run(["bash", "-o", "pipefail", "-c", pipe], env=MYSQL)), shows_memory=False)


def catching_up(site: Site, seconds: int) -> None:
    site.mariadb.query("CREATE DATABASE sbtest")
    sysbench = [
        "sysbench", "oltp_write_only", "--mysql-host=127.0.0.1", f"--mysql-port={site.mariadb.port}", "--mysql-user=abc",
        "--mysql-password=abc", "--tables=4", "--table-size=100000", "--threads=8", f"--time={seconds}"]
    run([*sysbench, "prepare"])
    site.start_import(f"mysql://abc@127.0.0.1:{site.mariadb.port}/sbtest")
    site.run("import", "pause", "sbtest")
    count = int(re.findall(r"transactions:\s*(\d+)", run([*sysbench, "run"]))[0])
    query(site.mariadb.port, "sbtest", "INSERT INTO sbtest1 (id) VALUES (-1)")
    site.run("import", "resume", "sbtest")
    # The server waits, because a new client for each question would take a quarter of the processors.
    needed = timed(lambda: site.database.psql("""
        SET statement_timeout = '600s';
        DO $$BEGIN WHILE NOT EXISTS (SELECT FROM sbtest.sbtest1 WHERE id = -1) LOOP PERFORM pg_sleep(0.05); END LOOP; END$$"""))
    print(f"transactions a second: {count / seconds:.0f} made, {count / needed:.0f} applied: {seconds / needed:.2f} times")
    site.run("import", "abort", "sbtest")


def cutover(site: Site, count: int) -> None:
    """Each table has a counter, and all of them advance before each cutover."""
    def in_all(client: Callable[[str], str], sql: str) -> None:
        for start in range(0, count, 50):
            client(";".join(sql.format(f"t{number}") for number in range(start, min(count, start + 50))))

    def measure(name: str, source: Callable[[str], str], target: Callable[[str], str], url: str) -> None:
        database = url.rsplit("/", 1)[1]
        progress(f"importing {count} tables from {name}")
        in_all(source, "CREATE TABLE {} (id serial PRIMARY KEY, v int)")
        options = ["--password-file", str(site.password_file), "--keep-source", "--data", site.data]
        run([site.program, "import", "start", url, *options])
        for request, writer in (("cut", source), ("reverse", target)):
            in_all(writer, "INSERT INTO {} (v) VALUES (1)")
            seconds = timed(lambda: run([site.program, "import", request, database, "--data", site.data]))  # noqa: B023
            print(f"| {name} | `{request}` | {seconds:.0f} s | {site.state(database)['stop_milliseconds']} ms |", flush=True)
    print("| Source | Command | Time, with the proof | Writes stopped |\n|---|---|--:|--:|")
    site.postgresql.psql("CREATE DATABASE sequences")
    source, target = other_database(site.postgresql, "sequences"), other_database(site.database, "sequences")
    measure("PostgreSQL", source.psql, target.psql, f"postgresql://abc@127.0.0.1:{source.port}/sequences")
    site.database.psql("DROP DATABASE sequences WITH (FORCE)")
    site.mariadb.query("CREATE DATABASE counters")
    port = site.mariadb.port
    url = f"mysql://abc@127.0.0.1:{port}/counters"
    measure("MariaDB", partial(query, port, "counters"), partial(query, site.port + 3, "counters"), url)


@contextmanager
def subscribed(database: Database, delays: list[float] | None = None) -> Iterator[None]:
    """Adds the age of each time stamp that arrives to `delays`, in milliseconds. Without them, what arrives is thrown away."""
    database.psql("CREATE PUBLICATION everything FOR TABLE s1, s2")
    database.psql("SELECT pg_create_logical_replication_slot('bench', 'pgoutput')")
    command = [
        f"{newest_postgresql(None)}/pg_recvlogical", "-d", "postgres", "-S", "bench", "--start", "--no-loop", "-f", "-", "-F0",
        "-o", "proto_version=1", "-o", "publication_names=everything"]
    output = subprocess.DEVNULL if delays is None else subprocess.PIPE
    with subprocess.Popen(command, env=database.environment(), stdout=output) as process:
        def read() -> None:
            while delays is not None and process.stdout and (data := os.read(process.stdout.fileno(), 1 << 20)):
                now = time.time()
                delays.extend((now - float(stamp)) * 1000 for stamp in re.findall(rb"at (\d{10}\.\d+)!", data))
                time.sleep(0.002)
        reader = threading.Thread(target=read)
        reader.start()
        try:
            yield
            if process.poll() is not None:
                raise Failure("pg_recvlogical has ended early")
        finally:
            process.terminate()
            reader.join()
    wait_until("the slot is dropped", lambda: database.psql("SELECT pg_drop_replication_slot('bench'); SELECT 1"))
    database.psql("DROP PUBLICATION everything")


def subscriber(site: Site, seconds: int) -> None:
    cluster, script = site.database, site.folder / "update.sql"
    for shard in (1, 2):
        cluster.psql(
            f"CREATE TABLE s{shard} (id int PRIMARY KEY, stamp text, filler text) WITH (shard = {shard}); "
            f"INSERT INTO s{shard} SELECT g, '', repeat('x', 100) FROM generate_series(1, 10000) g")
    update = "UPDATE {} SET stamp = 'at ' || extract(epoch FROM now()) || '!' WHERE id = :id;\n"
    script.write_text("\\set id random(1, 10000)\n" + update.format("s1") + update.format("s2"))

    def rate() -> float:
        report = run(["pgbench", "-n", "-Mprepared", "-c16", f"-T{seconds}", "-f", str(script)], env=cluster.environment())
        return 2 * float(re.findall(r"tps = ([\d.]+)", report)[0])
    alone, followed, delays = [], [], list[float]()
    for _ in range(9):
        alone.append(rate())
        with subscribed(cluster):
            followed.append(rate())
    # Looking at each message has a cost of its own, which is not the stream's.
    with subscribed(cluster, delays):
        rate()
    without, beside = median(alone), median(followed)
    print(f"updates a second: {without:.0f} alone, {beside:.0f} with a stream: {beside / without:.2f} times")
    print("of each round:", *(f"{one / other:.2f}" for one, other in zip(followed, alone, strict=True)))
    delays.sort()
    print(f"from an update to the subscriber: p50 {percentile(delays, 0.5):.0f} ms, p99 {percentile(delays, 0.99):.0f} ms")


def benchmark(arguments: argparse.Namespace) -> None:
    with Site(arguments.kunlog, 0) as site:
        if arguments.only in (None, "subscriber"):
            subscriber(site, arguments.seconds)
        if arguments.only in (None, "catching-up"):
            catching_up(site, arguments.seconds)
        if arguments.only in (None, "snapshots"):
            snapshots(site, arguments.megabytes)
        if arguments.only in (None, "cutover"):
            cutover(site, arguments.tables)
