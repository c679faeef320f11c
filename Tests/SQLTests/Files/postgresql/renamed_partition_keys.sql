-- The expression of a partition key follows its column's new name.
CREATE TABLE reading (n int, other int) PARTITION BY LIST ((abs(n)));
CREATE TABLE reading_one PARTITION OF reading FOR VALUES IN (1);
CREATE TABLE reading_rest PARTITION OF reading DEFAULT;
INSERT INTO reading VALUES (1, 2);
ALTER TABLE reading RENAME COLUMN n TO "it's";
ALTER TABLE reading RENAME COLUMN other TO n;
INSERT INTO reading VALUES (-1, 2), (2, 1);
SELECT * FROM reading_one;
SELECT pg_get_partkeydef('reading'::regclass);
