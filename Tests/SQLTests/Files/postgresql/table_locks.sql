-- Table locks: who waits for whom, and what those see who have waited.
CREATE TABLE t (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO t VALUES (1, 1);
--> INSERT 0 1
CREATE VIEW v AS SELECT id FROM t;
--> CREATE VIEW
-- What statements lock.
BEGIN;
--> BEGIN
SELECT id FROM v;
--> [id int4]
--> 1
SELECT id FROM t FOR UPDATE;
--> [id int4]
--> 1
UPDATE t SET n = 2;
--> UPDATE 1
SAVEPOINT s;
--> SAVEPOINT
LOCK v IN SHARE MODE;
--> LOCK TABLE
SELECT relation::regclass::text, mode, granted FROM pg_locks WHERE relation IN ('t'::regclass, 'v'::regclass);
--> [relation text | mode text | granted bool]
--> t | AccessShareLock | t
--> t | RowExclusiveLock | t
--> t | RowShareLock | t
--> t | ShareLock | t
--> v | AccessShareLock | t
--> v | ShareLock | t
ROLLBACK TO s;
--> ROLLBACK
SELECT relation::regclass::text, mode, granted FROM pg_locks WHERE relation IN ('t'::regclass, 'v'::regclass);
--> [relation text | mode text | granted bool]
--> t | AccessShareLock | t
--> t | RowExclusiveLock | t
--> t | RowShareLock | t
--> v | AccessShareLock | t
COMMIT;
--> COMMIT
SELECT count(*) FROM pg_locks WHERE relation IN ('t'::regclass, 'v'::regclass);
--> [count int8]
--> 0
LOCK t;
--> ERROR 25P01: LOCK TABLE can only be used in transaction blocks
-- A definition waits for a reader, and later readers wait behind it. The first one goes on.
BEGIN;
--> BEGIN
SELECT * FROM t;
--> [id int4 | n int4]
--> 1 | 2
-- session: b
BEGIN;
--> BEGIN
ALTER TABLE t ADD note text DEFAULT 'new';
--> waits
-- session: c
SELECT * FROM t;
--> waits
-- session: main
UPDATE t SET n = 3;
--> UPDATE 1
SELECT mode, wait_event, query FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE relation = 't'::regclass AND NOT granted;
--> [mode text | wait_event text | query text]
--> AccessExclusiveLock | relation | ALTER TABLE t ADD note text DEFAULT 'new'
--> AccessShareLock | relation | SELECT * FROM t
COMMIT;
--> COMMIT
-- session: b
\answer
--> ALTER TABLE
COMMIT;
--> COMMIT
-- session: c
\answer
--> [id int4 | n int4 | note text]
--> 1 | 3 | new
-- Two sessions share SHARE. A failed transaction has no locks.
-- session: main
BEGIN READ ONLY;
--> BEGIN
LOCK t IN SHARE MODE;
--> LOCK TABLE
-- session: b
BEGIN;
--> BEGIN
LOCK t IN SHARE MODE NOWAIT;
--> LOCK TABLE
SELECT id FROM t FOR UPDATE;
--> [id int4]
--> 1
LOCK t IN SHARE ROW EXCLUSIVE MODE NOWAIT;
--> ERROR 55P03: could not obtain lock on relation "t"
-- session: c
MERGE INTO t USING (VALUES (2)) s (id) ON s.id = t.id WHEN NOT MATCHED THEN INSERT VALUES (2, 2);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: c
\answer
--> MERGE 1
-- session: b
ROLLBACK;
--> ROLLBACK
-- A table is exchanged: the insert goes to the table that has the name afterwards.
-- session: main
DROP VIEW v;
--> DROP VIEW
BEGIN;
--> BEGIN
LOCK t;
--> LOCK TABLE
CREATE TABLE u (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO u SELECT id, n FROM t WHERE id = 1;
--> INSERT 0 1
-- session: b
INSERT INTO t VALUES (5, 5);
--> waits
-- session: c
TRUNCATE t;
--> waits
-- session: main
ALTER TABLE t RENAME TO former;
--> ALTER TABLE
ALTER TABLE u RENAME TO t;
--> ALTER TABLE
INSERT INTO t VALUES (4, 4);
--> INSERT 0 1
COMMIT;
--> COMMIT
-- session: b
\answer
--> INSERT 0 1
-- session: c
\answer
--> TRUNCATE TABLE
SELECT (SELECT count(*) FROM t WHERE id <> 5), (SELECT count(*) FROM former WHERE id = 1);
--> [count int8 | count int8]
--> 0 | 1
TRUNCATE t;
--> TRUNCATE TABLE
-- A dropped table is gone for those who have waited.
-- session: main
BEGIN;
--> BEGIN
DROP TABLE former;
--> DROP TABLE
-- session: b
WITH gone AS (DELETE FROM former RETURNING id) SELECT count(*) FROM gone;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 42P01: relation "former" does not exist
-- A new trigger fires for a write that has waited for it.
-- session: main
CREATE TABLE copy (id int);
--> CREATE TABLE
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO copy VALUES (NEW.id); RETURN NULL; END';
--> CREATE FUNCTION
BEGIN;
--> BEGIN
CREATE TRIGGER keep AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION keep();
--> CREATE TRIGGER
-- session: b
SELECT count(*) FROM t;
--> [count int8]
--> 0
INSERT INTO t VALUES (6, 6);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> INSERT 0 1
SELECT id FROM copy;
--> [id int4]
--> 6
-- A statement in a trigger waits too.
-- session: main
BEGIN;
--> BEGIN
TRUNCATE copy;
--> TRUNCATE TABLE
-- session: b
INSERT INTO t VALUES (7, 7);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> INSERT 0 1
SELECT id FROM copy;
--> [id int4]
--> 7
-- A new table that refers to a row keeps it.
-- session: main
BEGIN;
--> BEGIN
CREATE TABLE child (parent int REFERENCES t);
--> CREATE TABLE
INSERT INTO child VALUES (6);
--> INSERT 0 1
-- session: b
DELETE FROM t WHERE id = 6;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23503: update or delete on table "t" violates foreign key constraint "child_parent_fkey" on table "child"
-- The check of a foreign key locks the other table.
-- session: main
BEGIN;
--> BEGIN
INSERT INTO child VALUES (7);
--> INSERT 0 1
-- session: b
BEGIN;
--> BEGIN
LOCK t IN SHARE MODE NOWAIT;
--> LOCK TABLE
LOCK t IN EXCLUSIVE MODE NOWAIT;
--> ERROR 55P03: could not obtain lock on relation "t"
ROLLBACK;
--> ROLLBACK
-- CASCADE waits for the users of what it reaches.
TRUNCATE t CASCADE;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> TRUNCATE TABLE
-- An index waits for open writers, and sees their rows.
-- session: main
CREATE TABLE w (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO w VALUES (1, 0);
--> INSERT 0 1
BEGIN;
--> BEGIN
INSERT INTO w VALUES (2, NULL);
--> INSERT 0 1
-- session: b
ALTER TABLE w ALTER n SET NOT NULL;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23502: column "n" of relation "w" contains null values
-- session: main
BEGIN;
--> BEGIN
UPDATE w SET n = 0 WHERE id = 2;
--> UPDATE 1
-- session: b
CREATE INDEX CONCURRENTLY ON w (n);
--> waits
-- session: c
INSERT INTO w VALUES (3, 3);
--> INSERT 0 1
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> CREATE INDEX
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE x (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO x VALUES (1, 0);
--> INSERT 0 1
BEGIN;
--> BEGIN
INSERT INTO x VALUES (2, 0);
--> INSERT 0 1
-- session: b
CREATE UNIQUE INDEX ON x (n);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: could not create unique index "x_n_idx"
SELECT count(*) FROM x;
--> [count int8]
--> 2
-- Partitions: a lock on either level holds for statements that name the other.
-- session: main
CREATE TABLE p (id int, n int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10);
--> CREATE TABLE
CREATE TABLE p2 PARTITION OF p FOR VALUES FROM (10) TO (20);
--> CREATE TABLE
BEGIN;
--> BEGIN
LOCK p1;
--> LOCK TABLE
-- session: b
SELECT count(*) FROM p2;
--> [count int8]
--> 0
SELECT count(*) FROM p;
--> waits
-- session: main
ROLLBACK;
--> ROLLBACK
-- session: b
\answer
--> [count int8]
--> 0
-- session: main
BEGIN;
--> BEGIN
INSERT INTO p2 VALUES (11, 1);
--> INSERT 0 1
-- session: b
DROP TABLE p;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> DROP TABLE
-- VALIDATE lets writers go on.
-- session: main
CREATE TABLE kind (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE thing (id int PRIMARY KEY, kind int);
--> CREATE TABLE
INSERT INTO kind VALUES (1), (2), (3);
--> INSERT 0 3
ALTER TABLE thing ADD CONSTRAINT known FOREIGN KEY (kind) REFERENCES kind NOT VALID;
--> ALTER TABLE
ALTER TABLE thing ADD CONSTRAINT positive CHECK (id > 0) NOT VALID;
--> ALTER TABLE
-- session: b
BEGIN;
--> BEGIN
INSERT INTO thing VALUES (1, 1);
--> INSERT 0 1
-- session: main
BEGIN;
--> BEGIN
ALTER TABLE thing VALIDATE CONSTRAINT known;
--> ALTER TABLE
ALTER TABLE thing VALIDATE CONSTRAINT positive;
--> ALTER TABLE
-- session: b
INSERT INTO thing VALUES (2, 1);
--> INSERT 0 1
-- session: main
COMMIT;
--> COMMIT
-- session: b
COMMIT;
--> COMMIT
SELECT conname::text, convalidated FROM pg_constraint WHERE conrelid = 'thing'::regclass AND contype IN ('c', 'f');
--> [conname text | convalidated bool]
--> known | t
--> positive | t
-- The rows of an attached partition keep the rows that they refer to, in either order.
-- session: main
CREATE TABLE part (kind int REFERENCES kind) PARTITION BY LIST (kind);
--> CREATE TABLE
-- unpartitioned: it becomes a partition
CREATE TABLE part2 (kind int);
--> CREATE TABLE
-- unpartitioned: it becomes a partition
CREATE TABLE part3 (kind int);
--> CREATE TABLE
INSERT INTO part2 VALUES (2);
--> INSERT 0 1
INSERT INTO part3 VALUES (3);
--> INSERT 0 1
BEGIN;
--> BEGIN
ALTER TABLE part ATTACH PARTITION part2 FOR VALUES IN (2);
--> ALTER TABLE
-- session: b
DELETE FROM kind WHERE id = 2;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23503: update or delete on table "kind" violates foreign key constraint "part_kind_fkey" on table "part"
BEGIN;
--> BEGIN
DELETE FROM kind WHERE id = 3;
--> DELETE 1
-- session: main
ALTER TABLE part ATTACH PARTITION part3 FOR VALUES IN (3);
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> ERROR 23503: insert or update on table "part3" violates foreign key constraint "part_kind_fkey"
-- Who may lock.
-- session: main
CREATE ROLE visitor LOGIN PASSWORD 'abc';
--> CREATE ROLE
GRANT SELECT ON w TO visitor;
--> GRANT
BEGIN;
--> BEGIN
SELECT count(*) FROM w;
--> [count int8]
--> 3
-- session: visitor as visitor
ALTER TABLE w ADD other int;
--> ERROR 42501: must be owner of table w
TRUNCATE w;
--> ERROR 42501: permission denied for table w
BEGIN;
--> BEGIN
LOCK w IN ACCESS SHARE MODE;
--> LOCK TABLE
LOCK w IN SHARE MODE;
--> ERROR 42501: permission denied for table w
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
LOCK x IN ACCESS SHARE MODE;
--> ERROR 42501: permission denied for table x
ROLLBACK;
--> ROLLBACK
-- DETACH CONCURRENTLY waits for open transactions, and makes nobody wait.
-- session: main
COMMIT;
--> COMMIT
CREATE TABLE season (year int) PARTITION BY LIST (year);
--> CREATE TABLE
CREATE TABLE season_1 PARTITION OF season FOR VALUES IN (1);
--> CREATE TABLE
CREATE TABLE season_2 PARTITION OF season FOR VALUES IN (2);
--> CREATE TABLE
BEGIN;
--> BEGIN
INSERT INTO season VALUES (2);
--> INSERT 0 1
-- session: b
ALTER TABLE season DETACH PARTITION season_2 CONCURRENTLY;
--> waits
-- session: c
INSERT INTO season VALUES (1);
--> INSERT 0 1
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ALTER TABLE
SELECT year FROM season;
--> [year int4]
--> 1
