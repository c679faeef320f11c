-- A row that is skipped or updated leaves its AUTO_INCREMENT value to the next row.
CREATE TABLE tag (id int AUTO_INCREMENT PRIMARY KEY, n int UNIQUE, hits int DEFAULT 0);
--> OK
INSERT IGNORE INTO tag (n) VALUES (1), (1), (2), (1), (3);
--> OK, 3 affected, id 1
INSERT INTO tag (n) VALUES (1), (4), (2), (5) ON DUPLICATE KEY UPDATE hits = hits + 1;
--> OK, 6 affected, id 6
SELECT last_insert_id() AS id;
--> [id int]
--> 6
INSERT IGNORE INTO tag (n) SELECT n + 1 FROM tag ORDER BY n;
--> OK, 1 affected, id 10
INSERT IGNORE INTO tag (n) SELECT n + 1 FROM tag ORDER BY n DESC;
--> OK, 1 affected, id 11
INSERT INTO tag (n) VALUES (8);
--> OK, 1 affected, id 14
SELECT * FROM tag;
--> [id int | n int | hits int]
--> 1 | 1 | 1
--> 10 | 6 | 0
--> 11 | 7 | 0
--> 14 | 8 | 0
--> 2 | 2 | 1
--> 3 | 3 | 0
--> 6 | 4 | 0
--> 7 | 5 | 0
-- With triggers, VALUES still reserves a value for each row.
CREATE TRIGGER counted BEFORE INSERT ON tag FOR EACH ROW SET NEW.hits = (SELECT count(*) FROM tag);
--> OK
INSERT INTO tag (id, n) VALUES (50, 10), (NULL, 11), (40, 12), (NULL, 13);
--> OK, 4 affected, id 51
INSERT IGNORE INTO tag (n) VALUES (1), (14), (2), (15);
--> OK, 2 affected, id 55
INSERT INTO tag (n) VALUES (16), (1), (17), (18);
--> ERROR 1062 23000: Duplicate entry '1' for key 'n'
INSERT INTO tag (n) VALUES (19);
--> OK, 1 affected, id 63
SELECT * FROM tag WHERE n >= 10;
--> [id int | n int | hits int]
--> 40 | 12 | 10
--> 50 | 10 | 8
--> 51 | 11 | 9
--> 52 | 13 | 11
--> 55 | 14 | 12
--> 56 | 15 | 13
--> 63 | 19 | 14
