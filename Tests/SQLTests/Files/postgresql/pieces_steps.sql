-- Lookups beside FULL JOIN, keys under SERIALIZABLE, and parts of queries that run once or in steps.
CREATE TABLE big (id int PRIMARY KEY, g int);
CREATE TABLE few (id int PRIMARY KEY, n int);
CREATE TABLE member (id int PRIMARY KEY, mail text UNIQUE, visits int);
CREATE TABLE seat (id int PRIMARY KEY, place int UNIQUE DEFERRABLE);
CREATE SEQUENCE calls;
INSERT INTO big SELECT i, i % 3 FROM generate_series(1, 20) i;
INSERT INTO few VALUES (1, 2), (2, 9), (3, NULL), (4, 2);
INSERT INTO seat VALUES (1, 1), (2, 2), (3, 3);
SELECT a.id, b.id, g FROM few a FULL JOIN few b ON a.n = b.id LEFT JOIN big ON big.id = coalesce(a.n, b.id) + 1;
SELECT a.id, b.id, g FROM few a JOIN big ON big.id = a.n + 1 FULL JOIN few b ON g = b.id;
WITH w AS (SELECT few.id, g FROM few JOIN big ON big.id = n + 1) SELECT * FROM few FULL JOIN w ON g = few.id;
SELECT a.n, g, count(*) FROM few a FULL JOIN few b ON a.n = b.id LEFT JOIN big ON big.id = b.id + 1 GROUP BY ROLLUP (a.n, g);
BEGIN ISOLATION LEVEL SERIALIZABLE;
INSERT INTO member VALUES (1, 'a', 1), (2, 'b', 1) ON CONFLICT (mail) DO NOTHING;
INSERT INTO member VALUES (3, 'a', 1), (4, 'b', 1), (5, 'c', 1) ON CONFLICT (mail) DO UPDATE SET visits = 2 RETURNING *;
UPDATE seat SET place = place + 1;
INSERT INTO seat VALUES (4, 4);
ROLLBACK;
-- DISTINCT applies within a step: not to the first rows, and not across steps.
WITH RECURSIVE r(n) AS (VALUES (1), (1), (2) UNION ALL SELECT DISTINCT n + 1 FROM r WHERE n < 3) SELECT * FROM r;
WITH RECURSIVE r(id) AS (SELECT id FROM few UNION ALL SELECT DISTINCT n FROM r JOIN few USING (id)) SELECT * FROM r;
SELECT count(DISTINCT (SELECT x + 0 * few.id FROM nextval('calls') x)) FROM few;
SELECT count(DISTINCT x) FROM few, LATERAL (SELECT x FROM unnest(ARRAY[random()]) x WHERE few.id > x) l;
SELECT count(DISTINCT (SELECT x FROM unnest(ARRAY[random() + 0 * few.id]) x)) FROM few;
SELECT n, array_agg(id ORDER BY id), array_agg(id ORDER BY id DESC), rank() OVER (ORDER BY count(*)) FROM few GROUP BY n;
