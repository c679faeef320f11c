-- What writes and locking reads lock in the tables that they join or read.
CREATE TABLE item (id int PRIMARY KEY, kind int, amount int, KEY (kind));
--> OK
CREATE TABLE part (id int PRIMARY KEY, kind int, amount int, KEY (kind));
--> OK
INSERT INTO item VALUES (10, 1, 0), (20, 2, 0), (30, 3, 0);
--> OK, 3 affected
INSERT INTO part VALUES (10, 1, 0), (20, 2, 0), (30, 3, 0);
--> OK, 3 affected
-- session: b
SET innodb_lock_wait_timeout = 1;
--> OK

-- An update locks the rows that it joins, and a locking read those of an outer join.
-- session: main
BEGIN;
--> OK
UPDATE item JOIN part USING (id) SET item.amount = part.amount + 1 WHERE item.id = 10;
--> OK, 1 affected
SELECT part.amount FROM item LEFT JOIN part USING (id) WHERE item.id = 20 FOR UPDATE;
--> [amount int]
--> 0
-- session: b
SELECT id FROM part WHERE id = 10 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
SELECT id FROM part WHERE id = 20 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
UPDATE part SET amount = 3 WHERE id = 30;
--> OK, 1 affected
INSERT INTO part VALUES (40, 4, 0);
--> OK, 1 affected
-- session: main
COMMIT;
--> OK

-- An aggregate locks the rows that it is made from.
BEGIN;
--> OK
SELECT SUM(amount) FROM item WHERE id = 10 FOR UPDATE;
--> [SUM(amount) decimal]
--> 1
-- session: b
UPDATE item SET amount = 3 WHERE id = 30;
--> OK, 1 affected
SELECT COUNT(*) FROM item WHERE id = 10 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: main
COMMIT;
--> OK

-- A join keeps out inserts that would match, and so does the query of an INSERT.
BEGIN;
--> OK
SELECT part.id FROM item JOIN part ON part.kind = item.kind WHERE item.id = 10 FOR UPDATE;
--> [id int]
--> 10
-- session: b
INSERT INTO part VALUES (11, 1, 0);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: main
COMMIT;
--> OK
BEGIN;
--> OK
INSERT INTO part SELECT 50, 7, 0 FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM part WHERE kind = 7);
--> OK, 1 affected
-- session: b
INSERT INTO part SELECT 60, 7, 0 FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM part WHERE kind = 7);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
-- session: main
COMMIT;
--> OK
SELECT * FROM part;
--> [id int | kind int | amount int]
--> 10 | 1 | 0
--> 20 | 2 | 0
--> 30 | 3 | 3
--> 40 | 4 | 0
--> 50 | 7 | 0

-- AND CHAIN keeps the isolation level.
SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
--> OK
BEGIN;
--> OK
COMMIT AND CHAIN;
--> OK
SELECT amount FROM item WHERE id = 20;
--> [amount int]
--> 0
-- session: b
UPDATE item SET amount = 2 WHERE id = 20;
--> OK, 1 affected
-- session: main
SELECT amount FROM item WHERE id = 20;
--> [amount int]
--> 2
COMMIT;
--> OK
