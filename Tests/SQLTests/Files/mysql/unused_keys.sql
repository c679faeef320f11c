-- Skipped rows, and those after a failed one, leave AUTO_INCREMENT where InnoDB does.
CREATE TABLE shelf (id int PRIMARY KEY);
--> OK
INSERT INTO shelf VALUES (1), (2), (3), (4), (5);
--> OK, 5 affected
CREATE TABLE book (id int AUTO_INCREMENT PRIMARY KEY, n int NOT NULL UNIQUE, copies tinyint DEFAULT 0, shelf int,
  FOREIGN KEY (shelf) REFERENCES shelf (id));
--> OK
SELECT count(*) FROM book;
--> [count(*) int]
--> 0
INSERT INTO book (n) VALUES (NULL), (1), (2);
--> ERROR 1048 23000: Column 'n' cannot be null
INSERT INTO book (n) VALUES (1);
--> OK, 1 affected, id 1
INSERT INTO book (n, copies) VALUES (2, 1), (3, 300), (4, 1);
--> ERROR 1264 22003: Out of range value for column 'copies' at row 2
INSERT INTO book (n) VALUES (2);
--> OK, 1 affected, id 5
-- unwrapped: after a stale route, the counter stays above the explicit values of the first attempt
INSERT INTO book (id, n) VALUES (100, 1);
--> ERROR 1062 23000: Duplicate entry '1' for key 'n'
-- unwrapped: after a stale route, the counter stays above the explicit values of the first attempt
INSERT INTO book (id, n, shelf) VALUES (20, 3, 1), (30, 4, 9), (40, 5, 1);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`book`, CONSTRAINT `book_ibfk_1` FOREIGN KEY 
INSERT INTO book (n) VALUES (3);
--> OK, 1 affected, id 21
INSERT INTO book (n) SELECT 5 - id FROM shelf WHERE id IN (1, 2, 5) UNION ALL SELECT -1 ORDER BY 1 DESC;
--> ERROR 1062 23000: Duplicate entry '3' for key 'n'
INSERT INTO book (n) VALUES (4);
--> OK, 1 affected, id 25
INSERT IGNORE INTO book (id, n) VALUES (NULL, 1), (200, 2), (NULL, 5), (50, 6), (NULL, 3), (NULL, 7);
--> OK, 3 affected, id 26
-- unwrapped: after a stale route, the counter stays above the explicit values of the first attempt
INSERT INTO book (id, n) VALUES (300, 1), (NULL, 2), (60, 8), (NULL, 3), (NULL, 9) ON DUPLICATE KEY UPDATE copies = copies + 1;
--> OK, 8 affected, id 61
INSERT IGNORE INTO book (n) SELECT id + 6 FROM shelf ORDER BY id RETURNING id, n;
--> [id int | n int]
--> 64 | 10
--> 65 | 11
INSERT INTO book (n) VALUES (12);
--> OK, 1 affected, id 67
SELECT id, n, copies FROM book ORDER BY n;
--> [id int | n int | copies int]
--> 1 | 1 | 1
--> 5 | 2 | 1
--> 21 | 3 | 1
--> 25 | 4 | 0
--> 26 | 5 | 0
--> 50 | 6 | 0
--> 51 | 7 | 0
--> 60 | 8 | 0
--> 61 | 9 | 0
--> 64 | 10 | 0
--> 65 | 11 | 0
--> 67 | 12 | 0
-- Without a generated value, IGNORE reports that of its last row, and the upsert of a query reports none.
-- unwrapped: after a stale route, the counter stays above the explicit values of the first attempt
INSERT IGNORE INTO book (id, n) VALUES (70, 13), (80, 1);
--> OK, 1 affected, id 80
INSERT INTO book (n) SELECT 1 ON DUPLICATE KEY UPDATE copies = 9;
--> OK, 2 affected
-- unwrapped: after a stale route, the counter stays above the explicit values of the first attempt
REPLACE INTO book (id, n) VALUES (90, NULL), (91, 14);
--> ERROR 1048 23000: Column 'n' cannot be null
INSERT INTO book (n) VALUES (14);
--> OK, 1 affected, id 72
-- Partitions pass values on too, and leave no gaps for reserved ones.
CREATE TABLE word (id int AUTO_INCREMENT, n int NOT NULL, hits int DEFAULT 0, PRIMARY KEY (id, n), UNIQUE (n))
  PARTITION BY HASH (n) PARTITIONS 2;
--> OK
INSERT IGNORE INTO word (n) VALUES (1), (1), (2), (2), (3);
--> OK, 3 affected, id 1
INSERT INTO word (n) VALUES (4), (1), (5);
--> ERROR 1062 23000: Duplicate entry '1' for key 'n'
INSERT INTO word (n) VALUES (6);
--> OK, 1 affected, id 5
SELECT * FROM word ORDER BY n;
--> [id int | n int | hits int]
--> 1 | 1 | 0
--> 2 | 2 | 0
--> 3 | 3 | 0
--> 5 | 6 | 0

-- If the table has any trigger, a query's explicit value is no insert id.
CREATE TABLE watched (id int AUTO_INCREMENT PRIMARY KEY, n int);
--> OK
INSERT INTO watched SELECT 1, 1;
--> OK, 1 affected, id 1
CREATE TRIGGER watched_delete BEFORE DELETE ON watched FOR EACH ROW SET @gone = 1;
--> OK
INSERT INTO watched SELECT 2, 1;
--> OK, 1 affected
INSERT IGNORE INTO watched SELECT id + 2, n FROM watched;
--> OK, 2 affected
CREATE TRIGGER watched_insert BEFORE INSERT ON watched FOR EACH ROW SET NEW.n = 2;
--> OK
REPLACE INTO watched SELECT 5, 1;
--> OK, 1 affected
INSERT INTO watched VALUES (6, 1);
--> OK, 1 affected, id 6
INSERT INTO watched SELECT NULL, 1;
--> OK, 1 affected, id 7
