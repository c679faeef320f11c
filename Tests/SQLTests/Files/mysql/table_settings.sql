-- Defaults, checks and virtual columns follow the session's week format and rounding.
CREATE TABLE visit (id int PRIMARY KEY, at datetime(6), w int DEFAULT (week(at)), whole datetime DEFAULT (at),
  fixed int DEFAULT (week('2021-01-03')), vw int AS (week(at)) VIRTUAL, vwhole datetime AS (at) VIRTUAL);
CREATE TABLE early (id int PRIMARY KEY, at datetime(6), CHECK (week(at) < 50), CHECK (second(CAST(at AS datetime)) = 0));
INSERT INTO visit (id, at) VALUES (1, '2021-01-03 10:00:00.7');
INSERT INTO early VALUES (1, '2021-01-03 10:00:00.7');
SET @mode = @@sql_mode;
SET default_week_format = 3, sql_mode = 'STRICT_ALL_TABLES,TIME_ROUND_FRACTIONAL';
INSERT INTO visit (id, at) VALUES (2, '2021-01-03 10:00:00.7');
SELECT * FROM visit;
INSERT INTO early VALUES (2, '2021-01-03');
INSERT INTO early VALUES (2, '2021-02-03 10:00:00.7');
INSERT INTO early VALUES (2, '2021-02-03');
UPDATE early SET at = '2021-01-03' WHERE id = 2;
INSERT INTO early VALUES (2, '2021-02-03') ON DUPLICATE KEY UPDATE at = '2021-01-03';
SET default_week_format = 0, sql_mode = @mode;
UPDATE early SET at = '2021-01-03' WHERE id = 2;
SELECT * FROM visit;
-- The year 0 is no leap year.
INSERT INTO visit (id, at) VALUES (3, '0000-02-29');
-- Triggers read virtual columns in the session's time zone.
SET time_zone = '+00:00';
CREATE TABLE stamp (id int PRIMARY KEY, n int, at timestamp NULL, h int AS (hour(at)) VIRTUAL);
INSERT INTO stamp (id, at) VALUES (1, '2021-01-03 10:00:00');
CREATE TRIGGER first_seen BEFORE UPDATE ON stamp FOR EACH ROW SET NEW.n = OLD.h * 100 + NEW.h;
CREATE TRIGGER last_seen AFTER UPDATE ON stamp FOR EACH ROW SET @hours = concat(OLD.h, ' ', NEW.h);
SET time_zone = '+03:00';
UPDATE stamp SET n = 1;
SELECT n, concat(@hours) = '13 13' AS seen FROM stamp;
