-- RAND(seed) has one series for each call and statement.
CREATE TABLE draw (id int PRIMARY KEY, a double DEFAULT rand(1), b double DEFAULT rand(1));
--> OK
INSERT INTO draw (id) VALUES (1), (2);
--> OK, 2 affected
INSERT INTO draw (id) VALUES (3);
--> OK, 1 affected
INSERT INTO draw VALUES (4, 0, 0), (5, 0, 0) RETURNING rand(1) AS a, rand(1) AS b;
--> [a double | b double]
--> 0.40540353712197724 | 0.40540353712197724
--> 0.8716141803857071 | 0.8716141803857071
INSERT INTO draw VALUES (4, 0, 0), (5, 0, 0) ON DUPLICATE KEY UPDATE a = rand(2);
--> OK, 4 affected
SELECT * FROM draw;
--> [id int | a double | b double]
--> 1 | 0.40540353712197724 | 0.40540353712197724
--> 2 | 0.8716141803857071 | 0.8716141803857071
--> 3 | 0.40540353712197724 | 0.40540353712197724
--> 4 | 0.6555866465490187 | 0
--> 5 | 0.12234661925802624 | 0
-- A subquery draws for each row of the outer query.
SELECT (SELECT rand(1)) AS r FROM draw;
--> [r double]
--> 0.04671454713373868
--> 0.09445909605776807
--> 0.1418603212962489
--> 0.40540353712197724
--> 0.8716141803857071
CREATE TABLE token (id int PRIMARY KEY, code char(36));
--> OK
INSERT INTO token (id) VALUES (1), (2), (3);
--> OK, 3 affected
UPDATE token SET code = (SELECT uuid() FROM draw LIMIT 1);
--> OK, 3 affected
SELECT count(DISTINCT code) AS codes FROM token;
--> [codes int]
--> 3
SET sql_mode = 'ONLY_FULL_GROUP_BY';
--> OK
SELECT count(*) AS n, (SELECT rand() < 2) AS drawn FROM token;
--> [n int | drawn int]
--> 3 | 1
-- SETVAL only moves forwards.
CREATE SEQUENCE ticket;
--> OK
SELECT LASTVAL(ticket) AS n;
--> [n]
--> NULL
SELECT SETVAL(ticket, 100) AS n;
--> [n int]
--> 100
SELECT NEXTVAL(ticket) AS n;
--> [n int]
--> 101
SELECT SETVAL(ticket, 50) AS n;
--> [n]
--> NULL
SELECT NEXTVAL(ticket) AS n;
--> [n int]
--> 102
SELECT SETVAL(ticket, 200, 0) AS n, LASTVAL(ticket) AS last;
--> [n int | last int]
--> 200 | 102
SELECT NEXTVAL(ticket) AS n;
--> [n int]
--> 200
