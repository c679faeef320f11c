CREATE TABLE word (k varchar(20) COLLATE utf8mb4_bin PRIMARY KEY, n int, CHECK (k <> 'a''́b'));
--> OK
INSERT INTO word VALUES ('é', 1), ('é', 2);
--> OK, 2 affected
INSERT INTO word VALUES ('a''́b', 3);
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`word`
SELECT n FROM word WHERE k = 'é';
--> [n int]
--> 1
SELECT n FROM word WHERE k = 'é';
--> [n int]
--> 2
SELECT HEX('é') AS a, HEX('é') AS b, HEX(REPLACE('café', 'é', 'é')) AS c, HEX(QUOTE('b''́')) AS d, FIND_IN_SET('b', 'a,́,b') AS e;
--> [a text | b text | c text | d text | e int]
--> C3A9 | 65CC81 | 63616665CC81 | 27625C27CC8127 | 3
SELECT JSON_LENGTH('{"é": 1, "é": 2}') AS a, JSON_VALUE('{"é": 1, "é": 2}', '$."é"') AS b;
--> [a int | b text]
--> 2 | 2
SELECT COUNT(DISTINCT k) AS n FROM word;
--> [n int]
--> 2
-- A binary collation wins in a UNION.
CREATE TABLE spelled (id int PRIMARY KEY, loose varchar(5), exact varchar(5) COLLATE utf8mb4_bin);;
--> OK
INSERT INTO spelled VALUES (1, 'X', 'X'), (2, 'x', 'x');;
--> OK, 2 affected
SELECT count(*) FROM (SELECT loose FROM spelled UNION SELECT exact FROM spelled) u;;
--> [count(*) int]
--> 2
SELECT count(*) FROM spelled WHERE coalesce(loose, exact) = 'x';;
--> [count(*) int]
--> 1
