-- Advisory locks of sessions and of transactions, exclusive and shared.
SELECT pg_advisory_lock(1), pg_advisory_lock(1), pg_advisory_lock_shared(2), pg_try_advisory_lock(3, 4);
-- session: b
SELECT pg_try_advisory_lock(1), pg_try_advisory_lock_shared(1), pg_try_advisory_lock(2), pg_try_advisory_lock(3, 4);
-- One number and two numbers are different keys.
SELECT pg_try_advisory_lock_shared(2), pg_try_advisory_lock(0, 1), pg_advisory_unlock(1), pg_advisory_unlock(2);
SET lock_timeout = '50ms';
SELECT pg_advisory_lock(1);
RESET lock_timeout;
SELECT pg_advisory_lock(1);
-- session: main
-- It was taken twice.
SELECT pg_advisory_unlock(1);
SELECT pg_advisory_unlock(1);
-- session: b
\answer
-- session: main
SELECT pg_advisory_unlock(1), pg_try_advisory_lock(1), pg_advisory_unlock_shared(2), pg_advisory_unlock(3, 4);
-- session: b
SELECT pg_advisory_unlock_all();
BEGIN;
SELECT pg_advisory_xact_lock(5), pg_try_advisory_xact_lock_shared(6), pg_advisory_lock(7);
SELECT pg_advisory_unlock(5);
-- session: main
SELECT pg_try_advisory_lock(1), pg_try_advisory_xact_lock(5), pg_try_advisory_xact_lock_shared(6), pg_try_advisory_xact_lock(6);
SELECT pg_advisory_xact_lock_shared(5);
-- session: b
ROLLBACK;
-- session: main
\answer
-- A session's lock outlasts the rollback; a transaction's does not.
SELECT pg_try_advisory_xact_lock(6), pg_try_advisory_lock(7);
DISCARD ALL;
-- session: b
SELECT pg_try_advisory_lock(1), pg_try_advisory_lock(NULL);
CREATE TABLE job (id int PRIMARY KEY);
INSERT INTO job VALUES (6), (7), (8);
-- session: main
SELECT id FROM job WHERE pg_try_advisory_lock(id) ORDER BY id;
