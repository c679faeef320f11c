-- The arguments of a CALL are one statement.
CREATE TABLE tally (id int PRIMARY KEY, n int);
--> OK
INSERT INTO tally VALUES (1, 0);
--> OK, 1 affected
CREATE FUNCTION bump() RETURNS int BEGIN UPDATE tally SET n = n + 1; RETURN 1; END;
--> OK
CREATE PROCEDURE take(a tinyint, b tinyint) SET @sum = a + b;
--> OK
CALL take(bump() + 1000, 1);
--> ERROR 1264 22003: Out of range value for column 'a' at row 0
CALL take(bump(), (SELECT 1 UNION SELECT 2));
--> ERROR 1242 21000: Subquery returns more than 1 row
SELECT n FROM tally;
--> [n int]
--> 0
BEGIN;
--> OK
UPDATE tally SET n = 10;
--> OK, 1 affected
CALL take(bump(), 1000);
--> ERROR 1264 22003: Out of range value for column 'b' at row 0
COMMIT;
--> OK
SELECT n FROM tally;
--> [n int]
--> 10
-- SQL_CALC_FOUND_ROWS does not repeat the writes of a function.
CREATE TABLE pair (id int PRIMARY KEY);
--> OK
INSERT INTO pair VALUES (1), (2);
--> OK, 2 affected
CREATE FUNCTION peek() RETURNS int BEGIN DECLARE v int; SELECT id INTO v FROM tally; RETURN v; END;
--> OK
SELECT SQL_CALC_FOUND_ROWS peek() FROM pair LIMIT 1;
--> [peek() int]
--> 1
SELECT FOUND_ROWS();
--> [FOUND_ROWS() int]
--> 2
BEGIN;
--> OK
SELECT SQL_CALC_FOUND_ROWS bump() FROM pair LIMIT 1;
--> [bump() int]
--> 1
-- differs: a second query counts the rows, so it is refused
--< ERROR 1235 42000: SQL_CALC_FOUND_ROWS with a function that writes is not supported
ROLLBACK;
--> OK
