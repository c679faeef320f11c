-- USAGE on a schema is needed to look up a name in it. Stored definitions are not checked again.
CREATE ROLE visitor LOGIN PASSWORD 'abc';
--> CREATE ROLE
CREATE SCHEMA vault;
--> CREATE SCHEMA
CREATE SCHEMA hall;
--> CREATE SCHEMA
GRANT USAGE, CREATE ON SCHEMA hall TO visitor;
--> GRANT
CREATE TYPE vault.mood AS ENUM ('sad', 'glad');
--> CREATE TYPE
CREATE FUNCTION vault.twice(n int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2 * n';
--> CREATE FUNCTION
CREATE FUNCTION vault.thrice(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 3 * n; END';
--> CREATE FUNCTION
CREATE FUNCTION vault.stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN new.note = ''fired''; RETURN new; END';
--> CREATE FUNCTION
CREATE OPERATOR vault.@@@ (RIGHTARG = int, FUNCTION = vault.twice);
--> CREATE OPERATOR
CREATE COLLATION vault.plain FROM "C";
--> CREATE COLLATION
CREATE DOMAIN vault.small AS int CHECK (vault.twice(VALUE) < 100);
--> CREATE DOMAIN
CREATE SEQUENCE vault.numbers;
--> CREATE SEQUENCE
CREATE TABLE vault.item (id int PRIMARY KEY, place text);
--> CREATE TABLE
INSERT INTO vault.item VALUES (1, 'vault'), (2, 'vault');
--> INSERT 0 2
CREATE TABLE vault.gold (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE hall.item (id int PRIMARY KEY, place text);
--> CREATE TABLE
INSERT INTO hall.item VALUES (1, 'hall');
--> INSERT 0 1
CREATE VIEW hall.owned AS SELECT id, vault.twice(id), vault.thrice(id), 'sad'::vault.mood FROM vault.item;
--> CREATE VIEW
CREATE VIEW hall.invoked WITH (security_invoker) AS SELECT * FROM vault.item;
--> CREATE VIEW
CREATE TABLE hall.entry (id int PRIMARY KEY DEFAULT nextval('vault.numbers'), item int REFERENCES vault.item,
  mood vault.mood DEFAULT 'glad'::vault.mood CHECK (mood <> 'sad'::vault.mood), size vault.small DEFAULT vault.twice(4) CHECK (vault.thrice(size) > 0),
  double int GENERATED ALWAYS AS (vault.twice(item)) STORED, triple int GENERATED ALWAYS AS (vault.thrice(item)) STORED,
  note text COLLATE vault.plain);
--> CREATE TABLE
CREATE INDEX ON hall.entry (vault.twice(size));
--> CREATE INDEX
CREATE INDEX ON hall.entry (vault.thrice(size)) WHERE mood = 'glad'::vault.mood;
--> CREATE INDEX
CREATE TRIGGER stamp BEFORE INSERT ON hall.entry FOR EACH ROW
  WHEN (vault.thrice(new.item) > 0 AND new.mood = 'glad'::vault.mood) EXECUTE FUNCTION vault.stamp();
--> CREATE TRIGGER
ALTER TABLE hall.entry ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY known ON hall.entry USING (item IN (SELECT id FROM vault.item) AND vault.thrice(item) > 0);
--> CREATE POLICY
CREATE TABLE hall.inbox (id int PRIMARY KEY);
--> CREATE TABLE
CREATE RULE keep AS ON INSERT TO hall.inbox DO ALSO INSERT INTO vault.gold VALUES (vault.thrice(new.id));
--> CREATE RULE
CREATE FUNCTION hall.bound() RETURNS bigint LANGUAGE sql BEGIN ATOMIC SELECT count(*) FROM vault.item; END;
--> CREATE FUNCTION
CREATE FUNCTION hall.late() RETURNS SETOF int STABLE LANGUAGE sql AS 'SELECT id FROM vault.item';
--> CREATE FUNCTION
CREATE FUNCTION hall.typed() RETURNS text LANGUAGE plpgsql AS $$BEGIN RETURN 'sad'::vault.mood; END$$;
--> CREATE FUNCTION
CREATE FUNCTION hall.defined() RETURNS bigint SECURITY DEFINER LANGUAGE sql AS 'SELECT count(*) FROM vault.item';
--> CREATE FUNCTION
CREATE FUNCTION hall.defaulted(m vault.mood DEFAULT 'sad'::vault.mood, n int DEFAULT vault.thrice(1)) RETURNS text LANGUAGE plpgsql AS
  'BEGIN RETURN m::text || n; END';
--> CREATE FUNCTION
CREATE FUNCTION hall.declared() RETURNS int SECURITY DEFINER LANGUAGE plpgsql AS
  'DECLARE whole vault.item%rowtype; part vault.item.id%type = 7; BEGIN RETURN part; END';
--> CREATE FUNCTION
CREATE TABLE hall.kinds (id int PRIMARY KEY, kind regtype DEFAULT 'vault.mood'::regtype CHECK (kind = 'vault.mood'::regtype),
  more regtype[] DEFAULT '{vault.mood}');
--> CREATE TABLE
CREATE VIEW hall.named AS SELECT 'vault.mood'::regtype::text AS kind, 'vault.twice(int)'::regprocedure::text AS routine;
--> CREATE VIEW
GRANT ALL ON ALL TABLES IN SCHEMA vault, hall TO visitor;
--> GRANT
GRANT ALL ON vault.numbers TO visitor;
--> GRANT
SELECT nspacl::text, has_schema_privilege('visitor', oid, 'USAGE') FROM pg_namespace WHERE nspname = 'vault';
--> [nspacl text | has_schema_privilege bool]
--> NULL | f
-- session: b as visitor
SELECT * FROM vault.item;
--> ERROR 42501: permission denied for schema vault
SELECT * FROM vault.missing;
--> ERROR 42501: permission denied for schema vault
INSERT INTO vault.item VALUES (3, 'new');
--> ERROR 42501: permission denied for schema vault
UPDATE vault.item SET place = 'new';
--> ERROR 42501: permission denied for schema vault
DELETE FROM vault.gold;
--> ERROR 42501: permission denied for schema vault
TRUNCATE vault.gold;
--> ERROR 42501: permission denied for schema vault
COPY vault.item TO STDOUT;
--> ERROR 42501: permission denied for schema vault
EXPLAIN SELECT * FROM vault.item;
--> ERROR 42501: permission denied for schema vault
PREPARE never AS SELECT * FROM vault.item;
--> ERROR 42501: permission denied for schema vault
BEGIN;
--> BEGIN
LOCK vault.item;
--> ERROR 42501: permission denied for schema vault
ROLLBACK;
--> ROLLBACK
SELECT vault.twice(1);
--> ERROR 42501: permission denied for schema vault
SELECT vault.missing(1);
--> ERROR 42501: permission denied for schema vault
SELECT * FROM vault.thrice(1);
--> ERROR 42501: permission denied for schema vault
SELECT OPERATOR(vault.@@@) 1;
--> ERROR 42501: permission denied for schema vault
SELECT 'a' COLLATE vault.plain;
--> ERROR 42501: permission denied for schema vault
SELECT 'sad'::vault.mood;
--> ERROR 42501: permission denied for schema vault
SELECT NULL::vault.item;
--> ERROR 42501: permission denied for schema vault
SELECT nextval('vault.numbers');
--> ERROR 42501: permission denied for schema vault
SELECT nextval(name) FROM (VALUES ('vault.numbers')) v (name);
--> ERROR 42501: permission denied for schema vault
SELECT * FROM vault.numbers;
--> ERROR 42501: permission denied for schema vault
SELECT to_regclass('vault.item');
--> ERROR 42501: permission denied for schema vault
SELECT 'vault.mood'::regtype;
--> ERROR 42501: permission denied for schema vault
SELECT 'vault.mood[]'::regtype;
--> ERROR 42501: permission denied for schema vault
SELECT 'vault.missing'::regtype;
--> ERROR 42501: permission denied for schema vault
SELECT 'vault.twice'::regproc;
--> ERROR 42501: permission denied for schema vault
SELECT 'vault.twice(int)'::regprocedure;
--> ERROR 42501: permission denied for schema vault
SELECT 'hall.defaulted(vault.mood, int)'::regprocedure;
--> ERROR 42501: permission denied for schema vault
SELECT name::regtype::text FROM (VALUES ('vault.mood')) v (name);
--> ERROR 42501: permission denied for schema vault
-- differs: a cast at run time is not checked, because stored array literals are read by the same cast
--< [name text]
--< vault.mood
SELECT name::regproc::text FROM (VALUES ('vault.twice')) v (name);
--> ERROR 42501: permission denied for schema vault
-- differs: a cast at run time is not checked, because stored array literals are read by the same cast
--< [name text]
--< vault.twice
SELECT to_regtype('vault.mood');
--> ERROR 42501: permission denied for schema vault
SELECT to_regprocedure('vault.twice(int)');
--> ERROR 42501: permission denied for schema vault
SELECT has_type_privilege('vault.mood', 'USAGE');
--> ERROR 42501: permission denied for schema vault
SELECT has_function_privilege('vault.twice(int)', 'EXECUTE');
--> ERROR 42501: permission denied for schema vault
SELECT 'pg_catalog.int4'::regtype::text, 'hall.bound'::regproc::text;
--> [text text | text text]
--> integer | hall.bound
DO 'DECLARE whole vault.item%rowtype; BEGIN END';
--> ERROR 42501: permission denied for schema vault
DO 'DECLARE part vault.item.id%type; BEGIN END';
--> ERROR 42501: permission denied for schema vault
DO 'DECLARE plain vault.mood; BEGIN END';
--> ERROR 42501: permission denied for schema vault
DO 'DECLARE whole hall.item%rowtype; part hall.item.id%type; BEGIN END';
--> DO
SELECT has_table_privilege('vault.item', 'SELECT');
--> ERROR 42501: permission denied for schema vault
CREATE TABLE vault.mine (id int);
--> ERROR 42501: permission denied for schema vault
CREATE TABLE hall.mine (m vault.mood);
--> ERROR 42501: permission denied for schema vault
CREATE TABLE hall.mine (LIKE vault.item);
--> ERROR 42501: permission denied for schema vault
CREATE TABLE hall.mine (id int REFERENCES vault.item);
--> ERROR 42501: permission denied for schema vault
CREATE TABLE hall.mine (id int DEFAULT vault.twice(1));
--> ERROR 42501: permission denied for schema vault
CREATE TABLE hall.mine (id int CHECK (vault.twice(id) > 0));
--> ERROR 42501: permission denied for schema vault
CREATE VIEW hall.mine AS SELECT * FROM vault.item;
--> ERROR 42501: permission denied for schema vault
SELECT * FROM hall.late();
--> ERROR 42501: permission denied for schema vault
SELECT hall.typed();
--> ERROR 42501: permission denied for schema vault
-- Stored definitions.
SELECT id, twice, thrice, mood::text FROM hall.owned;
--> [id int4 | twice int4 | thrice int4 | mood text]
--> 1 | 2 | 3 | sad
--> 2 | 4 | 6 | sad
SELECT * FROM hall.invoked;
--> [id int4 | place text]
--> 1 | vault
--> 2 | vault
UPDATE hall.invoked SET place = 'vault' WHERE id = 2;
--> UPDATE 1
INSERT INTO hall.entry (item) VALUES (2) RETURNING id, mood::text, size, double, triple, note;
--> [id int4 | mood text | size int4 | double int4 | triple int4 | note text]
--> 1 | glad | 8 | 4 | 6 | fired
--> INSERT 0 1
UPDATE hall.entry SET size = 9, mood = 'glad' RETURNING size;
--> [size int4]
--> 9
--> UPDATE 1
INSERT INTO hall.kinds VALUES (1) RETURNING kind::text, more::text, more[1] = kind AS same;
--> [kind text | more text | same bool]
--> vault.mood | {vault.mood} | t
--> INSERT 0 1
SELECT *, hall.declared() FROM hall.named;
--> [kind text | routine text | declared int4]
--> vault.mood | vault.twice(integer) | 7
INSERT INTO hall.inbox VALUES (5);
--> INSERT 0 1
SELECT hall.bound(), hall.defined(), hall.defaulted();
--> [bound int8 | defined int8 | defaulted text]
--> 2 | 2 | sad3
SELECT count(pg_get_constraintdef(oid)) FROM pg_constraint WHERE conrelid = 'hall.entry'::regclass;
--> [count int8]
--> 4
CREATE TEMP TABLE scratch (id int);
--> CREATE TABLE
SELECT count(*) FROM pg_temp.scratch, pg_catalog.pg_class, information_schema.tables;
--> [count int8]
--> 0
-- The search path follows GRANT and REVOKE of other sessions, also for prepared statements.
SET search_path = vault, hall;
--> SET
SELECT current_schema, current_schemas(false);
--> [current_schema name | current_schemas name[]]
--> hall | {hall}
SELECT twice(1);
--> ERROR 42883: function twice(integer) does not exist
SELECT 'sad'::mood;
--> ERROR 42704: type "mood" does not exist
SELECT * FROM gold;
--> ERROR 42P01: relation "gold" does not exist
PREPARE by_path AS SELECT place FROM item WHERE id = 1;
--> PREPARE
EXECUTE by_path;
--> [place text]
--> hall
SELECT place FROM item WHERE id = 1;
--> [place text]
--> hall
CREATE TABLE made (id int);
--> CREATE TABLE
SELECT 'hall.made'::regclass::text;
--> [text text]
--> made
-- session: main
GRANT USAGE ON SCHEMA vault TO visitor;
--> GRANT
-- session: b
EXECUTE by_path;
--> [place text]
--> vault
SELECT place FROM item WHERE id = 1;
--> [place text]
--> vault
SELECT current_schema, twice(1), 'sad'::mood::text, hall.typed();
--> [current_schema name | twice int4 | text text | typed text]
--> vault | 2 | sad | sad
PREPARE by_name AS SELECT place FROM vault.item WHERE id = 1;
--> PREPARE
PREPARE by_type AS SELECT 'sad'::vault.mood::text;
--> PREPARE
EXECUTE by_name;
--> [place text]
--> vault
EXECUTE by_type;
--> [text text]
--> sad
SELECT * FROM hall.late();
--> [late int4]
--> 1
--> 2
-- session: main
REVOKE USAGE ON SCHEMA vault FROM visitor;
--> REVOKE
-- session: b
EXECUTE by_path;
--> [place text]
--> hall
SELECT place FROM item WHERE id = 1;
--> [place text]
--> hall
EXECUTE by_name;
--> ERROR 42501: permission denied for schema vault
EXECUTE by_type;
--> ERROR 42501: permission denied for schema vault
SELECT * FROM hall.late();
--> ERROR 42501: permission denied for schema vault
SELECT hall.typed();
--> ERROR 42501: permission denied for schema vault
DROP TABLE scratch, made;
--> DROP TABLE
-- session: main
-- The transaction's own grants count, and so does SET ROLE.
SET search_path = vault, hall;
--> SET
BEGIN;
--> BEGIN
GRANT USAGE ON SCHEMA vault TO visitor;
--> GRANT
SET LOCAL ROLE visitor;
--> SET
SELECT place FROM item WHERE id = 1;
--> [place text]
--> vault
ROLLBACK;
--> ROLLBACK
SET ROLE visitor;
--> SET
SELECT place FROM item WHERE id = 1;
--> [place text]
--> hall
RESET ROLE;
--> RESET
SELECT place FROM item WHERE id = 1;
--> [place text]
--> vault
RESET search_path;
--> RESET
-- Privileges stay when a schema takes or loses the name public.
BEGIN;
--> BEGIN
CREATE SCHEMA next;
--> CREATE SCHEMA
ALTER SCHEMA public RENAME TO former;
--> ALTER SCHEMA
ALTER SCHEMA next RENAME TO public;
--> ALTER SCHEMA
SELECT has_schema_privilege('visitor', 'former', 'USAGE') AS former, has_schema_privilege('visitor', 'public', 'USAGE') AS next;
--> [former bool | next bool]
--> t | f
ROLLBACK;
--> ROLLBACK
SET client_min_messages = warning;
--> SET
DROP SCHEMA hall, vault CASCADE;
--> DROP SCHEMA
DROP ROLE visitor;
--> DROP ROLE
