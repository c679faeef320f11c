-- A transition table would lack the rows of child tables, so the UPDATE is refused.
CREATE SCHEMA case1;
SET search_path = case1;
create table t(id int primary key, v int);
insert into t values (1,10),(2,20),(3,30);
create table l(n serial, m text);
create table k(x int) inherits (t);
insert into k values (8,8,8);
create function a() returns trigger language plpgsql as
  $$ begin insert into l(m) select sum(v) from nn; return new; end $$;
create trigger a after update on t referencing new table nn execute function a();
update t set v=v+1;
select * from t;
select m from l order by n;
select * from k;
