-- A `_cs` collation sorts by letter first, and then by case.
CREATE TABLE term (word varchar(9) COLLATE latin1_general_cs PRIMARY KEY, n int);
INSERT INTO term VALUES ('b', 1), ('B', 2), ('a', 3), ('A', 4), ('é', 5), ('Z', 6), ('a\t', 7), ('ab', 8);
INSERT INTO term VALUES ('a ', 9);
SELECT n FROM term ORDER BY word;
SELECT n FROM term WHERE word BETWEEN 'a' AND 'f';
SELECT n FROM term WHERE word LIKE 'a%';
SELECT n FROM term WHERE word REGEXP '^B' OR word = 'A ';
SELECT min(word), max(word), count(DISTINCT word) FROM term;
SELECT n, strcmp(word, 'B') AS s, word COLLATE latin1_bin < 'a' AS b, locate('b', word) AS l FROM term;
ALTER TABLE term MODIFY word varchar(12) COLLATE latin1_general_cs;
SELECT _latin1 'a' COLLATE latin1_general_cs < 'B' AS l, count(*) FROM term WHERE word < 'B';
