-- A `_cs` collation sorts by letter first, and then by case.
CREATE TABLE term (word varchar(9) COLLATE latin1_general_cs PRIMARY KEY, n int);
--> OK
INSERT INTO term VALUES ('b', 1), ('B', 2), ('a', 3), ('A', 4), ('é', 5), ('Z', 6), ('a\t', 7), ('ab', 8);
--> OK, 8 affected
INSERT INTO term VALUES ('a ', 9);
--> ERROR 1062 23000: Duplicate entry 'a ' for key 'PRIMARY'
SELECT n FROM term ORDER BY word;
--> [n int]
--> 4
--> 7
--> 3
--> 8
--> 2
--> 1
--> 5
--> 6
SELECT n FROM term WHERE word BETWEEN 'a' AND 'f';
--> [n int]
--> 1
--> 2
--> 3
--> 5
--> 8
SELECT n FROM term WHERE word LIKE 'a%';
--> [n int]
--> 3
--> 7
--> 8
SELECT n FROM term WHERE word REGEXP '^B' OR word = 'A ';
--> [n int]
--> 2
--> 4
SELECT min(word), max(word), count(DISTINCT word) FROM term;
--> [min(word) text | max(word) text | count(DISTINCT word) int]
--> A | Z | 8
SELECT n, strcmp(word, 'B') AS s, word COLLATE latin1_bin < 'a' AS b, locate('b', word) AS l FROM term;
--> [n int | s int | b int | l int]
--> 1 | 1 | 0 | 1
--> 2 | 0 | 1 | 0
--> 3 | -1 | 0 | 0
--> 4 | -1 | 1 | 0
--> 5 | 1 | 0 | 0
--> 6 | 1 | 1 | 0
--> 7 | -1 | 1 | 0
--> 8 | -1 | 0 | 2
SELECT _latin1 'a' COLLATE latin1_general_cs < 'B' AS l, count(*) FROM term WHERE word < 'B';
--> [l int | count(*) int]
--> 1 | 4
