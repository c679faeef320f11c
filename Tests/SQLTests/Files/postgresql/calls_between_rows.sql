-- A function sees what BEFORE triggers have written.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
create table l(n serial, m text);
create function b() returns trigger language plpgsql as
  $$ begin insert into l(m) values (new.id); return new; end $$;
create trigger b before insert on t for each row execute function b();
create function f() returns int language plpgsql as
  $$ begin return (select count(*) from l); end $$;
insert into t select g,f() from generate_series(1,3) g;
insert into t values (4,f()),(5,f());
select * from t;
select m from l order by n;

-- A trigger sees no calls for later rows.
CREATE SCHEMA case2;
SET search_path = case2;
create table t(id int primary key, v int);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as
  $$ begin insert into l(m) values (x); return x; end $$;
create function b() returns trigger language plpgsql as
  $$ begin new.v=(select count(*) from l); return new; end $$;
create trigger b before insert on t for each row execute function b();
insert into t select lg(g),0 from generate_series(1,3) g;
select * from t;
select m from l order by n;

-- Both use one counter.
CREATE SCHEMA case3;
SET search_path = case3;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int primary key, v int);
insert into u values (1,1),(2,2),(3,3);
create function f() returns int language plpgsql as
  $$ declare k int; begin update u set v=v+1 where id=1 returning v into k; return k; end $$;
create function b() returns trigger language plpgsql as
  $$ begin new.v=f(); return new; end $$;
create trigger b before insert on t for each row execute function b();
insert into t select f()+10,0 from generate_series(1,3);
select * from t;
select * from u;

-- INSTEAD OF triggers.
CREATE SCHEMA case4;
SET search_path = case4;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create view w as select id,v+0 v from t;
create function b() returns trigger language plpgsql as
  $$ begin insert into t values (new.id,new.v); return new; end $$;
create trigger b instead of insert on w for each row execute function b();
create function cnt() returns int language plpgsql as
  $$ begin return (select sum(v) from t); end $$;
insert into w select g,cnt() from generate_series(4,6) g returning cnt();
select * from t;

-- RETURNING runs before the next row.
CREATE SCHEMA case5;
SET search_path = case5;
create table t(id int primary key, v int);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as
  $$ begin insert into l(m) values (x); return x; end $$;
insert into t select g,lg(g) from generate_series(1,3) g returning lg(-id);
select * from t;
select m from l order by n;

-- currval in a trigger.
CREATE SCHEMA case6;
SET search_path = case6;
create table t(id serial primary key, v int);
create function b() returns trigger language plpgsql as
  $$ begin new.v=currval('t_id_seq'); return new; end $$;
create trigger b before insert on t for each row execute function b();
insert into t(v) values (0),(0),(0);
insert into t(v) select 0 from generate_series(1,3);
select * from t;

-- A STABLE function sees no writes of its query.
CREATE SCHEMA case7;
SET search_path = case7;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function sc(x int) returns int language plpgsql stable as
  $$ begin return (select sum(v) from t); end $$;
create function w(x int) returns int language plpgsql as
  $$ begin update t set v=v+1; return 1; end $$;
-- unwrapped: in a cursor, the STABLE function sees the writes
select w(id),sc(id) from t;
select * from t;

-- SELECT INTO and SQL functions stop at the first row.
CREATE SCHEMA case8;
SET search_path = case8;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function lg(x int) returns int language plpgsql as
  $$ begin insert into l(m) values (x); return x; end $$;
do $$ declare k int; begin select lg(id) into k from t order by id; end $$;
create function q() returns int language sql as 'select lg(id+10) from t order by id';
select q();
do $$ declare k int; begin execute 'select lg(id+20) from t order by id' into k; end $$;
select * from t;
select m from l order by n;

-- ROW_COUNT after SELECT INTO.
CREATE SCHEMA case9;
SET search_path = case9;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
do $$ declare k int; begin select id into k from t order by id; get diagnostics k=row_count; insert into l(m) values (k); end $$;
select * from t;
select m from l order by n;

-- SELECT INTO leaves the other rows to other workers.
CREATE SCHEMA case10;
SET search_path = case10;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function q() returns int language plpgsql as
  $$ declare k int; begin select id into k from t order by id for update skip locked; return k; end $$;
begin;
select q();
-- session: b
SET search_path = case10;
select q();
-- session: main
commit;
select * from t;

-- Only the returned rows take advisory locks.
CREATE SCHEMA case11;
SET search_path = case11;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
select pg_try_advisory_lock(778,id) from t order by v desc limit 1;
-- session: b
SET search_path = case11;
select pg_try_advisory_lock(778,1);
-- session: main
select * from t;

-- currval beside a default that advances the sequence.
create table numbered(id serial primary key, v int);
insert into numbered(v) values (1),(2) returning currval('numbered_id_seq'), lastval();
insert into numbered(v) select currval('numbered_id_seq') from generate_series(1,3);
select * from numbered;
