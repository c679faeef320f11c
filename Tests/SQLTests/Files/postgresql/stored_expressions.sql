-- Stored expressions depend on neither the search path nor their spelling.
CREATE SCHEMA other;
--> CREATE SCHEMA
CREATE SCHEMA lib;
--> CREATE SCHEMA
CREATE TYPE phase AS ENUM ('open', 'shut');
--> CREATE TYPE
CREATE TYPE other.phase AS ENUM ('shut', 'open');
--> CREATE TYPE
CREATE FUNCTION other.lower(varchar) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT 'wrong'$$;
--> CREATE FUNCTION
CREATE FUNCTION lib.next(int) RETURNS int IMMUTABLE LANGUAGE sql AS $$SELECT $1 + 1$$;
--> CREATE FUNCTION
CREATE DOMAIN word AS varchar CHECK (lower(value) <> 'wrong' AND value <> '{}');
--> CREATE DOMAIN
-- unpartitioned: its unique index lacks the key
CREATE TABLE door (id int PRIMARY KEY, phase phase DEFAULT 'open' CHECK (phase <> 'shut'), name word,
  small text GENERATED ALWAYS AS (lower(name)) STORED, is_seen bool);
--> CREATE TABLE
CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN new.is_seen := true; RETURN new; END$$;
--> CREATE FUNCTION
CREATE TRIGGER see BEFORE INSERT OR UPDATE OF name ON door FOR EACH ROW
  WHEN (new.phase = $$open$$::PHASE AND lower(new.NAME) NOT IN ('wrong', $$it's::phase$$)) EXECUTE FUNCTION see();
--> CREATE TRIGGER
SET search_path = '';
--> SET
CREATE UNIQUE INDEX one_open ON public.door (lower(name)) WHERE (phase = 'open'::public.phase);
--> CREATE INDEX
SET search_path = other;
--> SET
INSERT INTO public.door (id, name) VALUES (1, 'A'), (2, 'B') RETURNING id, phase::text, small, is_seen;
--> [id int4 | phase text | small text | is_seen bool]
--> 1 | open | a | t
--> 2 | open | b | t
--> INSERT 0 2
INSERT INTO public.door (id, name) VALUES (3, 'a');
--> ERROR 23505: duplicate key value violates unique constraint "one_open"
ALTER TABLE public.door VALIDATE CONSTRAINT door_phase_check;
--> ALTER TABLE
ALTER DOMAIN public.word VALIDATE CONSTRAINT word_check;
--> ALTER DOMAIN
ALTER TABLE public.door RENAME phase TO state;
--> ALTER TABLE
ALTER TABLE public.door RENAME name TO "Label";
--> ALTER TABLE
RESET search_path;
--> RESET
ALTER TYPE phase RENAME VALUE 'open' TO 'ajar';
--> ALTER TYPE
ALTER TYPE phase RENAME TO stage;
--> ALTER TYPE
INSERT INTO door (id, "Label") VALUES (4, 'C'), (5, 'it''s::phase') RETURNING id, state::text, small, is_seen;
--> [id int4 | state text | small text | is_seen bool]
--> 4 | ajar | c | t
--> 5 | ajar | it's::phase | NULL
--> INSERT 0 2
UPDATE door SET "Label" = 'D' WHERE id = 5 RETURNING is_seen;
--> [is_seen bool]
--> t
--> UPDATE 1
ALTER TABLE door DROP state;
--> ERROR 2BP01: cannot drop column state of table door because other objects depend on it
ALTER TABLE door DROP state CASCADE;
--> ALTER TABLE
INSERT INTO door (id, "Label") VALUES (6, 'C') RETURNING is_seen;
--> [is_seen bool]
--> NULL
--> INSERT 0 1
-- Named and variadic arguments.
CREATE TABLE wait (id int PRIMARY KEY, span interval DEFAULT make_interval(days => 2),
  list text DEFAULT concat_ws(',', VARIADIC ARRAY['a', 'b']));
--> CREATE TABLE
INSERT INTO wait (id) VALUES (1) RETURNING span, list;
--> [span interval | list text]
--> 2 days | a,b
--> INSERT 0 1
-- Constants, types and arguments that are spelled like a column.
CREATE TABLE post (id int PRIMARY KEY, tag text CHECK (tag NOT IN ('mysql.expression(', 'tag cloud')),
  date date CHECK (date > '2000-01-01'::date), days int CHECK (make_interval(days => days) < '1 year'));
--> CREATE TABLE
ALTER TABLE post RENAME tag TO label;
--> ALTER TABLE
ALTER TABLE post RENAME date TO year;
--> ALTER TABLE
ALTER TABLE post RENAME days TO value;
--> ALTER TABLE
INSERT INTO post VALUES (1, 'tag cloud', '2001-01-01', 5);
--> ERROR 23514: new row for relation "post" violates check constraint "post_tag_check"
INSERT INTO post VALUES (2, 'label cloud', '2001-01-01', 5);
--> INSERT 0 1
-- unpartitioned: its unique index lacks the key
CREATE TABLE single (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO single VALUES (1);
--> INSERT 0 1
CREATE UNIQUE INDEX ON single ((true));
--> CREATE INDEX
INSERT INTO single VALUES (2) ON CONFLICT DO NOTHING;
--> INSERT 0 0
-- Partition keys.
CREATE TABLE gate (stage stage) PARTITION BY LIST ((stage = 'ajar'));
--> CREATE TABLE
CREATE TABLE gate_ajar PARTITION OF gate FOR VALUES IN (true);
--> CREATE TABLE
CREATE TABLE gate_rest PARTITION OF gate DEFAULT;
--> CREATE TABLE
INSERT INTO gate VALUES ('ajar'), ('shut');
--> INSERT 0 2
ALTER TABLE gate RENAME stage TO state;
--> ALTER TABLE
ALTER TYPE stage RENAME VALUE 'ajar' TO 'open';
--> ALTER TYPE
CREATE TABLE gate_shut PARTITION OF gate FOR VALUES IN (false);
--> ERROR 23514: updated partition constraint for default partition "gate_rest" would be violated by some row
-- Policies follow the tables, columns and functions that they name.
CREATE ROLE expression_reader;
--> CREATE ROLE
CREATE TABLE member (id int PRIMARY KEY, team int);
--> CREATE TABLE
CREATE TABLE paper (id int PRIMARY KEY, team int, level int);
--> CREATE TABLE
INSERT INTO member VALUES (1, 7);
--> INSERT 0 1
INSERT INTO paper VALUES (1, 7, 1), (2, 7, 2), (3, 8, 1);
--> INSERT 0 3
GRANT SELECT ON member, paper TO expression_reader;
--> GRANT
ALTER TABLE paper ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY own ON paper USING (EXISTS (SELECT 1 FROM member WHERE member.team = paper.team AND lib.next(level) = 2));
--> CREATE POLICY
ALTER TABLE member ADD level int DEFAULT 1;
--> ALTER TABLE
ALTER TABLE member RENAME team TO club;
--> ALTER TABLE
BEGIN;
--> BEGIN
ALTER TABLE paper RENAME team TO club;
--> ALTER TABLE
ALTER TABLE paper RENAME TO sheet;
--> ALTER TABLE
COMMIT;
--> COMMIT
ALTER TABLE member RENAME TO person;
--> ALTER TABLE
ALTER TABLE person DROP club;
--> ERROR 2BP01: cannot drop column club of table person because other objects depend on it
CREATE DOMAIN small AS int CHECK (lib.next(value) < 10);
--> CREATE DOMAIN
CREATE TABLE counter (id int PRIMARY KEY CHECK (lib.next(id) > 0), start int DEFAULT lib.next(1), step int DEFAULT 1::small,
  following int GENERATED ALWAYS AS (lib.next(id)) STORED);
--> CREATE TABLE
CREATE VIEW counted AS SELECT lib.next(id) AS n FROM counter;
--> CREATE VIEW
ALTER FUNCTION lib.next RENAME TO successor;
--> ALTER FUNCTION
ALTER SCHEMA lib RENAME TO library;
--> ALTER SCHEMA
INSERT INTO counter (id) VALUES (1) RETURNING *;
--> [id int4 | start int4 | step int4 | following int4]
--> 1 | 2 | 1 | 2
--> INSERT 0 1
SELECT * FROM counted;
--> [n int4]
--> 2
SET ROLE expression_reader;
--> SET
SELECT id FROM sheet;
--> [id int4]
--> 1
RESET ROLE;
--> RESET
-- What an expression needs is dropped only with CASCADE.
DROP DOMAIN small;
--> ERROR 2BP01: cannot drop type small because other objects depend on it
DROP DOMAIN small CASCADE;
--> DROP DOMAIN
DROP FUNCTION library.successor;
--> ERROR 2BP01: cannot drop function library.successor(integer) because other objects depend on it
DROP FUNCTION library.successor CASCADE;
--> DROP FUNCTION
INSERT INTO counter (id) VALUES (-5) RETURNING *;
--> [id int4 | start int4 | step int4]
--> -5 | NULL | NULL
--> INSERT 0 1
DROP TABLE sheet, person;
--> DROP TABLE
DROP ROLE expression_reader;
--> DROP ROLE
