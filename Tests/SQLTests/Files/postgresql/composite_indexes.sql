-- An index on a composite column compares its fields by value.
CREATE TYPE measure AS (amount numeric, unit text);
--> CREATE TYPE
CREATE TABLE dose (id int PRIMARY KEY, size measure);
--> CREATE TABLE
INSERT INTO dose VALUES (1, '(10,ml)'), (2, '(9.0,ml)'), (3, NULL);
--> INSERT 0 3
CREATE INDEX ON dose (size);
--> CREATE INDEX
SELECT id FROM dose WHERE size = '(9.00,ml)'::measure;
--> [id int4]
--> 2
SELECT id FROM dose WHERE size > '(9,ml)'::measure;
--> [id int4]
--> 1
SELECT id FROM dose ORDER BY size;
--> [id int4]
--> 2
--> 1
--> 3
CREATE UNIQUE INDEX ON dose (id, size);
--> CREATE INDEX
DROP TABLE dose;
--> DROP TABLE
DROP TYPE measure;
--> DROP TYPE
