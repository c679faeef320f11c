-- The shared locks on the rows that a write only reads.
CREATE TABLE stock (id int PRIMARY KEY, amount int);
CREATE TABLE item (id int PRIMARY KEY, amount int);
CREATE TABLE sale (id int PRIMARY KEY, item int, amount int);
INSERT INTO stock VALUES (1, 1), (2, 2), (3, 3), (4, 4), (5, 5), (6, 6);
INSERT INTO item VALUES (1, 1), (2, 2);
CREATE VIEW stocks AS SELECT id, amount FROM stock;
CREATE FUNCTION stock_of(wanted int) RETURNS int RETURN (SELECT amount FROM stock WHERE id = wanted);
CREATE TRIGGER guard BEFORE INSERT ON sale FOR EACH ROW
  SET NEW.amount = if(EXISTS (SELECT 1 FROM stock WHERE id = NEW.item AND amount < NEW.amount), 0, NEW.amount);

BEGIN;
INSERT INTO sale VALUES (1, 3, 1);
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
INSERT INTO item VALUES (9, stock_of(4));
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
INSERT INTO item VALUES (9, (SELECT amount FROM stocks WHERE id = 5));
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
INSERT INTO item SELECT id + 10, amount FROM stock;
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
INSERT INTO sale SELECT item.id, 2, 1 FROM item JOIN stock ON stock.id = item.amount WHERE item.id = 1;
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
INSERT INTO item VALUES (1, 1) ON DUPLICATE KEY UPDATE amount = (SELECT amount + 1 FROM stock WHERE stock.id = item.id);
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
UPDATE item SET amount = (SELECT amount + 1 FROM stock WHERE stock.id = item.id) WHERE id = 2;
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
UPDATE item SET amount = 7 WHERE id = 2 AND amount IN (SELECT id FROM stock);
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
UPDATE item JOIN (SELECT sum(amount) AS total FROM stock WHERE id = 3) s SET amount = total;
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
DELETE FROM item WHERE id = 1 AND EXISTS (SELECT 1 FROM stock WHERE stock.id = item.id);
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
SET @a = (SELECT amount FROM stock WHERE id = 6);
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

BEGIN;
SELECT stock_of(1) AS a, (SELECT amount FROM stock WHERE id = 2) AS b;
-- session: b
SELECT id FROM stock FOR UPDATE SKIP LOCKED;
-- session: main
ROLLBACK;

-- The guard waits for an open change of its row, also in autocommit mode.
BEGIN;
UPDATE stock SET amount = 0 WHERE id = 3;
-- session: b
SET innodb_lock_wait_timeout = 1;
INSERT INTO sale VALUES (1, 3, 1);
INSERT INTO sale VALUES (2, 4, 1);
-- session: main
COMMIT;
