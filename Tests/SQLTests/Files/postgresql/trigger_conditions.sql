-- WHEN runs at the trigger depth of its statement.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (1); return new; end $$;
create trigger a after update on t for each row when (current_user='abc') execute function a();
create function b() returns trigger language plpgsql as
  $$ begin insert into l(m) values (2); return new; end $$;
create trigger b before update on t when (pg_trigger_depth()<1) execute function b();
create function c() returns trigger language plpgsql as
  $$ begin new.v=7; return new; end $$;
create trigger c before update on t for each row when (pg_trigger_depth()<1) execute function c();
update t set v=0;
select * from t;
select m from l order by n;

-- A guard against recursion.
CREATE SCHEMA case2;
SET search_path = case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.v); update t set v=v+1 where id=3; return new; end $$;
create trigger a after update on t for each row when (pg_trigger_depth()=0) execute function a();
update t set v=1 where id<3;
select * from t;
select m from l order by n;

-- The same in a deferred trigger.
CREATE SCHEMA case3;
SET search_path = case3;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new::text); if new.id=1 then update t set v=0 where id=2; end if; return new; end $$;
create constraint trigger a after update on t deferrable initially deferred for each row when (pg_trigger_depth()=0) execute function a();
update t set v=1 where id=1;
select * from t;
select m from l order by n;

-- A deferred trigger keeps the depth of its write.
CREATE SCHEMA case4;
SET search_path = case4;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int primary key, v int);
insert into u values (1,1),(2,2),(3,3);
create table l(n serial, m text);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.id); return new; end $$;
create constraint trigger a after update on u deferrable initially deferred for each row when (pg_trigger_depth()>0) execute function a();
create function b() returns trigger language plpgsql as
  $$ begin update u set v=0 where id=new.id; return new; end $$;
create trigger b after update on t for each row execute function b();
update t set v=0 where id=1;
update u set v=9 where id=3;
select * from t;
select * from u;
select m from l order by n;

-- WHEN reads settings when the row is written.
CREATE SCHEMA case5;
SET search_path = case5;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
set app.x='1';
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new::text); return new; end $$;
create constraint trigger a after insert on t deferrable initially deferred for each row when (current_setting('app.x')='1') execute function a();
begin;
insert into t values (4,4);
set app.x='0';
commit;
begin;
insert into t values (5,4);
set app.x='1';
commit;
select * from t;
select m from l order by n;

-- An AFTER trigger cannot change the WHEN of later rows.
CREATE SCHEMA case6;
SET search_path = case6;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
set app.x='1';
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.v); perform set_config('app.x','0',true); return new; end $$;
create trigger a after update on t for each row when (current_setting('app.x')='1') execute function a();
update t set v=1;
select * from t;
select m from l order by n;

-- UPDATE OF a generated column.
CREATE SCHEMA case7;
SET search_path = case7;
create table t(id int primary key,v int,g int generated always as (v*2) stored);
create table l(n serial, m text);
insert into t values (1,1);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.g); return new; end $$;
create trigger a after update of g on t for each row execute function a();
create function b() returns trigger language plpgsql as
  $$ begin insert into l(m) values ('s'); return new; end $$;
create trigger b before update of g on t execute function b();
update t set v=2;
update t set id=2;
select * from t;
select m from l order by n;

-- A dropped trigger does not run at COMMIT.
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
drop trigger a on t;
commit;
select * from t;
select m from l order by n;
