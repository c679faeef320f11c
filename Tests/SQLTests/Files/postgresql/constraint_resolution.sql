-- A column of a domain can refer to its base type.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create domain d as int check(value<5);
create table c(id int primary key,p d references t on update cascade on delete cascade);
insert into c values (1,1),(2,2);
insert into c values (3,4);
update t set id=9 where id=1;
update t set id=9 where id=3;
update t set id=4 where id=1;
delete from t where id in (2,9);
select * from t;
select * from c;

-- A later overload does not replace the built-in function of an index or a check.
CREATE SCHEMA case2;
SET search_path = case2;
-- unpartitioned: the unique index is on an expression
create table t(a varchar);
insert into t values ('a'),('b');
create unique index on t(lower(a));
alter table t add constraint no_a check (lower(a)<>'a') not valid;
create function lower(varchar) returns text immutable language plpgsql as $$ begin return 'x'; end $$;
alter table t validate constraint no_a;
alter table t drop constraint no_a;
alter table t alter a type varchar(5) using a||'';
alter table t rename a to b;
insert into t values ('B');
insert into t values ('c');
select * from t;
