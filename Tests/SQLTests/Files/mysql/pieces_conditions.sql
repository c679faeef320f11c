-- Conversions in conditions that select partitions, pieces and entries of global indexes.
CREATE TABLE item (id int PRIMARY KEY, code varchar(10) UNIQUE);
--> OK
INSERT INTO item VALUES (-1, 'm'), (0, 'zero'), (1, '1'), (2, '01'), (3, 'Ab'), (4, 'é'), (5, NULL), (6, '1.0'), (7, 'x '), (8, 'y');
--> OK, 10 affected
CREATE TABLE word (name varchar(10) PRIMARY KEY, n int);
--> OK
INSERT INTO word VALUES ('1', 1), ('01', 2), ('1.0', 3), ('Ab', 4), ('é', 5), ('x ', 6), ('1x', 7), ('y', 8);
--> OK, 8 affected
SELECT id FROM item WHERE id = '7';
--> [id int]
--> 7
SELECT id FROM item WHERE id = '7.0' OR id = '6.5' OR id = ' 3' OR id = '4abc';
--> [id int]
--> 3
--> 4
--> 7
SELECT id FROM item WHERE id = 'abc';
--> [id int]
--> 0
SELECT id FROM item WHERE id IN ('1', 2.0, 3e0, 4.5);
--> [id int]
--> 1
--> 2
--> 3
SELECT id FROM item WHERE id = CONCAT('0', '.7e1');
--> [id int]
--> 7
SELECT id FROM item WHERE id <=> 3;
--> [id int]
--> 3
SELECT id FROM item WHERE (id, code) IN ((3, 'AB'), (4, 'E'), (5, NULL));
--> [id int]
--> 3
--> 4
SELECT id FROM item WHERE code = 1;
--> [id int]
--> 1
--> 2
--> 6
SELECT id FROM item WHERE code <=> 'AB';
--> [id int]
--> 3
SELECT id FROM item WHERE code <=> NULL;
--> [id int]
--> 5
SELECT id FROM item WHERE code = BINARY 'Ab' OR code = BINARY 'X ';
--> [id int]
--> 3
SELECT id FROM item WHERE NULL IS NULL OR code = 'y';
--> [id int]
--> -1
--> 0
--> 1
--> 2
--> 3
--> 4
--> 5
--> 6
--> 7
--> 8
SELECT n FROM word WHERE name = 1;
--> [n int]
--> 1
--> 2
--> 3
--> 7
SELECT n FROM word WHERE name IN (1, 'y');
--> [n int]
--> 1
--> 2
--> 3
--> 7
--> 8
SELECT n FROM word WHERE name = BINARY 'Ab' OR name = BINARY 'x ' OR name = BINARY 'e' OR name = BINARY 'é';
--> [n int]
--> 4
--> 5
--> 6
SELECT n FROM word WHERE name = 'Ab' COLLATE utf8mb4_bin OR name = 'x' COLLATE utf8mb4_bin;
--> [n int]
--> 4
--> 6
SELECT n FROM word WHERE name <=> 'E';
--> [n int]
--> 5
SELECT n FROM word WHERE name LIKE 'a%';
--> [n int]
--> 4
PREPARE optional FROM 'SELECT count(*) FROM word WHERE ? IS NULL OR name = ?';
--> OK
EXECUTE optional USING 'AB ', 'AB ';
--> [count(*) int]
--> 1
EXECUTE optional USING NULL, NULL;
--> [count(*) int]
--> 8
EXECUTE optional USING 1, 1;
--> [count(*) int]
--> 4
PREPARE by_id FROM 'SELECT id FROM item WHERE id = ? + 1';
--> OK
EXECUTE by_id USING 2;
--> [id int]
--> 3
EXECUTE by_id USING '2.0';
--> [id int]
--> 3
SET time_zone = '+05:00';
--> OK
SELECT id FROM item WHERE id = HOUR(FROM_UNIXTIME(3600));
--> [id int]
--> 6
SET @wanted = 0;
--> OK
SELECT id FROM item WHERE id = LAST_INSERT_ID() + @wanted + 2;
--> [id int]
--> 2
