-- A locking cursor skips the rows that its transaction has changed, unless the change was undone.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t select g,g from generate_series(1,65) g;
begin;
declare c scroll cursor for select * from t for update;
rollback;
begin;
declare c cursor for select id from t where id<8 order by id for update;
fetch 1 c;
update t set v=0 where id=2;
delete from t where id=3;
savepoint s;
delete from t where id=4;
rollback to s;
fetch 1 c;
update t set id=100 where id=6;
fetch all c;
commit;

-- Only the locked tables of a join count. They need no key.
CREATE SCHEMA case2;
SET search_path = case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int, v int);
insert into u values (1,1),(2,2),(3,3);
begin;
declare c cursor for select * from t join u using (id) order by id for share of u;
update t set v=0;
update u set v=0 where id=2;
fetch all c;
commit;

-- A locking loop has fetched ten rows before its first iteration; one if it could commit.
CREATE SCHEMA case3;
SET search_path = case3;
create table t(id int primary key, v int);
insert into t select g,g from generate_series(1,65) g;
create table l(n serial, m text);
begin;
do $$ declare r record; k int; cu refcursor; begin for r in select * from t where id<14 order by id for update loop insert into l(m) values (r.id); update t set v=0 where id=r.id+1; end loop; end $$;
select m from l order by n;
rollback;
do $$ declare r record; k int; cu refcursor; begin for r in select * from t where id<14 order by id for update loop insert into l(m) values (r.id); update t set v=0 where id=r.id+1; end loop; end $$;
select m from l order by n;

-- A loop fetches 10 rows, then 50 at a time; one at a time if it could commit.
CREATE SCHEMA case4;
SET search_path = case4;
create table t(id int primary key, v int);
insert into t select g,g from generate_series(1,65) g;
create table l(n serial, m text);
create sequence s;
begin;
do $$ declare r record; k int; cu refcursor; begin k:=0; for r in select nextval('s') from t loop k:=k+1; if k in (1,10,11,60,61) then insert into l(m) values (k||':'||currval('s')); end if; end loop; end $$;
do $$ declare r record; k int; cu refcursor; begin k:=0; for r in execute $q$select nextval('s') from t$q$ loop k:=k+1; if k in (1,10,11,60,61) then insert into l(m) values (k||':'||currval('s')); end if; end loop; end $$;
do $$ declare r record; k int; cu refcursor; begin for r in select nextval('s') from t loop exit; end loop; end $$;
select nextval('s');
commit;
do $$ declare r record; k int; cu refcursor; begin k:=0; for r in select nextval('s') from t loop k:=k+1; if k in (1,10,11,60,61) then insert into l(m) values (k||':'||currval('s')); end if; end loop; end $$;
select m from l order by n;

-- The end of a transaction computes the remaining rows. An error closes the cursor.
CREATE SCHEMA case5;
SET search_path = case5;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql  as $$ declare r record; k int; cu refcursor; begin insert into l(m) values (x); return x; end $$;
do $$ declare r record; k int; cu refcursor; begin for r in select lg(id) x from t order by id loop perform lg(-r.x); commit; end loop; end $$;
do $$ declare r record; k int; cu refcursor; begin for r in select lg(id) x from t order by id loop rollback; perform lg(-r.x); end loop; end $$;
do $$ declare r record; k int; cu refcursor; begin for r in select * from t order by id for update loop delete from t where id=2; commit; perform lg(r.v); end loop; end $$;
do $$ declare r record; k int; cu refcursor; begin for r in select lg(id) from t order by id loop commit; k:=1/0; end loop; end $$;
select count(*) from pg_cursors where name like '<%';
select m from l order by n;

-- WITH TIES computes the first row after the ties.
CREATE SCHEMA case6;
SET search_path = case6;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql  as $$ declare r record; k int; cu refcursor; begin insert into l(m) values (x); return x; end $$;
insert into t values (4,20),(5,30);
select lg(v) from t order by v fetch first 2 rows with ties;
select lg(v) from t order by v offset 1 fetch first 1 row with ties;
select lg(v) from t order by v fetch first 4 rows with ties;
select lg(v) from t order by v fetch first 0 rows with ties;
select v from t order by v offset 2 fetch first 0 rows with ties;
select m from l order by n;

-- UPDATE sees the setting that the trigger of the row before has changed.
CREATE SCHEMA case7;
SET search_path = case7;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
set app.n='0';
create function b() returns trigger language plpgsql as $$ begin perform set_config('app.n',(current_setting('app.n')::int+1)::text,false); if tg_op='DELETE' then return old; end if; return new; end $$;
create  trigger b before update on t for each row execute function b();
update t set v=current_setting('app.n')::int;
select v from t order by v;
