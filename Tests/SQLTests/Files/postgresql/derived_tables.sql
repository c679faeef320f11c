-- A table is made from a query.
create table t (a int, b varchar(5));
--> CREATE TABLE
insert into t values (1, 'x'), (2, 'y');
--> INSERT 0 2
create table u (n) as select a + 1, b from t;
--> SELECT 2
select n, b from u order by n;
--> [n int4 | b varchar(5)]
--> 2 | x
--> 3 | y
select a into v from t where a > 1;
--> SELECT 1
create table w as select 1 / (a - 1) from t;
--> ERROR 22012: division by zero
select * from w;
--> ERROR 42P01: relation "w" does not exist
drop table t, u, v;
--> DROP TABLE

-- A table takes columns, checks, keys and indexes from another.
create table t (id int primary key, a text default 'x' check (a <> ''), n int);
--> CREATE TABLE
create index on t (n) where a is not null;
--> CREATE INDEX
comment on column t.a is 'a letter';
--> COMMENT
create table u (first int, like t including all);
--> CREATE TABLE
create table bare (like t);
--> CREATE TABLE
select attname, col_description(attrelid, attnum) from pg_attribute where attrelid = 'u'::regclass and attnum > 0
  order by attnum;
--> [attname name | col_description text]
--> first | NULL
--> id | NULL
--> a | a letter
--> n | NULL
select indexname from pg_indexes where tablename = 'u' order by 1;
--> [indexname name]
--> u_n_idx
--> u_pkey
insert into u (id, a) values (1, '');
--> ERROR 23514: new row for relation "u" violates check constraint "t_a_check"
insert into bare (id, a) values (1, ''), (1, '');
--> INSERT 0 2
drop table t, u, bare;
--> DROP TABLE

-- ON COMMIT empties or drops a temporary table.
create temp table t (a int) on commit delete rows;
--> CREATE TABLE
begin;
--> BEGIN
insert into t values (1);
--> INSERT 0 1
select a from t;
--> [a int4]
--> 1
commit;
--> COMMIT
select a from t;
--> [a int4]
begin;
--> BEGIN
create temp table u (a int) on commit drop;
--> CREATE TABLE
insert into u values (1);
--> INSERT 0 1
commit;
--> COMMIT
select * from u;
--> ERROR 42P01: relation "u" does not exist
