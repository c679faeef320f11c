-- Defaults of arguments and of views' columns follow a renamed function, and go with a dropped one.
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION total(x int DEFAULT one(), y int DEFAULT one()) RETURNS int LANGUAGE sql AS 'SELECT x + y';
CREATE TABLE pair (a int, b int);
CREATE VIEW pairs AS SELECT * FROM pair;
ALTER VIEW pairs ALTER b SET DEFAULT one();
ALTER FUNCTION one RENAME TO unit;
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 9';
SELECT total();
INSERT INTO pairs (a) VALUES (1) RETURNING *;
SELECT count(*) > 0 AS ordered FROM pg_depend WHERE objid = 'total'::regproc AND refobjid = 'unit'::regproc;
DROP FUNCTION unit;
DROP FUNCTION unit CASCADE;
SELECT total(1, 2);
INSERT INTO pairs (a) VALUES (2) RETURNING *;
-- Columns that are named after a function or a type keep their names.
CREATE TYPE mood AS ENUM ('calm');
CREATE VIEW from_call AS SELECT one FROM one() WITH ORDINALITY;
CREATE VIEW from_query AS SELECT one, mood FROM (SELECT one()::text, 'calm'::mood ORDER BY one) AS q;
ALTER FUNCTION one RENAME TO nine;
ALTER TYPE mood RENAME TO temper;
SELECT * FROM from_call;
SELECT one, mood::text FROM from_query;
-- A new overload takes over no stored call.
CREATE FUNCTION width(x bigint) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 8';
CREATE TABLE sized (a int, b int DEFAULT width(-1), c int GENERATED ALWAYS AS (width(a)) STORED);
CREATE VIEW widths AS SELECT width(x => width(1) + 1);
CREATE FUNCTION width(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 4';
INSERT INTO sized (a) VALUES (1) RETURNING *;
SELECT * FROM widths;
-- Row types, polymorphic defaults and regproc constants do not follow the search path.
CREATE SCHEMA near;
CREATE SCHEMA far;
CREATE TABLE near.shape (a int, b int);
CREATE TABLE far.shape (b int, a int);
CREATE FUNCTION near.place() RETURNS int LANGUAGE sql AS 'SELECT 1';
SET search_path = near;
CREATE VIEW public.shaped AS SELECT * FROM json_populate_record(NULL::shape, '{"a": 1, "b": 2}');
CREATE VIEW public.named AS SELECT 'place'::regproc::text AS name;
CREATE FUNCTION public.shown(x anyelement DEFAULT place()) RETURNS text LANGUAGE sql AS 'SELECT x::text';
SET search_path = far, public;
SELECT *, shown() FROM shaped, named;
RESET search_path;
ALTER TABLE near.shape RENAME TO form;
ALTER TABLE near.form SET SCHEMA far;
SELECT * FROM shaped;
-- Checks follow a new body at once, and indexes at REINDEX.
CREATE FUNCTION bucket(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x';
-- unpartitioned: the unique index lacks the partition key
CREATE TABLE entry (a int CHECK (bucket(a) < 100));
CREATE UNIQUE INDEX entry_bucket ON entry (bucket(a));
COMMENT ON INDEX entry_bucket IS 'kept';
INSERT INTO entry VALUES (1), (50);
CREATE OR REPLACE FUNCTION bucket(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x / 10 * 100';
-- session: b
INSERT INTO entry VALUES (20);
REINDEX TABLE entry;
INSERT INTO entry VALUES (2);
SELECT obj_description('entry_bucket'::regclass, 'pg_class');
-- An index on the whole row follows the table's name and columns.
CREATE FUNCTION printed(r anyelement) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'DECLARE t text := r::text; BEGIN RETURN t; END';
-- unpartitioned: the index names its table
CREATE TABLE draft (a int);
CREATE INDEX ON draft (printed(draft));
ALTER TABLE draft RENAME TO letter;
INSERT INTO letter VALUES (1);
ALTER TABLE letter ADD b int DEFAULT 2;
SELECT * FROM letter WHERE printed(letter) LIKE '%,2)';
