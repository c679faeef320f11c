-- A statement may read the table that it changes.
create table t (id int primary key, v int);
--> CREATE TABLE
insert into t values (1, 5), (2, 6), (3, 7);
--> INSERT 0 3
update t set v = (select max(v) from t) where id = 1;
--> UPDATE 1
delete from t where id in (select id from t where v = 6);
--> DELETE 1
select id, v from t order by id;
--> [id int4 | v int4]
--> 1 | 7
--> 3 | 7
drop table t;
--> DROP TABLE

-- Rows of arrays are inserted, and updated where they are there.
create table labels (id int primary key, label text);
--> CREATE TABLE
insert into labels select * from unnest(array[1,2], array['a','b']);
--> INSERT 0 2
insert into labels select * from unnest(array[2,3], array['B','c']) on conflict (id) do update set label =
  excluded.label;
--> INSERT 0 2
select * from labels order by id;
--> [id int4 | label text]
--> 1 | a
--> 2 | B
--> 3 | c

-- A tree refers to itself.
create table tree (id int primary key, up int references tree on delete cascade);
--> CREATE TABLE
insert into tree values (1, 2), (2, null), (3, 1), (4, 3), (5, null);
--> INSERT 0 5
insert into tree values (6, 7);
--> ERROR 23503: insert or update on table "tree" violates foreign key constraint "tree_up_fkey"
delete from tree where id = 2;
--> DELETE 1
select id from tree;
--> [id int4]
--> 5

-- An integer refers to an equal numeric.
create table n (id numeric unique);
--> CREATE TABLE
insert into n values (1.0), (2);
--> INSERT 0 2
create table c (a int references n (id) on delete cascade);
--> CREATE TABLE
insert into c values (1), (2);
--> INSERT 0 2
insert into c values (3);
--> ERROR 23503: insert or update on table "c" violates foreign key constraint "c_a_fkey"
delete from n where id = 1;
--> DELETE 1
select a from c;
--> [a int4]
--> 2
drop table c;
--> DROP TABLE

-- Actions change the rows that refer.
create table p (id int primary key);
--> CREATE TABLE
insert into p values (1), (2), (3);
--> INSERT 0 3
create table c (id int primary key, a int default 3 references p on delete cascade on update cascade);
--> CREATE TABLE
insert into c values (1, 1), (2, 2);
--> INSERT 0 2
delete from p where id = 1;
--> DELETE 1
update p set id = 9 where id = 2;
--> UPDATE 1
select * from c order by id;
--> [id int4 | a int4]
--> 2 | 9
drop table c, p;
--> DROP TABLE
create table p (id int primary key);
--> CREATE TABLE
insert into p values (1), (2), (3);
--> INSERT 0 3
create table c (id int primary key, a int default 3 references p on delete set null on update set null);
--> CREATE TABLE
insert into c values (1, 1), (2, 2);
--> INSERT 0 2
delete from p where id = 1;
--> DELETE 1
update p set id = 9 where id = 2;
--> UPDATE 1
select * from c order by id;
--> [id int4 | a int4]
--> 1 | NULL
--> 2 | NULL
drop table c, p;
--> DROP TABLE
create table p (id int primary key);
--> CREATE TABLE
insert into p values (1), (2), (3);
--> INSERT 0 3
create table c (id int primary key, a int default 3 references p on delete set default on update set default);
--> CREATE TABLE
insert into c values (1, 1), (2, 2);
--> INSERT 0 2
delete from p where id = 1;
--> DELETE 1
update p set id = 9 where id = 2;
--> UPDATE 1
select * from c order by id;
--> [id int4 | a int4]
--> 1 | 3
--> 2 | 3
drop table c, p;
--> DROP TABLE

-- A statement writes rows of two shards, whole or not at all.
create table t (id bigint primary key, name text not null);
--> CREATE TABLE
insert into t select g, 'name ' || g from generate_series(1, 10) g;
--> INSERT 0 10
insert into t select id + 100, name from t;
--> INSERT 0 10
select count(*) from t;
--> [count int8]
--> 20
insert into t select id + 200, name from t where id < 3 union all select 1, 'x';
--> ERROR 23505: duplicate key value violates unique constraint "t_pkey"
select count(*) from t;
--> [count int8]
--> 20
begin;
--> BEGIN
delete from t where id > 100;
--> DELETE 10
commit;
--> COMMIT
begin;
--> BEGIN
delete from t;
--> DELETE 10
rollback;
--> ROLLBACK
select count(*) from t;
--> [count int8]
--> 10
delete from t;
--> DELETE 10
select count(*) from t;
--> [count int8]
--> 0
