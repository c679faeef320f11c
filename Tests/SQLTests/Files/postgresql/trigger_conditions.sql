-- WHEN runs at the trigger depth of its statement.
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
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (1); return new; end $$;
--> CREATE FUNCTION
create trigger a after update on t for each row when (current_user='abc') execute function a();
--> CREATE TRIGGER
create function b() returns trigger language plpgsql as
  $$ begin insert into l(m) values (2); return new; end $$;
--> CREATE FUNCTION
create trigger b before update on t when (pg_trigger_depth()<1) execute function b();
--> CREATE TRIGGER
create function c() returns trigger language plpgsql as
  $$ begin new.v=7; return new; end $$;
--> CREATE FUNCTION
create trigger c before update on t for each row when (pg_trigger_depth()<1) execute function c();
--> CREATE TRIGGER
update t set v=0;
--> UPDATE 3
select * from t;
--> [id int4 | v int4]
--> 1 | 7
--> 2 | 7
--> 3 | 7
select m from l order by n;
--> [m text]
--> 2
--> 1
--> 1
--> 1

-- A guard against recursion.
CREATE SCHEMA case2;
--> CREATE SCHEMA
SET search_path = case2;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.v); update t set v=v+1 where id=3; return new; end $$;
--> CREATE FUNCTION
create trigger a after update on t for each row when (pg_trigger_depth()=0) execute function a();
--> CREATE TRIGGER
update t set v=1 where id<3;
--> UPDATE 2
select * from t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 1
--> 3 | 32
select m from l order by n;
--> [m text]
--> 1
--> 1

-- The same in a deferred trigger.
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
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new::text); if new.id=1 then update t set v=0 where id=2; end if; return new; end $$;
--> CREATE FUNCTION
create constraint trigger a after update on t deferrable initially deferred for each row when (pg_trigger_depth()=0) execute function a();
--> CREATE TRIGGER
update t set v=1 where id=1;
--> UPDATE 1
select * from t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 0
--> 3 | 30
select m from l order by n;
--> [m text]
--> (1,1)

-- A deferred trigger keeps the depth of its write.
CREATE SCHEMA case4;
--> CREATE SCHEMA
SET search_path = case4;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table u(id int primary key, v int);
--> CREATE TABLE
insert into u values (1,1),(2,2),(3,3);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.id); return new; end $$;
--> CREATE FUNCTION
create constraint trigger a after update on u deferrable initially deferred for each row when (pg_trigger_depth()>0) execute function a();
--> CREATE TRIGGER
create function b() returns trigger language plpgsql as
  $$ begin update u set v=0 where id=new.id; return new; end $$;
--> CREATE FUNCTION
create trigger b after update on t for each row execute function b();
--> CREATE TRIGGER
update t set v=0 where id=1;
--> UPDATE 1
update u set v=9 where id=3;
--> UPDATE 1
select * from t;
--> [id int4 | v int4]
--> 1 | 0
--> 2 | 20
--> 3 | 30
select * from u;
--> [id int4 | v int4]
--> 1 | 0
--> 2 | 2
--> 3 | 9
select m from l order by n;
--> [m text]
--> 1

-- WHEN reads settings when the row is written.
CREATE SCHEMA case5;
--> CREATE SCHEMA
SET search_path = case5;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
set app.x='1';
--> SET
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new::text); return new; end $$;
--> CREATE FUNCTION
create constraint trigger a after insert on t deferrable initially deferred for each row when (current_setting('app.x')='1') execute function a();
--> CREATE TRIGGER
begin;
--> BEGIN
insert into t values (4,4);
--> INSERT 0 1
set app.x='0';
--> SET
commit;
--> COMMIT
begin;
--> BEGIN
insert into t values (5,4);
--> INSERT 0 1
set app.x='1';
--> SET
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
--> 4 | 4
--> 5 | 4
select m from l order by n;
--> [m text]
--> (4,4)

-- An AFTER trigger cannot change the WHEN of later rows.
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
set app.x='1';
--> SET
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.v); perform set_config('app.x','0',true); return new; end $$;
--> CREATE FUNCTION
create trigger a after update on t for each row when (current_setting('app.x')='1') execute function a();
--> CREATE TRIGGER
update t set v=1;
--> UPDATE 3
select * from t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 1
--> 3 | 1
select m from l order by n;
--> [m text]
--> 1
--> 1
--> 1

-- UPDATE OF a generated column.
CREATE SCHEMA case7;
--> CREATE SCHEMA
SET search_path = case7;
--> SET
create table t(id int primary key,v int,g int generated always as (v*2) stored);
--> CREATE TABLE
create table l(n serial, m text);
--> CREATE TABLE
insert into t values (1,1);
--> INSERT 0 1
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.g); return new; end $$;
--> CREATE FUNCTION
create trigger a after update of g on t for each row execute function a();
--> CREATE TRIGGER
create function b() returns trigger language plpgsql as
  $$ begin insert into l(m) values ('s'); return new; end $$;
--> CREATE FUNCTION
create trigger b before update of g on t execute function b();
--> CREATE TRIGGER
update t set v=2;
--> UPDATE 1
update t set id=2;
--> UPDATE 1
select * from t;
--> [id int4 | v int4 | g int4]
--> 2 | 2 | 4
select m from l order by n;
--> [m text]
--> s
--> 4

-- A dropped trigger does not run at COMMIT.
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
drop trigger a on t;
--> DROP TRIGGER
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
--> 4 | 4
select m from l order by n;
--> [m text]
