-- A row needs its parent even if a later row of the statement overwrites it.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, parent_id int, FOREIGN KEY (parent_id) REFERENCES parent (id));
INSERT INTO parent VALUES (1), (2);
INSERT INTO child VALUES (1, 9), (1, 1) ON DUPLICATE KEY UPDATE parent_id = 2;
REPLACE INTO child VALUES (1, 9), (1, 1);
SELECT * FROM child;
-- A row that is only proposed needs none.
INSERT INTO child VALUES (1, 1), (1, 9) ON DUPLICATE KEY UPDATE parent_id = 2;
INSERT IGNORE INTO child VALUES (1, 9), (2, 1);
INSERT INTO child VALUES (1, 9), (1, 1) ON DUPLICATE KEY UPDATE parent_id = VALUES(parent_id);
SELECT * FROM child;
