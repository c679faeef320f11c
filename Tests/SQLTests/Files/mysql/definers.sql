-- A view reads with its definer's privileges, and routines have a privilege of their own.
CREATE TABLE pay (id int PRIMARY KEY);
--> OK
CREATE USER maker IDENTIFIED BY 'abc';
--> OK
CREATE USER viewer IDENTIFIED BY 'abc';
--> OK
GRANT SELECT ON pay TO maker;
--> OK
CREATE DEFINER = maker VIEW paid AS SELECT id FROM pay;
--> OK
GRANT SELECT ON paid TO viewer;
--> OK
ALTER VIEW paid AS SELECT count(*) AS n FROM pay;
--> OK
SELECT definer = 'maker@%' AS kept FROM information_schema.views WHERE table_schema = database();
--> [kept int]
--> 1
GRANT CREATE ROUTINE ON compat.* TO viewer;
--> OK
-- session: viewer as viewer
SELECT n FROM paid;
--> [n int]
--> 0
CREATE PROCEDURE own() SET @a = 1;
--> OK
CREATE TABLE own (id int);
--> ERROR 1142 42000: CREATE command denied to user 'viewer'@'localhost' for table `compat`.`own`
-- session: main
DROP PROCEDURE own;
--> OK
DROP VIEW paid;
--> OK
DROP USER maker, viewer;
--> OK
