-- Lookups beside FULL JOIN, keys under SERIALIZABLE, and parts of queries that run once or in steps.
CREATE TABLE big (id int PRIMARY KEY, g int);
--> CREATE TABLE
CREATE TABLE few (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE member (id int PRIMARY KEY, mail text UNIQUE, visits int);
--> CREATE TABLE
CREATE TABLE seat (id int PRIMARY KEY, place int UNIQUE DEFERRABLE);
--> CREATE TABLE
CREATE SEQUENCE calls;
--> CREATE SEQUENCE
INSERT INTO big SELECT i, i % 3 FROM generate_series(1, 20) i;
--> INSERT 0 20
INSERT INTO few VALUES (1, 2), (2, 9), (3, NULL), (4, 2);
--> INSERT 0 4
INSERT INTO seat VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
SELECT a.id, b.id, g FROM few a FULL JOIN few b ON a.n = b.id LEFT JOIN big ON big.id = coalesce(a.n, b.id) + 1;
--> [id int4 | id int4 | g int4]
--> 1 | 2 | 0
--> 2 | NULL | 1
--> 3 | NULL | NULL
--> 4 | 2 | 0
--> NULL | 1 | 2
--> NULL | 3 | 1
--> NULL | 4 | 2
SELECT a.id, b.id, g FROM few a JOIN big ON big.id = a.n + 1 FULL JOIN few b ON g = b.id;
--> [id int4 | id int4 | g int4]
--> 1 | NULL | 0
--> 2 | 1 | 1
--> 4 | NULL | 0
--> NULL | 2 | NULL
--> NULL | 3 | NULL
--> NULL | 4 | NULL
WITH w AS (SELECT few.id, g FROM few JOIN big ON big.id = n + 1) SELECT * FROM few FULL JOIN w ON g = few.id;
--> [id int4 | n int4 | id int4 | g int4]
--> 1 | 2 | 2 | 1
--> 2 | 9 | NULL | NULL
--> 3 | NULL | NULL | NULL
--> 4 | 2 | NULL | NULL
--> NULL | NULL | 1 | 0
--> NULL | NULL | 4 | 0
SELECT few.id, i, g FROM few RIGHT JOIN generate_series(1, 3) i ON i = n LEFT JOIN big ON big.id = i + 1;
--> [id int4 | i int4 | g int4]
--> 1 | 2 | 0
--> 4 | 2 | 0
--> NULL | 1 | 2
--> NULL | 3 | 1
SELECT a.n, g, count(*) FROM few a FULL JOIN few b ON a.n = b.id LEFT JOIN big ON big.id = b.id + 1 GROUP BY ROLLUP (a.n, g);
--> [n int4 | g int4 | count int8]
--> 2 | 0 | 2
--> 2 | NULL | 2
--> 9 | NULL | 1
--> 9 | NULL | 1
--> NULL | 1 | 1
--> NULL | 2 | 2
--> NULL | NULL | 1
--> NULL | NULL | 4
--> NULL | NULL | 7
BEGIN ISOLATION LEVEL SERIALIZABLE;
--> BEGIN
INSERT INTO member VALUES (1, 'a', 1), (2, 'b', 1) ON CONFLICT (mail) DO NOTHING;
--> INSERT 0 2
INSERT INTO member VALUES (3, 'a', 1), (4, 'b', 1), (5, 'c', 1) ON CONFLICT (mail) DO UPDATE SET visits = 2 RETURNING *;
--> [id int4 | mail text | visits int4]
--> 1 | a | 2
--> 2 | b | 2
--> 5 | c | 1
--> INSERT 0 3
UPDATE seat SET place = place + 1;
--> UPDATE 3
INSERT INTO seat VALUES (4, 4);
--> ERROR 23505: duplicate key value violates unique constraint "seat_place_key"
ROLLBACK;
--> ROLLBACK
-- DISTINCT applies within a step: not to the first rows, and not across steps.
WITH RECURSIVE r(n) AS (VALUES (1), (1), (2) UNION ALL SELECT DISTINCT n + 1 FROM r WHERE n < 3) SELECT * FROM r;
--> [n int4]
--> 1
--> 1
--> 2
--> 2
--> 3
--> 3
WITH RECURSIVE r(id) AS (SELECT id FROM few UNION ALL SELECT DISTINCT n FROM r JOIN few USING (id)) SELECT * FROM r;
--> [id int4]
--> 1
--> 2
--> 2
--> 3
--> 4
--> 9
--> 9
--> NULL
SELECT count(DISTINCT (SELECT x + 0 * few.id FROM nextval('calls') x)) FROM few;
--> [count int8]
--> 1
SELECT count(DISTINCT x) FROM few, LATERAL (SELECT x FROM unnest(ARRAY[random()]) x WHERE few.id > x) l;
--> [count int8]
--> 1
SELECT count(DISTINCT (SELECT x FROM unnest(ARRAY[random() + 0 * few.id]) x)) FROM few;
--> [count int8]
--> 4
SELECT n, array_agg(id ORDER BY id), array_agg(id ORDER BY id DESC), rank() OVER (ORDER BY count(*)) FROM few GROUP BY n;
--> [n int4 | array_agg int4[] | array_agg int4[] | rank int8]
--> 2 | {1,4} | {4,1} | 3
--> 9 | {2} | {2} | 1
--> NULL | {3} | {3} | 1
SELECT few.id, x.g FROM (SELECT id, g FROM big UNION ALL SELECT id, -g FROM big) x JOIN few ON x.id = n + 1;
--> [id int4 | g int4]
--> 1 | 0
--> 1 | 0
--> 2 | -1
--> 2 | 1
--> 4 | 0
--> 4 | 0
SELECT few.id, g FROM few JOIN big ON big.id = n + 1 WHERE few.id > 1 + random() ORDER BY few.id + random() LIMIT 1;
--> [id int4 | g int4]
--> 2 | 1
