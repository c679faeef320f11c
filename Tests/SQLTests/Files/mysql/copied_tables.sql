-- CREATE TABLE … SELECT keeps defaults and NOT NULL.
CREATE TABLE part (id int AUTO_INCREMENT PRIMARY KEY, stock int NOT NULL DEFAULT 4 COMMENT 'pieces', name varchar(9) DEFAULT 'it''s');
--> OK
INSERT INTO part VALUES (1, 10, 'awl'), (2, 20, 'bolt');
--> OK, 2 affected, id 2
CREATE TABLE whole SELECT * FROM part;
--> OK, 2 affected
SHOW CREATE TABLE whole;
--> [Table text | Create Table text]
--> whole | "CREATE TABLE `whole` (\n  `id` int(11) NOT NULL DEFAULT 0,\n  `stock` int(11) NOT NULL DEFAULT 4 COMMENT 'pieces',\n  `name` varchar(9) DEFAULT 'it''s'\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
INSERT INTO whole () VALUES ();
--> OK, 1 affected
SELECT * FROM whole;
--> [id int | stock int | name text]
--> 0 | 4 | it's
--> 1 | 10 | awl
--> 2 | 20 | bolt
-- These queries can put NULL into such a column.
CREATE TABLE joined SELECT b.stock FROM part a LEFT JOIN part b ON b.id = a.id + 1;
--> OK, 2 affected
CREATE TABLE counted SELECT stock, count(*) AS n FROM part WHERE id > 5;
--> OK, 1 affected
-- A merged subquery passes on no defaults.
CREATE TABLE merged SELECT name FROM (SELECT * FROM part) p;
--> OK, 2 affected
SHOW CREATE TABLE merged;
--> [Table text | Create Table text]
--> merged | "CREATE TABLE `merged` (\n  `name` varchar(9) DEFAULT NULL\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
-- A declared column takes its place in the query.
-- unpartitioned: the clause would have to stand before the query
CREATE TABLE mixed (id int PRIMARY KEY, note int) REPLACE SELECT name, 1 AS id FROM part ORDER BY name;
--> OK, 3 affected
SELECT * FROM mixed;
--> [note | name text | id int]
--> NULL | bolt | 1
-- unpartitioned: the clause would have to stand before the query
CREATE TEMPORARY TABLE skipped (id int PRIMARY KEY) IGNORE SELECT name, 1 AS id FROM part ORDER BY name;
--> OK, 1 affected
SELECT * FROM skipped;
--> [name text | id int]
--> awl | 1
-- A temporary table is filled from the table that it hides.
CREATE TEMPORARY TABLE part SELECT * FROM part WHERE id = 2;
--> OK, 1 affected
SELECT * FROM part;
--> [id int | stock int | name text]
--> 2 | 20 | bolt
DROP TEMPORARY TABLE part;
--> OK
-- A missing table does not keep the others.
DROP TABLE joined, missing, counted;
--> ERROR 1051 42S02: Unknown table 'compat.missing'
SELECT * FROM counted;
--> ERROR 1146 42S02: Table 'compat.counted' doesn't exist
-- Views follow a new type, and keep their check.
CREATE VIEW plenty AS SELECT id, stock FROM part WHERE stock > 15 WITH CHECK OPTION;
--> OK
CREATE VIEW doubled AS SELECT stock * 2 AS stock FROM plenty;
--> OK
ALTER TABLE part MODIFY stock decimal(5,1) NOT NULL;
--> OK
SELECT * FROM doubled;
--> [stock decimal]
--> 40.0
UPDATE plenty SET stock = 3;
--> ERROR 1369 44000: CHECK OPTION failed `compat`.`plenty`
INSERT INTO plenty VALUES (3, 3);
--> ERROR 1369 44000: CHECK OPTION failed `compat`.`plenty`
SELECT check_option FROM information_schema.views WHERE table_schema = database() AND table_name = 'plenty';
--> [check_option text]
--> CASCADED
-- Tables of the same name in two databases.
CREATE DATABASE copied_archive;
--> OK, 1 affected
CREATE TABLE copied_archive.part (id int PRIMARY KEY, stock int);
--> OK
INSERT INTO copied_archive.part VALUES (1, 1), (2, 2), (3, 3);
--> OK, 3 affected
DELETE copied_archive.part FROM part JOIN copied_archive.part USING (id) WHERE id = 1;
--> OK, 1 affected
UPDATE part JOIN copied_archive.part USING (id) SET copied_archive.part.stock = 9;
--> OK, 1 affected
SELECT * FROM part;
--> [id int | stock decimal | name text]
--> 1 | 10.0 | awl
--> 2 | 20.0 | bolt
DELETE part FROM copied_archive.part JOIN part USING (id);
--> OK, 1 affected
DELETE copied_archive.part FROM part;
--> ERROR 1109 42S02: Unknown table 'part' in MULTI DELETE
SELECT * FROM part;
--> [id int | stock decimal | name text]
--> 1 | 10.0 | awl
SELECT * FROM copied_archive.part;
--> [id int | stock int]
--> 2 | 9
--> 3 | 3
-- A temporary table hides only the table of its own database, also under its full name.
CREATE TEMPORARY TABLE copied_archive.part SELECT id FROM copied_archive.part WHERE id = 3;
--> OK, 1 affected
INSERT INTO copied_archive.part VALUES (7);
--> OK, 1 affected
SELECT * FROM copied_archive.part;
--> [id int]
--> 3
--> 7
SELECT * FROM part;
--> [id int | stock decimal | name text]
--> 1 | 10.0 | awl
TRUNCATE copied_archive.part;
--> OK
DROP TABLE copied_archive.part;
--> OK
SELECT * FROM copied_archive.part;
--> [id int | stock int]
--> 2 | 9
--> 3 | 3
DROP DATABASE copied_archive;
--> OK, 1 affected
