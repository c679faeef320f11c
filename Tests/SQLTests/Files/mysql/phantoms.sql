-- A search and a write wait for each other, even if the row matches only because of earlier uncommitted changes.
CREATE TABLE job (id int PRIMARY KEY, state int, KEY (state));
--> OK
INSERT INTO job VALUES (10, 0), (20, 9), (30, 0), (31, 0), (32, 0), (33, 0), (34, 0), (35, 0), (90, 7), (91, 8);
--> OK, 10 affected
SET innodb_lock_wait_timeout = 1;
--> OK

-- A repeated statement with LIMIT reaches further.
-- session: b
BEGIN;
--> OK
UPDATE job SET state = 1 WHERE state = 0 ORDER BY id LIMIT 1;
--> OK, 1 affected
UPDATE job SET state = 1 WHERE state = 0 ORDER BY id LIMIT 1;
--> OK, 1 affected
-- session: main
UPDATE job SET state = 0 WHERE id = 20;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO job VALUES (21, 0);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO job VALUES (92, 8);
--> OK, 1 affected
-- session: b
ROLLBACK;
--> OK

-- The same if other changes have replaced those that the first statement saw.
BEGIN;
--> OK
SELECT id FROM job WHERE id = 91 FOR UPDATE;
--> [id int]
--> 91
SAVEPOINT s;
--> OK
UPDATE job SET state = 6 WHERE id = 90;
--> OK, 1 affected
SELECT id FROM job WHERE state = 0 ORDER BY id LIMIT 1 FOR UPDATE NOWAIT;
--> [id int]
--> 10
ROLLBACK TO s;
--> OK
DELETE FROM job WHERE id = 10;
--> OK, 1 affected
SELECT id FROM job WHERE state = 0 ORDER BY id LIMIT 1 FOR UPDATE NOWAIT;
--> [id int]
--> 30
-- session: main
INSERT INTO job VALUES (22, 0);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- A changed row displaces another from a LIMIT, in a table with a key of two columns.
CREATE TABLE step (number int, state int, task int, PRIMARY KEY (task, number)) PARTITION BY HASH (task) PARTITIONS 2;
--> OK
INSERT INTO step VALUES (1, 9, 1), (2, 0, 1), (1, 0, 2);
--> OK, 3 affected
BEGIN;
--> OK
SELECT task, number FROM step WHERE state = 0 ORDER BY task, number LIMIT 1 FOR UPDATE;
--> [task int | number int]
--> 1 | 2
-- session: main
UPDATE step SET state = 0 WHERE task = 1 AND number = 1;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- A join sees its transaction's changes in the other table.
CREATE TABLE worker (id int PRIMARY KEY, state int);
--> OK
INSERT INTO worker VALUES (1, 7);
--> OK, 1 affected
BEGIN;
--> OK
UPDATE worker SET state = 5 WHERE id = 1;
--> OK, 1 affected
SELECT job.id FROM worker JOIN job USING (state) WHERE worker.id = 1 FOR UPDATE;
--> [id]
-- session: main
INSERT INTO job VALUES (50, 5);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
UPDATE job SET state = 5 WHERE id = 20;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- Two new rows match a join only together.
BEGIN;
--> OK
INSERT INTO job VALUES (60, 4);
--> OK, 1 affected
INSERT INTO worker VALUES (2, 4);
--> OK, 1 affected
-- session: main
SELECT job.id FROM worker JOIN job USING (state) FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- A search follows more than 4 MiB of changes.
CREATE TABLE page (id int PRIMARY KEY, state int, body longtext);
--> OK
INSERT INTO page VALUES (10, 0, ''), (30, 0, '');
--> OK, 2 affected
BEGIN;
--> OK
UPDATE page SET state = 1, body = repeat('x', 4300000) WHERE id = 10;
--> OK, 1 affected
SELECT id FROM page WHERE state = 0 ORDER BY id LIMIT 1 FOR UPDATE;
--> [id int]
--> 30
-- session: main
INSERT INTO page VALUES (20, 0, '');
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- An autocommit search waits for a row that begins to match as it changes its partition.
CREATE TABLE parcel (id int PRIMARY KEY, state int, KEY (state))
  PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10), PARTITION high VALUES LESS THAN (20));
--> OK
INSERT INTO parcel VALUES (1, 1), (2, 5), (3, 6), (12, 5), (13, 7);
--> OK, 5 affected
BEGIN;
--> OK
UPDATE parcel SET id = 11, state = 2 WHERE id = 1;
--> OK, 1 affected
-- session: main
DELETE FROM parcel WHERE state = 2;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
DELETE FROM parcel WHERE state = 7;
--> OK, 1 affected
-- session: b
ROLLBACK;
--> OK

-- A repeated search by NOW() reaches further.
CREATE TABLE lease (id int PRIMARY KEY, expires datetime(6));
--> OK
BEGIN;
--> OK
DELETE FROM lease WHERE expires <= now(6);
--> OK
-- session: main
SET @between = now(6);
--> OK
-- session: b
DELETE FROM lease WHERE expires <= now(6);
--> OK
-- session: main
INSERT INTO lease VALUES (1, @between);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- Searches by a unique key lock a missing value. Found rows do not count towards the limit of predicate locks.
-- unpartitioned: each other partition would lock the value as missing
CREATE TABLE badge (id int PRIMARY KEY, code int UNIQUE, uses int);
--> OK
INSERT INTO badge WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 270) SELECT i, i, 0 FROM n;
--> OK, 270 affected
CREATE PROCEDURE use_badges() BEGIN
  DECLARE i int DEFAULT 1;
  WHILE i <= 260 DO UPDATE badge SET uses = 1 WHERE code = i; SET i = i + 1; END WHILE; END;
--> OK
BEGIN;
--> OK
CALL use_badges();
--> OK, 260 affected
SELECT id FROM badge WHERE code = 0 FOR UPDATE;
--> [id]
-- session: main
INSERT INTO badge VALUES (500, 500, 0);
--> OK, 1 affected
UPDATE badge SET code = 0 WHERE id = 270;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK
