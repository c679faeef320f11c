"""Unique keys of split tables, with and without a primary key: unique_keys.py KUNLOG DATA PORT."""

import sys

import psycopg
from operating import connect, eventually, run

kunlog, data, db = sys.argv[1], sys.argv[2], connect(int(sys.argv[3]))


def split(table: str, pieces: int) -> None:
    run(kunlog, "table", "split", table, "--by", "hall", "--into", pieces, "--alone", "--data", data)


def violation(sql: str) -> tuple[str | None, str | None] | None:
    try:
        db.execute(sql)
    except psycopg.errors.UniqueViolation as error:
        return error.diag.constraint_name, error.diag.message_detail
    return None


db.execute("create table seat (hall int, number int unique initially deferred, tag int unique nulls not distinct)")
db.execute("insert into seat select g % 4, g, nullif(g, 12) from generate_series(1, 12) g")
split("seat", 2)
# The command waits for the log, not for this compute node.
eventually("both are readable", lambda: db.execute("select state from kunlog.global_indexes").fetchall() == [("readable",)] * 2)
# From now on, the entries name former tablets.
split("seat", 4)
# Of two equal rows, first the new one goes, then the old one.
db.execute("insert into seat values (1, 5, 20); delete from seat where tag = 20")
db.execute("insert into seat values (1, 9, 21), (1, 9, 22); delete from seat where tag in (9, 21)")
for hall in range(4):
    for number in 5, 9:
        detail = f"Key (number)=({number}) already exists."
        assert violation(f"insert into seat values ({hall}, {number}, 30)") == ("seat_number_key", detail)
    assert violation(f"insert into seat values ({hall}, 30, null)") == ("seat_tag_key", "Key (tag)=(null) already exists.")
db.execute("update seat set number = 13 - number, hall = hall + 1")
db.execute("delete from seat where tag is null; insert into seat values (2, 1, null)")
assert db.execute("select hall, tag from seat where number = 4").fetchall() == [(2, 22)]

db.execute("create table guest (id int primary key, hall int, email text); create unique index mail on guest (lower(email))")
db.execute("insert into guest select g, g, 'm' || g from generate_series(1, 6) g")
split("guest", 2)
for hall in range(1, 7):
    assert violation(f"insert into guest values (7, {hall}, 'M1')") == ("mail", "Key (lower(email))=(m1) already exists.")
    for key in range(1, 7):
        detail = f"Key (id)=({key}) already exists."
        assert violation(f"insert into guest values ({key}, {hall}, 'M{7 - key}')") == ("guest_pkey", detail)
run(kunlog, "shard", "verify", "--data", data)

# Which spellings ask a global index. Those that hold only for some values must not ask it for the others.
db.execute("create table card (hall int primary key, number int unique, name text, state int)")
db.execute("create unique index card_name on card (lower(name)) where state > 0")
db.execute("insert into card select g, nullif(g, 3), 'N' || g, g % 2 from generate_series(1, 30) g")
split("card", 12)
readable = "select count(*) from kunlog.global_indexes where state = 'readable' and index_name like 'card%'"
eventually("the indexes of card are readable", lambda: db.execute(readable).fetchone() == (2,))
for condition, is_asked, count in [
    ("number = 7.0", True, 1),
    ("(number, state) in (values (7, 1), (8, 1))", True, 1),
    ("7 is null or number = 7", True, 1),
    ("null is null or number = 7", False, 30),
    ("number is not distinct from 7", True, 1),
    ("number is not distinct from null", False, 1),
    ("lower(name) = lower('N7') and state = 1", True, 1),
    ("lower(name) = lower('N8') and state = 0", False, 1),
]:
    query = f"select * from card where {condition}"
    assert ("Global Index" in str(db.execute("explain " + query).fetchall())) == is_asked, condition
    assert len(db.execute(query).fetchall()) == count, condition

# Only a MySQL table without a primary key has an order to lose.
run("mariadb", "--no-defaults", "-h127.0.0.1", "-P", int(sys.argv[3]) + 3, "-uabc", "-pabc", "-e",
    "create database club; create table club.visit (hall int); create table club.room (hall int primary key)")
db.execute("create table stay (hall int)")
for name, warns in ("club.visit", True), ("club.room", False), ("stay", False):
    text = run(kunlog, "table", "split", name, "--by", "hall", "--into", 2, "--dry-run", "--data", data)
    assert ("lose their order of insertion" in text) == warns, text
run(kunlog, "table", "split", "club.visit", "--into", 2, "--data", data, says="club.visit: has no primary key")
