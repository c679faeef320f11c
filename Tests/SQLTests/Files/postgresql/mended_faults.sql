-- Statements that once failed or ended a process. Each has a session of its own.

-- session: upsert-key-needs-select
-- ON CONFLICT needs SELECT on the columns of its key and on those that it reads from EXCLUDED (42501).
CREATE SCHEMA f_upsert;
--> CREATE SCHEMA
CREATE ROLE f_upsert_writer;
--> CREATE ROLE
CREATE TABLE f_upsert.member (email text PRIMARY KEY, visits int);
--> CREATE TABLE
GRANT USAGE ON SCHEMA f_upsert TO f_upsert_writer;
--> GRANT
GRANT INSERT, UPDATE ON f_upsert.member TO f_upsert_writer;
--> GRANT
SET ROLE f_upsert_writer;
--> SET
INSERT INTO f_upsert.member VALUES ('a@example.org', 1) ON CONFLICT (email) DO UPDATE SET visits = excluded.visits;
--> ERROR 42501: permission denied for table member
RESET ROLE;
--> RESET
SELECT count(*) FROM f_upsert.member;
--> [count int8]
--> 0
SET client_min_messages = warning;
--> SET
DROP SCHEMA f_upsert CASCADE;
--> DROP SCHEMA
DROP ROLE f_upsert_writer;
--> DROP ROLE

-- session: control-crash
-- A constant with digits between two bytes 1 finds its row; the server lives on.
SET client_min_messages = warning;
--> SET
DROP SCHEMA IF EXISTS fault_probe CASCADE;
--> DROP SCHEMA
CREATE SCHEMA fault_probe;
--> CREATE SCHEMA
SET search_path = fault_probe;
--> SET
CREATE TABLE t (id int PRIMARY KEY, s text);
--> CREATE TABLE
INSERT INTO t VALUES (1, E'a\00112\001c');
--> INSERT 0 1
CREATE INDEX ON t (id) WHERE s = E'a\00112\001c';
--> CREATE INDEX
SELECT id FROM t WHERE s = E'a\00112\001c';
--> [id int4]
--> 1
DROP SCHEMA fault_probe CASCADE;
--> DROP SCHEMA

-- session: float-before-bigint-key
-- A row with a large bigint key behind a floating point column can be updated.
CREATE SCHEMA fault_float;
--> CREATE SCHEMA
CREATE TABLE fault_float.t (f float8, x int, id bigint PRIMARY KEY);
--> CREATE TABLE
INSERT INTO fault_float.t VALUES (1.5, 1, 9007199254740993);
--> INSERT 0 1
UPDATE fault_float.t SET x = 2;
--> UPDATE 1
SELECT pg_sleep(1);
--> [pg_sleep void]
--> ""
SELECT * FROM fault_float.t ORDER BY id;
--> [f float8 | x int4 | id int8]
--> 1.5 | 2 | 9007199254740993
DROP SCHEMA fault_float CASCADE;
--> DROP SCHEMA

-- session: series-infinite-bound
-- generate_series over numeric refuses NaN and Infinity with 22023.
SET statement_timeout = '3s';
--> SET
SELECT count(*) FROM generate_series(1::numeric, 'Infinity'::numeric);
--> ERROR 22023: stop value cannot be infinity
SELECT count(*) FROM generate_series(1::numeric, 5::numeric, 'NaN'::numeric);
--> ERROR 22023: step size cannot be NaN

-- session: set-from-current
-- A setting can be set to its current value, and a snapshot that does not exist is refused with 22023.
SET work_mem FROM CURRENT;
--> SET
BEGIN ISOLATION LEVEL REPEATABLE READ;
--> BEGIN
SET TRANSACTION SNAPSHOT 'x';
--> ERROR 22023: invalid snapshot identifier: "x"
ROLLBACK;
--> ROLLBACK
SELECT 1 AS alive;
--> [alive int4]
--> 1

-- session: aggregates-in-functions
create table n (v int);
--> CREATE TABLE
insert into n values (4), (2);
--> INSERT 0 2
select greatest(min(v), 1), coalesce(max(v), 0) from n;
--> [greatest int4 | coalesce int4]
--> 2 | 4
select a.v from n a where exists (select 1 from n b where b.v < a.v);
--> [v int4]
--> 4
select x.v, y.v from n x, lateral (select v from n where v < x.v order by v limit 1) y;
--> [v int4 | v int4]
--> 4 | 2
with moved as (delete from n where v = 4 returning v) insert into n select v + 1 from moved returning v;
--> [v int4]
--> 5
--> INSERT 0 1
select v, count(*) from n group by rollup (v) order by v;
--> [v int4 | count int8]
--> 2 | 1
--> 5 | 1
--> NULL | 2
drop table n;
--> DROP TABLE

-- session: arrays
select array[['a','bc'],['d','e']]::text[]::varchar[];
--> [array varchar[]]
--> {{a,bc},{d,e}}
select '[0:1]={1,2}'::int[], array_lower('[0:1]={1,2}'::int[], 1);
--> [int4 int4[] | array_lower int4]
--> [0:1]={1,2} | 0
create table tagged (id int primary key, tags text[] not null default '{}', scores int[]);
--> CREATE TABLE
insert into tagged values (1, array['x','y'], '{3,4}'), (2, '{}', null);
--> INSERT 0 2
select id from tagged where 'x' = any(tags);
--> [id int4]
--> 1
select id from tagged where tags @> array['y'];
--> [id int4]
--> 1
update tagged set tags = tags || array['z'] where id = 2 returning tags, tags[1], array_length(tags, 1);
--> [tags text[] | tags text | array_length int4]
--> {z} | z | 1
--> UPDATE 1
drop table tagged;
--> DROP TABLE

-- session: catalog-vectors
create table cust (id serial primary key, name text);
--> CREATE TABLE
select indkey[0], indkey::int2[], indoption[0] from pg_index where indexrelid = 'cust_pkey'::regclass;
--> [indkey int2 | indkey int2[] | indoption int2]
--> 1 | [0:0]={1} | 0
select count(*) from pg_type t join pg_proc p on p.oid = t.typinput where t.typname = 'int4';
--> [count int8]
--> 1
select count(*) from pg_type where oid = (select reltype from pg_class where relname = 'cust');
--> [count int8]
--> 1
select 'pg_catalog.array_in'::regproc;
--> [regproc type 24]
--> array_in
select (information_schema._pg_expandarray(indkey)).n from pg_index where indexrelid = 'cust_pkey'::regclass;
--> [n int4]
--> 1
create view v as select name from cust;
--> CREATE VIEW
set search_path = '';
--> SET
select pg_get_viewdef('public.v'::regclass);
--> [pg_get_viewdef text]
--> " SELECT cust.name\n   FROM public.cust;"
reset search_path;
--> RESET
drop view v;
--> DROP VIEW
drop table cust;
--> DROP TABLE

-- session: identity-restart
create table numbered (id int generated by default as identity primary key, v int);
--> CREATE TABLE
insert into numbered (v) values (1), (2);
--> INSERT 0 2
truncate numbered restart identity;
--> TRUNCATE TABLE
insert into numbered (v) values (1) returning id;
--> [id int4]
--> 1
--> INSERT 0 1
truncate numbered restart identity;
--> TRUNCATE TABLE
insert into numbered (v) values (1) returning id;
--> [id int4]
--> 1
--> INSERT 0 1
drop table numbered;
--> DROP TABLE
create sequence s;
--> CREATE SEQUENCE
select x, nextval('s') from (values (3), (1), (2)) t(x) order by x;
--> [x int4 | nextval int8]
--> 1 | 1
--> 2 | 2
--> 3 | 3
create table uses (a int default nextval('s'));
--> CREATE TABLE
drop sequence s;
--> ERROR 2BP01: cannot drop sequence s because other objects depend on it
drop table uses;
--> DROP TABLE
drop sequence s;
--> DROP SEQUENCE

-- session: interval-units
select interval '3' month, interval '90' day, interval '1' year, interval '10:20' minute to second;
--> [interval interval(196607) | interval interval(589823) | interval interval(327679) | interval interval(402718719)]
--> 3 mons | 90 days | 1 year | 00:10:20
select date '1998-12-01' - interval '90' day, '3'::interval day;
--> [?column? timestamp | interval interval(589823)]
--> 1998-09-02 00:00:00 | 3 days
select make_interval(days => 1), make_interval(secs => 1.5);
--> [make_interval interval | make_interval interval]
--> 1 day | 00:00:01.5
set intervalstyle = iso_8601;
--> SET
select interval '1 year 2 days 03:04:05';
--> [interval interval]
--> P1Y2DT3H4M5S

-- session: json-text
select '{"a":{"b":1,"c":[1,2]}}'::json -> 'a', '{"a":{"b":1}}'::json #>> '{a}';
--> [?column? json | ?column? text]
--> {"b":1,"c":[1,2]} | {"b":1}
select '{"p":1}'::jsonb < '{"aa":0}'::jsonb;
--> [?column? bool]
--> f
select value from jsonb_array_elements('[{"n":1},{"n":2}]');
--> [value jsonb]
--> {"n": 1}
--> {"n": 2}
select key, value from jsonb_each('{"a":1,"b":null}');
--> [key text | value jsonb]
--> a | 1
--> b | null
select row_to_json(t) from (select 1 as a, 'x' as b) t;
--> [row_to_json json]
--> {"a":1,"b":"x"}
select json_agg(t) from (select 1 as a union all select 2) t;
--> [json_agg json]
--> "[{\"a\":1}, \n {\"a\":2}]"

-- session: one-query-one-transaction
create table once (a int primary key);
--> CREATE TABLE
insert into once values (1)\; select 1/0;
--> INSERT 0 1
--> ERROR 22012: division by zero
select count(*) from once;
--> [count int8]
--> 0
insert into once values (1)\; select 'x'::int;
--> INSERT 0 1
--> ERROR 22P02: invalid input syntax for type integer: "x"
select count(*) from once;
--> [count int8]
--> 0
drop table once;
--> DROP TABLE

-- session: reads-in-a-transaction
create table p (id int primary key) /*K with (shard = 1) K*/;
--> CREATE TABLE
create table c (id int primary key, p int) /*K with (shard = 1) K*/;
--> CREATE TABLE
begin;
--> BEGIN
insert into p values (1);
--> INSERT 0 1
insert into c values (1, 1);
--> INSERT 0 1
select count(*) from c join p on p.id = c.p;
--> [count int8]
--> 1
savepoint s;
--> SAVEPOINT
set local statement_timeout = 1;
--> SET
-- unwrapped: a savepoint of the wrapper would keep the timeout
select count(*) from generate_series(1, 100000) a, generate_series(1, 100000) b;
--> ERROR 57014: canceling statement due to statement timeout
rollback to s;
--> ROLLBACK
select count(*) from p;
--> [count int8]
--> 1
commit;
--> COMMIT
select count(*) from c;
--> [count int8]
--> 1
drop table c;
--> DROP TABLE
drop table p;
--> DROP TABLE

-- session: returning-null
create table tasks (id int primary key, done timestamptz);
--> CREATE TABLE
insert into tasks (id) values (1) returning done is null, done is not null, case when done is null then 'open' else 'done' end;
--> [?column? bool | ?column? bool | case text]
--> t | f | open
--> INSERT 0 1
update tasks set done = '2026-01-01 00:00+00' returning done is null;
--> [?column? bool]
--> f
--> UPDATE 1
delete from tasks returning done is not null, tableoid::regclass;
--> [?column? bool | tableoid regclass]
--> t | tasks
--> DELETE 1
-- differs in partitions: rows say in which partition they are, as in PostgreSQL
--< [?column? bool | tableoid regclass]
--< t | tasks_part0
--< DELETE 1
drop table tasks;
--> DROP TABLE

-- session: rolled-back-definitions
create table kept (a int primary key);
--> CREATE TABLE
insert into kept values (1), (2);
--> INSERT 0 2
begin;
--> BEGIN
truncate kept;
--> TRUNCATE TABLE
rollback;
--> ROLLBACK
select count(*) from kept;
--> [count int8]
--> 2
begin;
--> BEGIN
drop table kept;
--> DROP TABLE
create table made (a int);
--> CREATE TABLE
insert into made values (1);
--> INSERT 0 1
create table made_too (a int);
--> CREATE TABLE
rollback;
--> ROLLBACK
select count(*) from kept;
--> [count int8]
--> 2
select to_regclass('made') is null;
--> [?column? bool]
--> t
drop table kept;
--> DROP TABLE

-- session: times-and-zones
select '25:00:00'::timetz;
--> ERROR 22008: date/time field value out of range: "25:00:00"
select 'banana'::timetz;
--> ERROR 22007: invalid input syntax for type time with time zone: "banana"
set time zone 'europe/berlin';
--> SET
select timestamptz '2026-07-01 12:00+00';
--> [timestamptz timestamptz]
--> 2026-07-01 14:00:00+02
set time zone -7;
--> SET
select timestamptz '2026-07-01 12:00+00';
--> [timestamptz timestamptz]
--> 2026-07-01 05:00:00-07
set time zone interval '+05:30' hour to minute;
--> SET
select timestamptz '2026-07-01 12:00+00';
--> [timestamptz timestamptz]
--> 2026-07-01 17:30:00+05:30
select timestamptz '2026-07-01 12:00+00' at time zone '+02:00', timestamptz '2026-07-01 12:00+00' at time zone 'PST';
--> [timezone timestamp | timezone timestamp]
--> 2026-07-01 10:00:00 | 2026-07-01 04:00:00
set datestyle = 'ISO, DMY';
--> SET
select '31.12.2025'::date;
--> [date date]
--> 2025-12-31

-- session: unnest-arrays
create table labels (id int primary key, label text);
--> CREATE TABLE
insert into labels select * from unnest(array[1,2], array['a','b']);
--> INSERT 0 2
insert into labels select * from unnest(array[2,3], array['B','c']) on conflict (id) do update set label = excluded.label;
--> INSERT 0 2
select * from labels order by id;
--> [id int4 | label text]
--> 1 | a
--> 2 | B
--> 3 | c
select * from unnest(array[1,2], array['a','b','c']);
--> [unnest int4 | unnest text]
--> 1 | a
--> 2 | b
--> NULL | c
select * from unnest(array[1,2], array['a','b']) as t(x, y) order by x desc;
--> [x int4 | y text]
--> 2 | b
--> 1 | a
select * from unnest(array['p','q']) with ordinality as t(v, n);
--> [v text | n int8]
--> p | 1
--> q | 2
drop table labels;
--> DROP TABLE
-- A kept plan must not keep the oid of a schema or role that was made again.
CREATE SCHEMA again;
--> CREATE SCHEMA
SELECT nspname FROM pg_namespace WHERE oid = 'again'::regnamespace;
--> [nspname name]
--> again
DROP SCHEMA again;
--> DROP SCHEMA
CREATE SCHEMA again;
--> CREATE SCHEMA
SELECT nspname FROM pg_namespace WHERE oid = 'again'::regnamespace;
--> [nspname name]
--> again
DROP SCHEMA again;
--> DROP SCHEMA
CREATE ROLE again;
--> CREATE ROLE
SELECT rolname FROM pg_roles WHERE oid = 'again'::regrole;
--> [rolname name]
--> again
DROP ROLE again;
--> DROP ROLE
CREATE ROLE again;
--> CREATE ROLE
SELECT rolname FROM pg_roles WHERE oid = 'again'::regrole;
--> [rolname name]
--> again
DROP ROLE again;
--> DROP ROLE

-- EXECUTE has its arguments inside EXPLAIN and CREATE TABLE AS too. DO hides the plan.
CREATE TABLE tally (id int PRIMARY KEY, total int);
--> CREATE TABLE
INSERT INTO tally VALUES (1, 10), (2, 20);
--> INSERT 0 2
PREPARE add_to_tally (int, int) AS UPDATE tally SET total = total + $2 WHERE id = $1;
--> PREPARE
PREPARE one_tally (int) AS SELECT total FROM tally WHERE id = $1;
--> PREPARE
DO $$BEGIN EXECUTE 'EXPLAIN ANALYZE EXECUTE add_to_tally (2, 3 + 4)'; EXECUTE 'EXPLAIN EXECUTE one_tally (1)'; END$$;
--> DO
SELECT * FROM tally;
--> [id int4 | total int4]
--> 1 | 10
--> 2 | 27
EXPLAIN ANALYZE EXECUTE add_to_tally (2);
--> ERROR 42601: wrong number of parameters for prepared statement "add_to_tally"
CREATE TABLE tally_copy AS EXECUTE one_tally;
--> ERROR 42601: wrong number of parameters for prepared statement "one_tally"
