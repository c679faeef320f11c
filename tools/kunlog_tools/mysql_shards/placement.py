"""Which tables go to MySQL shards, and what is refused there."""

import time

from kunlog_tools.bench.common import wait_until
from kunlog_tools.streams.site import expect, expect_failure, expect_words

from .site import MYSQL_SHARDS, Site


def check(site: Site) -> None:
    for step in (default_class, definitions, mirrors, publications, past_reads, operator_commands):
        site.sql("CREATE SCHEMA placed")
        site.sql("CREATE TABLE placed.here (id int PRIMARY KEY, name varchar(20)) WITH (shard = 1)",
                 "CREATE TABLE placed.there (id int PRIMARY KEY, name varchar(20)) WITH (shard = 3)",
                 "INSERT INTO placed.there VALUES (1, 'one'), (2, 'two')")
        step(site)
        site.sql("DROP SCHEMA placed CASCADE")


def default_class(site: Site) -> None:
    site.sql("CREATE TABLE placed.usual (id int PRIMARY KEY)")
    expect("a table that names no shard is on a MySQL shard", site.shard_of("usual") in MYSQL_SHARDS, False)
    with site.mysql() as session:
        session.run("CREATE TABLE placed.named (id int PRIMARY KEY) SHARD_CLASS = mysql")
    expect("a table of class mysql is on a MySQL shard", site.shard_of("named") in MYSQL_SHARDS, True)
    expect_words(site.run("shard", "set-default", "mysql"), "class mysql")
    site.sql("CREATE TABLE placed.parts (id int PRIMARY KEY) PARTITION BY HASH (id)", *(
        f"CREATE TABLE placed.part{n} PARTITION OF placed.parts FOR VALUES WITH (MODULUS 8, REMAINDER {n})" for n in range(8)))
    expect("the partitions' shards", {site.shard_of(f"part{n}") for n in range(8)}, set(MYSQL_SHARDS))
    expect_words(site.run("shard", "set-default", "hot"), "class hot")
    expect_failure("no shard of class other", lambda: site.run("shard", "set-default", "other"))
    before = {name: site.shard_of(name) for name in ("there", "named", "part0")}
    site.run("rebalance", "--apply")
    expect("the shards after a rebalance", {name: site.shard_of(name) for name in before}, before)


def definitions(site: Site) -> None:
    index = "CREATE INDEX lowered ON placed.{} (lower(name))"
    expect_failure("0A000", lambda: site.sql(index.format("there")))
    expect_failure('MySQL shard cannot have index "lowered"', lambda: site.sql("BEGIN", index.format("there")))
    expect_failure("cannot hold global index", lambda: site.sql("CREATE INDEX ON placed.there (name) WITH (global = true)"))
    site.sql(index.format("here"))
    expect_failure('cannot have index "lowered"', lambda: site.run("table", "move", "placed.here", "--to", "3"))
    expect_failure('cannot have index "lowered"', lambda: site.sql("ALTER TABLE placed.here SET (shard_class = mysql)"))
    site.sql("DROP INDEX placed.lowered")
    site.run("table", "move", "placed.here", "--to", "3")
    site.run("table", "move", "placed.here", "--to", "1")
    site.run("table", "split", "placed.here", "--into", "2")
    expect_failure("cannot hold pieces", lambda: site.run("table", "move", "placed.here", "--to", "3"))


def mirrors(site: Site) -> None:
    site.sql("CREATE TABLE placed.codes (id int PRIMARY KEY, code text) WITH (shard = all)",
             "INSERT INTO placed.codes VALUES (1, 'a'), (2, 'b'), (3, 'c')",
             "ALTER TABLE placed.there ADD FOREIGN KEY (id) REFERENCES placed.codes",
             "INSERT INTO placed.there VALUES (3, 'three')")
    expect("a join with a mirror table",
           site.sql("SELECT name, code FROM placed.there JOIN placed.codes USING (id) ORDER BY id"),
           [("one", "a"), ("two", "b"), ("three", "c")])
    expect_failure("23503", lambda: site.sql("INSERT INTO placed.there VALUES (4, 'four')"))
    expect_failure("23503", lambda: site.sql("DELETE FROM placed.codes WHERE id = 3"))
    expect_failure("cannot hold mirror table", lambda: site.run("table", "move", "placed.codes", "--to", "3"))


def publications(site: Site) -> None:
    for covered in ("TABLE placed.there", "TABLES IN SCHEMA placed", "ALL TABLES"):
        expect_failure("on MySQL shard", lambda covered=covered: site.sql(f"CREATE PUBLICATION feed FOR {covered}"))  # type: ignore[misc]
    site.sql("CREATE PUBLICATION feed FOR TABLE placed.here", "SELECT pg_create_logical_replication_slot('feed', 'pgoutput')")
    expect_failure('publication "feed" cannot', lambda: site.run("table", "move", "placed.here", "--to", "3"))
    site.sql("BEGIN", "INSERT INTO placed.here VALUES (1, 'one')", "INSERT INTO placed.there VALUES (3, 'three')", "COMMIT")
    with site.paused(*(server.wrapper for server in site.servers(3))):
        messages = site.sql(
            "SELECT chr(get_byte(data, 0)) FROM pg_logical_slot_get_binary_changes("
            "'feed', NULL, NULL, 'proto_version', '1', 'publication_names', 'feed')")
    expect("the slot's messages while shard 3 is paused", "".join(kind for (kind,) in messages), "BRIC")
    site.sql("SELECT pg_drop_replication_slot('feed')", "DROP PUBLICATION feed")
    site.await_health()


def past_reads(site: Site) -> None:
    count = "SELECT count(*) FROM placed.there"
    ((moment,),) = site.sql("SELECT clock_timestamp()::text")
    time.sleep(0.01)
    site.sql("DELETE FROM placed.there WHERE id = 2")
    expect("rows of the past", site.sql(f"SET kunlog.as_of = '{moment}'", count), [(2,)])
    wait_until("a stale read sees the deletion.", lambda: site.sql("SET kunlog.max_staleness = '1s'", count) == [(1,)])


def operator_commands(site: Site) -> None:
    for words in (["table", "split", "placed.there"], ["table", "merge", "placed.there"],
                  ["table", "recover", "placed.there"], ["shard", "verify", "3"], ["shard", "set-class", "3", "hot"]):
        expect_failure("MySQL shard", lambda words=words: site.run(*words))  # type: ignore[misc]
    expect_words(site.run("shard", "verify"), "shard 1: ", "shard 2: ")
