-- A STABLE trigger function does not see its statement's rows.
CREATE SCHEMA case1;
--> CREATE SCHEMA
SET search_path = case1;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function s() returns trigger stable language plpgsql as
  $$ begin new.v=(select count(*) from t); return new; end $$;
--> CREATE FUNCTION
create trigger s before insert on t for each row execute function s();
--> CREATE TRIGGER
insert into t values (4,0),(5,0);
--> INSERT 0 2
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
--> 4 | 3
--> 5 | 3
select m from l order by n;
--> [m text]

-- The same holds after the statement.
CREATE SCHEMA case2;
--> CREATE SCHEMA
SET search_path = case2;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function s() returns trigger stable language plpgsql as
  $$ begin assert (select count(*) from t)=3; return new; end $$;
--> CREATE FUNCTION
create trigger s after insert on t for each row execute function s();
--> CREATE TRIGGER
insert into t values (4,0),(5,0);
--> INSERT 0 2
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
--> 4 | 0
--> 5 | 0

-- The same holds for a STABLE function in a statement trigger's WHEN.
CREATE SCHEMA case3;
--> CREATE SCHEMA
SET search_path = case3;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
create function a() returns trigger language plpgsql as $$ begin insert into l(m) values ('x'); return new; end $$;
--> CREATE FUNCTION
create trigger a after update on t when (sc(1)=60) execute function a();
--> CREATE TRIGGER
update t set v=v+1;
--> UPDATE 3
select * from t;
--> [id int4 | v int4]
--> 1 | 11
--> 2 | 21
--> 3 | 31
select m from l order by n;
--> [m text]
--> x

-- A STABLE function does not see its expression's writes.
CREATE SCHEMA case4;
--> CREATE SCHEMA
SET search_path = case4;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function w(x int) returns int language plpgsql as $$ begin update t set v=v+1; return 1; end $$;
--> CREATE FUNCTION
select w(1),(select sum(v) from t);
--> [w int4 | sum int8]
--> 1 | 60
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
do $$ declare k int; begin k=w(1)+sc(1); insert into l(m) values (k); end $$;
--> DO
select * from t;
--> [id int4 | v int4]
--> 1 | 12
--> 2 | 22
--> 3 | 32
select m from l order by n;
--> [m text]
--> 64

-- A trigger's nextval takes turns with the default's.
CREATE SCHEMA case5;
--> CREATE SCHEMA
SET search_path = case5;
--> SET
create table t(id serial primary key, v int);
--> CREATE TABLE
create function b() returns trigger language plpgsql as $$ begin new.v=nextval('t_id_seq'); return new; end $$;
--> CREATE FUNCTION
create trigger b before insert on t for each row execute function b();
--> CREATE TRIGGER
insert into t(v) values (0),(0),(0);
--> INSERT 0 3
select * from t;
--> [id int4 | v int4]
--> 1 | 2
--> 3 | 4
--> 5 | 6

-- A custom setting is empty after its transaction.
CREATE SCHEMA case6;
--> CREATE SCHEMA
SET search_path = case6;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (current_setting('app.x',true)); return new; end $$;
--> CREATE FUNCTION
create trigger a after update on t for each row execute function a();
--> CREATE TRIGGER
update t set v=0 where set_config('app.x','7',true) is not null;
--> UPDATE 3
select current_setting('app.x',true);
--> [current_setting text]
--> ""
select * from t;
--> [id int4 | v int4]
--> 1 | 0
--> 2 | 0
--> 3 | 0
select m from l order by n;
--> [m text]
--> 7
--> 7
--> 7

-- It is also empty after a rollback.
CREATE SCHEMA case7;
--> CREATE SCHEMA
SET search_path = case7;
--> SET
begin;
--> BEGIN
savepoint s;
--> SAVEPOINT
set local app.y='1';
--> SET
rollback to s;
--> ROLLBACK
select current_setting('app.y',true);
--> [current_setting text]
--> ""
set app.z='1';
--> SET
rollback;
--> ROLLBACK
select current_setting('app.z',true),current_setting('app.unset',true);
--> [current_setting text | current_setting text]
--> "" | NULL

-- A table with pending triggers cannot be truncated or altered.
CREATE SCHEMA case8;
--> CREATE SCHEMA
SET search_path = case8;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new::text); return new; end $$;
--> CREATE FUNCTION
create constraint trigger a after insert on t deferrable initially deferred for each row execute function a();
--> CREATE TRIGGER
begin;
--> BEGIN
insert into t values (4,4);
--> INSERT 0 1
truncate t;
--> ERROR 55006: cannot TRUNCATE "t" because it has pending trigger events
commit;
--> ROLLBACK
begin;
--> BEGIN
insert into t values (5,4);
--> INSERT 0 1
alter table t drop v;
--> ERROR 55006: cannot ALTER TABLE "t" because it has pending trigger events
commit;
--> ROLLBACK
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]

-- A table that a statement is using cannot be truncated.
CREATE SCHEMA case9;
--> CREATE SCHEMA
SET search_path = case9;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function f() returns int language plpgsql as $$ begin truncate t; return 1; end $$;
--> CREATE FUNCTION
update t set v=f();
--> ERROR 55006: cannot TRUNCATE "t" because it is being used by active queries in this session
insert into t values (8,f()),(9,f());
--> ERROR 55006: cannot TRUNCATE "t" because it is being used by active queries in this session
begin;
--> BEGIN
declare c cursor for select * from t;
--> DECLARE CURSOR
fetch 1 c;
--> [id int4 | v int4]
--> 1 | 10
--> FETCH 1
rollback;
--> ROLLBACK
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
