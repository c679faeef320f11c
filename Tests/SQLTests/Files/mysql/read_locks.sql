-- The shared locks on the rows that a write only reads.
CREATE TABLE stock (id int PRIMARY KEY, amount int);
--> OK
CREATE TABLE item (id int PRIMARY KEY, amount int);
--> OK
CREATE TABLE sale (id int PRIMARY KEY, item int, amount int);
--> OK
INSERT INTO stock VALUES (1, 1), (2, 2), (3, 3), (4, 4), (5, 5), (6, 6);
--> OK, 6 affected
INSERT INTO item VALUES (1, 1), (2, 2);
--> OK, 2 affected
CREATE VIEW stocks AS SELECT id, amount FROM stock;
--> OK
CREATE FUNCTION stock_of(wanted int) RETURNS int RETURN (SELECT amount FROM stock WHERE id = wanted);
--> OK
CREATE TRIGGER guard BEFORE INSERT ON sale FOR EACH ROW
  SET NEW.amount = if(EXISTS (SELECT 1 FROM stock WHERE id = NEW.item AND amount < NEW.amount), 0, NEW.amount);
--> OK

BEGIN;
--> OK
INSERT INTO sale VALUES (1, 3, 1);
--> OK, 1 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 2
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
INSERT INTO item VALUES (9, stock_of(4));
--> OK, 1 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 2
--> 3
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
INSERT INTO item VALUES (9, (SELECT amount FROM stocks WHERE id = 5));
--> OK, 1 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 2
--> 3
--> 4
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
INSERT INTO item SELECT id + 10, amount FROM stock;
--> OK, 6 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id]
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
INSERT INTO sale SELECT item.id, 2, 1 FROM item JOIN stock ON stock.id = item.amount WHERE item.id = 1;
--> OK, 1 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 3
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
INSERT INTO item VALUES (1, 1) ON DUPLICATE KEY UPDATE amount = (SELECT amount + 1 FROM stock WHERE stock.id = item.id);
--> OK, 2 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 2
--> 3
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
UPDATE item SET amount = (SELECT amount + 1 FROM stock WHERE stock.id = item.id) WHERE id = 2;
--> OK, 1 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 3
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
UPDATE item SET amount = 7 WHERE id = 2 AND amount IN (SELECT id FROM stock);
--> OK, 1 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 3
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
UPDATE item JOIN (SELECT sum(amount) AS total FROM stock WHERE id = 3) s SET amount = total;
--> OK, 2 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 2
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
DELETE FROM item WHERE id = 1 AND EXISTS (SELECT 1 FROM stock WHERE stock.id = item.id);
--> OK, 1 affected
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 2
--> 3
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
SET @a = (SELECT amount FROM stock WHERE id = 6);
--> OK
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 2
--> 3
--> 4
--> 5
-- session: main
ROLLBACK;
--> OK

BEGIN;
--> OK
SELECT stock_of(1) AS a, (SELECT amount FROM stock WHERE id = 2) AS b;
--> [a int | b int]
--> 1 | 2
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 2
--> 3
--> 4
--> 5
--> 6
-- session: main
ROLLBACK;
--> OK

-- The guard waits for an open change of its row, also in autocommit mode.
BEGIN;
--> OK
UPDATE stock SET amount = 0 WHERE id = 3;
--> OK, 1 affected
-- session: b
SET innodb_lock_wait_timeout = 1;
--> OK
INSERT INTO sale VALUES (1, 3, 1);
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
INSERT INTO sale VALUES (2, 4, 1);
--> OK, 1 affected
-- session: main
COMMIT;
--> OK
