-- `@n := v / 3` has the scale of the quotient. Its variable, a string and a result that passes through no table get all digits.
CREATE TABLE part (id int PRIMARY KEY, g int, v int, d decimal(8,2), f float(8,2));
--> OK
INSERT INTO part VALUES (1, 1, 1, 1, 1.1), (2, 1, 1, 1, 1.1), (3, 2, 2, 2, 2.2);
--> OK, 3 affected
SELECT @n := v / 3 AS a, (@n := v / 3) * 3 AS b, (@n := v / 3) * 90000 AS c, (@n := v / 3) / 7 AS d, -(@n := v / 3) AS e FROM part ORDER BY id;
--> [a decimal | b decimal | c decimal | d decimal | e decimal]
--> 0.333333333 | 1.0000 | 30000.0000 | 0.04761905 | -0.3333
--> 0.333333333 | 1.0000 | 30000.0000 | 0.04761905 | -0.3333
--> 0.666666666 | 2.0000 | 59999.9999 | 0.09523810 | -0.6667
SELECT (@n := v / 3) = 0.3333 AS e, (@n := v / 3) IN (0.3333, 7) AS i, coalesce(@n := v / 3, 0) AS c, abs(@n := v / 3) AS a,
  greatest(@n := v / 3, 0) AS g, round(@n := v / 3, 7) AS r, (@n := v / 3) + 0e0 AS f FROM part WHERE id = 1;
--> [e int | i int | c decimal | a decimal | g decimal | r decimal | f double]
--> 1 | 0 | 0.3333 | 0.3333 | 0.3333 | 0.3333333 | 0.333333333
SELECT concat(@n := v / 3) AS t, CAST(@n := v / 3 AS char) AS c, length(@n := v / 3) AS l, @m := @n := v / 3 AS m, (SELECT @n := 1 / 3) AS s
  FROM part WHERE id = 1;
--> [t text | c text | l int | m decimal | s decimal]
--> 0.333333333 | 0.333333333 | 11 | 0.333333333 | 0.333333333
SELECT sum(@n := v / 3) AS s, max(@n := v / 3) AS m, @m := sum(v) / 3 AS q FROM part;
--> [s decimal | m decimal | q decimal]
--> 1.3333 | 0.6667 | 1.333333333
SELECT @n := v / 3 AS a FROM part ORDER BY a DESC LIMIT 1;
--> [a decimal]
--> 0.666666666
SELECT @n := v / 3 AS a FROM part HAVING a = 0.3333;
--> [a decimal]
--> 0.333333333
--> 0.333333333
SELECT DISTINCT @n := v / 3 AS a FROM part;
--> [a decimal]
--> 0.3333
--> 0.6667
SELECT @n := avg(v) AS a, @m := v / 3 AS q FROM part GROUP BY g ORDER BY a;
--> [a decimal | q decimal]
--> 1.000000000 | 0.3333
--> 2.000000000 | 0.6667
SELECT @n := sum(v / 3) AS a FROM part GROUP BY g;
--> [a decimal]
--> 0.6666
--> 0.6667
SELECT @n := v / 3 AS a, @n + 0 AS b FROM part ORDER BY b DESC;
--> [a decimal | b decimal]
--> 0.6667 | 0.66666666600000000000000000000000000000
--> 0.3333 | 0.33333333300000000000000000000000000000
--> 0.3333 | 0.33333333300000000000000000000000000000
SELECT a, a * 3 AS b FROM (SELECT @n := v / 3 AS a FROM part) p;
--> [a decimal | b decimal]
--> 0.3333 | 0.9999
--> 0.3333 | 0.9999
--> 0.6667 | 2.0001
WITH p AS (SELECT @n := v / 3 AS a FROM part) SELECT a, a * 3 AS b FROM p;
--> [a decimal | b decimal]
--> 0.3333 | 0.9999
--> 0.3333 | 0.9999
--> 0.6667 | 2.0001
SELECT @n := v / 3 AS a FROM part UNION ALL SELECT 1;
--> [a decimal]
--> 0.3333
--> 0.3333
--> 0.6667
--> 1.0000
SELECT @n := f AS a, (@n := f) * 3 AS b, @n := f / 3 AS c FROM part WHERE id = 1;
--> [a double | b double | c double]
--> 1.10 | 3.30 | 0.366667
SELECT @n;
--> [@n double]
--> 0.36666667461395264
SET @s = 0.5;
--> OK
SELECT @s := @s + d AS a, (@s := @s + 1) * 2 AS b FROM part ORDER BY id;
--> [a decimal | b decimal]
--> 1.50 | 5.00000000000000000000000000000000000000
--> 3.50 | 9.00000000000000000000000000000000000000
--> 6.50 | 15.00000000000000000000000000000000000000
SET @s = 0.5;
--> OK
SELECT * FROM (SELECT @s := @s + d AS a FROM part ORDER BY id) p;
--> [a decimal]
--> 1.50000000000000000000000000000000000000
--> 2.50000000000000000000000000000000000000
--> 4.50000000000000000000000000000000000000
SET @s = 0;
--> OK
SELECT @s := @s + v / 3 AS a FROM part ORDER BY id;
--> [a decimal]
--> 0.333333333
--> 0.666666666
--> 1.333333332
DELETE FROM part WHERE id = 3 RETURNING @n := v / 3 AS a, (@n := v / 3) * 3 AS b;
--> [a decimal | b decimal]
--> 0.666666666 | 2.0000
-- A variable that begins as an integer keeps the fractions that the statement assigns to it.
CREATE TABLE sale (id int PRIMARY KEY, d decimal(8,2), f double);
--> OK
INSERT INTO sale VALUES (1, 1.25, 1.25), (2, 1.25, 1.25), (3, 2.25, 2.25);
--> OK, 3 affected
SET @d = 0, @f = 0, @p = 1, @k = 0;
--> OK
SELECT @d := @d + d AS d, @f := @f + f AS f, @p := @p * 1.5 AS p, @k := IF(id = 2, @k, d) AS k FROM sale ORDER BY id;
--> [d decimal | f double | p decimal | k decimal]
--> 1.25 | 1.25 | 1.5 | 1.25
--> 2.50 | 2.5 | 2.25 | 1.25
--> 4.75 | 4.75 | 3.375 | 2.25
SET @d = 0;
--> OK
SELECT @d := @d + d AS total FROM sale, (SELECT @d := 0) i ORDER BY id;
--> [total decimal]
--> 1.25
--> 2.50
--> 4.75
SET @d = 0;
--> OK
SELECT d - @d AS m, @d + 1 AS n, @d = d AS e, @d = f AS f, concat(@d) AS t, coalesce(@d, 0.5) AS c, @d AS r, @d := d AS a FROM sale ORDER BY id;
--> [m decimal | n int | e int | f int | t text | c decimal | r int | a decimal]
--> 1.25 | 1 | 0 | 0 | 0 | 0.0 | 0 | 1.25
--> 0.00 | 2 | 0 | 1 | 1.25 | 1.3 | 1 | 1.25
--> 1.00 | 2 | 0 | 0 | 1.25 | 1.3 | 1 | 2.25
SET @d = 0;
--> OK
UPDATE sale SET d = (@d := @d + d) ORDER BY id;
--> OK, 2 affected
SELECT d FROM sale;
--> [d decimal]
--> 1.25
--> 2.50
--> 4.75
