-- The shared locks that InnoDB also takes at READ COMMITTED.
CREATE TABLE part (id int PRIMARY KEY, stock int);
--> OK
CREATE TABLE sale (id int PRIMARY KEY, amount int);
--> OK
INSERT INTO part VALUES (1, 1), (2, 2), (3, 3), (4, 4), (5, 5), (6, 6);
--> OK, 6 affected
SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED;
--> OK
BEGIN;
--> OK
INSERT INTO sale VALUES (1, (SELECT stock FROM part WHERE id = 1));
--> OK, 1 affected
INSERT INTO sale SELECT * FROM part WHERE id = 2;
--> OK, 1 affected
UPDATE sale SET amount = (SELECT stock FROM part WHERE id = 3);
--> OK, 2 affected
DELETE FROM sale WHERE amount = (SELECT stock FROM part WHERE id = 4);
--> OK
SET @stock = (SELECT stock FROM part WHERE id = 5);
--> OK
INSERT IGNORE INTO part VALUES (6, 0);
--> OK
-- session: b
SELECT id FROM part FOR UPDATE SKIP LOCKED;
--> [id int]
--> 2
--> 3
SET innodb_lock_wait_timeout = 0;
--> OK
UPDATE part SET stock = 0 WHERE id = 6;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: main
COMMIT;
--> OK
