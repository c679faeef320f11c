-- Refused where it is not known which rows PostgreSQL would return.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create function f(x int) returns int language plpgsql  as $$ declare r record; k int; cu refcursor; begin update t set v=v+1 where id=x; return 5; end $$;
select f(id),v from t for update;
select f(3),v from t where id=1 for update;
begin;
declare c cursor for select * from t order by id limit 2 for update;
delete from t where id=2;
fetch all c;
rollback;
begin;
declare c cursor for select * from t order by id for key share;
update t set v=0;
fetch all c;
rollback;
