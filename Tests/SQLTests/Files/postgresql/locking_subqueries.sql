-- A subquery or the query of an INSERT locks the rows that it returns, and no others.
CREATE TABLE jobs (id int PRIMARY KEY, state text DEFAULT 'new');
CREATE TABLE done (id int PRIMARY KEY, day date);
INSERT INTO jobs SELECT generate_series(1, 20);
BEGIN;
UPDATE jobs SET state = 'taken' WHERE id = (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
INSERT INTO done SELECT id, '2020-02-29' FROM jobs WHERE id = 2 FOR UPDATE;
SELECT (SELECT id FROM jobs WHERE id = 3 FOR UPDATE), EXISTS (SELECT FROM jobs WHERE id = 4 FOR UPDATE);
INSERT INTO done VALUES ((SELECT id FROM jobs WHERE id = 5 FOR UPDATE));
SELECT * FROM done JOIN (SELECT id FROM jobs WHERE id = 6 FOR UPDATE) j USING (id);
-- session: b
SET lock_timeout = '20s';
BEGIN;
UPDATE jobs SET state = 'taken' WHERE id = (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
DELETE FROM jobs WHERE id = ANY (ARRAY(SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED)) RETURNING id;
INSERT INTO done SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED RETURNING id;
MERGE INTO jobs USING (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) j ON j.id = jobs.id
  WHEN MATCHED THEN UPDATE SET state = 'merged';
PREPARE take AS UPDATE jobs SET state = $1 WHERE id IN (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING *;
EXECUTE take('prepared');
DO $$ DECLARE next int; BEGIN next := (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED); UPDATE jobs SET state = 'routine' WHERE id = next; END $$;
INSERT INTO jobs VALUES (21);
COMMIT;
-- session: main
COMMIT;
SELECT * FROM jobs WHERE state <> 'new';
SELECT * FROM done;

-- One that names the outer query's columns still works.
SELECT d.id, j.state FROM done d, LATERAL (SELECT state FROM jobs WHERE jobs.id = d.id FOR UPDATE) j;
SELECT id FROM done d WHERE EXISTS (SELECT 1 FROM jobs WHERE jobs.id = d.id AND state = 'merged' FOR SHARE);
SELECT id FROM done WHERE id = (SELECT missing FROM jobs FOR UPDATE);
