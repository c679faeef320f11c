-- Less used functions, and unusual arguments.
CREATE TABLE sample (id int PRIMARY KEY, n numeric);
--> CREATE TABLE
INSERT INTO sample VALUES (1, 0), (2, 0.125), (3, -0.001), (4, 2.5), (5, -1234.5), (6, 'NaN');
--> INSERT 0 6
SELECT n, to_char(n, 'abc'), to_char(n, '9999.99PR "x"'), to_char(n, 'FM9G990D09S'), to_char(n, '9.9EEEE'),
  to_char(n::float8, '9990.99'), to_char(n::float8, 'MI9999'), to_char(n::float4, '9999.9999'), to_char(id, 'FMrn"."'),
  to_char(id, '9V99th') FROM sample;
--> [n numeric | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text]
--> -0.001 | a | "     .00  x" | 0.0+ | -1.0e-03 | "   -0.00" | -   0 | "    -.0010" | iii. | " 300th"
--> -1234.5 | a | <1234.50> x | 1,234.5- | -1.2e+03 | -1234.50 | -1234 | -1234.50 | v. | " 500th"
--> 0 | a | "     .00  x" | 0.0+ | " 0.0e+00" | "    0.00" | "    0" | "     .0000" | i. | " 100th"
--> 0.125 | a | "     .13  x" | 0.13+ | " 1.3e-01" | "    0.12" | "    0" | "     .1250" | ii. | " 200th"
--> 2.5 | a | "    2.50  x" | 2.5+ | " 2.5e+00" | "    2.50" | "    2" | "    2.5000" | iv. | " 400th"
--> NaN | a | "  NaN" | NaN | " #.#####" | "  NaN" | "  NaN" | "  NaN" | vi. | " 600th"
SELECT to_number('1,5', '999'), to_number('12.345', '9999.99'), to_number('<1 2>', '999PR'), to_number('5-', '9S');
--> [to_number numeric | to_number numeric | to_number numeric | to_number numeric]
--> 15 | 12.34 | -12 | -5
SELECT to_char(1, '9PR9');
--> ERROR 42601: "9" must be ahead of "PR"
SELECT to_char(timestamp '2024-05-06 07:08', 'TMMonth TMDay HH24:Mi Dd');
--> [to_char text]
--> May Monday 07:M4 22
SELECT to_date('2024年05月06日', 'YYYY"年"MM"月"DD"日"'), to_date('20 05', 'CC YY'), to_date('2024 10 Fri', 'IYYY IW Dy'),
  to_date('2024', 'IYYY'), to_date('2024-00-00', 'YYYY-MM-DD'), to_timestamp('2024 -05', 'YYYY TZH');
--> [to_date date | to_date date | to_date date | to_date date | to_date date | to_timestamp timestamptz]
--> 2024-05-06 | 1905-01-01 | 2024-03-08 | 2024-01-01 | 2024-01-01 | 2024-01-01 06:00:00+01
SELECT to_date('60', 'DDD');
--> ERROR 22007: cannot calculate day of year without year information
SELECT to_date('2024  May', 'FXYYYY Mon');
--> ERROR 22007: invalid value "" for "Mon"
SELECT right('abc', -2147483647 - id), ts_delete('a b'::tsvector, nullif(id, 1)::text) FROM sample WHERE id = 1;
--> [right text | ts_delete type 3614]
--> abc | NULL
SELECT jsonb_set_lax('{}', '{a}', '1', true, NULL);
--> ERROR 22023: null_value_treatment must be "delete_key", "return_target", "use_json_null", or "raise_exception"
SELECT ts_headline('english', '{"b": "cats", "a": [1.0e1, null], "b": 2}'::json, 'cat');
--> [ts_headline json]
--> {"b":"<b>cats</b>","a":[1.0e1,null],"b":2}
SELECT ts_headline('1'::jsonb, 'cat', 'nonsense');
--> ERROR 42601: invalid parameter list format: "nonsense"
SELECT pg_size_pretty(n), pg_size_pretty(n * 1e20) FROM sample;
--> [pg_size_pretty text | pg_size_pretty text]
--> -0.001 bytes | -89 PB
--> -1234.5 bytes | -109645626 PB
--> 0 bytes | 0 bytes
--> 0.125 bytes | 11102 PB
--> 2.5 bytes | 222045 PB
--> NaN PB | NaN PB
SELECT pg_size_bytes(id || '.5 kB'), pg_size_bytes(' -1e3mb '), pg_size_bytes('7') FROM sample WHERE id = 1;
--> [pg_size_bytes int8 | pg_size_bytes int8 | pg_size_bytes int8]
--> 1536 | -1048576000 | 7
SELECT pg_size_bytes('1 KiB');
--> ERROR 22023: invalid size: "1 KiB"
SELECT pg_lsn '1/0' + 16, pg_lsn '1/0' - 1, pg_lsn '1/0' - '0/1', pg_lsn(255), ~inet '192.0.2.1/24',
  ~macaddr '08:00:2b:01:02:03' & 'ff:ff:ff:00:00:00';
--> [?column? type 3220 | ?column? type 3220 | ?column? numeric | pg_lsn type 3220 | ?column? inet | ?column? macaddr]
--> 1/10 | 0/FFFFFFFF | 4294967295 | 0/FF | 63.255.253.254/24 | f7:ff:d4:00:00:00
SELECT pg_sleep_for('1 ms'), pg_sleep_until('2001-01-01') FROM sample WHERE id = 1;
--> [pg_sleep_for void | pg_sleep_until void]
--> "" | ""
SELECT acldefault('f', 7), pg_char_to_encoding('latin-1'), pg_encoding_to_char(24), pg_encoding_max_length(6);
--> [acldefault type 1034 | pg_char_to_encoding int4 | pg_encoding_to_char name | pg_encoding_max_length int4]
--> {=X/7,7=X/7} | 8 | WIN1252 | 4
CREATE SCHEMA other;
--> CREATE SCHEMA
CREATE TYPE other.mood AS ENUM ('sad');
--> CREATE TYPE
CREATE FUNCTION other.twice(int) RETURNS int RETURN $1 * 2;
--> CREATE FUNCTION
CREATE FUNCTION twice(int) RETURNS int RETURN $1 * 2;
--> CREATE FUNCTION
SELECT typname, pg_type_is_visible(oid) FROM pg_type WHERE typname IN ('mood', '_mood', 'sample', 'int4');
--> [typname name | pg_type_is_visible bool]
--> _mood | f
--> int4 | t
--> mood | f
--> sample | t
SELECT to_regtype('Other.Mood'), to_regtype('mood'), to_regtype('VARCHAR(3)[]'), to_regtype('sample'), to_regtype('void'),
  to_regtype('hstore'), to_regproc('twice'), to_regprocedure('other.twice(int)'), to_regprocedure('twice(text)'),
  to_regnamespace('"other"'), to_regrole('ABC');
--> [to_regtype regtype | to_regtype regtype | to_regtype regtype | to_regtype regtype | to_regtype regtype | to_regtype regtype | to_regproc type 24 | to_regprocedure type 2202 | to_regprocedure type 2202 | to_regnamespace type 4089 | to_regrole type 4096]
--> other.mood | NULL | character varying[] | sample | void | NULL | twice | other.twice(integer) | NULL | other | abc
SET search_path = public, other;
--> SET
SELECT pronamespace::regnamespace, pg_function_is_visible(oid), pg_type_is_visible('mood'::regtype), pg_type_is_visible(0)
  FROM pg_proc WHERE proname = 'twice';
--> [pronamespace type 4089 | pg_function_is_visible bool | pg_type_is_visible bool | pg_type_is_visible bool]
--> other | f | t | NULL
--> public | t | t | NULL
CREATE TABLE "order" (a int, b int) PARTITION BY LIST (a);
--> CREATE TABLE
CREATE TABLE early PARTITION OF "order" FOR VALUES IN (1) PARTITION BY LIST (b);
--> CREATE TABLE
CREATE TABLE earliest PARTITION OF early DEFAULT;
--> CREATE TABLE
CREATE TABLE late PARTITION OF "order" DEFAULT;
--> CREATE TABLE
CREATE INDEX descending ON late (a DESC) INCLUDE (b);
--> CREATE INDEX
SELECT *, pg_partition_root(relid), pg_relation_is_publishable(relid), pg_relation_filenode(relid) > 0
  FROM pg_partition_tree('"order"');
--> [relid regclass | parentrelid regclass | isleaf bool | level int4 | pg_partition_root regclass | pg_relation_is_publishable bool | ?column? bool]
--> "\"order\"" | NULL | f | 0 | "\"order\"" | t | NULL
--> earliest | early | t | 2 | "\"order\"" | t | t
--> early | "\"order\"" | f | 1 | "\"order\"" | t | NULL
--> late | "\"order\"" | t | 1 | "\"order\"" | t | t
SELECT p, pg_index_column_has_property('descending', 1, p), pg_index_column_has_property('descending', 2, p)
  FROM unnest('{asc,desc,nulls_first,returnable,unknown}'::text[]) p;
--> [p text | pg_index_column_has_property bool | pg_index_column_has_property bool]
--> asc | f | NULL
--> desc | t | NULL
--> nulls_first | t | NULL
--> returnable | t | t
--> unknown | NULL | NULL
SELECT has_table_privilege(0, 'select'), has_column_privilege('late', 3::int2, 'select'),
  has_language_privilege('plpgsql', 'usage'), has_tablespace_privilege('public', 'pg_default', 'create');
--> [has_table_privilege bool | has_column_privilege bool | has_language_privilege bool | has_tablespace_privilege bool]
--> NULL | NULL | t | f
SELECT has_table_privilege('late', 'execute');
--> ERROR 22023: unrecognized privilege type: "execute"
SELECT pg_my_temp_schema(), pg_postmaster_start_time() < now();
--> [pg_my_temp_schema oid | ?column? bool]
--> 0 | t
CREATE TEMP TABLE scratch (n int);
--> CREATE TABLE
SELECT relnamespace = pg_my_temp_schema(), pg_is_other_temp_schema(relnamespace), pg_relation_is_publishable(oid)
  FROM pg_class WHERE relname = 'scratch';
--> [?column? bool | pg_is_other_temp_schema bool | pg_relation_is_publishable bool]
--> t | f | f
