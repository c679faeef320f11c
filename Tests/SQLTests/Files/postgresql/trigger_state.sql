-- A STABLE trigger function does not see its statement's rows.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function s() returns trigger stable language plpgsql as
  $$ begin new.v=(select count(*) from t); return new; end $$;
create trigger s before insert on t for each row execute function s();
insert into t values (4,0),(5,0);
select * from t;
select m from l order by n;

-- The same holds after the statement.
CREATE SCHEMA case2;
SET search_path = case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function s() returns trigger stable language plpgsql as
  $$ begin assert (select count(*) from t)=3; return new; end $$;
create trigger s after insert on t for each row execute function s();
insert into t values (4,0),(5,0);
select * from t;

-- The same holds for a STABLE function in a statement trigger's WHEN.
CREATE SCHEMA case3;
SET search_path = case3;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
create function a() returns trigger language plpgsql as $$ begin insert into l(m) values ('x'); return new; end $$;
create trigger a after update on t when (sc(1)=60) execute function a();
update t set v=v+1;
select * from t;
select m from l order by n;

-- A STABLE function does not see its expression's writes.
CREATE SCHEMA case4;
SET search_path = case4;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function w(x int) returns int language plpgsql as $$ begin update t set v=v+1; return 1; end $$;
select w(1),(select sum(v) from t);
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
do $$ declare k int; begin k=w(1)+sc(1); insert into l(m) values (k); end $$;
select * from t;
select m from l order by n;

-- A trigger's nextval takes turns with the default's.
CREATE SCHEMA case5;
SET search_path = case5;
create table t(id serial primary key, v int);
create function b() returns trigger language plpgsql as $$ begin new.v=nextval('t_id_seq'); return new; end $$;
create trigger b before insert on t for each row execute function b();
insert into t(v) values (0),(0),(0);
select * from t;

-- A custom setting is empty after its transaction.
CREATE SCHEMA case6;
SET search_path = case6;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (current_setting('app.x',true)); return new; end $$;
create trigger a after update on t for each row execute function a();
update t set v=0 where set_config('app.x','7',true) is not null;
select current_setting('app.x',true);
select * from t;
select m from l order by n;

-- It is also empty after a rollback.
CREATE SCHEMA case7;
SET search_path = case7;
begin;
savepoint s;
set local app.y='1';
rollback to s;
select current_setting('app.y',true);
set app.z='1';
rollback;
select current_setting('app.z',true),current_setting('app.unset',true);

-- A table with pending triggers cannot be truncated or altered.
CREATE SCHEMA case8;
SET search_path = case8;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new::text); return new; end $$;
create constraint trigger a after insert on t deferrable initially deferred for each row execute function a();
begin;
insert into t values (4,4);
truncate t;
commit;
begin;
insert into t values (5,4);
alter table t drop v;
commit;
select * from t;
select m from l order by n;

-- A table that a statement is using cannot be truncated.
CREATE SCHEMA case9;
SET search_path = case9;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function f() returns int language plpgsql as $$ begin truncate t; return 1; end $$;
update t set v=f();
insert into t values (8,f()),(9,f());
begin;
declare c cursor for select * from t;
fetch 1 c;
rollback;
select * from t;
