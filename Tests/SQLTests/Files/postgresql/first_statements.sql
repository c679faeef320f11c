-- Utility statements take the snapshot; SET does not.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int primary key, v int);
insert into u values (1,1),(2,2),(3,3);
create procedure p() language plpgsql as $$ begin null; end $$;
begin isolation level repeatable read;
create view w as select 1;
-- session: b
update case1.t set v=v+1;
-- session: main
select sum(v) from t;
commit;
begin isolation level repeatable read;
do $$ declare r record; k int; cu refcursor; begin null; end $$;
-- session: b
update case1.t set v=v+1;
-- session: main
select sum(v) from t;
commit;
begin isolation level repeatable read;
call p();
-- session: b
update case1.t set v=v+1;
-- session: main
select sum(v) from t;
commit;
begin isolation level repeatable read;
prepare q as select 1;
-- session: b
update case1.t set v=v+1;
-- session: main
select sum(v) from t;
commit;
begin isolation level repeatable read;
deallocate q;
-- session: b
update case1.t set v=v+1;
-- session: main
select sum(v) from t;
commit;
begin isolation level repeatable read;
copy u from stdin;
\.
-- session: b
update case1.t set v=v+1;
-- session: main
select sum(v) from t;
commit;
begin isolation level repeatable read;
set local work_mem='8MB';
-- session: b
update case1.t set v=v+1;
-- session: main
select sum(v) from t;
commit;
begin;
prepare q as select 1;
set transaction isolation level serializable;
rollback;

-- The parts beside SKIP LOCKED share a snapshot.
CREATE SCHEMA case2;
SET search_path = case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int primary key, v int);
insert into u values (1,1),(2,2),(3,3);
-- session: b
select pg_advisory_lock(7);
-- session: main
with a as (select id from t for update skip locked), w as (select pg_advisory_xact_lock(7+0*count(*))::text x from a) delete from u where exists (select from w where x='');
-- session: b
insert into case2.u values (4,4);
select pg_advisory_unlock(7);
-- session: main
\answer
select * from u;
