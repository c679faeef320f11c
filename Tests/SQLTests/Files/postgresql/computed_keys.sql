-- Rows that an index finds by values which the query computes.
CREATE TABLE post (id int PRIMARY KEY, parent int, score decimal(4, 1), title varchar(10), day date);
--> CREATE TABLE
CREATE INDEX post_parent ON post (parent, score);
--> CREATE INDEX
CREATE INDEX post_title ON post (title);
--> CREATE INDEX
CREATE INDEX post_day ON post (day);
--> CREATE INDEX
INSERT INTO post VALUES (1, NULL, 10, 'a', '2020-01-01'), (2, 1, 9.5, 'B', '2020-01-02'), (3, 1, 10.5, 'b', NULL),
  (4, 2, NULL, 'c,"d', '2020-01-04'), (5, 2, 2, NULL, '2020-01-04'), (8, 5, 1, 'NULL', '2020-01-08');
--> INSERT 0 6
SELECT id FROM post WHERE id = (SELECT max(id) FROM post);
--> [id int4]
--> 8
SELECT id FROM post WHERE id > (SELECT min(id) FROM post) ORDER BY id LIMIT 2 OFFSET 1;
--> [id int4]
--> 3
--> 4
WITH RECURSIVE up AS (SELECT id, parent FROM post WHERE id = 8
  UNION ALL SELECT p.id, p.parent FROM post p JOIN up ON p.id = up.parent)
  SELECT id, title FROM post WHERE id IN (SELECT id FROM up);
--> [id int4 | title varchar(10)]
--> 1 | a
--> 2 | B
--> 5 | NULL
--> 8 | "NULL"
SELECT id, (SELECT min(n.id) FROM post n WHERE n.id > p.id) AS later FROM post p;
--> [id int4 | later int4]
--> 1 | 2
--> 2 | 3
--> 3 | 4
--> 4 | 5
--> 5 | 8
--> 8 | NULL
SELECT id FROM post p WHERE (SELECT max(n.score) - min(n.score) FROM post n WHERE n.parent = p.id + 0) = 1;
--> [id int4]
--> 1
SELECT id FROM post p WHERE NOT EXISTS (SELECT 1 FROM post n WHERE n.id BETWEEN p.id + 1 AND p.id + 2);
--> [id int4]
--> 5
--> 8
SELECT a.id, b.id, c.id FROM post a LEFT JOIN post b ON b.id = a.id * 2 LEFT JOIN post c ON c.id = b.parent;
--> [id int4 | id int4 | id int4]
--> 1 | 2 | 1
--> 2 | 4 | 2
--> 3 | NULL | NULL
--> 4 | 8 | 5
--> 5 | NULL | NULL
--> 8 | NULL | NULL
SELECT id FROM post WHERE title IN (SELECT lower(title) FROM post WHERE id <> 3);
--> [id int4]
--> 1
--> 3
--> 4
SELECT id FROM post WHERE (parent, day) IN (SELECT parent + 0, max(day) FROM post GROUP BY parent);
--> [id int4]
--> 2
--> 4
--> 5
--> 8
SELECT id FROM post WHERE id = (SELECT id + 1 FROM post);
--> ERROR 21000: more than one row returned by a subquery used as an expression
SELECT k, p.id FROM post p JOIN unnest(ARRAY[2, 2, 7, NULL]) k ON p.id = k;
--> [k int4 | id int4]
--> 2 | 2
--> 2 | 2
SELECT k, l.id FROM (VALUES (1), (2), (3)) v (k)
  LEFT JOIN LATERAL (SELECT id FROM post WHERE parent = k ORDER BY score DESC LIMIT 1) l ON true;
--> [k int4 | id int4]
--> 1 | 3
--> 2 | 4
--> 3 | NULL
SELECT k, k + 1 IN (SELECT id FROM post), k NOT IN (SELECT id FROM post) FROM unnest(ARRAY[1, 6, NULL]) k;
--> [k int4 | ?column? bool | ?column? bool]
--> 1 | t | f
--> 6 | f | t
--> NULL | NULL | NULL
-- Too many lookups give way to the whole table.
SELECT count(*) FROM generate_series(1, 5000) g JOIN post ON id = g;
--> [count int8]
--> 6
-- Dry runs have no effects.
CREATE SEQUENCE ticket;
--> CREATE SEQUENCE
SELECT id, nextval('ticket') FROM unnest(ARRAY[5, 3]) k JOIN post ON id = k ORDER BY id;
--> [id int4 | nextval int8]
--> 3 | 1
--> 5 | 2
BEGIN;
--> BEGIN
INSERT INTO post (id) VALUES (9);
--> INSERT 0 1
UPDATE post SET parent = 8 WHERE id = (SELECT max(id) FROM post) RETURNING id;
--> [id int4]
--> 9
--> UPDATE 1
DELETE FROM post WHERE id IN (SELECT id FROM post ORDER BY id LIMIT 2) RETURNING id;
--> [id int4]
--> 1
--> 2
--> DELETE 2
SELECT id FROM post WHERE id > (SELECT min(id) FROM post) ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 4
COMMIT;
--> COMMIT
