-- Whatever shows a table's definition or values needs a privilege.
CREATE SCHEMA club;
--> CREATE SCHEMA
CREATE ROLE clerk;
--> CREATE ROLE
GRANT USAGE, CREATE ON SCHEMA club TO clerk;
--> GRANT
SET search_path = club;
--> SET
-- unpartitioned: it gets unique keys over other columns
CREATE TABLE member (email text PRIMARY KEY, nick text, visits int CHECK (visits < 9), code int DEFAULT 4711);
--> CREATE TABLE
CREATE UNIQUE INDEX ON member (lower(nick));
--> CREATE INDEX
CREATE TABLE watched (LIKE member INCLUDING ALL);
--> CREATE TABLE
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
--> CREATE FUNCTION
CREATE TRIGGER passing BEFORE INSERT OR UPDATE ON watched FOR EACH ROW EXECUTE FUNCTION pass();
--> CREATE TRIGGER
CREATE VIEW visitors AS SELECT email, visits FROM member;
--> CREATE VIEW
CREATE SEQUENCE tickets;
--> CREATE SEQUENCE
SELECT nextval('tickets');
--> [nextval int8]
--> 1
GRANT INSERT, UPDATE ON member, watched TO clerk;
--> GRANT
GRANT SELECT, UPDATE ON visitors TO clerk;
--> GRANT
CREATE TABLE guest (name text, host text DEFAULT 'hidden' REFERENCES member DEFERRABLE INITIALLY DEFERRED);
--> CREATE TABLE
GRANT INSERT (name) ON guest TO clerk;
--> GRANT
SET ROLE clerk;
--> SET
DO $$
  DECLARE detail text;
  BEGIN
  INSERT INTO guest (name) VALUES ('a');
  SET CONSTRAINTS ALL IMMEDIATE;
  EXCEPTION WHEN foreign_key_violation THEN
  GET STACKED DIAGNOSTICS detail = pg_exception_detail;
  IF detail LIKE '%hidden%' THEN RAISE 'the detail shows a hidden column'; END IF;
  END $$;
--> DO
CREATE TABLE copied (LIKE member INCLUDING DEFAULTS);
--> ERROR 42501: permission denied for table member
INSERT INTO member VALUES ('a', 'A', 1) ON CONFLICT DO NOTHING;
--> INSERT 0 1
INSERT INTO member VALUES ('a') ON CONFLICT (email) DO NOTHING;
--> ERROR 42501: permission denied for table member
INSERT INTO member VALUES ('a') ON CONFLICT ON CONSTRAINT member_pkey DO UPDATE SET visits = 2;
--> ERROR 42501: permission denied for table member
INSERT INTO watched VALUES ('a') ON CONFLICT (email) DO NOTHING;
--> ERROR 42501: permission denied for table watched
RESET ROLE;
--> RESET
GRANT SELECT (email) ON member, watched TO clerk;
--> GRANT
SET ROLE clerk;
--> SET
INSERT INTO member VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = 2;
--> INSERT 0 1
INSERT INTO member VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = excluded.code;
--> ERROR 42501: permission denied for table member
INSERT INTO member VALUES ('b', 'a') ON CONFLICT (lower(nick)) DO NOTHING;
--> ERROR 42501: permission denied for table member
INSERT INTO watched VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = 2;
--> INSERT 0 1
INSERT INTO watched VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = excluded.code;
--> ERROR 42501: permission denied for table watched
INSERT INTO watched VALUES ('b', 'a') ON CONFLICT (lower(nick)) DO NOTHING;
--> ERROR 42501: permission denied for table watched
DO $$
  DECLARE detail text;
  BEGIN
  UPDATE visitors SET visits = 10;
  EXCEPTION WHEN check_violation THEN
  GET STACKED DIAGNOSTICS detail = pg_exception_detail;
  IF detail LIKE '%4711%' THEN RAISE 'the detail shows a hidden column'; END IF;
  END $$;
--> DO
SELECT count(*) FROM pg_authid;
--> ERROR 42501: permission denied for table pg_authid
SELECT usename FROM pg_shadow;
--> ERROR 42501: permission denied for view pg_shadow
SELECT has_table_privilege('pg_authid', 'select'), has_table_privilege('pg_roles', 'select');
--> [has_table_privilege bool | has_table_privilege bool]
--> f | t
SELECT last_value FROM pg_sequences WHERE sequencename = 'tickets';
--> [last_value int8]
--> NULL
SELECT view_definition FROM information_schema.views WHERE table_name = 'visitors';
--> [view_definition varchar]
--> NULL
SELECT routine_definition FROM information_schema.routines WHERE routine_name = 'pass';
--> [routine_definition varchar]
--> NULL
RESET ROLE;
--> RESET
DROP SCHEMA club CASCADE;
--> DROP SCHEMA
DROP ROLE clerk;
--> DROP ROLE
