-- What a client is told when a statement is wrong: the SQLSTATE is what programs look at.
CREATE TABLE t (id int PRIMARY KEY, a int, b text, d date);
--> CREATE TABLE
INSERT INTO t VALUES (1, 1, 'one', '2024-01-01'), (2, NULL, 'two', NULL);
--> INSERT 0 2
SELEC 1;
--> ERROR 42601: syntax error at or near "SELEC"
SELECT 1 +;
--> ERROR 42601: syntax error at end of input
SELECT * FROM nowhere;
--> ERROR 42P01: relation "nowhere" does not exist
SELECT nothing FROM t;
--> ERROR 42703: column "nothing" does not exist
SELECT t.nothing FROM t;
--> ERROR 42703: column t.nothing does not exist
SELECT x.id FROM t;
--> ERROR 42P01: missing FROM-clause entry for table "x"
SELECT id FROM t a, t b;
--> ERROR 42702: column reference "id" is ambiguous
SELECT * FROM t a, t a;
--> ERROR 42712: table name "a" specified more than once
SELECT nofunction(1);
--> ERROR 42883: function nofunction(integer) does not exist
SELECT length(1, 2);
--> ERROR 42883: function length(integer, integer) does not exist
SELECT length(5);
--> ERROR 42883: function length(integer) does not exist
SELECT 'a' + 1;
--> ERROR 22P02: invalid input syntax for type integer: "a"
SELECT b + 1 FROM t;
--> ERROR 42883: operator does not exist: text + integer
SELECT 1 = 'x';
--> ERROR 22P02: invalid input syntax for type integer: "x"
SELECT a = b FROM t;
--> ERROR 42883: operator does not exist: integer = text
SELECT a || 1 FROM t;
--> ERROR 42883: operator does not exist: integer || integer
SELECT -b FROM t;
--> ERROR 42883: operator does not exist: - text
SELECT 1::nothing;
--> ERROR 42704: type "nothing" does not exist
SELECT 'x'::int;
--> ERROR 22P02: invalid input syntax for type integer: "x"
SELECT '99999999999'::int;
--> ERROR 22003: value "99999999999" is out of range for type integer
SELECT 2147483647 + 1;
--> ERROR 22003: integer out of range
SELECT 9223372036854775807 + 1;
--> ERROR 22003: bigint out of range
SELECT 32767::int2 + 1::int2;
--> ERROR 22003: smallint out of range
SELECT 1 / 0;
--> ERROR 22012: division by zero
SELECT 1.0 / 0;
--> ERROR 22012: division by zero
SELECT 1 % 0;
--> ERROR 22012: division by zero
SELECT sqrt(-1);
--> ERROR 2201F: cannot take square root of a negative number
SELECT ln(0);
--> ERROR 2201E: cannot take logarithm of zero
SELECT 1e308::float8 * 10;
--> ERROR 22003: value out of range: overflow
SELECT '2024-13-01'::date;
--> ERROR 22008: date/time field value out of range: "2024-13-01"
SELECT 'x'::date;
--> ERROR 22007: invalid input syntax for type date: "x"
SELECT date '294277-01-01' + 1000000000;
--> [?column? date]
--> 3032184-01-04
SELECT interval 'x';
--> ERROR 22007: invalid input syntax for type interval: "x"
SELECT timestamp '2024-01-01' at time zone 'Nowhere';
--> ERROR 22023: time zone "Nowhere" not recognized
SELECT chr(0);
--> ERROR 54000: null character not permitted
SELECT substring('abc', 1, -1);
--> ERROR 22011: negative substring length not allowed
SELECT 100000::int2;
--> ERROR 22003: smallint out of range
SELECT 123.456::numeric(4,2);
--> ERROR 22003: numeric field overflow
SELECT b FROM t GROUP BY a;
--> ERROR 42803: column "t.b" must appear in the GROUP BY clause or be used in an aggregate function
SELECT a, count(*) FROM t;
--> ERROR 42803: column "t.a" must appear in the GROUP BY clause or be used in an aggregate function
SELECT count(*) FROM t WHERE count(*) > 1;
--> ERROR 42803: aggregate functions are not allowed in WHERE
SELECT sum(count(*)) FROM t;
--> ERROR 42803: aggregate function calls cannot be nested
SELECT sum(b) FROM t;
--> ERROR 42883: function sum(text) does not exist
SELECT a FROM t ORDER BY 3;
--> ERROR 42P10: ORDER BY position 3 is not in select list
SELECT DISTINCT a FROM t ORDER BY b;
--> ERROR 42P10: for SELECT DISTINCT, ORDER BY expressions must appear in select list
SELECT 1 UNION SELECT 1, 2;
--> ERROR 42601: each UNION query must have the same number of columns
SELECT 1 UNION SELECT 'x'::text;
--> ERROR 42804: UNION types integer and text cannot be matched
SELECT 1 LIMIT -1;
--> ERROR 2201W: LIMIT must not be negative
SELECT * FROM t LIMIT 'x';
--> ERROR 22P02: invalid input syntax for type bigint: "x"
SELECT (SELECT id, a FROM t);
--> ERROR 42601: subquery must return only one column
SELECT (SELECT id FROM t);
--> ERROR 21000: more than one row returned by a subquery used as an expression
SELECT * FROM t WHERE a;
--> ERROR 42804: argument of WHERE must be type boolean, not type integer
SELECT * FROM t WHERE id IN (SELECT id, a FROM t);
--> ERROR 42601: subquery has too many columns
SELECT CASE WHEN true THEN 1 ELSE 'x' END;
--> ERROR 22P02: invalid input syntax for type integer: "x"
SELECT CASE WHEN true THEN 1 ELSE b END FROM t;
--> ERROR 42804: CASE types text and integer cannot be matched
SELECT coalesce(1, 'x'::text);
--> ERROR 42804: COALESCE types integer and text cannot be matched
SELECT row_number() FROM t;
--> ERROR 42809: window function row_number requires an OVER clause
SELECT id FROM t WHERE row_number() OVER () = 1;
--> ERROR 42P20: window functions are not allowed in WHERE
SELECT * FROM t JOIN t u ON id = 1;
--> ERROR 42702: column reference "id" is ambiguous
SELECT * FROM t JOIN t u USING (nothing);
--> ERROR 42703: column "nothing" specified in USING clause does not exist in left table
SELECT $1;
--> ERROR 42P02: there is no parameter $1
-- differs in prepared: the protocol misses the value first, as in PostgreSQL
--< ERROR 08P01: bind message supplies 0 parameters, but prepared statement "" requires 1
INSERT INTO t VALUES (1);
--> ERROR 23505: duplicate key value violates unique constraint "t_pkey"
INSERT INTO t VALUES (3, 'x');
--> ERROR 22P02: invalid input syntax for type integer: "x"
INSERT INTO t VALUES (3, 1.5, 2, '2024-01-01');
--> INSERT 0 1
INSERT INTO t (id, id) VALUES (3, 3);
--> ERROR 42701: column "id" specified more than once
INSERT INTO t (id) VALUES (3, 4);
--> ERROR 42601: INSERT has more expressions than target columns
INSERT INTO t (id, a) VALUES (3);
--> ERROR 42601: INSERT has more target columns than expressions
INSERT INTO t VALUES (3, b);
--> ERROR 42703: column "b" does not exist
INSERT INTO t SELECT 'x', 1;
--> ERROR 22P02: invalid input syntax for type integer: "x"
UPDATE t SET nothing = 1;
--> ERROR 42703: column "nothing" of relation "t" does not exist
UPDATE t SET a = 'x';
--> ERROR 22P02: invalid input syntax for type integer: "x"
UPDATE t SET a = b;
--> ERROR 42804: column "a" is of type integer but expression is of type text
UPDATE t SET a = 1, a = 2;
--> ERROR 42601: multiple assignments to same column "a"
UPDATE nowhere SET a = 1;
--> ERROR 42P01: relation "nowhere" does not exist
UPDATE t SET id = NULL;
--> ERROR 23502: null value in column "id" of relation "t" violates not-null constraint
DELETE FROM t WHERE nothing = 1;
--> ERROR 42703: column "nothing" does not exist
DELETE FROM nowhere;
--> ERROR 42P01: relation "nowhere" does not exist
CREATE TABLE t (id int);
--> ERROR 42P07: relation "t" already exists
CREATE TABLE IF NOT EXISTS t (id int);
--> CREATE TABLE
CREATE TABLE u (a int, a int);
--> ERROR 42701: column "a" specified more than once
CREATE TABLE u (a nothing);
--> ERROR 42704: type "nothing" does not exist
CREATE TABLE u (a int PRIMARY KEY, b int PRIMARY KEY);
--> ERROR 42P16: multiple primary keys for table "u" are not allowed
CREATE TABLE u (a int DEFAULT 'x');
--> ERROR 22P02: invalid input syntax for type integer: "x"
CREATE TABLE u (a int, CHECK (b > 1));
--> ERROR 42703: column "b" does not exist
CREATE TABLE u (a int, UNIQUE (b));
--> ERROR 42703: column "b" named in key does not exist
CREATE INDEX ON t (nothing);
--> ERROR 42703: column "nothing" does not exist
CREATE INDEX ON nowhere (a);
--> ERROR 42P01: relation "nowhere" does not exist
CREATE VIEW v AS SELECT nothing FROM t;
--> ERROR 42703: column "nothing" does not exist
CREATE VIEW t AS SELECT 1;
--> ERROR 42P07: relation "t" already exists
DROP TABLE nowhere;
--> ERROR 42P01: table "nowhere" does not exist
DROP TABLE IF EXISTS nowhere;
--> DROP TABLE
DROP VIEW t;
--> ERROR 42809: "t" is not a view
DROP SEQUENCE nowhere;
--> ERROR 42P01: sequence "nowhere" does not exist
DROP INDEX nowhere;
--> ERROR 42704: index "nowhere" does not exist
CREATE VIEW v AS SELECT id FROM t;
--> CREATE VIEW
DROP TABLE t;
--> ERROR 2BP01: cannot drop table t because other objects depend on it
DROP VIEW v;
--> DROP VIEW
SET nothing = 1;
--> ERROR 42704: unrecognized configuration parameter "nothing"
SET work_mem = 'x';
--> ERROR 22023: invalid value for parameter "work_mem": "x"
SHOW nothing;
--> ERROR 42704: unrecognized configuration parameter "nothing"
SET TimeZone = 'Nowhere';
--> ERROR 22023: invalid value for parameter "TimeZone": "Nowhere"
SELECT currval('nowhere');
--> ERROR 42P01: relation "nowhere" does not exist
SELECT 'nowhere'::regclass;
--> ERROR 42P01: relation "nowhere" does not exist
SELECT '{1,2'::int[];
--> ERROR 22P02: malformed array literal: "{1,2"
SELECT ARRAY[1, 'x'];
--> ERROR 22P02: invalid input syntax for type integer: "x"
SELECT '{bad json'::jsonb;
--> ERROR 22P02: invalid input syntax for type json
EXECUTE nothing;
--> ERROR 26000: prepared statement "nothing" does not exist
DEALLOCATE nothing;
--> ERROR 26000: prepared statement "nothing" does not exist
COPY nowhere FROM STDIN;
\.
--> ERROR 42P01: relation "nowhere" does not exist
COPY (SELECT nothing FROM t) TO STDOUT;
--> ERROR 42703: column "nothing" does not exist
SELECT id FROM t ORDER BY id;
--> [id int4]
--> 1
--> 2
--> 3
DROP TABLE t;
--> DROP TABLE
