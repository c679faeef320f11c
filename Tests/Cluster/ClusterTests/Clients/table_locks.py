"""Table locks over three compute nodes: table_locks.py KUNLOG DATA PORT. It kills a compute node."""

import itertools
import sys
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pymysql
from operating import connect, eventually, kill

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
first, second, third = (connect(port + node) for node in range(3))
for session in first, second, third:
    session.execute("set statement_timeout = '60s'")
observer = connect(port)
pool = ThreadPoolExecutor()


def state(db, sql):
    """The SQLSTATE of the statements; None if they succeed."""
    try:
        db.execute(sql)
    except psycopg.Error as error:
        return error.sqlstate
    return None


def value(db, sql):
    return db.execute(sql).fetchone()[0]


def waiting(db, sql):
    """Starts statements, and returns once they wait for a lock."""
    future = pool.submit(state, db, sql)
    blockers = f"select pg_blocking_pids({db.info.backend_pid})"
    eventually(f"{sql} waits", lambda: future.done() or value(observer, blockers))
    assert not future.done(), (sql, future.result())
    return future


def tried(db, mode, table="t"):
    found = state(db, f"begin; lock {table} in {mode} mode nowait")
    db.execute("rollback")
    return found


def restarted_node():
    try:
        return connect(port + 2)
    except psycopg.OperationalError:
        return None


# What is acknowledged is known on every node.
for n in range(20):
    first.execute(f"create view known as select {n}")
    assert value(second, "select * from known") == n
    third.execute("begin; drop view known; commit")
    assert value(first, "select to_regclass('known')") is None
first.execute("create table t (id int primary key, n int); create table u (id int primary key, n int)")
first.execute("insert into t values (1, 0); insert into u values (1, 0)")

# The table of conflicts in PostgreSQL's manual, section 13.3.1.
CONFLICTS = {
    "access share": ".......X", "row share": "......XX", "row exclusive": "....XXXX", "share update exclusive": "...XXXXX",
    "share": "..XX.XXX", "share row exclusive": "..XXXXXX", "exclusive": ".XXXXXXX", "access exclusive": "XXXXXXXX"}
for (held, expected), (holder, other) in itertools.product(CONFLICTS.items(), [(first, third), (third, second)]):
    holder.execute(f"begin; lock t in {held} mode")
    assert "".join({None: ".", "55P03": "X"}[tried(other, mode)] for mode in CONFLICTS) == expected, held
    holder.execute("commit")

# Timeouts and cancels leave nothing behind.
third.execute("begin; select * from t")
assert state(second, "begin; set local lock_timeout = 50; lock t") == "55P03"
second.execute("rollback")
stopped = waiting(second, "truncate t")
second.cancel()
assert stopped.result() == "57014"
assert tried(first, "exclusive") is None
first.execute("begin; lock u")
stopped = waiting(second, "select * from u")
second.cancel()
assert stopped.result() == "57014"
first.execute("commit")
second.execute("explain select * from u")
assert tried(first, "access exclusive", "u") is None

# A reader that goes on to alter its table passes a definition that waits for it, though that has the first node already.
altered = waiting(first, "begin; alter table t add a int; commit")
third.execute("alter table t add b int; commit")
assert altered.result() is None

# A circle that is due to the order of a queue ends without a victim.
third.execute("begin; select * from t")
second.execute("begin; update u set n = 1")
altered = waiting(first, "begin; alter table t drop a, drop b; commit")
read = waiting(second, "select * from t; commit")
third.execute("update u set n = 2; commit")
assert (altered.result(), read.result(), value(first, "select n from u")) == (None, None, 2)

# Deadlocks: of two table locks, and of a table lock and a row lock.
for held, blocked in ("lock u", "select * from u"), ("update u set n = 3", "update u set n = 4"):
    first.execute(f"begin; {held}")
    second.execute("begin; select * from t")
    survivor = waiting(second, blocked)
    assert state(first, "lock t") == "40P01"
    assert survivor.result() is None
    first.execute("rollback")
    second.execute("commit")

# An insert that has waited on another node goes to the table that has the name afterwards.
first.execute("begin; lock t; create table next (id int primary key, n int); insert into next select * from t")
inserted = waiting(third, "insert into t values (2, 0)")
first.execute("drop table t; alter table next rename to t; commit")
assert (inserted.result(), value(second, "select count(*) from t")) == (None, 2)

# An index waits for an open writer, longer than a shard would, and lets other writers pass.
third.execute("begin; insert into t values (3, 0)")
indexed = waiting(first, "create index concurrently on t (n)")
second.execute("insert into t values (4, 0)")
third.execute("select pg_sleep(2.5); commit")
assert (indexed.result(), value(second, "select count(*) from t where n = 0")) == (None, 4)

# The keeper of a continuous view waits without holding anything.
first.execute("create materialized view kept with (refresh = 'continuous') as select id, n from u")
for n in range(10, 20):
    second.execute(f"update u set n = {n}; commit; begin; lock u; select pg_sleep(0.05); refresh materialized view kept; commit")
first.execute("drop materialized view kept")

# MySQL's LOCK TABLES holds for PostgreSQL's clients too, and outlasts transactions.
with pymysql.connect(host="127.0.0.1", port=port + 4, user="abc", password="abc", database="public") as mysql:
    cursor = mysql.cursor()
    cursor.execute("lock tables t write, u read")
    cursor.execute("update t set n = 5")
    mysql.commit()
    assert tried(third, "access share") == "55P03"
    assert (tried(third, "share", "u"), tried(third, "row exclusive", "u")) == (None, "55P03")
    cursor.execute("unlock tables")
    third.execute("begin; alter table t add c int default 7")
    selected = pool.submit(lambda: cursor.execute("select * from t where id = 1") and cursor.fetchall())
    eventually("the query waits", lambda: value(observer, "select count(*) from pg_locks where not granted"))
    third.execute("commit")
    assert selected.result() == ((1, 5, 7),)
    mysql.commit()

# A node that starts knows the locks before it serves. Those of a dead node's sessions go.
first.execute("begin; lock t")
third.execute("begin; lock u")
kill(kunlog, data, "compute-3")
assert value(second, "select count(*) from u") == 1
with eventually("the node serves again", restarted_node) as restarted:
    assert tried(restarted, "access share") == "55P03"
    first.execute("commit")
    assert tried(restarted, "access exclusive") is None
assert value(observer, "select count(*) from pg_locks where relation in ('t'::regclass, 'u'::regclass)") == 0
