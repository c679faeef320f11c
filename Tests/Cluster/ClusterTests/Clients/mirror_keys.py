"""Checks at the copy of an automatic mirror hold only their own keys: mirror_keys.py KUNLOG DATA PORT."""

import sys
from concurrent.futures import ThreadPoolExecutor

from operating import connect, eventually, processes, refused, run, suspend

holder, other, observer = (connect(int(sys.argv[3])) for _ in range(3))
other.execute("create sequence calls")
other.execute("create function raised(n int) returns int language plpgsql as 'begin return n + 100 * min(id) from mirror; end'")

# A prepared join keeps its route to a copy.
PRICE = "select price from lines join mirror m on m.id = item where lines.id = %s"
assert [observer.execute(PRICE, [line], prepare=True).fetchone() for line in range(97, 105)] == [(1,)] * 4 + [(2,)] * 4

holder.execute("begin")
for line in range(201, 205):
    holder.execute(f"insert into lines values ({line}, {line - 190})")

# The first write waits for the meta nodes, until its statement is stopped.
meta = [process["pid"] for process in processes(*sys.argv[1:3]) if process["name"].startswith("meta")]
with connect(int(sys.argv[3])) as writer:
    writer.execute("set statement_timeout = 200")
    try:
        suspend(*meta)
        assert refused(writer, "update mirror set price = 0") == "57014"
    finally:
        run("kill", "-CONT", *meta)

other.execute("set lock_timeout = '10s'")
for item in range(11, 15):
    assert refused(other, f"select 1 from mirror where id = {item} for update nowait") == "55P03"
assert other.execute("select id from mirror where id > 10 for update skip locked").fetchall() == [(15,)]
for tail, rows in ("limit 1", [(15,)]), ("offset 1", []), ("limit (select min(id) from lines)", [(15,)]):
    query = f"select id from mirror where id > 10 order by id {tail} for update skip locked"
    assert other.execute(query).fetchall() == rows
query = "select id, nextval('calls') from mirror where id > 10 order by id limit 1 for update skip locked"
assert other.execute(query).fetchall() == [(15, 1)]
other.execute("select 1 from mirror where id = 15 for update nowait")
other.execute("update mirror set id = 16 where id = 15; delete from mirror where id = 16")

# While an update of a key waits, the holder can refer to that key again.
with ThreadPoolExecutor(4) as pool:
    writers = {item: connect(int(sys.argv[3])) for item in range(11, 15)}
    updates = [pool.submit(refused, db, f"update mirror set id = raised(id) where id = {item}") for item, db in writers.items()]
    waiting = "select count(*) from pg_stat_activity where wait_event_type = 'Lock'"
    try:
        eventually("the updates wait", lambda: observer.execute(waiting).fetchone() == (4,))
        holder.execute("insert into lines select g + 200, g from generate_series(11, 14) g")
    finally:
        holder.execute("rollback")
    assert [update.result() for update in updates] == [None] * 4

# The join gives that route up with the copy.
for price in 7, 2:
    other.execute(f"update mirror set price = {price} where id = 2")
    assert [observer.execute(PRICE, [line], prepare=True).fetchone() for line in range(101, 105)] == [(price,)] * 4
