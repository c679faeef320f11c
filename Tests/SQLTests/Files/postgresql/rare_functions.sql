-- Less used functions, and unusual arguments.
CREATE TABLE sample (id int PRIMARY KEY, n numeric);
INSERT INTO sample VALUES (1, 0), (2, 0.125), (3, -0.001), (4, 2.5), (5, -1234.5), (6, 'NaN');
SELECT n, to_char(n, 'abc'), to_char(n, '9999.99PR "x"'), to_char(n, 'FM9G990D09S'), to_char(n, '9.9EEEE'),
  to_char(n::float8, '9990.99'), to_char(n::float8, 'MI9999'), to_char(n::float4, '9999.9999'), to_char(id, 'FMrn"."'),
  to_char(id, '9V99th') FROM sample;
SELECT to_number('1,5', '999'), to_number('12.345', '9999.99'), to_number('<1 2>', '999PR'), to_number('5-', '9S');
SELECT to_char(1, '9PR9');
SELECT to_char(timestamp '2024-05-06 07:08', 'TMMonth TMDay HH24:Mi Dd');
SELECT to_date('2024年05月06日', 'YYYY"年"MM"月"DD"日"'), to_date('20 05', 'CC YY'), to_date('2024 10 Fri', 'IYYY IW Dy'),
  to_date('2024', 'IYYY'), to_date('2024-00-00', 'YYYY-MM-DD'), to_timestamp('2024 -05', 'YYYY TZH');
SELECT to_date('60', 'DDD');
SELECT to_date('2024  May', 'FXYYYY Mon');
SELECT right('abc', -2147483647 - id), ts_delete('a b'::tsvector, nullif(id, 1)::text) FROM sample WHERE id = 1;
SELECT jsonb_set_lax('{}', '{a}', '1', true, NULL);
SELECT ts_headline('english', '{"b": "cats", "a": [1.0e1, null], "b": 2}'::json, 'cat');
SELECT ts_headline('1'::jsonb, 'cat', 'nonsense');
SELECT pg_size_pretty(n), pg_size_pretty(n * 1e20) FROM sample;
SELECT pg_size_bytes(id || '.5 kB'), pg_size_bytes(' -1e3mb '), pg_size_bytes('7') FROM sample WHERE id = 1;
SELECT pg_size_bytes('1 KiB');
SELECT pg_lsn '1/0' + 16, pg_lsn '1/0' - 1, pg_lsn '1/0' - '0/1', pg_lsn(255), ~inet '192.0.2.1/24',
  ~macaddr '08:00:2b:01:02:03' & 'ff:ff:ff:00:00:00';
SELECT pg_sleep_for('1 ms'), pg_sleep_until('2001-01-01') FROM sample WHERE id = 1;
SELECT acldefault('f', 7), pg_char_to_encoding('latin-1'), pg_encoding_to_char(24), pg_encoding_max_length(6);
CREATE SCHEMA other;
CREATE TYPE other.mood AS ENUM ('sad');
CREATE FUNCTION other.twice(int) RETURNS int RETURN $1 * 2;
CREATE FUNCTION twice(int) RETURNS int RETURN $1 * 2;
SELECT typname, pg_type_is_visible(oid) FROM pg_type WHERE typname IN ('mood', '_mood', 'sample', 'int4');
SELECT to_regtype('Other.Mood'), to_regtype('mood'), to_regtype('VARCHAR(3)[]'), to_regtype('sample'), to_regtype('void'),
  to_regtype('hstore'), to_regproc('twice'), to_regprocedure('other.twice(int)'), to_regprocedure('twice(text)'),
  to_regnamespace('"other"'), to_regrole('ABC');
SET search_path = public, other;
SELECT pronamespace::regnamespace, pg_function_is_visible(oid), pg_type_is_visible('mood'::regtype), pg_type_is_visible(0)
  FROM pg_proc WHERE proname = 'twice';
CREATE TABLE "order" (a int, b int) PARTITION BY LIST (a);
CREATE TABLE early PARTITION OF "order" FOR VALUES IN (1) PARTITION BY LIST (b);
CREATE TABLE earliest PARTITION OF early DEFAULT;
CREATE TABLE late PARTITION OF "order" DEFAULT;
CREATE INDEX descending ON late (a DESC) INCLUDE (b);
SELECT *, pg_partition_root(relid), pg_relation_is_publishable(relid), pg_relation_filenode(relid) > 0
  FROM pg_partition_tree('"order"');
SELECT p, pg_index_column_has_property('descending', 1, p), pg_index_column_has_property('descending', 2, p)
  FROM unnest('{asc,desc,nulls_first,returnable,unknown}'::text[]) p;
SELECT has_table_privilege(0, 'select'), has_column_privilege('late', 3::int2, 'select'),
  has_language_privilege('plpgsql', 'usage'), has_tablespace_privilege('public', 'pg_default', 'create');
SELECT has_table_privilege('late', 'execute');
SELECT pg_my_temp_schema(), pg_postmaster_start_time() < now();
CREATE TEMP TABLE scratch (n int);
SELECT relnamespace = pg_my_temp_schema(), pg_is_other_temp_schema(relnamespace), pg_relation_is_publishable(oid)
  FROM pg_class WHERE relname = 'scratch';
