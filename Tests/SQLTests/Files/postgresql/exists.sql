-- EXISTS counts the rows that its query would return.
CREATE TABLE visit (id int PRIMARY KEY, guest int);
--> CREATE TABLE
INSERT INTO visit VALUES (1, 10), (2, 10), (3, 20);
--> INSERT 0 3
SELECT EXISTS (SELECT DISTINCT guest FROM visit OFFSET 1) AS two, EXISTS (SELECT DISTINCT guest FROM visit OFFSET 2) AS three;
--> [two bool | three bool]
--> t | f
SELECT count(*) FROM visit v WHERE EXISTS (SELECT DISTINCT guest FROM visit WHERE guest = v.guest OFFSET 1);
--> [count int8]
--> 0
-- An aggregate in ORDER BY makes one group.
SELECT EXISTS (SELECT 1 FROM visit WHERE id < 0 ORDER BY count(*));
--> [exists bool]
--> t
SELECT 1 AS one FROM visit ORDER BY count(*);
--> [one int4]
--> 1
