-- Under READ COMMITTED, a STABLE function sees what its caller sees, and a VOLATILE one the newest rows.
CREATE TABLE counter (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE other (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO counter VALUES (1, 1);
--> INSERT 0 1
INSERT INTO other VALUES (1, 1);
--> INSERT 0 1
CREATE FUNCTION pause() RETURNS int LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_advisory_xact_lock(1); RETURN 0; END $$;
--> CREATE FUNCTION
CREATE FUNCTION steady() RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT n FROM other); END $$;
--> CREATE FUNCTION
CREATE FUNCTION fresh() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT n FROM other); END $$;
--> CREATE FUNCTION
CREATE FUNCTION twice() RETURNS text STABLE LANGUAGE plpgsql AS $$
  DECLARE first int := (SELECT n FROM counter);
  BEGIN PERFORM pause(); RETURN concat_ws(' ', first, steady(), fresh(), (SELECT n FROM counter)); END $$;
--> CREATE FUNCTION
CREATE FUNCTION around() RETURNS text LANGUAGE plpgsql AS $$
  DECLARE first int := steady();
  BEGIN PERFORM pause(); RETURN concat_ws(' ', first, steady()); END $$;
--> CREATE FUNCTION
SELECT pg_advisory_lock(1);
--> [pg_advisory_lock void]
--> ""
-- session: b
SELECT twice();
--> waits
-- session: c
SELECT n, steady() FROM (SELECT n + pause() AS n FROM counter OFFSET 0) AS late;
--> waits
-- session: d
SELECT around();
--> waits
-- session: main
UPDATE counter SET n = 2\; UPDATE other SET n = 2;
--> UPDATE 1
--> UPDATE 1
SELECT pg_advisory_unlock(1);
--> [pg_advisory_unlock bool]
--> t
-- session: b
\answer
--> [twice text]
--> 1 1 2 1
-- session: c
\answer
--> [n int4 | steady int4]
--> 1 | 1
-- session: d
\answer
--> [around text]
--> 1 2
-- session: main

-- It sees the transaction's earlier changes, and what a procedure has committed.
BEGIN;
--> BEGIN
UPDATE other SET n = 3;
--> UPDATE 1
SELECT steady();
--> [steady int4]
--> 3
COMMIT;
--> COMMIT
CREATE PROCEDURE steps() LANGUAGE plpgsql AS $$
  DECLARE n int;
  BEGIN
  FOR i IN 1..3 LOOP n := steady(); EXECUTE format('UPDATE other SET n = %s', n + 1); COMMIT; END LOOP;
  END $$;
--> CREATE PROCEDURE
CALL steps();
--> CALL
SELECT steady();
--> [steady int4]
--> 6

-- The statements of one query share the snapshot of REPEATABLE READ.
SELECT pg_advisory_lock(1);
--> [pg_advisory_lock void]
--> ""
-- session: b
SET default_transaction_isolation = 'repeatable read';
--> SET
SELECT n FROM counter\; SELECT pg_advisory_xact_lock(1)\; SELECT n FROM counter\; UPDATE counter SET n = n + 10;
--> waits
-- session: main
UPDATE counter SET n = 5;
--> UPDATE 1
SELECT pg_advisory_unlock(1);
--> [pg_advisory_unlock bool]
--> t
-- session: b
\answer
--> [n int4]
--> 2
--> [pg_advisory_xact_lock void]
--> ""
--> [n int4]
--> 2
--> ERROR 40001: could not serialize access due to concurrent update
