-- Bounds and limits that pass into subqueries, and joins with barriers.
CREATE TABLE ticket (id int PRIMARY KEY, team int NOT NULL, made int, closed boolean);
--> CREATE TABLE
CREATE TABLE team (id int PRIMARY KEY, name text);
--> CREATE TABLE
CREATE INDEX ON ticket (made);
--> CREATE INDEX
CREATE INDEX ON ticket (team);
--> CREATE INDEX
INSERT INTO ticket SELECT g, g % 4, nullif(g * 7 % 23, 5), g % 3 = 0 FROM generate_series(1, 20) g;
--> INSERT 0 20
INSERT INTO team VALUES (0, 'red'), (1, 'blue'), (3, NULL), (8, 'none');
--> INSERT 0 4
CREATE VIEW numbered AS SELECT id, team, row_number() OVER (ORDER BY made DESC, id) AS n FROM ticket WHERE NOT closed;
--> CREATE VIEW
SELECT id, n FROM numbered WHERE n BETWEEN 2 AND 4 ORDER BY n;
--> [id int4 | n int8]
--> 13 | 2
--> 16 | 3
--> 19 | 4
SELECT id, n FROM numbered WHERE n < 5 AND team = 1 ORDER BY n;
--> [id int4 | n int8]
--> 13 | 2
SELECT id, n FROM numbered WHERE n = 3;
--> [id int4 | n int8]
--> 16 | 3
SELECT id, n FROM numbered WHERE n <= -1;
--> [id int4 | n int8]
SELECT id, n FROM numbered WHERE n < 2.5 ORDER BY n;
--> [id int4 | n int8]
--> 4 | 1
--> 13 | 2
SELECT id, n FROM numbered WHERE n < 2 OR team = 2 ORDER BY n;
--> [id int4 | n int8]
--> 4 | 1
--> 2 | 5
--> 14 | 10
--> 10 | 14
SELECT t.id, n FROM team t LEFT JOIN numbered s ON s.id = t.id WHERE n <= 20 ORDER BY 1;
--> [id int4 | n int8]
--> 1 | 9
--> 8 | 7
SELECT t.id, n FROM team t LEFT JOIN numbered s ON s.id = t.id WHERE n <= 2 OR n IS NULL ORDER BY 1;
--> [id int4 | n int8]
--> 0 | NULL
--> 3 | NULL
SELECT t.id, n FROM team t FULL JOIN numbered s ON s.id = t.id WHERE n <= 3 ORDER BY 2;
--> [id int4 | n int8]
--> NULL | 1
--> NULL | 2
--> NULL | 3
WITH s AS (SELECT * FROM numbered) SELECT id, (SELECT max(n) FROM s) FROM s WHERE n = 1;
--> [id int4 | max int8]
--> 4 | 14
SELECT id, total FROM (SELECT id, count(*) OVER () AS total, row_number() OVER (ORDER BY id) AS n FROM ticket) s WHERE n = 2;
--> [id int4 | total int8]
--> 2 | 20
SELECT id FROM (SELECT id, row_number() OVER (PARTITION BY team ORDER BY id) AS n FROM ticket) s WHERE n = 1 ORDER BY 1;
--> [id int4]
--> 1
--> 2
--> 3
--> 4
SELECT t.id, s.id FROM team t, LATERAL (SELECT id, row_number() OVER (ORDER BY id) AS n FROM ticket WHERE team = t.id) s
  WHERE n = 2 ORDER BY 1;
--> [id int4 | id int4]
--> 0 | 8
--> 1 | 5
--> 3 | 7
SELECT id FROM (SELECT id, row_number() OVER (ORDER BY id) AS n FROM ticket ORDER BY id DESC OFFSET 5) s WHERE n <= 2 ORDER BY 1;
--> [id int4]
--> 1
--> 2
PREPARE first(int) AS SELECT id FROM numbered WHERE n <= $1 ORDER BY n;
--> PREPARE
EXECUTE first(2);
--> [id int4]
--> 13
--> 4
EXECUTE first(-2);
--> [id int4]
EXECUTE first(NULL);
--> [id int4]
CREATE VIEW totals AS SELECT team, count(*) AS n, max(made) AS last FROM ticket GROUP BY team HAVING min(id) > 1;
--> CREATE VIEW
SELECT * FROM totals ORDER BY team DESC LIMIT 2 OFFSET 1;
--> [team int4 | n int8 | last int4]
--> 2 | 5 | 19
--> 0 | 5 | 20
SELECT * FROM totals WHERE team > 0 ORDER BY team LIMIT 1;
--> [team int4 | n int8 | last int4]
--> 2 | 5 | 19
SELECT * FROM totals WHERE last < 21 ORDER BY team LIMIT 1;
--> [team int4 | n int8 | last int4]
--> 0 | 5 | 20
SELECT * FROM totals ORDER BY last, team LIMIT 1;
--> [team int4 | n int8 | last int4]
--> 2 | 5 | 19
SELECT min(made), max(made), max(id) FROM ticket WHERE closed;
--> [min int4 | max int4 | max int4]
--> 11 | 21 | 18
SELECT min(made), max(made) FROM ticket WHERE closed AND team > 9;
--> [min int4 | max int4]
--> NULL | NULL
SELECT EXISTS (SELECT FROM ticket WHERE team = 2), EXISTS (SELECT FROM ticket WHERE team = 9), EXISTS (SELECT FROM ticket OFFSET 20),
  EXISTS (SELECT FROM ticket OFFSET 19), EXISTS (SELECT max(id) FROM ticket WHERE false), NOT EXISTS (SELECT FROM ticket, team),
  EXISTS (SELECT id FROM team EXCEPT SELECT id FROM ticket);
--> [exists bool | exists bool | exists bool | exists bool | exists bool | ?column? bool | exists bool]
--> t | f | f | t | t | f | t
CREATE VIEW shown WITH (security_barrier) AS SELECT * FROM ticket WHERE team <> 2;
--> CREATE VIEW
SELECT min(id), max(id), count(*) FROM shown WHERE made > 3;
--> [min int4 | max int4 | count int8]
--> 1 | 19 | 12
SELECT count(*) FROM shown WHERE 10 / (team - 2) < 0;
--> [count int8]
--> 10
SELECT sum(10 / (s.team - 2)) FROM shown s JOIN team t ON t.id = s.id;
--> [sum int8]
--> -5
SELECT s.id, 10 / (s.team - 2) FROM shown s LEFT JOIN team t ON t.id = s.team ORDER BY made DESC, s.id LIMIT 4;
--> [id int4 | ?column? int4]
--> 4 | -5
--> 13 | -10
--> 3 | 10
--> 16 | -5
SELECT t.id, s.made FROM team t LEFT JOIN shown s ON s.id = t.id ORDER BY 1;
--> [id int4 | made int4]
--> 0 | NULL
--> 1 | 7
--> 3 | 21
--> 8 | 10
DELETE FROM ticket WHERE id IN (SELECT id FROM ticket WHERE closed ORDER BY made LIMIT 2) RETURNING id;
--> [id int4]
--> 15
--> 18
--> DELETE 2
UPDATE team SET name = s.n FROM (SELECT team, count(*) AS n FROM ticket GROUP BY 1) s WHERE s.team = id RETURNING id, name;
--> [id int4 | name text]
--> 0 | 5
--> 1 | 5
--> 3 | 4
--> UPDATE 3
CREATE FUNCTION "<>"(a int, b int) RETURNS boolean IMMUTABLE COST 0.001 LANGUAGE plpgsql AS 'BEGIN RETURN 10 / (a - b) <> 0; END';
--> CREATE FUNCTION
SELECT count(*) FROM shown WHERE "<>"(team, 2);
--> [count int8]
--> 14
