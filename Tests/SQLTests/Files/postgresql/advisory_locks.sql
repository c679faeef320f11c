-- Advisory locks of sessions and of transactions, exclusive and shared.
SELECT pg_advisory_lock(1), pg_advisory_lock(1), pg_advisory_lock_shared(2), pg_try_advisory_lock(3, 4);
--> [pg_advisory_lock void | pg_advisory_lock void | pg_advisory_lock_shared void | pg_try_advisory_lock bool]
--> "" | "" | "" | t
-- session: b
SELECT pg_try_advisory_lock(1), pg_try_advisory_lock_shared(1), pg_try_advisory_lock(2), pg_try_advisory_lock(3, 4);
--> [pg_try_advisory_lock bool | pg_try_advisory_lock_shared bool | pg_try_advisory_lock bool | pg_try_advisory_lock bool]
--> f | f | f | f
-- One number and two numbers are different keys.
SELECT pg_try_advisory_lock_shared(2), pg_try_advisory_lock(0, 1), pg_advisory_unlock(1), pg_advisory_unlock(2);
--> [pg_try_advisory_lock_shared bool | pg_try_advisory_lock bool | pg_advisory_unlock bool | pg_advisory_unlock bool]
--> t | t | f | f
SET lock_timeout = '50ms';
--> SET
SELECT pg_advisory_lock(1);
--> ERROR 55P03: canceling statement due to lock timeout
RESET lock_timeout;
--> RESET
SELECT pg_advisory_lock(1);
--> waits
-- session: main
-- It was taken twice.
SELECT pg_advisory_unlock(1);
--> [pg_advisory_unlock bool]
--> t
SELECT pg_advisory_unlock(1);
--> [pg_advisory_unlock bool]
--> t
-- session: b
\answer
--> [pg_advisory_lock void]
--> ""
-- session: main
SELECT pg_advisory_unlock(1), pg_try_advisory_lock(1), pg_advisory_unlock_shared(2), pg_advisory_unlock(3, 4);
--> [pg_advisory_unlock bool | pg_try_advisory_lock bool | pg_advisory_unlock_shared bool | pg_advisory_unlock bool]
--> f | f | t | t
-- session: b
SELECT pg_advisory_unlock_all();
--> [pg_advisory_unlock_all void]
--> ""
BEGIN;
--> BEGIN
SELECT pg_advisory_xact_lock(5), pg_try_advisory_xact_lock_shared(6), pg_advisory_lock(7);
--> [pg_advisory_xact_lock void | pg_try_advisory_xact_lock_shared bool | pg_advisory_lock void]
--> "" | t | ""
SELECT pg_advisory_unlock(5);
--> [pg_advisory_unlock bool]
--> f
-- session: main
SELECT pg_try_advisory_lock(1), pg_try_advisory_xact_lock(5), pg_try_advisory_xact_lock_shared(6), pg_try_advisory_xact_lock(6);
--> [pg_try_advisory_lock bool | pg_try_advisory_xact_lock bool | pg_try_advisory_xact_lock_shared bool | pg_try_advisory_xact_lock bool]
--> t | f | t | f
SELECT pg_advisory_xact_lock_shared(5);
--> waits
-- session: b
ROLLBACK;
--> ROLLBACK
-- session: main
\answer
--> [pg_advisory_xact_lock_shared void]
--> ""
-- A session's lock outlasts the rollback; a transaction's does not.
SELECT pg_try_advisory_xact_lock(6), pg_try_advisory_lock(7);
--> [pg_try_advisory_xact_lock bool | pg_try_advisory_lock bool]
--> t | f
DISCARD ALL;
--> DISCARD ALL
-- session: b
SELECT pg_try_advisory_lock(1), pg_try_advisory_lock(NULL);
--> [pg_try_advisory_lock bool | pg_try_advisory_lock bool]
--> t | NULL
CREATE TABLE job (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO job VALUES (6), (7), (8);
--> INSERT 0 3
-- session: main
SELECT id FROM job WHERE pg_try_advisory_lock(id) ORDER BY id;
--> [id int4]
--> 6
--> 8
