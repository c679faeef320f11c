"""The history in SQL, blame for every kind of object, and past definitions as SQL that loads: history.py KUNLOG DATA PORT"""

import os
import sys

from operating import connect, refused, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
db = connect(port)
CLIENT = ["-h", "127.0.0.1", "-p", port, "-U", "abc"]
ENVIRONMENT = os.environ | {"PGPASSWORD": "abc"}
DEFINITIONS = """
create role clerk login password 'hunter2'; create role team; grant team to clerk;
create schema shop authorization team;
create extension citext;
create table shop."Order ""lines"" x" (
  id int generated always as identity (start with 5) primary key, mail citext, "Note" text collate "C");
create type shop.state as enum ('new', 'it''s paid');
create function shop.half(n numeric) returns numeric immutable language sql as 'select n / 2';
create domain shop.price as numeric(10, 2) not null default 1 check (value > 0);
create type shop.pair as (state shop.state, price shop.price);
create table shop.customer (id serial primary key, name varchar(20) not null unique deferrable, born date default '2000-01-02');
create table shop.orders (
  id bigint, customer int references shop.customer on delete cascade, state shop.state default 'new', states shop.state[],
  price shop.price, twice numeric generated always as (price * 2) stored, at timestamptz default now(), check (id > 0),
  primary key (id)
) partition by range (id);
create table shop.early partition of shop.orders for values from (minvalue) to (100);
create table shop.late partition of shop.orders default;
create index on shop.orders (customer desc) where id > 5;
create index by_name on shop.customer (lower(name)) include (born);
alter table shop.customer add constraint young check (born > '1900-01-01') not valid;
create view shop.first as select 1 as n;
create function shop.of(c shop.customer) returns setof shop.orders stable language sql
  as 'select * from shop.orders where customer = c.id';
create view shop.big as select id, shop.half(price) as half from shop.orders where state = 'new';
create or replace view shop.first as select count(*)::int as n from shop.big;
create materialized view shop.totals as select customer, sum(price) from shop.orders group by 1 with no data;
create function shop.stamp() returns trigger language plpgsql as $$ begin new.name = trim(new.name); return new; end $$;
create trigger tidy before insert or update of name on shop.customer for each row when (new.id > 0) execute function shop.stamp();
alter table shop.customer enable row level security;
create policy own on shop.customer to team using (name = current_user);
create sequence shop.tickets increment 3 cycle maxvalue 99;
comment on table shop.customer is 'who''s buying'; comment on column shop.customer.born is 'a day';
comment on function shop.half is 'half';
grant select, update (name) on shop.customer to team; grant usage on sequence shop.tickets to clerk with grant option;
revoke all on function shop.half from public;
alter default privileges in schema shop grant select on tables to clerk;
create view shop.grouped as select id, name, count(*) from shop.customer group by id;
create table shop.mirrored (id int primary key) with (shard = 'all');
create table shop.base (a int check (a > 0), b int default 1); create table shop.heir (c int) inherits (shop.base);
create function shop.size(b shop.base) returns int language sql as 'select 1';
alter table shop.base alter b set default shop.size(null);
create publication feed for table shop.customer (id, name); alter publication feed owner to team;
alter default privileges for role clerk revoke execute on functions from public;
alter view shop.big owner to team
"""


def rows(sql, *parameters):
    return db.execute(sql, parameters or None).fetchall()


def log(*words, **options):
    return run(kunlog, "log", *words, "--data", data, **options)


def dump(database):
    lines = run("pg_dump", *CLIENT, "--schema-only", database, env=ENVIRONMENT).splitlines()
    return [line for line in lines if not line.startswith("\\")]


for statement in DEFINITIONS.split(";\n"):
    db.execute(statement)
defined, ((moment, when),) = dump("postgres"), rows("select max(record), clock_timestamp() from kunlog.history")
clerk = connect(port + 1, "clerk", "hunter2")
assert refused(clerk, "select * from kunlog.history") == "42501"
for statement in "set role team", "create table shop.mine (id int)", "alter table shop.mine rename to yours":
    clerk.execute(statement)
run(
    kunlog,
    "table",
    "move",
    "shop.yours",
    "--to",
    3 - rows("select relshardid from pg_class where relname = 'yours'")[0][0],
    "--data",
    data,
)
db.execute("drop policy own on shop.customer; drop schema shop cascade")

# SQL.
created = "from kunlog.history where object = 'shop.mine' and kind = 'TableCreated'"
assert rows(f"select login, role, node, object_kind, statement {created}") == [
    ("clerk", "team", "compute-2", "table", "create table shop.mine (id int)")
]
kinds = [kind for (kind,) in rows("select kind from kunlog.history where object = %s order by record, ordinal", "shop.yours")]
assert kinds[0] == "TableAltered" and "TabletRouted" in kinds and kinds[-1] == "TableDropped", kinds
assert rows("select payload #>> '{table_created,name}' from kunlog.history where object = 'shop.mine' limit 1") == [("mine",)]
assert rows("select count(*) from kunlog.history where payload::text ~ 'SCRAM|hunter2' or statement ~ 'hunter2'") == [(0,)]
db.execute("create temporary table whole as select * from kunlog.history")
((end,),) = rows("select max(record) from whole")
for condition in (
    f"record between 10 and {moment}", f"{moment} < record", "record in (1, 3, 12)", "record < 0", "record = null",
    "record > 10.5", f"time > '{when}'",
    f"time <= '{when}'::timestamptz - interval '20 ms'", "time >= now() - interval '1 hour'", "time < 'infinity'",
    "object in ('shop.customer', 'shop.half', 'shop.customer.tidy')", "object = 'SHOP.orders'", "object > 'shop'",
    "kind = 'TypeCreated'", "object = 'shop.orders' or record = 3", "not (record > 12)",
):  # fmt: skip
    query = f"select record, ordinal, object from %s where ({condition}) and record <= {end} order by 1, 2"
    assert rows(query % "kunlog.history") == rows(query % "whole"), condition

# Blame.
for words, first, last in (
    ("function shop.half", "FunctionCreated", "FunctionDropped"), ("type shop.state", "TypeCreated", "TypeDropped"),
    ("trigger customer.tidy", "AttachmentSet", "drop schema shop"), ("policy own", "AttachmentSet", "AttachmentDropped"),
    ('table shop."Order ""lines"" x"', "TableCreated", "TableDropped"), ("table shop.mine", "TableCreated", "TabletRouted"),
):  # fmt: skip
    text = log("blame", words)
    assert "created at" in text and "dropped at" in text and first in text and last in text, text
log("blame", "table shop.orders", says="state[]")
log("blame", "table shop.mine", says="renamed from mine")
log("blame", "extension citext", says="ExtensionCreated")
log("blame", "function shop.haf", status=1, says="Did you mean shop.half")

# Definitions.
db.execute("create database past")
run("psql", *CLIENT, "-Xq", "-v", "ON_ERROR_STOP=1", "past", input=log("schema", "--at", moment), env=ENVIRONMENT)
loaded = dump("past")
assert loaded == defined, (set(loaded) - set(defined), set(defined) - set(loaded))
assert "shop" not in log("schema") and "hunter2" not in log("schema", "--at", moment)

# A table of this size is altered online, and the log records why that has failed.
db.execute("create table large (id int primary key, e text)")
db.execute("insert into large select g, 'hunter' || g from generate_series(1, 150001) g")
db.execute("analyze large")
run(kunlog, "table", "split", "large", "--into", 2, "--spread", "--alone", "--data", data)
assert refused(db, "alter table large alter e type int using e::int") == "22P02"
assert "hunter" not in log("show", "--kind", "SchemaChangeFailed", says="invalid input syntax for type integer")

# A routine can put a row's value into any error.
db.execute("""create function shout(e text) returns bool immutable language plpgsql
              as $$ begin raise 'bad %', e using errcode = 'check_violation'; end $$""")
assert refused(db, "alter table large add check (shout(e))") == "23514"
assert refused(db, "alter table large alter e type regclass using e::regclass") in ("42P01", "0A000")
assert "hunter" not in log("show", "--kind", "SchemaChangeFailed")
