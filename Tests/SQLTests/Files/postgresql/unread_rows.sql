-- Shards compute parts of aggregates before a join, a condition or CASE has dropped the rows for which they fail.
CREATE TABLE field (id int PRIMARY KEY, kind text);
CREATE TABLE answer (id int PRIMARY KEY, field_id int, val text, share int);
INSERT INTO field VALUES (1, 'number'), (2, 'text'), (3, 'number');
INSERT INTO answer SELECT g, g % 4, CASE WHEN g % 2 = 1 THEN g::text ELSE 'n/a' END, g % 2 FROM generate_series(1, 4000) g;
ANALYZE field, answer;
CREATE FUNCTION is_number(int) RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 % 2 = 1; END';
SELECT id, CASE WHEN kind = 'number' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id) END FROM field f;
SELECT id, CASE WHEN kind = 'date' THEN (SELECT sum(val::int) FROM answer) ELSE 0 END FROM field;
SELECT id, coalesce(id, (SELECT max(val::int) FROM answer)) FROM field;
SELECT id, (SELECT sum(8 / share) FROM answer WHERE field_id = f.id) FROM field f WHERE kind || '' = 'number';
SELECT sum(8 / share) FROM answer a JOIN field f ON a.field_id * 2 = f.id * 2 WHERE kind = 'number';
SELECT f.id, sum(val::int) FROM answer a JOIN field f ON a.field_id = f.id AND (kind = 'number' OR a.field_id > f.id) GROUP BY f.id;
SELECT field_id, sum(val::int) FROM answer WHERE is_number(field_id) GROUP BY field_id;
SELECT val::int % 3, count(*) FROM answer WHERE is_number(field_id) GROUP BY 1;
-- A row that is read still fails.
SELECT id, CASE WHEN kind = 'text' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id) END FROM field f;
SELECT id, CASE WHEN kind = 'text' THEN (SELECT sum(8 / share) FROM answer) END FROM field;
-- The transaction outlives the shard's error, with its changes.
BEGIN;
INSERT INTO answer VALUES (4001, 1, '1000000', 1), (4002, 2, 'none', 0), (4003, 3, '1', 1);
SELECT id, CASE WHEN kind = 'number' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id) END FROM field f;
UPDATE field f SET kind = CASE WHEN kind = 'number' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id)::text ELSE kind END;
COMMIT;
SELECT id, kind, (SELECT count(*) FROM answer) FROM field;
