-- A quotient shows four digits more than its dividend, and computes with further ones.
CREATE TABLE share (id int PRIMARY KEY, a int, b int, d decimal(8,2), payout decimal(12,2));
INSERT INTO share VALUES (1, 1, 3, 1, 0), (2, 2, 3, 2, 0), (3, 1, 0, 3, 0), (4, 1, 3, 4, 0);
UPDATE share SET payout = IFNULL(a / NULLIF(b, 0), 0) * 90000;
SELECT id, payout, CASE WHEN b > 0 THEN a / b END * 90000 AS c, IF(b, a / b, 0.5) * 90000 AS i FROM share;
SELECT ABS(a / b) * 90000 AS a, GREATEST(a / b, 0) * 90000 AS g, NULLIF(a / b, 0) * 90000 AS n, FLOOR(a / b * 3) AS f FROM share;
SELECT CONCAT(a / b) AS t, CAST(a / b AS char(20)) AS c, CAST(a / b AS double) AS f, CAST(d / 3.0 AS decimal(30,20)) AS d FROM share;
SELECT SUM(a / b) * 90000 AS s, MIN(a / b) * 90000 AS m, AVG(a / b) AS a, SUM(DISTINCT a / b) * 90000 AS d FROM share;
SELECT id, SUM(a / b) OVER (ORDER BY id) * 90000 AS s FROM share;
SELECT a / b = 0.3333 AS e, a / b IN (0.3333, 5) AS i, a / b BETWEEN 0 AND 0.3333 AS b, IF(a / 300000, 1, 0) AS t FROM share WHERE id = 1;
UPDATE share SET payout = a / b;
-- Views and subqueries pass the digits on, unless they fill a table.
CREATE VIEW ratio AS SELECT id, a / b AS q FROM share;
SELECT q * 90000 AS p, r.* FROM (SELECT * FROM ratio) r;
SELECT s.id, q * 90000 AS p FROM share s LEFT JOIN ratio r ON r.id = s.id + 1;
WITH w AS (SELECT id, a / b AS q FROM share) SELECT x.q * 90000 AS p, y.* FROM w x JOIN w y USING (id);
SELECT q * 90000 AS p FROM (SELECT a / b AS q FROM share LIMIT 9) r;
SELECT (SELECT a / b FROM share WHERE id = 1) * 90000 AS p;
SELECT q, COUNT(*) AS n FROM ratio GROUP BY q;
-- Columns and variables get all digits.
CREATE TABLE kept (id int PRIMARY KEY, d decimal(30,20), f double, t varchar(30), g double AS (IFNULL(id / 3, 0)) STORED,
  e double DEFAULT (ABS(2 / 3)), CHECK (ABS(id / 3) * 90000 <> 29997));
INSERT INTO kept (id, d, f, t) VALUES (1, 2 / 3, 2 / 3, 2 / 3);
INSERT INTO kept (id, d, f, t) SELECT id, q, q, q FROM ratio WHERE id = 4;
INSERT INTO kept (id, d, f) VALUES (5, ROUND(2.555, 2) / 7, 1.5 / 7.25);
SELECT * FROM kept;
SET @x = 1 / 3;
SELECT q INTO @y FROM ratio WHERE id = 2;
SELECT @x, @y, @z := 1 / 7 AS z, @x * 3 AS p;
CREATE FUNCTION scaled(x double) RETURNS decimal(12,2) DETERMINISTIC RETURN x * 90000;
CREATE FUNCTION third(x int) RETURNS double DETERMINISTIC RETURN x / 3;
SELECT scaled(1 / 3) AS s, third(1) AS t;
SET sql_mode = 'ONLY_FULL_GROUP_BY';
SELECT q * 2 AS p, COUNT(*) AS n FROM ratio GROUP BY q;
-- Nested calls do not copy their arguments.
SELECT NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(NULLIF(
  t, 'a'), 'b'), 'c'), 'd'), 'e'), 'f'), 'g'), 'h'), 'i'), 'j'), 'k'), 'l'), 'm'), 'n'), 'o'), 'p'), 'q'), 'r'), 's'), '0.333333333 ') AS t FROM kept;
