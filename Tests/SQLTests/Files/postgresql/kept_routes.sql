-- Statements that differ only in literals share a plan, which keeps its fragment for each tablet.
CREATE TABLE box (id int PRIMARY KEY, label text, n int);
--> CREATE TABLE
INSERT INTO box SELECT g, 'box ' || g, 0 FROM generate_series(1, 12) g;
--> INSERT 0 12
UPDATE box SET n = n + 1 WHERE id = 1;
--> UPDATE 1
UPDATE box SET n = n + 2 WHERE id = 2;
--> UPDATE 1
UPDATE box SET n = n + 3 WHERE id = 3;
--> UPDATE 1
UPDATE box SET n = n + 4 WHERE id = 4;
--> UPDATE 1
UPDATE box SET n = n + 5 WHERE id = 5;
--> UPDATE 1
UPDATE box SET n = n + 6 WHERE id = 2;
--> UPDATE 1
SELECT n FROM box WHERE id = 1;
--> [n int4]
--> 1
SELECT n FROM box WHERE id = 2;
--> [n int4]
--> 8
SELECT n FROM box WHERE id = 3;
--> [n int4]
--> 3
SELECT n FROM box WHERE id = 4;
--> [n int4]
--> 4
SELECT n FROM box WHERE id = 5;
--> [n int4]
--> 5
SELECT n FROM box WHERE id = 13;
--> [n int4]
-- The text of the fragment depends on the pattern.
CREATE INDEX ON box (label);
--> CREATE INDEX
SELECT id FROM box WHERE id = 1 AND label LIKE 'box%';
--> [id int4]
--> 1
SELECT id FROM box WHERE id = 1 AND label LIKE 'box 1%';
--> [id int4]
--> 1
SELECT id FROM box WHERE id = 1 AND label LIKE '%1';
--> [id int4]
--> 1
SELECT id FROM box WHERE id = 1 AND label LIKE 'crate%';
--> [id int4]
-- A new definition makes a new plan.
ALTER TABLE box DROP COLUMN n, ADD COLUMN n int DEFAULT 7;
--> ALTER TABLE
SELECT n FROM box WHERE id = 2;
--> [n int4]
--> 7
SELECT n FROM box WHERE id = 3;
--> [n int4]
--> 7
TRUNCATE box;
--> TRUNCATE TABLE
SELECT n FROM box WHERE id = 2;
--> [n int4]
