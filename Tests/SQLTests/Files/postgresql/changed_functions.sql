-- Defaults of arguments and of views' columns follow a renamed function, and go with a dropped one.
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
CREATE FUNCTION total(x int DEFAULT one(), y int DEFAULT one()) RETURNS int LANGUAGE sql AS 'SELECT x + y';
--> CREATE FUNCTION
CREATE TABLE pair (a int, b int);
--> CREATE TABLE
CREATE VIEW pairs AS SELECT * FROM pair;
--> CREATE VIEW
ALTER VIEW pairs ALTER b SET DEFAULT one();
--> ALTER VIEW
ALTER FUNCTION one RENAME TO unit;
--> ALTER FUNCTION
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 9';
--> CREATE FUNCTION
SELECT total();
--> [total int4]
--> 2
INSERT INTO pairs (a) VALUES (1) RETURNING *;
--> [a int4 | b int4]
--> 1 | 1
--> INSERT 0 1
SELECT count(*) > 0 AS ordered FROM pg_depend WHERE objid = 'total'::regproc AND refobjid = 'unit'::regproc;
--> [ordered bool]
--> t
DROP FUNCTION unit;
--> ERROR 2BP01: cannot drop function unit() because other objects depend on it
DROP FUNCTION unit CASCADE;
--> DROP FUNCTION
SELECT total(1, 2);
--> ERROR 42883: function total(integer, integer) does not exist
INSERT INTO pairs (a) VALUES (2) RETURNING *;
--> [a int4 | b int4]
--> 2 | NULL
--> INSERT 0 1
-- Columns that are named after a function or a type keep their names.
CREATE TYPE mood AS ENUM ('calm');
--> CREATE TYPE
CREATE VIEW from_call AS SELECT one FROM one() WITH ORDINALITY;
--> CREATE VIEW
CREATE VIEW from_query AS SELECT one, mood FROM (SELECT one()::text, 'calm'::mood ORDER BY one) AS q;
--> CREATE VIEW
ALTER FUNCTION one RENAME TO nine;
--> ALTER FUNCTION
ALTER TYPE mood RENAME TO temper;
--> ALTER TYPE
SELECT * FROM from_call;
--> [one int4]
--> 9
SELECT one, mood::text FROM from_query;
--> [one text | mood text]
--> 9 | calm
-- A new overload takes over no stored call.
CREATE FUNCTION width(x bigint) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 8';
--> CREATE FUNCTION
CREATE TABLE sized (a int, b int DEFAULT width(-1), c int GENERATED ALWAYS AS (width(a)) STORED);
--> CREATE TABLE
CREATE VIEW widths AS SELECT width(x => width(1) + 1);
--> CREATE VIEW
CREATE FUNCTION width(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 4';
--> CREATE FUNCTION
INSERT INTO sized (a) VALUES (1) RETURNING *;
--> [a int4 | b int4 | c int4]
--> 1 | 8 | 8
--> INSERT 0 1
SELECT * FROM widths;
--> [width int4]
--> 8
-- Row types, polymorphic defaults and regproc constants do not follow the search path.
CREATE SCHEMA near;
--> CREATE SCHEMA
CREATE SCHEMA far;
--> CREATE SCHEMA
CREATE TABLE near.shape (a int, b int);
--> CREATE TABLE
CREATE TABLE far.shape (b int, a int);
--> CREATE TABLE
CREATE FUNCTION near.place() RETURNS int LANGUAGE sql AS 'SELECT 1';
--> CREATE FUNCTION
SET search_path = near;
--> SET
CREATE VIEW public.shaped AS SELECT * FROM json_populate_record(NULL::shape, '{"a": 1, "b": 2}');
--> CREATE VIEW
CREATE VIEW public.named AS SELECT 'place'::regproc::text AS name;
--> CREATE VIEW
CREATE FUNCTION public.shown(x anyelement DEFAULT place()) RETURNS text LANGUAGE sql AS 'SELECT x::text';
--> CREATE FUNCTION
SET search_path = far, public;
--> SET
SELECT *, shown() FROM shaped, named;
--> [a int4 | b int4 | name text | shown text]
--> 1 | 2 | near.place | 1
RESET search_path;
--> RESET
ALTER TABLE near.shape RENAME TO form;
--> ALTER TABLE
ALTER TABLE near.form SET SCHEMA far;
--> ALTER TABLE
SELECT * FROM shaped;
--> [a int4 | b int4]
--> 1 | 2
-- Checks follow a new body at once, and indexes at REINDEX.
CREATE FUNCTION bucket(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x';
--> CREATE FUNCTION
-- unpartitioned: the unique index lacks the partition key
CREATE TABLE entry (a int CHECK (bucket(a) < 100));
--> CREATE TABLE
CREATE UNIQUE INDEX entry_bucket ON entry (bucket(a));
--> CREATE INDEX
COMMENT ON INDEX entry_bucket IS 'kept';
--> COMMENT
INSERT INTO entry VALUES (1), (50);
--> INSERT 0 2
CREATE OR REPLACE FUNCTION bucket(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x / 10 * 100';
--> CREATE FUNCTION
-- session: b
INSERT INTO entry VALUES (20);
--> ERROR 23514: new row for relation "entry" violates check constraint "entry_a_check"
REINDEX TABLE entry;
--> REINDEX
INSERT INTO entry VALUES (2);
--> ERROR 23505: duplicate key value violates unique constraint "entry_bucket"
SELECT obj_description('entry_bucket'::regclass, 'pg_class');
--> [obj_description text]
--> kept
-- An index on the whole row follows the table's name and columns.
CREATE FUNCTION printed(r anyelement) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'DECLARE t text := r::text; BEGIN RETURN t; END';
--> CREATE FUNCTION
-- unpartitioned: the index names its table
CREATE TABLE draft (a int);
--> CREATE TABLE
CREATE INDEX ON draft (printed(draft));
--> CREATE INDEX
ALTER TABLE draft RENAME TO letter;
--> ALTER TABLE
INSERT INTO letter VALUES (1);
--> INSERT 0 1
ALTER TABLE letter ADD b int DEFAULT 2;
--> ALTER TABLE
SELECT * FROM letter WHERE printed(letter) LIKE '%,2)';
--> [a int4 | b int4]
--> 1 | 2
