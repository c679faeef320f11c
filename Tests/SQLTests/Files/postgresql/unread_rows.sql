-- Shards compute parts of aggregates before a join, a condition or CASE has dropped the rows for which they fail.
CREATE TABLE field (id int PRIMARY KEY, kind text);
--> CREATE TABLE
CREATE TABLE answer (id int PRIMARY KEY, field_id int, val text, share int);
--> CREATE TABLE
INSERT INTO field VALUES (1, 'number'), (2, 'text'), (3, 'number');
--> INSERT 0 3
INSERT INTO answer SELECT g, g % 4, CASE WHEN g % 2 = 1 THEN g::text ELSE 'n/a' END, g % 2 FROM generate_series(1, 4000) g;
--> INSERT 0 4000
ANALYZE field, answer;
--> ANALYZE
CREATE FUNCTION is_number(int) RETURNS boolean IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1 % 2 = 1; END';
--> CREATE FUNCTION
SELECT id, CASE WHEN kind = 'number' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id) END FROM field f;
--> [id int4 | case int8]
--> 1 | 1999000
--> 2 | NULL
--> 3 | 2001000
SELECT id, CASE WHEN kind = 'date' THEN (SELECT sum(val::int) FROM answer) ELSE 0 END FROM field;
--> [id int4 | case int8]
--> 1 | 0
--> 2 | 0
--> 3 | 0
SELECT id, coalesce(id, (SELECT max(val::int) FROM answer)) FROM field;
--> [id int4 | coalesce int4]
--> 1 | 1
--> 2 | 2
--> 3 | 3
SELECT id, (SELECT sum(8 / share) FROM answer WHERE field_id = f.id) FROM field f WHERE kind || '' = 'number';
--> [id int4 | sum int8]
--> 1 | 8000
--> 3 | 8000
SELECT sum(8 / share) FROM answer a JOIN field f ON a.field_id * 2 = f.id * 2 WHERE kind = 'number';
--> [sum int8]
--> 16000
SELECT f.id, sum(val::int) FROM answer a JOIN field f ON a.field_id = f.id AND (kind = 'number' OR a.field_id > f.id) GROUP BY f.id;
--> [id int4 | sum int8]
--> 1 | 1999000
--> 3 | 2001000
SELECT field_id, sum(val::int) FROM answer WHERE is_number(field_id) GROUP BY field_id;
--> [field_id int4 | sum int8]
--> 1 | 1999000
--> 3 | 2001000
SELECT val::int % 3, count(*) FROM answer WHERE is_number(field_id) GROUP BY 1;
--> [?column? int4 | count int8]
--> 0 | 667
--> 1 | 667
--> 2 | 666
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
--> CREATE DOMAIN
SELECT sum(share::positive) FROM answer WHERE is_number(field_id);
--> [sum int8]
--> 2000
-- A row that is read still fails.
SELECT id, CASE WHEN kind = 'text' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id) END FROM field f;
--> ERROR 22P02: invalid input syntax for type integer: "n/a"
SELECT id, CASE WHEN kind = 'text' THEN (SELECT sum(8 / share) FROM answer) END FROM field;
--> ERROR 22012: division by zero
-- The transaction outlives the shard's error, with its changes.
BEGIN;
--> BEGIN
INSERT INTO answer VALUES (4001, 1, '1000000', 1), (4002, 2, 'none', 0), (4003, 3, '1', 1);
--> INSERT 0 3
SELECT id, CASE WHEN kind = 'number' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id) END FROM field f;
--> [id int4 | case int8]
--> 1 | 2999000
--> 2 | NULL
--> 3 | 2001001
UPDATE field f SET kind = CASE WHEN kind = 'number' THEN (SELECT sum(val::int) FROM answer WHERE field_id = f.id)::text ELSE kind END;
--> UPDATE 3
COMMIT;
--> COMMIT
SELECT id, kind, (SELECT count(*) FROM answer) FROM field;
--> [id int4 | kind text | count int8]
--> 1 | 2999000 | 4003
--> 2 | text | 4003
--> 3 | 2001001 | 4003
