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
INSERT INTO book (id, n) VALUES (100, 1);
--> ERROR 1062 23000: Duplicate entry '1' for key 'n'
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
INSERT IGNORE INTO book (id, n) VALUES (70, 13), (80, 1);
--> OK, 1 affected, id 80
INSERT INTO book (n) SELECT 1 ON DUPLICATE KEY UPDATE copies = 9;
--> OK, 2 affected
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

-- A query's skipped explicit value advances the counter, but the values of the reserved block come first.
CREATE TABLE offer (place int PRIMARY KEY, id int, n int);
--> OK
INSERT INTO offer VALUES (1, 6, 1), (2, NULL, 1), (3, 21, 1), (4, NULL, 2), (5, NULL, 3), (6, NULL, 4), (7, 40, 1), (8, NULL, 1), (9, NULL, 5);
--> OK, 9 affected
CREATE TABLE taken (id int AUTO_INCREMENT PRIMARY KEY, n int UNIQUE, hits tinyint DEFAULT 0);
--> OK
INSERT IGNORE INTO taken (id, n) SELECT id, n FROM offer ORDER BY place;
--> OK, 5 affected, id 7
INSERT INTO taken (n) VALUES (6);
--> OK, 1 affected, id 45
INSERT INTO taken (id, n) SELECT id + 100, n + 10 FROM offer WHERE place < 8 ORDER BY place ON DUPLICATE KEY UPDATE hits = hits + 1;
--> OK, 10 affected, id 107
INSERT INTO taken (n) VALUES (20);
--> OK, 1 affected, id 141
SELECT * FROM taken ORDER BY n;
--> [id int | n int | hits int]
--> 6 | 1 | 0
--> 7 | 2 | 0
--> 22 | 3 | 0
--> 23 | 4 | 0
--> 24 | 5 | 0
--> 45 | 6 | 0
--> 106 | 11 | 3
--> 107 | 12 | 0
--> 122 | 13 | 0
--> 123 | 14 | 0
--> 141 | 20 | 0
-- A failed INSERT leaves the same gap in a routine.
CREATE FUNCTION take_all() RETURNS int BEGIN
  DECLARE CONTINUE HANDLER FOR 1062 BEGIN END;
  INSERT INTO taken (n) SELECT IF(place = 1, 1, place + 30) FROM offer ORDER BY place;
  RETURN 1; END;
--> OK
SELECT take_all() AS done;
--> [done int]
--> 1
INSERT INTO taken (n) VALUES (21);
--> OK, 1 affected, id 143
-- A failed UPDATE of the column draws each value of a sequence once.
CREATE SEQUENCE step;
--> OK
UPDATE taken SET id = id + 1000, hits = NEXTVAL(step) * 50 ORDER BY id;
--> ERROR 1264 22003: Out of range value for column 'hits' at row 3
SELECT NEXTVAL(step) AS next;
--> [next int]
--> 4
-- A handler continues after the only row of a query has failed, although a second try would succeed.
CREATE SEQUENCE guess START WITH 6;
--> OK
CREATE FUNCTION take_next() RETURNS int BEGIN
  DECLARE EXIT HANDLER FOR 1062 RETURN 0;
  INSERT INTO taken (n) SELECT NEXTVAL(guess);
  RETURN 1; END;
--> OK
SELECT take_next() AS done;
--> [done int]
--> 0
SELECT NEXTVAL(guess) AS next;
--> [next int]
--> 7
