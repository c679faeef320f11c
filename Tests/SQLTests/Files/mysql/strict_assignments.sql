-- Strict mode checks the operands and rows that an assignment computes, and no others.
CREATE TABLE batch (id int PRIMARY KEY, size tinyint, code varchar(9));
--> OK
INSERT INTO batch VALUES (1, 2, '2'), (2, 0, 'x'), (3, 127, '3'), (4, 127, '4'), (5, 0, '5');
--> OK, 5 affected
CREATE FUNCTION counted(a int) RETURNS int BEGIN SET @calls = @calls + 1; RETURN a; END;
--> OK
CREATE PROCEDURE operands(a int, b int) BEGIN
    DECLARE r, errors varchar(99) DEFAULT '';
    DECLARE CONTINUE HANDLER FOR 1365 SET errors = concat(errors, @step, ' ');
    SET @calls = 0;
    SET @step = 'and', r = a AND 1 / b;
    SET @step = 'or', r = a OR 1 % b;
    SET @step = 'less', r = a < 1 / b;
    SET @step = 'times', r = a * (1 / b);
    SET @step = 'div', r = a DIV b;
    SET @step = 'concat', r = concat(a, 1 / b);
    SET @step = 'round', r = round(a, 1 / b);
    SET @step = 'elt', r = elt(a, 1 / b);
    SET @step = 'in', r = a IN (1, 1 / b);
    SET @step = 'call', r = counted(a) / b;
    SET @step = 'table', r = (SELECT a / size FROM batch WHERE id = 2);
    SET @step = 'sum', r = (SELECT sum(a / size) FROM batch);
    SET @step = 'branch', r = if(a, (SELECT sum(1 / size) FROM batch), 0);
    SET @step = 'between', r = counted(1) BETWEEN 0 AND counted(1) / b;
    SET r = counted(a) AND counted(b) AND counted(1);
    SELECT rtrim(errors) AS errors, r, @calls + 0 AS calls;
  END;
--> OK
CALL operands(1, 0);
--> [errors text | r text | calls int]
--> and less times div concat round elt call table sum branch between | 0 | 5
--> OK
CALL operands(0, 0);
--> [errors text | r text | calls int]
--> or less times div concat round in call table sum between | 0 | 4
--> OK
CALL operands(NULL, 0);
--> [errors text | r text | calls int]
--> and or round between | 0 | 5
--> OK
CREATE FUNCTION first_share(low int) RETURNS int BEGIN
    DECLARE r int; SELECT 10 / size INTO r FROM batch WHERE id >= low ORDER BY id LIMIT 1; RETURN r;
  END;
--> OK
SELECT first_share(1) AS share;
--> [share int]
--> 5
SELECT first_share(2);
--> ERROR 1365 22012: Division by 0
SELECT counted(code + 1) AS next FROM batch ORDER BY code LIMIT 1;
--> [next int]
--> 3
SELECT counted(code + 1) FROM batch;
--> ERROR 1292 22007: Truncated incorrect DOUBLE value: 'x'
INSERT INTO batch SELECT id + 10, 10 / size, code FROM batch;
--> ERROR 1365 22012: Division by 0
INSERT INTO batch SELECT id + 10, size AND 10 / size, '' FROM batch ORDER BY id LIMIT 2;
--> OK, 2 affected

-- Rows beyond the LIMIT cannot fail an UPDATE.
UPDATE batch SET size = size + 1 ORDER BY id LIMIT 2;
--> OK, 2 affected
UPDATE batch SET size = size + 1 ORDER BY code DESC LIMIT 2;
--> OK, 2 affected
UPDATE batch SET size = size + 1 ORDER BY id LIMIT 3;
--> ERROR 1264 22003: Out of range value for column 'size' at row 3
SELECT id, size FROM batch;
--> [id int | size int]
--> 1 | 3
--> 11 | 1
--> 12 | 0
--> 2 | 2
--> 3 | 127
--> 4 | 127
--> 5 | 1

-- A statement that uses a table clears the conditions of a handler.
BEGIN NOT ATOMIC
    DECLARE earlier, later int;
    DECLARE CONTINUE HANDLER FOR 1062 BEGIN
      SET later = 9; GET DIAGNOSTICS earlier = NUMBER; DELETE FROM batch WHERE id = 9; GET DIAGNOSTICS later = NUMBER;
    END;
    INSERT INTO batch (id) VALUES (1);
    SELECT earlier, later;
  END;
--> [earlier int | later int]
--> 1 | 0
--> OK
