-- A row that is skipped or updated leaves its AUTO_INCREMENT value to the next row.
-- unpartitioned: a partitioned table leaves a gap instead
CREATE TABLE tag (id int AUTO_INCREMENT PRIMARY KEY, n int UNIQUE, hits int DEFAULT 0);
INSERT IGNORE INTO tag (n) VALUES (1), (1), (2), (1), (3);
INSERT INTO tag (n) VALUES (1), (4), (2), (5) ON DUPLICATE KEY UPDATE hits = hits + 1;
SELECT last_insert_id() AS id;
INSERT IGNORE INTO tag (n) SELECT n + 1 FROM tag ORDER BY n;
INSERT IGNORE INTO tag (n) SELECT n + 1 FROM tag ORDER BY n DESC;
INSERT INTO tag (n) VALUES (8);
SELECT * FROM tag;
-- With triggers, VALUES still reserves a value for each row.
CREATE TRIGGER counted BEFORE INSERT ON tag FOR EACH ROW SET NEW.hits = (SELECT count(*) FROM tag);
INSERT INTO tag (id, n) VALUES (50, 10), (NULL, 11), (40, 12), (NULL, 13);
INSERT IGNORE INTO tag (n) VALUES (1), (14), (2), (15);
INSERT INTO tag (n) VALUES (16), (1), (17), (18);
INSERT INTO tag (n) VALUES (19);
SELECT * FROM tag WHERE n >= 10;
