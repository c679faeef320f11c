-- A function sees what BEFORE triggers have written.
CREATE SCHEMA case1;
--> CREATE SCHEMA
SET search_path = case1;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
create table l(n serial, m text);
--> CREATE TABLE
create function b() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.id); return new; end $$;
--> CREATE FUNCTION
create trigger b before insert on t for each row execute function b();
--> CREATE TRIGGER
create function f() returns int language plpgsql as
  $$ begin return (select count(*) from l); end $$;
--> CREATE FUNCTION
insert into t select g,f() from generate_series(1,3) g;
--> INSERT 0 3
insert into t values (4,f()),(5,f());
--> INSERT 0 2
select * from t;
--> [id int4 | v int4]
--> 1 | 0
--> 2 | 1
--> 3 | 2
--> 4 | 3
--> 5 | 4
select m from l order by n;
--> [m text]
--> 1
--> 2
--> 3
--> 4
--> 5

-- A trigger sees no calls for later rows.
CREATE SCHEMA case2;
--> CREATE SCHEMA
SET search_path = case2;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
create table l(n serial, m text);
--> CREATE TABLE
create function lg(x int) returns int language plpgsql as
  $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
create function b() returns trigger language plpgsql as
  $$ begin new.v=(select count(*) from l); return new; end $$;
--> CREATE FUNCTION
create trigger b before insert on t for each row execute function b();
--> CREATE TRIGGER
insert into t select lg(g),0 from generate_series(1,3) g;
--> INSERT 0 3
select * from t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 2
--> 3 | 3
select m from l order by n;
--> [m text]
--> 1
--> 2
--> 3

-- Both use one counter.
CREATE SCHEMA case3;
--> CREATE SCHEMA
SET search_path = case3;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table u(id int primary key, v int);
--> CREATE TABLE
insert into u values (1,1),(2,2),(3,3);
--> INSERT 0 3
create function f() returns int language plpgsql as
  $$ declare k int; begin update u set v=v+1 where id=1 returning v into k; return k; end $$;
--> CREATE FUNCTION
create function b() returns trigger language plpgsql as
  $$ begin new.v=f(); return new; end $$;
--> CREATE FUNCTION
create trigger b before insert on t for each row execute function b();
--> CREATE TRIGGER
insert into t select f()+10,0 from generate_series(1,3);
--> INSERT 0 3
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 12 | 3
--> 14 | 5
--> 16 | 7
--> 2 | 20
--> 3 | 30
select * from u;
--> [id int4 | v int4]
--> 1 | 7
--> 2 | 2
--> 3 | 3

-- INSTEAD OF triggers.
CREATE SCHEMA case4;
--> CREATE SCHEMA
SET search_path = case4;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create view w as select id,v+0 v from t;
--> CREATE VIEW
create function b() returns trigger language plpgsql as
  $$ begin insert into t values (new.id,new.v); return new; end $$;
--> CREATE FUNCTION
create trigger b instead of insert on w for each row execute function b();
--> CREATE TRIGGER
create function cnt() returns int language plpgsql as
  $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
insert into w select g,cnt() from generate_series(4,6) g returning cnt();
--> [cnt int4]
--> 120
--> 240
--> 480
--> INSERT 0 3
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
--> 4 | 60
--> 5 | 120
--> 6 | 240

-- RETURNING runs before the next row.
CREATE SCHEMA case5;
--> CREATE SCHEMA
SET search_path = case5;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
create table l(n serial, m text);
--> CREATE TABLE
create function lg(x int) returns int language plpgsql as
  $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
insert into t select g,lg(g) from generate_series(1,3) g returning lg(-id);
--> [lg int4]
--> -1
--> -2
--> -3
--> INSERT 0 3
select * from t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 2
--> 3 | 3
select m from l order by n;
--> [m text]
--> 1
--> -1
--> 2
--> -2
--> 3
--> -3

-- currval in a trigger.
CREATE SCHEMA case6;
--> CREATE SCHEMA
SET search_path = case6;
--> SET
create table t(id serial primary key, v int);
--> CREATE TABLE
create function b() returns trigger language plpgsql as
  $$ begin new.v=currval('t_id_seq'); return new; end $$;
--> CREATE FUNCTION
create trigger b before insert on t for each row execute function b();
--> CREATE TRIGGER
insert into t(v) values (0),(0),(0);
--> INSERT 0 3
insert into t(v) select 0 from generate_series(1,3);
--> INSERT 0 3
select * from t;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> 4 | 4
--> 5 | 5
--> 6 | 6

-- A STABLE function sees no writes of its query.
CREATE SCHEMA case7;
--> CREATE SCHEMA
SET search_path = case7;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function sc(x int) returns int language plpgsql stable as
  $$ begin return (select sum(v) from t); end $$;
--> CREATE FUNCTION
create function w(x int) returns int language plpgsql as
  $$ begin update t set v=v+1; return 1; end $$;
--> CREATE FUNCTION
select w(id),sc(id) from t;
--> [w int4 | sc int4]
--> 1 | 60
--> 1 | 60
--> 1 | 60
select * from t;
--> [id int4 | v int4]
--> 1 | 13
--> 2 | 23
--> 3 | 33

-- SELECT INTO and SQL functions stop at the first row.
CREATE SCHEMA case8;
--> CREATE SCHEMA
SET search_path = case8;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
create function lg(x int) returns int language plpgsql as
  $$ begin insert into l(m) values (x); return x; end $$;
--> CREATE FUNCTION
do $$ declare k int; begin select lg(id) into k from t order by id; end $$;
--> DO
create function q() returns int language sql as 'select lg(id+10) from t order by id';
--> CREATE FUNCTION
select q();
--> [q int4]
--> 11
do $$ declare k int; begin execute 'select lg(id+20) from t order by id' into k; end $$;
--> DO
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]
--> 1
--> 11
--> 21
--> 22
--> 23

-- ROW_COUNT after SELECT INTO.
CREATE SCHEMA case9;
--> CREATE SCHEMA
SET search_path = case9;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create table l(n serial, m text);
--> CREATE TABLE
do $$ declare k int; begin select id into k from t order by id; get diagnostics k=row_count; insert into l(m) values (k); end $$;
--> DO
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
select m from l order by n;
--> [m text]
--> 1

-- SELECT INTO leaves the other rows to other workers.
CREATE SCHEMA case10;
--> CREATE SCHEMA
SET search_path = case10;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create function q() returns int language plpgsql as
  $$ declare k int; begin select id into k from t order by id for update skip locked; return k; end $$;
--> CREATE FUNCTION
begin;
--> BEGIN
select q();
--> [q int4]
--> 1
-- session: b
SET search_path = case10;
--> SET
select q();
--> [q int4]
--> 2
-- session: main
commit;
--> COMMIT
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30

-- Only the returned rows take advisory locks.
CREATE SCHEMA case11;
--> CREATE SCHEMA
SET search_path = case11;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
select pg_try_advisory_lock(778,id) from t order by v desc limit 1;
--> [pg_try_advisory_lock bool]
--> t
-- session: b
SET search_path = case11;
--> SET
select pg_try_advisory_lock(778,1);
--> [pg_try_advisory_lock bool]
--> t
-- session: main
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30

-- currval beside a default that advances the sequence.
create table numbered(id serial primary key, v int);
--> CREATE TABLE
insert into numbered(v) values (1),(2) returning currval('numbered_id_seq'), lastval();
--> [currval int8 | lastval int8]
--> 1 | 1
--> 2 | 2
--> INSERT 0 2
insert into numbered(v) select currval('numbered_id_seq') from generate_series(1,3);
--> INSERT 0 3
select * from numbered;
--> [id int4 | v int4]
--> 1 | 1
--> 2 | 2
--> 3 | 2
--> 4 | 3
--> 5 | 4
