-- A `_bin` collation compares texts as if blanks followed them.
CREATE TABLE login (name varchar(9) COLLATE utf8mb4_bin PRIMARY KEY, n int, exact varchar(9) COLLATE utf8mb4_nopad_bin, loose varchar(9));
--> OK
INSERT IGNORE INTO login VALUES ('a', 1, 'a ', 'A'), ('a ', 2, '', ''), ('A ', 3, 'A ', 'A'), ('a\t', 4, 'a', 'a'), ('a b', 5, 'b', 'b'),
  ('a \t', 6, 'b ', 'b'), ('', 7, ' ', ' '), ('é', 8, 'e', 'e');
--> OK, 7 affected
SELECT n FROM login ORDER BY name;
--> [n int]
--> 7
--> 3
--> 4
--> 6
--> 1
--> 5
--> 8
SELECT n FROM login WHERE name = 'a   ';
--> [n int]
--> 1
SELECT n FROM login WHERE name IN ('A', ' ');
--> [n int]
--> 3
--> 7
SELECT n FROM login WHERE name < 'a';
--> [n int]
--> 3
--> 4
--> 6
--> 7
-- Through its index, MariaDB's LIKE would miss the texts with a tab.
SELECT n FROM login IGNORE INDEX (PRIMARY) WHERE name LIKE 'a%';
--> [n int]
--> 1
--> 4
--> 5
--> 6
SELECT n FROM login IGNORE INDEX (PRIMARY) WHERE name LIKE 'a %';
--> [n int]
--> 5
--> 6
SELECT n, name = loose AS l, name LIKE 'A' AS k, name REGEXP '^a' AS r, strcmp(name, 'a ') AS s, nullif(name, 'A') IS NULL AS f,
  exact = 'a' AS e, exact COLLATE utf8mb4_bin = 'a' AS p, name COLLATE utf8mb4_nopad_bin = 'A' AS x FROM login;
--> [n int | l int | k int | r int | s int | f int | e int | p int | x int]
--> 1 | 0 | 0 | 1 | 0 | 0 | 0 | 1 | 0
--> 3 | 1 | 0 | 0 | -1 | 1 | 0 | 0 | 0
--> 4 | 0 | 0 | 1 | -1 | 0 | 1 | 1 | 0
--> 5 | 0 | 0 | 1 | 1 | 0 | 0 | 0 | 0
--> 6 | 0 | 0 | 1 | -1 | 0 | 0 | 0 | 0
--> 7 | 1 | 0 | 0 | -1 | 0 | 0 | 0 | 0
--> 8 | 0 | 0 | 0 | 1 | 0 | 0 | 0 | 0
SELECT count(DISTINCT exact) AS e, count(DISTINCT exact COLLATE utf8mb4_bin) AS p, hex(max(name)) AS m FROM login;
--> [e int | p int | m text]
--> 7 | 5 | C3A9
SELECT count(*) FROM (SELECT name FROM login UNION SELECT concat(name, ' ') FROM login) both_forms;
--> [count(*) int]
--> 7
INSERT INTO login (name) VALUES ('A') ON DUPLICATE KEY UPDATE n = 30;
--> OK, 2 affected
UPDATE login SET name = 'a  ' WHERE n = 1;
--> OK, 1 affected
CREATE TABLE visit (id int PRIMARY KEY, name varchar(9) COLLATE utf8mb4_bin, kind enum('x', 'X') COLLATE utf8mb4_bin, note varchar(9),
  CHECK (note COLLATE utf8mb4_bin <> 'no'), FOREIGN KEY (name) REFERENCES login (name) ON DELETE CASCADE);
--> OK
INSERT INTO visit VALUES (1, 'a', 'X ', 'No'), (2, 'A', 'x', 'No ');
--> OK, 2 affected
INSERT INTO visit VALUES (3, 'a', 'x', 'no ');
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`visit`
SELECT id, n, kind FROM visit JOIN login USING (name);
--> [id int | n int | kind text]
--> 1 | 1 | X
--> 2 | 30 | x
CREATE FUNCTION number_of(wanted varchar(9) COLLATE utf8mb4_bin) RETURNS int READS SQL DATA RETURN (SELECT n FROM login WHERE name = wanted);
--> OK
SELECT number_of('A');
--> [number_of('A') int]
--> 30
DELETE FROM login WHERE name = 'a ';
--> OK, 1 affected
SELECT id FROM visit;
--> [id int]
--> 2
CREATE TABLE tag (t varchar(9) COLLATE utf8mb4_nopad_bin, id int PRIMARY KEY, UNIQUE (t));
--> OK
INSERT INTO tag VALUES ('a', 1), ('a ', 2);
--> OK, 2 affected
ALTER TABLE tag MODIFY t varchar(9) COLLATE utf8mb4_bin;
--> ERROR 1062 23000: Duplicate entry 'NULL' for key 't'
CREATE TABLE shelf (t varchar(9) COLLATE ascii_bin) PARTITION BY RANGE COLUMNS (t)
  (PARTITION low VALUES LESS THAN ('m '), PARTITION high VALUES LESS THAN (MAXVALUE));
--> OK
INSERT INTO shelf VALUES ('m'), ('m\t'), ('Z');
--> OK, 3 affected
SELECT hex(t) FROM shelf PARTITION (low);
--> [hex(t) text]
--> 5A
--> 6D09
SELECT hex(t) FROM shelf WHERE t >= 'm  ';
--> [hex(t) text]
--> 6D
