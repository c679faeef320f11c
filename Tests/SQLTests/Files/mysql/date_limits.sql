-- A timestamp lies between 1970 and 2038.
SET time_zone = '+02:00';
--> OK
CREATE TABLE t (id int PRIMARY KEY, z timestamp NULL);
--> OK
INSERT INTO t VALUES (1, '1970-01-01 02:00:01'), (2, '2038-01-19 05:14:07');
--> OK, 2 affected
INSERT INTO t VALUES (3, '1970-01-01 02:00:00');
--> ERROR 1292 22007: Incorrect datetime value: '1970-01-01 02:00:00' for column `compat`.`t`.`z` at row 1
UPDATE t SET z = z + INTERVAL 1 SECOND;
--> ERROR 1292 22007: Incorrect datetime value: '2038-01-19 05:14:08' for column `compat`.`t`.`z` at row 2
INSERT IGNORE INTO t VALUES (3, '1950-06-01'), (4, 20400101);
--> OK, 2 affected
SELECT id, z, unix_timestamp(z) AS seconds FROM t WHERE z < '2100-01-01' ORDER BY id;
--> [id int | z datetime | seconds int]
--> 1 | 1970-01-01 02:00:01 | 1
--> 2 | 2038-01-19 05:14:07 | 2147483647
--> 3 | 0000-00-00 00:00:00 | 0
--> 4 | 0000-00-00 00:00:00 | 0
INSERT INTO t SELECT id + 10, z FROM t;
--> ERROR 1292 22007: Incorrect datetime value: '0000-00-00 00:00:00' for column ``.`(temporary)`.`z` at row 3
-- Columns read numbers and texts as casts do.
SET sql_mode = '';
--> OK
CREATE TABLE u (id int PRIMARY KEY, m datetime, h time);
--> OK
INSERT INTO u VALUES (1, 203040506, 203040506), (2, 9811101, 18000000000000000000), (3, '2024022913050012', '0000-00-02 01:00:00'),
  (4, '020240-02-03', '2024-02-30 01:00:00'), (5, '002024-002-03', 9006100);
--> OK, 5 affected
SELECT * FROM u ORDER BY id;
--> [id int | m datetime | h time]
--> 1 | 2000-02-03 04:05:06 | 04:05:06
--> 2 | 0000-00-00 00:00:00 | 838:59:59
--> 3 | 2024-02-29 13:05:00 | 49:00:00
--> 4 | 0000-00-00 00:00:00 | 00:00:00
--> 5 | 2024-02-03 00:00:00 | 00:00:00
SELECT id FROM u WHERE m = 203040506;
--> [id int]
--> 1
SELECT id FROM u WHERE '2024-02-10' BETWEEN m AND '24-3-1' ORDER BY id;
--> [id int]
--> 1
--> 2
--> 4
--> 5
SELECT id FROM u WHERE h IN (40506, TIMESTAMP '2024-01-01 00:00:00');
--> [id int]
--> 1
SELECT last_day('2024-02-00') AS a, CAST('0000-00-00 10:00:00' AS date) AS b, hour('2023-02-30 10:00:00') AS c;
--> [a date | b date | c int]
--> 2024-02-29 | 0000-00-00 | 10
INSERT INTO u VALUES (6, '0000-00-00 10:00:00', NULL);
--> OK, 1 affected
-- differs: the zero date cannot have a time, so it is refused
--< ERROR 1235 42000: The date '0000-00-00 10:00:00' for column 'm' is not supported. With NO_ZERO_IN_DATE in sql_mode, it becomes 0000-00-00
-- A comparison sees the date that a cast shows as NULL.
CREATE TABLE w (s varchar(20) PRIMARY KEY);
--> OK
INSERT INTO w VALUES ('none'), ('2023-02-30'), ('2023-03-01');
--> OK, 3 affected
SELECT s, date(s) AS d FROM w WHERE date(s) < '2023-03-01' ORDER BY s;
--> [s text | d]
--> 2023-02-30 | NULL
--> none | NULL
SELECT s FROM w WHERE CAST(s AS datetime) > '2023-02-28' ORDER BY s;
--> [s text]
--> 2023-02-30
--> 2023-03-01
SELECT s, greatest(s, DATE '2023-02-28') AS a, least(s, DATE '2023-02-28') AS b FROM w ORDER BY s;
--> [s text | a date | b date]
--> 2023-02-30 | NULL | 2023-02-28
--> 2023-03-01 | 2023-03-01 | 2023-02-28
--> none | 2023-02-28 | 0000-00-00
SELECT DATE '2023-01-01' NOT IN (SELECT s FROM w) AS a, '2024-02-30' > ALL (SELECT m FROM u WHERE m > 0) AS b;
--> [a int | b int]
--> 1 | 1
SELECT greatest(date('2023-02-30'), DATE '2023-01-01') AS a;
--> [a]
--> NULL
SELECT (20240229 + INTERVAL 1 DAY) / 7 AS a, addtime(1.5, 1) + 0.00 AS b;
--> [a double | b double]
--> 2891471.5714 | 2.50
-- A constant beside a year means what the column would store.
CREATE TABLE y (y year PRIMARY KEY);
--> OK
INSERT INTO y VALUES (0), (2000), (2024);
--> OK, 3 affected
SELECT y, y = 0 AS a, y = '0' AS b, y = 24 AS c, y = DATE '2024-05-06' AS d, y = 2023.9 AS e, y < 3000 AS f FROM y ORDER BY y;
--> [y int | a int | b int | c int | d int | e int | f int]
--> 0000 | 1 | 0 | 0 | 0 | 0 | 1
--> 2000 | 0 | 1 | 0 | 0 | 0 | 1
--> 2024 | 0 | 0 | 1 | 1 | 1 | 1
SELECT y FROM y WHERE y > (SELECT avg(y) - 0.3 FROM y WHERE y = 2000) ORDER BY y;
--> [y int]
--> 2000
--> 2024
SET sql_mode = 'STRICT_ALL_TABLES,ALLOW_INVALID_DATES';
--> OK
SELECT datediff('2023-02-30', '2023-01-01') AS a;
--> [a]
--> NULL
INSERT INTO u (id, m) VALUES (7, '2024-01-01' + INTERVAL 9000 YEAR);
--> ERROR 1441 22008: Datetime function: datetime field overflow
INSERT INTO u (id, m) VALUES (7, 'none' + INTERVAL 1 DAY);
--> ERROR 1292 22007: Incorrect datetime value: 'none'
INSERT INTO u (id, h) VALUES (7, TIME '800:00:00' + INTERVAL 2 DAY);
--> ERROR 1441 22008: Datetime function: time field overflow
INSERT INTO u (id, h) VALUES (7, '1 2');
--> ERROR 1292 22007: Incorrect time value: '1 2' for column `compat`.`u`.`h` at row 1
SET time_zone = '0';
--> ERROR 1298 HY000: Unknown or incorrect time zone: '0'
CREATE TABLE short (id int PRIMARY KEY, y year(2));
--> OK
-- differs: not supported
--< ERROR 1818 HY000: YEAR(2) is not supported; column 'y' can only be a YEAR(4)
