-- A row needs its parent even if a later row of the statement overwrites it.
CREATE TABLE parent (id int PRIMARY KEY);
--> OK
CREATE TABLE child (id int PRIMARY KEY, parent_id int, FOREIGN KEY (parent_id) REFERENCES parent (id));
--> OK
INSERT INTO parent VALUES (1), (2);
--> OK, 2 affected
INSERT INTO child VALUES (1, 9), (1, 1) ON DUPLICATE KEY UPDATE parent_id = 2;
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`child`, CONSTRAINT `child_ibfk_1` FOREIGN KE
REPLACE INTO child VALUES (1, 9), (1, 1);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`child`, CONSTRAINT `child_ibfk_1` FOREIGN KE
SELECT * FROM child;
--> [id | parent_id]
-- A row that is only proposed needs none.
INSERT INTO child VALUES (1, 1), (1, 9) ON DUPLICATE KEY UPDATE parent_id = 2;
--> OK, 3 affected
INSERT IGNORE INTO child VALUES (1, 9), (2, 1);
--> OK, 1 affected
INSERT INTO child VALUES (1, 9), (1, 1) ON DUPLICATE KEY UPDATE parent_id = VALUES(parent_id);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`child`, CONSTRAINT `child_ibfk_1` FOREIGN KE
SELECT * FROM child;
--> [id int | parent_id int]
--> 1 | 2
--> 2 | 1
