-- Results that depend on the connection, the transaction, or the session's earlier settings.
CREATE TABLE visit (id int PRIMARY KEY, source inet DEFAULT inet_client_addr(), at timestamptz);
--> CREATE TABLE
INSERT INTO visit VALUES (1);
--> INSERT 0 1
SELECT source, inet_server_addr() << '127.0.0.0/8', inet_client_port() <> inet_server_port() FROM visit WHERE source = inet_client_addr();
--> [source inet | ?column? bool | ?column? bool]
--> 127.0.0.1 | t | t
SELECT pg_is_wal_replay_paused();
--> ERROR 55000: recovery is not in progress
BEGIN\; SELECT txid_current_if_assigned()\; SELECT txid_current() > 0\; SELECT txid_current_if_assigned() > 0\; COMMIT;
--> BEGIN
--> [txid_current_if_assigned int8]
--> NULL
--> [?column? bool]
--> t
--> [?column? bool]
--> t
--> COMMIT
BEGIN\; INSERT INTO visit VALUES (2)\; SELECT txid_current_if_assigned() > 0\; ROLLBACK;
--> BEGIN
--> INSERT 0 1
--> [?column? bool]
--> t
--> ROLLBACK
-- PL/pgSQL reads a literal when it first plans the statement.
CREATE FUNCTION noon(way int DEFAULT 1) RETURNS timestamptz LANGUAGE plpgsql AS $$ BEGIN
  IF way = 1 THEN RETURN timestamptz '2020-01-01 12:00'; END IF;
  IF way = 2 THEN RETURN (SELECT coalesce(at, '2020-01-02 12:00') FROM visit); END IF;
  RETURN timestamptz '2020-01-03 12:00'; END $$;
--> CREATE FUNCTION
SELECT pg_get_function_arg_default('noon'::regproc, 1), pg_get_function_arg_default('noon'::regproc, 2);
--> [pg_get_function_arg_default text | pg_get_function_arg_default text]
--> 1 | NULL
SELECT noon(1), noon(2)\; SET TimeZone = 'Asia/Tokyo'\; SELECT noon(1), noon(2), noon(3);
--> [noon timestamptz | noon timestamptz]
--> 2020-01-01 12:00:00+01 | 2020-01-02 12:00:00+01
--> SET
--> [noon timestamptz | noon timestamptz | noon timestamptz]
--> 2020-01-01 20:00:00+09 | 2020-01-02 20:00:00+09 | 2020-01-03 12:00:00+09
ALTER TABLE visit ADD note text;
--> ALTER TABLE
SELECT noon(2);
--> [noon timestamptz]
--> 2020-01-02 12:00:00+09
DISCARD PLANS;
--> DISCARD PLANS
SELECT noon(1);
--> [noon timestamptz]
--> 2020-01-01 12:00:00+09
SET TimeZone = 'UTC';
--> SET
SET timezone_abbreviations = 'India';
--> SET
SELECT timestamptz '2020-01-01 IST', (id || ' Jan 2020 IST')::timestamptz, timestamp '2020-01-01' AT TIME ZONE 'IST' FROM visit;
--> [timestamptz timestamptz | timestamptz timestamptz | timezone timestamptz]
--> 2019-12-31 18:30:00+00 | 2019-12-31 18:30:00+00 | 2019-12-31 18:30:00+00
SET timezone_abbreviations = 'Australia';
--> SET
SELECT timestamptz '2020-01-01 EST', timestamptz '2020-01-01 IST', timestamptz '2020-01-01 12:00 SAT';
--> [timestamptz timestamptz | timestamptz timestamptz | timestamptz timestamptz]
--> 2019-12-31 14:00:00+00 | 2019-12-31 22:00:00+00 | 2020-01-01 02:30:00+00
SET transform_null_equals = on;
--> SET
SELECT id = NULL, NULL = at, 1 = NULL::int FROM visit WHERE note = NULL;
--> [?column? bool | ?column? bool | ?column? bool]
--> f | t | NULL
WITH changed AS (UPDATE visit SET note = 'a' WHERE note = NULL RETURNING at) SELECT at = NULL FROM changed;
--> [?column? bool]
--> t
SET plpgsql.extra_errors = 'all';
--> SET
DO 'DECLARE a int; BEGIN SELECT 1 INTO a; END';
--> DO
DO 'DECLARE a int; BEGIN SELECT generate_series(1, 2) INTO a; END';
--> ERROR P0003: query returned more than one row
DO 'DECLARE a int; BEGIN SELECT 1, 2 INTO a; END';
--> ERROR 42804: number of source and target fields in assignment does not match
DO 'DECLARE a visit; BEGIN SELECT 1 INTO a; END';
--> ERROR 42804: number of source and target fields in assignment does not match
CREATE FUNCTION hiding(a int) RETURNS int LANGUAGE plpgsql AS 'DECLARE a int; BEGIN RETURN a; END';
--> ERROR 42712: variable "a" shadows a previously defined variable
PREPARE timed AS SELECT 1;
--> PREPARE
SELECT prepare_time > '2020-01-01' FROM pg_prepared_statements WHERE name = 'timed';
--> [?column? bool]
--> t
