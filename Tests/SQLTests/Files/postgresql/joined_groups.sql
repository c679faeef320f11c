-- Outer joins without an index, subqueries that become joins, and arithmetic in one step.
CREATE TABLE hired (id int PRIMARY KEY, team int, pay numeric);
--> CREATE TABLE
CREATE TABLE fired (id int PRIMARY KEY, team int, pay numeric);
--> CREATE TABLE
INSERT INTO hired SELECT g, nullif(g % 4, 3), round(g / 2.0, 1 + g % 2) FROM generate_series(1, 24) g;
--> INSERT 0 24
INSERT INTO fired SELECT g, nullif(g % 5 + 1, 5), g * 2 FROM generate_series(1, 12) g;
--> INSERT 0 12
ANALYZE;
--> ANALYZE
SELECT h.id, f.id, f.tableoid > 0 FROM hired h FULL JOIN fired f ON f.pay = h.pay WHERE coalesce(h.id, 0) < 9;
--> [id int4 | id int4 | ?column? bool]
--> 1 | NULL | NULL
--> 2 | NULL | NULL
--> 3 | NULL | NULL
--> 4 | 1 | t
--> 5 | NULL | NULL
--> 6 | NULL | NULL
--> 7 | NULL | NULL
--> 8 | 2 | t
--> NULL | 10 | t
--> NULL | 11 | t
--> NULL | 12 | t
--> NULL | 7 | t
--> NULL | 8 | t
--> NULL | 9 | t
SELECT h.id, f.id FROM hired h FULL JOIN fired f ON f.pay = h.pay AND f.team > h.team WHERE coalesce(h.id, 0) < 9;
--> [id int4 | id int4]
--> 1 | NULL
--> 2 | NULL
--> 3 | NULL
--> 4 | 1
--> 5 | NULL
--> 6 | NULL
--> 7 | NULL
--> 8 | 2
--> NULL | 10
--> NULL | 11
--> NULL | 12
--> NULL | 4
--> NULL | 7
--> NULL | 8
--> NULL | 9
SELECT count(*), count(h.id), count(f.id) FROM hired h FULL JOIN fired f ON f.pay = h.pay AND f.team = h.team;
--> [count int8 | count int8 | count int8]
--> 36 | 24 | 12
SELECT count(*) FROM hired h FULL JOIN fired f USING (team);
--> [count int8]
--> 49
WITH a AS (SELECT team, count(*) n FROM hired GROUP BY 1), b AS (SELECT team, sum(pay) p FROM fired GROUP BY 1)
  SELECT * FROM a FULL JOIN b USING (team) FULL JOIN (VALUES (4, 'four'), (7, 'seven')) c (team, name) USING (team);
--> [team int4 | n int8 | p numeric | name text]
--> 0 | 6 | NULL | NULL
--> 1 | 6 | 30 | NULL
--> 2 | 6 | 36 | NULL
--> 3 | NULL | 42 | NULL
--> 4 | NULL | 22 | four
--> 7 | NULL | NULL | seven
--> NULL | 6 | NULL | NULL
--> NULL | NULL | 26 | NULL
SELECT h.team, f.team, count(*), sum((SELECT count(*) FROM (SELECT id FROM fired WHERE id < h.id) s))
  FROM hired h FULL JOIN fired f ON f.pay = h.pay GROUP BY ROLLUP (h.team, f.team);
--> [team int4 | team int4 | count int8 | sum numeric]
--> 0 | 1 | 1 | 12
--> 0 | 2 | 2 | 15
--> 0 | 3 | 1 | 7
--> 0 | 4 | 1 | 11
--> 0 | NULL | 1 | 12
--> 0 | NULL | 6 | 57
--> 1 | NULL | 6 | 48
--> 1 | NULL | 6 | 48
--> 2 | NULL | 6 | 51
--> 2 | NULL | 6 | 51
--> NULL | 1 | 1 | 0
--> NULL | 2 | 1 | 0
--> NULL | 3 | 2 | 0
--> NULL | 4 | 1 | 0
--> NULL | NULL | 12 | 54
--> NULL | NULL | 30 | 210
--> NULL | NULL | 7 | 54
SELECT h.id, g.id, f.id FROM hired h JOIN hired g ON g.id = h.id + 4 RIGHT JOIN fired f ON f.pay = g.pay;
--> [id int4 | id int4 | id int4]
--> 12 | 16 | 4
--> 16 | 20 | 5
--> 20 | 24 | 6
--> 4 | 8 | 2
--> 8 | 12 | 3
--> NULL | NULL | 1
--> NULL | NULL | 10
--> NULL | NULL | 11
--> NULL | NULL | 12
--> NULL | NULL | 7
--> NULL | NULL | 8
--> NULL | NULL | 9
SELECT id FROM hired h WHERE pay > (SELECT avg(pay) FROM hired o WHERE o.team = h.team);
--> [id int4]
--> 13
--> 14
--> 16
--> 17
--> 18
--> 20
--> 21
--> 22
--> 24
SELECT id, (SELECT count(*) + coalesce(max(f.id), h.id) FROM fired f WHERE f.team = h.team AND f.id > 5) n FROM hired h
  ORDER BY n, id;
--> [id int4 | n int8]
--> 3 | 3
--> 4 | 4
--> 7 | 7
--> 8 | 8
--> 1 | 11
--> 5 | 11
--> 9 | 11
--> 11 | 11
--> 13 | 11
--> 17 | 11
--> 21 | 11
--> 12 | 12
--> 2 | 13
--> 6 | 13
--> 10 | 13
--> 14 | 13
--> 18 | 13
--> 22 | 13
--> 15 | 15
--> 16 | 16
--> 19 | 19
--> 20 | 20
--> 23 | 23
--> 24 | 24
SELECT count(*) FILTER (WHERE EXISTS (SELECT FROM fired f WHERE f.team = h.team)) FROM hired h
  WHERE NOT EXISTS (SELECT FROM fired f WHERE f.team = h.team AND f.id = 1);
--> [count int8]
--> 6
SELECT id FROM hired h WHERE EXISTS (SELECT FROM fired f WHERE f.team = h.team) OR id = 3;
--> [id int4]
--> 1
--> 10
--> 13
--> 14
--> 17
--> 18
--> 2
--> 21
--> 22
--> 3
--> 5
--> 6
--> 9
SELECT sum(pay * (1 - team) + id), avg(pay * pay - team), sum(pay * 1e17 * 1e17 + id), sum(pay * 'NaN'::numeric + 1) FROM hired;
--> [sum numeric | avg numeric | sum numeric | sum numeric]
--> 228.00 | 49.0833333333333333 | 1500000000000000000000000000000000300.00 | NaN
SELECT id, pay * team + id - 0.005, pay + id + id + id + id + id + id + id + id + id + id + id * pay,
  id::int8 * 922337203685477580 * pay - pay, sum(pay * id) OVER (ORDER BY id ROWS 1 PRECEDING) FROM hired WHERE id < 5;
--> [id int4 | ?column? numeric | ?column? numeric | ?column? numeric | sum numeric]
--> 1 | 1.495 | 11.00 | 461168601842738789.50 | 0.50
--> 2 | 3.995 | 23.0 | 1844674407370955159.0 | 2.50
--> 3 | NULL | 36.00 | 4150517416584649108.50 | 6.50
--> 4 | 3.995 | 50.0 | 7378697629483820638.0 | 12.50
TRUNCATE fired;
--> TRUNCATE TABLE
SELECT reltuples <= 0 FROM pg_class WHERE relname = 'fired';
--> [?column? bool]
--> t
