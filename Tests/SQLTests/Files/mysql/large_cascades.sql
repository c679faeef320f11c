-- A large DELETE does not count the rows that the cascade of an earlier row has removed.
CREATE TABLE digit (d int PRIMARY KEY);
--> OK
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9), (10), (11);
--> OK, 12 affected
CREATE TABLE tree (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES tree (id) ON DELETE CASCADE);
--> OK
INSERT INTO tree SELECT n, nullif(n DIV 4, 0)
  FROM (SELECT 1 + a.d + 12 * b.d + 144 * c.d AS n FROM digit a, digit b, digit c) numbers ORDER BY n;
--> OK, 1728 affected
BEGIN;
--> OK
DELETE FROM tree WHERE id > 9 AND id % 3 <> 0 ORDER BY id;
--> OK, 120 affected
SELECT count(*) FROM tree;
--> [count(*) int]
--> 120
ROLLBACK;
--> OK
DELETE FROM tree WHERE id > 300 ORDER BY id DESC;
--> OK, 1428 affected
SELECT count(*) FROM tree;
--> [count(*) int]
--> 300
