CREATE TABLE team (id int PRIMARY KEY, Name varchar(20) NOT NULL)
CREATE TABLE person (id int PRIMARY KEY, name varchar(20), team_id int, pay decimal(8,2), born date, size enum('small','medium','large'), KEY (name)) PARTITION BY HASH (id) PARTITIONS 4
INSERT INTO team VALUES (1, 'Red'), (2, 'blue'), (3, 'Empty')
INSERT INTO person VALUES (1, 'ada', 1, 100.5, '1990-05-01', 'large'), (2, 'Bob', 1, 200, '1985-12-24', 'small'), (3, 'Émile', 2, NULL, NULL, 'medium'), (4, 'carl', NULL, 50, '2000-01-01', NULL), (5, NULL, 2, 75.25, '1990-07-07', 'small')
SELECT * FROM person ORDER BY name
SELECT id FROM person ORDER BY name DESC LIMIT 1, 2
SELECT id FROM person ORDER BY BINARY name LIMIT 2 OFFSET 3
SELECT id FROM person ORDER BY name COLLATE utf8mb4_bin LIMIT 18446744073709551615 OFFSET 1
SELECT id, size, size + 0 FROM person ORDER BY size, id
SELECT ID, NAME, team.name, compat.team.id FROM team
SELECT id FROM person WHERE name = 'ADA ' OR name = 'emile'
SELECT id FROM person WHERE name IN ('BOB', 'Carl') AND name COLLATE utf8mb4_bin <> 'bob'
SELECT id FROM person WHERE name LIKE 'e%' OR name LIKE '%L'
SELECT id FROM person WHERE id = '2'
SELECT id FROM person WHERE id = '2x'
SELECT id FROM person WHERE id = '2.5'
SELECT id FROM person WHERE id IN ('1', 3) AND pay > '100.1'
SELECT id FROM person WHERE name = 0
SELECT id FROM person WHERE born = '1990-05-01'
SELECT id FROM person WHERE born < '1990-05-01 10:00'
SELECT id FROM person WHERE born BETWEEN 19900101 AND '1999-1-1'
SELECT id FROM person WHERE team_id AND NOT pay <=> NULL
SELECT id FROM person WHERE size = 'SMALL' OR size = 3
SELECT COUNT(*), COUNT(pay), SUM(pay), AVG(pay), SUM(id), AVG(id), MIN(name), MAX(name), MAX(born), SUM(id > 2) FROM person
SELECT SUM(pay), AVG(id), MAX(id), COUNT(*), IFNULL(SUM(pay), 0), BIT_OR(id) FROM person WHERE 0
SELECT COUNT(DISTINCT team_id), COUNT(DISTINCT team_id, size), SUM(DISTINCT team_id), BIT_AND(id), BIT_XOR(id) FROM person
SELECT ROUND(STDDEV(id), 3), VAR_SAMP(id) FROM person
SELECT team_id, GROUP_CONCAT(name ORDER BY id DESC SEPARATOR '|') FROM person GROUP BY team_id
SELECT GROUP_CONCAT(DISTINCT team_id), GROUP_CONCAT(id, ':', size ORDER BY id) FROM person
SELECT JSON_ARRAYAGG(Name ORDER BY id), JSON_OBJECTAGG(id, Name) FROM team
SELECT team_id, COUNT(*) AS n FROM person GROUP BY team_id HAVING n > 1 ORDER BY n + 1, 1 -- differs: accepted
SELECT YEAR(born) y, SUM(pay) pay FROM person GROUP BY y HAVING SUM(pay) > 60 ORDER BY pay
SELECT id * 2 AS twice FROM person HAVING twice > 6
SELECT t.Name, COUNT(p.id) FROM team t LEFT JOIN person p ON p.team_id = t.id GROUP BY p.team_id
SELECT name, pay FROM person GROUP BY born
SELECT team_id, SUM(pay) FROM person WHERE team_id GROUP BY team_id WITH ROLLUP
SELECT DISTINCT Name FROM team ORDER BY id DESC
SELECT DISTINCT name FROM person ORDER BY id DESC
SELECT team_id FROM person GROUP BY team_id ORDER BY NULL LIMIT 0
SELECT STRAIGHT_JOIN SQL_NO_CACHE p.id FROM person p FORCE INDEX (name) STRAIGHT_JOIN team t USE INDEX (PRIMARY) ON t.id = p.team_id
SELECT COUNT(*) FROM person JOIN team
SELECT * FROM team JOIN person USING (ID) WHERE id = 1
SELECT t.id, p.id FROM person p RIGHT OUTER JOIN team t ON p.team_id = t.id
SELECT t.id, p.id FROM team t LEFT JOIN (person p, team u) ON p.team_id = t.id AND u.id = p.id
SELECT id FROM team WHERE id NOT IN (SELECT team_id FROM person WHERE team_id IS NOT NULL)
SELECT id FROM team WHERE 'RED' IN (SELECT Name FROM team) AND id IN (SELECT '1')
SELECT id FROM person WHERE pay >= ALL (SELECT pay FROM person WHERE pay) OR id = ANY (SELECT 5)
SELECT id, (SELECT COUNT(*) FROM person p WHERE p.team_id = t.id), EXISTS (SELECT 1 FROM person WHERE team_id = t.id) FROM team t
SELECT ((SELECT MAX(id) FROM team) + 1) * 2
SELECT (SELECT id FROM team)
SELECT (SELECT id, id FROM team LIMIT 1)
SELECT id FROM team UNION SELECT 'x' UNION SELECT NULL
SELECT NULL AS a UNION ALL SELECT 1.5 UNION ALL SELECT 2 ORDER BY A
SELECT COUNT(*) FROM (SELECT 'a' UNION SELECT 'A') u
(SELECT id FROM team ORDER BY id DESC LIMIT 1) UNION ALL (SELECT id FROM person ORDER BY id LIMIT 2) ORDER BY id LIMIT 2
SELECT id FROM person EXCEPT SELECT id FROM team INTERSECT SELECT 1
SELECT 1 UNION SELECT 1, 2
WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 4) SELECT * FROM n
SELECT id, ROW_NUMBER() OVER (ORDER BY name), RANK() OVER w, SUM(pay) OVER (PARTITION BY team_id), LAG(id) OVER (ORDER BY id) FROM person WINDOW w AS (ORDER BY team_id) ORDER BY id
SELECT id, AVG(id) OVER (ORDER BY id ROWS BETWEEN 1 PRECEDING AND CURRENT ROW), MAX(name) OVER () FROM person
SELECT id FROM person ORDER BY FIELD(id, 3, 1) DESC, pay IS NULL, id
SELECT SQL_CALC_FOUND_ROWS id FROM person WHERE id > 1 ORDER BY id LIMIT 2
SELECT FOUND_ROWS()
SELECT id FROM person WHERE id = 1 FOR UPDATE
SELECT COUNT(*) FROM team LOCK IN SHARE MODE
SELECT t.id FROM team t LEFT JOIN person p ON p.id = t.id FOR UPDATE SKIP LOCKED
SELECT COUNT(*) FROM (SELECT 1 FROM team WHERE Name = 'red' FOR UPDATE) x
SELECT nothing FROM team
SELECT x.id FROM team
SELECT id FROM team, person
SELECT * FROM nowhere
SELECT * FROM TEAM
SELECT * FROM team, team
SELECT id FROM team WHERE COUNT(*) > 1
CREATE VIEW paid AS SELECT `name`, IF(pay > 99, "high", 'low') AS `the level`, pay / 2 half FROM person WHERE name LIKE '%A%'
SELECT * FROM paid WHERE `the level` = 'HIGH'
CREATE OR REPLACE VIEW paid (who) AS SELECT name FROM person LIMIT 0
SELECT * FROM paid
CREATE VIEW teams AS SELECT * FROM team
UPDATE teams SET Name = Name
DROP VIEW paid, teams
DROP VIEW paid
SET sql_mode = 'ONLY_FULL_GROUP_BY'
SELECT name FROM person GROUP BY team_id
CREATE TABLE article (id int PRIMARY KEY, title text, body text, FULLTEXT KEY words (title, body))
INSERT INTO article VALUES (1, 'Sharded databases', 'keep rows apart'), (2, 'Single databases', 'keep rows together'), (3, 'Gardens', NULL)
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('DATABASES gardens')
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('+data* -sharded' IN BOOLEAN MODE)
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('"rows apart"' IN BOOLEAN MODE)
SELECT MATCH (title, body) AGAINST ('gardens') FROM article -- differs: full text
SELECT * FROM JSON_TABLE('[1]', '$[*]' COLUMNS (a int PATH '$')) j -- differs: not supported
WITH RECURSIVE r AS (SELECT id, name FROM person WHERE id = 1 UNION SELECT p.id, p.name FROM person p JOIN r ON p.id = r.id + 1) SELECT * FROM r
SET sql_select_limit = 2
SELECT id FROM person WHERE id > 1 ORDER BY id
-- A row beside a subquery.
CREATE TABLE spot (id int PRIMARY KEY, tag varchar(5), size decimal(4,1));
INSERT INTO spot VALUES (1, 'a', 1), (2, 'B', 2);
SELECT id FROM spot WHERE (id, tag) = (SELECT 2, 'b');
SELECT id FROM spot WHERE (size, upper(tag)) = (SELECT size, tag FROM spot ORDER BY id LIMIT 1);
SELECT id FROM spot WHERE (id, tag) > (SELECT min(id), min(tag) FROM spot);
SELECT id FROM spot WHERE (id, tag) = (SELECT id, tag FROM spot);
