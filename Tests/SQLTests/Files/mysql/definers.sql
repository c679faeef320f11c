-- A view reads with its definer's privileges, and routines have a privilege of their own.
CREATE TABLE pay (id int PRIMARY KEY);
CREATE USER maker IDENTIFIED BY 'abc';
CREATE USER viewer IDENTIFIED BY 'abc';
GRANT SELECT ON pay TO maker;
CREATE DEFINER = maker VIEW paid AS SELECT id FROM pay;
GRANT SELECT ON paid TO viewer;
ALTER VIEW paid AS SELECT count(*) AS n FROM pay;
SELECT definer = 'maker@%' AS kept FROM information_schema.views WHERE table_schema = database();
GRANT CREATE ROUTINE ON compat.* TO viewer;
-- session: viewer as viewer
SELECT n FROM paid;
CREATE PROCEDURE own() SET @a = 1;
CREATE TABLE own (id int);
-- session: main
DROP PROCEDURE own;
DROP VIEW paid;
DROP USER maker, viewer;
