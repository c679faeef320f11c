-- New tables and views, pg_typeof and polymorphic functions keep the domains of values.
CREATE DOMAIN amount AS int NOT NULL CHECK (VALUE > 0);
CREATE DOMAIN code AS char(3) DEFAULT 'new';
CREATE DOMAIN label AS varchar(5) CHECK (VALUE <> '');
CREATE TYPE line AS (n amount, l label);
CREATE TABLE stock (id int PRIMARY KEY, n amount, c code, l label, ns amount[], p line);
INSERT INTO stock VALUES (1, 5, 'a', 'bolt', '{1,2}', '(3,x)');
CREATE FUNCTION types(regclass) RETURNS text LANGUAGE sql AS $$ SELECT string_agg(format_type(atttypid, atttypmod), ', ' ORDER BY attnum)
  FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 $$;
CREATE TABLE copied AS SELECT * FROM stock;
SELECT types('copied');
UPDATE copied SET n = 0;
INSERT INTO copied (n) VALUES (1) RETURNING c, pg_typeof(c);
SELECT n::int AS a, 2::amount AS b, 'x'::code AS c, n + 1 AS d, coalesce(n, n) AS e, coalesce(n, 1) AS f, ns[1] AS g, (p).l AS h, ARRAY[n] AS i,
  (SELECT l) AS j, lag(n) OVER () AS k, nullif(n, 1) AS m, (stock).n AS o, ARRAY(SELECT l) AS q, ARRAY[c] AS r INTO computed FROM stock;
SELECT types('computed'), * FROM computed;
CREATE TABLE grouped AS SELECT n, max(n), array_agg(l), mode() WITHIN GROUP (ORDER BY n) FROM stock GROUP BY ROLLUP (n);
SELECT types('grouped'), * FROM grouped;
CREATE TABLE moved AS WITH gone AS (DELETE FROM copied RETURNING n, n::int AS plain) SELECT * FROM gone;
SELECT types('moved'), * FROM moved;
PREPARE given (amount) AS SELECT $1 AS n, $1::int AS plain;
CREATE TABLE executed AS EXECUTE given (4);
SELECT types('executed'), * FROM executed;
-- An outer join's NULL is not checked.
CREATE MATERIALIZED VIEW joined AS SELECT DISTINCT k, n FROM generate_series(1, 2) k LEFT JOIN stock ON id = k;
REFRESH MATERIALIZED VIEW joined;
SELECT types('joined'), * FROM joined;
CREATE VIEW shown AS SELECT id, n, l::text, 7::amount AS seven FROM stock;
CREATE OR REPLACE VIEW shown AS SELECT id, n, l::text, 7::amount AS seven, c FROM stock;
SELECT types('shown'), pg_typeof(seven), * FROM shown;
UPDATE shown SET n = 6 RETURNING *;
SELECT pg_typeof(a), pg_typeof(b), pg_typeof(c) FROM (SELECT n, n, n::int FROM stock UNION SELECT 1::amount, 1, n FROM stock) s (a, b, c);
SELECT pg_typeof(n::int), pg_typeof(e), pg_typeof(c) FROM stock, unnest(ns) e GROUP BY n::int, e, c;
WITH RECURSIVE r (n) AS (SELECT n FROM stock UNION SELECT n FROM r) SELECT pg_typeof(n) FROM r;
CREATE FUNCTION kind(anyelement) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN pg_typeof($1); END $$;
CREATE FUNCTION less(anyelement, int) RETURNS anyelement LANGUAGE sql AS $$ SELECT $1 - $2 $$;
CREATE FUNCTION amounts(int) RETURNS SETOF amount LANGUAGE plpgsql AS $$ BEGIN RETURN NEXT $1; END $$;
SELECT kind(n), kind(n::int), kind(ns), kind(l), less(n, 1), pg_typeof(less(n, 1)), pg_typeof(a) FROM stock, amounts(1) a;
SELECT less(n, 9) FROM stock;
SELECT amounts(0);
SELECT pg_typeof(ARRAY[stock]) FROM stock;
SELECT pg_typeof(a) FROM pg_am a LIMIT 1;
