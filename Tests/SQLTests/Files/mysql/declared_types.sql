-- Labels, signs, leading zeros and scales follow a value through views, subqueries, aggregates and variables.
CREATE TABLE item (id int PRIMARY KEY, e enum('low', 'normal', 'high'), s set('a', 'b', 'c'), z int(5) zerofill, dz decimal(6,2) zerofill,
  b bit(8), u int unsigned, y year, f float(8,2), g double, KEY (f));
--> OK
INSERT INTO item VALUES (1, 'high', 'b,c', 12, 1.5, 65, 1, 2020, 19.99, 2.5), (2, 'low', 'a', 7, 2, 66, 2, 1999, 5.11, 0.125),
  (3, 'normal', '', NULL, NULL, NULL, NULL, NULL, NULL, NULL);
--> OK, 3 affected
CREATE VIEW shown AS SELECT * FROM item;
--> OK
SELECT e, e + 0 AS n, s + 0 AS m FROM shown ORDER BY e DESC;
--> [e text | n int | m int]
--> high | 3 | 6
--> normal | 2 | 0
--> low | 1 | 1
SELECT id FROM (SELECT * FROM shown LIMIT 9) t WHERE e > 1 ORDER BY e;
--> [id int]
--> 3
--> 1
WITH w AS (SELECT * FROM item) SELECT e, z, f, dz FROM w ORDER BY e;
--> [e text | z int | f double | dz decimal]
--> low | 00007 | 5.11 | 0002.00
--> normal | NULL | NULL | NULL
--> high | 00012 | 19.99 | 0001.50
SELECT e FROM (SELECT e FROM item UNION SELECT e FROM item) t ORDER BY e;
--> [e text]
--> high
--> low
--> normal
SELECT id FROM shown WHERE y = 99;
--> [id int]
--> 2
SELECT id, FIND_IN_SET('C', s) AS c, FIND_IN_SET('d', s) AS d FROM item;
--> [id int | c int | d int]
--> 1 | 3 | 0
--> 2 | 0 | 0
--> 3 | 0 | 0
SELECT CONCAT(z, '/', dz) AS z, CONCAT(b) AS b, LENGTH(b) AS l, HEX(b) AS h, CONV(b, 10, 2) AS c, b + 0 AS n FROM shown;
--> [z text | b bytes | l int | h text | c text | n int]
--> 00007/0002.00 | B | 1 | 42 | 1000010 | 66
--> 00012/0001.50 | A | 1 | 41 | 1000001 | 65
--> NULL | NULL | NULL | NULL | NULL | NULL
SELECT CEIL(z) AS z, FLOOR(b) AS b, CAST(g AS signed) AS g FROM shown;
--> [z int | b int | g int]
--> 12 | 65 | 2
--> 7 | 66 | 0
--> NULL | NULL | NULL
INSERT INTO item (id, e) VALUES (3, 'high') ON DUPLICATE KEY UPDATE g = VALUES(e) + 0;
--> OK, 2 affected
-- Unsigned arithmetic.
SELECT u * -1 FROM shown;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`item`.`u` * -1'
SELECT u + 1 - 5 FROM item;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`item`.`u` + 1 - 5'
SELECT MAX(u) - 5 FROM item;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in 'max(`compat`.`item`.`u`) - 5'
SELECT u DIV -1 FROM item;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`item`.`u` DIV -1'
SELECT -u AS n, IFNULL(u, 0) - 5 AS i, CAST(u AS signed) - 5 AS c, u + -1 AS p FROM shown;
--> [n int | i decimal | c int | p int]
--> -1 | -4 | -4 | 0
--> -2 | -3 | -3 | 1
--> NULL | -5 | NULL | NULL
-- Doubles with a scale.
SELECT SUM(f) AS s, AVG(f) AS a, MAX(f) AS m, CONCAT('EUR ', ROUND(SUM(f), 2)) AS t, VARIANCE(id) AS v FROM shown;
--> [s double | a double | m double | t text | v double]
--> 25.10 | 12.550000 | 19.99 | EUR 25.10 | 0.6667
SELECT f + 1 AS s, f * 1.555 AS p, f / 3 AS q, f + g AS d, IFNULL(f, 0) AS i, ROUND(g, 2) AS r, TRUNCATE(g, 2) AS t FROM item;
--> [s double | p double | q double | d double | i double | r double | t double]
--> 20.99 | 31.084 | 6.663333 | 22.489999771118164 | 19.99 | 2.50 | 2.50
--> 6.11 | 7.946 | 1.703333 | 5.235000133514404 | 5.11 | 0.12 | 0.12
--> NULL | NULL | NULL | NULL | 0.00 | 3.00 | 3.00
SELECT f = 19.99 AS e, f + 1 = 20.99 AS s, f < 19.99 AS l, 19.99 <=> f AS n, f = 19.991 AS o, f = 19.99e0 AS d FROM item;
--> [e int | s int | l int | n int | o int | d int]
--> 0 | 0 | 1 | 0 | 0 | 0
--> 1 | 1 | 0 | 1 | 0 | 0
--> NULL | NULL | NULL | 0 | NULL | NULL
SELECT id FROM shown WHERE f = 19.99;
--> [id int]
--> 1
SELECT id FROM item WHERE CONCAT(ROUND(g, 2)) = '2.50';
--> [id int]
--> 1
CREATE TABLE total AS SELECT 1 AS id, SUM(f) AS s FROM item;
--> OK, 1 affected
SELECT s FROM total;
--> [s double]
--> 25.10
-- Variables of stored programs.
CREATE FUNCTION place(e enum('low', 'normal', 'high')) RETURNS int DETERMINISTIC RETURN e + 0;
--> OK
CREATE TRIGGER numbered BEFORE UPDATE ON item FOR EACH ROW SET NEW.g = NEW.e * 10;
--> OK
UPDATE item SET u = place(e);
--> OK, 3 affected
SELECT id, u, g FROM item;
--> [id int | u int | g double]
--> 1 | 3 | 30
--> 2 | 1 | 10
--> 3 | 2 | 20
-- A strict write refuses to read a string as a number unless all of it is one.
CREATE TABLE price (id int PRIMARY KEY, code varchar(9), typed varchar(9), cents int);
--> OK
INSERT INTO price VALUES (1, 'tea', '1,50', 7), (2, '0', '2 ', 7);
--> OK, 2 affected
UPDATE price SET cents = 0 WHERE code = 0;
--> ERROR 1292 22007: Truncated incorrect DECIMAL value: 'tea'
UPDATE price SET cents = typed * 100;
--> ERROR 1292 22007: Truncated incorrect DOUBLE value: '1,50'
UPDATE price SET cents = cents + '1x';
--> ERROR 1292 22007: Truncated incorrect DOUBLE value: '1x'
INSERT INTO price (id) VALUES (CAST('3.5' AS signed));
--> ERROR 1292 22007: Truncated incorrect INTEGER value: '3.5'
UPDATE price SET cents = typed * 100 WHERE id = 2;
--> OK, 1 affected
UPDATE price SET cents = 1 WHERE id = '';
--> OK
UPDATE price SET cents = 1 WHERE id = '1x';
--> ERROR 1292 22007: Truncated incorrect DECIMAL value: '1x'
UPDATE price SET cents = 1 WHERE id IN ('1', 'x');
--> OK, 1 affected
UPDATE IGNORE price SET cents = typed * 100 WHERE id = 1;
--> OK, 1 affected
SELECT * FROM price WHERE code = 0;
--> [id int | code text | typed text | cents int]
--> 1 | tea | 1,50 | 100
--> 2 | 0 | "2 " | 200
-- In a condition, IS NULL finds the zero date of a NOT NULL column.
SET sql_mode = '';
--> OK
CREATE TABLE loan (id int PRIMARY KEY, returned date NOT NULL, seen datetime NOT NULL, due date);
--> OK
INSERT INTO loan VALUES (1, 0, 0, 0), (2, '2024-05-01', '2024-05-01', NULL);
--> OK, 2 affected
SELECT id, returned IS NULL AS n FROM loan WHERE returned IS NULL;
--> [id int | n int]
--> 1 | 0
SELECT id FROM (SELECT * FROM loan) t WHERE seen IS NULL OR id = 9;
--> [id int]
--> 1
SELECT id FROM loan WHERE due IS NULL;
--> [id int]
--> 2
SELECT id FROM loan WHERE returned IS NOT NULL;
--> [id int]
--> 1
--> 2
DELETE FROM loan WHERE seen IS NULL;
--> OK, 1 affected
