-- Rows that an index finds by values which the query computes.
CREATE TABLE post (id int PRIMARY KEY, parent int, score decimal(4, 1), title varchar(10), day date);
CREATE INDEX post_parent ON post (parent, score);
CREATE INDEX post_title ON post (title);
CREATE INDEX post_day ON post (day);
INSERT INTO post VALUES (1, NULL, 10, 'a', '2020-01-01'), (2, 1, 9.5, 'B', '2020-01-02'), (3, 1, 10.5, 'b', NULL),
  (4, 2, NULL, 'c,"d', '2020-01-04'), (5, 2, 2, NULL, '2020-01-04'), (8, 5, 1, 'NULL', '2020-01-08');
SELECT id FROM post WHERE id = (SELECT max(id) FROM post);
SELECT id FROM post WHERE id > (SELECT min(id) FROM post) ORDER BY id LIMIT 2 OFFSET 1;
WITH RECURSIVE up AS (SELECT id, parent FROM post WHERE id = 8
  UNION ALL SELECT p.id, p.parent FROM post p JOIN up ON p.id = up.parent)
  SELECT id, title FROM post WHERE id IN (SELECT id FROM up);
SELECT id, (SELECT min(n.id) FROM post n WHERE n.id > p.id) AS later FROM post p;
SELECT id FROM post p WHERE (SELECT max(n.score) - min(n.score) FROM post n WHERE n.parent = p.id + 0) = 1;
SELECT id FROM post p WHERE NOT EXISTS (SELECT 1 FROM post n WHERE n.id BETWEEN p.id + 1 AND p.id + 2);
SELECT a.id, b.id, c.id FROM post a LEFT JOIN post b ON b.id = a.id * 2 LEFT JOIN post c ON c.id = b.parent;
SELECT id FROM post WHERE title IN (SELECT lower(title) FROM post WHERE id <> 3);
SELECT id FROM post WHERE (parent, day) IN (SELECT parent + 0, max(day) FROM post GROUP BY parent);
SELECT id FROM post WHERE id = (SELECT id + 1 FROM post);
SELECT k, p.id FROM post p JOIN unnest(ARRAY[2, 2, 7, NULL]) k ON p.id = k;
SELECT k, l.id FROM (VALUES (1), (2), (3)) v (k)
  LEFT JOIN LATERAL (SELECT id FROM post WHERE parent = k ORDER BY score DESC LIMIT 1) l ON true;
SELECT k, k + 1 IN (SELECT id FROM post), k NOT IN (SELECT id FROM post) FROM unnest(ARRAY[1, 6, NULL]) k;
-- Too many lookups give way to the whole table.
SELECT count(*) FROM generate_series(1, 5000) g JOIN post ON id = g;
-- Dry runs have no effects.
CREATE SEQUENCE ticket;
SELECT id, nextval('ticket') FROM unnest(ARRAY[5, 3]) k JOIN post ON id = k ORDER BY id;
BEGIN;
INSERT INTO post (id) VALUES (9);
UPDATE post SET parent = 8 WHERE id = (SELECT max(id) FROM post) RETURNING id;
DELETE FROM post WHERE id IN (SELECT id FROM post ORDER BY id LIMIT 2) RETURNING id;
SELECT id FROM post WHERE id > (SELECT min(id) FROM post) ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;
COMMIT;
