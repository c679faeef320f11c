-- A volatile value is computed once, however often the statement or its translation names it. Counts of mismatches are 0.
CREATE TABLE seat (id int PRIMARY KEY, draw float8, twice float8 GENERATED ALWAYS AS (draw * 2) STORED, low int, high int);
--> CREATE TABLE
INSERT INTO seat (id) SELECT generate_series(1, 60);
--> INSERT 0 60
CREATE SEQUENCE ticket;
--> CREATE SEQUENCE
CREATE FUNCTION next_ticket() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN nullif(nextval('ticket'), 0); END $$;
--> CREATE FUNCTION
CREATE VIEW lottery AS SELECT id, random() AS r FROM seat;
--> CREATE VIEW
-- Subqueries, views and WITH.
SELECT count(*) FROM (SELECT token, token::text AS word FROM (SELECT gen_random_uuid() AS token FROM seat) a) b WHERE word <> token::text;
--> [count int8]
--> 0
SELECT count(*) FROM lottery WHERE r <> r;
--> [count int8]
--> 0
SELECT count(*) FROM (SELECT random() AS r FROM seat UNION ALL SELECT random() FROM seat) u WHERE r <> r;
--> [count int8]
--> 0
SELECT count(*) FROM (VALUES (random()), (random())) v(r) WHERE r <> r;
--> [count int8]
--> 0
SELECT count(*) FROM random() r WHERE r <> r;
--> [count int8]
--> 0
SELECT count(*) FROM seat, LATERAL (SELECT random() + id AS r) l WHERE r <> r;
--> [count int8]
--> 0
WITH d AS (SELECT random() AS r FROM seat) SELECT count(*) FROM d WHERE r <> r;
--> [count int8]
--> 0
WITH d AS (SELECT id, random() AS r FROM seat) SELECT count(*) FROM d a JOIN d b USING (id) WHERE a.r <> b.r;
--> [count int8]
--> 0
WITH d AS (SELECT random() AS r FROM seat WHERE id = 1) SELECT count(DISTINCT (SELECT r FROM d WHERE s.id > 0)) FROM seat s;
--> [count int8]
--> 1
WITH d AS (SELECT next_ticket() AS n FROM seat) SELECT count(*), sum(n - n) FROM d WHERE n = n;
--> [count int8 | sum numeric]
--> 60 | 0
-- Forms that repeat an operand take one value of the sequence each.
SELECT nextval('ticket') IS DISTINCT FROM 61.0::float4, currval('ticket');
--> [?column? bool | currval int8]
--> f | 61
SELECT CASE nextval('ticket') WHEN 0 THEN 'a' WHEN 1 THEN 'b' WHEN 62 THEN 'c' END, currval('ticket');
--> [case text | currval int8]
--> c | 62
SELECT nullif(nextval('ticket'), 0), greatest(nextval('ticket'), 1, NULL), coalesce(NULL, nextval('ticket'));
--> [nullif int8 | greatest int8 | coalesce int8]
--> 63 | 64 | 65
SELECT CASE next_ticket() WHEN 0 THEN 0 WHEN 66 THEN next_ticket() END, nextval('ticket') < ANY ('{1,2,69}'::bigint[]);
--> [case int8 | ?column? bool]
--> 67 | t
SELECT nextval('ticket') - nextval('ticket'), CASE WHEN currval('ticket') < 0 THEN nullif(nextval('ticket'), 0) END, currval('ticket');
--> [?column? int8 | case int8 | currval int8]
--> -1 | NULL | 70
SELECT count(*) FROM seat WHERE CASE floor(random() * 2) WHEN 0 THEN 1 WHEN 1 THEN 1 END IS NULL;
--> [count int8]
--> 0
SELECT count(CASE floor(random() * 2) WHEN 0 THEN 1 WHEN 1 THEN 1 END), count(*) FILTER (WHERE nullif(floor(random() * 2), 1) = 1) FROM seat;
--> [count int8 | count int8]
--> 60 | 0
SELECT count(DISTINCT greatest(random(), 0)), count(DISTINCT random() > ALL (SELECT 0.5::float8)) FROM seat;
--> [count int8 | count int8]
--> 60 | 2
-- Keys of groups.
SELECT count(*), count(DISTINCT side), sum(n) FROM (SELECT floor(random() * 2) AS side, count(*) AS n FROM seat GROUP BY 1) g;
--> [count int8 | count int8 | sum numeric]
--> 2 | 2 | 60
SELECT floor(random() * 2), count(*) > 0 FROM seat GROUP BY 1 ORDER BY 1;
--> [floor float8 | ?column? bool]
--> 0 | t
--> 1 | t
SELECT DISTINCT ON (1) floor(random() * 2) FROM seat ORDER BY 1;
--> [floor float8]
--> 0
--> 1
SELECT DISTINCT floor(random() * 2) FROM seat ORDER BY 1;
--> [floor float8]
--> 0
--> 1
-- Arguments of set functions.
SELECT count(*), currval('ticket') FROM generate_series(1, nextval('ticket'));
--> [count int8 | currval int8]
--> 71 | 71
SELECT count(*) FROM seat, generate_series(1, nextval('ticket') - 71 + id * 0) WHERE id = 1;
--> [count int8]
--> 1
SELECT * FROM jsonb_array_elements(jsonb_build_array(nextval('ticket'), 0)) ORDER BY 1;
--> [value jsonb]
--> 0
--> 73
SELECT count(DISTINCT n) FROM (SELECT unnest(ARRAY[random()]) AS n FROM seat) u;
--> [count int8]
--> 60
SELECT count(*) FROM (SELECT generate_series(1, nextval('ticket') - 73) FROM seat WHERE id < 4) g;
--> [count int8]
--> 6
SELECT count(*) FROM generate_series(1::numeric, 'Infinity');
--> ERROR 22023: stop value cannot be infinity
SELECT count(*) FROM generate_series('NaN'::numeric, 2);
--> ERROR 22023: start value cannot be NaN
SELECT count(*) FROM generate_series(1::numeric, 2, '-Infinity');
--> ERROR 22023: step size cannot be infinity
SELECT count(*) FROM generate_series(NULL::numeric, 'NaN');
--> [count int8]
--> 0
-- Writes.
UPDATE seat SET draw = random();
--> UPDATE 60
SELECT count(*), count(DISTINCT draw) FROM seat WHERE twice = draw * 2;
--> [count int8 | count int8]
--> 60 | 60
INSERT INTO seat (id) VALUES (1), (2) ON CONFLICT (id) DO UPDATE SET draw = random();
--> INSERT 0 2
SELECT count(*) FROM seat WHERE twice <> draw * 2;
--> [count int8]
--> 0
UPDATE seat SET (low, high) = (SELECT o.id, o.id + 1 FROM seat o WHERE o.id <> seat.id ORDER BY random() LIMIT 1);
--> UPDATE 60
SELECT count(*) FROM seat WHERE high = low + 1;
--> [count int8]
--> 60
UPDATE seat SET low = n, high = n FROM (SELECT id, nextval('ticket') AS n FROM seat) f WHERE f.id = seat.id;
--> UPDATE 60
SELECT count(DISTINCT low) FROM seat WHERE high = low;
--> [count int8]
--> 60
MERGE INTO seat USING generate_series(1, 60) n ON id = n WHEN MATCHED AND random() < 0.5 THEN UPDATE SET low = 1, high = 1 WHEN MATCHED THEN UPDATE SET low = 2, high = 2;
--> MERGE 60
SELECT count(*) FROM seat WHERE high = low AND low < 3;
--> [count int8]
--> 60
-- BETWEEN is two comparisons, each with its own call.
SELECT nextval('ticket') BETWEEN 0 AND 1000, currval('ticket');
--> [?column? bool | currval int8]
--> t | 138
DROP VIEW lottery;
--> DROP VIEW
DROP FUNCTION next_ticket;
--> DROP FUNCTION
DROP SEQUENCE ticket;
--> DROP SEQUENCE
CREATE SEQUENCE page;
--> CREATE SEQUENCE
SELECT n FROM generate_series(1, 9) n ORDER BY n LIMIT nextval('page');
--> [n int4]
--> 1
SELECT currval('page');
--> [currval int8]
--> 1
DROP SEQUENCE page;
--> DROP SEQUENCE
