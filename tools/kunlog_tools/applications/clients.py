"""Schemas and tools."""

import gzip
import sqlite3
from collections.abc import Callable

from kunlog_tools.bench.common import run
from kunlog_tools.bench.postgresql import newest_postgresql, scratch_postgresql

from .site import USERS, Site, as_users, expect, unpacked


def zabbix_script(server: str) -> str:
    """The schema and the first rows, from Debian's package, which is not installed."""
    folder = unpacked(server)
    parts = [folder / "usr/share" / server / f"{part}.sql.gz" for part in ("schema", "images", "data")]
    return "".join(gzip.decompress(part.read_bytes()).decode() for part in parts)


def keep_house(sql: Callable[[str], str], deletion: str) -> None:
    """Pollers write values, and the housekeeper deletes old ones in batches."""
    def poll(item: int) -> None:
        sql("INSERT INTO history (itemid, clock, ns, value) VALUES " + ",".join(f"({item}, {n}, 0, 0.5)" for n in range(300)))
        sql(deletion.format(f"itemid = {item} AND clock < 200"))

    as_users(poll)
    expect(sql("SELECT count(*) FROM history"), str(USERS * 250), "values left")


def zabbix(site: Site) -> None:
    database = site.database()
    run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1"], input=zabbix_script("zabbix-server-pgsql"), env=database.environment())
    keep_house(database.psql, "DELETE FROM history WHERE {0} AND ctid = ANY (ARRAY(SELECT ctid FROM history WHERE {0} LIMIT 50))")
    site.mysql_database("CHARACTER SET utf8mb4 COLLATE utf8mb4_bin")
    site.mysql(zabbix_script("zabbix-server-mysql"))
    keep_house(site.mysql, "DELETE FROM history WHERE {0} LIMIT 50")
    expect(site.mysql("SELECT count(*) FROM items"), database.psql("SELECT count(*) FROM items"), "items")


def pgloader(site: Site) -> None:
    database = site.database()
    with sqlite3.connect(site.folder / "shop.db") as source:
        source.executescript("""
            CREATE TABLE customer (id integer PRIMARY KEY AUTOINCREMENT, name text UNIQUE);
            CREATE TABLE purchase (id integer PRIMARY KEY, customer integer REFERENCES customer (id), made datetime);
            INSERT INTO customer (name) VALUES ('a'), ('b'); INSERT INTO purchase VALUES (1, 2, '2024-01-02 03:04:05');""")
    report = site.run("pgloader", "--root-dir", site.folder, "shop.db", site.url())
    expect([line for line in report.splitlines() if "ERROR" in line], [], "errors")
    expect(database.psql("SELECT name FROM purchase JOIN customer c ON c.id = customer"), "b", "the buyer")
    expect(database.psql("INSERT INTO customer (name) VALUES ('c') RETURNING id"), "3", "the next key")
    expect(database.psql("SELECT count(*) FROM pg_constraint WHERE contype = 'f'"), "1", "foreign keys")


def pgcli(site: Site) -> None:
    """What it reads for completion, and its backslash commands."""
    programs = site.install("pgcli==4.7.1", "psycopg[binary]")
    site.database().psql("""
        CREATE TABLE tree (id int PRIMARY KEY, parent int REFERENCES tree); CREATE VIEW roots AS TABLE tree;
        CREATE TYPE mood AS ENUM ('calm'); CREATE FUNCTION twice(n int DEFAULT 1) RETURNS int LANGUAGE sql AS 'SELECT 2 * n'""")
    found = site.run(programs / "python", "-c", f"""
from pgcli.pgexecute import PGExecute
from pgspecial.main import PGSpecial
e = PGExecute(dsn="{site.url()}")
for part in "search_path schemata tables views table_columns view_columns databases datatypes casing".split():
    list(getattr(e, part)())
for command in "d dt dv di df dn du dT dx ds l".split() + ["d+ tree", "sf twice"]: list(e.run("\\\\" + command, PGSpecial()))
print([f.arg_types for f in e.functions() if f.func_name == "twice"], [key.childcolumn for key in e.foreignkeys()])""")
    expect(found.strip(), "[('integer',)] ['parent']", "functions and keys")


def mycli(site: Site) -> None:
    programs = site.install("mycli==2.30.1")
    site.mysql_database()
    script = "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (7); SHOW TABLES; SELECT id FROM t"
    found = site.run(programs / "mycli", "--csv", "-e", script, site.url("mysql"))
    expect(found.split()[-1].strip('"'), "7", "the row")
    site.run(programs / "mycli", "-e", "status", site.url("mysql"))


def foreign_tables(site: Site) -> None:
    """A real PostgreSQL reads and changes tables. `random()` keeps it from sending whole statements, so it names rows by ctid."""
    database = site.database()
    database.psql("""
        CREATE TABLE keyed (id int PRIMARY KEY, n int); CREATE TABLE loose (n int);
        INSERT INTO keyed SELECT g, g FROM generate_series(1, 100) g; INSERT INTO loose SELECT n / 2 FROM keyed""")
    with scratch_postgresql(newest_postgresql(None), "/var/tmp") as peer:
        peer.psql(f"""
            CREATE EXTENSION postgres_fdw;
            CREATE SERVER k FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '{site.port}', dbname '{site.name}');
            CREATE USER MAPPING FOR abc SERVER k OPTIONS (user 'abc', password 'abc');
            IMPORT FOREIGN SCHEMA public FROM SERVER k INTO public""")
        for table, total in (("keyed", "65"), ("loose", "131")):
            peer.psql(f"DELETE FROM {table} WHERE n > 10 + random() * 0; UPDATE {table} SET n = n + 1 WHERE random() < 2")
            expect((peer.psql(f"SELECT sum(n) FROM {table}"), database.psql(f"SELECT sum(n) FROM {table}")), (total, total), table)
