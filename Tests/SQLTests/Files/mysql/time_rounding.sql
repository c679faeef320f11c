-- With TIME_ROUND_FRACTIONAL, extra digits of a second are rounded.
CREATE TABLE t (id int PRIMARY KEY, s varchar(40), d date, m datetime(2), z timestamp NULL, h time(1));
--> OK
CREATE VIEW v AS SELECT id, CAST(s AS datetime) AS m FROM t;
--> OK
SET time_zone = '+00:00', sql_mode = 'TIME_ROUND_FRACTIONAL';
--> OK
INSERT INTO t (id, s) VALUES (1, '2023-12-31 23:59:59.9999995'), (2, '2024-02-28 08:15:00.445'), (3, '9999-12-31 23:59:59.9999999');
--> OK, 3 affected
UPDATE t SET d = s, m = s, z = s, h = s;
--> OK, 3 affected
INSERT INTO t VALUES (4, NULL, 20240229235959.9, 20240229235959.995, '2024-02-29 23:59:59.5', '-1:59:59.95');
--> OK, 1 affected
SELECT * FROM t ORDER BY id;
--> [id int | s text | d date | m datetime | z datetime | h time]
--> 1 | 2023-12-31 23:59:59.9999995 | 2023-12-31 | 2024-01-01 00:00:00.00 | 2024-01-01 00:00:00 | 00:00:00.0
--> 2 | 2024-02-28 08:15:00.445 | 2024-02-28 | 2024-02-28 08:15:00.45 | 2024-02-28 08:15:00 | 08:15:00.4
--> 3 | 9999-12-31 23:59:59.9999999 | 9999-12-31 | 9999-12-31 23:59:59.99 | 0000-00-00 00:00:00 | 24:00:00.0
--> 4 | NULL | 2024-02-29 | 2024-03-01 00:00:00.00 | 2024-03-01 00:00:00 | -02:00:00.0
SELECT * FROM v ORDER BY id;
--> [id int | m datetime]
--> 1 | 2024-01-01 00:00:00
--> 2 | 2024-02-28 08:15:00
--> 3 | 9999-12-31 23:59:59
--> 4 | NULL
SELECT year(s) AS y, second(s) AS s, last_day(s) AS l, date_format(s, '%j %T') AS f, s + INTERVAL 1 DAY AS a FROM t WHERE id = 1;
--> [y int | s int | l date | f text | a text]
--> 2024 | 0 | 2023-12-31 | 001 00:00:00 | 2024-01-02 00:00:00.000000
SELECT id FROM t WHERE m = '2023-12-31 23:59:59.9999999';
--> [id int]
--> 1
SELECT id FROM t WHERE s = DATE '2024-01-01';
--> [id int]
--> 1
SELECT CAST(TIME '838:59:59.9' AS time) AS a, CAST('2024-01-01 23:59:59.9' AS time) AS b, sec_to_time(119.9999996) AS c,
  maketime(1, 2, 59.9999996) AS d, from_unixtime(86399.9999996) AS e, timediff('2:00:00.0000005', '1:00:00') AS f;
--> [a time | b time | c time | d time | e datetime | f time]
--> 838:59:59 | 24:00:00 | 00:02:00.000000 | 01:03:00.000000 | 1970-01-02 00:00:00.000000 | 01:00:00.000001
SELECT CAST('50:59:59.9999999' AS INTERVAL DAY_SECOND(6)) AS a, CAST(-30405.5 AS INTERVAL DAY_SECOND(1)) AS b;
--> [a text | b text]
--> 2 03:00:00.000000 | -03:04:05.5
ALTER TABLE t MODIFY m datetime(1);
--> OK
SELECT m, lag(m) OVER (ORDER BY id) AS previous FROM t ORDER BY id;
--> [m datetime | previous datetime]
--> 2024-01-01 00:00:00.0 | NULL
--> 2024-02-28 08:15:00.5 | 2024-01-01 00:00:00.0
--> 9999-12-31 23:59:59.9 | 2024-02-28 08:15:00.5
--> 2024-03-01 00:00:00.0 | 9999-12-31 23:59:59.9
-- The clock is never rounded.
SET timestamp = 1700000000.75;
--> OK
CREATE TABLE stamped (id int PRIMARY KEY, a datetime DEFAULT now(), b datetime, c datetime DEFAULT '2024-01-01 00:00:00.5');
--> OK
INSERT INTO stamped (id, b) VALUES (1, now(2));
--> OK, 1 affected
SELECT a, b, c, now() AS d FROM stamped;
--> [a datetime | b datetime | c datetime | d datetime]
--> 2023-11-14 22:13:20 | 2023-11-14 22:13:21 | 2024-01-01 00:00:01 | 2023-11-14 22:13:20
CREATE TABLE copied SELECT 1 AS id, now(1) AS m;
--> OK, 1 affected
SET time_zone = '+05:00';
--> OK
SELECT m, now(1) AS n FROM copied;
--> [m datetime | n datetime]
--> 2023-11-14 22:13:20.7 | 2023-11-15 03:13:20.7
-- A program keeps its mode, but its arguments and a view follow the session.
CREATE FUNCTION whole(m datetime) RETURNS datetime DETERMINISTIC RETURN m;
--> OK
CREATE FUNCTION parsed(s text) RETURNS datetime DETERMINISTIC RETURN s;
--> OK
SELECT whole('2024-01-01 10:00:00.5') AS a;
--> [a datetime]
--> 2024-01-01 10:00:01
SET sql_mode = '';
--> OK
SELECT whole('2024-01-01 10:00:00.5') AS a, parsed('2024-01-01 10:00:00.5') AS b;
--> [a datetime | b datetime]
--> 2024-01-01 10:00:00 | 2024-01-01 10:00:01
SELECT * FROM v ORDER BY id;
--> [id int | m datetime]
--> 1 | 2023-12-31 23:59:59
--> 2 | 2024-02-28 08:15:00
--> 3 | 9999-12-31 23:59:59
--> 4 | NULL
