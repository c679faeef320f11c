-- A DELETE takes rows without children together, and still skips those that a cascade has removed.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id) ON DELETE CASCADE);
INSERT INTO node VALUES (1, NULL), (3, NULL), (2, 3), (4, NULL), (9, 3), (5, 9), (6, NULL), (7, 3), (8, NULL);
BEGIN;
DELETE FROM node WHERE id < 9 RETURNING id;
ROLLBACK;
DELETE FROM node ORDER BY id LIMIT 5;
SELECT * FROM node;
