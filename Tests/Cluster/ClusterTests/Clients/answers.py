"""An error means that nothing was committed, unless it says otherwise: answers.py KUNLOG DATA PORT"""

import contextlib
import sys
import threading
import time

import psycopg
import pymysql
from mysql import connector
from operating import connect, eventually

port = int(sys.argv[3])
db, observer = connect(port), connect(port)
mysql, killer = (
    pymysql.connect(host="127.0.0.1", port=port + 3, user="abc", password="abc", database="public", autocommit=True)
    for _ in range(2))


def error_of(session, sql):
    try:
        session.cursor().execute(sql)
    except psycopg.Error as error:
        return error.sqlstate
    except pymysql.Error as error:
        return error.args[0]
    return None


def value(sql):
    return observer.execute(sql).fetchone()[0]


db.execute("create table tally (id int primary key, n int); insert into tally values (1, 0), (2, 0)")
db.execute("create table many as select generate_series(1, 500) as id")
assert not error_of(mysql, "create function bump() returns int begin update tally set n = n + 1; return 1; end")
for session, sql, expected in [
        (db, "update tally set n = 1; create table early (n int); drop role nobody", "42704"),
        (mysql, "select bump() into @a, @b", 1222),
        (mysql, "select bump() from many where id < 3 into @a", 1172),
        (mysql, "set @a = bump(), sql_mode = 'bad'", 1231),
        (mysql, "grant select on missing to newcomer identified by 'abc'", 1146)]:
    assert (found := error_of(session, sql)) == expected, (sql, found)
    assert value("select sum(n) from tally") == 0, sql
assert value("select count(*) from pg_roles where rolname = 'newcomer'") == 0
assert not error_of(mysql, "select bump() into @a")
assert value("select sum(n) from tally") == 2

heard = []
observer.add_notify_handler(lambda notification: heard.append(notification.payload))
observer.execute("listen answers")
try:
    with db.pipeline():
        for sql in ("notify answers, 'rolled back'", "create table piped as select 1", "select 1 / 0"):
            db.execute(sql)
except psycopg.errors.DivisionByZero:
    db.execute("notify answers, 'committed'")
eventually("the notification comes", lambda: value("select 1") and heard)
assert heard == ["committed"], heard
assert value("select to_regclass('piped') is null")
assert not error_of(mysql, "create procedure take(a int) set @a = a") and not error_of(mysql, "call take(bump())")
assert value("select sum(n) from tally") == 4

# Only error 1213 rolls back more than its statement, whatever the SQLSTATE.
for sql, expected in [
        ("create trigger stale before insert on many for each row signal sqlstate '40001'", None), ("begin", None),
        ("update tally set n = n + 1", None), ("insert into many values (0)", 1644), ("commit", None),
        ("drop trigger stale", None)]:
    assert (found := error_of(mysql, sql)) == expected, (sql, found)
assert value("select sum(n) from tally") == 6

# The sessions of a dropped role do not become those of a new role with its name.
db.execute("create user reborn password 'abc'; create function as_owner() returns int security definer language sql as 'select 1'")
former = connect(port, "reborn")
former_mysql = connector.connect(host="127.0.0.1", port=port + 3, user="reborn", password="abc")
db.execute("drop role reborn")
db.execute("create user reborn password 'other'; grant select on tally to reborn")
assert not error_of(former, "select as_owner()") and error_of(former, "table tally") == "42501"
with contextlib.suppress(connector.Error):
    assert not former_mysql.cmd_reset_connection(), "the reset has let the dropped user in"

# DROP ROLE commits the definitions before it, so a later error must not deny them.
db.execute("create role leaving")
assert error_of(db, "create table early (n int); drop role leaving; select 1 / 0") == "08007"
assert error_of(db, "drop table early; select 1 / 0") == "22012"
db.execute("drop table early")

# Each statement is cancelled at ten moments of its run. Whichever wins, the answer must agree with what is there.
for client, sql, state in [
        (db, "update tally set n = n + 1", "select sum(n) from tally"),
        (mysql, "update tally set n = n + 1", "select sum(n) from tally"),
        (db, "alter table many add c{} float default random()", "select count(*) from information_schema.columns"),
        (mysql, "create index i{} on tally (n)", "select count(*) from pg_index")]:
    began = time.monotonic()
    assert not error_of(client, sql.format(""))
    seconds = time.monotonic() - began
    cancel = db.cancel if client != mysql else lambda: error_of(killer, f"kill query {mysql.thread_id()}")
    for step in range(10):
        before = value(state)
        (timer := threading.Timer(seconds * step / 10, cancel)).start()
        error = error_of(client, sql.format(step))
        timer.join()
        if error in ("08007", 1180):
            break  # It may take effect during a later step.
        assert error in (None, "40003", "57014", 1317), (sql, error)
        assert (value(state) != before) == (error in (None, "40003")), (sql, error)
    # Waits for a commit in doubt, which keeps its locks.
    observer.execute("begin; lock tally, many; commit")
observer.execute("drop table tally, many")
