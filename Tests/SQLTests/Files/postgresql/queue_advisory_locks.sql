-- A queue's query takes only the advisory locks of the rows that it returns or skips by OFFSET.
CREATE TABLE job (id int PRIMARY KEY, state text);
--> CREATE TABLE
INSERT INTO job SELECT g, CASE WHEN g % 2 = 0 THEN 'ready' ELSE 'done' END FROM generate_series(1, 5000) g;
--> INSERT 0 5000
ANALYZE job;
--> ANALYZE
CREATE VIEW held AS SELECT objid::int AS id FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid();
--> CREATE VIEW
BEGIN;
--> BEGIN
SELECT id FROM job WHERE state = 'ready' AND pg_try_advisory_xact_lock(id) ORDER BY id LIMIT 2;
--> [id int4]
--> 2
--> 4
SELECT id FROM held ORDER BY id;
--> [id int4]
--> 2
--> 4
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
SELECT id, state FROM job WHERE state = 'ready' AND pg_try_advisory_xact_lock(id) ORDER BY id DESC LIMIT 1 OFFSET 1;
--> [id int4 | state text]
--> 4998 | ready
SELECT id FROM held ORDER BY id;
--> [id int4]
--> 4998
--> 5000
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
UPDATE job SET state = 'running'
  WHERE id IN (SELECT id FROM job WHERE state = 'ready' AND pg_try_advisory_xact_lock(id) ORDER BY id LIMIT 1) RETURNING id;
--> [id int4]
--> 2
--> UPDATE 1
SELECT id FROM held ORDER BY id;
--> [id int4]
--> 2
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
SELECT id FROM job WHERE state = 'ready' AND pg_try_advisory_xact_lock(id) ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 2
SELECT id FROM held ORDER BY id;
--> [id int4]
--> 2
ROLLBACK;
--> ROLLBACK
-- A volatile condition behind the lock runs only for locked rows.
CREATE SEQUENCE claims;
--> CREATE SEQUENCE
CREATE FUNCTION claim(int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('claims') > 1; END $$;
--> CREATE FUNCTION
SELECT id FROM job WHERE pg_try_advisory_xact_lock(id) AND claim(id) ORDER BY id LIMIT 1;
--> [id int4]
--> 2
SELECT currval('claims');
--> [currval int8]
--> 2
-- The order may also be that of a subquery.
BEGIN;
--> BEGIN
SELECT id FROM (SELECT id FROM job ORDER BY id DESC) s WHERE pg_try_advisory_xact_lock(id) LIMIT 2;
--> [id int4]
--> 4999
--> 5000
SELECT id FROM held ORDER BY id;
--> [id int4]
--> 4999
--> 5000
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
WITH ready AS (SELECT id FROM job WHERE state = 'ready' ORDER BY -id)
  UPDATE job SET state = 'running' WHERE id = (SELECT id FROM ready WHERE pg_try_advisory_xact_lock(id) LIMIT 1) RETURNING id;
--> [id int4]
--> 5000
--> UPDATE 1
SELECT id FROM held ORDER BY id;
--> [id int4]
--> (2500 rows, SHA-256 9903ccd1f4854e30)
ROLLBACK;
--> ROLLBACK
