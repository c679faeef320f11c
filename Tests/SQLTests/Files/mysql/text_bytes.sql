CREATE TABLE word (k varchar(20) COLLATE utf8mb4_bin PRIMARY KEY, n int, CHECK (k <> 'a''́b'));
INSERT INTO word VALUES ('é', 1), ('é', 2);
INSERT INTO word VALUES ('a''́b', 3);
SELECT n FROM word WHERE k = 'é';
SELECT n FROM word WHERE k = 'é';
SELECT HEX('é') AS a, HEX('é') AS b, HEX(REPLACE('café', 'é', 'é')) AS c, HEX(QUOTE('b''́')) AS d, FIND_IN_SET('b', 'a,́,b') AS e;
SELECT JSON_LENGTH('{"é": 1, "é": 2}') AS a, JSON_VALUE('{"é": 1, "é": 2}', '$."é"') AS b;
SELECT COUNT(DISTINCT k) AS n FROM word;
-- A binary collation wins in a UNION.
CREATE TABLE spelled (id int PRIMARY KEY, loose varchar(5), exact varchar(5) COLLATE utf8mb4_bin);;
INSERT INTO spelled VALUES (1, 'X', 'X'), (2, 'x', 'x');;
SELECT count(*) FROM (SELECT loose FROM spelled UNION SELECT exact FROM spelled) u;;
SELECT count(*) FROM spelled WHERE coalesce(loose, exact) = 'x';;
