-- A rollback undoes the rows of a temporary table, but not its CREATE or DROP.
BEGIN;
--> OK
CREATE TEMPORARY TABLE kept (id int PRIMARY KEY, v int DEFAULT 7, UNIQUE (v));
--> OK
INSERT INTO kept VALUES (1, 1);
--> OK, 1 affected
SAVEPOINT a;
--> OK
CREATE TEMPORARY TABLE copied LIKE kept;
--> OK
ROLLBACK TO a;
--> OK
SELECT * FROM kept;
--> [id int | v int]
--> 1 | 1
SELECT * FROM copied;
--> [id | v]
ROLLBACK;
--> OK
SELECT * FROM copied;
--> [id | v]
INSERT INTO kept (id) VALUES (1);
--> OK, 1 affected
INSERT INTO kept (id) VALUES (2);
--> ERROR 1062 23000: Duplicate entry '7' for key 'v'
SELECT * FROM kept;
--> [id int | v int]
--> 1 | 7

BEGIN;
--> OK
DROP TEMPORARY TABLE kept, copied;
--> OK
CREATE TEMPORARY TABLE kept (other int);
--> OK
ROLLBACK;
--> OK
SELECT * FROM kept;
--> [other]
SELECT * FROM copied;
--> ERROR 1146 42S02: Table 'compat.copied' doesn't exist

-- A later rollback does not bring back a dropped table.
BEGIN;
--> OK
CREATE TEMPORARY TABLE gone (id int);
--> OK
COMMIT;
--> OK
DROP TABLE gone;
--> OK
BEGIN;
--> OK
ROLLBACK;
--> OK
SELECT * FROM gone;
--> ERROR 1146 42S02: Table 'compat.gone' doesn't exist
