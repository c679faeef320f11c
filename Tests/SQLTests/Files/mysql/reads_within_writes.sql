-- A trigger sees the latest committed rows.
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
create trigger b before insert on u for each row begin set new.v=(select v from t where id=1); end;
--> OK
begin;
--> OK
select * from t;
--> [id int | v int]
--> 1 | 10
--> 2 | 20
--> 3 | 30
-- session: b
USE case1;
--> OK
update t set v=0;
--> OK, 3 affected
-- session: main
insert into u values (9,9);
--> OK, 1 affected
commit;
--> OK
select * from t;
--> [id int | v int]
--> 1 | 0
--> 2 | 0
--> 3 | 0
select * from u;
--> [id int | v int]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> 9 | 0

-- So does a function, but only in a write.
CREATE DATABASE case2;
--> OK, 1 affected
USE case2;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
create table u(id int primary key, v int);
--> OK
insert into u values (1,1),(2,2),(3,3);
--> OK, 3 affected
create function cnt() returns int begin return (select sum(v) from t); end;
--> OK
begin;
--> OK
select * from u;
--> [id int | v int]
--> 1 | 1
--> 2 | 2
--> 3 | 3
-- session: b
USE case2;
--> OK
update t set v=v+1;
--> OK, 3 affected
-- session: main
select cnt();
--> [cnt() int]
--> 60
insert into u select id+10,v from t;
--> OK, 3 affected
update u set v=(select sum(v) from t) where id=1;
--> OK, 1 affected
update u set v=cnt() where id=2;
--> OK, 1 affected
insert into u values (20,(select sum(v) from t));
--> OK, 1 affected
commit;
--> OK
select * from t;
--> [id int | v int]
--> 1 | 11
--> 2 | 21
--> 3 | 31
select * from u;
--> [id int | v int]
--> 1 | 63
--> 11 | 11
--> 12 | 21
--> 13 | 31
--> 2 | 63
--> 20 | 63
--> 3 | 3

-- A function and a trigger share a variable.
CREATE DATABASE case3;
--> OK, 1 affected
USE case3;
--> OK
create table t(id int primary key, v int);
--> OK
insert into t values (1,10),(2,20),(3,30);
--> OK, 3 affected
set @n=0;
--> OK
create function f() returns int begin set @n=@n+1; return @n; end;
--> OK
create trigger b before insert on t for each row begin set new.v=@n; end;
--> OK
insert into t values (10+f(),0),(10+f(),0);
--> OK, 2 affected
select * from t;
--> [id int | v int]
--> 1 | 10
--> 11 | 1
--> 12 | 2
--> 2 | 20
--> 3 | 30

-- SELECT INTO keeps to the snapshot; SET does not.
create procedure p() begin declare x, y int; select v into x from t where id=1; set y=(select v from t where id=1); set @r=concat(x,' ',y); end;
--> OK
begin;
--> OK
select v from t where id=1;
--> [v int]
--> 10
-- session: b
USE case3;
--> OK
update t set v=0;
--> OK, 5 affected
-- session: main
call p();
--> OK, 1 affected
select @r = '10 0' as ok;
--> [ok int]
--> 1
commit;
--> OK
DROP DATABASE case1;
--> OK, 2 affected
DROP DATABASE case2;
--> OK, 2 affected
DROP DATABASE case3;
--> OK, 1 affected
