-- ANALYZE of a table that is smaller than its sample counts exactly.
CREATE TABLE visit (id int PRIMARY KEY, page int, note text);
--> CREATE TABLE
CREATE INDEX ON visit (page);
--> CREATE INDEX
INSERT INTO visit SELECT g, g % 7, CASE WHEN g % 4 > 0 THEN 'note' || g % 3 END FROM generate_series(1, 400) g;
--> INSERT 0 400
CREATE VIEW recent AS SELECT * FROM visit;
--> CREATE VIEW
SELECT reltuples FROM pg_class WHERE relname = 'visit';
--> [reltuples float4]
--> -1
ANALYZE visit;
--> ANALYZE
SELECT reltuples FROM pg_class WHERE relname = 'visit';
--> [reltuples float4]
--> 400
SELECT attname, null_frac, avg_width, n_distinct FROM pg_stats WHERE tablename = 'visit';
--> [attname name | null_frac float4 | avg_width int4 | n_distinct float4]
--> id | 0 | 4 | -1
--> note | 0.25 | 6 | 3
--> page | 0 | 4 | 7
SELECT count(*) FROM visit WHERE page = 3;
--> [count int8]
--> 57
DELETE FROM visit WHERE id > 100;
--> DELETE 300
BEGIN;
--> BEGIN
ANALYZE visit, recent;
--> ANALYZE
COMMIT;
--> COMMIT
SELECT reltuples FROM pg_class WHERE relname = 'visit';
--> [reltuples float4]
--> 100
DELETE FROM visit WHERE id > 50;
--> DELETE 50
VACUUM (ANALYZE) visit;
--> VACUUM
SELECT reltuples FROM pg_class WHERE relname = 'visit';
--> [reltuples float4]
--> 50
ALTER TABLE visit ADD COLUMN seen date;
--> ALTER TABLE
ANALYZE;
--> ANALYZE
SELECT attname, null_frac FROM pg_stats WHERE tablename = 'visit';
--> [attname name | null_frac float4]
--> id | 0
--> note | 0.24
--> page | 0
--> seen | 1
ANALYZE missing;
--> ERROR 42P01: relation "missing" does not exist
-- A table that the transaction has created.
BEGIN;
--> BEGIN
CREATE TABLE fresh (id int PRIMARY KEY);
--> CREATE TABLE
ANALYZE fresh;
--> ANALYZE
COMMIT;
--> COMMIT
CREATE ROLE guest LOGIN PASSWORD 'abc';
--> CREATE ROLE
-- session: guest as guest
ANALYZE visit;
--> ANALYZE
SELECT count(*) FROM pg_stats WHERE tablename = 'visit';
--> [count int8]
--> 0
-- session: main
DROP TABLE visit CASCADE;
--> DROP TABLE
DROP ROLE guest;
--> DROP ROLE
