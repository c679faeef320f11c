CREATE TABLE team (id int PRIMARY KEY, Name varchar(20) NOT NULL);
--> OK
CREATE TABLE person (id int PRIMARY KEY, name varchar(20), team_id int, pay decimal(8,2), born date, size enum('small','medium','large'), KEY (name)) PARTITION BY HASH (id) PARTITIONS 4;
--> OK
INSERT INTO team VALUES (1, 'Red'), (2, 'blue'), (3, 'Empty');
--> OK, 3 affected
INSERT INTO person VALUES (1, 'ada', 1, 100.5, '1990-05-01', 'large'), (2, 'Bob', 1, 200, '1985-12-24', 'small'), (3, 'Émile', 2, NULL, NULL, 'medium'), (4, 'carl', NULL, 50, '2000-01-01', NULL), (5, NULL, 2, 75.25, '1990-07-07', 'small');
--> OK, 5 affected
SELECT * FROM person ORDER BY name;
--> [id int | name text | team_id int | pay decimal | born date | size text]
--> 5 | NULL | 2 | 75.25 | 1990-07-07 | small
--> 1 | ada | 1 | 100.50 | 1990-05-01 | large
--> 2 | Bob | 1 | 200.00 | 1985-12-24 | small
--> 4 | carl | NULL | 50.00 | 2000-01-01 | NULL
--> 3 | Émile | 2 | NULL | NULL | medium
SELECT id FROM person ORDER BY name DESC LIMIT 1, 2;
--> [id int]
--> 4
--> 2
SELECT id FROM person ORDER BY BINARY name LIMIT 2 OFFSET 3;
--> [id int]
--> 4
--> 3
SELECT id FROM person ORDER BY name COLLATE utf8mb4_bin LIMIT 18446744073709551615 OFFSET 1;
--> [id int]
--> 2
--> 1
--> 4
--> 3
SELECT id, size, size + 0 FROM person ORDER BY size, id;
--> [id int | size text | size + 0 int]
--> 4 | NULL | NULL
--> 2 | small | 1
--> 5 | small | 1
--> 3 | medium | 2
--> 1 | large | 3
SELECT ID, NAME, team.name, compat.team.id FROM team;
--> [ID int | NAME text | name text | id int]
--> 1 | Red | Red | 1
--> 2 | blue | blue | 2
--> 3 | Empty | Empty | 3
SELECT id FROM person WHERE name = 'ADA ' OR name = 'emile';
--> [id int]
--> 1
--> 3
SELECT id FROM person WHERE name IN ('BOB', 'Carl') AND name COLLATE utf8mb4_bin <> 'bob';
--> [id int]
--> 2
--> 4
SELECT id FROM person WHERE name LIKE 'e%' OR name LIKE '%L';
--> [id int]
--> 3
--> 4
SELECT id FROM person WHERE id = '2';
--> [id int]
--> 2
SELECT id FROM person WHERE id = '2x';
--> [id int]
--> 2
SELECT id FROM person WHERE id = '2.5';
--> [id]
SELECT id FROM person WHERE id IN ('1', 3) AND pay > '100.1';
--> [id int]
--> 1
SELECT id FROM person WHERE name = 0;
--> [id int]
--> 1
--> 2
--> 3
--> 4
SELECT id FROM person WHERE born = '1990-05-01';
--> [id int]
--> 1
SELECT id FROM person WHERE born < '1990-05-01 10:00';
--> [id int]
--> 1
--> 2
SELECT id FROM person WHERE born BETWEEN 19900101 AND '1999-1-1';
--> [id int]
--> 1
--> 5
SELECT id FROM person WHERE team_id AND NOT pay <=> NULL;
--> [id int]
--> 1
--> 2
--> 5
SELECT id FROM person WHERE size = 'SMALL' OR size = 3;
--> [id int]
--> 1
--> 2
--> 5
SELECT COUNT(*), COUNT(pay), SUM(pay), AVG(pay), SUM(id), AVG(id), MIN(name), MAX(name), MAX(born), SUM(id > 2) FROM person;
--> [COUNT(*) int | COUNT(pay) int | SUM(pay) decimal | AVG(pay) decimal | SUM(id) decimal | AVG(id) decimal | MIN(name) text | MAX(name) text | MAX(born) date | SUM(id > 2) decimal]
--> 5 | 4 | 425.75 | 106.437500 | 15 | 3.0000 | ada | Émile | 2000-01-01 | 3
SELECT SUM(pay), AVG(id), MAX(id), COUNT(*), IFNULL(SUM(pay), 0), BIT_OR(id) FROM person WHERE 0;
--> [SUM(pay) | AVG(id) | MAX(id) | COUNT(*) int | IFNULL(SUM(pay), 0) decimal | BIT_OR(id) int]
--> NULL | NULL | NULL | 0 | 0.00 | 0
SELECT COUNT(DISTINCT team_id), COUNT(DISTINCT team_id, size), SUM(DISTINCT team_id), BIT_AND(id), BIT_XOR(id) FROM person;
--> [COUNT(DISTINCT team_id) int | COUNT(DISTINCT team_id, size) int | SUM(DISTINCT team_id) decimal | BIT_AND(id) int | BIT_XOR(id) int]
--> 2 | 4 | 3 | 0 | 1
SELECT ROUND(STDDEV(id), 3), VAR_SAMP(id) FROM person;
--> [ROUND(STDDEV(id), 3) double | VAR_SAMP(id) double]
--> 1.414 | 2.5000
SELECT team_id, GROUP_CONCAT(name ORDER BY id DESC SEPARATOR '|') FROM person GROUP BY team_id;
--> [team_id int | "GROUP_CONCAT(name ORDER BY id DESC SEPARATOR '|')" text]
--> NULL | carl
--> 1 | "Bob|ada"
--> 2 | Émile
SELECT GROUP_CONCAT(DISTINCT team_id), GROUP_CONCAT(id, ':', size ORDER BY id) FROM person;
--> [GROUP_CONCAT(DISTINCT team_id) text | GROUP_CONCAT(id, ':', size ORDER BY id) text]
--> 1,2 | 1:large,2:small,3:medium,5:small
SELECT JSON_ARRAYAGG(Name ORDER BY id), JSON_NORMALIZE(JSON_OBJECTAGG(Name, id)) AS ids FROM team;
--> [JSON_ARRAYAGG(Name ORDER BY id) text | ids text]
--> ["Red","blue","Empty"] | {"Empty":3.0E0,"Red":1.0E0,"blue":2.0E0}
SELECT team_id, COUNT(*) AS n FROM person GROUP BY team_id HAVING n > 1 ORDER BY n + 1, 1;
--> ERROR 1247 42S22: Reference 'n' not supported (reference to group function)
-- differs: accepted
--< [team_id int | n int]
--< 1 | 2
--< 2 | 2
SELECT YEAR(born) y, SUM(pay) pay FROM person GROUP BY y HAVING SUM(pay) > 60 ORDER BY pay;
--> [y int | pay decimal]
--> 1990 | 175.75
--> 1985 | 200.00
SELECT id * 2 AS twice FROM person HAVING twice > 6;
--> [twice int]
--> 10
--> 8
SELECT t.Name, COUNT(p.id) FROM team t LEFT JOIN person p ON p.team_id = t.id GROUP BY p.team_id;
--> [Name text | COUNT(p.id) int]
--> Empty | 0
--> Red | 2
--> blue | 2
SELECT name, pay FROM person GROUP BY born;
--> [name text | pay decimal]
--> Bob | 200.00
--> NULL | 75.25
--> ada | 100.50
--> carl | 50.00
--> Émile | NULL
SELECT team_id, SUM(pay) FROM person WHERE team_id GROUP BY team_id WITH ROLLUP;
--> [team_id int | SUM(pay) decimal]
--> 1 | 300.50
--> 2 | 75.25
--> NULL | 375.75
SELECT DISTINCT Name FROM team ORDER BY id DESC;
--> [Name text]
--> Empty
--> blue
--> Red
SELECT DISTINCT name FROM person ORDER BY id DESC;
--> [name text]
--> NULL
--> carl
--> Émile
--> Bob
--> ada
SELECT team_id FROM person GROUP BY team_id ORDER BY NULL LIMIT 0;
--> [team_id]
SELECT STRAIGHT_JOIN SQL_NO_CACHE p.id FROM person p FORCE INDEX (name) STRAIGHT_JOIN team t USE INDEX (PRIMARY) ON t.id = p.team_id;
--> [id int]
--> 1
--> 2
--> 3
--> 5
SELECT COUNT(*) FROM person JOIN team;
--> [COUNT(*) int]
--> 15
SELECT * FROM team JOIN person USING (ID) WHERE id = 1;
--> [id int | Name text | name text | team_id int | pay decimal | born date | size text]
--> 1 | Red | ada | 1 | 100.50 | 1990-05-01 | large
SELECT t.id, p.id FROM person p RIGHT OUTER JOIN team t ON p.team_id = t.id;
--> [id int | id int]
--> 1 | 1
--> 1 | 2
--> 2 | 3
--> 2 | 5
--> 3 | NULL
SELECT t.id, p.id FROM team t LEFT JOIN (person p, team u) ON p.team_id = t.id AND u.id = p.id;
--> [id int | id int]
--> 1 | 1
--> 1 | 2
--> 2 | 3
--> 3 | NULL
SELECT id FROM team WHERE id NOT IN (SELECT team_id FROM person WHERE team_id IS NOT NULL);
--> [id int]
--> 3
SELECT id FROM team WHERE 'RED' IN (SELECT Name FROM team) AND id IN (SELECT '1');
--> [id int]
--> 1
SELECT id FROM person WHERE pay >= ALL (SELECT pay FROM person WHERE pay) OR id = ANY (SELECT 5);
--> [id int]
--> 2
--> 5
SELECT id, (SELECT COUNT(*) FROM person p WHERE p.team_id = t.id), EXISTS (SELECT 1 FROM person WHERE team_id = t.id) FROM team t;
--> [id int | (SELECT COUNT(*) FROM person p WHERE p.team_id = t.id) int | EXISTS (SELECT 1 FROM person WHERE team_id = t.id) int]
--> 1 | 2 | 1
--> 2 | 2 | 1
--> 3 | 0 | 0
SELECT ((SELECT MAX(id) FROM team) + 1) * 2;
--> [((SELECT MAX(id) FROM team) + 1) * 2 int]
--> 8
SELECT (SELECT id FROM team);
--> ERROR 1242 21000: Subquery returns more than 1 row
SELECT (SELECT id, id FROM team LIMIT 1);
--> ERROR 1241 21000: Operand should contain 1 column(s)
SELECT id FROM team UNION SELECT 'x' UNION SELECT NULL;
--> [id text]
--> 1
--> 2
--> 3
--> NULL
--> x
SELECT NULL AS a UNION ALL SELECT 1.5 UNION ALL SELECT 2 ORDER BY A;
--> [a decimal]
--> NULL
--> 1.5
--> 2.0
SELECT COUNT(*) FROM (SELECT 'a' UNION SELECT 'A') u;
--> [COUNT(*) int]
--> 1
(SELECT id FROM team ORDER BY id DESC LIMIT 1) UNION ALL (SELECT id FROM person ORDER BY id LIMIT 2) ORDER BY id LIMIT 2;
--> [id int]
--> 1
--> 2
SELECT id FROM person EXCEPT SELECT id FROM team INTERSECT SELECT 1;
--> [id int]
--> 2
--> 3
--> 4
--> 5
SELECT 1 UNION SELECT 1, 2;
--> ERROR 1222 21000: The used SELECT statements have a different number of columns
WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 4) SELECT * FROM n;
--> [i int]
--> 1
--> 2
--> 3
--> 4
SELECT id, ROW_NUMBER() OVER (ORDER BY name), RANK() OVER w, SUM(pay) OVER (PARTITION BY team_id), LAG(id) OVER (ORDER BY id) FROM person WINDOW w AS (ORDER BY team_id) ORDER BY id;
--> [id int | ROW_NUMBER() OVER (ORDER BY name) int | RANK() OVER w int | SUM(pay) OVER (PARTITION BY team_id) decimal | LAG(id) OVER (ORDER BY id) int]
--> 1 | 2 | 2 | 300.50 | NULL
--> 2 | 3 | 2 | 300.50 | 1
--> 3 | 5 | 4 | 75.25 | 2
--> 4 | 4 | 1 | 50.00 | 3
--> 5 | 1 | 4 | 75.25 | 4
SELECT id, AVG(id) OVER (ORDER BY id ROWS BETWEEN 1 PRECEDING AND CURRENT ROW), MAX(name) OVER () FROM person;
--> [id int | AVG(id) OVER (ORDER BY id ROWS BETWEEN 1 PRECEDING AND CURRENT ROW) decimal | MAX(name) OVER () text]
--> 1 | 1.0000 | Émile
--> 2 | 1.5000 | Émile
--> 3 | 2.5000 | Émile
--> 4 | 3.5000 | Émile
--> 5 | 4.5000 | Émile
SELECT id FROM person ORDER BY FIELD(id, 3, 1) DESC, pay IS NULL, id;
--> [id int]
--> 1
--> 3
--> 2
--> 4
--> 5
SELECT SQL_CALC_FOUND_ROWS id FROM person WHERE id > 1 ORDER BY id LIMIT 2;
--> [id int]
--> 2
--> 3
SELECT FOUND_ROWS();
--> [FOUND_ROWS() int]
--> 4
SELECT id FROM person WHERE id = 1 FOR UPDATE;
--> [id int]
--> 1
SELECT COUNT(*) FROM team LOCK IN SHARE MODE;
--> [COUNT(*) int]
--> 3
SELECT t.id FROM team t LEFT JOIN person p ON p.id = t.id FOR UPDATE SKIP LOCKED;
--> [id int]
--> 1
--> 2
--> 3
SELECT COUNT(*) FROM (SELECT 1 FROM team WHERE Name = 'red' FOR UPDATE) x;
--> [COUNT(*) int]
--> 1
SELECT nothing FROM team;
--> ERROR 1054 42S22: Unknown column 'nothing' in 'SELECT'
SELECT x.id FROM team;
--> ERROR 1054 42S22: Unknown column 'x.id' in 'SELECT'
SELECT id FROM team, person;
--> ERROR 1052 23000: Column 'id' in SELECT is ambiguous
SELECT * FROM nowhere;
--> ERROR 1146 42S02: Table 'compat.nowhere' doesn't exist
SELECT * FROM TEAM;
--> ERROR 1146 42S02: Table 'compat.TEAM' doesn't exist
SELECT * FROM team, team;
--> ERROR 1066 42000: Not unique table/alias: 'team'
SELECT id FROM team WHERE COUNT(*) > 1;
--> ERROR 1111 HY000: Invalid use of group function
CREATE VIEW paid AS SELECT `name`, IF(pay > 99, "high", 'low') AS `the level`, pay / 2 half FROM person WHERE name LIKE '%A%';
--> OK
SELECT * FROM paid WHERE `the level` = 'HIGH';
--> [name text | the level text | half decimal]
--> ada | high | 50.250000
CREATE OR REPLACE VIEW paid (who) AS SELECT name FROM person LIMIT 0;
--> OK
SELECT * FROM paid;
--> [who]
CREATE VIEW teams AS SELECT * FROM team;
--> OK
UPDATE teams SET Name = Name;
--> OK
DROP VIEW paid, teams;
--> OK
DROP VIEW paid;
--> ERROR 4092 42S02: Unknown VIEW: 'compat.paid'
SET sql_mode = 'ONLY_FULL_GROUP_BY';
--> OK
SELECT name FROM person GROUP BY team_id;
--> ERROR 1055 42000: 'compat.person.name' isn't in GROUP BY
CREATE TABLE article (id int PRIMARY KEY, title text, body text, FULLTEXT KEY words (title, body));
--> OK
INSERT INTO article VALUES (1, 'Sharded databases', 'keep rows apart'), (2, 'Single databases', 'keep rows together'), (3, 'Gardens', NULL);
--> OK, 3 affected
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('DATABASES gardens');
--> [id int]
--> 1
--> 2
--> 3
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('+data* -sharded' IN BOOLEAN MODE);
--> [id int]
--> 2
SELECT id FROM article WHERE MATCH (title, body) AGAINST ('"rows apart"' IN BOOLEAN MODE);
--> [id int]
--> 1
SELECT MATCH (title, body) AGAINST ('gardens') FROM article;
--> [MATCH (title, body) AGAINST ('gardens') double]
--> 0
--> 0
--> 0.22764469683170319
SELECT * FROM JSON_TABLE('[1]', '$[*]' COLUMNS (a int PATH '$')) j;
--> [a int]
--> 1
WITH RECURSIVE r AS (SELECT id, name FROM person WHERE id = 1 UNION SELECT p.id, p.name FROM person p JOIN r ON p.id = r.id + 1) SELECT * FROM r;
--> [id int | name text]
--> 1 | ada
--> 2 | Bob
--> 3 | Émile
--> 4 | carl
--> 5 | NULL
SET sql_select_limit = 2;
--> OK
SELECT id FROM person WHERE id > 1 ORDER BY id;
--> [id int]
--> 2
--> 3
-- A row beside a subquery.
CREATE TABLE spot (id int PRIMARY KEY, tag varchar(5), size decimal(4,1));;
--> OK
INSERT INTO spot VALUES (1, 'a', 1), (2, 'B', 2);;
--> OK, 2 affected
SELECT id FROM spot WHERE (id, tag) = (SELECT 2, 'b');;
--> [id int]
--> 2
SELECT id FROM spot WHERE (size, upper(tag)) = (SELECT size, tag FROM spot ORDER BY id LIMIT 1);;
--> [id int]
--> 1
SELECT id FROM spot WHERE (id, tag) > (SELECT min(id), min(tag) FROM spot);;
--> [id int]
--> 2
SELECT id FROM spot WHERE (id, tag) = (SELECT id, tag FROM spot);;
--> ERROR 1242 21000: Subquery returns more than 1 row
