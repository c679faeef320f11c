-- The order of groups, DISTINCT and joined unions without ORDER BY. LIMIT shows it.
-- unpartitioned: partitions are scanned one after another
CREATE TABLE part (id int PRIMARY KEY, kind int, size int, price int, KEY (kind, size));
--> OK
INSERT INTO part VALUES (1, 3, 2, 10), (2, 2, 3, 20), (3, 1, 4, 30), (4, 4, 1, 40), (5, 3, 5, 50), (6, 2, 6, 60), (7, 1, 7, 70), (8, 4, 8, 80);
--> OK, 8 affected
-- Groups follow GROUP BY, although an index has its columns in another order.
SELECT kind, size, count(*) FROM part GROUP BY size, kind LIMIT 2;
--> [kind int | size int | count(*) int]
--> 3 | 2 | 1
--> 4 | 1 | 1
SELECT * FROM (SELECT kind, size FROM part GROUP BY size, kind) sizes LIMIT 2;
--> [kind int | size int]
--> 3 | 2
--> 4 | 1
SELECT * FROM (SELECT sum(price) AS total FROM part GROUP BY id HAVING count(*) = 1) totals WHERE total < 80 LIMIT 2;
--> [total decimal]
--> 10
--> 20
-- DISTINCT follows no index that has only some of its columns.
SELECT DISTINCT kind, price FROM part LIMIT 2;
--> [kind int | price int]
--> 2 | 20
--> 3 | 10
-- A joined union has no order of its own.
SELECT twice.price, part.price FROM (SELECT kind, price FROM part UNION ALL SELECT size, price FROM part) twice
  LEFT JOIN part ON part.id = twice.kind ORDER BY twice.price, part.price LIMIT 2;
--> [price int | price int]
--> 10 | 20
--> 10 | 30
-- A group of NULLs comes first, and a total after its groups.
INSERT INTO part VALUES (9, NULL, NULL, 90), (10, NULL, 1, 100);
--> OK, 2 affected
SELECT kind, size, sum(price) FROM part GROUP BY kind, size WITH ROLLUP LIMIT 2, 2;
--> [kind int | size int | sum(price) decimal]
--> 1 | 4 | 30
--> NULL | NULL | 190
SELECT kind, size, sum(price) FROM part GROUP BY kind, size DESC LIMIT 1;
--> [kind | size int | sum(price) decimal]
--> NULL | 1 | 100
-- Groups get the rows of a union in the order of its scans.
-- unpartitioned: partitions are scanned one after another
CREATE TABLE word (id int PRIMARY KEY, name varchar(9));
--> OK
INSERT INTO word VALUES (1, 'a'), (2, 'A'), (3, 'A'), (4, 'A');
--> OK, 4 affected
SELECT DISTINCT name FROM (SELECT name FROM word UNION ALL SELECT name FROM word) twice ORDER BY name;
--> [name text]
--> a
-- differs in pieces: the groups of a union get the rows of one piece after another
--< [name text]
--< A
SELECT id, count(*) FROM (SELECT * FROM word UNION ALL SELECT * FROM word) twice GROUP BY name;
--> [id int | count(*) int]
--> 1 | 8
-- differs in pieces: the groups of a union get the rows of one piece after another
--< [id int | count(*) int]
--< 3 | 8
SELECT min(name), group_concat(id) FROM (SELECT * FROM word UNION ALL SELECT * FROM word) twice;
--> [min(name) text | group_concat(id) text]
--> a | 1,2,3,4,1,2,3,4
-- differs in pieces: the groups of a union get the rows of one piece after another
--< [min(name) text | group_concat(id) text]
--< A | 3,4,1,2,3,4,1,2
