-- Of equal strings, a split table returns the one in its first row.
-- unpartitioned: MariaDB too scans one partition after another
CREATE TABLE tag (id int PRIMARY KEY, name varchar(9), n int);
--> OK
INSERT INTO tag VALUES (37, 'aBc', 1), (74, 'xYz', 2), (111, 'ABC', 2), (148, 'XYZ', 1), (185, 'abc', 1), (222, 'xyz', 2), (259, 'Abc', 2), (296, 'Xyz', 1);
--> OK, 8 affected
SELECT name, count(*) AS c FROM tag GROUP BY name ORDER BY name;
--> [name text | c int]
--> aBc | 4
--> xYz | 4
SELECT name, n FROM tag WHERE id > 74 GROUP BY name, n ORDER BY name, n;
--> [name text | n int]
--> abc | 1
--> ABC | 2
--> XYZ | 1
--> xyz | 2
SELECT DISTINCT name FROM tag WHERE id > 37 ORDER BY name;
--> [name text]
--> ABC
--> xYz
SELECT max(name) AS high FROM tag WHERE id > 74;
--> [high text]
--> XYZ
SELECT n, min(name) AS low, max(name) AS high, count(*) AS c FROM tag GROUP BY n ORDER BY n;
--> [n int | low text | high text | c int]
--> 1 | aBc | XYZ | 4
--> 2 | ABC | xYz | 4
SELECT min(name) AS low, max(name) AS high, count(*) AS c FROM tag WHERE n = 3;
--> [low | high | c int]
--> NULL | NULL | 0
SELECT group_concat(DISTINCT name) AS names FROM tag;
--> [names text]
--> aBc,xYz
SELECT DISTINCT name FROM tag ORDER BY n, id;
--> [name text]
--> aBc
--> xYz
