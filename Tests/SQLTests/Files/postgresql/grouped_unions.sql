-- Aggregates over a UNION ALL, which its branches compute in parts.
CREATE TABLE recent (id int PRIMARY KEY, buyer int, amount numeric(8, 2), paid boolean);
--> CREATE TABLE
CREATE TABLE archive (id int PRIMARY KEY, buyer int, amount numeric(8, 2), paid boolean);
--> CREATE TABLE
CREATE TABLE draft (id int PRIMARY KEY, buyer int, amount numeric(8, 2), paid boolean);
--> CREATE TABLE
INSERT INTO recent SELECT g, nullif(g % 3, 0), g * 1.25, g > 2 FROM generate_series(1, 9) g;
--> INSERT 0 9
INSERT INTO archive SELECT g, g % 4, nullif(g, 12), true FROM generate_series(10, 20) g;
--> INSERT 0 11
CREATE VIEW sale AS SELECT 'r' AS kind, * FROM recent UNION ALL SELECT 'a', * FROM archive WHERE id <> 15
  UNION ALL SELECT 'd', * FROM draft;
--> CREATE VIEW
SELECT count(*), count(amount), sum(amount), sum(id), sum(id::bigint), min(amount), max(id), bool_and(paid) FROM sale;
--> [count int8 | count int8 | sum numeric | sum int8 | sum numeric | min numeric | max int4 | bool_and bool]
--> 19 | 18 | 194.25 | 195 | 195 | 1.25 | 20 | f
SELECT count(*), sum(amount), max(kind), bool_or(paid) FROM sale WHERE id > 100;
--> [count int8 | sum numeric | max text | bool_or bool]
--> 0 | NULL | NULL | NULL
SELECT kind, count(*), min(id) FROM sale GROUP BY kind;
--> [kind text | count int8 | min int4]
--> a | 10 | 10
--> r | 9 | 1
SELECT kind FROM sale GROUP BY kind;
--> [kind text]
--> a
--> r
SELECT kind, count(*) FROM sale WHERE id > 9 GROUP BY kind;
--> [kind text | count int8]
--> a | 10
SELECT kind, buyer, sum(amount) FILTER (WHERE paid) FROM sale GROUP BY 1, 2 HAVING count(*) > 2;
--> [kind text | buyer int4 | sum numeric]
--> a | 0 | 36.00
--> a | 2 | 42.00
--> r | 1 | 13.75
--> r | 2 | 16.25
--> r | NULL | 22.50
SELECT buyer % 2 + 1, rank() OVER (ORDER BY sum(id)) FROM sale GROUP BY buyer % 2 ORDER BY max(amount) DESC LIMIT 2;
--> [?column? int4 | rank int8]
--> 1 | 3
--> 2 | 2
SELECT buyer, avg(id), count(DISTINCT kind) FROM sale GROUP BY buyer;
--> [buyer int4 | avg numeric | count int8]
--> 0 | 16.0000000000000000 | 1
--> 1 | 8.4000000000000000 | 2
--> 2 | 9.5000000000000000 | 2
--> 3 | 15.0000000000000000 | 1
--> NULL | 6.0000000000000000 | 1
SELECT buyer, (SELECT count(*) FROM recent WHERE buyer = s.buyer), count(*) FROM sale s GROUP BY buyer;
--> [buyer int4 | count int8 | count int8]
--> 0 | 0 | 3
--> 1 | 3 | 5
--> 2 | 3 | 6
--> 3 | 0 | 2
--> NULL | 0 | 3
SELECT id, (SELECT max(amount) FROM sale WHERE buyer = r.buyer) FROM recent r;
--> [id int4 | max numeric]
--> 1 | 17.00
--> 2 | 18.00
--> 3 | NULL
--> 4 | 17.00
--> 5 | 18.00
--> 6 | NULL
--> 7 | 17.00
--> 8 | 18.00
--> 9 | NULL
SELECT kind, buyer, count(*) FROM sale GROUP BY ROLLUP (kind, buyer);
--> [kind text | buyer int4 | count int8]
--> NULL | NULL | 19
--> a | 0 | 3
--> a | 1 | 2
--> a | 2 | 3
--> a | 3 | 2
--> a | NULL | 10
--> r | 1 | 3
--> r | 2 | 3
--> r | NULL | 3
--> r | NULL | 9
SELECT sum(100 / (id - 15)) FROM sale;
--> [sum int8]
--> -94
SELECT sum(n), min(n) FROM (SELECT id AS n FROM recent UNION ALL SELECT amount FROM archive UNION ALL SELECT 0.5) u;
--> [sum numeric | min numeric]
--> 198.50 | 0.5
