-- Statements of every kind and size lock their rows, and no others.
CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL DEFAULT 0, note text);
--> CREATE TABLE
CREATE TABLE wanted (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE calls (id int);
--> CREATE TABLE
INSERT INTO t SELECT generate_series(1, 1500);
--> INSERT 0 1500
INSERT INTO wanted VALUES (1), (2);
--> INSERT 0 2
CREATE FUNCTION next(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN n + 1; END';
--> CREATE FUNCTION
-- session: main
BEGIN;
--> BEGIN
UPDATE t SET note = repeat('x', 300) WHERE id BETWEEN 100 AND 1400;
--> UPDATE 1301
UPDATE t SET n = n + 1 WHERE id IN (SELECT id FROM wanted);
--> UPDATE 2
UPDATE t SET n = next(n) WHERE id = 3;
--> UPDATE 1
MERGE INTO t USING (VALUES (4), (2000)) v (id) ON v.id = t.id WHEN MATCHED THEN UPDATE SET n = 7 WHEN NOT MATCHED THEN INSERT VALUES (v.id);
--> MERGE 2
SELECT t.id FROM t JOIN wanted w ON t.id = w.id + 4 ORDER BY 1 FOR UPDATE OF t;
--> [id int4]
--> 5
--> 6
-- session: b
SET lock_timeout = '20s';
--> SET
UPDATE t SET n = 1 WHERE id = 1500;
--> UPDATE 1
INSERT INTO t VALUES (1501);
--> INSERT 0 1
SELECT id FROM t WHERE id BETWEEN 1399 AND 1402 ORDER BY id FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 1401
--> 1402
SELECT id FROM t WHERE id = 700 FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "t"
UPDATE t SET n = length(note) WHERE id = 700 RETURNING n;
--> ERROR 23502: null value in column "n" of relation "t" violates not-null constraint
-- session: c
UPDATE t SET n = next(n) WHERE id = 3 RETURNING n;
--> waits
-- session: d
UPDATE t SET n = n + 10 FROM wanted w WHERE w.id = t.id AND t.id = 1 RETURNING n;
--> waits
-- session: e
MERGE INTO t USING (VALUES (4)) v (id) ON v.id = t.id WHEN MATCHED THEN UPDATE SET n = n + 1 WHEN NOT MATCHED THEN INSERT VALUES (v.id);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
-- session: c
\answer
--> [n int4]
--> 2
--> UPDATE 1
-- session: d
\answer
--> [n int4]
--> 11
--> UPDATE 1
-- session: e
\answer
--> MERGE 1
-- session: main
SELECT id, n FROM t WHERE n > 0 ORDER BY id;
--> [id int4 | n int4]
--> 1 | 11
--> 2 | 1
--> 3 | 2
--> 4 | 8
--> 1500 | 1
-- A row that is deleted while a statement waits for it is left out.
BEGIN;
--> BEGIN
DELETE FROM t WHERE id = 3;
--> DELETE 1
-- session: b
UPDATE t SET n = next(n) WHERE id IN (2, 3) RETURNING id, n;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [id int4 | n int4]
--> 2 | 2
--> UPDATE 1
-- A row that goes to another partition meanwhile is not lost silently.
CREATE TABLE p (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE p_low PARTITION OF p FOR VALUES FROM (0) TO (10);
--> CREATE TABLE
CREATE TABLE p_high PARTITION OF p FOR VALUES FROM (10) TO (20);
--> CREATE TABLE
INSERT INTO p VALUES (15, 0);
--> INSERT 0 1
-- session: main
BEGIN;
--> BEGIN
UPDATE p SET id = 5;
--> UPDATE 1
-- session: b
UPDATE p SET n = 1;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 40001: tuple to be locked was already moved to another partition due to concurrent update
SELECT * FROM p;
--> [id int4 | n int4]
--> 5 | 0
-- ON CONFLICT waits for a transaction that takes the row in its way away.
-- session: main
BEGIN;
--> BEGIN
DELETE FROM t WHERE id = 1;
--> DELETE 1
UPDATE p SET id = 15;
--> UPDATE 1
-- session: b
INSERT INTO t VALUES (1, 50), (2, 50) ON CONFLICT DO NOTHING RETURNING id;
--> waits
-- session: c
INSERT INTO p VALUES (5, 1) ON CONFLICT (id) DO UPDATE SET n = 2;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [id int4]
--> 1
--> INSERT 0 1
-- session: c
\answer
--> INSERT 0 1
SELECT * FROM p ORDER BY id;
--> [id int4 | n int4]
--> 5 | 1
--> 15 | 0
-- A shared lock does not queue behind a writer that waits.
-- session: main
BEGIN;
--> BEGIN
SELECT id FROM t WHERE id = 5 FOR KEY SHARE;
--> [id int4]
--> 5
-- session: b
DELETE FROM t WHERE id = 5;
--> waits
-- session: c
SELECT id FROM t WHERE id = 5 FOR KEY SHARE;
--> [id int4]
--> 5
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> DELETE 1
-- Rows that are locked right after a new index do not hold it up.
CREATE INDEX ON t (n);
--> CREATE INDEX
BEGIN;
--> BEGIN
SELECT id FROM t WHERE id = 6 FOR UPDATE;
--> [id int4]
--> 6
UPDATE t SET n = 1 WHERE id = 6;
--> UPDATE 1
COMMIT;
--> COMMIT

-- SKIP LOCKED and NOWAIT in a join, which the compute node finishes if the tables are on two shards.
-- session: main
CREATE TABLE task (id int PRIMARY KEY, line int);
--> CREATE TABLE
CREATE TABLE line (id int PRIMARY KEY, is_open bool);
--> CREATE TABLE
INSERT INTO task VALUES (1, 1), (2, 2), (3, 1), (4, 1);
--> INSERT 0 4
INSERT INTO line VALUES (1, true), (2, false);
--> INSERT 0 2
BEGIN;
--> BEGIN
SELECT task.id FROM task JOIN line ON line.id = line WHERE is_open ORDER BY 1 LIMIT 1 FOR UPDATE OF task SKIP LOCKED;
--> [id int4]
--> 1
SELECT id FROM task WHERE id = 3 FOR KEY SHARE;
--> [id int4]
--> 3
-- session: b
BEGIN;
--> BEGIN
SELECT task.id FROM task JOIN line ON line.id = line WHERE is_open ORDER BY 1 LIMIT 1 FOR UPDATE OF task SKIP LOCKED;
--> [id int4]
--> 4
SELECT task.id FROM task JOIN line ON line.id = line WHERE is_open FOR SHARE OF task SKIP LOCKED;
--> [id int4]
--> 3
--> 4
SELECT task.id FROM line LEFT JOIN task AS other ON other.id = line.id, task WHERE is_open FOR UPDATE OF task SKIP LOCKED;
--> [id int4]
--> 2
--> 4
SELECT id FROM task WHERE pg_try_advisory_xact_lock(id) ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 2
--> 4
SELECT task.id FROM task JOIN line ON line.id = line FOR UPDATE OF task NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "task"
ROLLBACK;
--> ROLLBACK
-- session: main
COMMIT;
--> COMMIT
