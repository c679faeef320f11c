-- Numerics of different scale join, and compare, by value.
create table a (id int, n numeric);
--> CREATE TABLE
create table b (id int, n numeric(10,2));
--> CREATE TABLE
insert into a values (1, 10), (2, 1.5), (3, null), (4, -0.50);
--> INSERT 0 4
insert into b values (1, 10), (2, 1.5), (3, null), (4, -0.5);
--> INSERT 0 4
select a.id, b.n from a join b on a.n = b.n order by 1;
--> [id int4 | n numeric(10,2)]
--> 1 | 10.00
--> 2 | 1.50
--> 4 | -0.50
select a.id from a join b on a.n = b.n + 0.5 - 0.50 order by 1;
--> [id int4]
--> 1
--> 2
--> 4
select id from a where n in (select n from b) order by 1;
--> [id int4]
--> 1
--> 2
--> 4
select count(distinct n) from (select n from a union all select n from b) x;
--> [count int8]
--> 3

-- Negative numerics are literals.
select -1.5;
--> [?column? numeric]
--> -1.5
select -0.0;
--> [?column? numeric]
--> 0.0
select 1.1 - -1.1;
--> [?column? numeric]
--> 2.2
select abs(-5.50);
--> [abs numeric]
--> 5.50
select -1e3;
--> [?column? numeric]
--> -1000
select 3 in (-1.5, 3.0);
--> [?column? bool]
--> t

-- lag and lead meet their default in a common type.
select lag(n, 1, 0) over (order by n), lead(i, 1, 0.5) over (order by n) from (values (1.5, 1), (2, 2)) t (n, i);
--> [lag numeric | lead numeric]
--> 0 | 2
--> 1.5 | 0.5

-- Literals may name a time zone.
select timestamptz '2020-06-01 10:00 Europe/Berlin';
--> [timestamptz timestamptz]
--> 2020-06-01 10:00:00+02
select timestamptz '2020-06-01 10:00 Mars/Base';
--> ERROR 22023: time zone "mars/base" not recognized

-- Statements that differ in literals give each its own rows.
create table t (id bigint primary key, n numeric(6,2), f float4, c varchar(3), d date);
--> CREATE TABLE
insert into t values (1, 1.005, 0.1, 'abc', '2024-02-29');
--> INSERT 0 1
insert into t values (-2, 7, 1, 'd', 'infinity');
--> INSERT 0 1
select * from t order by id;
--> [id int8 | n numeric(6,2) | f float4 | c varchar(3) | d date]
--> -2 | 7.00 | 1 | d | infinity
--> 1 | 1.01 | 0.1 | abc | 2024-02-29
select id from t where c = 'abc';
--> [id int8]
--> 1
select id from t where c = 'd';
--> [id int8]
--> -2
select id from t where n = 1.005;
--> [id int8]
select id from t where n = 1.01;
--> [id int8]
--> 1
select id from t where f = 0.1;
--> [id int8]
select id from t where f = 1;
--> [id int8]
--> -2
drop table t;
--> DROP TABLE

-- A shared plan ends with its table.
create table t (a int);
--> CREATE TABLE
insert into t values (1);
--> INSERT 0 1
drop table t;
--> DROP TABLE
create table t (a text);
--> CREATE TABLE
insert into t values (2);
--> INSERT 0 1
select a from t;
--> [a text]
--> 2
select a from t where a = '2';
--> [a text]
--> 2
