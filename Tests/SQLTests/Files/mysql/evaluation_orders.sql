-- A GROUP_CONCAT without ORDER BY keeps the order of the scan beside one that sorts.
-- unpartitioned: MariaDB too scans one partition after another
CREATE TABLE listed (id int PRIMARY KEY, a int);
--> OK
INSERT INTO listed VALUES (1, 3), (2, 1), (3, 2);
--> OK, 3 affected
SELECT GROUP_CONCAT(id) AS scanned, GROUP_CONCAT(id ORDER BY a) AS sorted FROM listed;
--> [scanned text | sorted text]
--> 1,2,3 | 2,3,1
SELECT JSON_OBJECTAGG(id, a) AS scanned, JSON_ARRAYAGG(id ORDER BY a) AS sorted FROM listed;
--> [scanned text | sorted text]
--> {"1":3, "2":1, "3":2} | [2,3,1]
-- In a stored program too, an unset variable stays NULL for the whole statement.
CREATE TABLE noted (id int PRIMARY KEY, n int);
--> OK
CREATE TRIGGER noting BEFORE INSERT ON noted FOR EACH ROW SET @n = NEW.id;
--> OK
CREATE TABLE cause (id int PRIMARY KEY);
--> OK
CREATE TRIGGER causing AFTER INSERT ON cause FOR EACH ROW INSERT INTO noted VALUES (NEW.id, @n), (NEW.id + 1, @n);
--> OK
INSERT INTO cause VALUES (1);
--> OK, 1 affected
INSERT INTO cause VALUES (3);
--> OK, 1 affected
SELECT n FROM noted ORDER BY id;
--> [n int]
--> NULL
--> NULL
--> 2
--> 3
