-- What a statement sees of the changes between its rows.
CREATE TABLE t (id int PRIMARY KEY, v int);
--> OK
CREATE TABLE total (id int PRIMARY KEY, v int);
--> OK
INSERT INTO t VALUES (1, 10), (2, 20), (3, 30);
--> OK, 3 affected
INSERT INTO total VALUES (1, 0);
--> OK, 1 affected

-- The earlier rows of an INSERT.
SET @n = 0;
--> OK
INSERT INTO t VALUES (1, @n := @n + 1), (2, @n := @n + 1), (4, @n) ON DUPLICATE KEY UPDATE v = (@n := @n + 10);
--> OK, 5 affected
SELECT * FROM t;
--> [id int | v int]
--> 1 | 11
--> 2 | 22
--> 3 | 30
--> 4 | 22
INSERT INTO t VALUES (1, (SELECT sum(v) FROM t x)), (2, (SELECT sum(v) FROM t x)) ON DUPLICATE KEY UPDATE v = VALUES(v);
--> OK, 4 affected
INSERT INTO t VALUES (5, 1), (6, (SELECT count(*) FROM t x)), (7, (SELECT count(*) FROM t x));
--> OK, 3 affected
CREATE FUNCTION counted() RETURNS int DETERMINISTIC RETURN (SELECT count(*) FROM t);
--> OK
INSERT INTO t VALUES (8, counted()), (9, counted());
--> OK, 2 affected
SELECT * FROM t;
--> [id int | v int]
--> 1 | 85
--> 2 | 159
--> 3 | 30
--> 4 | 22
--> 5 | 1
--> 6 | 5
--> 7 | 6
--> 8 | 7
--> 9 | 8

-- User variables of triggers and functions.
CREATE TRIGGER inserted BEFORE INSERT ON t FOR EACH ROW SET @n = @n + 1;
--> OK
CREATE TRIGGER updated AFTER UPDATE ON t FOR EACH ROW SET @n = @n + 1;
--> OK
SET @n = 0;
--> OK
UPDATE t SET v = @n ORDER BY id;
--> OK, 5 affected
INSERT INTO t VALUES (10, @n), (11, @n);
--> OK, 2 affected
SELECT * FROM t;
--> [id int | v int]
--> 1 | 0
--> 10 | 9
--> 11 | 10
--> 2 | 1
--> 3 | 2
--> 4 | 3
--> 5 | 4
--> 6 | 5
--> 7 | 6
--> 8 | 7
--> 9 | 8
SET @n = 0;
--> OK
UPDATE t SET v = 60 WHERE id * 0 + @n < 2;
--> OK, 2 affected
UPDATE t SET v = id + 100;
--> OK, 11 affected
SET @n = 2;
--> OK
UPDATE t SET v = 70 WHERE id = @n;
--> OK, 1 affected
SELECT * FROM t;
--> [id int | v int]
--> 1 | 101
--> 10 | 110
--> 11 | 111
--> 2 | 70
--> 3 | 103
--> 4 | 104
--> 5 | 105
--> 6 | 106
--> 7 | 107
--> 8 | 108
--> 9 | 109
CREATE FUNCTION advanced() RETURNS int RETURN @n := @n + 1;
--> OK
SELECT advanced() AS a, @n AS n FROM t WHERE id < 4;
--> [a int | n int]
--> 4 | 4
--> 5 | 5
--> 6 | 6

-- A DETERMINISTIC function sees the writes of triggers.
CREATE FUNCTION so_far() RETURNS int DETERMINISTIC RETURN (SELECT v FROM total);
--> OK
CREATE TRIGGER summed AFTER UPDATE ON t FOR EACH ROW UPDATE total SET v = v + 1;
--> OK
UPDATE t SET v = so_far() WHERE id < 4 ORDER BY id;
--> OK, 3 affected
SELECT * FROM t WHERE id < 4;
--> [id int | v int]
--> 1 | 0
--> 2 | 1
--> 3 | 2

-- A DELETE does not meet the rows that its cascade has removed.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id) ON DELETE CASCADE);
--> OK
INSERT INTO node VALUES (1, NULL), (2, 1), (3, 2), (5, NULL), (4, 5);
--> OK, 5 affected
BEGIN;
--> OK
DELETE FROM node RETURNING id;
--> [id int]
--> 1
--> 4
--> 5
ROLLBACK;
--> OK
BEGIN;
--> OK
DELETE FROM node ORDER BY id LIMIT 2;
--> OK, 2 affected
SELECT * FROM node;
--> [id int | parent]
--> 5 | NULL
ROLLBACK;
--> OK
CREATE TRIGGER deleted BEFORE DELETE ON node FOR EACH ROW SET @ids = concat(@ids, OLD.id);
--> OK
SET @ids = '';
--> OK
DELETE FROM node ORDER BY id DESC;
--> OK, 4 affected
SELECT @ids = '5321' AS skipped;
--> [skipped int]
--> 1
