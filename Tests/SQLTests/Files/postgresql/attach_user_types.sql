-- A dump attaches partitions with an empty search path, also where the key has a type of a user.
CREATE SCHEMA depot;
--> CREATE SCHEMA
CREATE TYPE depot.size AS ENUM ('small', 'large');
--> CREATE TYPE
CREATE TABLE depot.box (size depot.size) PARTITION BY LIST (size);
--> CREATE TABLE
CREATE TABLE depot.box_small (size depot.size) WITH (fillfactor = 100);
--> CREATE TABLE
INSERT INTO depot.box_small VALUES ('small');
--> INSERT 0 1
ALTER TABLE depot.box ATTACH PARTITION depot.box_small FOR VALUES IN ('small');
--> ALTER TABLE
SELECT * FROM depot.box;
--> [size user-defined]
--> small
DROP SCHEMA depot CASCADE;
--> DROP SCHEMA
