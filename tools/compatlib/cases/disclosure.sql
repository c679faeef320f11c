-- Whatever shows a table's definition or values needs a privilege.
CREATE SCHEMA club;
CREATE ROLE clerk;
GRANT USAGE, CREATE ON SCHEMA club TO clerk;
SET search_path = club;
CREATE TABLE member (email text PRIMARY KEY, nick text, visits int CHECK (visits < 9), code int DEFAULT 4711);
CREATE UNIQUE INDEX ON member (lower(nick));
CREATE TABLE watched (LIKE member INCLUDING ALL);
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER passing BEFORE INSERT OR UPDATE ON watched FOR EACH ROW EXECUTE FUNCTION pass();
CREATE VIEW visitors AS SELECT email, visits FROM member;
CREATE SEQUENCE tickets;
SELECT nextval('tickets');
GRANT INSERT, UPDATE ON member, watched TO clerk;
GRANT SELECT, UPDATE ON visitors TO clerk;
CREATE TABLE guest (name text, host text DEFAULT 'hidden' REFERENCES member DEFERRABLE INITIALLY DEFERRED);
GRANT INSERT (name) ON guest TO clerk;
SET ROLE clerk;
DO $$
DECLARE detail text;
BEGIN
  INSERT INTO guest (name) VALUES ('a');
  SET CONSTRAINTS ALL IMMEDIATE;
EXCEPTION WHEN foreign_key_violation THEN
  GET STACKED DIAGNOSTICS detail = pg_exception_detail;
  IF detail LIKE '%hidden%' THEN RAISE 'the detail shows a hidden column'; END IF;
END $$;
CREATE TABLE copied (LIKE member INCLUDING DEFAULTS);
INSERT INTO member VALUES ('a', 'A', 1) ON CONFLICT DO NOTHING;
INSERT INTO member VALUES ('a') ON CONFLICT (email) DO NOTHING;
INSERT INTO member VALUES ('a') ON CONFLICT ON CONSTRAINT member_pkey DO UPDATE SET visits = 2;
INSERT INTO watched VALUES ('a') ON CONFLICT (email) DO NOTHING;
RESET ROLE;
GRANT SELECT (email) ON member, watched TO clerk;
SET ROLE clerk;
INSERT INTO member VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = 2;
INSERT INTO member VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = excluded.code;
INSERT INTO member VALUES ('b', 'a') ON CONFLICT (lower(nick)) DO NOTHING;
INSERT INTO watched VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = 2;
INSERT INTO watched VALUES ('a') ON CONFLICT (email) DO UPDATE SET visits = excluded.code;
INSERT INTO watched VALUES ('b', 'a') ON CONFLICT (lower(nick)) DO NOTHING;
DO $$
DECLARE detail text;
BEGIN
  UPDATE visitors SET visits = 10;
EXCEPTION WHEN check_violation THEN
  GET STACKED DIAGNOSTICS detail = pg_exception_detail;
  IF detail LIKE '%4711%' THEN RAISE 'the detail shows a hidden column'; END IF;
END $$;
SELECT count(*) FROM pg_authid;
SELECT usename FROM pg_shadow;
SELECT has_table_privilege('pg_authid', 'select'), has_table_privilege('pg_roles', 'select');
SELECT last_value FROM pg_sequences WHERE sequencename = 'tickets';
SELECT view_definition FROM information_schema.views WHERE table_name = 'visitors';
SELECT routine_definition FROM information_schema.routines WHERE routine_name = 'pass';
RESET ROLE;
DROP SCHEMA club CASCADE;
DROP ROLE clerk;
