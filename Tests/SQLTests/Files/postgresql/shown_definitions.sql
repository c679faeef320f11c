-- A partition's bound is shown as the condition that it is.
create table lp (a text) partition by list (a);
--> CREATE TABLE
create table lp1 partition of lp for values in ('x', 'y');
--> CREATE TABLE
create table lp2 partition of lp for values in ('z', null) partition by range (a);
--> CREATE TABLE
create table lp21 partition of lp2 for values from (minvalue) to ('zz');
--> CREATE TABLE
create table np (n bigint) partition by list (n);
--> CREATE TABLE
create table np1 partition of np for values in (-1, 2);
--> CREATE TABLE
create table tp (a text, b int) partition by range (a, b);
--> CREATE TABLE
create table tp1 partition of tp for values from ('a', 1) to ('c', maxvalue);
--> CREATE TABLE
create table tp2 partition of tp for values from ('d', minvalue) to ('e', 5);
--> CREATE TABLE
select relname, pg_get_partition_constraintdef(oid) from pg_class where relispartition order by 1;
--> [relname name | pg_get_partition_constraintdef text]
--> lp1 | ((a IS NOT NULL) AND (a = ANY (ARRAY['x'::text, 'y'::text])))
--> lp2 | ((a IS NULL) OR (a = 'z'::text))
--> lp21 | (((a IS NULL) OR (a = 'z'::text)) AND (a IS NOT NULL) AND (a < 'zz'::text))
--> np1 | ((n IS NOT NULL) AND (n = ANY (ARRAY['-1'::bigint, '2'::bigint])))
--> tp1 | ((a IS NOT NULL) AND (b IS NOT NULL) AND ((a > 'a'::text) OR ((a = 'a'::text) AND (b >= 1))) AND (a <= 'c'::text))
--> tp2 | ((a IS NOT NULL) AND (b IS NOT NULL) AND (a >= 'd'::text) AND ((a < 'e'::text) OR ((a = 'e'::text) AND (b < 5))))

-- Indexes are shown as they were declared.
-- unpartitioned: the indexes of a partitioned table are shown with ONLY
create table t (a int, b varchar(20), c text, d jsonb);
--> CREATE TABLE
create index like_b on t (b varchar_pattern_ops);
--> CREATE INDEX
create index plain on t (c text_ops, a desc, b nulls first);
--> CREATE INDEX
create index lower_c on t (lower(c));
--> CREATE INDEX
create index sum on t ((a + 1));
--> CREATE INDEX
create index partial on t (a) include (c) where b is not null;
--> CREATE INDEX
create index contained on t using gin (d jsonb_path_ops);
--> CREATE INDEX
create index on t (lower(c), (a + 1)) include (d);
--> CREATE INDEX
select indexname, indexdef from pg_indexes where tablename = 't' order by 1;
--> [indexname name | indexdef text]
--> contained | CREATE INDEX contained ON public.t USING gin (d jsonb_path_ops)
--> like_b | CREATE INDEX like_b ON public.t USING btree (b varchar_pattern_ops)
--> lower_c | CREATE INDEX lower_c ON public.t USING btree (lower(c))
--> partial | CREATE INDEX partial ON public.t USING btree (a) INCLUDE (c) WHERE (b IS NOT NULL)
--> plain | CREATE INDEX plain ON public.t USING btree (c, a DESC, b NULLS FIRST)
--> sum | CREATE INDEX sum ON public.t USING btree (((a + 1)))
--> t_lower_expr_d_idx | CREATE INDEX t_lower_expr_d_idx ON public.t USING btree (lower(c), ((a + 1))) INCLUDE (d)
select indkey, indnatts, indnkeyatts, pg_get_expr(indpred, indrelid) from pg_index where indexrelid = 'partial'::regclass;
--> [indkey int2vector | indnatts int2 | indnkeyatts int2 | pg_get_expr text]
--> 1 3 | 2 | 1 | (b IS NOT NULL)
