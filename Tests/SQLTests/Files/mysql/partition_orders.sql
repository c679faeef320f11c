-- A scan reads range and list partitions in the order of their definition, wherever they lie.
CREATE TABLE sale (id int, region int, amount int, PRIMARY KEY (id, region)) PARTITION BY LIST (region)
  (PARTITION west VALUES IN (4), PARTITION east VALUES IN (1), PARTITION north VALUES IN (3), PARTITION south VALUES IN (2));
--> OK
INSERT INTO sale VALUES (1, 1, 10), (2, 2, 20), (3, 3, 30), (4, 4, 40), (5, 1, 50), (6, 2, 60), (7, 3, 70), (8, 4, 80);
--> OK, 8 affected
SELECT GROUP_CONCAT(amount) AS amounts FROM sale;
--> [amounts text]
--> 40,80,10,50,30,70,20,60
SELECT * FROM sale LIMIT 2, 3;
--> [id int | region int | amount int]
--> 1 | 1 | 10
--> 3 | 3 | 30
--> 5 | 1 | 50
-- A search in an index merges them.
SELECT GROUP_CONCAT(amount) AS amounts FROM sale WHERE id BETWEEN 3 AND 5;
--> [amounts text]
--> 30,40,50
-- Without a key, and with partitions that are newer than the next one.
CREATE TABLE reading (day int) PARTITION BY RANGE (day)
  (PARTITION early VALUES LESS THAN (20), PARTITION late VALUES LESS THAN (30), PARTITION rest VALUES LESS THAN MAXVALUE);
--> OK
ALTER TABLE reading REORGANIZE PARTITION early INTO (PARTITION one VALUES LESS THAN (10), PARTITION two VALUES LESS THAN (20));
--> OK
INSERT INTO reading VALUES (35), (25), (15), (5);
--> OK, 4 affected
SELECT GROUP_CONCAT(day) AS days FROM reading;
--> [days text]
--> 5,15,25,35
SELECT day FROM reading LIMIT 3;
--> [day int]
--> 15
--> 25
--> 5
CREATE TABLE numbered (place int AUTO_INCREMENT PRIMARY KEY, day int);
--> OK
INSERT INTO numbered (day) SELECT day FROM reading;
--> OK, 4 affected, id 1
SELECT day FROM numbered ORDER BY place;
--> [day int]
--> 5
--> 15
--> 25
--> 35
-- A group's first row, in that order, gives its other columns and its spelling.
CREATE TABLE visit (id int, day int, guest int, name varchar(9), amount int, PRIMARY KEY (id, day)) PARTITION BY RANGE (day)
  (PARTITION one VALUES LESS THAN (10), PARTITION two VALUES LESS THAN (20), PARTITION rest VALUES LESS THAN MAXVALUE);
--> OK
INSERT INTO visit VALUES (1, 25, 1, 'ann', 1), (2, 15, 1, 'Ann', 9), (3, 15, 1, 'ANN', 2), (4, 15, 2, 'bob', 3), (5, 5, 2, 'Bob', 8),
  (6, 5, 2, 'BOB', 4);
--> OK, 6 affected
SELECT guest, amount, COUNT(*) AS n FROM visit GROUP BY guest;
--> [guest int | amount int | n int]
--> 1 | 9 | 3
--> 2 | 8 | 3
SELECT guest, amount FROM visit GROUP BY guest ORDER BY MAX(id) LIMIT 1;
--> [guest int | amount int]
--> 1 | 9
SELECT amount, MIN(amount) AS least FROM visit;
--> [amount int | least int]
--> 8 | 1
SELECT * FROM (SELECT name FROM visit GROUP BY guest) g LIMIT 2;
--> [name text]
--> Ann
--> Bob
SELECT DISTINCT name FROM visit;
--> [name text]
--> Ann
--> Bob
INSERT INTO reading VALUES (3);
--> OK, 1 affected
SELECT day, COUNT(*) AS n FROM reading;
--> [day int | n int]
--> 5 | 5
-- differs in pieces: pieces without a key do not keep the order of insertion
--< [day int | n int]
--< 3 | 5
SELECT name, amount, COUNT(*) AS n FROM visit GROUP BY name LIMIT 1;
--> [name text | amount int | n int]
--> Ann | 9 | 3
SELECT name, amount, MAX(id) AS last FROM visit GROUP BY name ORDER BY name DESC LIMIT 1;
--> [name text | amount int | last int]
--> Bob | 8 | 6
