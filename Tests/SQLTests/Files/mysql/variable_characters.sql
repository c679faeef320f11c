-- A program's variables, parameters and results accept only the characters of their character sets.
CREATE FUNCTION narrow(t text) RETURNS text BEGIN DECLARE v varchar(9) CHARACTER SET utf8mb3; SET v = t; RETURN v; END;
--> OK
SELECT narrow('ä€') AS t;
--> [t text]
--> ä€
SELECT narrow('a😀') AS t;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column ``.``.`v` at row 0
CREATE FUNCTION takes(t varchar(9) CHARACTER SET utf8mb3) RETURNS text RETURN t;
--> OK
SELECT takes('a😀') AS t;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column ``.``.`t` at row 1
CREATE FUNCTION gives(t text) RETURNS nvarchar(9) RETURN t;
--> OK
SELECT gives('a😀') AS t;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column ``.``.`t` at row 0
CREATE FUNCTION plain(t varchar(9) CHARACTER SET ascii) RETURNS text RETURN t;
--> OK
SELECT plain('ä') AS t;
--> ERROR 1366 22007: Incorrect string value: '\xC3\xA4' for column ``.``.`t` at row 1
CREATE FUNCTION field_of(t text) RETURNS text BEGIN DECLARE r ROW (v text CHARACTER SET utf8mb3); SET r.v = t; RETURN r.v; END;
--> OK
SELECT field_of('a😀') AS t;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column ``.``.`v` at row 0
CREATE FUNCTION wide(t text) RETURNS text BEGIN DECLARE v varchar(9) DEFAULT t; RETURN v; END;
--> OK
SELECT wide('a😀') AS t;
--> [t text]
--> a😀
BEGIN NOT ATOMIC DECLARE v varchar(9) CHARACTER SET utf8mb3; SELECT 'a😀' INTO v; END;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column ``.``.`v` at row 1
CREATE DATABASE legacy CHARACTER SET utf8mb3;
--> OK, 1 affected
CREATE FUNCTION legacy.echo(t varchar(9)) RETURNS varchar(9) CHARACTER SET utf8mb4 RETURN t;
--> OK
SELECT legacy.echo('a😀') AS t;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column ``.``.`t` at row 1
DROP DATABASE legacy;
--> OK
-- Outside of strict mode, a question mark takes the character's place.
SET sql_mode = '';
--> OK
CREATE FUNCTION lax(t text) RETURNS text BEGIN DECLARE v varchar(9) CHARACTER SET utf8mb3 DEFAULT t; RETURN v; END;
--> OK
SELECT lax('a😀') AS t;
--> [t text]
--> a?
