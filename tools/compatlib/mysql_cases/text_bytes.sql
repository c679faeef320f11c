CREATE TABLE word (k varchar(20) COLLATE utf8mb4_bin PRIMARY KEY, n int, CHECK (k <> 'a''́b'))
INSERT INTO word VALUES ('é', 1), ('é', 2)
INSERT INTO word VALUES ('a''́b', 3)
SELECT n FROM word WHERE k = 'é'
SELECT n FROM word WHERE k = 'é'
SELECT HEX('é') AS a, HEX('é') AS b, HEX(REPLACE('café', 'é', 'é')) AS c, HEX(QUOTE('b''́')) AS d, FIND_IN_SET('b', 'a,́,b') AS e
SELECT JSON_LENGTH('{"é": 1, "é": 2}') AS a, JSON_VALUE('{"é": 1, "é": 2}', '$."é"') AS b
SELECT COUNT(DISTINCT k) AS n FROM word
