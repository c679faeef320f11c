-- The year 0 has no leap day, and no count of days or seconds leads into it.
CREATE TABLE early (id int PRIMARY KEY, d date, s varchar(30), n int AS (to_days(d)) STORED);
--> OK
INSERT INTO early (id, d, s) VALUES (1, '0000-01-01', '0000-01-01'), (2, '0000-01-31', '0000-01-31'), (3, '0000-02-28', '0000-02-28'),
  (4, NULL, '0000-02-29'), (5, '0000-03-01', '0000-03-01'), (6, '0000-12-31', '0000-12-31'), (7, '0001-01-01', '0001-01-01'),
  (8, '0004-02-29', '0004-02-29');
--> OK, 8 affected
SELECT s, n, to_seconds(s) a, dayofyear(s) b, dayname(d) c, last_day(s) e, last_day(d) f, year(s) g, datediff('0001-01-01', s) h,
  timestampdiff(HOUR, d, '0001-01-01') i, d < '0000-02-29' j FROM early;
--> [s text | n int | a int | b int | c text | e date | f date | g int | h int | i int | j int]
--> 0000-01-01 | 1 | 86400 | 1 | Sunday | 0000-01-31 | 0000-01-31 | 0 | 365 | 8760 | 1
--> 0000-01-31 | 31 | 2678400 | 31 | Tuesday | 0000-01-31 | 0000-01-31 | 0 | 335 | 8040 | 1
--> 0000-02-28 | 59 | 5097600 | 59 | Tuesday | 0000-02-28 | 0000-02-28 | 0 | 307 | 7368 | 1
--> 0000-02-29 | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL
--> 0000-03-01 | 60 | 5184000 | 60 | Wednesday | 0000-03-31 | 0000-03-31 | 0 | 306 | 7344 | 0
--> 0000-12-31 | 365 | 31536000 | 365 | Sunday | 0000-12-31 | 0000-12-31 | 0 | 1 | 24 | 0
--> 0001-01-01 | 366 | 31622400 | 1 | Monday | 0001-01-31 | 0001-01-31 | 1 | 0 | 0 | 0
--> 0004-02-29 | 1520 | 131328000 | 60 | Sunday | 0004-02-29 | 0004-02-29 | 4 | -1154 | -27696 | 0
SELECT s, week(d) a, week(s, 3) b, week(d, 6) c, yearweek(d) e, weekofyear(d) f, date_format(d, '%a %U %v %x') g FROM early;
--> [s text | a int | b int | c int | e int | f int | g text]
--> 0000-01-01 | 1 | 52 | 1 | 1 | 52 | Sun 01 52 4294967295
--> 0000-01-31 | 5 | 5 | 5 | 5 | 5 | Tue 05 05 0000
--> 0000-02-28 | 9 | 9 | 9 | 9 | 9 | Tue 09 09 0000
--> 0000-02-29 | NULL | NULL | NULL | NULL | NULL | NULL
--> 0000-03-01 | 9 | 9 | 9 | 9 | 9 | Wed 09 09 0000
--> 0000-12-31 | 53 | 52 | 1 | 53 | 52 | Sun 53 52 0000
--> 0001-01-01 | 0 | 1 | 1 | 53 | 1 | Mon 00 01 0001
--> 0004-02-29 | 9 | 9 | 9 | 409 | 9 | Sun 09 09 0004
SELECT s, s + INTERVAL 1 DAY a, d - INTERVAL 1 DAY b, d + INTERVAL 400 DAY c, d + INTERVAL 1 MONTH e, d + INTERVAL 0 MONTH f,
  d - INTERVAL 4 YEAR g, addtime(d, '25:00:00') h, round(CAST(concat(s, ' 10:00:00.7') AS datetime(1))) i FROM early;
--> [s text | a text | b date | c date | e date | f date | g date | h datetime | i datetime]
--> 0000-01-01 | NULL | NULL | 0001-02-05 | 0000-02-01 | 0000-01-01 | NULL | NULL | 0000-01-01 10:00:01
--> 0000-01-31 | NULL | NULL | 0001-03-07 | 0000-02-28 | 0000-01-31 | NULL | NULL | 0000-01-31 10:00:01
--> 0000-02-28 | NULL | NULL | 0001-04-04 | 0000-03-28 | 0000-02-28 | NULL | NULL | 0000-02-28 10:00:01
--> 0000-02-29 | NULL | NULL | NULL | NULL | NULL | NULL | NULL | NULL
--> 0000-03-01 | NULL | NULL | 0001-04-05 | 0000-04-01 | 0000-03-01 | NULL | NULL | 0000-03-01 10:00:01
--> 0000-12-31 | 0001-01-01 | NULL | 0002-02-04 | 0001-01-31 | 0000-12-31 | NULL | 0001-01-01 01:00:00 | 0000-12-31 10:00:01
--> 0001-01-01 | 0001-01-02 | NULL | 0002-02-05 | 0001-02-01 | 0001-01-01 | NULL | 0001-01-02 01:00:00 | 0001-01-01 10:00:01
--> 0004-02-29 | 0004-03-01 | 0004-02-28 | 0005-04-04 | 0004-03-29 | 0004-02-29 | 0000-02-28 | 0004-03-01 01:00:00 | 0004-02-29 10:00:01
SELECT to_days('0000-02-29') a, str_to_date('0000 100', '%Y %j') b, str_to_date('0000 366', '%Y %j') c,
  timediff('0000-03-01 00:00:00', '0000-02-28 00:00:00') d;
--> [a | b | c date | d time]
--> NULL | NULL | 0001-01-01 | 24:00:00
SELECT round(TIMESTAMP '0000-03-01 10:59:59.7') a;
--> [a]
--> NULL
SELECT DATE '0000-02-29';
--> ERROR 1525 HY000: Incorrect DATE value: '0000-02-29'
-- Days that do not exist are compared by their fields, also with each other.
CREATE TABLE entry (id int PRIMARY KEY, s varchar(30), other varchar(30), at datetime);
--> OK
INSERT INTO entry VALUES (1, '2021-06-31', '2021-06-31', '2021-06-30 10:00:00'), (2, '2021-02-30', '2021-02-31', '2021-03-01'),
  (3, '2021-06-30 10:00:00', '2021-06-30', NULL), (4, 'junk', '2021-04-31', NULL), (5, NULL, '2021-07-01', NULL);
--> OK, 5 affected
SELECT id FROM entry WHERE date(s) = '2021-06-31';
--> [id int]
--> 1
SELECT id FROM entry WHERE date(s) < '2021-06-31';
--> [id int]
--> 2
--> 3
--> 4
SELECT id FROM entry WHERE date(s) = date(other);
--> [id int]
--> 1
--> 3
SELECT id FROM entry WHERE CAST(s AS datetime) <= other;
--> [id int]
--> 1
--> 2
--> 4
SELECT id FROM entry WHERE date(s) IN ('2021-02-30', '2021-06-30');
--> [id int]
--> 2
--> 3
SELECT id FROM entry WHERE id > 2 AND date(s) IN (SELECT date(other) FROM entry WHERE id = 3);
--> [id int]
--> 3
SELECT id FROM entry WHERE at <= date(s);
--> [id int]
--> 1
SELECT id FROM entry WHERE other BETWEEN date(s) AND '2021-07-01';
--> [id int]
--> 1
--> 2
--> 3
--> 4
