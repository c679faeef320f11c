-- A DELETE takes rows without children together, and still skips those that a cascade has removed.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id) ON DELETE CASCADE);
--> OK
INSERT INTO node VALUES (1, NULL), (3, NULL), (2, 3), (4, NULL), (9, 3), (5, 9), (6, NULL), (7, 3), (8, NULL);
--> OK, 9 affected
BEGIN;
--> OK
DELETE FROM node WHERE id < 9 RETURNING id;
--> [id int]
--> 1
--> 2
--> 3
--> 4
--> 6
--> 8
ROLLBACK;
--> OK
DELETE FROM node ORDER BY id LIMIT 5;
--> OK, 5 affected
SELECT * FROM node;
--> [id int | parent]
--> 8 | NULL
