-- Results that depend on the connection, the transaction, or the session's earlier settings.
CREATE TABLE visit (id int PRIMARY KEY, source inet DEFAULT inet_client_addr(), at timestamptz);
INSERT INTO visit VALUES (1);
SELECT source, inet_server_addr(), inet_client_port() <> inet_server_port() FROM visit WHERE source = inet_client_addr();
SELECT pg_is_wal_replay_paused();
BEGIN\; SELECT txid_current_if_assigned()\; SELECT txid_current() > 0\; SELECT txid_current_if_assigned() > 0\; COMMIT;
BEGIN\; INSERT INTO visit VALUES (2)\; SELECT txid_current_if_assigned() > 0\; ROLLBACK;
-- PL/pgSQL reads a literal when it first plans the statement.
CREATE FUNCTION noon(way int DEFAULT 1) RETURNS timestamptz LANGUAGE plpgsql AS $$ BEGIN
  IF way = 1 THEN RETURN timestamptz '2020-01-01 12:00'; END IF;
  IF way = 2 THEN RETURN (SELECT coalesce(at, '2020-01-02 12:00') FROM visit); END IF;
  RETURN timestamptz '2020-01-03 12:00'; END $$;
SELECT pg_get_function_arg_default('noon'::regproc, 1), pg_get_function_arg_default('noon'::regproc, 2);
SELECT noon(1), noon(2)\; SET TimeZone = 'Asia/Tokyo'\; SELECT noon(1), noon(2), noon(3);
ALTER TABLE visit ADD note text;
SELECT noon(2);
DISCARD PLANS;
SELECT noon(1);
SET TimeZone = 'UTC';
SET timezone_abbreviations = 'India';
SELECT timestamptz '2020-01-01 IST', (id || ' Jan 2020 IST')::timestamptz, timestamp '2020-01-01' AT TIME ZONE 'IST' FROM visit;
SET timezone_abbreviations = 'Australia';
SELECT timestamptz '2020-01-01 EST', timestamptz '2020-01-01 IST', timestamptz '2020-01-01 12:00 SAT';
SET transform_null_equals = on;
SELECT id = NULL, NULL = at, 1 = NULL::int FROM visit WHERE note = NULL;
WITH changed AS (UPDATE visit SET note = 'a' WHERE note = NULL RETURNING at) SELECT at = NULL FROM changed;
SET plpgsql.extra_errors = 'all';
DO 'DECLARE a int; BEGIN SELECT 1 INTO a; END';
DO 'DECLARE a int; BEGIN SELECT generate_series(1, 2) INTO a; END';
DO 'DECLARE a int; BEGIN SELECT 1, 2 INTO a; END';
DO 'DECLARE a visit; BEGIN SELECT 1 INTO a; END';
CREATE FUNCTION hiding(a int) RETURNS int LANGUAGE plpgsql AS 'DECLARE a int; BEGIN RETURN a; END';
PREPARE timed AS SELECT 1;
SELECT prepare_time > '2020-01-01' FROM pg_prepared_statements WHERE name = 'timed';
