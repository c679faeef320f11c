CREATE TABLE item (id int unsigned AUTO_INCREMENT PRIMARY KEY, code varchar(10) UNIQUE, n int NOT NULL DEFAULT 0, m int);
--> OK
INSERT INTO item (code) VALUES ('a');
--> OK, 1 affected, id 1
INSERT item (code, n) VALUE ('b', '2'), ('c', DEFAULT);
--> OK, 2 affected, id 2
SELECT LAST_INSERT_ID(), ROW_COUNT();
--> [LAST_INSERT_ID() int | ROW_COUNT() int]
--> 2 | 2
INSERT INTO item VALUES (NULL, 'd', 1, 1), (0, 'e', 1, 1);
--> OK, 2 affected, id 4
INSERT INTO item SET id = 20, code = 'f';
--> OK, 1 affected, id 20
SELECT LAST_INSERT_ID();
--> [LAST_INSERT_ID() int]
--> 4
INSERT INTO item () VALUES ();
--> OK, 1 affected, id 21
INSERT INTO item (code) VALUES ('g') RETURNING id, UPPER(code);
--> [id int | UPPER(code) text]
--> 22 | G
INSERT INTO item (code) VALUES ('A');
--> ERROR 1062 23000: Duplicate entry 'A' for key 'code'
INSERT INTO item (id) VALUES (1);
--> ERROR 1062 23000: Duplicate entry '1' for key 'PRIMARY'
INSERT INTO item (n) VALUES (NULL);
--> ERROR 1048 23000: Column 'n' cannot be null
INSERT INTO item VALUES (1);
--> ERROR 1136 21S01: Column count doesn't match value count at row 1
INSERT INTO item (nope) VALUES (1);
--> ERROR 1054 42S22: Unknown column 'nope' in 'INSERT INTO'
INSERT IGNORE INTO item (id, code) VALUES (1, 'x'), (30, 'h');
--> OK, 1 affected, id 30
INSERT IGNORE INTO item (code) VALUES ('a');
--> OK
INSERT INTO item (code, n) VALUES ('a', 5) ON DUPLICATE KEY UPDATE n = n + VALUES(n);
--> OK, 2 affected, id 1
INSERT INTO item (code, n) VALUES ('a', 5) ON DUPLICATE KEY UPDATE n = VALUES(n);
--> OK
INSERT INTO item (code) VALUES ('b') ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id), n = 7;
--> OK, 2 affected, id 2
SELECT LAST_INSERT_ID();
--> [LAST_INSERT_ID() int]
--> 2
INSERT INTO item (id, code) VALUES (3, 'x'), (40, 'i'), (40, 'j') ON DUPLICATE KEY UPDATE item.n = item.n + 1;
--> OK, 5 affected, id 40
REPLACE INTO item (id, code) VALUES (4, 'e');
--> OK, 3 affected, id 4
REPLACE item SET id = 41, code = 'k';
--> OK, 1 affected, id 41
SELECT * FROM item;
--> [id int | code text | n int | m]
--> 1 | a | 5 | NULL
--> 2 | b | 7 | NULL
--> 20 | f | 0 | NULL
--> 21 | NULL | 0 | NULL
--> 22 | g | 0 | NULL
--> 3 | c | 1 | NULL
--> 30 | h | 0 | NULL
--> 4 | e | 0 | NULL
--> 40 | i | 1 | NULL
--> 41 | k | 0 | NULL
UPDATE item SET n = 0;
--> OK, 4 affected
UPDATE item SET n = n + 1, m = n WHERE id = 1;
--> OK, 1 affected
UPDATE item SET n = 9 ORDER BY code DESC LIMIT 2;
--> OK, 2 affected
UPDATE item i SET i.m = '12' WHERE i.code = 'B';
--> OK, 1 affected
UPDATE item SET id = id + 1 WHERE id < 10 ORDER BY id DESC;
--> OK, 4 affected
UPDATE item SET code = 'a' WHERE id = 20;
--> ERROR 1062 23000: Duplicate entry 'a' for key 'code'
UPDATE IGNORE item SET code = 'a' WHERE id = 20;
--> OK
UPDATE item SET n = 1 / 0 WHERE id = 20;
--> ERROR 1365 22012: Division by 0
UPDATE item SET n = LAST_INSERT_ID(n + 10) WHERE id = 20;
--> OK, 1 affected, id 10
SELECT LAST_INSERT_ID();
--> [LAST_INSERT_ID() int]
--> 10
DELETE FROM item WHERE id > 20 ORDER BY id LIMIT 2;
--> OK, 2 affected
DELETE FROM item WHERE id = 41 RETURNING code;
--> [code text]
--> k
SELECT * FROM item;
--> [id int | code text | n int | m int]
--> 2 | a | 1 | 1
--> 20 | f | 10 | NULL
--> 3 | b | 0 | 12
--> 30 | h | 0 | NULL
--> 4 | c | 0 | NULL
--> 40 | i | 9 | NULL
--> 5 | e | 0 | NULL
CREATE TABLE stock (item_id int PRIMARY KEY, amount int) PARTITION BY KEY () PARTITIONS 3;
--> OK
INSERT INTO stock SELECT id, id * 10 FROM item WHERE id < 5;
--> OK, 3 affected
INSERT INTO stock SELECT id, 1 FROM item WHERE id < 6 ON DUPLICATE KEY UPDATE amount = amount + VALUES(amount);
--> OK, 7 affected
INSERT INTO stock SELECT id, 1 FROM item WHERE id < 0 ON DUPLICATE KEY UPDATE amount = item.n;
--> OK
REPLACE INTO stock VALUES (2, 2), (99, 99);
--> OK, 3 affected
UPDATE item JOIN stock ON item_id = id SET n = amount;
--> OK, 4 affected
UPDATE item i LEFT JOIN stock s ON s.item_id = i.id SET i.m = -1 WHERE s.item_id IS NULL;
--> OK, 3 affected
UPDATE item, stock SET item.m = 100, stock.amount = 0 WHERE id = item_id AND id = 3;
--> OK, 2 affected
UPDATE stock, (SELECT MAX(id) top FROM item) x SET amount = top WHERE item_id = 4;
--> OK, 1 affected
DELETE s FROM stock s LEFT JOIN item i ON i.id = s.item_id WHERE i.id IS NULL;
--> OK, 1 affected
DELETE item, stock FROM item JOIN stock ON item_id = id WHERE id = 2;
--> OK, 2 affected
DELETE FROM a USING item a, item b WHERE a.id = b.id + 10 AND a.id > 35;
--> OK, 1 affected
SELECT * FROM item LEFT JOIN stock ON item_id = id;
--> [id int | code text | n int | m int | item_id int | amount int]
--> 20 | f | 10 | -1 | NULL | NULL
--> 3 | b | 31 | 100 | 3 | 0
--> 30 | h | 0 | -1 | NULL | NULL
--> 4 | c | 41 | NULL | 4 | 40
--> 5 | e | 1 | NULL | 5 | 1
TRUNCATE item;
--> OK
INSERT INTO item (code) VALUES ('a');
--> OK, 1 affected, id 1
ALTER TABLE item AUTO_INCREMENT = 100;
--> OK
INSERT INTO item (code) VALUES ('b');
--> OK, 1 affected, id 100
BEGIN;
--> OK
INSERT INTO item (code) VALUES ('c');
--> OK, 1 affected, id 101
INSERT INTO stock VALUES (10, 1), (11, 1), (12, 1), (3, 1);
--> ERROR 1062 23000: Duplicate entry '3' for key 'PRIMARY'
SELECT nope;
--> ERROR 1054 42S22: Unknown column 'nope' in 'SELECT'
SAVEPOINT one;
--> OK
DELETE FROM item;
--> OK, 3 affected
ROLLBACK TO one;
--> OK
RELEASE SAVEPOINT one;
--> OK
ROLLBACK TO SAVEPOINT one;
--> ERROR 1305 42000: SAVEPOINT one does not exist
SELECT @@in_transaction;
--> [@@in_transaction int]
--> 1
COMMIT;
--> OK
SELECT code FROM item UNION ALL SELECT item_id FROM stock;
--> [code text]
--> 3
--> 4
--> 5
--> a
--> b
--> c
SET autocommit = 0;
--> OK
DELETE FROM item;
--> OK, 3 affected
ROLLBACK;
--> OK
DELETE FROM item WHERE code = 'a';
--> OK, 1 affected
CREATE TABLE commits (a int);
--> OK
ROLLBACK;
--> OK
DELETE FROM item WHERE code = 'b';
--> OK, 1 affected
SET autocommit = 1;
--> OK
ROLLBACK;
--> OK
SELECT code FROM item;
--> [code text]
--> c
START TRANSACTION READ ONLY;
--> OK
DELETE FROM item;
--> ERROR 1792 25006: Cannot execute statement in a READ ONLY transaction
START TRANSACTION WITH CONSISTENT SNAPSHOT;
--> OK
SELECT COUNT(*) FROM stock;
--> [COUNT(*) int]
--> 3
COMMIT WORK;
--> OK
LOCK TABLES item WRITE, stock READ;
--> OK
DELETE FROM item;
--> OK, 1 affected
DELETE FROM stock;
--> ERROR 1099 HY000: Table 'stock' was locked with a READ lock and can't be updated
UNLOCK TABLES;
--> OK
DELETE FROM stock;
--> OK, 3 affected
CREATE TABLE parent (id int PRIMARY KEY);
--> OK
CREATE TABLE child (id int PRIMARY KEY, a int, b int, FOREIGN KEY (a) REFERENCES parent (id) ON DELETE CASCADE, CONSTRAINT keeps FOREIGN KEY (b) REFERENCES parent (id));
--> OK
INSERT INTO parent VALUES (1), (2);
--> OK, 2 affected
INSERT INTO child VALUES (1, 1, NULL), (2, NULL, 2);
--> OK, 2 affected
INSERT INTO child VALUES (3, 3, NULL);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`child`, CONSTRAINT `child_ibfk_1` FOREIGN KE
INSERT IGNORE INTO child VALUES (3, 3, NULL);
--> OK
DELETE FROM parent WHERE id = 2;
--> ERROR 1451 23000: Cannot delete or update a parent row: a foreign key constraint fails (`compat`.`child`, CONSTRAINT `keeps` FOREIGN KEY (
DELETE FROM parent WHERE id = 1;
--> OK, 1 affected
TRUNCATE TABLE parent;
--> ERROR 1701 42000: Cannot truncate a table referenced in a foreign key constraint (`compat`.`child`, CONSTRAINT `child_ibfk_1` FOREIGN KEY 
DROP TABLE parent;
--> ERROR 1451 23000: Cannot delete or update a parent row: a foreign key constraint fails
SET foreign_key_checks = 0;
--> OK
INSERT INTO child VALUES (3, 3, NULL);
--> OK, 1 affected
TRUNCATE TABLE parent;
--> OK
DROP TABLE parent;
--> OK
CREATE TABLE parent (id int PRIMARY KEY);
--> OK
SET foreign_key_checks = 1;
--> OK
INSERT INTO child VALUES (4, 4, NULL);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`child`, CONSTRAINT `child_ibfk_1` FOREIGN KE
SELECT * FROM child;
--> [id int | a int | b int]
--> 2 | NULL | 2
--> 3 | 3 | NULL
SHOW CREATE TABLE child;
--> [Table text | Create Table text]
--> child | "CREATE TABLE `child` (\n  `id` int(11) NOT NULL,\n  `a` int(11) DEFAULT NULL,\n  `b` int(11) DEFAULT NULL,\n  PRIMARY KEY (`id`),\n  KEY `a` (`a`),\n  KEY `keeps` (`b`),\n  CONSTRAINT `child_ibfk_1` FOREIGN KEY (`a`) REFERENCES `parent` (`id`) ON DELETE CASCADE,\n  CONSTRAINT `keeps` FOREIGN KEY (`b`) REFERENCES `parent` (`id`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< child | "CREATE TABLE `child` (\n  `id` int(11) NOT NULL,\n  `a` int(11) DEFAULT NULL,\n  `b` int(11) DEFAULT NULL,\n  PRIMARY KEY (`id`),\n  KEY `a` (`a`),\n  KEY `keeps` (`b`),\n  CONSTRAINT `child_ibfk_1` FOREIGN KEY (`a`) REFERENCES `parent` (`id`) ON DELETE CASCADE,\n  CONSTRAINT `keeps` FOREIGN KEY (`b`) REFERENCES `parent` (`id`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY HASH (`id`)\nPARTITIONS 2"
CREATE TABLE stamped (id int PRIMARY KEY, a int, at timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP);
--> OK
INSERT INTO stamped VALUES (1, 1, '2001-01-01'), (2, 2, '2001-01-01'), (3, 1, DEFAULT);
--> OK, 3 affected
UPDATE stamped SET a = 1;
--> OK, 1 affected
SELECT id, at > NOW() - INTERVAL 1 HOUR, MICROSECOND(at) FROM stamped;
--> [id int | at > NOW() - INTERVAL 1 HOUR int | MICROSECOND(at) int]
--> 1 | 0 | 0
--> 2 | 1 | 0
--> 3 | 1 | 0
CREATE TABLE sticker (id int PRIMARY KEY);
--> OK
ALTER TABLE sticker ADD size int NOT NULL DEFAULT 3, ADD tag uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000001', ADD word varchar(9);
--> OK
REPLACE INTO sticker (id, size) VALUES (1, NULL);
--> ERROR 1048 23000: Column 'size' cannot be null
INSERT IGNORE INTO sticker (id, tag, word) VALUES (2, '0', x'61e282ffc3a9');
--> OK, 1 affected
SELECT id, size, concat(tag), word FROM sticker;
--> [id int | size int | concat(tag) text | word text]
--> 2 | 3 | 00000000-0000-0000-0000-000000000000 | a???é
DROP TABLE sticker;
--> OK
-- Only AUTO_INCREMENT gives the insert id. Line ends beyond a column's length are cut.
CREATE SEQUENCE batch START WITH 500;;
--> OK
CREATE TABLE tagged (id int AUTO_INCREMENT PRIMARY KEY, batch bigint, tag varchar(3));;
--> OK
INSERT INTO tagged (batch, tag) VALUES (-NEXTVAL(batch), 'abc\t\r\n');;
--> OK, 1 affected, id 1
SELECT LAST_INSERT_ID(), tagged.* FROM tagged;;
--> [LAST_INSERT_ID() int | id int | batch int | tag text]
--> 1 | 1 | -500 | abc
-- A row that stays as it was counts alike when the statement runs row by row.
CREATE TABLE spread (k varchar(9) PRIMARY KEY, n int) PARTITION BY KEY (k) PARTITIONS 2;;
--> OK
SET @former_mode = @@sql_mode, sql_mode = '';;
--> OK
REPLACE INTO spread VALUES ('a', 1), ('a', 1);;
--> OK, 2 affected
REPLACE INTO spread VALUES ('a', 2);;
--> OK, 2 affected
CREATE TABLE graded (g enum('low') PRIMARY KEY) PARTITION BY KEY (g) PARTITIONS 2;;
--> OK
REPLACE INTO graded VALUES ('none');;
--> OK, 1 affected
SET sql_mode = @former_mode;;
--> OK
-- A value of SET that does not fit is an error only if a row gets it.
CREATE TABLE capped (id int PRIMARY KEY, n tinyint unsigned, tag varchar(2));;
--> OK
INSERT INTO capped VALUES (1, 1, 'a') ON DUPLICATE KEY UPDATE n = -1;;
--> OK, 1 affected
INSERT INTO capped VALUES (1, 1, 'a') ON DUPLICATE KEY UPDATE n = -1;;
--> ERROR 1264 22003: Out of range value for column 'n' at row 1
UPDATE capped SET n = 256, tag = 'long' WHERE id = 2;;
--> OK
UPDATE capped SET id = 'x' WHERE n = 2;;
--> OK
UPDATE capped SET n = 256 WHERE id = 1;;
--> ERROR 1264 22003: Out of range value for column 'n' at row 1
SELECT * FROM capped;;
--> [id int | n int | tag text]
--> 1 | 1 | a
-- A change over several tables, one of which is named twice.
CREATE TABLE link (id int PRIMARY KEY, next int, a int, b int, gone int);
--> OK
INSERT INTO link VALUES (1, 2, 0, 0, 0), (2, 3, 0, 0, 0), (3, 9, 0, 0, 0), (4, 9, 0, 0, 0);
--> OK, 4 affected
CREATE TABLE mark (id int PRIMARY KEY, n int);
--> OK
INSERT INTO mark VALUES (1, 1), (2, 0), (4, 4);
--> OK, 3 affected
UPDATE link l LEFT JOIN mark m ON m.id = l.id SET l.a = m.n, m.n = 1;
--> OK, 5 affected
DELETE l, n FROM link l JOIN link n ON n.id = l.next;
--> OK, 3 affected
SELECT * FROM link, mark;
--> [id int | next int | a int | b int | gone int | id int | n int]
--> 4 | 9 | 4 | 0 | 0 | 1 | 1
--> 4 | 9 | 4 | 0 | 0 | 2 | 1
--> 4 | 9 | 4 | 0 | 0 | 4 | 1
