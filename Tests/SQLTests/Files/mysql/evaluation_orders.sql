-- A GROUP_CONCAT without ORDER BY keeps the order of the scan beside one that sorts.
CREATE TABLE listed (id int PRIMARY KEY, a int);
INSERT INTO listed VALUES (1, 3), (2, 1), (3, 2);
SELECT GROUP_CONCAT(id) AS scanned, GROUP_CONCAT(id ORDER BY a) AS sorted FROM listed;
-- In a stored program too, an unset variable stays NULL for the whole statement.
CREATE TABLE noted (id int PRIMARY KEY, n int);
CREATE TRIGGER noting BEFORE INSERT ON noted FOR EACH ROW SET @n = NEW.id;
CREATE TABLE cause (id int PRIMARY KEY);
CREATE TRIGGER causing AFTER INSERT ON cause FOR EACH ROW INSERT INTO noted VALUES (NEW.id, @n), (NEW.id + 1, @n);
INSERT INTO cause VALUES (1);
INSERT INTO cause VALUES (3);
SELECT n FROM noted ORDER BY id;
