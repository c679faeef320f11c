"""Imports from MariaDB."""

import os
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

import pymysql

from kunlog_tools.bench.common import Failure, run, wait_until
from kunlog_tools.bench.sharded import MariaDBServer

from .site import Site, expect, expect_failure, expect_words, load, query

Client = Callable[[str], str]


def pair(site: Site, name: str) -> tuple[Client, Client, str]:
    site.mariadb.query(f"CREATE DATABASE {name}")
    url = f"mysql://abc@127.0.0.1:{site.mariadb.port}/{name}"
    return partial(query, site.mariadb.port, name), partial(query, site.port + 3, name), url


def expect_same(stopped: Client, serving: Client, tables: dict[str, str]) -> None:
    """By the columns of each table."""
    for table, columns in tables.items():
        left = sorted(stopped(f"SELECT {columns} FROM {table}__moved").splitlines())
        right = sorted(serving(f"SELECT {columns} FROM {table}").splitlines())
        expect(f"rows of {table} that only one side has", sorted(set(left) ^ set(right))[:6], [])
        expect(f"rows of {table}", len(left), len(right))


def crash(server: MariaDBServer, port: int | None = None) -> None:
    """It starts again, at the port if one is named."""
    server.process.kill()
    server.process.wait()
    server.port = port or server.port
    server.process = subprocess.Popen(
        [*server.process.args, f"--port={server.port}"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL)
    server.wait()


@contextmanager
def paused_manager(port: int, name: str) -> Iterator[None]:
    """Stands for a manager that was paused in a cutover: the next one must end its connection."""
    cursor = pymysql.connect(host="127.0.0.1", port=port, user="abc", password="abc", database=name).cursor()
    cursor.execute(f"SELECT GET_LOCK('kunlog_import_{name} 1', 0)")
    yield
    try:
        cursor.execute("SELECT 1")
    except pymysql.Error:
        return
    raise Failure("the connection of the earlier manager is still open")


def under_load(site: Site) -> None:
    source, target, url = pair(site, "sbtest")
    tables = {"sbtest1": "*", "sbtest2": "*"}

    def sysbench(port: int, *words: str) -> list[str]:
        return [
            "sysbench", "oltp_write_only", "--mysql-host=127.0.0.1", f"--mysql-port={port}", "--mysql-user=abc",
            "--mysql-password=abc", "--tables=2", "--table-size=10000", "--threads=4", "--time=600", *words]
    run(sysbench(site.mariadb.port, "prepare"))
    with load(sysbench(site.mariadb.port, "--rate=200", "run")):
        site.start_import(url, "--keep-source")
        for disturb in (lambda: site.kill("manager-1"), lambda: site.kill_leader(1), lambda: crash(site.mariadb)):
            disturb()
            site.pause()
        with paused_manager(site.mariadb.port, "sbtest"):
            site.hand_over("cut", "sbtest")
        expect_same(source, target, tables)
    before = target("SELECT sum(k) FROM sbtest1")
    with load(sysbench(site.port + 3, "--rate=100", "run")):
        site.pause()
        site.kill_leader(2)
        site.pause()
        with paused_manager(site.port + 4, "sbtest"):
            site.hand_over("reverse", "sbtest")
        expect_same(target, source, tables)
    expect("rows were written meanwhile", source("SELECT sum(k) FROM sbtest1") != before, True)


def way_back(site: Site) -> None:
    """Reverses split and partitioned tables beside a writer. The manager is killed, and a reader prevents the renames."""
    source, target, url = pair(site, "back")
    source("""
        CREATE TABLE pieces (id int PRIMARY KEY, n int); INSERT INTO pieces VALUES (1, 0), (2, 0), (3, 0), (4, 0);
        CREATE TABLE parts (id int PRIMARY KEY, n int) PARTITION BY HASH (id) PARTITIONS 3;
        INSERT INTO parts SELECT * FROM pieces""")
    site.start_import(url, "--keep-source")
    site.hand_over("cut", "back")
    site.run("table", "split", "back.pieces")
    writes = "UPDATE pieces SET n = n + 1; UPDATE parts SET n = n + 1"
    writer = ["mariadb", "--no-defaults", "-h127.0.0.1", f"-P{site.port + 3}", "-uabc", "-pabc", "back", "-e", writes]
    reader = pymysql.connect(host="127.0.0.1", port=site.port + 3, user="abc", password="abc", database="back")
    with load(writer), reader:
        reader.cursor().execute("SELECT * FROM pieces")
        wait_until("a write reaches the source", lambda: source("SELECT min(n) > 0 FROM parts__moved") == "1")
        with subprocess.Popen([site.program, "import", "reverse", "back", "--data", site.data]):
            wait_until("the way back begins", lambda: site.state("back")["state"] == "reversing")
            site.kill("manager-1")
        # The next manager gives up unless the switch was decided.
        if site.state("back")["state"] == "cut":
            site.hand_over("reverse", "back")
    expect_words(str(site.state("back")["problem"]), "were not renamed", "DROP SCHEMA kunlog_import_back")
    for table in ("pieces", "parts"):
        expect_failure("this database has moved", partial(target, f"DELETE FROM {table}"))
        expect(f"rows of {table}", source(f"SELECT * FROM {table} ORDER BY id"), target(f"SELECT * FROM {table} ORDER BY id"))
    source(writes)


KINDS = """
    CREATE TABLE kinds (
      id int PRIMARY KEY AUTO_INCREMENT, big bigint unsigned, small tinyint, medium mediumint, price decimal(20,5), f float,
      d double, bits bit(12), y year, day date, moment datetime(6), stamp timestamp(3) NULL, span time(2),
      old varchar(20) CHARSET latin1,
      wide char(100), note text, fixed binary(4), bytes blob, mood enum('sad','it''s ok'), tags set('a','b','c'), doc json,
      twice bigint AS (medium * 2) STORED);
    CREATE TABLE child (a int, b varchar(5) CHARSET latin1, u int UNIQUE, PRIMARY KEY (a, b),
      FOREIGN KEY (a) REFERENCES kinds (id) ON DELETE CASCADE);
    CREATE TABLE keyless (a int, t varchar(5)); CREATE VIEW few AS SELECT id FROM kinds;"""
ROWS = r"""
    INSERT INTO kinds (big, small, medium, price, f, d, bits, y, day, moment, stamp, span, old, wide, note, fixed, bytes, mood,
      tags, doc)
    VALUES (18446744073709551615, -128, -8388608, -123456789012345.00001, 1.2345678, 1e300, 4095, 2155, '2024-02-29',
      '9999-12-31 23:59:59.999999', '2038-01-01 01:02:03.045', '-838:59:58.01', 'Grüße €', '😀 a', 'q''\\ \0 \n', 'a', x'00ff27',
      'it''s ok', 'a,c', '{"a": [1, "é\\u0000"]}'),
    (0, 0, 0, 0.5, 0, -0.1, 0, 0, '0000-00-00', '0000-00-00 00:00:00', '0000-00-00 00:00:00', '-00:00:00.50', '', '', '', '',
      '', 'sad', '', NULL),
    (7, 1, 2, 3.25, 1.1, 1e-7, 5, 1999, '2024-02-29', '2024-01-02 03:04:05.6', '2024-01-02 03:04:05.6', '23:59:59.99', 'ä\t',
      'N', '\\N', 'abc', x'5c00', 'sad', 'b', '[]');
    SET @last = last_insert_id(); INSERT INTO child VALUES (@last, 'x', @last), (@last, 'é', -@last);
    INSERT INTO keyless VALUES (1, 'a'), (1, 'A'), (1, 'A'), (2, NULL);"""
COLUMNS = {
    "kinds": "id, big, small, medium, price, f + 0e0, d, bits + 0, y, day, moment, stamp, span, old, wide, hex(note), hex(fixed), "
    "hex(bytes), mood, tags, doc, twice", "child": "*", "keyless": "*"}


def values(site: Site) -> None:
    source, target, url = pair(site, "kinds")
    source(KINDS + ROWS)
    source("CREATE TABLE uuids (u /*M! uuid, unused */ char(36)); CREATE VIEW quoted AS SELECT '`kinds`.a' AS a")
    source("CREATE DATABASE spare; CREATE TABLE spare.child (a int); CREATE DATABASE child; CREATE TABLE child.other (a int)")
    source("CREATE TABLE defaults (b varbinary(9) NOT NULL DEFAULT 0xFF80, f float DEFAULT 1.2345678)")
    site.start_import(url, "--keep-source")
    changes = ROWS + """
        UPDATE kinds SET small = 1 WHERE id = @last; UPDATE child SET b = 'X' WHERE b = 'x'; DELETE FROM kinds ORDER BY id LIMIT 1;
        DELETE FROM keyless WHERE hex(t) = '41' LIMIT 1; UPDATE keyless SET a = a + 1;"""
    source("TRUNCATE keyless;" + changes + "INSERT INTO kinds (id) VALUES (5000); DELETE FROM kinds WHERE id = 5000;")
    # Both contain the name of an imported table, but empty a table of another database.
    source("TRUNCATE spare.child; TRUNCATE TABLE `child`.`other`")
    uuid = "01020304-0506-1708-890a-0b0c0d0e0f00"
    source(f"INSERT INTO uuids (u) VALUES ('{uuid}')")
    # A temporary table makes the server log the rows that it rolls back.
    source("""
        BEGIN; INSERT INTO keyless VALUES (7, 'kept'); SAVEPOINT s; INSERT INTO keyless VALUES (7, 'gone');
        CREATE TEMPORARY TABLE work (a int); ROLLBACK TO s; COMMIT""")
    site.hand_over("cut", "kinds")
    defaults = target("INSERT INTO defaults VALUES (); SELECT hex(b), round(f, 6) FROM defaults")
    expect("defaults that SHOW CREATE TABLE distorts", defaults, "FF80\t1.234568")
    expect("a uuid and a literal", target("SELECT u, a FROM uuids, quoted"), uuid + "\t`kinds`.a")
    expect_same(source, target, COLUMNS)
    expect("the next id", target(changes + "SELECT @last > 5000, count(*) > 0 FROM few"), "1\t1")
    # An open transaction blocks the proof's snapshot, so the cluster keeps the writes.
    with pymysql.connect(host="127.0.0.1", port=site.port + 3, user="abc", password="abc", database="kinds") as blocker:
        blocker.cursor().execute("UPDATE keyless SET a = 0")
        expect_failure("Writes stay where they were", lambda: site.run("import", "reverse", "kinds"))
    target("INSERT INTO keyless VALUES (9, 'z')")
    site.hand_over("reverse", "kinds")
    expect_same(target, source, COLUMNS)
    source(changes)


def dump(site: Site) -> None:
    """The rows come from mydumper's folder, and later changes from the binlog."""
    source, target, url = pair(site, "dumped")
    folder = str(site.folder / "dump")
    source(KINDS + ROWS + "INSERT INTO kinds (old) SELECT concat('é', seq) FROM seq_1_to_3000")
    mydumper = [
        "mydumper", "-h", "127.0.0.1", "-P", str(site.mariadb.port), "-u", "abc", "-B", "dumped", "-r", "1000", "-o", folder]
    run(mydumper, env=dict(os.environ, MYSQL_PWD="abc"))
    expect_failure("The import cannot work", lambda: site.start_import(url, "--dump", folder))
    source("ALTER TABLE kinds MODIFY f double")
    run(mydumper, env=dict(os.environ, MYSQL_PWD="abc"))
    source(ROWS + "DELETE FROM kinds WHERE id % 7 = 0")
    start = [site.program, "import", "start", url, "--dump", folder, "--data", site.data]
    run(start, env=dict(os.environ, KUNLOG_IMPORT_PASSWORD="abc"), timeout=120)
    expect("its metric", 'kunlog_manager_import_lag_milliseconds{import="dumped"}' in site.metrics("manager-1"), True)
    site.hand_over("cut", "dumped")
    expect_same(source, target, COLUMNS)
    wait_until("the password's file is gone", lambda: not list(Path(site.data).glob("*.password")))


def standby(site: Site) -> None:
    """Rows and binlog come from a replica. The cut stops the primary, and waits for the replica."""
    source, target, url = pair(site, "primary_db")
    replica = site.start_mariadb("replica", 2)
    file, offset = source("SHOW MASTER STATUS").split()[:2]
    replica.query(f"""
        CREATE DATABASE primary_db;
        CHANGE MASTER TO master_host = '127.0.0.1', master_port = {site.mariadb.port}, master_user = 'abc', master_password = 'abc',
          master_log_file = '{file}', master_log_pos = {offset}; START SLAVE""")
    source("CREATE TABLE t (id int PRIMARY KEY AUTO_INCREMENT, v int); INSERT INTO t (v) SELECT seq FROM seq_1_to_1000")
    wait_until("the replica has the table", lambda: query(replica.port, "primary_db", "SELECT id FROM t LIMIT 1"))
    insert = [
        "mariadb", "--no-defaults", "-h127.0.0.1", f"-P{site.mariadb.port}", "-uabc", "primary_db",
        "-e", "INSERT INTO t (v) VALUES (0)"]
    with load(insert, dict(os.environ, MYSQL_PWD="abc")):
        site.start_import(url, "--standby", f"mysql://abc@127.0.0.1:{replica.port}/primary_db")
        source("SET sql_log_bin = 0; UPDATE t SET v = -1 WHERE id = 5")
        expect_failure("(id)=(5) differs", lambda: site.run("import", "cut", "primary_db"))
        site.run("import", "resync", "primary_db", "t")
        site.hand_over("cut", "primary_db")
        expect_same(source, target, {"t": "*"})
    replica.stop()


def failover(site: Site) -> None:
    """A replica, whose binlog has other positions, takes the source's address while an XA transaction is prepared."""
    old, new = site.start_mariadb("old", 3), site.start_mariadb("new", 4)
    link = (
        f"REPLICATION SOURCE TO source_host = '127.0.0.1', source_port = {old.port}, source_user = 'abc', source_password = 'abc', "
        "source_auto_position = 1, source_ssl = 1" if site.mysqld else
        f"MASTER TO master_host = '127.0.0.1', master_port = {old.port}, master_user = 'abc', master_password = 'abc', "
        "master_use_gtid = slave_pos")
    new.query(f"CHANGE {link}; START REPLICA")
    old.query("CREATE DATABASE failover; FLUSH LOGS; FLUSH LOGS")
    source, target = partial(query, old.port, "failover"), partial(query, site.port + 3, "failover")
    source("CREATE TABLE t (v int); INSERT INTO t VALUES (1)")
    site.start_import(f"mysql://abc@127.0.0.1:{old.port}/failover")
    source("XA START 'a'; INSERT INTO t VALUES (2); XA END 'a'; XA PREPARE 'a'")
    source("INSERT INTO t VALUES (3)")
    wait_until("the import has a later row", lambda: target("SELECT v FROM t WHERE v = 3"))
    site.run("import", "pause", "failover")
    site.pause()
    source("INSERT INTO t VALUES (4)")
    wait_until("the replica has all rows", lambda: query(new.port, "failover", "SELECT v FROM t WHERE v = 4"))
    new.query("STOP REPLICA; RESET REPLICA ALL")
    old.stop()
    crash(new, old.port)
    source("XA COMMIT 'a'; INSERT INTO t VALUES (5)")
    site.run("import", "resume", "failover")
    site.hand_over("cut", "failover")
    expect("each row, once", target("SELECT v FROM t ORDER BY v").split(), list("12345"))
    new.stop()


def faults(site: Site) -> None:
    source, target, url = pair(site, "faults")
    source("""
        CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE audit (v int); CREATE TABLE flat (a int) ENGINE = MyISAM;
        CREATE TRIGGER noted AFTER INSERT ON t FOR EACH ROW INSERT INTO audit VALUES (NEW.v); INSERT INTO t VALUES (1, 1);
        CREATE FUNCTION double_of(a int) RETURNS int DETERMINISTIC RETURN 2 * a; SET GLOBAL binlog_format = STATEMENT""")
    check = subprocess.run(
        [site.program, "import", "check", url, "--password-file", str(site.password_file)], capture_output=True, text=True,
        check=False)
    source("SET GLOBAL binlog_format = ROW; DROP TABLE flat")
    expect(
        "obstacles", [check.returncode, "binlog_format = STATEMENT" in check.stdout, "table flat" in check.stdout], [1, True, True])
    expect_failure("--password-file", lambda: site.start_import(url.replace("abc@", "abc:abc@")))

    def stops_for(words: str) -> None:
        wait_until("the import stops", lambda: site.state("faults")["is_paused"])
        expect(f"{words!r} is in: {site.state('faults')['problem']}", words in str(site.state("faults")["problem"]), True)
        site.run("import", "resume", "faults")
        site.run("import", "watch", "faults")
    source("XA START 'a'; INSERT INTO t VALUES (2, 2); XA END 'a'; XA PREPARE 'a'")
    site.start_import(url, "--no-wait")
    wait_until("the import names the XA transaction", lambda: "prepared XA" in str(site.state("faults")["problem"]))
    source("XA COMMIT 'a'")
    site.run("import", "watch", "faults")
    source("ALTER TABLE t ADD COLUMN w int")
    stops_for("table faults.t")
    site.run("import", "pause", "faults")
    site.pause()
    source("INSERT INTO t VALUES (3, 3, 3); FLUSH LOGS")

    def is_purged() -> bool:
        source(f"PURGE BINARY LOGS TO '{source('SHOW MASTER STATUS').split()[0]}'")
        return len(source("SHOW BINARY LOGS").splitlines()) == 1
    wait_until("the binlog is purged", is_purged)
    site.run("import", "resume", "faults")
    stops_for("no longer has the binlog")
    # A prepared transaction prevents the proof, so the cut is given up. Its rows come with its commit, also after a new start.
    source("XA START 'b'; INSERT INTO t VALUES (4, 4, 4); XA END 'b'; XA PREPARE 'b'")
    source("XA START 'c'; INSERT INTO t VALUES (5, 5, 5); XA END 'c'; XA PREPARE 'c'")
    try:
        expect_failure("Writes stay where they were", lambda: site.run("import", "cut", "faults"))
        expect("rows of prepared transactions", target("SELECT count(*) FROM t WHERE id > 3"), "0")
    except Failure:
        source("XA ROLLBACK 'b'; XA ROLLBACK 'c'")
        raise
    source("INSERT INTO t VALUES (6, 6, 6); XA COMMIT 'b'; XA ROLLBACK 'c'")
    site.hand_over("cut", "faults")
    expect_same(source, target, {"t": "*", "audit": "*"})
    wait_until("the import ends", lambda: site.state("faults")["state"] == "completed")
    found = target("INSERT INTO t VALUES (7, 7, 7); SELECT double_of(max(v)) FROM audit; SHOW TABLES")
    expect("trigger, function and tables", found, "14\naudit\nt")
