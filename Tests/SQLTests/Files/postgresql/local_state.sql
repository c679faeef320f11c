-- Settings and temporary objects that change within a transaction.
CREATE TABLE t (id int PRIMARY KEY);
--> CREATE TABLE
BEGIN;
--> BEGIN
-- unwrapped: the mode would end with a wrapper's savepoint
SELECT set_config('transaction_read_only', 'on', true);
--> [set_config text]
--> on
INSERT INTO t VALUES (1);
--> ERROR 25006: cannot execute INSERT in a read-only transaction
ROLLBACK;
--> ROLLBACK
SET transaction_read_only = maybe;
--> ERROR 22023: parameter "transaction_read_only" requires a Boolean value
SET transaction_read_only = on;
--> SET
INSERT INTO t VALUES (2);
--> INSERT 0 1
SET lock_timeout = '7s';
--> SET
BEGIN;
--> BEGIN
SET LOCAL lock_timeout TO DEFAULT;
--> SET
SHOW lock_timeout;
--> [lock_timeout text]
--> 0
--> SHOW
COMMIT;
--> COMMIT
SHOW lock_timeout;
--> [lock_timeout text]
--> 7s
--> SHOW
CREATE TEMP TABLE scratch (id serial);
--> CREATE TABLE
CREATE TEMP VIEW one AS SELECT 1 AS n;
--> CREATE VIEW
CREATE TEMP SEQUENCE counter;
--> CREATE SEQUENCE
INSERT INTO scratch VALUES (5);
--> INSERT 0 1
BEGIN;
--> BEGIN
DISCARD TEMP;
--> DISCARD TEMP
SELECT * FROM scratch;
--> ERROR 42P01: relation "scratch" does not exist
ROLLBACK;
--> ROLLBACK
SELECT * FROM scratch;
--> [id int4]
--> 5
RESET ALL\; DISCARD TEMP;
--> RESET
--> DISCARD TEMP
SELECT to_regclass('scratch'), to_regclass('one'), to_regclass('counter');
--> [to_regclass regclass | to_regclass regclass | to_regclass regclass]
--> NULL | NULL | NULL
CREATE TEMP TABLE scratch (id int);
--> CREATE TABLE
