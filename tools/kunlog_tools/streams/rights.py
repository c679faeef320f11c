"""After a cutover, each user gets the source's answers and refusals. The way back names what it would lose."""

from collections.abc import Callable, Sequence
from functools import partial
from itertools import product

import psycopg
import pymysql

from kunlog_tools.bench.postgresql import Database

from . import mysql_imports, postgresql_imports
from .site import Site, expect, expect_failure, expect_words, other_database

# Takes a user and statements.
Asker = Callable[[str, str], object]
REFUSED = "refused"
# Access is denied to a database, a table, a column, an operation, the tables of a view or a routine; or a definer is missing.
MYSQL_DENIALS = {1044, 1142, 1143, 1227, 1356, 1370, 1449}


def ask_postgresql(side: Database, user: str, sql: str) -> object:
    with psycopg.connect(host=side.host, port=side.port, user=user, password="abc", dbname=side.database) as session:
        try:
            cursor = session.execute(sql.encode())
            return cursor.fetchall() if cursor.description else []
        except psycopg.errors.InsufficientPrivilege:
            return REFUSED
        finally:
            session.rollback()


def ask_mysql(port: int, database: str, user: str, sql: str) -> object:
    try:
        with pymysql.connect(host="127.0.0.1", port=port, user=user, password="abc", database=database, autocommit=True) as session:
            cursor = session.cursor()
            for statement in sql.split(";"):
                cursor.execute(statement)
            return list(cursor)
    except pymysql.Error as error:
        if error.args[0] not in MYSQL_DENIALS:
            raise
        return REFUSED


def answers(ask: Asker, users: Sequence[str], statements: Sequence[str]) -> set[str]:
    return {f"{user}: {sql}: {ask(user, sql)}" for user, sql in product(users, statements)}


def expect_pause(site: Site, request: str, name: str, *named: str) -> str:
    """Resumes the import, and returns its problem."""
    expect_failure(named[0], lambda: site.run("import", request, name))
    problem = str(site.state(name)["problem"])
    expect_words(problem, *named)
    site.run("import", "resume", name)
    return problem


POSTGRESQL = """
    CREATE USER p1 PASSWORD 'abc'; CREATE ROLE team; CREATE USER p2 PASSWORD 'abc' NOINHERIT IN ROLE team;
    CREATE USER p3 PASSWORD 'abc' IN ROLE team; REVOKE TEMP ON DATABASE same FROM PUBLIC;
    CREATE TABLE t (id serial PRIMARY KEY, s int); INSERT INTO t (s) VALUES (0); GRANT SELECT ON t TO team;
    GRANT SELECT (id) ON t TO p1; CREATE VIEW v WITH (security_invoker) AS TABLE t; GRANT SELECT ON v TO PUBLIC;
    CREATE PROCEDURE p() SECURITY DEFINER LANGUAGE sql AS 'SELECT 1'; REVOKE ALL ON PROCEDURE p FROM PUBLIC;
    CREATE SCHEMA own AUTHORIZATION p1; SET ROLE p1; SET search_path = own;
    CREATE FUNCTION plain(a int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS
      $$BEGIN IF current_user LIKE 'kunlog%' THEN RAISE 'called by the import'; END IF; RETURN a; END$$;
    CREATE DOMAIN checked int CHECK (VALUE > 0);
    CREATE TABLE r (id int PRIMARY KEY CHECK (current_user NOT LIKE 'kunlog%'), d checked DEFAULT '1', e int DEFAULT plain(1),
      g int GENERATED ALWAYS AS (plain(id)) STORED);
    CREATE UNIQUE INDEX ON r (plain(id)) WHERE plain(e) > 0; INSERT INTO r VALUES (1), (2);
    CREATE TABLE keyless (d checked); INSERT INTO keyless VALUES (1), (2);
    CREATE INDEX ON keyless (plain(d));
    CREATE MATERIALIZED VIEW m AS SELECT plain(id) AS a, plain(3) AS b, d FROM r; CREATE INDEX ON m (plain(a));
    ALTER TABLE r ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY one ON r USING (id = 1)"""


def postgresql(site: Site) -> None:
    source, target, url = postgresql_imports.pair(site, "same")
    source.psql(POSTGRESQL)
    site.start_import(url, "--keep-source")
    source.psql("REVOKE team FROM p3; UPDATE own.r SET d = 5; UPDATE own.keyless SET d = 3 WHERE d = 1")
    creations = ["CREATE TABLE public.n (a int)", "CREATE SCHEMA n", "SELECT has_schema_privilege('public', 'CREATE')"]
    statements = [
        "SELECT id FROM t", "TABLE t", "TABLE v", "SELECT sum(a) FROM own.m", "TABLE own.r", "SELECT nextval('t_id_seq')",
        "CALL p()", "CREATE TEMP TABLE n (a int)", "CREATE TABLE own.n (a int)", "SELECT 1 FROM pg_authid", *creations]

    def all_answers(side: Database) -> set[str]:
        elsewhere = answers(partial(ask_postgresql, other_database(side, "postgres")), ["p1"], creations)
        return answers(partial(ask_postgresql, side), ["p1", "p2", "p3"], statements) | {"postgres: " + one for one in elsewhere}
    wanted = all_answers(source)
    site.hand_over("cut", "same")
    target.psql("SET ROLE p1; ALTER ROLE p1 RESET ALL")
    expect("answers of one side only", sorted(all_answers(target) ^ wanted), [])
    site.database.psql("CREATE USER native PASSWORD 'abc'; CREATE SEQUENCE numbers")
    for user, sql, answer in [
            ("native", "CREATE SCHEMA n", []), ("native", "SELECT nextval('numbers')", [(1,)]),
            ("p1", "SELECT nextval('numbers')", REFUSED), ("p1", "ALTER ROLE p1 RESET kunlog_access.strict", REFUSED)]:
        expect(f"{user}: {sql}", ask_postgresql(site.database, user, sql), answer)
    for side in source, target:
        side.psql("""ALTER ROLE p3 SET TimeZone = 'Asia/Tokyo'; COMMENT ON TABLE own.r IS 'both';
            COMMENT ON FUNCTION own.plain IS 'both'; COMMENT ON POLICY one ON own.r IS 'both'""")
    source.psql("ALTER ROLE p1 PASSWORD 'other'")
    target.psql("""ALTER ROLE p1 PASSWORD 'new' CONNECTION LIMIT 9; ALTER ROLE p2 SET work_mem = '8MB';
        ALTER ROLE native PASSWORD 'new'; ALTER DATABASE same SET search_path = own; COMMENT ON COLUMN t.s IS 'new';
        COMMENT ON SCHEMA public IS 'new'; COMMENT ON CONSTRAINT t_pkey ON t IS 'new'""")
    problem = expect_pause(
        site, "reverse", "same", "the password of role p1", "CONNECTION LIMIT of role p1", "work_mem of role p2",
        "search_path of database same", "comment of relation public.t.s", "schema public", "t_pkey on public.t")
    expect(f"named in vain in {problem}", [name for name in ("p3", "own.", "native") if name in problem], [])
    site.hand_over("reverse", "same")
    expect_failure("has moved", lambda: target.psql("SET session_replication_role = replica; DELETE FROM public.t"))


def postgresql_definitions(site: Site) -> None:
    source, target, url = postgresql_imports.pair(site, "defined")
    source.psql("""
        CREATE ROLE "O.é"; CREATE TABLE t (id serial PRIMARY KEY, k int); ALTER TABLE t OWNER TO "O.é"; CREATE SEQUENCE s;
        CREATE TABLE u (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE rest PARTITION OF u DEFAULT;
        CREATE DOMAIN d int CONSTRAINT k CHECK (VALUE > 0); CREATE POLICY y ON t USING (true); COMMENT ON TABLE t IS 'old';
        CREATE PROCEDURE p(a int, b text[]) LANGUAGE sql AS 'SELECT 1'""")
    site.start_import(url, "--keep-source")
    source.psql("ALTER SEQUENCE s OWNED BY u.id")
    expect_pause(site, "cut", "defined", "sequence public.s")
    site.run("import", "watch", "defined")
    source.psql("CREATE STATISTICS pair ON id, k FROM t")
    expect_pause(site, "cut", "defined", "statistics object public.t.pair")
    site.run("import", "watch", "defined")
    source.psql('ALTER ROLE "O.é" RENAME TO heir; CREATE ROLE "O.é"')
    expect_pause(site, "cut", "defined", "heir has OWNER")
    target.psql("ALTER TABLE t OWNER TO heir")
    commented = [
        "DOMAIN d", "PROCEDURE p", "POLICY y ON t", "INDEX t_pkey", "SEQUENCE s", "SCHEMA public", "COLUMN t.k",
        "STATISTICS pair", "CONSTRAINT t_pkey ON t", "CONSTRAINT k ON DOMAIN d"]
    source.psql("COMMENT ON TABLE t IS NULL;" + "".join(f"COMMENT ON {one} IS 'it''s\n\\';" for one in commented))
    expect_failure("refuses the comment on constraint k on domain public.d", lambda: site.run("import", "cut", "defined"))
    site.hand_over("cut", "defined")
    comments = "SELECT count(*), obj_description('t'::regclass) FROM pg_description WHERE description = 'it''s\n\\'"
    expect("the comments", target.psql(comments), "9|")
    site.hand_over("reverse", "defined")
    for table in "u", "rest":
        expect_failure("has moved", partial(target.psql, f"SET session_replication_role = replica; INSERT INTO {table} VALUES (1)"))


MYSQL = """
    USE alike; CREATE TABLE t (id int PRIMARY KEY, s int); INSERT INTO t VALUES (1, 1);
    CREATE USER m1 IDENTIFIED BY 'abc', m2 IDENTIFIED BY 'abc', m3 IDENTIFIED BY 'abc', m4 IDENTIFIED BY 'abc';
    CREATE FUNCTION f() RETURNS int READS SQL DATA RETURN (SELECT max(s) FROM t);
    CREATE DEFINER = m2 VIEW x AS SELECT * FROM t; CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO SET @a = 1;
    CREATE DEFINER = ghost PROCEDURE g1() SELECT s FROM t; CREATE DEFINER = Ghost PROCEDURE g2() SELECT s FROM t;
    GRANT SELECT (id) ON t TO m1; GRANT SELECT ON x TO m1; GRANT CREATE ROUTINE ON alike.* TO m2;
    GRANT SELECT, CREATE, EVENT ON alike.* TO m3; GRANT ALL ON alike.* TO m4"""


def mysql(site: Site) -> None:
    source, target, url = mysql_imports.pair(site, "alike")
    site.mariadb.query(MYSQL)
    users = ["m1", "m2", "m3", "m4"]
    statements = [
        "SELECT id FROM t", "SELECT s FROM t", "SELECT f()", "SELECT * FROM x", "CREATE DATABASE n",
        "CREATE TABLE public.n (a int)",
        "CREATE TEMPORARY TABLE n (a int)", "CREATE PROCEDURE n() SELECT 1; DROP PROCEDURE n",
        "CREATE VIEW n AS SELECT 1; DROP VIEW n", "CREATE DEFINER = abc VIEW n AS SELECT 1", "GRANT EVENT ON alike.* TO m1",
        "CREATE EVENT n ON SCHEDULE EVERY 1 DAY DISABLE DO SET @a = 1; DROP EVENT n", "CALL g1()", "CALL g2()"]
    wanted = answers(partial(ask_mysql, site.mariadb.port, "alike"), users, statements)
    site.start_import(url, "--keep-source")
    site.hand_over("cut", "alike")
    ask = partial(ask_mysql, site.port + 3, "alike")
    expect("answers of one side only", sorted(answers(ask, users, statements) ^ wanted), [])
    uses = ["CREATE TABLE n (a int) PARTITION BY HASH (a) PARTITIONS 2", "SELECT * FROM n", "INSERT n VALUES (1)", "DROP TABLE n"]
    expect("a creator's privileges", [ask("m3", sql) for sql in uses], [[], [], REFUSED, REFUSED])
    target("DROP TABLE n")
    grants = "REVOKE CREATE ROUTINE ON alike.* FROM m2, m4; GRANT CREATE TEMPORARY TABLES ON alike.* TO m1"
    target(grants)
    expect("after GRANT and REVOKE", [ask("m1", statements[6]), ask("m4", statements[7])], [[], REFUSED])
    expect_pause(site, "reverse", "alike", "m1 has CREATE TEMPORARY TABLES", "m2 has CREATE ROUTINE", "m4 has CREATE ROUTINE")
    site.mariadb.query(grants)
    target("GRANT INSERT ON alike.* TO PUBLIC; ALTER FUNCTION f SQL SECURITY INVOKER")
    expect_pause(site, "reverse", "alike", "PUBLIC has INSERT", "INVOKER on function f")
    site.mariadb.query("ALTER USER m2 IDENTIFIED BY 'other'; ALTER EVENT alike.e ON SCHEDULE EVERY 1 DAY STARTS '2036-01-01'")
    target("""REVOKE INSERT ON alike.* FROM PUBLIC; ALTER FUNCTION f SQL SECURITY DEFINER COMMENT 'new';
        ALTER USER m1 IDENTIFIED BY 'new'; ALTER USER m2 IDENTIFIED BY 'new';
        ALTER EVENT e ON SCHEDULE EVERY 1 DAY STARTS '2036-02-02' ON COMPLETION PRESERVE ENABLE;
        ALTER TABLE t COMMENT 'new', MODIFY s int COMMENT 'new'""")
    expect_pause(
        site, "reverse", "alike", "cluster: ON COMPLETION of event e; STARTS of event e; the comment of column t.s; "
        "the comment of function f; the comment of table t; the password of role m1; the password of role m2; "
        "the status of event e.")
    site.hand_over("reverse", "alike")


def mysql_definitions(site: Site) -> None:
    """SHOW CREATE garbles these constants, and the import's user cannot read the grants."""
    source, target, url = mysql_imports.pair(site, "worded")
    source("""
        CREATE TABLE d (id int PRIMARY KEY, b varbinary(9) DEFAULT 0xFF80, e varchar(9) DEFAULT 'a😀', q varchar(9) DEFAULT 'why?',
          z bit(9) DEFAULT 257);
        INSERT INTO d (id) VALUES (1); CREATE VIEW v AS SELECT hex('😀') AS a""")
    site.mariadb.query("""CREATE USER limited IDENTIFIED BY 'abc'; GRANT ALL ON worded.* TO limited;
        GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO limited""")
    site.start_import(url.replace("abc@", "limited@"), "--keep-source")
    site.hand_over("cut", "worded")
    rows = target("INSERT INTO d (id) VALUES (2); SELECT DISTINCT hex(b), hex(e), q, z + 0, a FROM d, v")
    expect("the defaults", rows.split(), ["FF80", "61F09F9880", "why?", "257", "F09F9880"])
    target("CREATE USER newcomer; GRANT SELECT ON d TO newcomer")
    expect_pause(site, "reverse", "worded", "SELECT on table d of role newcomer")
    site.hand_over("reverse", "worded")
