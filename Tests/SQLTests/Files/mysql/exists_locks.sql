-- EXISTS in a write does not lock the rows behind its first one.
-- unpartitioned: each partition would lock its own first row
CREATE TABLE item (id int PRIMARY KEY, kind int, amount int, KEY (kind));
--> OK
CREATE TABLE note (id int PRIMARY KEY);
--> OK
INSERT INTO item SELECT 1, 1, 0 UNION SELECT 2, 1, 0 UNION SELECT 3, 1, 0 UNION SELECT 4, 1, 0 UNION SELECT 5, 1, 0;
--> OK, 5 affected
INSERT INTO item SELECT id + 5, kind, amount FROM item;
--> OK, 5 affected
INSERT INTO item SELECT id + 10, kind, amount FROM item;
--> OK, 10 affected
BEGIN;
--> OK
INSERT INTO note SELECT 1 FROM dual WHERE EXISTS (SELECT 1 FROM item WHERE kind = 1);
--> OK, 1 affected
INSERT INTO note SELECT 2 FROM dual WHERE NOT EXISTS (SELECT 1 FROM item);
--> OK
-- session: b
SELECT id FROM item WHERE id = 20 FOR UPDATE NOWAIT;
--> [id int]
--> 20
-- session: main
COMMIT;
--> OK
