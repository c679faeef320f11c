-- Modes, warnings and failed writes in stored programs.
CREATE TABLE counter (id int PRIMARY KEY, n tinyint, mark char(1));
--> OK

-- SET sql_mode lasts until the procedure ends. A handler sees each warning.
CREATE PROCEDURE lax() BEGIN
    DECLARE conditions, second int;
    DECLARE CONTINUE HANDLER FOR 1264 BEGIN
      GET DIAGNOSTICS conditions = NUMBER; GET DIAGNOSTICS CONDITION 2 second = MYSQL_ERRNO;
    END;
    SET sql_mode = '';
    INSERT INTO counter VALUES (1, 1, 'a'), (2, 999, 'bc');
    SELECT conditions, second;
  END;
--> OK
CALL lax();
--> [conditions int | second int]
--> 2 | 1265
--> OK, 2 affected
INSERT INTO counter VALUES (3, 999, 'c');
--> ERROR 1264 22003: Out of range value for column 'n' at row 1

SIGNAL SQLSTATE '45000' SET CLASS_ORIGIN = 'shop', ROW_NUMBER = 7;
--> ERROR 1644 45000: Unhandled user-defined exception condition
GET DIAGNOSTICS CONDITION 2 @origin = CLASS_ORIGIN;
--> OK
GET DIAGNOSTICS CONDITION 1 @origin = CLASS_ORIGIN, @place = ROW_NUMBER;
--> OK
GET DIAGNOSTICS CONDITION 2 @number = MYSQL_ERRNO;
--> OK
SELECT CAST(concat_ws(',', @origin, @place, @number) AS char(20)) AS items;
--> [items text]
--> shop,7,1758
SELECT count(*) AS n FROM information_schema.tables WHERE table_name = 'none';
--> [n int]
--> 0
GET DIAGNOSTICS @number = NUMBER;
--> OK
GET DIAGNOSTICS @changed = ROW_COUNT;
--> OK
SELECT @number + 0 AS conditions, @changed + 0 AS changed;
--> [conditions int | changed int]
--> 0 | -1

-- Assignments are strict, except those to user variables.
CREATE FUNCTION share(a varchar(9), b int) RETURNS int RETURN a / b;
--> OK
SELECT share('6', 2) AS half, share(NULL, 0) AS unknown;
--> [half int | unknown]
--> 3 | NULL
SELECT share('6', 0);
--> ERROR 1365 22012: Division by 0
SELECT share('6x', 2);
--> ERROR 1292 22007: Truncated incorrect DOUBLE value: '6x'
CREATE FUNCTION guarded(a int, b int, s char(1)) RETURNS int
  RETURN (b <> 0 AND a / b > 1) + (b = 0 OR a % b = 0) + (s <> 'x' AND s + 1) + coalesce(a, a / b) + ifnull(a, a DIV b) + elt(1, a, a / b);
--> OK
SELECT guarded(1, 0, 'x') AS result;
--> [result int]
--> 4
CREATE FUNCTION scaled(a int, b int) RETURNS int RETURN a * (1 / b);
--> OK
SELECT scaled(NULL, 0) AS result;
--> [result]
--> NULL
CREATE FUNCTION next_one(s text) RETURNS int RETURN s + 1;
--> OK
SELECT next_one('') AS one, next_one('1\n') AS two;
--> [one int | two int]
--> 1 | 2
BEGIN NOT ATOMIC
    DECLARE seen int DEFAULT 0;
    DECLARE CONTINUE HANDLER FOR 1292, 1365 SET seen = seen + 1;
    SET @a = CAST('1x' AS signed); SET @a = 1 / 0; SET @a = if(seen, 1, 1 / 0);
    IF '1x' + 1 THEN SET seen = 0; END IF;
    SELECT seen;
  END;
--> [seen int]
--> 3
--> OK
CREATE FUNCTION no_result() RETURNS int BEGIN DECLARE EXIT HANDLER FOR SQLEXCEPTION DO 0; RETURN share(1, 0); END;
--> OK
SELECT no_result() AS result;
--> [result]
--> NULL

-- A handler in a function does not undo what the failed statement has written.
CREATE FUNCTION failing() RETURNS int BEGIN INSERT INTO counter (id) VALUES (3), (3); RETURN 1; END;
--> OK
CREATE FUNCTION catching() RETURNS int BEGIN DECLARE EXIT HANDLER FOR 1062 RETURN -1; SET @a = failing(); RETURN 1; END;
--> OK
SELECT catching() AS result;
--> [result int]
--> -1
CREATE FUNCTION raising(first int) RETURNS int BEGIN
    DECLARE EXIT HANDLER FOR SQLEXCEPTION RETURN -1;
    UPDATE counter SET n = n + 1 WHERE id >= first ORDER BY id; RETURN 1;
  END;
--> OK
SELECT raising(2) AS result;
--> [result int]
--> -1
SELECT * FROM counter;
--> [id int | n int | mark text]
--> 1 | 1 | a
--> 2 | 127 | b
--> 3 | NULL | NULL
SELECT raising(1) AS result;
--> [result int]
--> -1
-- differs: the first row's change would be lost, so it is refused
--< ERROR 1235 42000: In a function or trigger, a handler cannot continue after a statement that has already changed rows. Out of range value 
CREATE FUNCTION joining(first int) RETURNS int BEGIN
    DECLARE EXIT HANDLER FOR SQLEXCEPTION RETURN -1;
    UPDATE counter a JOIN counter b USING (id) SET a.n = b.n + 1 WHERE id BETWEEN first AND 2; RETURN 1;
  END;
--> OK
SELECT joining(2) AS result;
--> [result int]
--> -1
SELECT joining(1) AS result;
--> [result int]
--> -1
-- differs: the first row's change would be lost, so it is refused
--< ERROR 1235 42000: In a function or trigger, a handler cannot continue after a statement that has already changed rows. Out of range value 

CREATE PROCEDURE down(n int) IF n > 0 THEN CALL down(n - 1); END IF;
--> OK
SET max_sp_recursion_depth = 2;
--> OK
CALL down(2);
--> OK
CALL down(3);
--> ERROR 1456 HY000: Recursive limit 2 (as set by the max_sp_recursion_depth variable) was exceeded for routine down
CREATE PROCEDURE again() EXECUTE calling;
--> OK
PREPARE calling FROM 'CALL again()';
--> OK
EXECUTE calling;
--> ERROR 1444 HY000: The prepared statement contains a stored routine call that refers to that same statement. It's not allowed to execute a 

-- Literals keep the collation of the session that created the program.
SET collation_connection = utf8mb4_bin;
--> OK
CREATE FUNCTION same(a char(1)) RETURNS int RETURN ('a' = 'A') * 10 + (a = 'A');
--> OK
SET collation_connection = utf8mb4_general_ci;
--> OK
SELECT same('a') AS same;
--> [same int]
--> 1

ANALYZE TABLE counter;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.counter | analyze | status | OK
SET max_join_size = 5;
--> OK
SELECT a.mark FROM counter a, counter b, counter c WHERE a.mark <> b.mark OR c.n > 0;
--> ERROR 1104 42000: The SELECT would examine more than MAX_JOIN_SIZE rows; check your WHERE and use SET SQL_BIG_SELECTS=1 or SET MAX_JOIN_SI
SELECT mark FROM counter WHERE id = 1;
--> [mark text]
--> a
