-- Writes that would add a row to the result of a locking join.
CREATE TABLE team (id int PRIMARY KEY, room int);
--> OK
CREATE TABLE desk (id int PRIMARY KEY, room int);
--> OK
INSERT INTO team VALUES (1, 1), (2, 2);
--> OK, 2 affected
INSERT INTO desk VALUES (1, 1), (3, 3);
--> OK, 2 affected
SET innodb_lock_wait_timeout = 1;
--> OK

-- Two transactions each write one row of a pair.
-- session: b
BEGIN;
--> OK
INSERT INTO team VALUES (4, 4);
--> OK, 1 affected
-- session: c
BEGIN;
--> OK
INSERT INTO desk VALUES (4, 4);
--> OK, 1 affected
-- session: main
BEGIN;
--> OK
SELECT team.id FROM team JOIN desk USING (room) FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
ROLLBACK;
--> OK
-- session: c
ROLLBACK;
--> OK
-- session: b
ROLLBACK;
--> OK

-- An update gives an unmatched row a partner.
BEGIN;
--> OK
SELECT team.id FROM team JOIN desk USING (room) FOR UPDATE;
--> [id int]
--> 1
-- session: main
UPDATE team SET room = 3 WHERE id = 2;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- A row loses its partner.
BEGIN;
--> OK
SELECT team.id FROM team LEFT JOIN desk USING (room) WHERE desk.id IS NULL FOR UPDATE;
--> [id int]
--> 2
-- session: main
DELETE FROM desk WHERE id = 1;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK

-- INSERT IGNORE locks the existing row.
BEGIN;
--> OK
INSERT IGNORE INTO team VALUES (1, 9);
--> OK
-- session: main
SELECT id FROM team WHERE id = 1 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
SELECT id FROM team WHERE id = 2 FOR UPDATE NOWAIT;
--> [id int]
--> 2

-- DDL waits only as long as lock_wait_timeout allows.
SET innodb_lock_wait_timeout = 1000, lock_wait_timeout = 1;
--> OK
RENAME TABLE team TO crew;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: b
ROLLBACK;
--> OK
