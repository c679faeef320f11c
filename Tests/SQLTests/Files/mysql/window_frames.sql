-- RANGE with offsets.
CREATE TABLE sale (id int PRIMARY KEY, price decimal(8, 2), weight double, stock int unsigned);
--> OK
INSERT INTO sale VALUES (1, 0.1, 0.5, 10), (2, 0.3, 1, 11), (3, 0.31, 2, 15), (4, NULL, NULL, NULL);
--> OK, 4 affected
SELECT id, SUM(id) OVER (ORDER BY price RANGE 0.2 PRECEDING) AS a, SUM(id) OVER (ORDER BY weight DESC RANGE 0.5 PRECEDING) AS b,
  SUM(id) OVER (ORDER BY stock RANGE BETWEEN 1 PRECEDING AND 4 FOLLOWING) AS c FROM sale;
--> [id int | a decimal | b decimal | c decimal]
--> 4 | 4 | 4 | 4
--> 1 | 1 | 3 | 3
--> 2 | 3 | 2 | 6
--> 3 | 5 | 3 | 3
SELECT id, SUM(id) OVER (ORDER BY id RANGE 1.4 PRECEDING) AS a,
  SUM(id) OVER (ORDER BY id RANGE BETWEEN 0.4 FOLLOWING AND 1.6 FOLLOWING) AS b FROM sale;
--> [id int | a decimal | b decimal]
--> 1 | 1 | 6
--> 2 | 3 | 9
--> 3 | 5 | 7
--> 4 | 7 | 4
SELECT id, SUM(id) OVER (ORDER BY id / 3 RANGE 0.5 PRECEDING) AS a FROM sale;
--> [id int | a decimal]
--> 1 | 1
--> 2 | 3
--> 3 | 5
--> 4 | 7
SELECT SUM(id) OVER (ORDER BY id RANGE 1.5 PRECEDING) AS a FROM sale WHERE id = 1;
--> [a decimal]
--> 1
-- differs: MariaDB rounds the bound, in a direction that depends on its sign
--< ERROR 1235 42000: RANGE with the offset 1.5 over integers is not supported. Use a whole number
