"""Checks at the copy of an automatic mirror hold only their own keys: mirror_keys.py KUNLOG DATA PORT."""

import sys

from operating import connect, refused

holder, other = (connect(int(sys.argv[3])) for _ in range(2))
holder.execute("begin")
for line in range(201, 205):
    holder.execute(f"insert into lines values ({line}, {line - 190})")
other.execute("set lock_timeout = '10s'")
for item in range(11, 15):
    assert refused(other, f"select 1 from mirror where id = {item} for update nowait") == "55P03"
assert other.execute("select id from mirror where id > 10 for update skip locked").fetchall() == [(15,)]
for tail, rows in ("limit 1", [(15,)]), ("offset 1", []):
    query = f"select id from mirror where id > 10 order by id {tail} for update skip locked"
    assert other.execute(query).fetchall() == rows
other.execute("select 1 from mirror where id = 15 for update nowait")
other.execute("update mirror set id = 16 where id = 15; delete from mirror where id = 16")
holder.execute("rollback")
