-- A locking cursor computes its rows at DECLARE, so calls that could tell are refused.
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
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
create function cnt() returns int language plpgsql as $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
declare c cursor for select lg(id) from t order by id for update;
--> ERROR 0A000: a cursor with a locking clause or a STABLE function does not support a volatile function that changes a table or a seque
rollback;
--> ROLLBACK
begin;
--> BEGIN
declare c cursor for select id,cnt() from t order by id for update;
--> DECLARE CURSOR
fetch 1 c;
--> [id int4 | cnt int4]
--> 1 | 60
--> FETCH 1
update t set v=0 where id=1;
--> UPDATE 1
fetch 1 c;
--> ERROR 0A000: a cursor with a locking clause or a STABLE function does not support a volatile function that reads a table which has ch
rollback;
--> ROLLBACK
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]

-- Updates in WITH that fire different statement triggers are refused.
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
create function a() returns trigger language plpgsql as $$ begin insert into l(m) values ('v'); return new; end $$;
--> CREATE FUNCTION
create trigger a after update of v on t execute function a();
--> CREATE TRIGGER
create function b() returns trigger language plpgsql as $$ begin insert into l(m) values ('id'); return new; end $$;
--> CREATE FUNCTION
create trigger b after update of id on t execute function b();
--> CREATE TRIGGER
with x as (update t set v=1 where id=1 returning 1) update t set id=9 where id=2 and exists(select 1 from x);
--> ERROR 0A000: updates of "t" in one statement that fire different statement triggers are not supported
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]
