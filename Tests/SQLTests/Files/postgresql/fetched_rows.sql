-- A locking cursor skips the rows that its transaction has changed, unless the change was undone.
CREATE SCHEMA case1;
--> CREATE SCHEMA
SET search_path = case1;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t select g,g from generate_series(1,65) g;
--> INSERT 0 65
begin;
--> BEGIN
declare c cursor for select id from t where id<8 order by id for update;
--> DECLARE CURSOR
fetch 1 c;
--> [id int4]
--> 1
--> FETCH 1
update t set v=0 where id=2;
--> UPDATE 1
delete from t where id=3;
--> DELETE 1
savepoint s;
--> SAVEPOINT
delete from t where id=4;
--> DELETE 1
rollback to s;
--> ROLLBACK
fetch 1 c;
--> [id int4]
--> 4
--> FETCH 1
update t set id=100 where id=6;
--> UPDATE 1
fetch all c;
--> [id int4]
--> 5
--> 7
--> FETCH 2
commit;
--> COMMIT

-- Only the locked tables of a join count. They need no key.
CREATE SCHEMA case2;
--> CREATE SCHEMA
SET search_path = case2;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table u(id int, v int);
--> CREATE TABLE
insert into u values (1,1),(2,2),(3,3);
--> INSERT 0 3
begin;
--> BEGIN
declare c cursor for select * from t join u using (id) order by id for share of u;
--> DECLARE CURSOR
update t set v=0;
--> UPDATE 3
update u set v=0 where id=2;
--> UPDATE 1
fetch all c;
--> [id int4 | v int4 | v int4]
--> 1 | 10 | 1
--> 3 | 30 | 3
--> FETCH 2
commit;
--> COMMIT

-- A locking loop has fetched ten rows before its first iteration; one if it could commit.
CREATE SCHEMA case3;
--> CREATE SCHEMA
SET search_path = case3;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t select g,g from generate_series(1,65) g;
--> INSERT 0 65
create table l(n serial, m text);
--> CREATE TABLE
begin;
--> BEGIN
do $$ declare r record; k int; cu refcursor; begin for r in select * from t where id<14 order by id for update loop insert into l(m) values (r.id); update t set v=0 where id=r.id+1; end loop; end $$;
--> DO
select m from l order by n;
--> [m text]
--> 1
--> 2
--> 3
--> 4
--> 5
--> 6
--> 7
--> 8
--> 9
--> 10
--> 12
--> 13
rollback;
--> ROLLBACK
do $$ declare r record; k int; cu refcursor; begin for r in select * from t where id<14 order by id for update loop insert into l(m) values (r.id); update t set v=0 where id=r.id+1; end loop; end $$;
--> DO
select m from l order by n;
--> [m text]
--> 1
--> 3
--> 5
--> 7
--> 9
--> 11
--> 13

-- A loop fetches 10 rows, then 50 at a time; one at a time if it could commit.
CREATE SCHEMA case4;
--> CREATE SCHEMA
SET search_path = case4;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t select g,g from generate_series(1,65) g;
--> INSERT 0 65
create table l(n serial, m text);
--> CREATE TABLE
create sequence s;
--> CREATE SEQUENCE
begin;
--> BEGIN
do $$ declare r record; k int; cu refcursor; begin k:=0; for r in select nextval('s') from t loop k:=k+1; if k in (1,10,11,60,61) then insert into l(m) values (k||':'||currval('s')); end if; end loop; end $$;
--> DO
do $$ declare r record; k int; cu refcursor; begin k:=0; for r in execute $q$select nextval('s') from t$q$ loop k:=k+1; if k in (1,10,11,60,61) then insert into l(m) values (k||':'||currval('s')); end if; end loop; end $$;
--> DO
do $$ declare r record; k int; cu refcursor; begin for r in select nextval('s') from t loop exit; end loop; end $$;
--> DO
select nextval('s');
--> [nextval int8]
--> 141
commit;
--> COMMIT
do $$ declare r record; k int; cu refcursor; begin k:=0; for r in select nextval('s') from t loop k:=k+1; if k in (1,10,11,60,61) then insert into l(m) values (k||':'||currval('s')); end if; end loop; end $$;
--> DO
select m from l order by n;
--> [m text]
--> 1:10
--> 10:10
--> 11:60
--> 60:60
--> 61:65
--> 1:75
--> 10:75
--> 11:125
--> 60:125
--> 61:130
--> 1:142
--> 10:151
--> 11:152
--> 60:201
--> 61:202

-- The end of a transaction computes the remaining rows. An error closes the cursor.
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
create function lg(x int) returns int language plpgsql  as $$ declare r record; k int; cu refcursor; begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
do $$ declare r record; k int; cu refcursor; begin for r in select lg(id) x from t order by id loop perform lg(-r.x); commit; end loop; end $$;
--> DO
do $$ declare r record; k int; cu refcursor; begin for r in select lg(id) x from t order by id loop rollback; perform lg(-r.x); end loop; end $$;
--> DO
do $$ declare r record; k int; cu refcursor; begin for r in select * from t order by id for update loop delete from t where id=2; commit; perform lg(r.v); end loop; end $$;
--> DO
do $$ declare r record; k int; cu refcursor; begin for r in select lg(id) from t order by id loop commit; k:=1/0; end loop; end $$;
--> ERROR 22012: division by zero
select count(*) from pg_cursors where name like '<%';
--> [count int8]
--> 0
select m from l order by n;
--> [m text]
--> 1
--> -1
--> 2
--> 3
--> -2
--> -3
--> -3
--> 10
--> 30
--> 1
--> 3

-- WITH TIES computes the first row after the ties.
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
create function lg(x int) returns int language plpgsql  as $$ declare r record; k int; cu refcursor; begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
insert into t values (4,20),(5,30);
--> INSERT 0 2
select lg(v) from t order by v fetch first 2 rows with ties;
--> [lg int4]
--> 10
--> 20
--> 20
select lg(v) from t order by v offset 1 fetch first 1 row with ties;
--> [lg int4]
--> 20
--> 20
select lg(v) from t order by v fetch first 4 rows with ties;
--> [lg int4]
--> 10
--> 20
--> 20
--> 30
--> 30
select lg(v) from t order by v fetch first 0 rows with ties;
--> [lg int4]
select v from t order by v offset 2 fetch first 0 rows with ties;
--> [v int4]
select m from l order by n;
--> [m text]
--> 10
--> 20
--> 20
--> 30
--> 10
--> 20
--> 20
--> 30
--> 10
--> 20
--> 20
--> 30
--> 30

-- UPDATE sees the setting that the trigger of the row before has changed.
CREATE SCHEMA case7;
--> CREATE SCHEMA
SET search_path = case7;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
set app.n='0';
--> SET
create function b() returns trigger language plpgsql as $$ begin perform set_config('app.n',(current_setting('app.n')::int+1)::text,false); if tg_op='DELETE' then return old; end if; return new; end $$;
--> CREATE FUNCTION
create  trigger b before update on t for each row execute function b();
--> CREATE TRIGGER
update t set v=current_setting('app.n')::int;
--> UPDATE 3
select v from t order by v;
--> [v int4]
--> 0
--> 1
--> 2
