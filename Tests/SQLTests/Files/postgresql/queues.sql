-- Subqueries that lock rows, as job queues write them.
CREATE TYPE job_state AS ENUM ('new', 'taken');
--> CREATE TYPE
CREATE TABLE jobs (id int PRIMARY KEY, state job_state DEFAULT 'new');
--> CREATE TABLE
INSERT INTO jobs SELECT generate_series(1, 9);
--> INSERT 0 9
UPDATE jobs SET state = 'taken' WHERE id = (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING *;
--> [id int4 | state user-defined]
--> 1 | taken
--> UPDATE 1
DELETE FROM jobs WHERE id > 0 AND id IN (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED) RETURNING id;
--> [id int4]
--> 2
--> 3
--> DELETE 2
WITH next AS (SELECT * FROM jobs WHERE state = 'new' ORDER BY id LIMIT 2 FOR NO KEY UPDATE SKIP LOCKED) UPDATE jobs SET state = 'taken' FROM next WHERE jobs.id = next.id RETURNING jobs.id;
--> [id int4]
--> 4
--> 5
--> UPDATE 2
UPDATE jobs SET state = 'taken' FROM (SELECT id FROM jobs ORDER BY id DESC LIMIT 1 FOR UPDATE NOWAIT) j WHERE jobs.id = j.id;
--> UPDATE 1
WITH gone AS (DELETE FROM jobs WHERE id = ANY (ARRAY(SELECT id FROM jobs WHERE id = 8 FOR UPDATE)) RETURNING *) SELECT * FROM gone;
--> [id int4 | state user-defined]
--> 8 | new
DELETE FROM jobs WHERE id = (SELECT id FROM jobs WHERE id < 0 FOR UPDATE);
--> DELETE 0
SELECT count(*) FROM (SELECT 1 FROM jobs FOR SHARE) locked;
--> [count int8]
--> 6
SELECT * FROM jobs ORDER BY id;
--> [id int4 | state user-defined]
--> 1 | taken
--> 4 | taken
--> 5 | taken
--> 6 | new
--> 7 | new
--> 9 | taken
DROP TABLE jobs;
--> DROP TABLE
DROP TYPE job_state;
--> DROP TYPE
CREATE TABLE drawn (id serial PRIMARY KEY, n int);
--> CREATE TABLE
WITH ids AS (SELECT nextval('drawn_id_seq') AS id FROM generate_series(1, 2)), new AS (INSERT INTO drawn SELECT id, 0 FROM ids RETURNING id)
  SELECT count(*) FROM ids JOIN new USING (id);
--> [count int8]
--> 2
WITH gone AS (DELETE FROM drawn WHERE id = 1 RETURNING id), kept AS (UPDATE drawn SET n = 1 RETURNING id) SELECT * FROM gone, kept;
--> [id int4 | id int4]
--> 1 | 2
DROP TABLE drawn;
--> DROP TABLE
-- A statement changes each row once: later parts skip what an earlier one has updated.
CREATE TABLE flow (id int, step int, state text, waiters int[], PRIMARY KEY (id, step));
--> CREATE TABLE
INSERT INTO flow VALUES (1, 1, 'running', '{1,2}'), (2, 1, 'waiting', NULL), (3, 1, 'waiting', NULL);
--> INSERT 0 3
WITH done AS (UPDATE flow SET state = 'done' WHERE id = 1 RETURNING waiters),
  woken AS (UPDATE flow f SET state = 'woken' WHERE id IN (SELECT unnest(waiters) FROM done) RETURNING id)
--> ERROR 42601: syntax error at end of input
SELECT * FROM done, woken;
--> ERROR 42P01: relation "done" does not exist
SELECT id, state FROM flow ORDER BY id;
--> [id int4 | state text]
--> 1 | running
--> 2 | waiting
--> 3 | waiting
WITH first AS (UPDATE flow SET state = 'waiting' WHERE id = 2 RETURNING *)
--> ERROR 42601: syntax error at end of input
DELETE FROM flow WHERE state = 'waiting' AND EXISTS (SELECT FROM first) RETURNING id;
--> ERROR 42P01: relation "first" does not exist
WITH first AS (UPDATE flow SET state = 'a' WHERE id = 1) UPDATE flow SET state = 'b' WHERE id = 2;
--> UPDATE 1
SELECT id, state FROM flow ORDER BY id;
--> [id int4 | state text]
--> 1 | a
--> 2 | b
--> 3 | waiting
