-- Subqueries that use more of the outer query than its columns in a condition.
CREATE TABLE queue (id int PRIMARY KEY, slots int, opens date, closes date, tags text[]);
--> CREATE TABLE
CREATE TABLE job (id int PRIMARY KEY, queue int, cost numeric);
--> CREATE TABLE
INSERT INTO queue VALUES (1, 1, '2025-05-01', '2025-05-03', '{a,b}'), (2, 2, '2025-05-02', '2025-05-01', '{a}'), (3, NULL, NULL,
  NULL, NULL);
--> INSERT 0 3
INSERT INTO job VALUES (1, 1, 1.5), (2, 1, 2), (3, 2, 3), (4, 2, 4), (5, 2, 5), (6, 3, 6), (7, 3, NULL);
--> INSERT 0 7
-- LIMIT and OFFSET.
SELECT q.id, j.id FROM queue q, LATERAL (SELECT id FROM job WHERE queue = q.id ORDER BY id DESC LIMIT q.slots) j ORDER BY 1, 2;
--> [id int4 | id int4]
--> 1 | 2
--> 2 | 4
--> 2 | 5
--> 3 | 6
--> 3 | 7
SELECT id, (SELECT id FROM job ORDER BY cost DESC LIMIT 1 OFFSET q.slots) FROM queue q ORDER BY 1;
--> [id int4 | id int4]
--> 1 | 6
--> 2 | 5
--> 3 | 7
SELECT id, ARRAY(SELECT id FROM job UNION SELECT 0 ORDER BY 1 LIMIT q.slots OFFSET q.id) FROM queue q ORDER BY 1;
--> [id int4 | array int4[]]
--> 1 | {1}
--> 2 | {2,3}
--> 3 | {3,4,5,6,7}
SELECT ARRAY(SELECT id FROM job LIMIT -q.id) FROM queue q;
--> ERROR 2201W: LIMIT must not be negative
SELECT id FROM job LIMIT queue;
--> ERROR 42P10: argument of LIMIT must not contain variables
-- Aggregates belong to the query whose columns they name.
SELECT queue FROM job GROUP BY queue HAVING EXISTS (SELECT FROM queue q WHERE q.id = job.queue AND q.slots < count(job.id));
--> [queue int4]
--> 1
--> 2
SELECT (SELECT max(job.id) + count(*) FROM queue) FROM job;
--> [?column? int8]
--> 10
SELECT queue, (SELECT count(*) FROM (SELECT FROM queue q WHERE q.id <= min(job.cost)) s), rank() OVER (ORDER BY sum(cost)) FROM
  job GROUP BY queue ORDER BY 1;
--> [queue int4 | count int8 | rank int8]
--> 1 | 1 | 1
--> 2 | 3 | 3
--> 3 | 3 | 2
SELECT id, (SELECT max(job.cost)) FROM job;
--> ERROR 42803: column "job.id" must appear in the GROUP BY clause or be used in an aggregate function
SELECT id FROM job WHERE EXISTS (SELECT FROM queue WHERE slots = max(job.id));
--> ERROR 42803: aggregate functions are not allowed in WHERE
SELECT id FROM job WHERE EXISTS (SELECT FROM queue WHERE max(slots) = job.id);
--> ERROR 42803: aggregate functions are not allowed in WHERE
-- Select lists.
SELECT id FROM queue q WHERE 1 < ANY (SELECT DISTINCT least(q.id, j.queue) FROM job j);
--> [id int4]
--> 2
--> 3
SELECT id, (SELECT n FROM (SELECT abs(j.id - q.id) AS n FROM job j) s ORDER BY -n LIMIT 1) FROM queue q;
--> [id int4 | n int4]
--> 1 | 6
--> 2 | 5
--> 3 | 4
-- A constant condition concerns only its own join.
SELECT count(*), count(j.id) FROM queue q JOIN job j ON j.queue = q.id AND 100 < 0.5::float8 FULL JOIN job k ON k.id = j.id;
--> [count int8 | count int8]
--> 7 | 0
-- Functions that return rows.
SELECT id, day::date, n FROM queue, generate_series(opens, closes, interval '1 day') WITH ORDINALITY d (day, n) ORDER BY 1, 2;
--> [id int4 | day date | n int8]
--> 1 | 2025-05-01 | 1
--> 1 | 2025-05-02 | 2
--> 1 | 2025-05-03 | 3
SELECT id, generate_series(cost, 3, 0.5) FROM job ORDER BY 1, 2;
--> [id int4 | generate_series numeric]
--> 1 | 1.5
--> 1 | 2.0
--> 1 | 2.5
--> 1 | 3.0
--> 2 | 2
--> 2 | 2.5
--> 2 | 3.0
--> 3 | 3
SELECT unnest(tags), count(*) FROM queue GROUP BY unnest(tags) ORDER BY unnest(tags);
--> [unnest text | count int8]
--> a | 2
--> b | 1
SELECT DISTINCT ON (unnest(tags)) unnest(tags), id FROM queue ORDER BY unnest(tags), id DESC;
--> [unnest text | id int4]
--> a | 2
--> b | 1
-- Subqueries that group and sort by values of the outer row.
CREATE TABLE town (id int PRIMARY KEY, x int, way interval);
--> CREATE TABLE
INSERT INTO town VALUES (1, 5, '1 day'), (2, 9, '2 days'), (3, 20, '1 hour');
--> INSERT 0 3
SELECT id, (SELECT b.id FROM town b WHERE b.id <> a.id ORDER BY abs(b.x - a.x) LIMIT 1) FROM town a;
--> [id int4 | id int4]
--> 1 | 2
--> 2 | 1
--> 3 | 2
SELECT id, array(SELECT count(*) FROM town b GROUP BY b.x > a.x ORDER BY 1) FROM town a;
--> [id int4 | array int8[]]
--> 1 | {1,2}
--> 2 | {1,2}
--> 3 | {3}
SELECT id, array(SELECT b.x > a.x FROM town b GROUP BY 1 ORDER BY 1) FROM town a;
--> [id int4 | array bool[]]
--> 1 | {f,t}
--> 2 | {f,t}
--> 3 | {f}
SELECT id, array(SELECT DISTINCT count(*) FROM town b GROUP BY b.id, a.x) FROM town a;
--> [id int4 | array int8[]]
--> 1 | {1}
--> 2 | {1}
--> 3 | {1}
SELECT id, array(SELECT DISTINCT ON (count(*)) count(*) FROM town b GROUP BY b.x > a.x ORDER BY 1) FROM town a;
--> [id int4 | array int8[]]
--> 1 | {1,2}
--> 2 | {1,2}
--> 3 | {3}
SELECT id, array(SELECT b.way - a.way FROM town b ORDER BY 1) FROM town a;
--> [id int4 | array interval[]]
--> 1 | {"-1 days +01:00:00",00:00:00,"1 day"}
--> 2 | {"-2 days +01:00:00","-1 days",00:00:00}
--> 3 | {00:00:00,"1 day -01:00:00","2 days -01:00:00"}
SELECT id, (SELECT string_agg(b.id::text, ',' ORDER BY abs(b.x - a.x)) FROM town b) FROM town a;
--> [id int4 | string_agg text]
--> 1 | 1,2,3
--> 2 | 2,1,3
--> 3 | 3,2,1
SELECT id, array(SELECT b.id FROM town b ORDER BY (SELECT c.id FROM town c ORDER BY abs(c.x - a.x - b.x) LIMIT 1), -b.id)
  FROM town a;
--> [id int4 | array int4[]]
--> 1 | {2,1,3}
--> 2 | {1,3,2}
--> 3 | {3,2,1}
SELECT a.id, l.id FROM town a, LATERAL (SELECT b.id FROM town b ORDER BY abs(b.x - a.x), b.id LIMIT 2) l;
--> [id int4 | id int4]
--> 1 | 1
--> 1 | 2
--> 2 | 1
--> 2 | 2
--> 3 | 2
--> 3 | 3
UPDATE town a SET x = (SELECT b.x FROM town b WHERE b.id <> a.id ORDER BY abs(b.x - a.x) LIMIT 1) RETURNING id, x;
--> [id int4 | x int4]
--> 1 | 9
--> 2 | 5
--> 3 | 9
--> UPDATE 3
