-- Stored aggregates, OUT parameters of functions, and variables with the types of columns and rows.
CREATE TABLE part (id int PRIMARY KEY, box int, size enum('small', 'large'), name varchar(9), weight double, serial bigint unsigned, took time);
--> OK
INSERT INTO part VALUES (1, 1, 'large', 'a,b;''c', 0.1, 18446744073709551615, '-100:00:01'), (2, 1, 'small', '', 1e300, 2, NULL),
  (3, 2, NULL, 'NULL', NULL, 3, '01:00');
--> OK, 3 affected

CREATE AGGREGATE FUNCTION total(x decimal(20,6)) RETURNS decimal(20,6) BEGIN
    DECLARE so_far decimal(20,6) DEFAULT 0;
    DECLARE CONTINUE HANDLER FOR NOT FOUND RETURN so_far;
    LOOP FETCH GROUP NEXT ROW; SET so_far = so_far + ifnull(x, 100); END LOOP;
  END;
--> OK
SELECT box, total(id) AS ids, total(size) AS sizes, total(id / 3) AS thirds FROM part GROUP BY box WITH ROLLUP;
--> [box int | ids decimal | sizes decimal | thirds decimal]
--> 1 | 3.000000 | 3.000000 | 1.000000
--> 2 | 3.000000 | 100.000000 | 1.000000
--> NULL | 6.000000 | 103.000000 | 2.000000
SELECT box FROM part GROUP BY box HAVING total(1) > 1;
--> [box int]
--> 1
SELECT total(id) AS nothing FROM part WHERE id > 3;
--> [nothing]
--> NULL
SELECT id FROM part WHERE total(id) > 1;
--> ERROR 1111 HY000: Invalid use of group function
SELECT total(name) FROM part;
--> ERROR 1366 22007: Incorrect decimal value: 'a,b;'c' for column ``.``.`x` at row 1
CREATE AGGREGATE FUNCTION shown(a text, b double, c bigint unsigned, d time) RETURNS varchar(99) BEGIN
    DECLARE last varchar(99);
    DECLARE EXIT HANDLER FOR NOT FOUND RETURN last;
    LOOP FETCH GROUP NEXT ROW; SET last = concat_ws('/', a, b, c, d); END LOOP;
  END;
--> OK
SELECT id, shown(name, weight, serial, took) AS shown FROM part GROUP BY id;
--> [id int | shown text]
--> 1 | a,b;'c/0.1/18446744073709551615/-100:00:01
--> 2 | /1e300/2
--> 3 | NULL/3/01:00:00

CREATE FUNCTION bump(INOUT n int, OUT previous int) RETURNS int DETERMINISTIC BEGIN
    SET previous = ifnull(previous, n), n = n + 1; RETURN n * 10;
  END;
--> OK
SET @n = 1;
--> OK
SET @result = bump(@n, @previous) + @n;
--> OK
SELECT @n + 0 AS n, @previous + 0 AS previous, @result + 0 AS result;
--> [n int | previous int | result int]
--> 2 | 1 | 22
SELECT bump(@n, @previous) FROM part;
--> ERROR 4187 HY000: OUT or INOUT argument 1 for function bump is not allowed here
SET @result = bump(1, @previous);
--> ERROR 1414 42000: OUT or INOUT argument 1 for routine compat.bump is not a variable or NEW pseudo-variable in BEFORE trigger
BEGIN NOT ATOMIC DECLARE a, b int DEFAULT 1; WHILE bump(a, b) < 40 DO SET @rounds = a; END WHILE; SELECT a, b; END;
--> [a int | b int]
--> 4 | 3
--> OK
CREATE TRIGGER bumping BEFORE INSERT ON part FOR EACH ROW SET @result = bump(NEW.box, NEW.serial);
--> OK
INSERT INTO part (id, box) VALUES (4, 7);
--> OK, 1 affected
SELECT box, serial FROM part WHERE id = 4;
--> [box int | serial int]
--> 8 | 7

CREATE FUNCTION place(given TYPE OF part.size) RETURNS int BEGIN DECLARE copy TYPE OF given DEFAULT given; RETURN copy + 0; END;
--> OK
SELECT place('large') AS place;
--> [place int]
--> 2
SELECT place('tiny') AS place;
--> ERROR 1265 01000: Data truncated for column 'size' at row 1
ALTER TABLE part MODIFY size enum('tiny', 'small', 'large');
--> OK
SELECT place('large') AS large, place('tiny') AS tiny;
--> [large int | tiny int]
--> 3 | 1
CREATE FUNCTION rows_of_parts() RETURNS varchar(99) BEGIN
    DECLARE whole ROW TYPE OF part;
    DECLARE pair, copy ROW (n tinyint, label char(2)) DEFAULT ROW(1.6, 'x');
    DECLARE list varchar(99) DEFAULT '';
    DECLARE later CURSOR (first int) FOR SELECT id, id / 4 AS quarter FROM part WHERE id >= first ORDER BY id;
    SELECT * INTO whole FROM part WHERE id = 1;
    SELECT whole.size INTO pair.n;
    FOR one IN later(pair.n) DO SET list = concat(list, one.quarter, ' '); END FOR;
    RETURN concat_ws(',', list, whole.serial, pair = copy, copy = ROW(2, 'X'));
  END;
--> OK
SELECT rows_of_parts() AS result;
--> [result text]
--> 0.7500 1.0000 ,18446744073709551615,0,1
FOR one IN (SELECT id FROM part WHERE box = 1) DO UPDATE part SET weight = one.id WHERE id = one.id; END FOR;
--> OK, 2 affected
SELECT id, weight FROM part;
--> [id int | weight double]
--> 1 | 1
--> 2 | 2
--> 3 | NULL
--> 4 | NULL
BEGIN NOT ATOMIC DECLARE pair ROW (a int, b int); SET pair = ROW(1, 2, 3); END;
--> ERROR 1241 21000: Operand should contain 2 column(s)
BEGIN NOT ATOMIC DECLARE pair ROW (a int, b int); SET pair.c = 1; END;
--> ERROR 4082 HY000: Row variable 'pair' does not have a field 'c'
BEGIN NOT ATOMIC DECLARE a TYPE OF part.colour; END;
--> ERROR 1054 42S22: Unknown column 'colour' in 'part'
BEGIN NOT ATOMIC
    DECLARE price decimal(6,2) DEFAULT 1.5; DECLARE kind TYPE OF part.size DEFAULT 'large'; DECLARE most int DEFAULT 1;
    CREATE TABLE copied AS SELECT price, kind FROM part LIMIT most;
  END;
--> OK, 1 affected
SELECT price, kind + 0 AS kind FROM copied;
--> [price decimal | kind double]
--> 1.50 | 0

-- A default is computed once.
BEGIN NOT ATOMIC DECLARE a, b int DEFAULT (@n := @n + 1); SELECT a, b; END;
--> [a int | b int]
--> 3 | 3
--> OK
