-- ctid and xmin, as applications use them.
CREATE TABLE log (n int);
--> CREATE TABLE
INSERT INTO log VALUES (1), (1), (1), (2), (2), (3);
--> INSERT 0 6
DELETE FROM log a USING log b WHERE a.ctid < b.ctid AND a.n = b.n AND a.n = 2;
--> DELETE 1
DELETE FROM log WHERE ctid = ANY (ARRAY(SELECT ctid FROM log WHERE n = 1 LIMIT 1));
--> DELETE 1
DELETE FROM log WHERE ctid NOT IN (SELECT min(ctid) FROM log GROUP BY n);
--> DELETE 1
UPDATE log SET n = 4 WHERE ctid = (SELECT ctid::text::tid FROM log WHERE n = 3 FOR UPDATE);
--> UPDATE 1
SELECT n FROM log ORDER BY 1;
--> [n int4]
--> 1
--> 2
--> 4
CREATE TABLE history (item text, clock int, PRIMARY KEY (item, clock));
--> CREATE TABLE
INSERT INTO history SELECT 'i' || i % 3, i FROM generate_series(1, 300) i;
--> INSERT 0 300
WITH old AS (SELECT ctid FROM history WHERE clock < 200 ORDER BY clock LIMIT 50) DELETE FROM history WHERE ctid IN (SELECT ctid FROM old);
--> DELETE 50
SELECT count(DISTINCT ctid), min(clock) FROM history;
--> [count int8 | min int4]
--> 250 | 51
SELECT count(h.ctid), count(h.xmin), count(*) FROM log LEFT JOIN history h ON h.clock = n * 20;
--> [count int8 | count int8 | count int8]
--> 1 | 1 | 3
CREATE TABLE blog (id int PRIMARY KEY, title text);
--> CREATE TABLE
INSERT INTO blog VALUES (1, 'a');
--> INSERT 0 1
CREATE TABLE seen AS SELECT xmin::text AS version FROM blog;
--> SELECT 1
UPDATE blog SET title = 'b' WHERE id = 1 AND xmin = (SELECT version::xid FROM seen) RETURNING xmin::text <> (SELECT version FROM seen);
--> [?column? bool]
--> t
--> UPDATE 1
UPDATE blog SET title = 'c' WHERE id = 1 AND xmin = (SELECT version::xid FROM seen);
--> UPDATE 0
SELECT '(3,4)'::tid, '(3,4)'::tid < '(4,1)', ARRAY['(1,2)'::tid];
--> [tid type 27 | ?column? bool | array type 1010]
--> (3,4) | t | {"(1,2)"}
SELECT '(3)'::tid;
--> ERROR 22P02: invalid input syntax for type tid: "(3)"
SELECT ctid FROM (SELECT 1) s;
--> ERROR 42703: column "ctid" does not exist
-- Aggregates of users.
CREATE FUNCTION append(text, text) RETURNS text LANGUAGE sql IMMUTABLE AS $$ SELECT concat_ws('+', $1, $2) $$;
--> CREATE FUNCTION
CREATE AGGREGATE joined(text) (SFUNC = append, STYPE = text);
--> CREATE AGGREGATE
SELECT clock % 2, joined(item ORDER BY clock DESC), joined(DISTINCT item ORDER BY item) FILTER (WHERE item <> 'i1') FROM history WHERE clock < 58 GROUP BY 1 ORDER BY 1;
--> [?column? int4 | joined text | joined text]
--> 0 | i2+i0+i1 | i0+i2
--> 1 | i0+i1+i2+i0 | i0+i2
SELECT joined(item) OVER (ORDER BY clock ROWS 1 PRECEDING) FROM history WHERE clock < 55 ORDER BY clock;
--> [joined text]
--> i0
--> i0+i1
--> i1+i2
--> i2+i0
SELECT joined(item) FROM history WHERE false;
--> [joined text]
--> NULL
SELECT 1 FROM history WHERE joined(item) = '';
--> ERROR 42803: aggregate functions are not allowed in WHERE
CREATE FUNCTION keep(anyelement, anyelement) RETURNS anyelement LANGUAGE sql STRICT AS 'SELECT $1';
--> CREATE FUNCTION
CREATE AGGREGATE first(anyelement) (SFUNC = keep, STYPE = anyelement);
--> CREATE AGGREGATE
SELECT first(x ORDER BY i), first(ARRAY[i, i] ORDER BY i DESC), pg_typeof(first(x)) FROM (VALUES (1, NULL), (2, 2.5), (3, 1)) v (i, x);
--> [first numeric | first int4[] | pg_typeof regtype]
--> 2.5 | {3,3} | numeric
CREATE FUNCTION middle(numeric[]) RETURNS numeric LANGUAGE sql AS 'SELECT x FROM unnest($1) x ORDER BY 1 OFFSET cardinality($1) / 2 LIMIT 1';
--> CREATE FUNCTION
CREATE AGGREGATE median(numeric) (SFUNC = array_append, STYPE = numeric[], FINALFUNC = middle, INITCOND = '{}');
--> CREATE AGGREGATE
CREATE FUNCTION weigh(int8, int, int) RETURNS int8 LANGUAGE plpgsql STRICT AS 'BEGIN RETURN $1 + $2 * $3; END';
--> CREATE FUNCTION
CREATE AGGREGATE weighted(int, int) (SFUNC = weigh, STYPE = int8, INITCOND = 0);
--> CREATE AGGREGATE
CREATE VIEW summary AS SELECT median(n), weighted(n, nullif(n, 2)) FROM log;
--> CREATE VIEW
SELECT * FROM summary;
--> [median numeric | weighted int8]
--> 2 | 17
SELECT proname, prokind, prorettype::regtype, aggtransfn::text LIKE '%' || 'append', aggtranstype::regtype, agginitval
  FROM pg_aggregate JOIN pg_proc p ON p.oid = aggfnoid WHERE proname IN ('median', 'joined') ORDER BY 1;
--> [proname name | prokind "char" | prorettype regtype | ?column? bool | aggtranstype regtype | agginitval text]
--> joined | a | text | t | text | NULL
--> median | a | numeric | t | numeric[] | {}
DROP FUNCTION append;
--> ERROR 2BP01: cannot drop function append(text,text) because other objects depend on it
DROP AGGREGATE median(numeric);
--> ERROR 2BP01: cannot drop function median(numeric) because other objects depend on it
ALTER AGGREGATE joined(text) RENAME TO glued;
--> ALTER AGGREGATE
SELECT glued('a');
--> [glued text]
--> a
DROP FUNCTION append CASCADE;
--> DROP FUNCTION
SELECT glued('a');
--> ERROR 42883: function glued(unknown) does not exist
CREATE AGGREGATE wrong(int) (SFUNC = missing, STYPE = int);
--> ERROR 42883: function missing(integer, integer) does not exist
SELECT jsonb_agg(DISTINCT x), json_agg(DISTINCT x ORDER BY x DESC), jsonb_agg(DISTINCT jsonb_build_object('x', x)) FROM (VALUES (2), (1), (2), (NULL)) v (x);
--> [jsonb_agg jsonb | json_agg json | jsonb_agg jsonb]
--> [1, 2, null] | [null, 2, 1] | [{"x": null}, {"x": 1}, {"x": 2}]
SELECT sum(x) OVER (ORDER BY i ROWS 1 PRECEDING) FROM (VALUES (1, 0.25), (2, 3), (3, 4), (4, 1.5), (5, 1e30), (6, 2)) v (i, x);
--> [sum numeric]
--> 0.25
--> 1000000000000000000000000000001.5
--> 1000000000000000000000000000002
--> 3.25
--> 5.5
--> 7
-- Definitions.
CREATE FUNCTION twice(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 2 * n; END';
--> CREATE FUNCTION
-- unpartitioned: a unique index over an expression
CREATE TABLE halves (n int);
--> CREATE TABLE
INSERT INTO halves VALUES (4);
--> INSERT 0 1
CREATE UNIQUE INDEX ON halves (twice(n));
--> CREATE INDEX
INSERT INTO halves VALUES (4);
--> ERROR 23505: duplicate key value violates unique constraint "halves_twice_idx"
CREATE VIEW counted AS SELECT b.*, count(*) FROM blog b GROUP BY b.id;
--> CREATE VIEW
ALTER TABLE blog ADD views int;
--> ALTER TABLE
ALTER TABLE blog RENAME id TO number;
--> ALTER TABLE
SELECT * FROM counted;
--> [id int4 | title text | count int8]
--> 1 | b | 1
CREATE TABLE tuned (rel regclass, kind regtype) WITH (autovacuum_vacuum_scale_factor = 0.01, toast.autovacuum_enabled = false);
--> CREATE TABLE
ALTER TABLE tuned SET (autovacuum_analyze_threshold = 'many');
--> ERROR 22023: invalid value for integer option "autovacuum_analyze_threshold": many
INSERT INTO tuned VALUES ('log', 'int4');
--> INSERT 0 1
SELECT rel, rel::text, kind, (SELECT reloptions FROM pg_class WHERE relname = 'tuned') FROM tuned WHERE rel = 'log'::regclass;
--> [rel regclass | rel text | kind regtype | reloptions text[]]
--> log | log | integer | {autovacuum_vacuum_scale_factor=0.01}
CREATE SCHEMA other;
--> CREATE SCHEMA
CREATE TABLE other.log AS SELECT 7 AS n;
--> SELECT 1
SELECT other.log.n, count(*) FROM log, other.log GROUP BY 1;
--> [n int4 | count int8]
--> 7 | 3
SELECT log.n FROM log, other.log;
--> ERROR 42P09: table reference "log" is ambiguous
DROP SCHEMA other CASCADE;
--> DROP SCHEMA
SET standard_conforming_strings = off;
--> SET
SELECT 'a', E'b\tc';
--> [?column? text | ?column? text]
--> a | "b\x09c"
RESET standard_conforming_strings;
--> RESET
-- The catalog.
SELECT * FROM pg_timezone_names WHERE name IN ('UTC', 'Asia/Kolkata') ORDER BY 1;
--> [name text | abbrev text | utc_offset interval | is_dst bool]
--> Asia/Kolkata | IST | 05:30:00 | f
--> UTC | UTC | 00:00:00 | f
SELECT * FROM pg_timezone_abbrevs WHERE abbrev IN ('CEST', 'MSK') ORDER BY 1;
--> [abbrev text | utc_offset interval | is_dst bool]
--> CEST | 02:00:00 | t
--> MSK | 03:00:00 | f
PREPARE lookup (int, text) AS SELECT $1, $2;
--> PREPARE
SELECT name, parameter_types, from_sql FROM pg_prepared_statements;
--> [name text | parameter_types regtype[] | from_sql bool]
--> lookup | {integer,text} | t
SELECT name, default_version FROM pg_available_extensions WHERE name IN ('citext', 'plpgsql') ORDER BY 1;
--> [name name | default_version text]
--> citext | 1.6
--> plpgsql | 1.0
SELECT castcontext, castmethod FROM pg_cast WHERE castsource = 'int8'::regtype AND casttarget = 'int4'::regtype;
--> [castcontext "char" | castmethod "char"]
--> a | f
SELECT parse_ident('A."b C".d'), parse_ident('a.b(int)', false);
--> [parse_ident text[] | parse_ident text[]]
--> {a,"b C",d} | {a,b}
SELECT parse_ident('a.b(int)');
--> ERROR 22023: string is not a valid identifier: "a.b(int)"
SELECT information_schema._pg_numeric_precision(1700, 655366), information_schema._pg_char_max_length(1043, 11);
--> [_pg_numeric_precision int4 | _pg_char_max_length int4]
--> 10 | 7
SELECT '-1'::xid8 > '1'::xid8 AS later;
--> [later bool]
--> t
-- differs: no bigint holds that number, so it is refused
--< ERROR 0A000: an xid8 that is negative or above 9223372036854775807 is not supported
