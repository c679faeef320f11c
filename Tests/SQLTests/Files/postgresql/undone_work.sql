-- ROLLBACK TO releases the advisory locks that the transaction has taken since the savepoint.
BEGIN;
--> BEGIN
SELECT pg_try_advisory_xact_lock(1);
--> [pg_try_advisory_xact_lock bool]
--> t
SAVEPOINT a;
--> SAVEPOINT
SELECT pg_try_advisory_xact_lock(2);
--> [pg_try_advisory_xact_lock bool]
--> t
RELEASE a;
--> RELEASE
SAVEPOINT b;
--> SAVEPOINT
SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(3), pg_try_advisory_lock(4);
--> [pg_try_advisory_xact_lock bool | pg_try_advisory_xact_lock bool | pg_try_advisory_lock bool]
--> t | t | t
ROLLBACK TO b;
--> ROLLBACK
DO $$ BEGIN PERFORM pg_advisory_xact_lock(5); RAISE 'undone'; EXCEPTION WHEN raise_exception THEN NULL; END $$;
--> DO
-- session: b
SELECT n, pg_try_advisory_xact_lock(n) FROM generate_series(1, 5) n;
--> [n int4 | pg_try_advisory_xact_lock bool]
--> 1 | f
--> 2 | f
--> 3 | t
--> 4 | f
--> 5 | t
-- session: main
COMMIT;
--> COMMIT
SELECT pg_advisory_unlock(4);
--> [pg_advisory_unlock bool]
--> t
EXPLAIN ANALYZE CREATE TABLE explained AS SELECT 1 / 0;
--> ERROR 22012: division by zero
