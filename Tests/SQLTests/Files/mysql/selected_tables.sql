-- A rollback keeps the rows of CREATE … SELECT, and undoes later changes.
CREATE TABLE origin (id int PRIMARY KEY, size enum('s', 'l'), price decimal(5, 2), seen timestamp NULL);
--> OK
INSERT INTO origin VALUES (1, 'l', 1.5, '2020-01-02 03:04:05'), (2, 's', NULL, NULL);
--> OK, 2 affected
BEGIN;
--> OK
INSERT INTO origin (id) VALUES (3);
--> OK, 1 affected
CREATE TEMPORARY TABLE whole SELECT * FROM origin;
--> OK, 3 affected
UPDATE whole SET price = 0;
--> OK, 3 affected
ROLLBACK;
--> OK
SELECT * FROM whole;
--> [id int | size text | price decimal | seen datetime]
--> 1 | l | 1.50 | 2020-01-02 03:04:05
--> 2 | s | NULL | NULL
--> 3 | NULL | NULL | NULL
SELECT count(*) FROM origin;
--> [count(*) int]
--> 2
BEGIN;
--> OK
SAVEPOINT early;
--> OK
CREATE TEMPORARY TABLE numbered (n int AUTO_INCREMENT PRIMARY KEY) SELECT id FROM origin ORDER BY id;
--> OK, 2 affected, id 1
DELETE FROM numbered WHERE id = 1;
--> OK, 1 affected
ROLLBACK TO early;
--> OK
SELECT n, id FROM numbered;
--> [n int | id int]
--> 1 | 1
--> 2 | 2
ROLLBACK;
--> OK
INSERT INTO numbered (id) VALUES (9);
--> OK, 1 affected, id 4
SELECT id FROM numbered ORDER BY n;
--> [id int]
--> 1
--> 2
--> 9
SET autocommit = 0;
--> OK
CREATE TEMPORARY TABLE manual SELECT id FROM origin;
--> OK, 2 affected
ROLLBACK;
--> OK
SELECT * FROM manual;
--> [id int]
--> 1
--> 2
CREATE TABLE lasting SELECT id FROM origin;
--> OK, 2 affected
ROLLBACK;
--> OK
SELECT * FROM lasting;
--> [id int]
--> 1
--> 2
SET autocommit = 1;
--> OK
