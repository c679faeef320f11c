-- Queries for which SQLite 3.40.1 and 3.46.1 give wrong rows if they are written plainly.
CREATE TABLE wanted (id int PRIMARY KEY, part int);
--> CREATE TABLE
CREATE TABLE sent (id int PRIMARY KEY, part int, bin int);
--> CREATE TABLE
CREATE INDEX ON wanted (part);
--> CREATE INDEX
CREATE INDEX ON sent (part, (coalesce(bin, -1)));
--> CREATE INDEX
CREATE INDEX ON sent (part, bin);
--> CREATE INDEX
INSERT INTO wanted VALUES (1, 10), (2, NULL), (3, 13);
--> INSERT 0 3
INSERT INTO sent VALUES (1, 10, 4), (2, 11, 5), (3, 12, 6), (4, 13, NULL);
--> INSERT 0 4
-- A row without a partner has its own value of an indexed expression.
SELECT s.id, coalesce(s.bin, -1) FROM wanted w FULL JOIN sent s ON s.part = w.part ORDER BY 1, w.id;
--> [id int4 | coalesce int4]
--> 1 | 4
--> 2 | 5
--> 3 | 6
--> 4 | -1
--> NULL | -1
SELECT s.id, coalesce(s.bin, -1) FROM wanted w RIGHT JOIN sent s ON s.part = w.part ORDER BY 1;
--> [id int4 | coalesce int4]
--> 1 | 4
--> 2 | 5
--> 3 | 6
--> 4 | -1
-- NULL equals no NULL, also if an index has the subquery's columns in another order.
SELECT id, (bin, part) IN (SELECT bin, part FROM sent), (bin, part) NOT IN (SELECT bin, part FROM sent) FROM sent ORDER BY id;
--> [id int4 | ?column? bool | ?column? bool]
--> 1 | t | f
--> 2 | t | f
--> 3 | t | f
--> 4 | NULL | NULL
DELETE FROM sent WHERE (bin, part) IN (SELECT bin, part FROM sent);
--> DELETE 3
SELECT id FROM sent;
--> [id int4]
--> 4
