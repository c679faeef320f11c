CREATE TABLE item (id int unsigned AUTO_INCREMENT PRIMARY KEY, code varchar(10) UNIQUE, n int NOT NULL DEFAULT 0, m int)
INSERT INTO item (code) VALUES ('a')
INSERT item (code, n) VALUE ('b', '2'), ('c', DEFAULT)
SELECT LAST_INSERT_ID(), ROW_COUNT()
INSERT INTO item VALUES (NULL, 'd', 1, 1), (0, 'e', 1, 1)
INSERT INTO item SET id = 20, code = 'f'
SELECT LAST_INSERT_ID()
INSERT INTO item () VALUES ()
INSERT INTO item (code) VALUES ('g') RETURNING id, UPPER(code)
INSERT INTO item (code) VALUES ('A')
INSERT INTO item (id) VALUES (1)
INSERT INTO item (n) VALUES (NULL)
INSERT INTO item VALUES (1)
INSERT INTO item (nope) VALUES (1)
INSERT IGNORE INTO item (id, code) VALUES (1, 'x'), (30, 'h')
INSERT IGNORE INTO item (code) VALUES ('a')
INSERT INTO item (code, n) VALUES ('a', 5) ON DUPLICATE KEY UPDATE n = n + VALUES(n)
INSERT INTO item (code, n) VALUES ('a', 5) ON DUPLICATE KEY UPDATE n = VALUES(n)
INSERT INTO item (code) VALUES ('b') ON DUPLICATE KEY UPDATE id = LAST_INSERT_ID(id), n = 7
SELECT LAST_INSERT_ID()
INSERT INTO item (id, code) VALUES (3, 'x'), (40, 'i'), (40, 'j') ON DUPLICATE KEY UPDATE item.n = item.n + 1
REPLACE INTO item (id, code) VALUES (4, 'e')
REPLACE item SET id = 41, code = 'k'
SELECT * FROM item
UPDATE item SET n = 0
UPDATE item SET n = n + 1, m = n WHERE id = 1
UPDATE item SET n = 9 ORDER BY code DESC LIMIT 2
UPDATE item i SET i.m = '12' WHERE i.code = 'B'
UPDATE item SET id = id + 1 WHERE id < 10 ORDER BY id DESC
UPDATE item SET code = 'a' WHERE id = 20
UPDATE IGNORE item SET code = 'a' WHERE id = 20 -- differs: IGNORE
UPDATE item SET n = 1 / 0 WHERE id = 20
UPDATE item SET n = LAST_INSERT_ID(n + 10) WHERE id = 20
SELECT LAST_INSERT_ID()
DELETE FROM item WHERE id > 20 ORDER BY id LIMIT 2
DELETE FROM item WHERE id = 41 RETURNING code
SELECT * FROM item
CREATE TABLE stock (item_id int PRIMARY KEY, amount int) PARTITION BY KEY () PARTITIONS 3
INSERT INTO stock SELECT id, id * 10 FROM item WHERE id < 5
INSERT INTO stock SELECT id, 1 FROM item WHERE id < 6 ON DUPLICATE KEY UPDATE amount = amount + VALUES(amount)
INSERT INTO stock SELECT id, 1 FROM item WHERE id < 0 ON DUPLICATE KEY UPDATE amount = item.n -- differs: not supported
REPLACE INTO stock VALUES (2, 2), (99, 99)
UPDATE item JOIN stock ON item_id = id SET n = amount
UPDATE item i LEFT JOIN stock s ON s.item_id = i.id SET i.m = -1 WHERE s.item_id IS NULL
UPDATE item, stock SET item.m = 100, stock.amount = 0 WHERE id = item_id AND id = 3
UPDATE stock, (SELECT MAX(id) top FROM item) x SET amount = top WHERE item_id = 4
DELETE s FROM stock s LEFT JOIN item i ON i.id = s.item_id WHERE i.id IS NULL
DELETE item, stock FROM item JOIN stock ON item_id = id WHERE id = 2
DELETE FROM a USING item a, item b WHERE a.id = b.id + 10 AND a.id > 35
SELECT * FROM item LEFT JOIN stock ON item_id = id
TRUNCATE item
INSERT INTO item (code) VALUES ('a')
ALTER TABLE item AUTO_INCREMENT = 100
INSERT INTO item (code) VALUES ('b')
BEGIN
INSERT INTO item (code) VALUES ('c')
INSERT INTO stock VALUES (10, 1), (11, 1), (12, 1), (3, 1)
SELECT nope
SAVEPOINT one
DELETE FROM item
ROLLBACK TO one
RELEASE SAVEPOINT one
ROLLBACK TO SAVEPOINT one
SELECT @@in_transaction
COMMIT
SELECT code FROM item UNION ALL SELECT item_id FROM stock
SET autocommit = 0
DELETE FROM item
ROLLBACK
DELETE FROM item WHERE code = 'a'
CREATE TABLE commits (a int)
ROLLBACK
DELETE FROM item WHERE code = 'b'
SET autocommit = 1
ROLLBACK
SELECT code FROM item
START TRANSACTION READ ONLY
DELETE FROM item
START TRANSACTION WITH CONSISTENT SNAPSHOT
SELECT COUNT(*) FROM stock
COMMIT WORK
LOCK TABLES item WRITE, stock READ
DELETE FROM item
DELETE FROM stock
UNLOCK TABLES
DELETE FROM stock
CREATE TABLE parent (id int PRIMARY KEY)
CREATE TABLE child (id int PRIMARY KEY, a int, b int, FOREIGN KEY (a) REFERENCES parent (id) ON DELETE CASCADE, CONSTRAINT keeps FOREIGN KEY (b) REFERENCES parent (id))
INSERT INTO parent VALUES (1), (2)
INSERT INTO child VALUES (1, 1, NULL), (2, NULL, 2)
INSERT INTO child VALUES (3, 3, NULL)
INSERT IGNORE INTO child VALUES (3, 3, NULL) -- differs: IGNORE
DELETE FROM parent WHERE id = 2
DELETE FROM parent WHERE id = 1
TRUNCATE TABLE parent
DROP TABLE parent
SET foreign_key_checks = 0
INSERT INTO child VALUES (3, 3, NULL)
TRUNCATE TABLE parent
DROP TABLE parent
CREATE TABLE parent (id int PRIMARY KEY)
SET foreign_key_checks = 1
INSERT INTO child VALUES (4, 4, NULL)
SELECT * FROM child
SHOW CREATE TABLE child
CREATE TABLE stamped (id int PRIMARY KEY, a int, at timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP)
INSERT INTO stamped VALUES (1, 1, '2001-01-01'), (2, 2, '2001-01-01'), (3, 1, DEFAULT)
UPDATE stamped SET a = 1
SELECT id, at > NOW() - INTERVAL 1 HOUR, MICROSECOND(at) FROM stamped
CREATE TABLE sticker (id int PRIMARY KEY)
ALTER TABLE sticker ADD size int NOT NULL DEFAULT 3, ADD tag uuid NOT NULL DEFAULT '00000000-0000-0000-0000-000000000001', ADD word varchar(9)
REPLACE INTO sticker (id, size) VALUES (1, NULL)
INSERT IGNORE INTO sticker (id, tag, word) VALUES (2, '0', x'61e282ffc3a9')
SELECT id, size, concat(tag), word FROM sticker
DROP TABLE sticker
-- Only AUTO_INCREMENT gives the insert id. Line ends beyond a column's length are cut.
CREATE SEQUENCE batch START WITH 500;
CREATE TABLE tagged (id int AUTO_INCREMENT PRIMARY KEY, batch bigint, tag varchar(3));
INSERT INTO tagged (batch, tag) VALUES (-NEXTVAL(batch), 'abc\t\r\n');
SELECT LAST_INSERT_ID(), tagged.* FROM tagged;
-- A row that stays as it was counts alike when the statement runs row by row.
CREATE TABLE spread (k varchar(9) PRIMARY KEY, n int) PARTITION BY KEY (k) PARTITIONS 2;
SET @former_mode = @@sql_mode, sql_mode = '';
REPLACE INTO spread VALUES ('a', 1), ('a', 1);
REPLACE INTO spread VALUES ('a', 2);
CREATE TABLE graded (g enum('low') PRIMARY KEY) PARTITION BY KEY (g) PARTITIONS 2;
REPLACE INTO graded VALUES ('none');
SET sql_mode = @former_mode;
-- A value of SET that does not fit is an error only if a row gets it.
CREATE TABLE capped (id int PRIMARY KEY, n tinyint unsigned, tag varchar(2));
INSERT INTO capped VALUES (1, 1, 'a') ON DUPLICATE KEY UPDATE n = -1;
INSERT INTO capped VALUES (1, 1, 'a') ON DUPLICATE KEY UPDATE n = -1;
UPDATE capped SET n = 256, tag = 'long' WHERE id = 2;
UPDATE capped SET id = 'x' WHERE n = 2;
UPDATE capped SET n = 256 WHERE id = 1;
SELECT * FROM capped;
