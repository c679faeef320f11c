-- Computed keys into grouping sets, grouped views and the subqueries of a full join.
CREATE TABLE sale (id int PRIMARY KEY, buyer int, kind int);
CREATE INDEX ON sale (buyer);
CREATE TABLE pick (id int PRIMARY KEY, n int);
CREATE VIEW total AS SELECT buyer, count(*) AS sales FROM sale GROUP BY buyer;
INSERT INTO sale SELECT i, i / 4, i % 3 FROM generate_series(1, 100) i;
INSERT INTO pick VALUES (1, 2), (2, 9), (3, NULL), (4, -7);
SELECT kind, count(*) FROM pick JOIN sale ON buyer = n + 1 GROUP BY ROLLUP (kind) ORDER BY 1;
SELECT kind, max(id) FROM sale WHERE buyer = (SELECT max(n) + 1 FROM pick) GROUP BY GROUPING SETS ((), (kind)) ORDER BY 1;
SELECT id, (SELECT sales FROM total WHERE buyer = n + 1) FROM pick ORDER BY 1;
SELECT a.id, b.id, (SELECT kind FROM sale WHERE id = b.n + 1) FROM pick a FULL JOIN pick b ON a.n = b.id ORDER BY 1, 2;
SELECT p.id, s.id FROM pick p FULL JOIN (SELECT id FROM sale WHERE buyer = (SELECT min(id) + 1 FROM pick)) s ON s.id = p.n ORDER BY 1, 2;
