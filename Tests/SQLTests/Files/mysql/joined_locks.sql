-- What writes and locking reads lock in the tables that they join or read.
CREATE TABLE item (id int PRIMARY KEY, kind int, amount int, KEY (kind));
CREATE TABLE part (id int PRIMARY KEY, kind int, amount int, KEY (kind));
INSERT INTO item VALUES (10, 1, 0), (20, 2, 0), (30, 3, 0);
INSERT INTO part VALUES (10, 1, 0), (20, 2, 0), (30, 3, 0);
-- session: b
SET innodb_lock_wait_timeout = 1;

-- An update locks the rows that it joins, and a locking read those of an outer join.
-- session: main
BEGIN;
UPDATE item JOIN part USING (id) SET item.amount = part.amount + 1 WHERE item.id = 10;
SELECT part.amount FROM item LEFT JOIN part USING (id) WHERE item.id = 20 FOR UPDATE;
-- session: b
SELECT id FROM part WHERE id = 10 FOR UPDATE NOWAIT;
SELECT id FROM part WHERE id = 20 FOR UPDATE NOWAIT;
UPDATE part SET amount = 3 WHERE id = 30;
INSERT INTO part VALUES (40, 4, 0);
-- session: main
COMMIT;

-- An aggregate locks the rows that it is made from.
BEGIN;
SELECT SUM(amount) FROM item WHERE id = 10 FOR UPDATE;
-- session: b
UPDATE item SET amount = 3 WHERE id = 30;
SELECT COUNT(*) FROM item WHERE id = 10 FOR UPDATE NOWAIT;
-- session: main
COMMIT;

-- A join keeps out inserts that would match, and so does the query of an INSERT.
BEGIN;
SELECT part.id FROM item JOIN part ON part.kind = item.kind WHERE item.id = 10 FOR UPDATE;
-- session: b
INSERT INTO part VALUES (11, 1, 0);
-- session: main
COMMIT;
BEGIN;
INSERT INTO part SELECT 50, 7, 0 FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM part WHERE kind = 7);
-- session: b
INSERT INTO part SELECT 60, 7, 0 FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM part WHERE kind = 7);
-- session: main
COMMIT;
SELECT * FROM part;

-- AND CHAIN keeps the isolation level.
SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
BEGIN;
COMMIT AND CHAIN;
SELECT amount FROM item WHERE id = 20;
-- session: b
UPDATE item SET amount = 2 WHERE id = 20;
-- session: main
SELECT amount FROM item WHERE id = 20;
COMMIT;
