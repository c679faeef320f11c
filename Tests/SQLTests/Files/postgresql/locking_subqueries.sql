-- A subquery or the query of an INSERT locks the rows that it returns, and no others.
CREATE TABLE jobs (id int PRIMARY KEY, state text DEFAULT 'new');
--> CREATE TABLE
CREATE TABLE done (id int PRIMARY KEY, day date);
--> CREATE TABLE
INSERT INTO jobs SELECT generate_series(1, 20);
--> INSERT 0 20
BEGIN;
--> BEGIN
UPDATE jobs SET state = 'taken' WHERE id = (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
--> [id int4]
--> 1
--> UPDATE 1
INSERT INTO done SELECT id, '2020-02-29' FROM jobs WHERE id = 2 FOR UPDATE;
--> INSERT 0 1
SELECT (SELECT id FROM jobs WHERE id = 3 FOR UPDATE), EXISTS (SELECT FROM jobs WHERE id = 4 FOR UPDATE);
--> [id int4 | exists bool]
--> 3 | t
INSERT INTO done VALUES ((SELECT id FROM jobs WHERE id = 5 FOR UPDATE));
--> INSERT 0 1
SELECT * FROM done JOIN (SELECT id FROM jobs WHERE id = 6 FOR UPDATE) j USING (id);
--> [id int4 | day date]
-- session: b
SET lock_timeout = '20s';
--> SET
BEGIN;
--> BEGIN
UPDATE jobs SET state = 'taken' WHERE id = (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
--> [id int4]
--> 7
--> UPDATE 1
DELETE FROM jobs WHERE id = ANY (ARRAY(SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED)) RETURNING id;
--> [id int4]
--> 8
--> 9
--> DELETE 2
INSERT INTO done SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED RETURNING id;
--> [id int4]
--> 10
--> INSERT 0 1
MERGE INTO jobs USING (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) j ON j.id = jobs.id
  WHEN MATCHED THEN UPDATE SET state = 'merged';
--> MERGE 1
PREPARE take AS UPDATE jobs SET state = $1 WHERE id IN (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING *;
--> PREPARE
EXECUTE take('prepared');
--> [id int4 | state text]
--> 11 | prepared
--> UPDATE 1
DO $$ DECLARE next int; BEGIN next := (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED); UPDATE jobs SET state = 'routine' WHERE id = next; END $$;
--> DO
INSERT INTO jobs VALUES (21);
--> INSERT 0 1
COMMIT;
--> COMMIT
-- session: main
COMMIT;
--> COMMIT
SELECT * FROM jobs WHERE state <> 'new';
--> [id int4 | state text]
--> 1 | taken
--> 10 | merged
--> 11 | prepared
--> 12 | routine
--> 7 | taken
SELECT * FROM done;
--> [id int4 | day date]
--> 10 | NULL
--> 2 | 2020-02-29
--> 5 | NULL

-- One that names the outer query's columns still works.
SELECT d.id, j.state FROM done d, LATERAL (SELECT state FROM jobs WHERE jobs.id = d.id FOR UPDATE) j;
--> [id int4 | state text]
--> 10 | merged
--> 2 | new
--> 5 | new
SELECT id FROM done d WHERE EXISTS (SELECT 1 FROM jobs WHERE jobs.id = d.id AND state = 'merged' FOR SHARE);
--> [id int4]
--> 10
SELECT id FROM done WHERE id = (SELECT missing FROM jobs FOR UPDATE);
--> ERROR 42703: column "missing" does not exist
-- SKIP LOCKED within the arguments of a call.
-- session: main
CREATE TABLE chore (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO chore VALUES (1), (2);
--> INSERT 0 2
-- session: chores
BEGIN;
--> BEGIN
SELECT id FROM chore WHERE id = 1 FOR UPDATE;
--> [id int4]
--> 1
-- session: main
SELECT abs(coalesce((SELECT id FROM chore ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED), 0));
--> [abs int4]
--> 2
-- session: chores
ROLLBACK;
--> ROLLBACK
