CREATE TABLE score (id int PRIMARY KEY, team int);
--> CREATE TABLE
INSERT INTO score VALUES (1, 1), (2, 1), (3, 1), (4, 2), (5, NULL);
--> INSERT 0 5
-- An aggregate or a window before ANY and ALL belongs to the outer query.
SELECT team FROM score GROUP BY team HAVING count(*) >= ALL (SELECT count(*) FROM score GROUP BY team);
--> [team int4]
--> 1
SELECT team, count(*) > ANY (ARRAY(SELECT id FROM score)), max(id) < ALL (SELECT 4) FROM score GROUP BY team;
--> [team int4 | ?column? bool | ?column? bool]
--> 1 | t | t
--> 2 | f | f
--> NULL | f | f
SELECT id, row_number() OVER (ORDER BY id) > ALL (SELECT 3) FROM score ORDER BY id;
--> [id int4 | ?column? bool]
--> 1 | f
--> 2 | f
--> 3 | f
--> 4 | t
--> 5 | t
-- Subqueries see the keys of each grouping set.
SELECT team, (SELECT count(*) FROM score s WHERE s.team = score.team), count(*) >= ALL (SELECT 3) FROM score GROUP BY ROLLUP (team);
--> [team int4 | count int8 | ?column? bool]
--> 1 | 3 | t
--> 2 | 1 | f
--> NULL | 0 | f
--> NULL | 0 | t
