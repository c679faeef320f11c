-- SET sees the latest committed rows, and SELECT INTO sees the snapshot.
CREATE DATABASE case1;
USE case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int primary key, v int);
insert into u values (1,1),(2,2),(3,3);
begin;
select * from u;
-- session: b
USE case1;
update t set v=v+1;
-- session: main
set @a=(select v from t where id=1);
select @a;
select v into @b from t where id=1;
select @b;
commit;
select * from t;
select * from u;

-- DO and the functions that SET calls see them too.
CREATE DATABASE case2;
USE case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function cnt() returns int begin return (select sum(v) from t); end;
begin;
select * from t;
-- session: b
USE case2;
update t set v=v+1;
-- session: main
set @a=cnt();
do @b:=(select sum(v) from t);
select @a,@b;
commit;
select * from t;

-- LIMIT works with a function that uses another table.
CREATE DATABASE case3;
USE case3;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create function f(x int) returns int begin return 1+(select count(*) from l); end;
update t set v=v+1 where f(id)=1 limit 3;
select * from t;
select m from l order by n;

-- With ORDER BY, all rows are found before the first write.
CREATE DATABASE case4;
USE case4;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function f(x int) returns int begin return (select sum(v) from t); end;
update t set v=v+1 where f(id)=60 order by v limit 3;
select * from t;

-- Without ORDER BY, WHERE sees the earlier writes.
CREATE DATABASE case5;
USE case5;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function f(x int) returns int begin return (select sum(v) from t); end;
update t set v=v+1 where f(id)=60 limit 2;
-- differs: LIMIT needs the whole condition before the first write, so the statement is refused

-- The same holds for DELETE.
CREATE DATABASE case6;
USE case6;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function f(x int) returns int begin return (select sum(v) from t); end;
delete from t where f(id)=60 limit 2;
-- differs: LIMIT needs the whole condition before the first write, so the statement is refused
