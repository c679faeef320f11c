-- LIMIT shows the index that a scan follows.
-- unpartitioned: partitions are scanned one after another
CREATE TABLE box (id int PRIMARY KEY, width int, depth int, name varchar(9), KEY by_width (width), KEY by_depth (depth), KEY (name));
--> OK
INSERT INTO box VALUES (1, 4, 2, 'a'), (2, 3, 4, 'A'), (3, 2, 1, 'é'), (4, 1, 3, 'a ');
--> OK, 4 affected
SELECT id, name FROM box FORCE INDEX (by_width) WHERE width > 0 AND depth > 0 LIMIT 1;
--> [id int | name text]
--> 4 | "a "
SELECT id, name FROM box b FORCE KEY (BY_DEPTH) WHERE width > 0 AND depth > 0 LIMIT 1;
--> [id int | name text]
--> 3 | é
SELECT id, name FROM box FORCE INDEX FOR JOIN (by_depth) WHERE width > 0 AND depth > 0 LIMIT 1;
--> [id int | name text]
--> 3 | é
SELECT id, name FROM box IGNORE INDEX (by_width) WHERE width < 3 LIMIT 1;
--> [id int | name text]
--> 3 | é
SELECT id, name FROM box USE INDEX () WHERE width < 3 AND depth < 4 LIMIT 1;
--> [id int | name text]
--> 3 | é
SELECT id FROM box USE INDEX (PRIMARY) LIMIT 1;
--> [id int]
--> 1
SELECT id FROM box IGNORE INDEX FOR ORDER BY (by_width) WHERE width < 3 ORDER BY width DESC;
--> [id int]
--> 3
--> 4
UPDATE box FORCE INDEX (by_width) SET depth = 9 WHERE width > 0 LIMIT 1;
--> OK, 1 affected
SELECT id FROM box WHERE depth = 9;
--> [id int]
--> 4
SELECT id FROM box USE INDEX (by_height);
--> ERROR 1176 42000: Key 'by_height' doesn't exist in table 'box'
UPDATE box IGNORE INDEX (by_height) SET depth = 0;
--> ERROR 1176 42000: Key 'by_height' doesn't exist in table 'box'
-- A comparison that converts its column finds the same rows by an index.
SELECT id FROM box WHERE id = 2.0 OR id = 3.5;
--> [id int]
--> 2
SELECT id FROM box WHERE width IN (1.0, 3e0);
--> [id int]
--> 2
--> 4
SELECT id FROM box WHERE width > -0.5 AND width < 2.5;
--> [id int]
--> 3
--> 4
SELECT id FROM box WHERE id > 1e30;
--> [id]
SELECT id FROM box WHERE name = BINARY 'a';
--> [id int]
--> 1
SELECT id FROM box WHERE BINARY name IN ('A', 'é');
--> [id int]
--> 2
--> 3
SELECT id FROM box WHERE BINARY name = x'ff';
--> [id]
CREATE TABLE old_text (id int PRIMARY KEY, name varchar(9) CHARACTER SET latin1, KEY (name));
--> OK
INSERT INTO old_text VALUES (1, 'é');
--> OK, 1 affected
SELECT id FROM old_text WHERE name = x'e9';
--> [id int]
--> 1
CREATE TABLE large (id bigint PRIMARY KEY, n bigint, KEY (n));
--> OK
INSERT INTO large VALUES (1, 9007199254740992), (2, 9007199254740993), (3, 5);
--> OK, 3 affected
SELECT id FROM large WHERE n = 9007199254740993.0;
--> [id int]
--> 2
SELECT id FROM large WHERE n >= 5e0 AND n <= 9007199254740992.5;
--> [id int]
--> 1
--> 3
-- An operand of a set operation takes no ORDER BY, although several indexes compete for it.
SELECT id FROM box WHERE width = 4 AND depth = 2 UNION SELECT 7;
--> [id int]
--> 1
--> 7
SELECT 7 AS id UNION ALL SELECT id FROM box WHERE width IS NOT NULL AND name = 'é';
--> [id int]
--> 3
--> 7
WITH RECURSIVE chain AS (SELECT id FROM box WHERE width = 4 AND depth = 2 UNION ALL SELECT id + 1 FROM chain WHERE id < 2) SELECT id FROM chain;
--> [id int]
--> 1
--> 2
