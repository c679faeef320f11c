-- A search and an update that makes a row match it wait for each other.
CREATE TABLE job (id int PRIMARY KEY, unused int, state int, note int, KEY (state));
--> OK
INSERT INTO job VALUES (1, 0, 10, 0), (2, 0, 20, 0), (3, 0, 30, 0), (4, 0, 40, 0), (5, 0, 50, 0), (6, 0, 60, 0);
--> OK, 6 affected
ALTER TABLE job DROP COLUMN unused;
--> OK
SET innodb_lock_wait_timeout = 1;
--> OK
-- session: b
BEGIN;
--> OK
UPDATE job SET state = 10 WHERE id = 3;
--> OK, 1 affected
-- session: main
UPDATE job SET note = 1 WHERE state = 10;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
SELECT id FROM job WHERE state = 10 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
UPDATE job SET state = 61 WHERE state = 60;
--> OK, 1 affected
-- session: b
COMMIT;
--> OK
BEGIN;
--> OK
DELETE FROM job WHERE state = 20;
--> OK, 1 affected
-- session: main
UPDATE job SET state = 20 WHERE id = 5;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
UPDATE job SET state = 51 WHERE id = 5;
--> OK, 1 affected
-- session: b
COMMIT;
--> OK
SELECT * FROM job;
--> [id int | state int | note int]
--> 1 | 10 | 0
--> 3 | 10 | 0
--> 4 | 40 | 0
--> 5 | 51 | 0
--> 6 | 61 | 0

-- The same without a primary key.
CREATE TABLE tag (number int, state int);
--> OK
INSERT INTO tag VALUES (1, 10), (2, 20);
--> OK, 2 affected
BEGIN;
--> OK
UPDATE tag SET state = 10 WHERE number = 2;
--> OK, 1 affected
-- session: main
SELECT number FROM tag WHERE state = 10 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
COMMIT;
--> OK

-- A search that needs its transaction's earlier changes blocks only the rows that match it.
CREATE TABLE seat (id int PRIMARY KEY, place int UNIQUE, team int, credit int unsigned, KEY (team));
--> OK
INSERT INTO seat VALUES (1, 1, 10, 0), (2, 2, 20, 0), (3, 3, 30, 0), (4, 4, 40, 0), (5, 5, 50, 9);
--> OK, 5 affected
BEGIN;
--> OK
UPDATE seat SET place = 0, credit = 10 WHERE id = 1;
--> OK, 1 affected
UPDATE seat SET place = 1 WHERE place = 2;
--> OK, 1 affected
UPDATE seat SET credit = credit - 5 WHERE team = 10;
--> OK, 1 affected
-- session: main
UPDATE seat SET place = 6, team = 60 WHERE id = 5;
--> OK, 1 affected
UPDATE seat SET team = 10 WHERE id = 5;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
COMMIT;
--> OK
