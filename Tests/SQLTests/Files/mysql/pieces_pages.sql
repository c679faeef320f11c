-- Pages with OFFSET neither repeat nor skip rows, although the order has ties. A scan keeps the order of its index.
-- unpartitioned: partitions are scanned one after another
CREATE TABLE post (id int PRIMARY KEY, author int, title varchar(9), KEY (author));
--> OK
-- unpartitioned: partitions are scanned one after another
CREATE TABLE author (id int PRIMARY KEY, karma int);
--> OK
CREATE TABLE visit (author int, n int);
--> OK
INSERT INTO author WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 39)
  SELECT a.i * 40 + b.i, b.i FROM n a, n b;
--> OK, 1600 affected
INSERT INTO post SELECT id, id * 7 % 400, CONCAT(IF(id % 3, 't', 'T'), id % 500) FROM author;
--> OK, 1600 affected
INSERT INTO visit SELECT author, id FROM post;
--> OK, 1600 affected
CREATE TABLE seen (a int, b int);
--> OK
CREATE VIEW mixed AS SELECT id, author FROM post UNION ALL SELECT id + 2000, karma FROM author;
--> OK
CREATE PROCEDURE pages(query text) BEGIN DELETE FROM seen;
  EXECUTE IMMEDIATE CONCAT('INSERT INTO seen ', query, ' LIMIT 5');
  EXECUTE IMMEDIATE CONCAT('INSERT INTO seen ', query, ' LIMIT 5 OFFSET 5');
  EXECUTE IMMEDIATE CONCAT('INSERT INTO seen ', query, ' LIMIT 2000 OFFSET 10');
  SELECT COUNT(*) AS n, COUNT(DISTINCT a, b) AS different FROM seen; END;
--> OK
CALL pages('SELECT p.id, a.id FROM author a JOIN post p ON p.author = a.id');
--> [n int | different int]
--> 1600 | 1600
--> OK, 1600 affected
CALL pages('SELECT p.id, a.id FROM post p JOIN author a ON a.id = p.author ORDER BY karma');
--> [n int | different int]
--> 1600 | 1600
--> OK, 3200 affected
CALL pages('SELECT a.id, n FROM author a LEFT JOIN visit v ON v.author = a.id WHERE a.id < 400');
--> [n int | different int]
--> 1600 | 1600
--> OK, 3200 affected
CALL pages('SELECT DISTINCT p.id, karma FROM post p JOIN author a ON a.id = p.author ORDER BY karma');
--> [n int | different int]
--> 1600 | 1600
--> OK, 3200 affected
CALL pages('SELECT m.id, a.id FROM author a JOIN mixed m ON m.author = a.id WHERE a.id > 39');
--> [n int | different int]
--> 1440 | 1440
--> OK, 3040 affected
CALL pages('SELECT p.id, a.id FROM post p JOIN author a ON a.id = p.author ORDER BY RAND(3)');
--> [n int | different int]
--> 1600 | 1600
--> OK, 3040 affected
SELECT p.id, karma FROM post p LEFT JOIN author a ON a.id = p.author WHERE p.id > 700 LIMIT 3;
--> [id int | karma int]
--> 701 | 27
--> 702 | 34
--> 703 | 1
SELECT title, id, COUNT(*) AS n FROM post GROUP BY title ORDER BY title LIMIT 2 OFFSET 2;
--> [title text | id int | n int]
--> t10 | 10 | 4
--> t100 | 100 | 3
SELECT id, CAST(@n := @n + 1 AS SIGNED) AS n FROM author, (SELECT @n := 0) zero WHERE karma = 3 AND id < 200;
--> [id int | n int]
--> 123 | 4
--> 163 | 5
--> 3 | 1
--> 43 | 2
--> 83 | 3
-- A join with a page of keys has the order of that page.
CREATE TABLE shown (place int AUTO_INCREMENT PRIMARY KEY, id int);
--> OK
INSERT INTO shown (id) SELECT p.id FROM post p JOIN (SELECT id FROM post ORDER BY author DESC, id DESC LIMIT 4 OFFSET 2) page USING (id);
--> OK, 4 affected, id 1
SELECT id FROM shown ORDER BY place;
--> [id int]
--> 457
--> 57
--> 1314
--> 914
