-- What a statement sees of the changes between its rows.
CREATE TABLE t (id int PRIMARY KEY, v int);
CREATE TABLE total (id int PRIMARY KEY, v int);
INSERT INTO t VALUES (1, 10), (2, 20), (3, 30);
INSERT INTO total VALUES (1, 0);

-- The earlier rows of an INSERT.
SET @n = 0;
INSERT INTO t VALUES (1, @n := @n + 1), (2, @n := @n + 1), (4, @n) ON DUPLICATE KEY UPDATE v = (@n := @n + 10);
SELECT * FROM t;
INSERT INTO t VALUES (1, (SELECT sum(v) FROM t x)), (2, (SELECT sum(v) FROM t x)) ON DUPLICATE KEY UPDATE v = VALUES(v);
INSERT INTO t VALUES (5, 1), (6, (SELECT count(*) FROM t x)), (7, (SELECT count(*) FROM t x));
CREATE FUNCTION counted() RETURNS int DETERMINISTIC RETURN (SELECT count(*) FROM t);
INSERT INTO t VALUES (8, counted()), (9, counted());
SELECT * FROM t;

-- User variables of triggers and functions.
CREATE TRIGGER inserted BEFORE INSERT ON t FOR EACH ROW SET @n = @n + 1;
CREATE TRIGGER updated AFTER UPDATE ON t FOR EACH ROW SET @n = @n + 1;
SET @n = 0;
UPDATE t SET v = @n ORDER BY id;
INSERT INTO t VALUES (10, @n), (11, @n);
SELECT * FROM t;
SET @n = 0;
UPDATE t SET v = 60 WHERE id * 0 + @n < 2;
UPDATE t SET v = id + 100;
SET @n = 2;
UPDATE t SET v = 70 WHERE id = @n;
SELECT * FROM t;
CREATE FUNCTION advanced() RETURNS int RETURN @n := @n + 1;
SELECT advanced() AS a, @n AS n FROM t WHERE id < 4;

-- A DETERMINISTIC function sees the writes of triggers.
CREATE FUNCTION so_far() RETURNS int DETERMINISTIC RETURN (SELECT v FROM total);
CREATE TRIGGER summed AFTER UPDATE ON t FOR EACH ROW UPDATE total SET v = v + 1;
UPDATE t SET v = so_far() WHERE id < 4 ORDER BY id;
SELECT * FROM t WHERE id < 4;

-- A DELETE does not meet the rows that its cascade has removed.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id) ON DELETE CASCADE);
INSERT INTO node VALUES (1, NULL), (2, 1), (3, 2), (5, NULL), (4, 5);
BEGIN;
DELETE FROM node RETURNING id;
ROLLBACK;
BEGIN;
DELETE FROM node ORDER BY id LIMIT 2;
SELECT * FROM node;
ROLLBACK;
CREATE TRIGGER deleted BEFORE DELETE ON node FOR EACH ROW SET @ids = concat(@ids, OLD.id);
SET @ids = '';
DELETE FROM node ORDER BY id DESC;
SELECT @ids = '5321' AS skipped;
