-- Computed keys into grouping sets, grouped views and the subqueries of a full join.
CREATE TABLE sale (id int PRIMARY KEY, buyer int, kind int);
--> CREATE TABLE
CREATE INDEX ON sale (buyer);
--> CREATE INDEX
CREATE TABLE pick (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE VIEW total AS SELECT buyer, count(*) AS sales FROM sale GROUP BY buyer;
--> CREATE VIEW
INSERT INTO sale SELECT i, i / 4, i % 3 FROM generate_series(1, 100) i;
--> INSERT 0 100
INSERT INTO pick VALUES (1, 2), (2, 9), (3, NULL), (4, -7);
--> INSERT 0 4
SELECT kind, count(*) FROM pick JOIN sale ON buyer = n + 1 GROUP BY ROLLUP (kind) ORDER BY 1;
--> [kind int4 | count int8]
--> 0 | 3
--> 1 | 3
--> 2 | 2
--> NULL | 8
SELECT kind, max(id) FROM sale WHERE buyer = (SELECT max(n) + 1 FROM pick) GROUP BY GROUPING SETS ((), (kind)) ORDER BY 1;
--> [kind int4 | max int4]
--> 0 | 42
--> 1 | 43
--> 2 | 41
--> NULL | 43
SELECT id, (SELECT sales FROM total WHERE buyer = n + 1) FROM pick ORDER BY 1;
--> [id int4 | sales int8]
--> 1 | 4
--> 2 | 4
--> 3 | NULL
--> 4 | NULL
SELECT a.id, b.id, (SELECT kind FROM sale WHERE id = b.n + 1) FROM pick a FULL JOIN pick b ON a.n = b.id ORDER BY 1, 2;
--> [id int4 | id int4 | kind int4]
--> 1 | 2 | 1
--> 2 | NULL | NULL
--> 3 | NULL | NULL
--> 4 | NULL | NULL
--> NULL | 1 | 0
--> NULL | 3 | NULL
--> NULL | 4 | NULL
SELECT p.id, s.id FROM pick p FULL JOIN (SELECT id FROM sale WHERE buyer = (SELECT min(id) + 1 FROM pick)) s ON s.id = p.n ORDER BY 1, 2;
--> [id int4 | id int4]
--> 1 | NULL
--> 2 | 9
--> 3 | NULL
--> 4 | NULL
--> NULL | 8
--> NULL | 10
--> NULL | 11
