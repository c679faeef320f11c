-- Subqueries that can only find the outer row, others that look like them, and pages of joins with subqueries in the select list.
CREATE TABLE post (id int PRIMARY KEY, slug text UNIQUE, author int, rank int, parent int, tags jsonb, UNIQUE (author, rank));
--> CREATE TABLE
CREATE TABLE reader (id int PRIMARY KEY, name text);
--> CREATE TABLE
CREATE TABLE visit (post int, reader int);
--> CREATE TABLE
CREATE INDEX ON post (parent);
--> CREATE INDEX
CREATE INDEX ON post USING gin (tags);
--> CREATE INDEX
INSERT INTO post VALUES (1, 'a', 1, 1, NULL, '{"x": 1}'), (2, 'b', 1, 2, 1, '["x", "y"]'), (3, NULL, 2, NULL, 1, '"y"'),
  (4, NULL, 2, NULL, 3, NULL), (5, 'e', NULL, 1, 4, '{}');
--> INSERT 0 5
INSERT INTO reader VALUES (1, 'Ann'), (2, 'Bo'), (9, NULL);
--> INSERT 0 3
INSERT INTO visit VALUES (1, 1), (1, 2), (3, 2), (7, NULL);
--> INSERT 0 4
SELECT id FROM post WHERE id IN (SELECT id FROM post WHERE author = 1 OR parent = 3) ORDER BY 1;
--> [id int4]
--> 1
--> 2
--> 4
SELECT id FROM post WHERE slug IN (SELECT DISTINCT slug FROM post) ORDER BY 1;
--> [id int4]
--> 1
--> 2
--> 5
SELECT id FROM post WHERE (author, rank) IN (SELECT author, rank FROM post WHERE id > 1) ORDER BY 1;
--> [id int4]
--> 2
SELECT id FROM post WHERE (author, rank) IN (SELECT rank, author FROM post WHERE id > 1) ORDER BY 1;
--> [id int4]
SELECT id FROM post WHERE author IN (SELECT author FROM post WHERE id = 2) ORDER BY 1;
--> [id int4]
--> 1
--> 2
SELECT id FROM post WHERE parent IN (SELECT id FROM post WHERE slug IS NULL) ORDER BY 1;
--> [id int4]
--> 4
--> 5
SELECT id FROM post WHERE id IN (SELECT id FROM post ORDER BY id DESC LIMIT 2) ORDER BY 1;
--> [id int4]
--> 4
--> 5
SELECT id FROM post WHERE id IN (SELECT id FROM post WHERE id IN (SELECT id FROM post WHERE rank = 1)) ORDER BY 1;
--> [id int4]
--> 1
--> 5
SELECT id FROM post WHERE id IN (SELECT id FROM post p WHERE EXISTS (SELECT FROM (SELECT reader FROM visit WHERE post = p.id LIMIT 1) v))
  ORDER BY 1;
--> [id int4]
--> 1
--> 3
SELECT id FROM post p WHERE EXISTS (SELECT FROM post q WHERE q.id = p.id AND q.rank = 1 LIMIT 1) ORDER BY 1;
--> [id int4]
--> 1
--> 5
SELECT id FROM post p WHERE EXISTS (SELECT FROM post q WHERE q.id = p.id LIMIT 0) ORDER BY 1;
--> [id int4]
SELECT id FROM post p WHERE EXISTS (SELECT FROM post q WHERE q.id = p.id AND q.rank > p.author) ORDER BY 1;
--> [id int4]
--> 2
SELECT id FROM post p WHERE EXISTS (SELECT FROM post q WHERE q.id = p.id AND q.author = p.rank) ORDER BY 1;
--> [id int4]
--> 1
SELECT id FROM post p WHERE NOT EXISTS (SELECT FROM post q WHERE q.slug = p.slug) ORDER BY 1;
--> [id int4]
--> 3
--> 4
SELECT v.post FROM visit v LEFT JOIN post p ON p.id = v.post WHERE p.id IN (SELECT id FROM post WHERE rank IS NULL) ORDER BY 1;
--> [post int4]
--> 3
SELECT author, count(*) FROM post WHERE id IN (SELECT id FROM post WHERE parent > 0) GROUP BY ROLLUP (author) ORDER BY 1, 2;
--> [author int4 | count int8]
--> 1 | 1
--> 2 | 2
--> NULL | 1
--> NULL | 4
BEGIN;
--> BEGIN
UPDATE post SET rank = 7 WHERE id IN (SELECT id FROM post WHERE slug = 'b') RETURNING id;
--> [id int4]
--> 2
--> UPDATE 1
SELECT id FROM post WHERE id IN (SELECT id FROM post WHERE rank = 7);
--> [id int4]
--> 2
ROLLBACK;
--> ROLLBACK
CREATE TABLE seat (number int UNIQUE DEFERRABLE INITIALLY DEFERRED, guest text);
--> CREATE TABLE
BEGIN;
--> BEGIN
INSERT INTO seat VALUES (1, 'Ann'), (1, 'Bo');
--> INSERT 0 2
SELECT guest FROM seat WHERE number IN (SELECT number FROM seat WHERE guest = 'Bo') ORDER BY 1;
--> [guest text]
--> Ann
--> Bo
ROLLBACK;
--> ROLLBACK
SELECT p.id, (SELECT count(*) FROM visit WHERE post = p.id) FROM post p JOIN reader r ON r.id = p.author
  ORDER BY lower(name) DESC, p.id LIMIT 2 OFFSET 1;
--> [id int4 | count int8]
--> 4 | 0
--> 1 | 2
SELECT name, (SELECT max(reader) FROM visit WHERE post = p.id) AS last FROM post p LEFT JOIN reader r ON r.id = p.author
  ORDER BY last, p.id LIMIT 4;
--> [name text | last int4]
--> Ann | 2
--> Bo | 2
--> Ann | NULL
--> Bo | NULL
SELECT name, ARRAY(SELECT * FROM (SELECT reader FROM visit WHERE post = p.id ORDER BY 1 LIMIT 1) v) FROM post p, reader r
  WHERE r.id = p.parent ORDER BY (SELECT 1), p.id DESC LIMIT 3;
--> [name text | array int4[]]
--> Ann | {2}
--> Ann | {}
SELECT id FROM post WHERE NOT (parent IS NULL) AND NOT (slug IS NOT NULL) ORDER BY 1;
--> [id int4]
--> 3
--> 4
SELECT id FROM post WHERE tags @> ANY (ARRAY['{"x": 1}'::jsonb, '"y"', NULL]) ORDER BY 1;
--> [id int4]
--> 1
--> 2
--> 3
PREPARE tagged(text[]) AS SELECT id FROM post WHERE tags ? ANY ($1) OR $1 IS NULL ORDER BY 1;
--> PREPARE
EXECUTE tagged('{y,NULL}');
--> [id int4]
--> 2
--> 3
EXECUTE tagged('{{x},{z}}');
--> [id int4]
--> 1
--> 2
EXECUTE tagged('{}');
--> [id int4]
EXECUTE tagged(NULL);
--> [id int4]
--> 1
--> 2
--> 3
--> 4
--> 5
