-- A VOLATILE function sees the changes between two fetches.
CREATE SCHEMA case1;
--> CREATE SCHEMA
SET search_path = case1;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function cnt() returns int language plpgsql as $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
declare c cursor for select id, cnt() from t order by id;
--> DECLARE CURSOR
fetch 1 c;
--> [id int4 | cnt int4]
--> 1 | 60
--> FETCH 1
update t set v=0;
--> UPDATE 3
fetch 1 c;
--> [id int4 | cnt int4]
--> 2 | 0
--> FETCH 1
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 0
--> 2 | 0
--> 3 | 0

-- No call is made for rows that are never fetched.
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
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
declare c cursor for select lg(id) from t order by id;
--> DECLARE CURSOR
fetch 1 c;
--> [lg int4]
--> 1
--> FETCH 1
close c;
--> CLOSE CURSOR
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]
--> 1

-- ROLLBACK TO undoes the calls of FETCH.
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
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
declare c cursor for select lg(id) from t order by id;
--> DECLARE CURSOR
savepoint s;
--> SAVEPOINT
fetch 2 c;
--> [lg int4]
--> 1
--> 2
--> FETCH 2
rollback to s;
--> ROLLBACK
fetch all c;
--> [lg int4]
--> 3
--> FETCH 1
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]
--> 3

-- nextval does not run ahead.
CREATE SCHEMA case4;
--> CREATE SCHEMA
SET search_path = case4;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create sequence s;
--> CREATE SEQUENCE
begin;
--> BEGIN
declare c cursor for select nextval('s') from t;
--> DECLARE CURSOR
fetch 1 c;
--> [nextval int8]
--> 1
--> FETCH 1
select nextval('s');
--> [nextval int8]
--> 2
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30

-- OPEN works like DECLARE.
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
create function cnt() returns int language plpgsql as $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
do $$ declare r record; cu refcursor; begin open cu for select id,cnt() c from t order by id; loop fetch cu into r; exit when not found; insert into l(m) values (r.c); update t set v=0 where id=r.id; end loop; end $$;
--> DO
select * from t;
--> [id int4 | v int4]
--> 1 | 0
--> 2 | 0
--> 3 | 0
select m from l order by n;
--> [m text]
--> 60
--> 50
--> 30

-- So does a loop over a bound cursor.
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
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
do $$ declare c cursor for select lg(id) x from t order by id; begin for r in c loop perform lg(-r.x); exit when r.x=2; end loop; end $$;
--> DO
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]
--> 1
--> -1
--> 2
--> -2

-- COMMIT makes the remaining calls of a cursor WITH HOLD.
CREATE SCHEMA case7;
--> CREATE SCHEMA
SET search_path = case7;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function lg(x int) returns int language plpgsql as $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
declare c no scroll cursor with hold for select lg(id) from t order by id;
--> DECLARE CURSOR
fetch 1 c;
--> [lg int4]
--> 1
--> FETCH 1
select m from l order by n;
--> [m text]
--> 1
commit;
--> COMMIT
fetch all c;
--> [lg int4]
--> 2
--> 3
--> FETCH 2
close c;
--> CLOSE CURSOR
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]
--> 1
--> 2
--> 3

-- An error in the remaining rows fails COMMIT.
CREATE SCHEMA case8;
--> CREATE SCHEMA
SET search_path = case8;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
begin;
--> BEGIN
declare c cursor with hold for select 1/(5000-g) from generate_series(1,5000) g;
--> DECLARE CURSOR
delete from t;
--> DELETE 3
commit;
--> ERROR 22012: division by zero
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30

-- A cursor cannot go on after an error.
CREATE SCHEMA case9;
--> CREATE SCHEMA
SET search_path = case9;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function f(x int) returns int language plpgsql as $$ begin return 10/(2-x); end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
declare c cursor for select f(id) from t order by id;
--> DECLARE CURSOR
fetch 1 c;
--> [f int4]
--> 10
--> FETCH 1
savepoint s;
--> SAVEPOINT
fetch 1 c;
--> ERROR 22012: division by zero
rollback to s;
--> ROLLBACK
fetch 1 c;
--> ERROR 55000: portal "c" cannot be run
rollback;
--> ROLLBACK
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30

-- A harmless function works beside FOR UPDATE and a STABLE function.
CREATE SCHEMA case10;
--> CREATE SCHEMA
SET search_path = case10;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
create function f(x int) returns int language plpgsql as $$ begin return x+1; end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
declare c cursor for select f(id),sc(id) from t order by id for update;
--> DECLARE CURSOR
fetch 1 c;
--> [f int4 | sc int4]
--> 2 | 60
--> FETCH 1
update t set v=0 where id=1;
--> UPDATE 1
fetch all c;
--> [f int4 | sc int4]
--> 3 | 60
--> 4 | 60
--> FETCH 2
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 0
--> 2 | 20
--> 3 | 30

-- A STABLE function does not see its cursor's writes.
CREATE SCHEMA case11;
--> CREATE SCHEMA
SET search_path = case11;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function sc(x int) returns int language plpgsql stable as $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
create function w(x int) returns int language plpgsql as $$ begin update t set v=v+1; return 1; end $$;
--> CREATE FUNCTION
declare c no scroll cursor with hold for select w(id),sc(id) from t;
--> DECLARE CURSOR
fetch all c;
--> [w int4 | sc int4]
--> 1 | 60
--> 1 | 60
--> 1 | 60
--> FETCH 3
close c;
--> CLOSE CURSOR
select * from t;
--> [id int4 | v int4]
--> 1 | 13
--> 2 | 23
--> 3 | 33
