-- Subqueries that lock rows, as job queues write them.
CREATE TYPE job_state AS ENUM ('new', 'taken');
CREATE TABLE jobs (id int PRIMARY KEY, state job_state DEFAULT 'new');
INSERT INTO jobs SELECT generate_series(1, 9);
UPDATE jobs SET state = 'taken' WHERE id = (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING *;
DELETE FROM jobs WHERE id > 0 AND id IN (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED) RETURNING id;
WITH next AS (SELECT * FROM jobs WHERE state = 'new' ORDER BY id LIMIT 2 FOR NO KEY UPDATE SKIP LOCKED) UPDATE jobs SET state = 'taken' FROM next WHERE jobs.id = next.id RETURNING jobs.id;
UPDATE jobs SET state = 'taken' FROM (SELECT id FROM jobs ORDER BY id DESC LIMIT 1 FOR UPDATE NOWAIT) j WHERE jobs.id = j.id;
WITH gone AS (DELETE FROM jobs WHERE id = ANY (ARRAY(SELECT id FROM jobs WHERE id = 8 FOR UPDATE)) RETURNING *) SELECT * FROM gone;
DELETE FROM jobs WHERE id = (SELECT id FROM jobs WHERE id < 0 FOR UPDATE);
SELECT count(*) FROM (SELECT 1 FROM jobs FOR SHARE) locked;
SELECT * FROM jobs ORDER BY id;
DROP TABLE jobs;
DROP TYPE job_state;
CREATE TABLE drawn (id serial PRIMARY KEY, n int);
WITH ids AS (SELECT nextval('drawn_id_seq') AS id FROM generate_series(1, 2)), new AS (INSERT INTO drawn SELECT id, 0 FROM ids RETURNING id)
  SELECT count(*) FROM ids JOIN new USING (id);
WITH gone AS (DELETE FROM drawn WHERE id = 1 RETURNING id), kept AS (UPDATE drawn SET n = 1 RETURNING id) SELECT * FROM gone, kept;
DROP TABLE drawn;
