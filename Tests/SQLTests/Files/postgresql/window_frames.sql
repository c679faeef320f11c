-- The arguments of window functions, and RANGE over keys that are no integers.
CREATE TABLE sale (id int PRIMARY KEY, day date, at timestamptz, price numeric, weight float8, step int);
--> CREATE TABLE
INSERT INTO sale VALUES (1, '2025-05-01', '2025-05-01 10:00+00', 0.1, 0.5, 1), (2, '2025-05-08', '2025-05-01 10:30+00', 0.3, 1,
  -1), (3, '2025-05-09', '2025-05-02 10:30+00', 0.30001, 'NaN', NULL), (4, NULL, NULL, NULL, NULL, 0), (5, 'infinity',
  '2025-05-03 00:00+00', -7, 2, -3);
--> INSERT 0 5
SELECT id, sum(id) OVER (ORDER BY day RANGE '7 days' PRECEDING), sum(id) OVER (ORDER BY day DESC RANGE BETWEEN CURRENT ROW AND
  interval '36 hours' FOLLOWING) FROM sale;
--> [id int4 | sum int8 | sum int8]
--> 1 | 1 | 1
--> 2 | 3 | 2
--> 3 | 5 | 5
--> 4 | 4 | 4
--> 5 | 5 | 5
SET TimeZone = 'UTC';
--> SET
SELECT id, count(*) OVER (ORDER BY at RANGE BETWEEN '30 minutes' PRECEDING AND '1 day' FOLLOWING) FROM sale;
--> [id int4 | count int8]
--> 1 | 2
--> 2 | 3
--> 3 | 2
--> 4 | 1
--> 5 | 1
SELECT id, sum(id) OVER (ORDER BY price RANGE 0.2 PRECEDING), sum(id) OVER (ORDER BY weight RANGE 0.5 PRECEDING) FROM sale;
--> [id int4 | sum int8 | sum int8]
--> 1 | 1 | 1
--> 2 | 3 | 3
--> 3 | 5 | 3
--> 4 | 4 | 4
--> 5 | 5 | 5
SELECT id, sum(id) OVER (ORDER BY id ROWS 1 + 1 PRECEDING) FROM sale;
--> [id int4 | sum int8]
--> 1 | 1
--> 2 | 3
--> 3 | 6
--> 4 | 9
--> 5 | 12
SELECT id, lag(id, step) OVER w, lead(id, step, 0) OVER w, nth_value(id, NULL) OVER w, ntile(NULL) OVER w, ntile(2) OVER w FROM
  sale WINDOW w AS (ORDER BY id);
--> [id int4 | lag int4 | lead int4 | nth_value int4 | ntile int4 | ntile int4]
--> 1 | NULL | 2 | NULL | NULL | 1
--> 2 | 3 | 1 | NULL | NULL | 1
--> 3 | NULL | NULL | NULL | NULL | 1
--> 4 | 4 | 4 | NULL | NULL | 2
--> 5 | NULL | 2 | NULL | NULL | 2
SELECT ntile(0) OVER (ORDER BY id) FROM sale;
--> ERROR 22014: argument of ntile must be greater than zero
SELECT nth_value(id, step) OVER (ORDER BY id) FROM sale;
--> ERROR 22016: argument of nth_value must be greater than zero
SELECT sum(id) OVER (ORDER BY id ROWS -1 PRECEDING) FROM sale;
--> ERROR 22013: frame starting offset must not be negative
SELECT sum(id) OVER (ORDER BY id ROWS NULL PRECEDING) FROM sale;
--> ERROR 22004: frame starting offset must not be null
SELECT sum(id) OVER (ORDER BY day RANGE '-1 day' PRECEDING) FROM sale;
--> ERROR 22013: invalid preceding or following size in window function
SELECT sum(id) OVER (ORDER BY id::text RANGE 1 PRECEDING) FROM sale;
--> ERROR 0A000: RANGE with offset PRECEDING/FOLLOWING is not supported for column type text
SELECT id, sum(id) OVER (ORDER BY day RANGE '1 month' PRECEDING) FROM sale;
--> [id int4 | sum int8]
--> 1 | 1
--> 2 | 3
--> 3 | 6
--> 4 | 4
--> 5 | 5
-- A date is compared with a timestamp as a date.
SELECT id FROM sale WHERE day < timestamp '2025-05-08 00:00' OR timestamp '2025-05-08 00:01' <= day AND day <
  'infinity'::timestamp;
--> [id int4]
--> 1
--> 3
SELECT id FROM sale WHERE day <= date '2025-05-09' - interval '1 second' AND day > timestamp '2025-05-01 00:00';
--> [id int4]
--> 2
SELECT id FROM sale WHERE day >= timestamp 'infinity' OR NOT day >= timestamp '2025-05-01 00:01' OR day <= timestamp
  '-infinity';
--> [id int4]
--> 1
--> 5
CREATE TABLE term (id int PRIMARY KEY, day date, at timestamp, length interval, bell timetz);
--> CREATE TABLE
INSERT INTO term VALUES (1, '2024-01-28', '2023-12-31 10:00', '1 month', '10:00+01'), (2, '2024-02-28', '2024-12-31 10:00', '30 days',
  '10:00+00'), (3, '2024-03-01', '2024-12-31 10:00:01', '29 days', '11:00+01'), (4, '2024-03-29', '-infinity', '-1 hour', '23:30-03'),
  (5, 'infinity', '0044-03-15 BC', '0', '00:10+05'), (6, NULL, '0043-03-15 BC', NULL, NULL);
--> INSERT 0 6
SELECT id, sum(id) OVER (ORDER BY day RANGE '1 month' PRECEDING), sum(id) OVER (ORDER BY day DESC RANGE BETWEEN interval '1' month
  FOLLOWING AND '2 months'::interval FOLLOWING), sum(id) OVER (ORDER BY at RANGE BETWEEN '1 year' PRECEDING AND '1 year' FOLLOWING),
  sum(id) OVER (ORDER BY at::timestamptz RANGE '1 year' PRECEDING) FROM term;
--> [id int4 | sum int8 | sum int8 | sum int8 | sum int8]
--> 1 | 1 | NULL | 3 | 1
--> 2 | 3 | 1 | 6 | 3
--> 3 | 5 | 1 | 5 | 5
--> 4 | 7 | 2 | 4 | 4
--> 5 | 5 | 5 | 11 | 5
--> 6 | 6 | 6 | 11 | 11
SELECT id, sum(id) OVER (ORDER BY length RANGE '1 day' PRECEDING), sum(id) OVER (ORDER BY length DESC RANGE '1 month' PRECEDING),
  sum(id) OVER (ORDER BY bell RANGE BETWEEN '1 hour' PRECEDING AND '20 hours' FOLLOWING) FROM term;
--> [id int4 | sum int8 | sum int8 | sum int8]
--> 1 | 6 | 3 | 10
--> 2 | 6 | 3 | 9
--> 3 | 3 | 6 | 10
--> 4 | 4 | 12 | 4
--> 5 | 9 | 11 | 11
--> 6 | 6 | 6 | 6
SELECT id, sum(id) OVER (ORDER BY day RANGE BETWEEN '2 days' PRECEDING AND '1 day' PRECEDING),
  sum(id) OVER (ORDER BY at RANGE BETWEEN '1 second' FOLLOWING AND '1 day' FOLLOWING) FROM term;
--> [id int4 | sum int8 | sum int8]
--> 1 | NULL | NULL
--> 2 | NULL | 3
--> 3 | 2 | NULL
--> 4 | NULL | 4
--> 5 | 5 | NULL
--> 6 | 6 | NULL
SELECT sum(id) OVER (ORDER BY day RANGE '-1 month' PRECEDING) FROM term;
--> ERROR 22013: invalid preceding or following size in window function
SELECT sum(id) OVER (ORDER BY bell RANGE '-1 hour' PRECEDING) FROM term;
--> ERROR 22013: invalid preceding or following size in window function
SELECT sum(id) OVER (ORDER BY at RANGE '1 month' PRECEDING) FROM term WHERE id = 1;
--> [sum int8]
--> 1
SELECT sum(id) OVER (ORDER BY day RANGE BETWEEN '1 month' PRECEDING AND '1 day' FOLLOWING) FROM term WHERE id = 1;
--> [sum int8]
--> 1
SELECT d::date, count(*) OVER (ORDER BY d::date RANGE '1 month' PRECEDING),
  count(*) OVER (ORDER BY d DESC RANGE BETWEEN '1 year 1 day' PRECEDING AND '2 months -3 hours' FOLLOWING),
  min(d) OVER (ORDER BY d RANGE BETWEEN '3 months' PRECEDING AND '1 month' PRECEDING)
  FROM generate_series(timestamp '2023-01-01', '2024-04-05', '1 day') d;
--> [d date | count int8 | count int8 | min timestamp]
--> (461 rows, SHA-256 0a1cbf53098aebce)
SELECT count(*) OVER (ORDER BY t::timestamp RANGE '1 month' PRECEDING)
  FROM (VALUES ('2023-02-28 23:30'), ('2023-03-30 23:00'), ('2023-03-31 01:00')) v (t);
--> [count int8]
--> 1
--> 2
--> 3
SELECT count(*) OVER (ORDER BY t::timestamp RANGE '1 month' PRECEDING)
  FROM (VALUES ('2023-02-28 12:00'), ('2023-03-30 23:00'), ('2023-03-31 01:00')) v (t);
--> [count int8]
--> 1
--> 1
--> 2
-- differs: PostgreSQL leaves 28 February out of the last frame, because it never moves a bound back
--< ERROR 54000: RANGE with an offset of months is not supported if the frame moves back at the end of a month; order the window by a dat
-- The printed definition of a view must load again.
CREATE VIEW weekly AS SELECT id, sum(id) OVER (ORDER BY day RANGE '7 days' PRECEDING) FROM term;
--> CREATE VIEW
DO $$ BEGIN EXECUTE 'CREATE VIEW reloaded AS ' || pg_get_viewdef('weekly'); END $$;
--> DO
SELECT * FROM reloaded;
--> [id int4 | sum int8]
--> 1 | 1
--> 2 | 2
--> 3 | 5
--> 4 | 4
--> 5 | 5
--> 6 | 6
SELECT id, sum(id) OVER (ORDER BY id::float8 RANGE 'inf' PRECEDING),
  sum(id) OVER (ORDER BY id::int8 RANGE BETWEEN 1 FOLLOWING AND 2 FOLLOWING) FROM term WHERE id < 3;
--> [id int4 | sum int8 | sum int8]
--> 1 | 1 | 2
--> 2 | 3 | NULL
SELECT count(*) OVER (ORDER BY x RANGE 'inf' PRECEDING) FROM (VALUES ('-inf'::float8), ('inf')) v (x);
--> [count int8]
--> 1
--> 2
-- differs: SQLite cannot subtract infinity from itself
--< ERROR 54000: this RANGE is not supported for an infinite key and an infinite offset
SELECT count(*) OVER (ORDER BY x RANGE BETWEEN 2 PRECEDING AND 1 PRECEDING) FROM (VALUES ('-9223372036854775808'::int8)) v (x);
--> [count int8]
--> 0
-- differs: SQLite rounds a bound below the smallest integer
--< ERROR 54000: this RANGE is not supported for the key -9223372036854775808
