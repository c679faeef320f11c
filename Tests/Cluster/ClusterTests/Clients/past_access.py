"""kunlog.as_of shows only what a role may read now and could read then: past_access.py KUNLOG DATA PORT"""

import sys
import time

import pymysql
from operating import connect, refused

port = int(sys.argv[3])
db = connect(port)
GRANT, SECURE = "grant select on t to guest;", "alter table t enable row level security;"
VIEW = "create or replace view v as select {} from t; grant select on v to guest;"
FUNCTION = "create function f() returns text security definer language plpgsql as 'begin return (select name from t); end';"
TENANT = GRANT + SECURE + "insert into t values (2, 'Bob'); create policy p on t using ({});"
OWN = TENANT.format("name = current_setting('app.tenant')")
MEMBERS = "create table m (who text, name text); insert into m values ('guest', 'Ada'); grant select on m to guest;"
MEMBER = MEMBERS + TENANT.format("name in (select name from m where who = current_user)")
CALLING = MEMBERS + """create function f(text) returns bool stable language plpgsql
    as 'begin return $1 in (select name from m); end';""" + TENANT.format("f(name)")
KEYLESS = "drop table t; create table t (id int, name text); insert into t values (1, 'Ada');" + OWN
COMPOUND = KEYLESS.replace("name text", "name text, primary key (name, id)") + "insert into t values (1, 'Bob');"
GIVE, DELETE = "update t set name = 'Eve' where name = 'Ada';", "delete from t where name = 'Ada';"
REKEY = "update t set id = 3, name = 'Eve' where name = 'Ada';"
NOTES = KEYLESS.replace("id int, name text", "id int primary key, name text, note text")
POLICY = GRANT + SECURE + "create policy p on t using ({});"
LIST = "create or replace view list as select {} as id; grant select on list to guest;"
LOOP = "create or replace function {}() returns int stable language plpgsql as 'begin loop return {}; end loop; end';"
NESTED = LOOP.format("callee", 2) + LOOP.format("caller", "callee()") + POLICY.format("id = caller()")
DYNAMIC = """create function dynamic(what text) returns int stable language plpgsql
    as $$ declare n int; begin execute format('{}', what) into n; return n; end $$;"""
IN_TEAM = "pg_has_role('team', 'member')"
# Fails with 22012 unless it sees exactly Ada's row.
ADA = "set app.tenant = 'Ada'; select 1 / (count(*) = 1 and min(name) = 'Ada')::int from t"
# What happens before the moment and after it, the guest's query, and its error.
CASES = [
    (GRANT, "update t set name = null", "table t", None),
    ("", GRANT, "table t", "42501"),
    (GRANT, "revoke select on t from guest", "table t", "42501"),
    ("", GRANT, "begin; declare c cursor for table t; fetch c", "42501"),
    ("grant select (id) on t to guest", GRANT, "select id from t", None),
    ("grant select (id) on t to guest", GRANT, "select name from t", "42501"),
    ("", "alter table t owner to guest", "table t", "42501"),
    ("", "alter role guest superuser", "table t", "42501"),
    ("grant select on t to team", "grant team to guest", "table t", "42501"),
    ("grant select on t to team", "grant team to guest", "set role team; table t", "42501"),
    (VIEW.format("name"), "", "table v", None),
    ("", VIEW.format("name"), "table v", "42501"),
    (GRANT, VIEW.format("name"), "table v", None),
    (VIEW.format("id"), VIEW.format("id, name"), "table v", "42501"),
    (FUNCTION, "", "select f()", None),
    ("", FUNCTION, "select f()", "42501"),
    (FUNCTION + "revoke all on function f from public", "grant all on function f to guest", "select f()", "42501"),
    ("create table p (id int); grant select on p to guest", "alter table t inherit p", "table p", "42501"),
    (GRANT + SECURE + "create policy p on t using (true)", "", "table t", None),
    (GRANT + SECURE + "create policy p on t using (name = 'Ada')", "update t set name = 'Bob'", "table t", "42501"),
    *[(tenant, after, ADA, error) for tenant in (OWN, MEMBER, CALLING, KEYLESS, COMPOUND)
      for after, error in (("insert into t values (3, 'Bob')", None), (DELETE, None), (GIVE, "42501"))],
    *[(tenant, after + "delete from m", ADA, "42501") for tenant in (MEMBER, CALLING) for after in ("", DELETE)],
    (MEMBER, "insert into m values ('guest', 'Bob')", ADA, None),
    *[(tenant, after, ADA, "42501") for tenant in (OWN, KEYLESS, COMPOUND)
      for after in (REKEY, "delete from t where id = 2; update t set id = 2, name = 'Eve' where name = 'Ada'")],
    (NOTES, "update t set note = 'new'; insert into t values (3, 'Bob')", ADA, None),
    (NOTES, "update t set note = 'new'", ADA, None),
    (OWN, "delete from t", ADA, None),
    (OWN, "create policy q on t as restrictive using (id > 0); create policy r on t for delete using (true)", ADA, None),
    (OWN + "create policy q on t as restrictive using (id > 1)", "drop policy q on t", ADA, "42501"),
    (GRANT + SECURE, "create policy p on t using (true)", "table t", "42501"),
    (GRANT + SECURE, "alter table t disable row level security", "table t", "42501"),
    (LIST.format(2) + POLICY.format("id in (table list)"), LIST.format(1), "table t", "42501"),
    (NESTED, LOOP.format("callee", 1), "table t", "42501"),
    (LOOP.format("callee", 2) + DYNAMIC.format("select %I()") + POLICY.format("id = dynamic('callee')"),
     LOOP.format("callee", 1), "table t", "42501"),
    (LIST.format(2) + DYNAMIC.format("table %I") + POLICY.format("id = dynamic('list')"), LIST.format(1), "table t", "42501"),
    (POLICY.format(IN_TEAM), "grant team to guest", "table t", "42501"),
    (POLICY.format(IN_TEAM) + "grant team to guest", "", "table t", None),
    (VIEW.format(f"case when {IN_TEAM} then name end"), "grant team to guest", "table v", "42501"),
]


def own(number, sql):
    """Each case has its own schema and roles."""
    return f"set search_path = past{number};" + sql.replace("guest", f"guest{number}").replace("team", f"team{number}")


for number, (before, *_) in enumerate(CASES):
    db.execute(own(number, "create user guest password 'abc'; create role team"))
    db.execute(f"create schema past{number}; grant usage on schema past{number} to public")
    db.execute(own(number, "create table t (id int primary key, name text); insert into t values (1, 'Ada');" + before))
# Commits and definitions reach the nodes at slightly different times.
time.sleep(0.5)
moment = db.execute("select clock_timestamp()").fetchone()[0]
time.sleep(0.5)
for number, (before, after, query, expected) in enumerate(CASES):
    db.execute(own(number, after))
    with connect(port, f"guest{number}") as guest:
        guest.execute(f"set kunlog.as_of = '{moment}'")
        found = refused(guest, own(number, query))
        assert found == expected, (before, after, query, found)

# A view of MySQL's dialect calls functions as its definer, so a new one must not open the past.
mysql = pymysql.connect(host="127.0.0.1", port=port + 3, user="abc", password="abc", database="past0", autocommit=True).cursor()
for security in ("definer", "invoker"):
    head = f"create function by_{security}() returns int reads sql data sql security {security}"
    mysql.execute(f"{head} return (select count(*) from t)")
db.execute("grant execute on function past0.by_invoker to guest1")
time.sleep(0.5)
moment = db.execute("select clock_timestamp()").fetchone()[0]
time.sleep(0.5)
for security in ("definer", "invoker"):
    mysql.execute(f"create view {security}_calls as select by_{security}() as n")
    db.execute(f"grant select on past0.{security}_calls to guest1")
    with connect(port, "guest1") as guest:
        assert refused(guest, f"table past0.{security}_calls") is None
        guest.execute(f"set kunlog.as_of = '{moment}'")
        assert refused(guest, f"table past0.{security}_calls") == "42501"
