"""The proof before a cutover finds what has bypassed the log, and `import resync` mends it."""

from functools import partial

import pymysql

from kunlog_tools.bench.common import wait_until

from . import mysql_imports, postgresql_imports
from .site import Site, expect, expect_failure


def mariadb(site: Site) -> None:
    source, target, url = mysql_imports.pair(site, "proved")
    # More rows than the search for a key keeps at once.
    source("""
        CREATE TABLE t (id int PRIMARY KEY AUTO_INCREMENT, v text); INSERT INTO t SELECT seq, 'a' FROM seq_1_to_21000;
        CREATE TABLE child (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE);
        INSERT INTO child VALUES (1), (2); CREATE VIEW ids AS SELECT id FROM t;
        CREATE EVENT kept ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 'it''s' FROM proved.t""")
    site.mariadb.query("""USE proved; CREATE USER reader; GRANT SELECT (v), DELETE ON t TO reader;
        GRANT INSERT ON proved.* TO reader; GRANT SELECT ON ids TO reader""")
    site.start_import(url, "--keep-source")
    source("SET sql_log_bin = 0; UPDATE t SET v = 'secret' WHERE id = 777")
    expect_failure("table proved.t: the row with key (id)=(777) differs", lambda: site.run("import", "cut", "proved"))
    expect("the problem shows a value", "secret" in str(site.state("proved")), False)
    log = site.run("log", "show", "--kind", "ImportSet")
    expect("the key in the log", ("(id)=(<hidden>) differs" in log, "(777)" in log), (True, False))
    source("DELETE FROM t WHERE id = 1")
    expect_failure("has no table other", lambda: site.run("import", "resync", "proved", "other", "t"))
    site.run("import", "resume", "proved")
    site.hand_over("cut", "proved")
    expect("the proof", str(site.state("proved")["proof"]).split(" at ")[0], "21000 rows of 2 tables equal")
    expect("the mended rows", target("SELECT v FROM t WHERE id = 777; SELECT * FROM child"), "secret\n2")
    programs = """DROP EVENT IF EXISTS e; CREATE EVENT e ON SCHEDULE EVERY 1 DAY STARTS '2036-01-01' DISABLE DO SELECT {0};
        DROP PROCEDURE IF EXISTS p; CREATE PROCEDURE p(a char({0})) SELECT a;"""
    revokes = "REVOKE SELECT (v) ON t FROM reader; REVOKE INSERT ON proved.* FROM reader"
    target(programs.format(1) + revokes)
    for number, words in [
            (2, "event e is defined differently on the two sides; procedure p is defined differently"),
            (1, "reader has INSERT on the database only in the source; reader has SELECT on table t (v) only in the source")]:
        source(programs.format(number))
        expect_failure(words, lambda: site.run("import", "reverse", "proved"))
        site.run("import", "resume", "proved")
    site.mariadb.query("USE proved;" + revokes)
    source("DELETE FROM child__moved")
    expect_failure("(id)=(2) is missing in the source", lambda: site.run("import", "reverse", "proved"))
    site.run("import", "resync", "proved", "child")
    site.hand_over("reverse", "proved")
    expect("the mended row", source("SELECT * FROM child"), "2")


def postgresql(site: Site) -> None:
    source, target, url = postgresql_imports.pair(site, "swapped")
    rate = "CREATE OR REPLACE FUNCTION rate() RETURNS int LANGUAGE sql AS 'SELECT {}';"
    table = "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 2);"
    source.psql(table + rate.format(19))
    site.start_import(url, "--keep-source")
    source.psql("DROP TABLE t;" + table + rate.format(21))
    expect_failure("table public.t was replaced", lambda: site.run("import", "cut", "swapped"))
    expect("the function is named", "function public.rate was altered" in str(site.state("swapped")["problem"]), True)
    site.run("import", "resume", "swapped")
    site.run("import", "watch", "swapped")
    target.psql("DELETE FROM t WHERE id = 1")
    source.psql("UPDATE t SET v = 5")
    wait_until("the import stops", lambda: "resync swapped public.t" in str(site.state("swapped")["problem"]))
    site.run("import", "resync", "swapped", "public.t")
    source.psql("COMMENT ON TABLE t IS 'late'")
    site.hand_over("cut", "swapped")
    expect("the comment", target.psql("SELECT obj_description('t'::regclass)"), "late")
    expect_failure("has moved", lambda: source.psql("SET session_replication_role = replica; DELETE FROM t"))
    expect("rows and function", target.psql("SELECT sum(v) + rate() FROM t"), "31")
    target.psql(rate.format(7) + "ALTER TABLE t ALTER v SET DEFAULT 1")
    source.psql("ALTER TABLE t ALTER v SET DEFAULT 2; CREATE UNIQUE INDEX further ON t (v, id)")
    expect_failure("function public.rate was altered in the cluster", lambda: site.run("import", "reverse", "swapped"))
    for words in ("column public.t.v is defined differently", "index public.t.further was created in the source"):
        expect(words, words in str(site.state("swapped")["problem"]), True)
    source.psql(rate.format(7) + "ALTER TABLE t ALTER v SET DEFAULT 1; DROP INDEX further")
    site.run("import", "resume", "swapped")
    site.hand_over("reverse", "swapped")


def many_tables(site: Site) -> None:
    """So many tables are locked at the cutover, and renamed after it."""
    source, target, url = mysql_imports.pair(site, "many")
    source("".join(f"CREATE TABLE t{number} (id int PRIMARY KEY AUTO_INCREMENT);" for number in range(151)))
    site.start_import(url, "--keep-source")
    source("INSERT INTO t99 VALUES (41); DELETE FROM t99")
    site.hand_over("cut", "many")
    site.kill("manager-1")
    expect_failure("doesn't exist", lambda: source("INSERT INTO t99 VALUES ()"))
    target("INSERT INTO t99 VALUES ()")
    site.run("import", "reverse", "many")
    expect("the next id", source("SELECT id FROM t99"), "42")
    expect_failure("doesn't exist", lambda: target("INSERT INTO t99 VALUES ()"))
    target("RENAME TABLE t1__moved TO t1")
    expect("a write after the rename is undone", target("INSERT INTO t1 VALUES (); SELECT id FROM t1"), "1")


def reader_stays(site: Site) -> None:
    """A reader prevents the renames in the cluster, so triggers must stop each kind of write."""
    source, target, url = mysql_imports.pair(site, "stays")
    source("CREATE TABLE p (id int PRIMARY KEY, v int) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO p VALUES (1, 1)")
    site.start_import(url, "--keep-source")
    site.hand_over("cut", "stays")
    target("UPDATE p SET v = 2")
    with pymysql.connect(host="127.0.0.1", port=site.port + 4, user="abc", password="abc", database="stays") as reader:
        reader.cursor().execute("SELECT * FROM p")
        site.hand_over("reverse", "stays")
    for write in (
            "REPLACE INTO p VALUES (1, 3)", "UPDATE IGNORE p SET v = 3", "UPDATE p PARTITION (p1) SET v = 3", "TRUNCATE p",
            "DELETE a FROM p a, p b", "ALTER TABLE p TRUNCATE PARTITION p1"):
        expect_failure("this database has moved", partial(target, write))
    expect("both sides", [side("SELECT v FROM p") for side in (source, target)], ["2", "2"])
