"""Backups say that they lack MySQL shards, and a restored cluster neither has their rows nor uses their servers."""

from kunlog_tools.bench.common import run
from kunlog_tools.streams.site import expect, expect_failure, expect_words

from .site import Site

FLAG = "--without-mysql-shards"
SHARDS = "MySQL shards 3, 4"


def check(site: Site) -> None:
    site.sql("CREATE TABLE saved (id int PRIMARY KEY) WITH (shard = 4)", "INSERT INTO saved VALUES (1)",
             "CREATE TABLE lost (id int PRIMARY KEY) WITH (shard = 3)", "INSERT INTO lost VALUES (1)")
    place = ("--folder", str(site.folder / "backups"))
    expect_failure(SHARDS, lambda: site.run("backup", "create", *place))
    expect_words(site.run("backup", "create", *place, FLAG), SHARDS)
    site.sql("BEGIN", "INSERT INTO saved VALUES (2)", "INSERT INTO lost VALUES (2)", "COMMIT")
    # The archive gets a table that comes from a MySQL shard, and a move that is still open.
    site.run("table", "move", "saved", "--to", "1", "--keep-source")
    expect_failure(SHARDS, lambda: site.run("backup", "archive", *place, "--every", "1"))
    expect_words(site.run("backup", "archive", *place, FLAG), SHARDS)
    for verb in ("list", "verify"):
        expect_words(site.run("backup", verb, *place), SHARDS)
    term = site.shard(3)["term"]
    with Site(site.program, keeps_files=False) as copy:
        restore = [site.program, "backup", "restore", *place, "--into", copy.data,
                   "--postgres-port", str(copy.port), "--node-port", str(copy.port + 6)]
        single_tables(site, restore)
        whole_cluster(copy, restore)
    expect("the original's term", site.shard(3)["term"], term)
    expect("the original's rows", site.sql("SELECT id FROM lost ORDER BY id"), [(1,), (2,)])
    site.sql("DROP TABLE saved, lost")


def single_tables(site: Site, restore: list[str]) -> None:
    into = [*restore, "--to", f"postgresql://abc:abc@127.0.0.1:{site.port}/postgres", "--schema", "restored"]
    expect_failure("was on MySQL shard 3", lambda: run([*into, "--table", "lost"], timeout=600))
    run([*into, "--table", "saved"], timeout=600)
    expect("the restored table", site.sql("SELECT id FROM restored.saved ORDER BY id"), [(1,), (2,)])
    site.sql("DROP SCHEMA restored CASCADE")


def whole_cluster(copy: Site, restore: list[str]) -> None:
    expect_failure(SHARDS, lambda: run(restore, timeout=600))
    expect_words(run([*restore, FLAG], timeout=600), "MySQL shard 3 is not restored", "public.lost")
    copy.enter_context(copy.running("--console-port", "0"))
    expect("the restored rows", copy.sql("SELECT id FROM saved ORDER BY id"), [(1,), (2,)])
    for statement in ("SELECT * FROM lost", "SELECT count(*) FROM lost, saved", "INSERT INTO lost VALUES (3)"):
        expect_failure("the rows of shard 3 were not restored", lambda statement=statement: copy.sql(statement))  # type: ignore[misc]
    expect_failure("without rows", lambda: copy.run("shard", "remove", "3"))
    for (table,) in copy.sql("SELECT oid::regclass::text FROM pg_class WHERE relshardid = 3 AND relkind = 'r'"):
        copy.sql(f"DROP TABLE IF EXISTS {table} CASCADE")
    copy.run("shard", "remove", "3")
    copy.sql("INSERT INTO saved VALUES (3)")
