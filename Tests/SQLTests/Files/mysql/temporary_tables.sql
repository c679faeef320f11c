-- A rollback undoes the rows of a temporary table, but not its CREATE or DROP.
BEGIN;
CREATE TEMPORARY TABLE kept (id int PRIMARY KEY, v int DEFAULT 7, UNIQUE (v));
INSERT INTO kept VALUES (1, 1);
SAVEPOINT a;
CREATE TEMPORARY TABLE copied LIKE kept;
ROLLBACK TO a;
SELECT * FROM kept;
SELECT * FROM copied;
ROLLBACK;
SELECT * FROM copied;
INSERT INTO kept (id) VALUES (1);
INSERT INTO kept (id) VALUES (2);
SELECT * FROM kept;

BEGIN;
DROP TEMPORARY TABLE kept, copied;
CREATE TEMPORARY TABLE kept (other int);
ROLLBACK;
SELECT * FROM kept;
SELECT * FROM copied;

-- A later rollback does not bring back a dropped table.
BEGIN;
CREATE TEMPORARY TABLE gone (id int);
COMMIT;
DROP TABLE gone;
BEGIN;
ROLLBACK;
SELECT * FROM gone;
