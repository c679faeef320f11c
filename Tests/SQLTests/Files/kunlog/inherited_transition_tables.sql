-- A transition table would lack the rows of child tables, so the UPDATE is refused.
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
create table k(x int) inherits (t);
--> CREATE TABLE
insert into k values (8,8,8);
--> INSERT 0 1
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) select sum(v) from nn; return new; end $$;
--> CREATE FUNCTION
create trigger a after update on t referencing new table nn execute function a();
--> CREATE TRIGGER
update t set v=v+1;
--> ERROR 0A000: rows of child tables in the transition tables of trigger "a" are not supported
select * from t;
--> [id int4 | v int4]
--> 1 | 10
--> 2 | 20
--> 3 | 30
--> 8 | 8
select m from l order by n;
--> [m text]
select * from k;
--> [id int4 | v int4 | x int4]
--> 8 | 8 | 8
