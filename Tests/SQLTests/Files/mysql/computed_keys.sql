-- Rows that an index finds by values which the query computes.
CREATE TABLE post (id int PRIMARY KEY, parent int, score decimal(4, 1), title varchar(10), day date);
--> OK
CREATE INDEX post_parent ON post (parent, score);
--> OK
CREATE INDEX post_title ON post (title);
--> OK
CREATE INDEX post_day ON post (day);
--> OK
INSERT INTO post VALUES (1, NULL, 10, 'a', '2020-01-01'), (2, 1, 9.5, 'B', '2020-01-02'), (3, 1, 10.5, 'b', NULL),
  (4, 2, NULL, 'c,"d', '2020-01-04'), (5, 2, 2, NULL, '2020-01-04'), (8, 5, 1, 'NULL', '2020-01-08');
--> OK, 6 affected
SELECT id FROM post WHERE id = (SELECT max(id) FROM post);
--> [id int]
--> 8
SELECT id FROM post WHERE id > (SELECT min(id) FROM post) ORDER BY id LIMIT 2 OFFSET 1;
--> [id int]
--> 3
--> 4
WITH RECURSIVE up AS (SELECT id, parent FROM post WHERE id = 8
  UNION ALL SELECT p.id, p.parent FROM post p JOIN up ON p.id = up.parent)
  SELECT id, title FROM post WHERE id IN (SELECT id FROM up);
--> [id int | title text]
--> 1 | a
--> 2 | B
--> 5 | NULL
--> 8 | "NULL"
SELECT id, (SELECT min(n.id) FROM post n WHERE n.id > p.id) AS later FROM post p;
--> [id int | later int]
--> 1 | 2
--> 2 | 3
--> 3 | 4
--> 4 | 5
--> 5 | 8
--> 8 | NULL
SELECT id FROM post p WHERE (SELECT max(n.score) - min(n.score) FROM post n WHERE n.parent = p.id + 0) = 1;
--> [id int]
--> 1
SELECT id FROM post p WHERE NOT EXISTS (SELECT 1 FROM post n WHERE n.id BETWEEN p.id + 1 AND p.id + 2);
--> [id int]
--> 5
--> 8
SELECT a.id, b.id, c.id FROM post a LEFT JOIN post b ON b.id = a.id * 2 LEFT JOIN post c ON c.id = b.parent;
--> [id int | id int | id int]
--> 1 | 2 | 1
--> 2 | 4 | 2
--> 3 | NULL | NULL
--> 4 | 8 | 5
--> 5 | NULL | NULL
--> 8 | NULL | NULL
SELECT id FROM post WHERE title IN (SELECT lower(title) FROM post WHERE id <> 3);
--> [id int]
--> 1
--> 2
--> 3
--> 4
--> 8
SELECT id FROM post WHERE (parent, day) IN (SELECT parent + 0, max(day) FROM post GROUP BY parent);
--> [id int]
--> 2
--> 4
--> 5
--> 8
SELECT id FROM post WHERE id = (SELECT id + 1 FROM post);
--> ERROR 1242 21000: Subquery returns more than 1 row
BEGIN;
--> OK
INSERT INTO post (id) VALUES (9);
--> OK, 1 affected
UPDATE post SET parent = 8 WHERE id = (SELECT max(id) FROM post);
--> OK, 1 affected
SELECT id, parent FROM post WHERE id = (SELECT max(id) FROM post) FOR UPDATE;
--> [id int | parent int]
--> 9 | 8
COMMIT;
--> OK
