-- A column of a domain can refer to its base type.
CREATE SCHEMA case1;
--> CREATE SCHEMA
SET search_path = case1;
--> SET
create table t(id int primary key, v int);
--> CREATE TABLE
insert into t values (1,10),(2,20),(3,30);
--> INSERT 0 3
create domain d as int check(value<5);
--> CREATE DOMAIN
create table c(id int primary key,p d references t on update cascade on delete cascade);
--> CREATE TABLE
insert into c values (1,1),(2,2);
--> INSERT 0 2
insert into c values (3,4);
--> ERROR 23503: insert or update on table "c" violates foreign key constraint "c_p_fkey"
update t set id=9 where id=1;
--> ERROR 23514: value for domain d violates check constraint "d_check"
update t set id=9 where id=3;
--> UPDATE 1
update t set id=4 where id=1;
--> UPDATE 1
delete from t where id in (2,9);
--> DELETE 2
select * from t;
--> [id int4 | v int4]
--> 4 | 10
select * from c;
--> [id int4 | p int4]
--> 1 | 4

-- A later overload does not replace the built-in function of an index or a check.
CREATE SCHEMA case2;
--> CREATE SCHEMA
SET search_path = case2;
--> SET
-- unpartitioned: the unique index is on an expression
create table t(a varchar);
--> CREATE TABLE
insert into t values ('a'),('b');
--> INSERT 0 2
create unique index on t(lower(a));
--> CREATE INDEX
alter table t add constraint no_a check (lower(a)<>'a') not valid;
--> ALTER TABLE
create function lower(varchar) returns text immutable language plpgsql as $$ begin return 'x'; end $$;
--> CREATE FUNCTION
alter table t validate constraint no_a;
--> ERROR 23514: check constraint "no_a" of relation "t" is violated by some row
alter table t drop constraint no_a;
--> ALTER TABLE
alter table t alter a type varchar(5) using a||'';
--> ALTER TABLE
alter table t rename a to b;
--> ALTER TABLE
insert into t values ('B');
--> ERROR 23505: duplicate key value violates unique constraint "t_lower_idx"
insert into t values ('c');
--> INSERT 0 1
select * from t;
--> [b varchar(5)]
--> a
--> b
--> c
