-- A quotient shows four digits more than its dividend, and computes with further ones.
CREATE TABLE share (id int PRIMARY KEY, a int, b int, d decimal(8,2), payout decimal(12,2));
--> OK
INSERT INTO share VALUES (1, 1, 3, 1, 0), (2, 2, 3, 2, 0), (3, 1, 0, 3, 0), (4, 1, 3, 4, 0);
--> OK, 4 affected
UPDATE share SET payout = IFNULL(a / NULLIF(b, 0), 0) * 90000;
--> OK, 3 affected
SELECT id, payout, CASE WHEN b > 0 THEN a / b END * 90000 AS c, IF(b, a / b, 0.5) * 90000 AS i FROM share;
--> [id int | payout decimal | c decimal | i decimal]
--> 1 | 30000.00 | 30000.0000 | 30000.0000
--> 2 | 60000.00 | 59999.9999 | 59999.9999
--> 3 | 0.00 | NULL | 45000.0000
--> 4 | 30000.00 | 30000.0000 | 30000.0000
SELECT ABS(a / b) * 90000 AS a, GREATEST(a / b, 0) * 90000 AS g, NULLIF(a / b, 0) * 90000 AS n, FLOOR(a / b * 3) AS f FROM share;
--> [a decimal | g decimal | n decimal | f int]
--> 30000.0000 | 30000.0000 | 30000.0000 | 0
--> 30000.0000 | 30000.0000 | 30000.0000 | 0
--> 59999.9999 | 59999.9999 | 59999.9999 | 1
--> NULL | NULL | NULL | NULL
SELECT CONCAT(a / b) AS t, CAST(a / b AS char(20)) AS c, CAST(a / b AS double) AS f, CAST(d / 3.0 AS decimal(30,20)) AS d FROM share;
--> [t text | c text | f double | d decimal]
--> 0.3333 | 0.3333 | 0.333333333 | 0.33333333333333333300
--> 0.3333 | 0.3333 | 0.333333333 | 1.33333333333333333300
--> 0.6667 | 0.6667 | 0.666666666 | 0.66666666666666666600
--> NULL | NULL | NULL | 1.00000000000000000000
SELECT SUM(a / b) * 90000 AS s, MIN(a / b) * 90000 AS m, AVG(a / b) AS a, SUM(DISTINCT a / b) * 90000 AS d FROM share;
--> [s decimal | m decimal | a decimal | d decimal]
--> 119999.9999 | 30000.0000 | 0.44444444 | 90000.0000
SELECT id, SUM(a / b) OVER (ORDER BY id) * 90000 AS s FROM share;
--> [id int | s decimal]
--> 1 | 29997.0000
--> 2 | 90000.0000
--> 3 | 90000.0000
--> 4 | 119997.0000
SELECT a / b = 0.3333 AS e, a / b IN (0.3333, 5) AS i, a / b BETWEEN 0 AND 0.3333 AS b, IF(a / 300000, 1, 0) AS t FROM share WHERE id = 1;
--> [e int | i int | b int | t int]
--> 1 | 0 | 0 | 1
UPDATE share SET payout = a / b;
--> ERROR 1365 22012: Division by 0
-- Views and subqueries pass the digits on, unless they fill a table.
CREATE VIEW ratio AS SELECT id, a / b AS q FROM share;
--> OK
SELECT q * 90000 AS p, r.* FROM (SELECT * FROM ratio) r;
--> [p decimal | id int | q decimal]
--> 30000.0000 | 1 | 0.3333
--> 30000.0000 | 4 | 0.3333
--> 59999.9999 | 2 | 0.6667
--> NULL | 3 | NULL
SELECT s.id, q * 90000 AS p FROM share s LEFT JOIN ratio r ON r.id = s.id + 1;
--> [id int | p decimal]
--> 1 | 59999.9999
--> 2 | NULL
--> 3 | 30000.0000
--> 4 | NULL
WITH w AS (SELECT id, a / b AS q FROM share) SELECT x.q * 90000 AS p, y.* FROM w x JOIN w y USING (id);
--> [p decimal | id int | q decimal]
--> 30000.0000 | 1 | 0.3333
--> 30000.0000 | 4 | 0.3333
--> 59999.9999 | 2 | 0.6667
--> NULL | 3 | NULL
SELECT q * 90000 AS p FROM (SELECT a / b AS q FROM share LIMIT 9) r;
--> [p decimal]
--> 29997.0000
--> 29997.0000
--> 60003.0000
--> NULL
SELECT (SELECT a / b FROM share WHERE id = 1) * 90000 AS p;
--> [p decimal]
--> 30000.0000
SELECT q, COUNT(*) AS n FROM ratio GROUP BY q;
--> [q decimal | n int]
--> 0.3333 | 2
--> 0.6667 | 1
--> NULL | 1
-- Columns and variables get all digits.
CREATE TABLE kept (id int PRIMARY KEY, d decimal(30,20), f double, t varchar(30), g double AS (IFNULL(id / 3, 0)) STORED,
  e double DEFAULT (ABS(2 / 3)), CHECK (ABS(id / 3) * 90000 <> 29997));
--> OK
INSERT INTO kept (id, d, f, t) VALUES (1, 2 / 3, 2 / 3, 2 / 3);
--> OK, 1 affected
INSERT INTO kept (id, d, f, t) SELECT id, q, q, q FROM ratio WHERE id = 4;
--> OK, 1 affected
INSERT INTO kept (id, d, f) VALUES (5, ROUND(2.555, 2) / 7, 1.5 / 7.25);
--> OK, 1 affected
SELECT * FROM kept;
--> [id int | d decimal | f double | t text | g double | e double]
--> 1 | 0.66666666600000000000 | 0.666666666 | 0.666666666 | 0.333333333 | 0.666666666
--> 4 | 0.33333333300000000000 | 0.333333333 | 0.333333333 | 1.333333333 | 0.666666666
--> 5 | 0.36571428500000000000 | 0.20689655172413793 | NULL | 1.666666666 | 0.666666666
SET @x = 1 / 3;
--> OK
SELECT q INTO @y FROM ratio WHERE id = 2;
--> OK, 1 affected
SELECT @x, @y, @z := 1 / 7 AS z, @x * 3 AS p;
--> [@x decimal | @y decimal | z decimal | p decimal]
--> 0.333333333 | 0.666666666 | 0.142857142 | 0.99999999900000000000000000000000000000
CREATE FUNCTION scaled(x double) RETURNS decimal(12,2) DETERMINISTIC RETURN x * 90000;
--> OK
CREATE FUNCTION third(x int) RETURNS double DETERMINISTIC RETURN x / 3;
--> OK
SELECT scaled(1 / 3) AS s, third(1) AS t;
--> [s decimal | t double]
--> 30000.00 | 0.333333333
SET sql_mode = 'ONLY_FULL_GROUP_BY';
--> OK
SELECT q * 2 AS p, COUNT(*) AS n FROM ratio GROUP BY q;
--> [p decimal | n int]
--> 0.6667 | 2
--> 1.3333 | 1
--> NULL | 1
-- Nested calls do not copy their arguments.
SELECT NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(
  t, 'a'), 'b'), 'c'), 'd'), 'e'), 'f'), 'g'), 'h'), 'i'), 'j'), 'k'), 'l'), 'm'), 'n'), 'o'), 'p'), 'q'), 'r'), 's'), '0.333333333 ') AS t FROM kept;
--> [t text]
--> 0.666666666
--> NULL
--> NULL
