-- Stored expressions depend on neither the search path nor their spelling.
CREATE SCHEMA other;
CREATE SCHEMA lib;
CREATE TYPE phase AS ENUM ('open', 'shut');
CREATE TYPE other.phase AS ENUM ('shut', 'open');
CREATE FUNCTION other.lower(varchar) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT 'wrong'$$;
CREATE FUNCTION lib.next(int) RETURNS int IMMUTABLE LANGUAGE sql AS $$SELECT $1 + 1$$;
CREATE DOMAIN word AS varchar CHECK (lower(value) <> 'wrong' AND value <> '{}');
-- unpartitioned: its unique index lacks the key
CREATE TABLE door (id int PRIMARY KEY, phase phase DEFAULT 'open' CHECK (phase <> 'shut'), name word,
  small text GENERATED ALWAYS AS (lower(name)) STORED, is_seen bool);
CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN new.is_seen := true; RETURN new; END$$;
CREATE TRIGGER see BEFORE INSERT OR UPDATE OF name ON door FOR EACH ROW
  WHEN (new.phase = $$open$$::PHASE AND lower(new.NAME) NOT IN ('wrong', $$it's::phase$$)) EXECUTE FUNCTION see();
SET search_path = '';
CREATE UNIQUE INDEX one_open ON public.door (lower(name)) WHERE (phase = 'open'::public.phase);
SET search_path = other;
INSERT INTO public.door (id, name) VALUES (1, 'A'), (2, 'B') RETURNING id, phase::text, small, is_seen;
INSERT INTO public.door (id, name) VALUES (3, 'a');
ALTER TABLE public.door VALIDATE CONSTRAINT door_phase_check;
ALTER DOMAIN public.word VALIDATE CONSTRAINT word_check;
ALTER TABLE public.door RENAME phase TO state;
ALTER TABLE public.door RENAME name TO "Label";
RESET search_path;
ALTER TYPE phase RENAME VALUE 'open' TO 'ajar';
ALTER TYPE phase RENAME TO stage;
INSERT INTO door (id, "Label") VALUES (4, 'C'), (5, 'it''s::phase') RETURNING id, state::text, small, is_seen;
UPDATE door SET "Label" = 'D' WHERE id = 5 RETURNING is_seen;
ALTER TABLE door DROP state;
ALTER TABLE door DROP state CASCADE;
INSERT INTO door (id, "Label") VALUES (6, 'C') RETURNING is_seen;
-- Named and variadic arguments.
CREATE TABLE wait (id int PRIMARY KEY, span interval DEFAULT make_interval(days => 2),
  list text DEFAULT concat_ws(',', VARIADIC ARRAY['a', 'b']));
INSERT INTO wait (id) VALUES (1) RETURNING span, list;
-- Constants, types and arguments that are spelled like a column.
CREATE TABLE post (id int PRIMARY KEY, tag text CHECK (tag NOT IN ('mysql.expression(', 'tag cloud')),
  date date CHECK (date > '2000-01-01'::date), days int CHECK (make_interval(days => days) < '1 year'));
ALTER TABLE post RENAME tag TO label;
ALTER TABLE post RENAME date TO year;
ALTER TABLE post RENAME days TO value;
INSERT INTO post VALUES (1, 'tag cloud', '2001-01-01', 5);
INSERT INTO post VALUES (2, 'label cloud', '2001-01-01', 5);
-- unpartitioned: its unique index lacks the key
CREATE TABLE single (id int PRIMARY KEY);
INSERT INTO single VALUES (1);
CREATE UNIQUE INDEX ON single ((true));
INSERT INTO single VALUES (2) ON CONFLICT DO NOTHING;
-- Partition keys.
CREATE TABLE gate (stage stage) PARTITION BY LIST ((stage = 'ajar'));
CREATE TABLE gate_ajar PARTITION OF gate FOR VALUES IN (true);
CREATE TABLE gate_rest PARTITION OF gate DEFAULT;
INSERT INTO gate VALUES ('ajar'), ('shut');
ALTER TABLE gate RENAME stage TO state;
ALTER TYPE stage RENAME VALUE 'ajar' TO 'open';
CREATE TABLE gate_shut PARTITION OF gate FOR VALUES IN (false);
-- Policies follow the tables, columns and functions that they name.
CREATE ROLE expression_reader;
CREATE TABLE member (id int PRIMARY KEY, team int);
CREATE TABLE paper (id int PRIMARY KEY, team int, level int);
INSERT INTO member VALUES (1, 7);
INSERT INTO paper VALUES (1, 7, 1), (2, 7, 2), (3, 8, 1);
GRANT SELECT ON member, paper TO expression_reader;
ALTER TABLE paper ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON paper USING (EXISTS (SELECT 1 FROM member WHERE member.team = paper.team AND lib.next(level) = 2));
ALTER TABLE member ADD level int DEFAULT 1;
ALTER TABLE member RENAME team TO club;
BEGIN;
ALTER TABLE paper RENAME team TO club;
ALTER TABLE paper RENAME TO sheet;
COMMIT;
ALTER TABLE member RENAME TO person;
ALTER TABLE person DROP club;
CREATE DOMAIN small AS int CHECK (lib.next(value) < 10);
CREATE TABLE counter (id int PRIMARY KEY CHECK (lib.next(id) > 0), start int DEFAULT lib.next(1), step int DEFAULT 1::small,
  following int GENERATED ALWAYS AS (lib.next(id)) STORED);
CREATE VIEW counted AS SELECT lib.next(id) AS n FROM counter;
ALTER FUNCTION lib.next RENAME TO successor;
ALTER SCHEMA lib RENAME TO library;
INSERT INTO counter (id) VALUES (1) RETURNING *;
SELECT * FROM counted;
SET ROLE expression_reader;
SELECT id FROM sheet;
RESET ROLE;
-- What an expression needs is dropped only with CASCADE.
DROP DOMAIN small;
DROP DOMAIN small CASCADE;
DROP FUNCTION library.successor;
DROP FUNCTION library.successor CASCADE;
INSERT INTO counter (id) VALUES (-5) RETURNING *;
DROP TABLE sheet, person;
DROP ROLE expression_reader;
