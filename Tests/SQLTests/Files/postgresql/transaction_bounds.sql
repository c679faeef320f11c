-- Where a transaction begins and ends.
CREATE TABLE note (id int PRIMARY KEY, tenant text);
SET app.tenant = 'old';

-- A SET at the start of a query belongs to the query's transaction.
SET LOCAL app.tenant = 'local'\; INSERT INTO note VALUES (1, current_setting('app.tenant'));
SHOW app.tenant;
SET app.tenant = 'failed'\; INSERT INTO note VALUES (1, 'again');
SHOW app.tenant;
RESET ALL\; INSERT INTO note VALUES (1, 'again');
SHOW app.tenant;
SET app.tenant = 'undone'\; BEGIN\; ROLLBACK;
SHOW app.tenant;
SET app.tenant = 'new'\; COMMIT\; SET LOCAL app.tenant = 'later'\; INSERT INTO note VALUES (2, current_setting('app.tenant'));
SHOW app.tenant;
SET default_transaction_read_only = on\; INSERT INTO note VALUES (3, 'written');
RESET default_transaction_read_only;
SELECT * FROM note;

-- The statements after a ROLLBACK without a block still share one transaction.
ROLLBACK\; TRUNCATE note\; INSERT INTO note VALUES (NULL, 'fails');
DELETE FROM note\; ROLLBACK\; SET TRANSACTION READ ONLY\; DELETE FROM note;
SELECT count(*) FROM note;

-- A BEGIN that fails opens no block.
INSERT INTO note VALUES (4, 'undone')\; BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT count(*) FROM note;

-- Nor does a COMMIT AND CHAIN that fails.
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT * FROM note;
UPDATE note SET tenant = 'main' WHERE id = 1;
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT * FROM note;
UPDATE note SET tenant = 'b' WHERE id = 2;
COMMIT;
-- session: main
COMMIT AND CHAIN;
SELECT * FROM note;

-- An error releases the advisory locks since the last savepoint, or else all of the transaction.
BEGIN;
SELECT pg_try_advisory_xact_lock(1);
SAVEPOINT s;
SELECT pg_try_advisory_xact_lock(2);
INSERT INTO note VALUES (1, 'again');
-- session: b
SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(2);
-- session: main
ROLLBACK TO s;
RELEASE s;
INSERT INTO note VALUES (1, 'again');
-- session: b
SELECT pg_try_advisory_xact_lock(1);
-- session: main
ROLLBACK;
