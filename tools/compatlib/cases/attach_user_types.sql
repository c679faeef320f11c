-- A dump attaches partitions with an empty search path, also where the key has a type of a user.
CREATE SCHEMA depot;
CREATE TYPE depot.size AS ENUM ('small', 'large');
CREATE TABLE depot.box (size depot.size) PARTITION BY LIST (size);
CREATE TABLE depot.box_small (size depot.size) WITH (fillfactor = 100);
INSERT INTO depot.box_small VALUES ('small');
ALTER TABLE depot.box ATTACH PARTITION depot.box_small FOR VALUES IN ('small');
SELECT * FROM depot.box;
DROP SCHEMA depot CASCADE;
