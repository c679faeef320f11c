-- Of equal strings, a split table returns the one in its first row.
CREATE TABLE tag (id int PRIMARY KEY, name varchar(9), n int);
INSERT INTO tag VALUES (37, 'aBc', 1), (74, 'xYz', 2), (111, 'ABC', 2), (148, 'XYZ', 1), (185, 'abc', 1), (222, 'xyz', 2), (259, 'Abc', 2), (296, 'Xyz', 1);
SELECT name, count(*) AS c FROM tag GROUP BY name ORDER BY name;
SELECT name, n FROM tag WHERE id > 74 GROUP BY name, n ORDER BY name, n;
SELECT DISTINCT name FROM tag WHERE id > 37 ORDER BY name;
SELECT max(name) AS high FROM tag WHERE id > 74;
SELECT n, min(name) AS low, max(name) AS high, count(*) AS c FROM tag GROUP BY n ORDER BY n;
SELECT min(name) AS low, max(name) AS high, count(*) AS c FROM tag WHERE n = 3;
SELECT group_concat(DISTINCT name) AS names FROM tag;
SELECT DISTINCT name FROM tag ORDER BY n, id;
