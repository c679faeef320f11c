-- A trigger sees the latest committed rows.
CREATE DATABASE case1;
USE case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int primary key, v int);
insert into u values (1,1),(2,2),(3,3);
create trigger b before insert on u for each row begin set new.v=(select v from t where id=1); end;
begin;
select * from t;
-- session: b
USE case1;
update t set v=0;
-- session: main
insert into u values (9,9);
commit;
select * from t;
select * from u;

-- So does a function, but only in a write.
CREATE DATABASE case2;
USE case2;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table u(id int primary key, v int);
insert into u values (1,1),(2,2),(3,3);
create function cnt() returns int begin return (select sum(v) from t); end;
begin;
select * from u;
-- session: b
USE case2;
update t set v=v+1;
-- session: main
select cnt();
insert into u select id+10,v from t;
update u set v=(select sum(v) from t) where id=1;
update u set v=cnt() where id=2;
insert into u values (20,(select sum(v) from t));
commit;
select * from t;
select * from u;

-- A function and a trigger share a variable.
CREATE DATABASE case3;
USE case3;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
set @n=0;
create function f() returns int begin set @n=@n+1; return @n; end;
create trigger b before insert on t for each row begin set new.v=@n; end;
insert into t values (10+f(),0),(10+f(),0);
select * from t;

-- SELECT INTO keeps to the snapshot; SET does not.
create procedure p() begin declare x, y int; select v into x from t where id=1; set y=(select v from t where id=1); set @r=concat(x,' ',y); end;
begin;
select v from t where id=1;
-- session: b
USE case3;
update t set v=0;
-- session: main
call p();
select @r = '10 0' as ok;
commit;
DROP DATABASE case1;
DROP DATABASE case2;
DROP DATABASE case3;
