-- Where a transaction begins and ends.
CREATE TABLE note (id int PRIMARY KEY, tenant text);
--> CREATE TABLE
SET app.tenant = 'old';
--> SET

-- A SET at the start of a query belongs to the query's transaction.
SET LOCAL app.tenant = 'local'\; INSERT INTO note VALUES (1, current_setting('app.tenant'));
--> SET
--> INSERT 0 1
SHOW app.tenant;
--> [app.tenant text]
--> old
--> SHOW
SET app.tenant = 'failed'\; INSERT INTO note VALUES (1, 'again');
--> SET
--> ERROR 23505: duplicate key value violates unique constraint "note_pkey"
SHOW app.tenant;
--> [app.tenant text]
--> old
--> SHOW
RESET ALL\; INSERT INTO note VALUES (1, 'again');
--> RESET
--> ERROR 23505: duplicate key value violates unique constraint "note_pkey"
SHOW app.tenant;
--> [app.tenant text]
--> old
--> SHOW
SET app.tenant = 'undone'\; BEGIN\; ROLLBACK;
--> SET
--> BEGIN
--> ROLLBACK
SHOW app.tenant;
--> [app.tenant text]
--> old
--> SHOW
SET app.tenant = 'new'\; COMMIT\; SET LOCAL app.tenant = 'later'\; INSERT INTO note VALUES (2, current_setting('app.tenant'));
--> SET
--> COMMIT
--> SET
--> INSERT 0 1
SHOW app.tenant;
--> [app.tenant text]
--> new
--> SHOW
SET default_transaction_read_only = on\; INSERT INTO note VALUES (3, 'written');
--> SET
--> INSERT 0 1
RESET default_transaction_read_only;
--> RESET
SELECT * FROM note;
--> [id int4 | tenant text]
--> 1 | local
--> 2 | later
--> 3 | written

-- The statements after a ROLLBACK without a block still share one transaction.
ROLLBACK\; TRUNCATE note\; INSERT INTO note VALUES (NULL, 'fails');
--> ROLLBACK
--> TRUNCATE TABLE
--> ERROR 23502: null value in column "id" of relation "note" violates not-null constraint
DELETE FROM note\; ROLLBACK\; SET TRANSACTION READ ONLY\; DELETE FROM note;
--> DELETE 3
--> ROLLBACK
--> SET
--> ERROR 25006: cannot execute DELETE in a read-only transaction
SELECT count(*) FROM note;
--> [count int8]
--> 3

-- A BEGIN that fails opens no block.
INSERT INTO note VALUES (4, 'undone')\; BEGIN ISOLATION LEVEL SERIALIZABLE;
--> INSERT 0 1
--> ERROR 25001: SET TRANSACTION ISOLATION LEVEL must be called before any query
SELECT count(*) FROM note;
--> [count int8]
--> 3

-- Nor does a COMMIT AND CHAIN that fails.
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT * FROM note;
--> [id int4 | tenant text]
--> 1 | local
--> 2 | later
--> 3 | written
UPDATE note SET tenant = 'main' WHERE id = 1;
--> UPDATE 1
-- session: b
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
SELECT * FROM note;
--> [id int4 | tenant text]
--> 1 | local
--> 2 | later
--> 3 | written
UPDATE note SET tenant = 'b' WHERE id = 2;
--> UPDATE 1
COMMIT;
--> COMMIT
-- session: main
COMMIT AND CHAIN;
--> ERROR 40001: could not serialize access due to read/write dependencies among transactions
SELECT * FROM note;
--> [id int4 | tenant text]
--> 1 | local
--> 2 | b
--> 3 | written

-- An error releases the advisory locks since the last savepoint, or else all of the transaction.
BEGIN;
--> BEGIN
SELECT pg_try_advisory_xact_lock(1);
--> [pg_try_advisory_xact_lock bool]
--> t
SAVEPOINT s;
--> SAVEPOINT
SELECT pg_try_advisory_xact_lock(2);
--> [pg_try_advisory_xact_lock bool]
--> t
-- unwrapped: a wrapper's savepoint would be the last one
INSERT INTO note VALUES (1, 'again');
--> ERROR 23505: duplicate key value violates unique constraint "note_pkey"
-- session: b
SELECT pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(2);
--> [pg_try_advisory_xact_lock bool | pg_try_advisory_xact_lock bool]
--> f | t
-- session: main
ROLLBACK TO s;
--> ROLLBACK
RELEASE s;
--> RELEASE
-- unwrapped: a wrapper's savepoint would be the last one
INSERT INTO note VALUES (1, 'again');
--> ERROR 23505: duplicate key value violates unique constraint "note_pkey"
-- session: b
SELECT pg_try_advisory_xact_lock(1);
--> [pg_try_advisory_xact_lock bool]
--> t
-- session: main
ROLLBACK;
--> ROLLBACK
