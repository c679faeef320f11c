-- Declared types pass through stored functions, variables and parameters.
CREATE TABLE t (id int PRIMARY KEY, b bit(8), e enum('z', 'a', 'm'), s set('x', 'y'), u int unsigned, z int(4) zerofill, f float(6,2));
--> OK
INSERT INTO t VALUES (1, 65, 'z', 'x,y', 1, 1, 1.5), (2, 66, 'a', 'y', 2, 2, 2), (3, NULL, 'm', '', 3, 3, 3);
--> OK, 3 affected
CREATE FUNCTION as_enum(x int) RETURNS enum('z', 'a', 'm') RETURN x;
--> OK
CREATE FUNCTION as_unsigned(x int) RETURNS int unsigned RETURN x;
--> OK
CREATE FUNCTION as_filled(x int) RETURNS int(4) zerofill RETURN x;
--> OK
CREATE FUNCTION as_float(x int) RETURNS float(6,2) RETURN x;
--> OK
CREATE FUNCTION as_bit(x int) RETURNS bit(8) RETURN x;
--> OK
CREATE FUNCTION as_exact(x text) RETURNS varchar(9) COLLATE utf8mb4_bin RETURN x;
--> OK
CREATE FUNCTION number_of(x enum('5', '7')) RETURNS int RETURN x;
--> OK
SELECT id, as_enum(id) = 2 AS second FROM t ORDER BY as_enum(id) DESC;
--> [id int | second int]
--> 3 | 0
--> 2 | 1
--> 1 | 0
SELECT as_unsigned(1) - 2;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`as_unsigned`(1) - 2'
SELECT concat(as_filled(1), ' ', as_float(1), ' ', as_bit(65)) AS shown, as_float(1) / 3 AS third, number_of('7') AS n;
--> [shown bytes | third double | n int]
--> 0001 1.00 A | 0.333333 | 2
SELECT as_exact('a') = 'A' AS equal, concat(as_exact('a'), 'b') LIKE 'A%' AS alike;
--> [equal int | alike int]
--> 0 | 0
SELECT as_unsigned(e) AS e, as_unsigned(s) AS s, concat(as_exact(z), as_exact(b), as_exact(f)) AS texts FROM t;
--> [e int | s int | texts text]
--> 1 | 3 | 0001A1.50
--> 2 | 2 | 0002B2.00
--> 3 | 0 | NULL
CREATE PROCEDURE assign(given int) BEGIN
  DECLARE label enum('5', '7') DEFAULT '7';
  DECLARE i, j, k int;
  DECLARE filled text;
  DECLARE exact varchar(3) COLLATE utf8mb4_bin DEFAULT 'a';
  DECLARE labels CURSOR FOR SELECT e FROM t WHERE id = 3;
  SET i = label;
  SELECT e, z INTO j, filled FROM t WHERE id = 1;
  OPEN labels;
  FETCH labels INTO k;
  SET @seen = concat_ws(' ', given, i, j, k, filled, exact = 'A');
  END;
--> OK
CREATE FUNCTION assigned(x enum('8', '9')) RETURNS text BEGIN CALL assign(x); RETURN @seen; END;
--> OK
SELECT assigned('9');
--> [assigned('9') text]
--> 2 2 1 3 0001 0
-- TEXT gets a number as it is shown, unlike VARCHAR.
CREATE TABLE copy (id int PRIMARY KEY, z text, b text, f text, v varchar(9));
--> OK
INSERT INTO copy SELECT id, z, b, f, z FROM t;
--> OK, 3 affected
SELECT * FROM copy;
--> [id int | z text | b text | f text | v text]
--> 1 | 0001 | A | 1.50 | 1
--> 2 | 0002 | B | 2.00 | 2
--> 3 | 0003 | NULL | 3.00 | 3
SELECT lower(b) AS lowered, lag(b) OVER (ORDER BY id) AS former FROM t ORDER BY id;
--> [lowered bytes | former bit]
--> A | NULL
--> B | A
--> NULL | B
SELECT group_concat(b ORDER BY id) = '65,66' AS numbers FROM t;
--> [numbers int]
--> 1
-- Unsigned arithmetic.
SELECT u INTO @u FROM t WHERE id = 1;
--> OK, 1 affected
SELECT @u - 5;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '@`u` - 5'
SELECT id, round(1.25, @u) AS rounded FROM t WHERE id = @u + 1;
--> [id int | rounded decimal]
--> 2 | 1.3
PREPARE minus FROM 'SELECT ? - 5 AS n';
--> OK
SET @signed = 1;
--> OK
EXECUTE minus USING @signed;
--> [n int]
--> -4
EXECUTE minus USING @u;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '1 - 5'
CREATE TABLE signs (id int PRIMARY KEY, a int unsigned CHECK (a * -1 < 5), b int unsigned, negated int AS (b * -1) STORED);
--> OK
INSERT INTO signs (id, a, b) VALUES (1, 1, 0);
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`signs`.`a` * -1'
INSERT INTO signs (id, a, b) VALUES (1, 0, 1);
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`signs`.`b` * -1'
INSERT INTO signs (id, a, b) VALUES (1, 0, 0);
--> OK, 1 affected
-- JSON can hold an escaped zero.
CREATE TABLE document (id int PRIMARY KEY, j json, size int AS (json_length(j)) STORED);
--> OK
INSERT INTO document (id, j) VALUES (1, '["a\\u0000b", 2]');
--> OK, 1 affected
SELECT size, json_valid(j) AS valid, hex(json_value(j, '$[0]')) AS first FROM document;
--> [size int | valid int | first text]
--> 2 | 1 | 610062
SET sql_mode = 'ALLOW_INVALID_DATES';
--> OK
CREATE TABLE day (id int PRIMARY KEY, d date);
--> OK
INSERT INTO day VALUES (1, '2021-02-28'), (2, 'never');
--> OK, 2 affected
SELECT * FROM day;
--> [id int | d date]
--> 1 | 2021-02-28
--> 2 | 0000-00-00
INSERT INTO day VALUES (3, '2021-02-30');
--> OK, 1 affected
-- differs: not supported
--< ERROR 1235 42000: The invalid date '2021-02-30' is not supported, even with ALLOW_INVALID_DATES
-- A check follows its columns' declarations.
SET sql_mode = 'STRICT_ALL_TABLES';
--> OK
CREATE TABLE task (id int PRIMARY KEY, n int unsigned, urgency enum('low', 'high'), CHECK (n - 3 < 5), CHECK (urgency > 1));
--> OK
INSERT INTO task VALUES (1, 3, 'high');
--> OK, 1 affected
INSERT INTO task VALUES (2, 3, 'low');
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_2` failed for `compat`.`task`
INSERT INTO task VALUES (2, 1, 'high');
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`task`.`n` - 3'
ALTER TABLE task MODIFY n bigint;
--> OK
ALTER TABLE task MODIFY urgency enum('high', 'low');
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_2` failed for `compat`.`task`
ALTER TABLE task CHANGE urgency level enum('none', 'low', 'high');
--> OK
INSERT INTO task VALUES (2, 1, 'low');
--> OK, 1 affected
INSERT INTO task VALUES (3, 1, 'none');
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_2` failed for `compat`.`task`
SELECT lag(id, @u) OVER (ORDER BY id) AS former FROM task;
--> [former int]
--> NULL
--> 1
