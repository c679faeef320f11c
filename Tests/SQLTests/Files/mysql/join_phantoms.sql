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

-- Of three partners, one is not yet committed, and an update that may be rolled back hides another.
CREATE TABLE lamp (id int PRIMARY KEY, room int);
--> OK
INSERT INTO lamp VALUES (5, 5);
--> OK, 1 affected
BEGIN;
--> OK
UPDATE lamp SET room = 6 WHERE id = 5;
--> OK, 1 affected
-- session: c
BEGIN;
--> OK
INSERT INTO team VALUES (5, 5);
--> OK, 1 affected
-- session: d
BEGIN;
--> OK
INSERT INTO desk VALUES (5, 5);
--> OK, 1 affected
-- session: main
BEGIN;
--> OK
SELECT team.id FROM team JOIN desk USING (room) JOIN lamp USING (room) FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
ROLLBACK;
--> OK
-- session: d
ROLLBACK;
--> OK
-- session: c
ROLLBACK;
--> OK
-- session: b
ROLLBACK;
--> OK

-- The check of a foreign key waits for an uncommitted parent, but not for other rows.
CREATE TABLE bulb (id int PRIMARY KEY, lamp int, FOREIGN KEY (lamp) REFERENCES lamp (id));
--> OK
BEGIN;
--> OK
INSERT INTO lamp VALUES (7, 7);
--> OK, 1 affected
-- session: main
INSERT INTO bulb VALUES (1, 5), (2, 7);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO bulb VALUES (1, 8);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`bulb`, CONSTRAINT `bulb_ibfk_1` FOREIGN KEY 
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
