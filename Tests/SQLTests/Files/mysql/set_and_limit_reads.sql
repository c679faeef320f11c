-- SET sees the latest committed rows, and SELECT INTO sees the snapshot.
CREATE DATABASE case1;
--> OK, 1 affected
USE case1;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
create table u(id int primary key, v int);
--> OK
insert into u values (1,1),(2,2),(3,3);
--> OK, 3 affected
begin;
--> OK
select * from u;
--> [id int | v int]
--> 1 | 1
--> 2 | 2
--> 3 | 3
-- session: b
USE case1;
--> OK
update t set v=v+1;
--> OK, 3 affected
-- session: main
set @a=(select v from t where id=1);
--> OK
select @a;
--> [@a int]
--> 11
select v into @b from t where id=1;
--> OK, 1 affected
select @b;
--> [@b int]
--> 10
commit;
--> OK
select * from t;
--> [id int | v int]
--> 1 | 11
--> 2 | 21
--> 3 | 31
select * from u;
--> [id int | v int]
--> 1 | 1
--> 2 | 2
--> 3 | 3

-- DO and the functions that SET calls see them too.
CREATE DATABASE case2;
--> OK, 1 affected
USE case2;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
create function cnt() returns int begin return (select sum(v) from t); end;
--> OK
begin;
--> OK
select * from t;
--> [id int | v int]
--> 1 | 10
--> 2 | 20
--> 3 | 30
-- session: b
USE case2;
--> OK
update t set v=v+1;
--> OK, 3 affected
-- session: main
set @a=cnt();
--> OK
do @b:=(select sum(v) from t);
--> OK
select @a,@b;
--> [@a int | @b decimal]
--> 63 | 63
commit;
--> OK
select * from t;
--> [id int | v int]
--> 1 | 11
--> 2 | 21
--> 3 | 31

-- LIMIT works with a function that uses another table.
CREATE DATABASE case3;
--> OK, 1 affected
USE case3;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
create table l(n serial, m text);
--> OK
create function f(x int) returns int begin return 1+(select count(*) from l); end;
--> OK
update t set v=v+1 where f(id)=1 limit 3;
--> OK, 3 affected
select * from t;
--> [id int | v int]
--> 1 | 11
--> 2 | 21
--> 3 | 31
select m from l order by n;
--> [m]

-- With ORDER BY, all rows are found before the first write.
CREATE DATABASE case4;
--> OK, 1 affected
USE case4;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
create function f(x int) returns int begin return (select sum(v) from t); end;
--> OK
update t set v=v+1 where f(id)=60 order by v limit 3;
--> OK, 3 affected
select * from t;
--> [id int | v int]
--> 1 | 11
--> 2 | 21
--> 3 | 31

-- Without ORDER BY, WHERE sees the earlier writes.
CREATE DATABASE case5;
--> OK, 1 affected
USE case5;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
create function f(x int) returns int begin return (select sum(v) from t); end;
--> OK
update t set v=v+1 where f(id)=60 limit 2;
--> OK, 1 affected

-- The same holds for DELETE.
CREATE DATABASE case6;
--> OK, 1 affected
USE case6;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
create function f(x int) returns int begin return (select sum(v) from t); end;
--> OK
delete from t where f(id)=60 limit 2;
--> OK, 1 affected
