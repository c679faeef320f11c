"""Writes to split tables must give PostgreSQL's messages, in its order."""

from kunlog_tools.bench.postgresql import Database

from .site import Site, expect, other_database
from .subscribers import Messages

TABLES = """
    CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE u (id int PRIMARY KEY, v int); CREATE TABLE log (n serial, what text);
    CREATE TABLE parent (id int PRIMARY KEY, v int);
    CREATE TABLE child (id int PRIMARY KEY, p int REFERENCES parent ON UPDATE CASCADE ON DELETE CASCADE);
    CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
    CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (100); CREATE TABLE high PARTITION OF parts DEFAULT;
    CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql
      AS $$BEGIN INSERT INTO log (what) VALUES (tg_when || tg_op); RETURN coalesce(new, old); END$$;
    CREATE PUBLICATION everything FOR ALL TABLES WITH (publish_via_partition_root);"""
LOOP = "DO $$BEGIN FOR i IN 1..9 LOOP {} END LOOP; END$$"
STATEMENTS = [
    LOOP.format("INSERT INTO t VALUES (i * 53, i); INSERT INTO u VALUES (i, i);"),
    LOOP.format("INSERT INTO parent VALUES (i * 100, i); INSERT INTO child VALUES (i, i * 100);"),
    LOOP.format("INSERT INTO t VALUES (i * 106, 7) ON CONFLICT (id) DO UPDATE SET v = 7;"),
    LOOP.format("UPDATE t SET id = id + 5000 WHERE id = i * 106;"),
    LOOP.format("BEGIN INSERT INTO t VALUES (-i * 53); INSERT INTO u VALUES (i + 5); EXCEPTION WHEN others THEN NULL; END;"),
    "UPDATE t SET v = v WHERE id = 53", "UPDATE parent SET id = 777 WHERE id = 100", "DELETE FROM parent WHERE id = 200",
    "WITH a AS (INSERT INTO parent VALUES (1900) RETURNING id) INSERT INTO child SELECT 90, id FROM a",
    "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO parent VALUES (6); UPDATE parent SET id = 4321 WHERE id = 6; COMMIT",
    "CREATE TRIGGER a AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note(); "
    "CREATE TRIGGER b BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION note(); "
    "CREATE CONSTRAINT TRIGGER c AFTER INSERT ON u INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note()",
    "BEGIN; INSERT INTO u VALUES (99); INSERT INTO t VALUES (2); COMMIT", "UPDATE t SET id = 333333 WHERE id = 2",
    "DELETE FROM t WHERE id = 53", "BEGIN; TRUNCATE parent CASCADE; INSERT INTO parent VALUES (1); COMMIT",
    "TRUNCATE parent CASCADE", "SELECT 1; TRUNCATE u; TRUNCATE log RESTART IDENTITY CASCADE",
    "DO $$BEGIN TRUNCATE u CASCADE; END$$",
    f"TRUNCATE u /* {'long ' * 2000} */ CASCADE", "INSERT INTO u VALUES (1, 1)",
    "INSERT INTO parts VALUES (1); UPDATE parts SET id = 190; TRUNCATE low; TRUNCATE parts",
    "BEGIN; INSERT INTO parts VALUES (102); ALTER TABLE parts DETACH PARTITION high; INSERT INTO high VALUES (103); "
    "ALTER TABLE parts ATTACH PARTITION high DEFAULT; INSERT INTO high VALUES (104); COMMIT",
    "ALTER TABLE u ALTER v TYPE text USING v || 'x'; CREATE INDEX ON u (md5(v))",
    "CREATE MATERIALIZED VIEW m AS SELECT 1 a; REFRESH MATERIALIZED VIEW m; CREATE TEMPORARY TABLE work AS SELECT 1 a"]


def changes(database: Database) -> list[str]:
    digits = database.psql("""
        SELECT encode(data, 'hex') || '0a'
        FROM pg_logical_slot_get_binary_changes('orders', NULL, NULL, 'proto_version', '1', 'publication_names', 'everything')""")
    return Messages(bytes.fromhex(digits)).lines()


def statements(site: Site) -> None:
    for server in (site.database, site.postgresql):
        server.psql("CREATE DATABASE orders")
    cluster, reference = both = [other_database(server, "orders") for server in (site.database, site.postgresql)]
    for database in both:
        database.psql(TABLES)
        database.psql("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')")

    def reshape(verb: str, table: str, *options: str) -> None:
        site.run("table", verb, cluster.psql(f"SELECT '{table}'::regclass::oid"), *options)
    for table in ("t", "parent"):
        reshape("split", table, "--into", "4", "--spread")
    for statement in STATEMENTS:
        for database in both:
            database.psql(statement)
        expect(statement, changes(cluster), changes(reference))
    for verb in ("merge", "split"):
        for database in both:
            database.psql("UPDATE t SET id = id + 1000 WHERE id > 300000")
        reshape(verb, "t")
    expect("changes of pieces that are gone", changes(cluster), changes(reference))
    for database in both:
        database.psql("SELECT pg_drop_replication_slot('orders')")
