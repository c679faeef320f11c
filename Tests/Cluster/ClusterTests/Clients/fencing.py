"""The cluster goes on without a paused compute node, and its sessions do no harm afterwards: fencing.py KUNLOG DATA PORT

All cases share one pause. Their statements are sent during it, so they race with the node's news of its fence.
"""

import sys
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pymysql
from operating import connect, eventually, paused, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])


def postgres(*statements, node=3, user="abc"):
    return after(statements, connect(port + node - 1, user))


def mysql(*statements, node=3, user="abc"):
    return after(statements, pymysql.connect(
        host="127.0.0.1", port=port + node + 2, user=user, password="abc", database="public", autocommit=True, read_timeout=100))


def after(statements, session):
    for sql in statements:
        assert isinstance(found := answer(session, sql), list), (sql, found)
    return session


def answer(session, sql):
    """The rows, or the kind of the error."""
    try:
        cursor = session.cursor()
        cursor.execute(sql)
        return list(cursor.fetchall()) if cursor.description else []
    except psycopg.Error as error:
        kinds = {"40001": "retry", "42501": "denied", "08007": "unknown"}
        return "ended" if session.closed else kinds.get(error.sqlstate, error)
    except pymysql.Error as error:
        kinds = {1213: "retry", 1142: "denied", 1180: "unknown"}
        return "ended" if error.args[0] in (0, 1053, 2006, 2013) else kinds.get(error.args[0], error)


db = postgres(
    "set statement_timeout = '100s'",
    """create table guarded (who text) with (shard = 2); create table locked (who text); create table locked_in_mysql (who text);
       create table stamped (id int primary key, is_stamped bool default false); create table secret as select 1 as n;
       create function stamp() returns trigger language plpgsql as 'begin new.is_stamped = true; return new; end'""",
    "create user clerk password 'abc'", "grant select on secret to clerk", node=1)
other = mysql(node=2)

# Each case is a session of the third node, and the statement that it sends during the pause.
session_holders = [
    (postgres("select pg_advisory_lock(1)"), "insert into guarded values ('advisory')"),
    (mysql("select get_lock('job', 0)"), "insert into guarded values ('named')"),
    (mysql("lock tables locked_in_mysql write"), "insert into locked_in_mysql values ('lock tables')")]
transaction_holders = [
    (postgres("begin", "select pg_advisory_xact_lock(2)", "insert into guarded values ('transaction')"), "commit"),
    (postgres("begin", "lock locked", "insert into guarded values ('lock table')"), "commit")]
writers = [(dialect(), f"insert into stamped (id) values ({key})") for key, dialect in enumerate((postgres, mysql))]
readers = [
    (dialect(f"set kunlog.max_staleness = '{staleness}'", "select n from secret", user="clerk"), "select n from secret")
    for dialect in (postgres, mysql) for staleness in ("0", "1h")]
listener, healthy_listener = postgres("listen news"), postgres("listen news", node=2)
heard = []
healthy_listener.add_notify_handler(lambda notification: heard.append(notification.payload))
idle, idle_in_mysql = postgres("set application_name = 'kept'"), mysql("set @name = 'kept'")
chained = postgres("begin", "insert into guarded values ('chained')")
assert answer(db, "select pg_try_advisory_lock(1), pg_try_advisory_lock(2)") == [(False, False)]
assert answer(other, "select get_lock('job', 0)") == [(0,)]

db.execute("create view constant as select 1 as n")
viewer = postgres("table constant")
db.execute("create user leaver password 'abc'")
leaver = postgres(user="leaver")
db.execute("create user expired password 'abc'")
after(["create procedure stale() insert into guarded values ('dropped procedure')"], other)
caller = mysql()

cases = session_holders + transaction_holders + writers + readers
with ThreadPoolExecutor(len(cases) + 4) as pool, paused(kunlog, data, "compute-3"):
    late = {session: pool.submit(answer, session, sql) for session, sql in cases}
    # It changes nothing, but it must not overtake an earlier DROP that has not reached the paused node.
    after(["drop table if exists missing"], other)
    run(kunlog, "log", "show", "--kind", "EpochRetired", "--data", data, says="EpochRetired")
    db.execute("revoke select on secret from clerk")
    db.execute("create trigger stamp before insert on stamped for each row execute function stamp()")
    db.execute("notify news, 'during'")
    db.execute("select pg_advisory_lock(1), pg_advisory_lock(2)")
    assert answer(other, "select get_lock('job', 90)") == [(1,)]
    after(["lock tables locked_in_mysql write", "unlock tables"], other)
    db.execute("create or replace view constant as select 2 as n")
    db.execute("alter user leaver password 'other'")
    db.execute("alter user expired valid until '2000-01-01'")
    logins = [pool.submit(dialect, user="expired") for dialect in (postgres, mysql)]
    after(["drop procedure stale"], other)
    pool.submit(answer, caller, "call stale()")
    needs_no_shard = pool.submit(answer, viewer, "table constant")
    db.execute("begin; lock locked")
assert needs_no_shard.result() == [(2,)], needs_no_shard.result()
for login in logins:
    assert isinstance(login.exception(), (psycopg.OperationalError, pymysql.OperationalError)), login.exception()

# Sessions with lasting locks end, and so does the listener that has missed something.
for session, sql in session_holders + transaction_holders:
    assert late[session].result() in ("retry", "unknown", "ended"), (sql, late[session].result())
for session in [listener] + [session for session, _ in session_holders]:
    eventually("the session ends", lambda session=session: answer(session, "select 1") == "ended")
eventually("the other listener hears it", lambda: answer(healthy_listener, "select 1") and heard == ["during"])

# The others go on, under the new definitions and locks.
eventually("all six loops have epochs", lambda: run(kunlog, "meta", "image", "/epochs", "--data", data).count("loop") == 6)
assert answer(idle, "select current_setting('application_name') from secret") == [("kept",)]
assert answer(idle_in_mysql, "select @name from secret") == [("kept",)]
assert answer(leaver, "select current_user") == [("leaver",)]
assert answer(chained, "select n from secret") == "retry"
after(["rollback and chain", "select n from secret", "commit"], chained)
assert answer(idle, "select pg_try_advisory_lock(1)") == [(False,)]
for session, _ in transaction_holders:
    assert answer(session, "set lock_timeout = 10; select from locked").sqlstate == "55P03"
db.execute("commit")
for session, sql in readers:
    assert late[session].result() in ("retry", "denied"), late[session].result()
    assert answer(session, sql) == "denied"
for session, sql in writers:
    if late[session].result() != []:
        assert late[session].result() in ("retry", "unknown"), late[session].result()
        after([sql], session)
assert answer(db, "select * from stamped order by id") == [(0, True), (1, True)]
assert answer(db, "select who from guarded union all select who from locked_in_mysql") == []
run(kunlog, "log", "show", "--kind", "EpochFenced", "--data", data, says="compute-3")
