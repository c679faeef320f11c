-- A VOLATILE function sees the changes between two fetches.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function cnt() returns int language plpgsql as $$ begin return (select sum(v) from t); end $$;
begin;
declare c cursor for select id, cnt() from t order by id;
fetch 1 c;
update t set v=0;
fetch 1 c;
commit;
select * from t;

-- No call is made for rows that are never fetched.
CREATE SCHEMA case2;
SET search_path = case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
begin;
declare c cursor for select lg(id) from t order by id;
fetch 1 c;
close c;
commit;
select * from t;
select m from l order by n;

-- ROLLBACK TO undoes the calls of FETCH.
CREATE SCHEMA case3;
SET search_path = case3;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
begin;
declare c cursor for select lg(id) from t order by id;
savepoint s;
fetch 2 c;
rollback to s;
fetch all c;
commit;
select * from t;
select m from l order by n;

-- nextval does not run ahead.
CREATE SCHEMA case4;
SET search_path = case4;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create sequence s;
begin;
declare c cursor for select nextval('s') from t;
fetch 1 c;
select nextval('s');
commit;
select * from t;

-- OPEN works like DECLARE.
CREATE SCHEMA case5;
SET search_path = case5;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function cnt() returns int language plpgsql as $$ begin return (select sum(v) from t); end $$;
do $$ declare r record; cu refcursor; begin open cu for select id,cnt() c from t order by id; loop fetch cu into r; exit when not found; insert into l(m) values (r.c); update t set v=0 where id=r.id; end loop; end $$;
select * from t;
select m from l order by n;

-- So does a loop over a bound cursor.
CREATE SCHEMA case6;
SET search_path = case6;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
do $$ declare c cursor for select lg(id) x from t order by id; begin for r in c loop perform lg(-r.x); exit when r.x=2; end loop; end $$;
select * from t;
select m from l order by n;

-- COMMIT makes the remaining calls of a cursor WITH HOLD.
CREATE SCHEMA case7;
SET search_path = case7;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
begin;
declare c no scroll cursor with hold for select lg(id) from t order by id;
fetch 1 c;
select m from l order by n;
commit;
fetch all c;
close c;
select * from t;
select m from l order by n;

-- An error in the remaining rows fails COMMIT.
CREATE SCHEMA case8;
SET search_path = case8;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
begin;
declare c cursor with hold for select 1/(5000-g) from generate_series(1,5000) g;
delete from t;
commit;
select * from t;

-- A cursor cannot go on after an error.
CREATE SCHEMA case9;
SET search_path = case9;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function f(x int) returns int language plpgsql as $$ begin return 10/(2-x); end $$;
begin;
declare c cursor for select f(id) from t order by id;
fetch 1 c;
savepoint s;
fetch 1 c;
rollback to s;
fetch 1 c;
rollback;
select * from t;

-- A harmless function works beside FOR UPDATE and a STABLE function.
CREATE SCHEMA case10;
SET search_path = case10;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
create function f(x int) returns int language plpgsql as $$ begin return x+1; end $$;
begin;
declare c cursor for select f(id),sc(id) from t order by id for update;
fetch 1 c;
update t set v=0 where id=1;
fetch all c;
commit;
select * from t;

-- A STABLE function does not see its cursor's writes.
CREATE SCHEMA case11;
SET search_path = case11;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
create function w(x int) returns int language plpgsql as $$ begin update t set v=v+1; return 1; end $$;
declare c no scroll cursor with hold for select w(id),sc(id) from t;
fetch all c;
close c;
select * from t;
