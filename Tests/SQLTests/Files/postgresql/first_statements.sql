-- Utility statements take the snapshot; SET does not.
CREATE SCHEMA case1;
--> CREATE SCHEMA
SET search_path = case1;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table u(id int primary key, v int);
--> CREATE TABLE
insert into u values (1,1),(2,2),(3,3);
--> INSERT 0 3
create procedure p() language plpgsql as $$ begin null; end $$;
--> CREATE PROCEDURE
begin isolation level repeatable read;
--> BEGIN
create view w as select 1;
--> CREATE VIEW
-- session: b
update case1.t set v=v+1;
--> UPDATE 3
-- session: main
select sum(v) from t;
--> [sum int8]
--> 60
commit;
--> COMMIT
begin isolation level repeatable read;
--> BEGIN
do $$ declare r record; k int; cu refcursor; begin null; end $$;
--> DO
-- session: b
update case1.t set v=v+1;
--> UPDATE 3
-- session: main
select sum(v) from t;
--> [sum int8]
--> 63
commit;
--> COMMIT
begin isolation level repeatable read;
--> BEGIN
call p();
--> CALL
-- session: b
update case1.t set v=v+1;
--> UPDATE 3
-- session: main
select sum(v) from t;
--> [sum int8]
--> 66
commit;
--> COMMIT
begin isolation level repeatable read;
--> BEGIN
prepare q as select 1;
--> PREPARE
-- session: b
update case1.t set v=v+1;
--> UPDATE 3
-- session: main
select sum(v) from t;
--> [sum int8]
--> 69
commit;
--> COMMIT
begin isolation level repeatable read;
--> BEGIN
deallocate q;
--> DEALLOCATE
-- session: b
update case1.t set v=v+1;
--> UPDATE 3
-- session: main
select sum(v) from t;
--> [sum int8]
--> 72
commit;
--> COMMIT
begin isolation level repeatable read;
--> BEGIN
copy u from stdin;
\.
--> COPY 0
-- session: b
update case1.t set v=v+1;
--> UPDATE 3
-- session: main
select sum(v) from t;
--> [sum int8]
--> 75
commit;
--> COMMIT
begin isolation level repeatable read;
--> BEGIN
set local work_mem='8MB';
--> SET
-- session: b
update case1.t set v=v+1;
--> UPDATE 3
-- session: main
select sum(v) from t;
--> [sum int8]
--> 81
commit;
--> COMMIT
begin;
--> BEGIN
prepare q as select 1;
--> PREPARE
set transaction isolation level serializable;
--> ERROR 25001: SET TRANSACTION ISOLATION LEVEL must be called before any query
rollback;
--> ROLLBACK

-- The parts beside SKIP LOCKED share a snapshot.
CREATE SCHEMA case2;
--> CREATE SCHEMA
SET search_path = case2;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table u(id int primary key, v int);
--> CREATE TABLE
insert into u values (1,1),(2,2),(3,3);
--> INSERT 0 3
-- session: b
select pg_advisory_lock(7);
--> [pg_advisory_lock void]
--> ""
-- session: main
with a as (select id from t for update skip locked), w as (select pg_advisory_xact_lock(7+0*count(*))::text x from a) delete from u where exists (select from w where x='');
--> waits
-- session: b
insert into case2.u values (4,4);
--> INSERT 0 1
select pg_advisory_unlock(7);
--> [pg_advisory_unlock bool]
--> t
-- session: main
\answer
--> DELETE 3
select * from u;
--> [id int4 | v int4]
--> 4 | 4
SELECT pg_sleep(0)::text AS slept, pg_advisory_xact_lock(8)::varchar(3) AS locked;
--> [slept text | locked varchar(3)]
--> "" | ""
