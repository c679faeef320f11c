-- A locking cursor computes its rows at DECLARE, so calls that could tell are refused.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
create function cnt() returns int language plpgsql as $$ begin return (select sum(v) from t); end $$;
begin;
declare c cursor for select lg(id) from t order by id for update;
rollback;
begin;
declare c cursor for select id,cnt() from t order by id for update;
fetch 1 c;
update t set v=0 where id=1;
fetch 1 c;
rollback;
select * from t;
select m from l order by n;

-- Updates in WITH that fire different statement triggers are refused.
CREATE SCHEMA case2;
SET search_path = case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function a() returns trigger language plpgsql as $$ begin insert into l(m) values ('v'); return new; end $$;
create trigger a after update of v on t execute function a();
create function b() returns trigger language plpgsql as $$ begin insert into l(m) values ('id'); return new; end $$;
create trigger b after update of id on t execute function b();
with x as (update t set v=1 where id=1 returning 1) update t set id=9 where id=2 and exists(select 1 from x);
select * from t;
select m from l order by n;
