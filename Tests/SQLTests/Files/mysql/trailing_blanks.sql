-- A `_bin` collation compares texts as if blanks followed them.
CREATE TABLE login (name varchar(9) COLLATE utf8mb4_bin PRIMARY KEY, n int, exact varchar(9) COLLATE utf8mb4_nopad_bin, loose varchar(9));
INSERT IGNORE INTO login VALUES ('a', 1, 'a ', 'A'), ('a ', 2, '', ''), ('A ', 3, 'A ', 'A'), ('a\t', 4, 'a', 'a'), ('a b', 5, 'b', 'b'),
  ('a \t', 6, 'b ', 'b'), ('', 7, ' ', ' '), ('é', 8, 'e', 'e');
SELECT n FROM login ORDER BY name;
SELECT n FROM login WHERE name = 'a   ';
SELECT n FROM login WHERE name IN ('A', ' ');
SELECT n FROM login WHERE name < 'a';
-- Through its index, MariaDB's LIKE would miss the texts with a tab.
SELECT n FROM login IGNORE INDEX (PRIMARY) WHERE name LIKE 'a%';
SELECT n FROM login IGNORE INDEX (PRIMARY) WHERE name LIKE 'a %';
SELECT n, name = loose AS l, name LIKE 'A' AS k, name REGEXP '^a' AS r, strcmp(name, 'a ') AS s, nullif(name, 'A') IS NULL AS f,
  exact = 'a' AS e, exact COLLATE utf8mb4_bin = 'a' AS p, name COLLATE utf8mb4_nopad_bin = 'A' AS x FROM login;
SELECT count(DISTINCT exact) AS e, count(DISTINCT exact COLLATE utf8mb4_bin) AS p, hex(max(name)) AS m FROM login;
SELECT count(*) FROM (SELECT name FROM login UNION SELECT concat(name, ' ') FROM login) both_forms;
INSERT INTO login (name) VALUES ('A') ON DUPLICATE KEY UPDATE n = 30;
UPDATE login SET name = 'a  ' WHERE n = 1;
CREATE TABLE visit (id int PRIMARY KEY, name varchar(9) COLLATE utf8mb4_bin, kind enum('x', 'X') COLLATE utf8mb4_bin, note varchar(9),
  CHECK (note COLLATE utf8mb4_bin <> 'no'), FOREIGN KEY (name) REFERENCES login (name) ON DELETE CASCADE);
INSERT INTO visit VALUES (1, 'a', 'X ', 'No'), (2, 'A', 'x', 'No ');
INSERT INTO visit VALUES (3, 'a', 'x', 'no ');
SELECT id, n, kind FROM visit JOIN login USING (name);
CREATE FUNCTION number_of(wanted varchar(9) COLLATE utf8mb4_bin) RETURNS int READS SQL DATA RETURN (SELECT n FROM login WHERE name = wanted);
SELECT number_of('A');
DELETE FROM login WHERE name = 'a ';
SELECT id FROM visit;
CREATE TABLE tag (t varchar(9) COLLATE utf8mb4_nopad_bin, id int PRIMARY KEY, UNIQUE (t));
INSERT INTO tag VALUES ('a', 1), ('a ', 2);
ALTER TABLE tag MODIFY t varchar(9) COLLATE utf8mb4_bin;
CREATE TABLE shelf (t varchar(9) COLLATE ascii_bin) PARTITION BY RANGE COLUMNS (t)
  (PARTITION low VALUES LESS THAN ('m '), PARTITION high VALUES LESS THAN (MAXVALUE));
INSERT INTO shelf VALUES ('m'), ('m\t'), ('Z');
SELECT hex(t) FROM shelf PARTITION (low);
SELECT hex(t) FROM shelf WHERE t >= 'm  ';
