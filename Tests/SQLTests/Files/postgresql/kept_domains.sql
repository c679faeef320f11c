-- New tables and views, pg_typeof and polymorphic functions keep the domains of values.
CREATE DOMAIN amount AS int NOT NULL CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE DOMAIN code AS char(3) DEFAULT 'new';
--> CREATE DOMAIN
CREATE DOMAIN label AS varchar(5) CHECK (VALUE <> '');
--> CREATE DOMAIN
CREATE TYPE part AS (n amount, l label);
--> CREATE TYPE
CREATE TABLE stock (id int PRIMARY KEY, n amount, c code, l label, ns amount[], p part);
--> CREATE TABLE
INSERT INTO stock VALUES (1, 5, 'a', 'bolt', '{1,2}', '(3,x)');
--> INSERT 0 1
CREATE FUNCTION types(regclass) RETURNS text LANGUAGE sql AS $$ SELECT string_agg(format_type(atttypid, atttypmod), ', ' ORDER BY attnum)
  FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 $$;
--> CREATE FUNCTION
CREATE TABLE copied AS SELECT * FROM stock;
--> SELECT 1
SELECT types('copied');
--> [types text]
--> integer, amount, code, label, amount[], part
UPDATE copied SET n = 0;
--> ERROR 23514: value for domain amount violates check constraint "amount_check"
INSERT INTO copied (n) VALUES (1) RETURNING c, pg_typeof(c);
--> [c char(3) | pg_typeof regtype]
--> new | code
--> INSERT 0 1
SELECT n::int AS a, 2::amount AS b, 'x'::code AS c, n + 1 AS d, coalesce(n, n) AS e, coalesce(n, 1) AS f, ns[1] AS g, (p).l AS h, ARRAY[n] AS i,
  (SELECT l) AS j, lag(n) OVER () AS k, nullif(n, 1) AS m, (stock).n AS o, ARRAY(SELECT l) AS q, ARRAY[c] AS r INTO computed FROM stock;
--> SELECT 1
SELECT types('computed'), * FROM computed;
--> [types text | a int4 | b int4 | c char(3) | d int4 | e int4 | f int4 | g int4 | h varchar(5) | i user-defined | j varchar(5) | k int4 | m int4 | o int4 | q user-defined | r user-defined]
--> integer, amount, code, integer, amount, integer, amount, label, amount[], label, amount, integer, amount, label[], code[] | 5 | 2 | "x  " | 6 | 5 | 5 | 1 | x | {5} | bolt | NULL | 5 | 5 | {bolt} | {"a  "}
CREATE TABLE grouped AS SELECT n, max(n), array_agg(l), mode() WITHIN GROUP (ORDER BY n) FROM stock GROUP BY ROLLUP (n);
--> SELECT 2
SELECT types('grouped'), * FROM grouped;
--> [types text | n int4 | max int4 | array_agg user-defined | mode int4]
--> amount, integer, label[], amount | 5 | 5 | {bolt} | 5
--> amount, integer, label[], amount | NULL | 5 | {bolt} | 5
CREATE TABLE moved AS WITH gone AS (DELETE FROM copied RETURNING n, n::int AS plain) SELECT * FROM gone;
--> SELECT 2
SELECT types('moved'), * FROM moved;
--> [types text | n int4 | plain int4]
--> amount, integer | 1 | 1
--> amount, integer | 5 | 5
PREPARE given (amount) AS SELECT $1 AS n, $1::int AS plain;
--> PREPARE
CREATE TABLE executed AS EXECUTE given (4);
--> SELECT 1
SELECT types('executed'), * FROM executed;
--> [types text | n int4 | plain int4]
--> amount, integer | 4 | 4
-- An outer join's NULL is not checked.
CREATE MATERIALIZED VIEW joined AS SELECT DISTINCT k, n FROM generate_series(1, 2) k LEFT JOIN stock ON id = k;
--> SELECT 2
REFRESH MATERIALIZED VIEW joined;
--> REFRESH MATERIALIZED VIEW
SELECT types('joined'), * FROM joined;
--> [types text | k int4 | n int4]
--> integer, amount | 1 | 5
--> integer, amount | 2 | NULL
CREATE VIEW shown AS SELECT id, n, l::text, 7::amount AS seven FROM stock;
--> CREATE VIEW
CREATE OR REPLACE VIEW shown AS SELECT id, n, l::text, 7::amount AS seven, c FROM stock;
--> CREATE VIEW
SELECT types('shown'), pg_typeof(seven), * FROM shown;
--> [types text | pg_typeof regtype | id int4 | n int4 | l text | seven int4 | c char(3)]
--> integer, amount, text, amount, code | amount | 1 | 5 | bolt | 7 | "a  "
UPDATE shown SET n = 6 RETURNING *;
--> [id int4 | n int4 | l text | seven int4 | c char(3)]
--> 1 | 6 | bolt | 7 | "a  "
--> UPDATE 1
SELECT pg_typeof(a), pg_typeof(b), pg_typeof(c) FROM (SELECT n, n, n::int FROM stock UNION SELECT 1::amount, 1, n FROM stock) s (a, b, c);
--> [pg_typeof regtype | pg_typeof regtype | pg_typeof regtype]
--> amount | integer | integer
--> amount | integer | integer
SELECT pg_typeof(n::int), pg_typeof(e), pg_typeof(c) FROM stock, unnest(ns) e GROUP BY n::int, e, c;
--> [pg_typeof regtype | pg_typeof regtype | pg_typeof regtype]
--> integer | amount | code
--> integer | amount | code
WITH RECURSIVE r (n) AS (SELECT n FROM stock UNION SELECT n FROM r) SELECT pg_typeof(n) FROM r;
--> [pg_typeof regtype]
--> amount
CREATE FUNCTION kind(anyelement) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN pg_typeof($1); END $$;
--> CREATE FUNCTION
CREATE FUNCTION less(anyelement, int) RETURNS anyelement LANGUAGE sql AS $$ SELECT $1 - $2 $$;
--> CREATE FUNCTION
CREATE FUNCTION amounts(int) RETURNS SETOF amount LANGUAGE plpgsql AS $$ BEGIN RETURN NEXT $1; END $$;
--> CREATE FUNCTION
SELECT kind(n), kind(n::int), kind(ns), kind(l), less(n, 1), pg_typeof(less(n, 1)), pg_typeof(a) FROM stock, amounts(1) a;
--> [kind text | kind text | kind text | kind text | less int4 | pg_typeof regtype | pg_typeof regtype]
--> amount | integer | amount[] | label | 5 | amount | amount
CREATE FUNCTION same(anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$ BEGIN RETURN $1; END $$;
--> CREATE FUNCTION
CREATE FUNCTION place(joined) RETURNS int LANGUAGE sql AS $$ SELECT $1.k $$;
--> CREATE FUNCTION
SELECT same(n), place(joined) FROM joined;
--> [same int4 | place int4]
--> 5 | 1
--> NULL | 2
SELECT less(n, 9) FROM stock;
--> ERROR 23514: value for domain amount violates check constraint "amount_check"
SELECT amounts(0);
--> ERROR 23514: value for domain amount violates check constraint "amount_check"
DO $$ DECLARE r record; BEGIN SELECT * INTO r FROM stock; r.n := 0; END $$;
--> ERROR 23514: value for domain amount violates check constraint "amount_check"
DO $$ DECLARE a amount := 1; BEGIN SELECT n INTO a FROM stock WHERE false; END $$;
--> ERROR 23502: domain amount does not allow null values
SELECT pg_typeof(ARRAY[stock]) FROM stock;
--> [pg_typeof regtype]
--> stock[]
-- differs: the type has no oid, so it is refused
--< ERROR 0A000: pg_typeof of an array of a table's rows, or of a system catalog's row, is not supported
SELECT pg_typeof(a) FROM pg_am a LIMIT 1;
--> [pg_typeof regtype]
--> pg_am
-- differs: the type has no oid, so it is refused
--< ERROR 0A000: pg_typeof of an array of a table's rows, or of a system catalog's row, is not supported
-- A cast without a precision leaves none.
CREATE TABLE widened AS SELECT n::numeric, v::varchar, t::timestamp, c::bpchar
  FROM (SELECT 1::numeric(5, 2), 'a'::varchar(2), NULL::timestamp(0), 'a'::char(2)) s (n, v, t, c);
--> SELECT 1
SELECT types('widened');
--> [types text]
--> numeric, character varying, timestamp without time zone, bpchar
CREATE DOMAIN pair AS int[];
--> CREATE DOMAIN
SELECT ARRAY['{1,2}'::pair]::text = '{{1,2}}' AS nested;
--> [nested bool]
--> f
-- differs: arrays of a domain over an array would get another dimension, so it is refused
--< ERROR 0A000: an array of a domain over an array is not supported
SELECT to_json(ARRAY['{1,2}'::pair]);
--> [to_json json]
--> [[1,2]]
CREATE MATERIALIZED VIEW pairs AS SELECT '{1,2}'::pair;
--> SELECT 1
DROP DOMAIN pair CASCADE;
--> DROP DOMAIN
SELECT * FROM pairs;
--> ERROR 42P01: relation "pairs" does not exist
CREATE TABLE padded AS SELECT '{a}'::char(2)[]::bpchar[] AS cs;
--> SELECT 1
INSERT INTO padded VALUES ('{long}');
--> INSERT 0 1
SELECT cs::text FROM padded;
--> [cs text]
--> {"a "}
--> {long}
-- Users' aggregates pass the domain on to their functions.
CREATE FUNCTION less(anyelement, anyelement) RETURNS anyelement STRICT LANGUAGE plpgsql AS $$ BEGIN RETURN $1 - $2; END $$;
--> CREATE FUNCTION
CREATE AGGREGATE rest (anyelement) (sfunc = less, stype = anyelement);
--> CREATE AGGREGATE
SELECT rest(n ORDER BY n DESC), pg_typeof(rest(n ORDER BY n DESC)) FROM unnest('{1,3}'::amount[]) n;
--> [rest int4 | pg_typeof regtype]
--> 2 | amount
SELECT rest(n ORDER BY n) FROM unnest('{1,3}'::amount[]) n;
--> ERROR 23514: value for domain amount violates check constraint "amount_check"
SELECT rest(n) FROM stock WHERE id < 0;
--> [rest int4]
--> NULL
-- An outer join's NULL passes through the state without a check.
CREATE FUNCTION total(anyarray) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN cardinality($1); END $$;
--> CREATE FUNCTION
CREATE AGGREGATE tally (anycompatible) (sfunc = array_append, stype = anycompatiblearray, initcond = '{}');
--> CREATE AGGREGATE
SELECT total(tally(n)) FROM generate_series(-2, -1) g LEFT JOIN stock ON id = g;
--> [total int4]
--> 2
