-- Queries with LIMIT fetch only the first rows of split tables.
-- unpartitioned: partitions are scanned one after another
CREATE TABLE post (id int PRIMARY KEY, author int, title varchar(9), KEY (title));
--> OK
-- unpartitioned: partitions are scanned one after another
CREATE TABLE author (id int PRIMARY KEY, karma int);
--> OK
INSERT INTO author WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 39)
  SELECT a.i * 40 + b.i, b.i FROM n a, n b;
--> OK, 1600 affected
INSERT INTO post SELECT id, id * 7 % 1600, CONCAT(IF(id % 3, 't', 'T'), 1000 + id DIV 4) FROM author;
--> OK, 1600 affected
ANALYZE TABLE post, author;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.author | analyze | status | OK
--> compat.post | analyze | status | OK
-- Reading post 1500 through this view fails.
CREATE VIEW early AS SELECT * FROM post WHERE 9223372036854775807 + (id = 1500) > 0;
--> OK
SELECT COUNT(*) AS n FROM early;
--> ERROR 1690 22003: BIGINT value is out of range in '9223372036854775807 + (`compat`.`post`.`id` = 1500)'
SELECT title, COUNT(*) AS n FROM early GROUP BY title LIMIT 4;
--> [title text | n int]
--> T1000 | 4
--> T1003 | 4
--> t1001 | 4
--> t1002 | 4
SELECT DISTINCT title FROM early ORDER BY title LIMIT 4;
--> [title text]
--> T1000
--> t1001
--> t1002
--> T1003
-- differs in mysql-shard: DISTINCT with ORDER BY reads all rows there, so it also reads the one that fails
--< ERROR 1690 22003: bigint out of range
SELECT DISTINCT karma FROM early p LEFT JOIN author a ON a.id = p.author LIMIT 3;
--> [karma int]
--> 0
--> 14
--> 7
SELECT m.id, karma FROM (SELECT id, author FROM post UNION ALL SELECT id, karma FROM author) m JOIN author a ON a.id = m.author
  WHERE RAND() < 2 ORDER BY 1, 2 LIMIT 3 OFFSET 2;
--> [id int | karma int]
--> 1 | 1
--> 1 | 7
--> 2 | 2
SELECT id, RANK() OVER (ORDER BY title) AS place FROM post ORDER BY title, id LIMIT 2 OFFSET 3;
--> [id int | place int]
--> 3 | 1
--> 4 | 5
SELECT * FROM (SELECT title, COUNT(*) AS n FROM post GROUP BY title) s WHERE title IN ('t1003', 'T1004');
--> [title text | n int]
--> T1003 | 4
--> t1004 | 4
BEGIN;
--> OK
SELECT p.id, karma FROM post p LEFT JOIN author a ON a.id = p.author WHERE 9223372036854775807 + (p.id = 1500) > 0 ORDER BY p.id LIMIT 2 FOR UPDATE;
--> [id int | karma int]
--> 0 | 0
--> 1 | 7
COMMIT;
--> OK
SELECT * FROM early GROUP BY title LIMIT 3;
--> [id int | author int | title text]
--> 0 | 0 | T1000
--> 4 | 28 | t1001
--> 8 | 56 | t1002
SELECT * FROM post GROUP BY title ORDER BY title DESC LIMIT 2;
--> [id int | author int | title text]
--> 1599 | 1593 | T1399
--> 1595 | 1565 | t1398
SELECT DISTINCT karma FROM post p LEFT JOIN author a ON a.id = p.author ORDER BY p.id LIMIT 3;
--> [karma int]
--> 0
--> 7
--> 14
-- Pages by key skip no rows of other partitions.
CREATE TABLE visit (id int, zone int, pages int, PRIMARY KEY (id, zone))
  PARTITION BY LIST (zone) (PARTITION odd VALUES IN (1), PARTITION even VALUES IN (0));
--> OK
INSERT INTO visit SELECT id, id % 2, karma FROM author WHERE id < 20;
--> OK, 20 affected
SELECT * FROM visit WHERE id > 13 LIMIT 3;
--> [id int | zone int | pages int]
--> 14 | 0 | 14
--> 15 | 1 | 15
--> 16 | 0 | 16
SELECT id FROM visit LIMIT 3;
--> [id int]
--> 0
--> 1
--> 2
-- A column outside of GROUP BY comes from the group's first row.
SELECT * FROM (SELECT karma % 3 AS k, id FROM author WHERE id BETWEEN 1 AND 8 GROUP BY 1 WITH ROLLUP) g WHERE k IS NOT NULL;
--> [k int | id int]
--> 0 | 3
--> 1 | 1
--> 2 | 2
-- The partners in a left-joined view come in the order of their index.
SELECT * FROM (SELECT b.author FROM post a LEFT JOIN (SELECT title, author FROM post WHERE author <> 5) b ON b.title = a.title
  WHERE a.id = 228 LIMIT 2) j;
--> [author int]
--> 1596
--> 3
-- A condition excludes a branch only if the collation tells its constant apart.
SELECT * FROM (SELECT 'post' AS t, id FROM post UNION ALL SELECT 'author', id FROM author) u WHERE t = 'AUTHOR ' AND id < 2;
--> [t text | id int]
--> author | 0
--> author | 1
-- A join with a union that is sorted by the table.
SELECT u.n FROM (SELECT author, id + 2000 AS n FROM post UNION ALL SELECT id, id FROM author) u JOIN author a ON a.id = u.author ORDER BY a.id, u.n LIMIT 1;
--> [n int]
--> 0
