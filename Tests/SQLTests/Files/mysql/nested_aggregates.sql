CREATE TABLE score (id int PRIMARY KEY, team int, points int, name varchar(9), price decimal(6,2), at datetime(3),
  size enum('small','large'), code varbinary(2));
--> OK
INSERT INTO score VALUES (1, 1, 20, 'x', 1.5, '2020-01-01 10:00:00.12', 'large', x'ff00'), (2, 1, 10, 'y', 2, NULL, 'small', x'fe'),
  (3, 1, 30, 'X ', 3, NULL, 'large', x'fe'), (4, 2, 50, 'z', 4, NULL, 'small', NULL), (5, NULL, 5, 'w', 5, NULL, 'small', NULL);
--> OK, 5 affected
CREATE TABLE goal (id int PRIMARY KEY, team int, target int);
--> OK
INSERT INTO goal VALUES (1, 1, 35), (2, 3, 40);
--> OK, 2 affected
-- An aggregate or a window before ANY and ALL belongs to the outer query.
SELECT team FROM score GROUP BY team HAVING count(*) >= ALL (SELECT count(*) FROM score GROUP BY team);
--> [team int]
--> 1
SELECT min(team) >= ALL (SELECT team FROM goal) AS a, count(*) > ANY (SELECT team FROM goal) AS b FROM score;
--> [a int | b int]
--> 0 | 1
SELECT id, row_number() OVER (ORDER BY id) > ALL (SELECT team FROM goal) AS a FROM score ORDER BY id;
--> [id int | a int]
--> 1 | 0
--> 2 | 0
--> 3 | 0
--> 4 | 1
--> 5 | 1
-- So does an aggregate of its columns in a subquery.
SELECT team, (SELECT max(points)) AS a, (SELECT min(price) * 2 FROM goal LIMIT 1) AS b, (SELECT avg(points)) AS c,
  (SELECT std(points)) AS d FROM score GROUP BY team;
--> [team int | a int | b decimal | c decimal | d double]
--> 1 | 30 | 3.00 | 20.0000 | 8.1650
--> 2 | 50 | 8.00 | 50.0000 | 0.0000
--> NULL | 5 | 10.00 | 5.0000 | 0.0000
SELECT team FROM score GROUP BY team HAVING EXISTS (SELECT 1 FROM goal WHERE target < max(points));
--> [team int]
--> 2
SELECT team, (SELECT count(*) FROM goal WHERE goal.team = score.team) AS n FROM score GROUP BY team WITH ROLLUP;
--> [team int | n int]
--> 1 | 1
--> 2 | 0
--> NULL | 0
--> NULL | 0
SELECT team, sum(points) AS n FROM score GROUP BY team WITH ROLLUP HAVING team IN (SELECT team FROM goal);
--> [team int | n decimal]
--> 1 | 60
-- Aggregates and windows keep the types of their arguments.
SELECT find_in_set('Y', group_concat(name ORDER BY id)) AS a, hex(group_concat(code ORDER BY id SEPARATOR 'ä')) AS b FROM score;
--> [a int | b text]
--> 2 | FF00C3A4FEC3A4FE
SELECT hex(group_concat(DISTINCT code)) AS a, count(DISTINCT name, team) AS b, count(DISTINCT name, code IS NULL, x'41') AS c FROM score;
--> [a text | b int | c int]
--> FE2CFF00 | 3 | 4
SELECT json_arrayagg(points ORDER BY id LIMIT 1, 2) AS a FROM score;
--> [a text]
--> [10,30]
SELECT lag(name) OVER w = 'X' AS a, first_value(at) OVER w AS b, last_value(price) OVER w / 3 AS c FROM score WINDOW w AS (ORDER BY id)
  ORDER BY id;
--> [a int | b datetime | c decimal]
--> NULL | 2020-01-01 10:00:00.120 | 0.500000
--> 1 | 2020-01-01 10:00:00.120 | 0.666667
--> 0 | 2020-01-01 10:00:00.120 | 1.000000
--> 1 | 2020-01-01 10:00:00.120 | 1.333333
--> 0 | 2020-01-01 10:00:00.120 | 1.666667
SELECT size FROM score GROUP BY size LIMIT 1;
--> [size text]
--> small
SET div_precision_increment = 30;
--> OK
SELECT variance(price) AS a FROM score WHERE id = 1;
--> [a double]
--> 0.000000000000000000000000000000
SET div_precision_increment = DEFAULT;
--> OK
-- All operands of a UNION decide its types.
SELECT NULL AS a UNION SELECT NULL UNION SELECT 10 UNION SELECT 9 ORDER BY 1;
--> [a int]
--> NULL
--> 9
--> 10
SELECT 1 AS a UNION SELECT 1.5 UNION SELECT 'a';
--> [a text]
--> 1
--> 1.5
--> a
-- Names.
SELECT team, sum(points) AS total, rank() OVER (ORDER BY total) AS place FROM score GROUP BY team ORDER BY team;
--> [team int | total decimal | place int]
--> NULL | 5 | 1
--> 1 | 60 | 3
--> 2 | 50 | 2
SELECT id FROM score s WHERE EXISTS (SELECT 1 FROM goal s WHERE s.team = 3 AND s.points = 10);
--> [id int]
--> 2
SELECT a FROM (SELECT 10 AS a UNION SELECT 9) x JOIN (SELECT '10' AS a UNION SELECT '9') y USING (a) ORDER BY a;
--> [a int]
--> 9
--> 10
SELECT VALUE(team) IS NULL AS a, (1, (2, NULL)) <=> (1, (2, NULL)) AS b, (1, 2) IN ((SELECT 1, 2), (3, 4)) AS c FROM goal;
--> [a int | b int | c int]
--> 1 | 1 | 1
--> 1 | 1 | 1
(SELECT id FROM score ORDER BY id LIMIT 4) OFFSET 2 ROWS FETCH FIRST 3 ROWS ONLY;
--> [id int]
--> 3
--> 4
SELECT 2 COLLATE latin1_bin;
--> ERROR 1253 42000: COLLATION 'latin1_bin' is not valid for CHARACTER SET 'utf8mb4'
-- Variables are assigned in the order of the result, and not after a NULL in CONCAT.
SET @last = 0, @n = 0;
--> OK
SELECT @last AS earlier, @last := points AS latest FROM score ORDER BY latest DESC;
--> [earlier int | latest int]
--> 5 | 50
--> 50 | 30
--> 30 | 20
--> 20 | 10
--> 10 | 5
-- differs: this plan of MariaDB also assigns while it sorts; with an index and SQL_BUFFER_RESULT it gives Kunlog's answer
--< [earlier int | latest int]
--< 0 | 50
--< 50 | 30
--< 30 | 20
--< 20 | 10
--< 10 | 5
SELECT count(concat(team, @n := @n + 1)) AS a FROM score;
--> [a int]
--> 4
SELECT @n;
--> [@n int]
--> 4
SET sql_mode = 'HIGH_NOT_PRECEDENCE';
--> OK
SELECT NOT 1 BETWEEN -5 AND 5 AS a, 1 NOT IN (2) AS b;
--> [a int | b int]
--> 1 | 1
SET sql_mode = DEFAULT;
--> OK
-- Recursion.
CREATE TABLE road (id int PRIMARY KEY, origin char(1), goal char(1));
--> OK
INSERT INTO road VALUES (1, 'a', 'b'), (2, 'b', 'c'), (3, 'c', 'A'), (4, 'a', 'c'), (5, 'c', 'd');
--> OK, 5 affected
WITH RECURSIVE trip AS (SELECT 'a' AS town, 0 AS steps, 1e0 AS share, 1.0 AS part, CAST(NULL AS char(1)) AS via, x'00' AS code
  UNION ALL SELECT goal, steps + 1, share / 3, part / 3, origin, code FROM trip JOIN road ON origin = town) CYCLE town RESTRICT
  SELECT town, steps, share, part, via, hex(code) AS code FROM trip;
--> [town text | steps int | share double | part decimal | via text | code text]
--> a | 0 | 1 | 1.0 | NULL | 00
--> b | 1 | 0.3333333333333333 | 0.3 | a | 00
--> c | 1 | 0.3333333333333333 | 0.3 | a | 00
--> d | 2 | 0.1111111111111111 | 0.1 | c | 00
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n FROM r) CYCLE m RESTRICT SELECT * FROM r;
--> ERROR 1054 42S22: Unknown column 'm' in 'CYCLE clause'
WITH RECURSIVE r (n) AS (SELECT n + 1 FROM r WHERE n < 3 UNION SELECT 1) SELECT * FROM r;
--> [n int]
--> 1
--> 2
--> 3
