"""Copies that have fallen behind catch up from the binlog, and say so if it is purged."""

import json
import time

from kunlog_tools.bench.common import wait_until
from kunlog_tools.streams.site import expect

from .site import MYSQL_SHARDS, PATIENCE_SECONDS, Site

SHARD = MYSQL_SHARDS[0]
COLUMNS = "(id int PRIMARY KEY, note text)"
# Each list runs for each table. The large transactions are logged in parts, and those with `other` are prepared first.
BEFORE = [
    "INSERT INTO {} SELECT g, 'né ' || g FROM generate_series(1, 100) g",
    "INSERT INTO {} SELECT g, repeat(g::text, 1000) FROM generate_series(1001, 2000) g",
    "BEGIN; UPDATE {} SET note = NULL WHERE id % 7 = 0; INSERT INTO other VALUES (1); COMMIT",
    "BEGIN; DELETE FROM {}; INSERT INTO other VALUES (2); ROLLBACK",
]
AFTER = [
    "CREATE INDEX ON {} (note)",
    "BEGIN; UPDATE {} SET id = id + 5000, note = note || '!' WHERE id > 1200; INSERT INTO other VALUES (3); COMMIT",
    "DELETE FROM {} WHERE id % 10 = 3",
]


def check(site: Site) -> None:
    site.sql("CREATE TABLE other (n int) WITH (shard = 2)", f"CREATE TABLE model {COLUMNS} WITH (shard = 1)")
    kept, purged = fall_behind(site, "kept"), fall_behind(site, "purged")
    write(site, BEFORE)
    if len(servers := site.servers(SHARD)) > 1:
        # New sessions then compress their transactions, so this primary's binlog has both forms.
        with site.administrator(servers[1]) as session:
            session.run("SET GLOBAL binlog_transaction_compression = ON")
        site.run("shard", "transfer", str(SHARD), "--to", servers[1].wrapper)
    write(site, AFTER)
    await_trim(site)

    site.run("migration", "resume", kept)
    site.run("migration", "reverse", kept)
    expect("the shard after the way back", site.shard_of("kept"), 1)
    expect_model(site, "kept")

    purge(site)
    site.run("migration", "resume", purged)
    def way_back() -> str:
        return str(json.loads(site.run("migration", "show", purged, "--json")))
    wait_until("the way back is given up.", lambda: "the shard's log does not go back" in way_back(), PATIENCE_SECONDS)
    site.run("migration", "complete", purged)
    expect_model(site, "purged")
    site.sql("DROP TABLE other, model, kept, purged")


def fall_behind(site: Site, table: str) -> str:
    """Moves a new table into MySQL, and returns the paused migration that keeps its old copy."""
    site.sql(f"CREATE TABLE {table} {COLUMNS} WITH (shard = 1)")
    site.run("table", "move", table, "--to", str(SHARD), "--keep-source")
    migration = str(site.last_migration())
    site.run("migration", "pause", migration)
    return migration


def write(site: Site, statements: list[str]) -> None:
    site.sql(*(sql.format(table) for sql in statements for table in ("model", "kept", "purged")))


def expect_model(site: Site, table: str) -> None:
    found, wanted = (site.sql(f"SELECT id, md5(note) FROM {name} ORDER BY id") for name in (table, "model"))
    expect(f"the rows of {table}", found, wanted)


def await_trim(site: Site) -> None:
    with site.direct(site.servers(SHARD)[0]) as session:
        ((last,),) = session.run("SELECT MAX(position) FROM _kunlog.log")
        wait_until(
            "_kunlog.log loses the entries.", lambda: not session.run(f"SELECT 1 FROM _kunlog.log WHERE position <= {last}"),
            PATIENCE_SECONDS)


def purge(site: Site) -> None:
    """Kunlog's account may not run PURGE, so it lets the files expire."""
    with site.administrator(site.caught_up(SHARD)[0]) as session:
        file = session.run("SHOW BINARY LOG STATUS")[0][0]
        session.run("SET GLOBAL binlog_expire_logs_seconds = 5")
        def is_gone() -> bool:
            time.sleep(1)
            session.run("FLUSH NO_WRITE_TO_BINLOG BINARY LOGS")
            return file not in [name for name, *_ in session.run("SHOW BINARY LOGS")]
        wait_until("the binlog is purged.", is_gone, PATIENCE_SECONDS)
        session.run("SET GLOBAL binlog_expire_logs_seconds = DEFAULT, GLOBAL binlog_transaction_compression = DEFAULT")
