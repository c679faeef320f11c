-- An index on a composite column compares its fields by value.
CREATE TYPE measure AS (amount numeric, unit text);
CREATE TABLE dose (id int PRIMARY KEY, size measure);
INSERT INTO dose VALUES (1, '(10,ml)'), (2, '(9.0,ml)'), (3, NULL);
CREATE INDEX ON dose (size);
SELECT id FROM dose WHERE size = '(9.00,ml)'::measure;
SELECT id FROM dose WHERE size > '(9,ml)'::measure;
SELECT id FROM dose ORDER BY size;
CREATE UNIQUE INDEX ON dose (id, size);
DROP TABLE dose;
DROP TYPE measure;
