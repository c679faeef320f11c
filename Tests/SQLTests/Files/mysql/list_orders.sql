-- A GROUP_CONCAT without ORDER BY keeps the order of the scan beside one that sorts.
CREATE TABLE listed (id int PRIMARY KEY, a int);
INSERT INTO listed VALUES (1, 3), (2, 1), (3, 2);
SELECT GROUP_CONCAT(id) AS scanned, GROUP_CONCAT(id ORDER BY a) AS sorted FROM listed;
