-- LIMIT counts the rows that meet a condition which sees the earlier writes.
CREATE TABLE t (id int PRIMARY KEY, g int);
--> OK
CREATE FUNCTION f(x int) RETURNS int DETERMINISTIC RETURN (SELECT count(*) FROM t WHERE g = x);
--> OK
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
DELETE FROM t WHERE g = f(4) LIMIT 0;
--> OK
SELECT * FROM t;
--> [id int | g int]
--> 1 | 4
--> 2 | 4
--> 3 | 3
--> 4 | 4
--> 5 | 4
--> 6 | 3
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
DELETE FROM t WHERE g = f(4) LIMIT 1;
--> OK, 1 affected
SELECT * FROM t;
--> [id int | g int]
--> 2 | 4
--> 3 | 3
--> 4 | 4
--> 5 | 4
--> 6 | 3
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
DELETE FROM t WHERE g = f(4) LIMIT 2;
--> OK, 2 affected
SELECT * FROM t;
--> [id int | g int]
--> 2 | 4
--> 4 | 4
--> 5 | 4
--> 6 | 3
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
DELETE FROM t WHERE g = f(4) LIMIT 5;
--> OK, 3 affected
SELECT * FROM t;
--> [id int | g int]
--> 2 | 4
--> 4 | 4
--> 5 | 4
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
DELETE FROM t WHERE g = f(4) ORDER BY id LIMIT 2;
--> OK, 2 affected
SELECT * FROM t;
--> [id int | g int]
--> 2 | 4
--> 4 | 4
--> 5 | 4
--> 6 | 3
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
DELETE FROM t WHERE g = f(4) ORDER BY id DESC LIMIT 2;
--> OK, 2 affected
SELECT * FROM t;
--> [id int | g int]
--> 1 | 4
--> 2 | 4
--> 4 | 4
--> 6 | 3
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
DELETE FROM t WHERE g = f(4) LIMIT 2 RETURNING id, 2;
--> [id int | 2 int]
--> 1 | 2
--> 3 | 2
SELECT * FROM t;
--> [id int | g int]
--> 2 | 4
--> 4 | 4
--> 5 | 4
--> 6 | 3
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 3), (4, 4), (5, 4), (6, 3);
--> OK, 6 affected
UPDATE t SET g = 3 WHERE g = f(4) LIMIT 2;
--> OK, 1 affected
SELECT * FROM t;
--> [id int | g int]
--> 1 | 3
--> 2 | 4
--> 3 | 3
--> 4 | 4
--> 5 | 4
--> 6 | 3
-- The rows that an index finds are tested again.
CREATE INDEX by_g ON t (g);
--> OK
REPLACE INTO t VALUES (1, 4), (2, 4), (3, 9), (4, 4), (5, 4), (6, 9);
--> OK, 9 affected
DELETE FROM t WHERE g = f(4) LIMIT 3;
--> OK, 1 affected
SELECT * FROM t;
--> [id int | g int]
--> 2 | 4
--> 3 | 9
--> 4 | 4
--> 5 | 4
--> 6 | 9
