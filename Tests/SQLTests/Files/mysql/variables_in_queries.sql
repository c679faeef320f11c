-- unpartitioned: the answers depend on the order of the scan
CREATE TABLE item (id int PRIMARY KEY, v int, mark int);
--> OK
CREATE TABLE other (id int PRIMARY KEY, w int);
--> OK
INSERT INTO item VALUES (1, 30, 0), (2, 10, 0), (3, 10, 0), (4, 20, 0);
--> OK, 4 affected
INSERT INTO other SELECT id, v FROM item;
--> OK, 4 affected

-- If a sort key shares a variable with the select list, whole rows are computed before the sort.
SET @n = 0, @last = 0;
--> OK
SELECT id, @n := v AS a FROM item ORDER BY @n, id;
--> [id int | a int]
--> 1 | 30
--> 3 | 10
--> 4 | 20
--> 2 | 10
SELECT id, @n := v AS a, @n * 2 AS b FROM item ORDER BY b, id LIMIT 2;
--> [id int | a int | b int]
--> 2 | 10 | 20
--> 3 | 10 | 20
SELECT id, @n AS old, @n := v AS a, @n AS new FROM item ORDER BY new, id;
--> [id int | old int | a int | new int]
--> 2 | 30 | 10 | 10
--> 3 | 10 | 10 | 10
--> 4 | 10 | 20 | 20
--> 1 | 20 | 30 | 30
SELECT id, @n := v AS a, @n * 2 AS b FROM item ORDER BY -b, id;
--> [id int | a int | b int]
--> 2 | 10 | 20
--> 1 | 30 | 60
--> 3 | 10 | 20
--> 4 | 20 | 40
SELECT id, @n := if(@last = v, @n + 1, 1) AS a, @last := v AS b FROM item ORDER BY a DESC, id;
--> [id int | a int | b int]
--> 3 | 2 | 10
--> 1 | 1 | 30
--> 2 | 1 | 10
--> 4 | 1 | 20
SELECT id, @n := @n + 1 AS a, @n * 2 AS b FROM item ORDER BY a DESC;
--> [id int | a int | b int]
--> 4 | 5 | 10
--> 3 | 4 | 8
--> 2 | 3 | 6
--> 1 | 2 | 4
SELECT DISTINCT @n := w AS a, @n * 2 AS b FROM other ORDER BY b;
--> [a int | b int]
--> 10 | 20
--> 20 | 40
--> 30 | 60
SELECT @n := w AS a, @n * 2 AS b, count(*) AS c FROM other GROUP BY w ORDER BY b DESC;
--> [a int | b int | c int]
--> 30 | 60 | 1
--> 20 | 40 | 1
--> 10 | 20 | 2
SELECT @n := w AS a, @n * 2 AS b FROM other GROUP BY a, b;
--> [a int | b int]
--> 10 | 20
--> 20 | 40
--> 30 | 60
SET @n = 0;
--> OK
SELECT @n := v AS a, count(*) AS b FROM item GROUP BY @n;
--> [a int | b int]
--> 10 | 1
--> 10 | 2
--> 30 | 1
-- differs: a row's group would depend on the groups before it, so it is refused
--< ERROR 1235 42000: GROUP BY cannot read "@n" while the select list assigns it. Assign it in a subquery, and group by that column

-- A subquery in FROM has assigned for all its rows before the outer query reads the variable.
SET @n = -1;
--> OK
SELECT avg(w) AS median FROM (SELECT w, @n := @n + 1 AS r FROM other ORDER BY w) d WHERE r IN (floor(@n / 2), ceil(@n / 2));
--> [median decimal]
--> 15.0000
SET @n = 0;
--> OK
WITH d AS (SELECT @n := @n + 1 AS r FROM other) SELECT r, @n AS total FROM d;
--> [r int | total int]
--> 1 | 4
--> 2 | 4
--> 3 | 4
--> 4 | 4
SET @n = 0;
--> OK
SELECT id, (SELECT max(w) FROM (SELECT w, @n := @n + 1 AS r FROM other ORDER BY w) d WHERE r = @n - 1) AS a FROM item;
--> [id int | a int]
--> 1 | 20
--> 2 | 20
--> 3 | 20
--> 4 | 20

-- A subquery in the select list or in SET runs for each row.
SELECT @n := id AS a, (SELECT w FROM other WHERE id = @n) AS b, EXISTS (SELECT 1 FROM other WHERE id = @n + 2) AS c FROM item;
--> [a int | b int | c int]
--> 1 | 30 | 1
--> 2 | 10 | 1
--> 3 | 10 | 0
--> 4 | 20 | 0
SELECT (SELECT @n := w FROM other WHERE id = item.id) AS a, @n AS b FROM item ORDER BY id DESC;
--> [a int | b int]
--> 20 | 20
--> 10 | 10
--> 10 | 10
--> 30 | 30
SET @n = 0;
--> OK
UPDATE item SET mark = (SELECT @n := @n + 1) ORDER BY v, id;
--> OK, 4 affected
SELECT id, mark FROM item;
--> [id int | mark int]
--> 1 | 4
--> 2 | 1
--> 3 | 2
--> 4 | 3

-- A subquery that is only a value ignores LIMIT.
SELECT (SELECT 1 LIMIT 0) a, (SELECT id + 1 LIMIT 1, 1) b, (SELECT id LIMIT 0) c, (SELECT count(*) LIMIT 0) d, EXISTS (SELECT 1 LIMIT 0) e
  FROM item WHERE id = 1;
--> [a int | b int | c | d | e int]
--> 1 | 2 | NULL | NULL | 0

-- A subquery in WHERE assigns for each row.
SET @n = 0;
--> OK
SELECT id, @n := @n + 1 AS a FROM item WHERE v > (SELECT @n := 0 FROM other LIMIT 1);
--> [id int | a int]
--> 1 | 1
--> 2 | 1
--> 3 | 1
--> 4 | 1
SET @n = 0;
--> OK
SELECT id FROM item WHERE id = (SELECT @n := @n + 1 FROM other LIMIT 1);
--> [id]
-- differs: the rows depend on how often the plan computes the key, so it is refused
--< ERROR 1235 42000: a subquery that reads and assigns "@n" cannot give the value that WHERE searches for. Run the subquery first, with SET
-- A constant condition assigns once.
SELECT id, @n := @n + 1 a FROM item WHERE (@n := 0) = 0;
--> [id int | a int]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> 4 | 4
SELECT id, @n := @n + 1 a FROM item WHERE (SELECT @n := 0 FROM other LIMIT 1) = 0;
--> [id int | a int]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> 4 | 4
SELECT id, @n := @n + 1 a FROM item WHERE v > (SELECT @n := 0);
--> [id int | a int]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> 4 | 4

-- Beside an aggregate, a subquery assigns in the order of the result.
SET @n = 0;
--> OK
SELECT id, count(*) + (SELECT @n := @n + count(*) FROM item) AS a FROM other GROUP BY id ORDER BY id DESC;
--> [id int | a int]
--> 4 | 5
--> 3 | 9
--> 2 | 13
--> 1 | 17
SELECT w, @n := sum(w) b, count(*) + (SELECT count(*) FROM item WHERE v < @n) AS a FROM other GROUP BY w ORDER BY w DESC;
--> [w int | b decimal | a int]
--> 30 | 30 | 4
--> 20 | 20 | 3
--> 10 | 20 | 4

-- Variables that FROM sets.
SELECT w, count(*) / (SELECT count(*) FROM item WHERE v > @n) AS a FROM other, (SELECT @n := 10) init GROUP BY w ORDER BY w;
--> [w int | a decimal]
--> 10 | 1.0000
--> 20 | 0.5000
--> 30 | 0.5000
SELECT id, (SELECT w FROM other WHERE id = @n) AS a, @n := id AS b FROM item, (SELECT @n := 4) init;
--> [id int | a int | b int]
--> 1 | 20 | 1
--> 2 | 30 | 2
--> 3 | 10 | 3
--> 4 | 10 | 4
SELECT w, r FROM (SELECT w, @n := @n + 1 AS r FROM other, (SELECT @n := 0) init ORDER BY w) d WHERE r > 2;
--> [w int | r int]
--> 20 | 3
--> 30 | 4
SELECT w, r FROM (SELECT @n := 0) init, (SELECT w, @n := @n + 1 AS r FROM other ORDER BY w) d WHERE r > 2;
--> [w int | r int]
--> 20 | 3
--> 30 | 4
SELECT id, @n := v AS a, @n * 2 AS b FROM item ORDER BY b, id LIMIT 3 FOR UPDATE;
--> [id int | a int | b int]
--> 2 | 10 | 20
--> 3 | 10 | 20
--> 4 | 20 | 40

-- A subquery numbers all its rows, whichever of them the outer query wants.
CREATE TABLE score (id int PRIMARY KEY, v int);
--> OK
INSERT INTO score VALUES (1, 30), (2, 10), (3, 20);
--> OK, 3 affected
SET @n = 0;
--> OK
SELECT concat(n) AS n FROM (SELECT id, @n := @n + 1 AS n FROM score ORDER BY v) ranked WHERE id = 1;
--> [n text]
--> 3
SELECT concat(n) AS n FROM score JOIN (SELECT id, @n := @n + 1 AS n FROM score, (SELECT @n := 0) init ORDER BY v) ranked USING (id) WHERE v = 20;
--> [n text]
--> 2

-- The initial value is set first, wherever it stands in FROM.
SELECT concat(n) AS n FROM (SELECT id, @n := @n + 1 AS n FROM score ORDER BY v) ranked, (SELECT @n := 0) init ORDER BY id;
--> [n text]
--> 3
--> 1
--> 2
SELECT concat(n) AS n FROM (SELECT @n := 0) init, (SELECT id, @n := @n + 1 AS n FROM score ORDER BY v) ranked WHERE id = 3;
--> [n text]
--> 2

-- If rows are computed before the sort, HAVING tests the computed rows.
SELECT id, @n := v AS a, @n + 1 AS z FROM score HAVING z > 11 ORDER BY z;
--> [id int | a int | z int]
--> 3 | 20 | 21
--> 1 | 30 | 31
SET @n = 0.5;
--> OK
CREATE TABLE third SELECT id, @n := v / 3 AS a, @n * 2 AS b FROM score ORDER BY b;
--> OK, 3 affected
SELECT id FROM third WHERE b = 20;
--> [id int]
--> 1
SELECT concat(a) AS a FROM third WHERE id = 2;
--> [a text]
--> 3.3333

-- Writes also set the initial value first.
SET @n = 50;
--> OK
UPDATE score, (SELECT id, @n := @n + 1 AS n FROM score ORDER BY v) ranked, (SELECT @n := 0) init SET v = n WHERE score.id = ranked.id;
--> OK, 3 affected
SELECT * FROM score;
--> [id int | v int]
--> 1 | 3
--> 2 | 1
--> 3 | 2
UPDATE (SELECT @n := 10) init, score JOIN (SELECT id, @n := @n + 1 AS n FROM score ORDER BY v) ranked USING (id) SET v = n;
--> OK, 3 affected
SELECT * FROM score;
--> [id int | v int]
--> 1 | 13
--> 2 | 11
--> 3 | 12
DELETE score FROM score, (SELECT id, @n := @n + 1 AS n FROM item ORDER BY id) ranked, (SELECT @n := 0) init WHERE score.id = ranked.id AND n = 2;
--> OK, 1 affected
SELECT * FROM score;
--> [id int | v int]
--> 1 | 13
--> 3 | 12
