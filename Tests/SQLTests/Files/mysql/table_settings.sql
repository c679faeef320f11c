-- Defaults, checks and virtual columns follow the session's week format and rounding.
CREATE TABLE visit (id int PRIMARY KEY, at datetime(6), w int DEFAULT (week(at)), whole datetime DEFAULT (at),
  fixed int DEFAULT (week('2021-01-03')), vw int AS (week(at)) VIRTUAL, vwhole datetime AS (at) VIRTUAL);
--> OK
CREATE TABLE early (id int PRIMARY KEY, at datetime(6), CHECK (second(CAST(at AS datetime)) = 0));
--> OK
INSERT INTO visit (id, at) VALUES (1, '2021-01-03 10:00:00.7');
--> OK, 1 affected
INSERT INTO early VALUES (1, '2021-01-03 10:00:00.7');
--> OK, 1 affected
SET @mode = @@sql_mode;
--> OK
SET default_week_format = 3, sql_mode = 'STRICT_ALL_TABLES,TIME_ROUND_FRACTIONAL';
--> OK
INSERT INTO visit (id, at) VALUES (2, '2021-01-03 10:00:00.7');
--> OK, 1 affected
SELECT * FROM visit;
--> [id int | at datetime | w int | whole datetime | fixed int | vw int | vwhole datetime]
--> 1 | 2021-01-03 10:00:00.700000 | 1 | 2021-01-03 10:00:00 | 1 | 53 | 2021-01-03 10:00:01
--> 2 | 2021-01-03 10:00:00.700000 | 53 | 2021-01-03 10:00:01 | 53 | 53 | 2021-01-03 10:00:01
INSERT INTO early VALUES (2, '2021-02-03 10:00:00.7');
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`early`
INSERT INTO early VALUES (2, '2021-02-03');
--> OK, 1 affected
UPDATE early SET at = '2021-01-03 10:00:00.7' WHERE id = 2;
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`early`
INSERT INTO early VALUES (2, '2021-02-03') ON DUPLICATE KEY UPDATE at = '2021-01-03 10:00:00.7';
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`early`
SET default_week_format = 0, sql_mode = @mode;
--> OK
UPDATE early SET at = '2021-01-03 10:00:00.7' WHERE id = 2;
--> OK, 1 affected
SELECT * FROM visit;
--> [id int | at datetime | w int | whole datetime | fixed int | vw int | vwhole datetime]
--> 1 | 2021-01-03 10:00:00.700000 | 1 | 2021-01-03 10:00:00 | 1 | 1 | 2021-01-03 10:00:00
--> 2 | 2021-01-03 10:00:00.700000 | 53 | 2021-01-03 10:00:01 | 53 | 1 | 2021-01-03 10:00:00
-- The year 0 is no leap year.
INSERT INTO visit (id, at) VALUES (3, '0000-02-29');
--> ERROR 1292 22007: Incorrect datetime value: '0000-02-29' for column `compat`.`visit`.`at` at row 1
-- Triggers read virtual columns in the session's time zone.
SET time_zone = '+00:00';
--> OK
CREATE TABLE stamp (id int PRIMARY KEY, n int, at timestamp NULL, h int AS (hour(at)) VIRTUAL);
--> OK
INSERT INTO stamp (id, at) VALUES (1, '2021-01-03 10:00:00');
--> OK, 1 affected
CREATE TRIGGER first_seen BEFORE UPDATE ON stamp FOR EACH ROW SET NEW.n = OLD.h * 100 + NEW.h;
--> OK
CREATE TRIGGER last_seen AFTER UPDATE ON stamp FOR EACH ROW SET @hours = concat(OLD.h, ' ', NEW.h);
--> OK
SET time_zone = '+03:00';
--> OK
UPDATE stamp SET n = 1;
--> OK, 1 affected
SELECT n, concat(@hours) = '13 13' AS seen FROM stamp;
--> [n int | seen int]
--> 1313 | 1
CREATE TABLE lap (id int PRIMARY KEY, at varchar(30), s int AS (second(at)) STORED, twice int AS (id * 2) STORED);
--> OK
SET sql_mode = 'TIME_ROUND_FRACTIONAL';
--> OK
INSERT INTO lap (id, at) VALUES (1, '10:00:00');
--> OK, 1 affected
SELECT @@warning_count AS n;
--> [n int]
--> 0
UPDATE lap SET at = '10:00:01';
--> OK, 1 affected
SELECT @@warning_count AS n;
--> [n int]
--> 0
INSERT INTO lap (id, at) VALUES (2, '10:00:00.1234567');
--> OK, 1 affected
SELECT * FROM lap;
--> [id int | at text | s int | twice int]
--> 1 | 10:00:01 | 1 | 2
--> 2 | 10:00:00.1234567 | 0 | 4
INSERT INTO lap (id, at) VALUES (3, '10:00:00.9999999');
--> OK, 1 affected
-- differs: the stored value would depend on the mode, so it is refused
--< ERROR 1235 42000: Rounding a time for the generated column 's' is not supported
UPDATE lap SET at = '10:00:00.9999999' WHERE id = 1;
--> OK, 1 affected
-- differs: the stored value would depend on the mode, so it is refused
--< ERROR 1235 42000: Rounding a time for the generated column 's' is not supported
ALTER TABLE lap ADD m int AS (minute(at)) STORED;
--> OK
ALTER TABLE lap ADD micro int AS (microsecond(at)) STORED;
--> OK
-- differs: the stored value would depend on the mode, so it is refused
--< ERROR 1235 42000: Rounding a time for the generated column 'micro' is not supported
-- Only an ALTER TABLE that copies the table computes stored columns in its own time zone.
SET time_zone = '+00:00', sql_mode = @mode;
--> OK
CREATE TABLE shift (id int PRIMARY KEY, n int, at timestamp NULL, h int AS (hour(at)) STORED, later int AS (h + 1) STORED,
  seen datetime ON UPDATE CURRENT_TIMESTAMP);
--> OK
INSERT INTO shift (id, at) VALUES (1, '2021-01-03 10:00:00'), (2, NULL);
--> OK, 2 affected
CREATE TRIGGER shifted BEFORE UPDATE ON shift FOR EACH ROW SET NEW.n = 1;
--> OK
SET time_zone = '+03:00';
--> OK
ALTER TABLE shift ADD extra int;
--> OK
SELECT h FROM shift;
--> [h int]
--> 10
--> NULL
ALTER TABLE shift MODIFY n bigint;
--> OK
SELECT n, h, later, seen FROM shift;
--> [n | h int | later int | seen]
--> NULL | 13 | 14 | NULL
--> NULL | NULL | NULL | NULL
