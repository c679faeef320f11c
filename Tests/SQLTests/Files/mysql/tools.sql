-- What drivers and tools read: OUT parameters, EXPLAIN and SHOW STATUS.
CREATE PROCEDURE step_up(n int, INOUT x int, OUT label varchar(9)) SET x = x + n, label = concat('is ', x);
--> OK
PREPARE s FROM 'CALL step_up(?, ?, ?)';
--> OK
SET @n = 2, @v = 4;
--> OK
EXECUTE s USING @n, @V, @label;
--> OK
SELECT @n, @v, @label;
--> [@n int | @v int | @label text]
--> 2 | 6 | is 6
EXECUTE s USING 1, @v + 1, @label;
--> ERROR 1414 42000: OUT or INOUT argument 2 for routine compat.step_up is not a variable or NEW pseudo-variable in BEFORE trigger
CREATE PROCEDURE indirect() EXECUTE IMMEDIATE 'CALL step_up(? + ?, ?, @label)' USING 1, 2, @v;
--> OK
CALL indirect();
--> OK
SELECT @v, @label;
--> [@v int | @label text]
--> 9 | is 9
CREATE TABLE part (id int PRIMARY KEY, kind varchar(10), size int NOT NULL, note text, KEY by_kind (kind, size));
--> OK
INSERT INTO part WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 60) SELECT i, concat('k', i % 20), i, '' FROM n;
--> OK, 60 affected
ANALYZE TABLE part;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.part | analyze | status | OK
EXPLAIN SELECT * FROM part;
--> [id int | select_type text | table text | type text | possible_keys | key | key_len | ref | rows text | Extra text]
--> 1 | SIMPLE | part | ALL | NULL | NULL | NULL | NULL | 60 | ""
EXPLAIN SELECT * FROM part p WHERE id = 7;
--> [id int | select_type text | table text | type text | possible_keys text | key text | key_len text | ref text | rows text | Extra text]
--> 1 | SIMPLE | p | const | PRIMARY | PRIMARY | 4 | const | 1 | ""
EXPLAIN SELECT 1;
--> [id int | select_type text | table | type | possible_keys | key | key_len | ref | rows | Extra text]
--> 1 | SIMPLE | NULL | NULL | NULL | NULL | NULL | NULL | NULL | No tables used
SHOW GLOBAL STATUS LIKE 'Slaves_running';
--> [Variable_name text | Value text]
--> Slaves_running | 0
-- Tools walk through a table by its key.
CREATE TABLE bay (hall varchar(3), n int, PRIMARY KEY (hall, n));
--> OK
INSERT INTO bay VALUES ('a', 1), ('A', 2), ('B', 1), ('b', 2), ('c', 1), ('C', 2);
--> OK, 6 affected
SELECT * FROM bay WHERE (hall > 'a' OR (hall = 'a' AND n >= 2)) AND (hall < 'C' OR (hall = 'C' AND n < 2));
--> [hall text | n int]
--> A | 2
--> B | 1
--> b | 2
--> c | 1
SELECT * FROM bay WHERE hall > 'B' OR (hall = 'a' AND n > 1);
--> [hall text | n int]
--> A | 2
--> C | 2
--> c | 1
SELECT * FROM bay WHERE hall < 'b' OR (hall = 'C' AND n <= 1);
--> [hall text | n int]
--> A | 2
--> a | 1
--> c | 1
SELECT * FROM bay WHERE hall > NULL OR (hall = 'b' AND n >= 2);
--> [hall text | n int]
--> b | 2
SELECT * FROM bay WHERE hall > 'b' OR (hall = 'b' AND n >= NULL);
--> [hall text | n int]
--> C | 2
--> c | 1
-- session: counted
DELETE FROM part WHERE id = 0;
--> OK
-- session: other
DELETE FROM part WHERE id = 0;
--> OK
SHOW SESSION STATUS LIKE 'Com_delete';
--> [Variable_name text | Value text]
--> Com_delete | 1
