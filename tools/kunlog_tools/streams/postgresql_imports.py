"""Imports from PostgreSQL."""

import os
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

import psycopg

from kunlog_tools.bench.common import Failure, run, wait_until
from kunlog_tools.bench.postgresql import Database, newest_postgresql, scratch_postgresql

from .site import Site, expect, expect_failure, load, other_database

PGBENCH = ["pgbench_accounts", "pgbench_branches", "pgbench_tellers", "pgbench_history"]


def rows(database: Database, tables: list[str]) -> dict[str, list[str]]:
    # The last line keeps the spaces at the end of a row from being cut off.
    sql = "SET TimeZone = UTC; COPY (SELECT * FROM {}) TO STDOUT; SELECT 1"
    return {table: sorted(database.psql(sql.format(table)).splitlines()) for table in tables}


def expect_same(one: Database, other: Database, tables: list[str]) -> None:
    left, right = rows(one, tables), rows(other, tables)
    for table in tables:
        expect(f"rows of {table} that only one side has", sorted(set(left[table]) ^ set(right[table]))[:6], [])
        expect(f"rows of {table}", len(left[table]), len(right[table]))


def crash(server: Database) -> None:
    """PostgreSQL ends all sessions and recovers from its log if one of them is killed."""
    pipe = subprocess.PIPE
    with subprocess.Popen(["psql", "-XAt"], env=server.environment(), stdin=pipe, stdout=pipe, text=True) as psql:
        assert psql.stdin and psql.stdout
        print("SELECT pg_backend_pid();", file=psql.stdin, flush=True)
        os.kill(int(psql.stdout.readline()), signal.SIGKILL)


def pair(site: Site, name: str) -> tuple[Database, Database, str]:
    wait_until("PostgreSQL answers", lambda: site.postgresql.psql("SELECT 1"))
    site.postgresql.psql(f"CREATE DATABASE {name}")
    url = f"postgresql://abc@127.0.0.1:{site.postgresql.port}/{name}"
    return other_database(site.postgresql, name), other_database(site.database, name), url


@contextmanager
def paused_manager(side: Database) -> Iterator[None]:
    """Stands for a manager that was paused in a cutover: the next one must end its connection."""
    wait_until("the database has recovered", lambda: side.psql("SELECT 1"))
    connection = psycopg.connect(
        host=side.host, port=side.port, user=side.user, password=side.password, dbname=side.database, autocommit=True)
    # The hash of "kunlog_import_bench 1".
    connection.execute("SELECT pg_advisory_lock(1095685294, 1575196973)")
    yield
    try:
        connection.execute("SELECT 1")
    except psycopg.OperationalError:
        return
    raise Failure("the connection of the earlier manager is still open")


def under_load(site: Site) -> None:
    source, target, url = pair(site, "bench")
    run(["pgbench", "-i", "-q"], env=source.environment())
    pgbench = ["pgbench", "-n", "-c4", "-T600", "-R300"]
    with load(pgbench, source.environment()):
        site.start_import(url, "--keep-source", "--no-wait")
        wait_until("rows are copied", lambda: site.state("bench")["state"] != "planned")
        site.kill("manager-1")
        site.run("import", "watch", "bench")
        for disturb in (lambda: site.kill_leader(1), lambda: crash(source), lambda: site.kill("manager-1")):
            disturb()
            site.pause()
        with paused_manager(source):
            site.hand_over("cut", "bench")
        expect_same(source, target, PGBENCH)
    expect_failure("has moved", lambda: source.psql("DELETE FROM pgbench_history"))
    before = target.psql("SELECT count(*) FROM pgbench_history")
    with load(pgbench, target.environment()):
        site.pause()
        site.kill_leader(2)
        site.pause()
        with paused_manager(target):
            site.hand_over("reverse", "bench")
        expect_same(source, target, PGBENCH)
    expect("new rows have come back", source.psql(f"SELECT count(*) > {before} FROM pgbench_history"), "t")
    expect_failure("has moved", lambda: target.psql("DELETE FROM pgbench_history"))
    source.psql("DELETE FROM pgbench_history")
    left = "SELECT count(*) FROM (SELECT slot_name FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication) x"
    expect("slots and publications", [source.psql(left), target.psql(left)], ["0", "0"])
    expect("the import's role", target.psql("SELECT count(*) FROM pg_roles WHERE rolname = 'kunlog_import_bench'"), "0")


def standby(site: Site) -> None:
    """The snapshot comes from a standby, and the changes from its primary."""
    source, target, url = pair(site, "copied")
    run(["pgbench", "-i", "-q", "-I", "dtp"], env=source.environment())
    source.psql("""
        INSERT INTO pgbench_branches VALUES (1, 0); INSERT INTO pgbench_tellers SELECT g, 1, 0 FROM generate_series(1, 10) g;
        INSERT INTO pgbench_accounts SELECT g, 1, 0 FROM generate_series(1, 5000) g""")
    standby = scratch_postgresql(newest_postgresql(None), "/var/tmp", ["-c", "hot_standby_feedback=on"], source)
    with standby as replica, load(["pgbench", "-n", "-c2", "-T600"], source.environment()):
        expect_failure("The import cannot work", lambda: site.start_import(url, "--standby", url))
        site.start_import(url, "--standby", f"postgresql://abc@127.0.0.1:{replica.port}/copied")
        site.hand_over("cut", "copied")
        expect_same(source, target, PGBENCH)
        expect("the replay stands", replica.psql("SELECT pg_is_wal_replay_paused()"), "f")


def values(site: Site) -> None:
    source, target, url = pair(site, "shop")
    source.psql("""
        CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE SCHEMA "Other";
        CREATE TABLE kinds (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, t text, b bytea, f float8, n numeric, z timestamptz,
          i interval, j jsonb, a int[], m mood, twice int GENERATED ALWAYS AS (id * 2) STORED);
        CREATE TABLE "Other"."Child" (a int REFERENCES kinds ON DELETE CASCADE, b text, u int UNIQUE, PRIMARY KEY (a, b));
        CREATE TABLE keyless (a int, j json);
        CREATE TABLE derived (a int, b int, c int GENERATED ALWAYS AS (-b) STORED, PRIMARY KEY (a, c));
        CREATE TABLE parts (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
        CREATE TABLE high PARTITION OF parts DEFAULT PARTITION BY HASH (id);
        CREATE TABLE high0 PARTITION OF high FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE high1 PARTITION OF high FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        INSERT INTO high SELECT generate_series(100, 2000, 100);
        CREATE TABLE audit (id serial PRIMARY KEY, note text); CREATE VIEW glad AS SELECT id FROM kinds WHERE m = 'glad';
        CREATE FUNCTION noted() RETURNS trigger LANGUAGE plpgsql
          AS $$BEGIN INSERT INTO audit (note) VALUES (TG_OP); RETURN NULL; END$$;
        CREATE TRIGGER noted AFTER INSERT OR UPDATE ON kinds FOR EACH ROW EXECUTE FUNCTION noted();
        CREATE UNLOGGED TABLE cache (a int)""")
    expect_failure("The import cannot work", lambda: site.start_import(url))
    source.psql("DROP TABLE cache")
    insert = r"""
        INSERT INTO kinds (t, b, f, n, z, i, j, a, m) VALUES
          (E'tab\t ''q'' \\ é\n', '\x00ff', 0.1, 1.50, '2024-02-29 01:02:03.456+05', '1 mon 2 days 00:00:03',
            '{"a": [1]}', '{1,NULL}', 'glad'),
          ((SELECT string_agg(md5(g::text), '') FROM generate_series(1, 2000) g), '', 'NaN', NULL,
            'infinity', NULL, NULL, '{}', NULL)"""
    source.psql(insert + """; INSERT INTO "Other"."Child" VALUES (1, 'x', 1), (2, 'y', 2); INSERT INTO parts VALUES (1, 'a')""")
    site.start_import(url, "--keep-source")
    source.psql("ALTER TABLE keyless ADD COLUMN late int; INSERT INTO keyless VALUES (0)")
    wait_until("the import stops", lambda: site.state("shop")["is_paused"])
    expect("the problem names the table", "public.keyless" in str(site.state("shop")["problem"]), True)
    site.run("import", "resume", "shop")
    site.run("import", "watch", "shop")
    changes = insert + """; UPDATE kinds SET f = 2 WHERE id = 2; UPDATE "Other"."Child" SET u = u + 10;
        DELETE FROM kinds WHERE id = (SELECT min(id) FROM kinds WHERE id <> 2); UPDATE parts SET id = id + 7; TRUNCATE keyless;
        INSERT INTO keyless VALUES (1, '{}'), (1, '{}'), (2, NULL); UPDATE keyless SET late = 5 WHERE a = 2;
        INSERT INTO derived VALUES (1, 1), (1, 2), (1, 3); DELETE FROM derived WHERE b IN (2, 11, 13);
        UPDATE derived SET b = b + 10;
        DELETE FROM keyless WHERE ctid = (SELECT ctid FROM keyless WHERE a = 1 LIMIT 1)"""
    tables = ["kinds", '"Other"."Child"', "keyless", "derived", "low", "high", "audit", "glad"]
    for request, writer in (("cut", source), ("reverse", target)):
        writer.psql(changes)
        site.hand_over(request, "shop")
        expect_same(source, target, tables)
        expect_failure("has moved", lambda writer=writer: writer.psql("INSERT INTO parts VALUES (99)"))  # type: ignore[misc]
    source.psql(changes)
    # Some tables, and an abort.
    site.start_import(url, "--table", "audit", "--database", "audits")
    expect_same(source, other_database(site.database, "audits"), ["audit"])
    site.run("import", "abort", "audits")
    expect("databases", site.database.psql("SELECT count(*) FROM pg_database WHERE datname = 'audits'"), "0")
    expect("slots", source.psql("SELECT count(*) FROM pg_replication_slots"), "0")
