"""Imports bring roles, privileges, settings and materialized views along, and `import check` rehearses them."""

import subprocess
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pymysql

from kunlog_tools.bench.common import wait_until

from . import mysql_imports, postgresql_imports
from .site import Site, expect, expect_failure

SCRATCH = """
    SELECT * FROM (SELECT rolname FROM pg_roles UNION ALL SELECT datname FROM pg_database UNION ALL SELECT nspname FROM pg_namespace
      UNION ALL SELECT slot_name FROM pg_replication_slots) x (name) WHERE name LIKE 'kunlog_import_check%'"""


def check_command(site: Site, url: str, *options: str) -> list[str]:
    return [site.program, "import", "check", url, "--password-file", str(site.password_file), "--data", site.data, *options]


def expect_check(site: Site, url: str, *options: str, status: int, words: str) -> None:
    done = subprocess.run(check_command(site, url, *options), capture_output=True, text=True, check=False, timeout=120)
    expect(f"status and {words!r} in {done.stdout}{done.stderr}", [done.returncode, words in done.stdout], [status, True])
    expect("what the rehearsal has left", site.database.psql(SCRATCH), "")


POSTGRESQL = """
    CREATE ROLE keeper CREATEROLE; CREATE ROLE "The, ""staff"; CREATE USER clerk PASSWORD 'old' IN ROLE "The, ""staff";
    CREATE USER guest PASSWORD 'abc' BYPASSRLS IN ROLE pg_read_all_data; CREATE USER known PASSWORD 'other' CREATEDB;
    ALTER DATABASE rights OWNER TO keeper; ALTER DATABASE rights SET search_path = "$user", app;
    ALTER DATABASE rights SET log_statement = ddl; ALTER ROLE clerk IN DATABASE rights SET timezone = 'Asia/Tokyo';
    SET ROLE keeper; CREATE SCHEMA app; GRANT USAGE ON SCHEMA app TO PUBLIC; SET search_path = app;
    ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO "The, ""staff";
    CREATE TABLE t (id serial PRIMARY KEY, v int); INSERT INTO t (v) VALUES (1), (2);
    ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON t TO "The, ""staff", known USING (id = 1);
    CREATE FUNCTION total() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT sum(v) FROM app.t';
    REVOKE ALL ON FUNCTION total FROM PUBLIC; GRANT ALL ON FUNCTION total TO clerk WITH GRANT OPTION;
    CREATE MATERIALIZED VIEW m AS SELECT sum(v) FROM t; CREATE UNIQUE INDEX ON m (sum);
    CREATE MATERIALIZED VIEW unfilled AS SELECT 1 AS a WITH NO DATA;
    SET ROLE clerk; GRANT ALL ON FUNCTION total TO known"""


def postgresql(site: Site) -> None:
    source, target, url = postgresql_imports.pair(site, "rights")

    def answer(user: str, sql: str) -> object:
        with psycopg.connect(host=target.host, port=target.port, user=user, password="abc", dbname="rights") as connection:
            try:
                return connection.execute(sql.encode()).fetchall()[0][0]
            except psycopg.Error as error:
                return error.sqlstate
    site.database.psql("CREATE USER known PASSWORD 'abc'")
    source.psql(POSTGRESQL)
    source.psql("CREATE VIEW files AS SELECT pg_ls_dir('.')")
    expect_check(site, url, status=1, words="view files")
    source.psql("DROP VIEW files; REVOKE ALL ON FUNCTION pg_sleep FROM PUBLIC")
    expect_check(site, url, status=1, words="every role use function pg_sleep")
    source.psql("GRANT ALL ON FUNCTION pg_sleep TO PUBLIC; REVOKE DELETE ON t FROM keeper; CREATE TABLE measured (x float8)")
    expect_check(site, url, status=1, words="could use them through function app.total")
    source.psql("GRANT DELETE ON t TO keeper")
    expect_check(site, url, "--keep-source", status=0, words="leaves out the setting log_statement")
    with subprocess.Popen(check_command(site, url), stdout=subprocess.DEVNULL) as killed:
        wait_until("the rehearsal begins", lambda: killed.poll() is not None or site.database.psql(SCRATCH))
        killed.kill()
    roles = "SELECT string_agg(rolname, ' ' ORDER BY rolname) FROM pg_roles WHERE rolname IN ('guest', 'keeper', 'known')"
    privileged = roles + " AND (rolcreaterole OR rolbypassrls OR rolcreatedb)"
    owner = "SELECT tableowner FROM pg_tables WHERE tablename = 't'"
    site.start_import(url, "--owner", "known", "--privileged-roles")
    expect("owner and attributes", [target.psql(owner), target.psql(privileged)], ["known", "guest keeper"])
    site.run("import", "abort", "rights")
    expect("roles after an abort", site.database.psql(roles), "known")
    site.start_import(url, "--keep-source")
    source.psql("CREATE ROLE late; GRANT SELECT ON t TO late")
    expect_failure("late has SELECT on table app.t only in the source", lambda: site.run("import", "cut", "rights"))
    target.psql("GRANT SELECT ON t TO late")
    site.run("import", "resume", "rights")
    # The cutover waits for this writer after it has copied the roles.
    with psycopg.connect(host=source.host, port=source.port, user=source.user, password=source.password, dbname="rights") as writer:
        writer.execute("LOCK t IN ROW EXCLUSIVE MODE")
        with ThreadPoolExecutor() as pool:
            cut = pool.submit(site.run, "import", "cut", "rights")
            wait_until("the cutover waits", lambda: source.psql("SELECT 1 FROM pg_proc WHERE proname = 'stop'"))
            writer.execute("ALTER ROLE late CREATEDB")
            writer.commit()
            expect_failure("has just changed at the source", cut.result)
    source.psql("UPDATE t SET v = 5; REFRESH MATERIALIZED VIEW CONCURRENTLY m; UPDATE t SET v = 7; ALTER ROLE clerk PASSWORD 'abc'")
    site.hand_over("cut", "rights")
    expect("owner and attributes", [target.psql(owner), target.psql(privileged)], ["keeper", ""])
    target.psql("SET ROLE keeper; CREATE TABLE later (a int)")
    for user, sql, wanted in [
            ("clerk", "SELECT count(*) FROM t", 1), ("clerk", "TABLE m", 10), ("clerk", "TABLE unfilled", "55000"),
            ("clerk", "SHOW timezone", "Asia/Tokyo"), ("clerk", "SELECT count(*) FROM later", 0), ("known", "SELECT total()", 14),
            ("guest", "SELECT total()", "42501"), ("guest", "TABLE t", "42501"), ("guest", "CREATE SCHEMA own", "42501"),
            ("guest", "CREATE TABLE public.own (a int)", "42501"), ("guest", "SELECT nextval('t_id_seq')", "42501")]:
        expect(f"{user}: {sql}", answer(user, sql), wanted)
    changes = 'REVOKE SELECT ON t FROM late; ALTER TABLE measured OWNER TO late; REVOKE "The, ""staff" FROM clerk'
    target.psql("DROP TABLE later;" + changes)
    expect_failure(
        "OWNER on table app.measured only in the source; clerk has MEMBER", lambda: site.run("import", "reverse", "rights"))
    source.psql(changes)
    site.run("import", "resume", "rights")
    site.hand_over("reverse", "rights")
    wait_until("the manager cleans up after the killed rehearsal", lambda: not site.database.psql(SCRATCH))


MYSQL = """
    CREATE USER maker@localhost IDENTIFIED BY 'abc', teller IDENTIFIED BY 'abc', barred IDENTIFIED BY 'abc';
    ALTER USER barred ACCOUNT LOCK; CREATE ROLE viewers; GRANT viewers TO teller; USE accounts;
    CREATE TABLE t (id int PRIMARY KEY, secret int); CREATE TABLE audit (id int); INSERT INTO t VALUES (1, 42);
    GRANT SELECT, INSERT, TRIGGER, EXECUTE ON `acc%`.* TO maker@localhost, barred;
    CREATE DEFINER = maker@localhost VIEW shown AS SELECT secret FROM t;
    CREATE DEFINER = maker@localhost SQL SECURITY INVOKER VIEW hidden AS SELECT secret FROM t;
    CREATE DEFINER = maker@localhost PROCEDURE wipe() DELETE FROM t;
    CREATE DEFINER = maker@localhost TRIGGER accounts.noted AFTER INSERT ON accounts.t
      FOR EACH ROW INSERT INTO audit VALUES (NEW.id);
    GRANT SELECT ON shown TO viewers; GRANT SELECT ON hidden TO viewers; GRANT EXECUTE ON PROCEDURE wipe TO teller;
    GRANT SELECT (id), INSERT, DELETE ON t TO teller;"""


def mysql(site: Site) -> None:
    source, target, url = mysql_imports.pair(site, "accounts")

    def answer(user: str, sql: str) -> object:
        try:
            with pymysql.connect(host="127.0.0.1", port=site.port + 3, user=user, password="abc", database="accounts") as session:
                cursor = session.cursor()
                cursor.execute(sql)
                session.commit()
                return [row[0] for row in cursor]
        except pymysql.Error as error:
            return "denied" if error.args[0] in (1045, 1142, 1143) else error
    site.mariadb.query(MYSQL + f"SET DEFAULT ROLE viewers {'TO' if site.mysqld else 'FOR'} teller")
    expect_check(site, url.replace("abc@", "teller@"), status=1, words="stopping writes")
    source("CREATE TABLE unseen (a int, b int) PARTITION BY LIST (a + b) (PARTITION p VALUES IN (1))")
    expect_check(site, url, status=1, words="table unseen")
    source("DROP TABLE unseen")
    logs = source("SHOW BINARY LOGS")
    expect_check(site, url, status=0, words="maker cannot log in")
    expect("the source's binlog", source("SHOW BINARY LOGS"), logs)
    site.start_import(url)
    site.mariadb.query("REVOKE DELETE ON accounts.t FROM teller")
    site.hand_over("cut", "accounts")
    for user, sql, wanted in [
            ("teller", "SELECT id FROM t", [1]), ("teller", "SELECT secret FROM t", "denied"),
            ("teller", "SELECT * FROM shown", [42]), ("teller", "SELECT * FROM hidden", "denied"),
            ("teller", "DELETE FROM t", "denied"), ("teller", "CALL wipe()", "denied"), ("teller", "INSERT t VALUES (2, 0)", []),
            ("maker", "SELECT 1", "denied"), ("barred", "SELECT 1", "denied")]:
        expect(f"{user}: {sql}", answer(user, sql), wanted)
    expect("the trigger's row", target("SELECT id FROM audit"), "2")
