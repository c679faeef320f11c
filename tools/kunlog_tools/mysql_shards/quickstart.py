"""First steps: tables on MySQL shards, SQL over both kinds of shard, and a shard of the operator's own server."""

import secrets
import shlex
from decimal import Decimal
from pathlib import Path

from kunlog_tools.bench.common import Failure, run
from kunlog_tools.streams.site import expect, expect_failure, expect_words

from .own_server import OwnServer, from_guide
from .site import MYSQL_SHARDS, Site


def check(site: Site) -> None:
    expect("kinds of shards", [shard["kind"] for shard in site.status()["shards"]], ["SQLite", "SQLite", "MySQL", "MySQL"])
    expect_words(site.run("cluster", "status"), "MySQL, term", ": primary", "MySQL 8.4")
    first_tables(site)
    both_kinds(site)
    own_server(site)


def first_tables(site: Site) -> None:
    site.run("shard", "set-default", "mysql")
    site.sql(
        "CREATE TABLE testtable1 (id int primary key)",
        "CREATE TABLE testtable (id int primary key, name char(8)) partition by hash(id)",
        *(f"CREATE TABLE testtable_p{n + 1} PARTITION OF testtable FOR VALUES WITH (MODULUS 4, REMAINDER {n})" for n in range(4)))
    site.run("shard", "set-default", "hot")
    places: dict[str, int] = dict(
        site.sql("select relname,relshardid from pg_class where reltype<>0 and relname like '%testtable%'"))
    partitions = [f"testtable_p{n + 1}" for n in range(4)]
    expect("testtable1 is on a MySQL shard", places["testtable1"] in MYSQL_SHARDS, True)
    expect("shards of the partitions", sorted(places[name] for name in partitions), [3, 3, 4, 4])
    site.sql("INSERT INTO testtable SELECT g, 'row ' || g FROM generate_series(1, 20) g")
    with site.mysql(1) as session:
        session.run("INSERT INTO testtable VALUES (21, 'row 21')")
        expect("a row through MySQL's protocol", session.run("SELECT trim(name) FROM testtable WHERE id = 7"), [("row 7",)])
    expect("rows through PostgreSQL's protocol", site.sql("SELECT count(*), sum(id) FROM testtable"), [(21, 231)])

    # The greeting's command, for a replica of each shard.
    words = shlex.split(next(line for line in site.greeting.splitlines() if "--defaults-file" in line), comments=True)
    shown = []
    for shard in MYSQL_SHARDS:
        replica = site.caught_up(shard)[-1]
        words[words.index("-P") + 1] = str(replica.port)
        for name in (name for name in partitions if places[name] == shard):
            shown += run([*words, "-BN", "-e", f"SELECT id, trim(name) FROM {name}"]).splitlines()
            expect_words(run([*words, "-BN", "-e", f"SHOW CREATE TABLE {name}"]), "`id` int NOT NULL", "ENGINE=InnoDB")
    expect("rows that mysql shows on the replicas", sorted(shown), sorted(f"{n}\trow {n}" for n in range(1, 22)))
    site.sql("DROP TABLE testtable, testtable1")


def both_kinds(site: Site) -> None:
    """Each reference crosses from one kind of shard to the other, and each trigger writes to the other kind."""
    site.sql(
        "CREATE TABLE customers (id int PRIMARY KEY, name text UNIQUE) WITH (shard = 1)",
        "CREATE TABLE orders (id int PRIMARY KEY, customer int REFERENCES customers ON DELETE CASCADE, total numeric(10, 2))"
        " WITH (shard = 3)",
        "CREATE TABLE parcels (id int PRIMARY KEY, order_id int REFERENCES orders ON DELETE CASCADE) WITH (shard = 2)",
        "CREATE TABLE order_notes (id int PRIMARY KEY, note text) WITH (shard = 2)",
        "CREATE TABLE parcel_notes (id int PRIMARY KEY, note text) WITH (shard = 4)",
        *(statement for name in ("order", "parcel") for statement in (
            f"CREATE FUNCTION note_{name}() RETURNS trigger LANGUAGE plpgsql AS"
            f" $$BEGIN INSERT INTO {name}_notes VALUES (NEW.id, 'new {name}'); RETURN NEW; END$$",
            f"CREATE TRIGGER noted AFTER INSERT ON {name}s FOR EACH ROW EXECUTE FUNCTION note_{name}()")))
    for number in (0, 1):
        with site.session(number) as session:
            session.run("INSERT INTO customers VALUES (1, 'Ada'), (2, 'Émile')")
            session.run("INSERT INTO orders VALUES (10, 1, 9.50), (11, 1, 0.25), (12, 2, 100)")
            session.run("INSERT INTO parcels VALUES (20, 10), (21, 12)")
            joined = session.run(
                "SELECT c.name, o.total, n.note, m.note FROM customers c JOIN orders o ON o.customer = c.id"
                " JOIN order_notes n ON n.id = o.id JOIN parcels p ON p.order_id = o.id JOIN parcel_notes m ON m.id = p.id"
                " ORDER BY o.id")
            expect("a join over four shards", joined, [
                ("Ada", Decimal("9.50"), "new order", "new parcel"), ("Émile", Decimal("100.00"), "new order", "new parcel")])
            for orphan in ("orders VALUES (13, 3, 1)", "parcels VALUES (22, 13)"):
                expect_failure("foreign key", lambda orphan=orphan: session.run(f"INSERT INTO {orphan}"))  # type: ignore[misc]
            for statement in ("BEGIN", "DELETE FROM customers", "ROLLBACK", "DELETE FROM customers WHERE id = 1"):
                session.run(statement)
            left = [session.run(f"SELECT id FROM {table} ORDER BY id") for table in ("orders", "parcels", "parcel_notes")]
            expect("rows after a cascade", left, [[(12,)], [(21,)], [(20,), (21,)]])
            for table in ("customers", "order_notes", "parcel_notes"):
                session.run(f"DELETE FROM {table}")
    site.sql("DROP TABLE parcels, orders, customers, order_notes, parcel_notes")


def own_server(site: Site) -> None:
    password = secrets.token_hex(12)
    server = OwnServer(site.folder / "own")
    site.callback(server.stop)

    def add(url: str = server.url, secret: str = password) -> str:
        return site.run("shard", "add", "--mysql", url, environment={"KUNLOG_MYSQL_PASSWORD": secret})

    def refusal(url: str = server.url, secret: str = password) -> str:
        try:
            return "accepted: " + add(url, secret)
        except Failure as failure:
            return str(failure).partition("\n")[2]

    server.start("[mysqld]\nsync_binlog=0\n")
    account, grant = from_guide("sql", "CREATE USER").replace("…", password).split(";")[:2]
    with server.root() as session:
        session.run(account)
    before = site.pids()
    expect_words(refusal(), "Nothing was changed", "gtid_mode", "sync_binlog", "semisync_source", "clone", "XA_RECOVER_ADMIN")
    expect_words(refusal(secret="wrong"), "Access denied")
    expect_words(refusal(f"mysql://kunlog@127.0.0.1:{site.servers(3)[0].port}"), "shard 3")
    said = refusal(server.url.replace("@", ":visible@"))
    expect("a password in a URL is refused, and not repeated", ("lists of processes" in said, "visible" in said), (True, False))
    expect("processes and shards after the refusals", (site.pids().keys(), len(site.status()["shards"])), (before.keys(), 4))

    server.start(from_guide("ini", "[mysqld]"))
    with server.root() as session:
        session.run(grant)
    expect_words(add(), "shard 5, class mysql is added", "is the primary of shard 5")
    site.sql("CREATE TABLE own (id int PRIMARY KEY) WITH (shard = 5)", "INSERT INTO own VALUES (7)")
    with server.root() as session:
        expect("rows in the operator's server", session.run("SELECT * FROM postgres.own"), [(7,)])
    expect_hidden(site, [password, Path(site.data, "mysql/password").read_text()])

    site.run("table", "move", "own", "--to", "1")
    expect_words(site.run("shard", "remove", "5"), "servers stay as they are")
    expect("rows after the shard's removal", site.sql("SELECT * FROM own"), [(7,)])
    with server.root() as session:
        expect("the server still runs", session.run("SELECT 1"), [(1,)])
    server.stop()
    site.sql("DROP TABLE own")


def expect_hidden(site: Site, passwords: list[str]) -> None:
    """No command line, log or meta node has a password, and only their owner can read the files that do."""
    pids = [*site.pids().values(), int(Path(site.data, "run/supervisor.pid").read_text())]
    paths = [Path(f"/proc/{pid}/{name}") for pid in pids for name in ("cmdline", "environ")]
    paths += [*Path(site.data).glob("log/*"), *Path(site.data).glob("meta-1/**/*"), Path(site.data, "cluster.json")]
    texts = {str(path): path.read_bytes() for path in paths if path.is_file()}
    texts["the metadata log"] = site.run("log", "export", "--jsonl").encode()
    expect("the export has the servers", str(site.servers(5)[0].port).encode() in texts["the metadata log"], True)
    expect("places with a password", [name for name, text in texts.items() if any(one.encode() in text for one in passwords)], [])
    files = Path(site.data).glob("mysql/*.server")
    expect("modes of the wrappers' files", {path.stat().st_mode & 0o777 for path in files}, {0o600})
