-- Groups that no index orders are kept in a table, which has only the shown digits of SUM, MIN and MAX.
CREATE TABLE part (id int PRIMARY KEY, g int, h int, v int, KEY (h));
--> OK
INSERT INTO part VALUES (1, 1, 1, 1), (2, 1, 1, 1), (3, 1, 1, 1), (4, 2, 2, 2), (5, 2, 2, 2);
--> OK, 5 affected
SELECT g, sum(v / 3) AS s FROM part GROUP BY g;
--> [g int | s decimal]
--> 1 | 0.9999
--> 2 | 1.3334
SELECT g, sum(v / 3) AS s FROM part GROUP BY g LIMIT 1;
--> [g int | s decimal]
--> 1 | 0.9999
SELECT g, sum(v / 3) AS s FROM part GROUP BY g ORDER BY s DESC LIMIT 1;
--> [g int | s decimal]
--> 2 | 1.3334
SELECT g, sum(v / 3) * 90000 AS s, avg(v / 3) AS a, min(v / 3) * 90000 AS m, sum(v) / 3 * 90000 AS q, sum(IF(v > 0, v / 3, 0)) AS i
  FROM part GROUP BY g;
--> [g int | s decimal | a decimal | m decimal | q decimal | i decimal]
--> 1 | 89991.0000 | 0.33330000 | 29997.0000 | 90000.0000 | 0.9999
--> 2 | 120006.0000 | 0.66670000 | 60003.0000 | 120000.0000 | 1.3334
SELECT g FROM part GROUP BY g HAVING sum(v / 3) < 1;
--> [g int]
--> 1
SELECT h + 0 AS k, sum(v / 3) AS s FROM part GROUP BY k;
--> [k int | s decimal]
--> 1 | 0.9999
--> 2 | 1.3334
SELECT h, g, sum(v / 3) AS s FROM part GROUP BY h, g;
--> [h int | g int | s decimal]
--> 1 | 1 | 0.9999
--> 2 | 2 | 1.3334
SELECT g, sum(v / 3) AS s FROM part WHERE h = 1 GROUP BY h, g;
--> [g int | s decimal]
--> 1 | 0.9999
SELECT p.g, sum(p.v / 3) AS s FROM part p JOIN part q ON q.id = p.id GROUP BY p.g;
--> [g int | s decimal]
--> 1 | 0.9999
--> 2 | 1.3334
SELECT g, sum(q) AS s FROM (SELECT g, v / 3 AS q FROM part) p GROUP BY g;
--> [g int | s decimal]
--> 1 | 0.9999
--> 2 | 1.3334
SELECT h, sum(v / 3) AS s FROM (SELECT h, v FROM part LIMIT 9) p GROUP BY h;
--> [h int | s decimal]
--> 1 | 0.9999
--> 2 | 1.3334
-- An index, a constant key, DISTINCT, a list and ROLLUP need no table.
SELECT h, sum(v / 3) AS s FROM part GROUP BY h;
--> [h int | s decimal]
--> 1 | 1.0000
--> 2 | 1.3333
SELECT h, sum(v / 3) AS s FROM part GROUP BY h LIMIT 1;
--> [h int | s decimal]
--> 1 | 1.0000
SELECT h, sum(q) AS s FROM (SELECT h, v / 3 AS q FROM part) p GROUP BY h;
--> [h int | s decimal]
--> 1 | 1.0000
--> 2 | 1.3333
SELECT g, sum(v / 3) AS s FROM part WHERE g = 1 GROUP BY g;
--> [g int | s decimal]
--> 1 | 1.0000
SELECT g, sum(v / 3) * 90000 AS s FROM part WHERE id = 1 GROUP BY g;
--> [g int | s decimal]
--> 1 | 30000.0000
SELECT (SELECT sum(v / 3) FROM part q WHERE q.g = p.g GROUP BY q.g) AS s FROM part p WHERE id IN (1, 4);
--> [s decimal]
--> 1.0000
--> 1.3333
SELECT g, sum(v / 3) AS s, count(DISTINCT v) AS n FROM part GROUP BY g;
--> [g int | s decimal | n int]
--> 1 | 1.0000 | 1
--> 2 | 1.3333 | 1
SELECT g, sum(v / 3) AS s, group_concat(v) AS l FROM part GROUP BY g;
--> [g int | s decimal | l text]
--> 1 | 1.0000 | 1,1,1
--> 2 | 1.3333 | 2,2
SELECT g, sum(v / 3) AS s FROM part GROUP BY g WITH ROLLUP;
--> [g int | s decimal]
--> 1 | 1.0000
--> 2 | 1.3333
--> NULL | 2.3333
-- With SQL_BIG_RESULT the groups are sorted, and keep all digits.
SELECT SQL_BIG_RESULT g, sum(v / 3) AS s FROM part GROUP BY g;
--> [g int | s decimal]
--> 1 | 1.0000
--> 2 | 1.3333
CREATE VIEW sorted_sums AS SELECT SQL_BIG_RESULT g, sum(v / 3) AS s FROM part GROUP BY g;
--> OK
SELECT * FROM sorted_sums;
--> [g int | s decimal]
--> 1 | 1.0000
--> 2 | 1.3333
