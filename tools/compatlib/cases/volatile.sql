-- A volatile value is computed once, however often the statement or its translation names it. Counts of mismatches are 0.
CREATE TABLE seat (id int PRIMARY KEY, draw float8, twice float8 GENERATED ALWAYS AS (draw * 2) STORED, low int, high int);
INSERT INTO seat (id) SELECT generate_series(1, 60);
CREATE SEQUENCE ticket;
CREATE FUNCTION next_ticket() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN nullif(nextval('ticket'), 0); END $$;
CREATE VIEW lottery AS SELECT id, random() AS r FROM seat;
-- Subqueries, views and WITH.
SELECT count(*) FROM (SELECT token, token::text AS word FROM (SELECT gen_random_uuid() AS token FROM seat) a) b WHERE word <> token::text;
SELECT count(*) FROM lottery WHERE r <> r;
SELECT count(*) FROM (SELECT random() AS r FROM seat UNION ALL SELECT random() FROM seat) u WHERE r <> r;
SELECT count(*) FROM (VALUES (random()), (random())) v(r) WHERE r <> r;
SELECT count(*) FROM random() r WHERE r <> r;
SELECT count(*) FROM seat, LATERAL (SELECT random() + id AS r) l WHERE r <> r;
WITH d AS (SELECT random() AS r FROM seat) SELECT count(*) FROM d WHERE r <> r;
WITH d AS (SELECT id, random() AS r FROM seat) SELECT count(*) FROM d a JOIN d b USING (id) WHERE a.r <> b.r;
WITH d AS (SELECT random() AS r FROM seat WHERE id = 1) SELECT count(DISTINCT (SELECT r FROM d WHERE s.id > 0)) FROM seat s;
WITH d AS (SELECT next_ticket() AS n FROM seat) SELECT count(*), sum(n - n) FROM d WHERE n = n;
-- Forms that repeat an operand take one value of the sequence each.
SELECT nextval('ticket') IS DISTINCT FROM 61.0::float4, currval('ticket');
SELECT CASE nextval('ticket') WHEN 0 THEN 'a' WHEN 1 THEN 'b' WHEN 62 THEN 'c' END, currval('ticket');
SELECT nullif(nextval('ticket'), 0), greatest(nextval('ticket'), 1, NULL), coalesce(NULL, nextval('ticket'));
SELECT CASE next_ticket() WHEN 0 THEN 0 WHEN 66 THEN next_ticket() END, nextval('ticket') < ANY ('{1,2,69}'::bigint[]);
SELECT nextval('ticket') - nextval('ticket'), CASE WHEN currval('ticket') < 0 THEN nullif(nextval('ticket'), 0) END, currval('ticket');
SELECT count(*) FROM seat WHERE CASE floor(random() * 2) WHEN 0 THEN 1 WHEN 1 THEN 1 END IS NULL;
SELECT count(CASE floor(random() * 2) WHEN 0 THEN 1 WHEN 1 THEN 1 END), count(*) FILTER (WHERE nullif(floor(random() * 2), 1) = 1) FROM seat;
SELECT count(DISTINCT greatest(random(), 0)), count(DISTINCT random() > ALL (SELECT 0.5::float8)) FROM seat;
-- Keys of groups.
SELECT count(*), count(DISTINCT side), sum(n) FROM (SELECT floor(random() * 2) AS side, count(*) AS n FROM seat GROUP BY 1) g;
SELECT floor(random() * 2), count(*) > 0 FROM seat GROUP BY 1 ORDER BY 1;
SELECT DISTINCT ON (1) floor(random() * 2) FROM seat ORDER BY 1;
SELECT DISTINCT floor(random() * 2) FROM seat ORDER BY 1;
-- Arguments of set functions.
SELECT count(*), currval('ticket') FROM generate_series(1, nextval('ticket'));
SELECT count(*) FROM seat, generate_series(1, nextval('ticket') - 71 + id * 0) WHERE id = 1;
SELECT * FROM jsonb_array_elements(jsonb_build_array(nextval('ticket'), 0)) ORDER BY 1;
SELECT count(DISTINCT n) FROM (SELECT unnest(ARRAY[random()]) AS n FROM seat) u;
SELECT count(*) FROM (SELECT generate_series(1, nextval('ticket') - 73) FROM seat WHERE id < 4) g;
SELECT count(*) FROM generate_series(1::numeric, 'Infinity');
SELECT count(*) FROM generate_series('NaN'::numeric, 2);
SELECT count(*) FROM generate_series(1::numeric, 2, '-Infinity');
SELECT count(*) FROM generate_series(NULL::numeric, 'NaN');
-- Writes.
UPDATE seat SET draw = random();
SELECT count(*), count(DISTINCT draw) FROM seat WHERE twice = draw * 2;
INSERT INTO seat (id) VALUES (1), (2) ON CONFLICT (id) DO UPDATE SET draw = random();
SELECT count(*) FROM seat WHERE twice <> draw * 2;
UPDATE seat SET (low, high) = (SELECT o.id, o.id + 1 FROM seat o WHERE o.id <> seat.id ORDER BY random() LIMIT 1);
SELECT count(*) FROM seat WHERE high = low + 1;
UPDATE seat SET low = n, high = n FROM (SELECT id, nextval('ticket') AS n FROM seat) f WHERE f.id = seat.id;
SELECT count(DISTINCT low) FROM seat WHERE high = low;
MERGE INTO seat USING generate_series(1, 60) n ON id = n WHEN MATCHED AND random() < 0.5 THEN UPDATE SET low = 1, high = 1 WHEN MATCHED THEN UPDATE SET low = 2, high = 2;
SELECT count(*) FROM seat WHERE high = low AND low < 3;
-- BETWEEN is two comparisons, each with its own call.
SELECT nextval('ticket') BETWEEN 0 AND 1000, currval('ticket');
DROP VIEW lottery;
DROP FUNCTION next_ticket;
DROP SEQUENCE ticket;
CREATE SEQUENCE page;
SELECT n FROM generate_series(1, 9) n ORDER BY n LIMIT nextval('page');
SELECT currval('page');
DROP SEQUENCE page;
