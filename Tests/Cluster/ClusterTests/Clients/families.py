"""A family with global indexes, from its estimate to its restore: families.py KUNLOG DATA PORT."""

import sys
from concurrent.futures import ThreadPoolExecutor

import psycopg
from operating import connect, eventually, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
CLUSTER = ("--data", data)
SPLIT = ("--into", 4, "--spread", *CLUSTER)
db = connect(port)


def values(sql: str, session: psycopg.Connection = db) -> list[object]:
    return [row[0] for row in session.execute(sql)]


def dump() -> list[str]:
    text = run("pg_dump", f"postgresql://abc:abc@127.0.0.1:{port}/postgres")
    return sorted(line for line in text.splitlines() if not line.startswith("\\"))


def verify(folder: str = data, session: psycopg.Connection = db) -> None:
    eventually("both are readable", lambda: values("select state from kunlog.global_indexes", session) == ["readable"] * 2)
    assert run(kunlog, "shard", "verify", "--data", folder).count("agrees with its table") == 2


def estimate() -> None:
    db.execute("""
        create table member (id int primary key, email text not null unique, age int);
        create table card (id int primary key, member_id int not null references member on delete cascade);
        insert into member select g, 'm' || g, g % 50 from generate_series(1, 200) g;
        insert into card select g, 1 + g % 200 from generate_series(1, 400) g""")
    db.execute("analyze")
    db.execute("select pg_stat_statements_reset()")
    db.execute("select id from member where age = 7")
    db.execute("insert into member values (201, 'm201', 1)")
    text = run(kunlog, "table", "split", "member", "--dry-run", *SPLIT, says="public.card: 4 pieces by member_id")
    assert "global index member_email_key" in text and "global index card_pkey" in text, text
    assert "ask every piece:\n         1  select id from member where age" in text, text
    assert "need two phases:\n         1  insert into member" in text, text
    assert not values("select tablet from kunlog.pieces")


def split() -> None:
    before = dump()
    for table in "member", "card":
        run(kunlog, "table", "split", table, *SPLIT)
    verify()
    assert dump() == before


def costs() -> None:
    assert any(str(line).startswith("Shard Requests: ") for line in values("explain analyze select * from member where id = 5"))
    assert "Shards in Two-Phase Commit: 2" in values("explain analyze update member set age = 0")
    db.execute("update member set age = id")
    counts = "select shard_requests >= 2, two_phase_commits from pg_stat_statements where query = 'update member set age = id'"
    assert db.execute(counts).fetchall() == [(True, 1)]


def locks() -> None:
    """A query that waits for a row holds no later one."""
    with connect(port) as holder, connect(port) as waiter, ThreadPoolExecutor() as pool:
        with holder.transaction():
            holder.execute("update member set age = 1 where id = 3")
            locked = pool.submit(values, "select id from member where id < 13 order by id for update", waiter)
            eventually("it waits", lambda: values("select pid from pg_stat_activity where wait_event_type = 'Lock'"))
            holder.execute("update member set age = 1 where id between 4 and 12")
        assert locked.result() == list(range(1, 13))


def snapshots_and_streams() -> None:
    db.execute("create publication everything for all tables")
    db.execute("select pg_create_logical_replication_slot('slot', 'pgoutput')")
    with connect(port) as old:
        old.execute("begin isolation level repeatable read; select from card limit 1")
        db.execute("update member set email = 'new' where id = 5")
        assert [values(f"select id from member where email = '{email}'", old) for email in ("m5", "new")] == [[5], []]
    changes = "pg_logical_slot_peek_binary_changes('slot', null, null, 'proto_version', '1', 'publication_names', 'everything')"
    assert eventually("the update is streamed", lambda: values(f"select chr(get_byte(data, 0)) from {changes}")) == list("BRUC")
    db.execute("select pg_drop_replication_slot('slot')")


def definitions() -> None:
    db.execute("truncate card")
    db.execute("alter table member alter email type varchar(9) using upper(email)")
    verify()
    with db.cursor().copy("copy card from stdin") as copy:
        for number in range(1, 101):
            copy.write_row((number + 1000, number))
    assert values("select email from card join member on member.id = member_id where card.id in (7, 1005)") == ["NEW"]


def restore() -> None:
    folder, place = ("--folder", f"{data}/backups"), f"{data}/restored"
    run(kunlog, "backup", "create", *folder, *CLUSTER)
    run(kunlog, "backup", "restore", *folder, "--into", place, "--postgres-port", port + 20, "--node-port", port + 30)
    try:
        run(kunlog, "quickstart", "--data", place, "--detach")
        with connect(port + 20) as copy:
            assert values("insert into member values (300, 'M9'), (301, 'x') on conflict do nothing returning id", copy) == [301]
            verify(place, copy)
    finally:
        run(kunlog, "quickstart", "stop", "--data", place)


def key_types() -> None:
    db.execute("create extension citext; create type mood as enum ('sad', 'calm', 'glad')")
    for kind, key in ("citext", "GLAD"), ("mood", "glad"):
        db.execute(f"create table by_{kind} (id {kind} primary key); insert into by_{kind} values ('sad'), ('calm'), ('glad')")
        run(kunlog, "table", "split", f"by_{kind}", *SPLIT, says="hash of id % 4 = 3")
        assert values(f"select id from by_{kind} where id = '{key}'") == ["glad"]
        db.execute(f"alter table by_{kind} alter id type text using id || '!'")
        assert values(f"select id from by_{kind} where id = 'glad!'") == ["glad!"]


for part in estimate, split, costs, locks, snapshots_and_streams, definitions, restore, key_types:
    part()
