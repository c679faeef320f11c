-- The expression of a partition key follows its column's new name.
CREATE TABLE reading (n int, other int) PARTITION BY LIST ((abs(n)));
--> CREATE TABLE
CREATE TABLE reading_one PARTITION OF reading FOR VALUES IN (1);
--> CREATE TABLE
CREATE TABLE reading_rest PARTITION OF reading DEFAULT;
--> CREATE TABLE
INSERT INTO reading VALUES (1, 2);
--> INSERT 0 1
ALTER TABLE reading RENAME COLUMN n TO "it's";
--> ALTER TABLE
ALTER TABLE reading RENAME COLUMN other TO n;
--> ALTER TABLE
INSERT INTO reading VALUES (-1, 2), (2, 1);
--> INSERT 0 2
SELECT * FROM reading_one;
--> [it's int4 | n int4]
--> -1 | 2
--> 1 | 2
SELECT pg_get_partkeydef('reading'::regclass);
--> [pg_get_partkeydef text]
--> LIST (abs("it's"))
