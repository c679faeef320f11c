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
-- A view calls functions as its definer.
CREATE FUNCTION doubled(n int) RETURNS int DETERMINISTIC RETURN 2 * n;
--> OK
CREATE FUNCTION invoked() RETURNS varchar(50) READS SQL DATA SQL SECURITY INVOKER
  RETURN concat(current_user(), (SELECT count(*) FROM pay));
--> OK
INSERT INTO pay VALUES (1), (2);
--> OK, 2 affected
GRANT EXECUTE ON FUNCTION doubled TO maker;
--> OK
GRANT EXECUTE ON FUNCTION invoked TO maker;
--> OK
GRANT UPDATE ON pay TO maker;
--> OK
CREATE DEFINER = maker VIEW called AS SELECT id, doubled(id) AS twice, invoked() AS who FROM pay;
--> OK
CREATE DEFINER = maker VIEW large AS SELECT id FROM pay WHERE doubled(id) > 2;
--> OK
CREATE DEFINER = maker SQL SECURITY INVOKER VIEW open_call AS SELECT doubled(1) AS twice;
--> OK
GRANT SELECT ON called TO viewer;
--> OK
GRANT SELECT, UPDATE ON large TO viewer;
--> OK
GRANT SELECT ON open_call TO viewer;
--> OK
-- session: viewer
SELECT *, current_user() AS me FROM called;
--> [id int | twice int | who text | me text]
--> 1 | 2 | maker@%2 | viewer@%
--> 2 | 4 | maker@%2 | viewer@%
SELECT doubled(1);
--> ERROR 1370 42000: execute command denied to user 'viewer'@'%' for routine 'compat.doubled'
SELECT doubled(twice) FROM called;
--> ERROR 1370 42000: execute command denied to user 'viewer'@'%' for routine 'compat.doubled'
SELECT twice FROM open_call;
--> ERROR 1356 HY000: View 'compat.open_call' references invalid table(s) or column(s) or function(s) or definer/invoker of view lack rights t
-- differs: the error names the function, and not the view
--< ERROR 1370 42000: permission denied for function doubled
UPDATE large SET id = 3;
--> OK, 1 affected
UPDATE large SET id = doubled(id);
--> ERROR 1370 42000: execute command denied to user 'viewer'@'%' for routine 'compat.doubled'
-- session: main
REVOKE EXECUTE ON FUNCTION doubled FROM maker;
--> OK
GRANT EXECUTE ON FUNCTION doubled TO viewer;
--> OK
-- session: viewer
SELECT twice FROM open_call;
--> [twice int]
--> 2
SELECT twice FROM called;
--> ERROR 1356 HY000: View 'compat.called' references invalid table(s) or column(s) or function(s) or definer/invoker of view lack rights to u
-- differs: the error names the function, and not the view
--< ERROR 1370 42000: permission denied for function doubled
-- session: main
DROP VIEW called, large, open_call;
--> OK
DROP USER maker, viewer;
--> OK
