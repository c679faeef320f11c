"""Imports of rows that are logged in unusual ways, or not at all, or that Kunlog cannot store."""

import subprocess
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import psycopg
import pymysql

from kunlog_tools.bench.common import wait_until

from . import mysql_imports, postgresql_imports
from .site import Site, expect, expect_failure, expect_words


def expect_finding(site: Site, url: str, *texts: str) -> None:
    command = [site.program, "import", "check", url, "--password-file", str(site.password_file), "--data", site.data]
    output = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    expect_words(output, *texts)


def expect_pause(site: Site, name: str, *texts: str) -> None:
    wait_until(f"the import pauses for {texts}", lambda: site.state(name)["is_paused"])
    expect_words(str(site.state(name)["problem"]), *texts)


def expect_late_failure(site: Site, name: str, is_waiting: Callable[[], object], commit: Callable[[], object], words: str) -> None:
    """Commits a write for which the cutover waits after its proof."""
    with ThreadPoolExecutor() as pool:
        cut = pool.submit(site.run, "import", "cut", name)
        wait_until("the cutover waits", lambda: cut.done() or is_waiting())
        commit()
        expect_failure(words, cut.result)


def connect(site: Site, name: str) -> pymysql.Connection:
    return pymysql.connect(host="127.0.0.1", port=site.mariadb.port, user="abc", password="abc", database=name)


def mysql_values(site: Site) -> None:
    """The check, the copy, the proof and the follower each name the row."""
    source, target, url = mysql_imports.pair(site, "odd")
    cases = {
        "days": ("date", "'2020-05-00'", "'0000-00-00'"), "moments": ("datetime", "'2021-02-30 01:02:03'", "'2020-02-29'"),
        "labels": ("enum('', 'a')", "'other'", "''"), "seven": ("text CHARSET ascii", "x'61FF'", "'a?'"),
        "halves": ("text", "x'EDA080'", "'한'")}
    if site.mysqld:
        # MySQL does not accept such bytes.
        del cases["seven"], cases["halves"]

    def write(table: str, is_valid: bool) -> None:
        _, invalid, valid = cases[table]
        source(f"""SET sql_mode = ALLOW_INVALID_DATES;
            REPLACE INTO {table} VALUES (1, {valid}), (2, {valid}), (7, {valid if is_valid else invalid}), (9, NULL)""")
    for table, (kind, _, _) in cases.items():
        source(f"CREATE TABLE {table} (id int PRIMARY KEY, v {kind})")
        write(table, False)
    expect_finding(site, url, *(f"odd.{table}, column v of the row with key (id)=(7)" for table in cases))
    for table in cases.keys() - {"days", "labels"}:
        write(table, True)
    expect_failure("(id)=(7) has an invalid date", lambda: site.start_import(url))
    write("days", True)
    site.run("import", "resume", "odd")
    expect_pause(site, "odd", "(id)=(7) has the invalid ENUM value")
    write("labels", True)
    site.run("import", "resync", "odd", "labels")
    site.run("import", "watch", "odd")
    for table in cases:
        write(table, False)
        expect_pause(site, "odd", "(id)=(7)", f"import resync odd odd.{table}")
        write(table, True)
        site.run("import", "resync", "odd", table)
        write(table, True)
    site.hand_over("cut", "odd")
    mysql_imports.expect_same(source, target, dict.fromkeys(cases, "*"))


def mysql_log(site: Site) -> None:
    """Compression, a resync beside cascades, a late unlogged write, and server settings that hide rows."""
    source, target, url = mysql_imports.pair(site, "packed")
    source(r"""
        CREATE TABLE t (id int PRIMARY KEY, v longtext, z varchar(5) DEFAULT 'a\0b' CHECK (z <> '\0'), a int DEFAULT 2,
          f float AS (a / 3000) STORED, d double AS (a / 3 * 100 / 7.5) STORED, b binary(4) DEFAULT x'FF275C');
        CREATE TABLE `c.é` (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES t (id) ON UPDATE CASCADE); CREATE TABLE small (a int);
        INSERT INTO t (id) VALUES (1), (2); INSERT INTO `c.é` VALUES (1), (2); INSERT INTO small VALUES (1)""")
    settings = {"sql_select_limit": 1, "completion_type": 1}
    settings |= {"binlog_transaction_compression": 1} if site.mysqld else {"log_bin_compress": 1, "log_bin_compress_min_len": 10}
    source("".join(f"SET GLOBAL {name} = {value};" for name, value in settings.items()))
    try:
        site.start_import(url)
        site.run("import", "pause", "packed")
        site.pause()
        source("UPDATE t SET id = 3 WHERE id = 1; DELETE FROM `c.é` WHERE id = 3")
        with ThreadPoolExecutor() as pool:
            list(pool.map(partial(site.run, "import", "resync", "packed"), ["t", "t"]))
        source("""
            TRUNCATE TABLE packed.small; BEGIN; INSERT INTO t (id, v) VALUES (4, repeat('ab', 400000)), (5, repeat('c', 900));
            UPDATE t SET a = id; DELETE FROM t WHERE id = 5; COMMIT""")
    finally:
        source("".join(f"SET GLOBAL {name} = DEFAULT;" for name in settings))
    with connect(site, "packed") as late:
        late.cursor().execute("SET sql_log_bin = 0")
        late.cursor().execute("INSERT INTO small VALUES (2)")
        expect_late_failure(site, "packed", lambda: "RENAME" in source("SHOW PROCESSLIST"), late.commit, "packed.small has changed")
    site.run("import", "resync", "packed", "small")
    site.hand_over("cut", "packed")
    mysql_imports.expect_same(source, target, {"t": "id, md5(v), hex(z), f + 0e0, d", "small": "*"})
    expect("defaults", target("INSERT INTO t (id) VALUES (9); SELECT hex(z), hex(b) FROM t WHERE id = 9"), "610062\tFF275C00")
    expect("the child", target("SELECT * FROM `c.é`"), "2")


def mysql(site: Site) -> None:
    mysql_values(site)
    mysql_log(site)


def postgresql(site: Site) -> None:
    """Hash partitions, odd names, inheritance, a stale generated column, and a table that was unlogged for a moment."""
    source, target, url = postgresql_imports.pair(site, "odd_rows")
    names = ['"a.b".c', 'a."b.c"', '"T"', "t", '"q""\'*"', '"o\u0301"']
    factor = "CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 * {}';"
    source.psql('CREATE SCHEMA "a.b"; CREATE SCHEMA a')
    source.psql("".join(f'CREATE TABLE {name} ("I.d" serial PRIMARY KEY);' for name in names))
    source.psql(factor.format(2) + """
        CREATE TABLE child () INHERITS (t); CREATE TABLE h (id serial PRIMARY KEY) PARTITION BY HASH (id);
        CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        CREATE TABLE g (twice int GENERATED ALWAYS AS (f(id)) STORED, id int PRIMARY KEY, zero real);
        CREATE TABLE zeros (z real); INSERT INTO zeros VALUES (0), ('-0');
        INSERT INTO g (id, zero) VALUES (0, 0), (5, '-0');""" + factor.format(3))
    expect_finding(site, url, "(id)=(5) has -0")
    expect_failure("(id)=(5) differs (only in a generated column", lambda: site.start_import(url, "--keep-source"))
    source.psql("UPDATE g SET id = id")
    site.run("import", "resume", "odd_rows")
    site.run("import", "watch", "odd_rows")
    names += ["child", "h"]
    inserts = "".join(f"INSERT INTO {name} SELECT FROM generate_series(1, 20);" for name in names)

    def is_equal() -> bool:
        return postgresql_imports.rows(source, names) == postgresql_imports.rows(target, names)
    source.psql("DELETE FROM zeros WHERE z::text = '-0';" + inserts + "TRUNCATE h0;" + inserts)
    wait_until("the cluster has the rows", is_equal)
    expect("the zero that is left", target.psql("SELECT z FROM zeros"), "0")
    with psycopg.connect(url, password="abc") as late:
        late.execute('LOCK "T" IN ROW EXCLUSIVE MODE')
        unlogged = """
            ALTER PUBLICATION kunlog_import_odd_rows DROP TABLE "T"; ALTER TABLE "T" SET UNLOGGED; INSERT INTO "T" VALUES (-1);
            ALTER TABLE "T" SET LOGGED; ALTER PUBLICATION kunlog_import_odd_rows ADD TABLE "T"; COMMIT"""
        expect_late_failure(
            site, "odd_rows", lambda: site.state("odd_rows")["state"] == "cutting", lambda: late.execute(unlogged),
            "has changed since the proof")
    site.run("import", "resync", "odd_rows", "T")
    site.hand_over("cut", "odd_rows")
    site.run("table", "split", target.psql("""SELECT '"T"'::regclass::oid"""), "--into", "4")
    target.psql('TRUNCATE h1; UPDATE "T" SET "I.d" = "I.d" + 100000;' + inserts)
    wait_until("the source has the rows", is_equal)
    site.hand_over("reverse", "odd_rows")
