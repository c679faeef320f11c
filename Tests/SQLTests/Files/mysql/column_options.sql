-- INVISIBLE columns.
-- unpartitioned: its definition is shown
CREATE TABLE hidden (id int AUTO_INCREMENT PRIMARY KEY INVISIBLE, a int, b int NOT NULL INVISIBLE DEFAULT 7, c int);
SHOW CREATE TABLE hidden;
SELECT column_name AS name, extra AS more FROM information_schema.columns WHERE table_schema = database() AND table_name = 'hidden';
INSERT INTO hidden VALUES (1, 2) RETURNING *;
INSERT INTO hidden SELECT * FROM hidden;
INSERT INTO hidden VALUES (1, 2, 3, 4);
SELECT h.*, id, b FROM hidden h;
SELECT * FROM hidden NATURAL JOIN (SELECT 1 AS a, 8 AS b) o;
SELECT * FROM hidden JOIN (SELECT 7 AS b, 8 AS d) o USING (b);
CREATE VIEW shown AS SELECT * FROM hidden;
ALTER TABLE hidden ADD d int INVISIBLE DEFAULT 4;
ALTER TABLE hidden MODIFY c int FIRST;
SELECT * FROM shown;
ALTER TABLE hidden MODIFY b int, MODIFY a int INVISIBLE;
SELECT * FROM shown;
DELETE FROM hidden WHERE id = 1 RETURNING *;
ALTER TABLE hidden ADD e int NOT NULL INVISIBLE;
CREATE TABLE blind (a int INVISIBLE);

-- Generated columns and defaults that read other columns.
CREATE TABLE chain (id int PRIMARY KEY, a int, half int AS (a / 2), label varchar(9) AS (concat('x', half)) STORED,
  same int AS (label = 'X2'));
INSERT INTO chain (id, a) VALUES (1, 3), (2, 8), (3, 0);
UPDATE chain SET a = 20 WHERE id = 2;
INSERT INTO chain (id, a) VALUES (3, 12) ON DUPLICATE KEY UPDATE a = VALUES(a);
ALTER TABLE chain ADD twice int AS (half * 2);
SELECT * FROM chain;
CREATE TABLE ahead (a int, b int AS (c), c int AS (a));
CREATE TABLE derived (id int PRIMARY KEY, a int DEFAULT 1, b tinyint DEFAULT (a + z), c text DEFAULT (concat(b, '!')), z int DEFAULT 5);
INSERT INTO derived (id) VALUES (1);
INSERT INTO derived (id, a, z) VALUES (2, 10, 20);
INSERT INTO derived VALUES (3, 2, DEFAULT, DEFAULT, 50);
INSERT INTO derived (a, id) SELECT a * 2, id + 10 FROM derived;
INSERT INTO derived (id, a) VALUES (4, 200);
UPDATE derived SET a = 30, b = DEFAULT WHERE id = 11;
ALTER TABLE derived RENAME COLUMN a TO base;
ALTER TABLE derived ADD d int DEFAULT (base * 3);
ALTER TABLE derived ALTER d SET DEFAULT (missing);
INSERT INTO derived (id, base) VALUES (5, 6);
SELECT *, DEFAULT(b) AS standard FROM derived;
CREATE TABLE circle (a int DEFAULT (b), b int DEFAULT (a));

-- CHARACTER SET and COLLATE.
CREATE TABLE spelled (id int, a char(1) COLLATE DEFAULT, b char(1) BINARY, c char(1) CHARACTER SET ascii BINARY, d text COMPRESSED)
  COLLATE latin1_general_ci ENGINE = InnoDB CHARSET latin1;
ALTER TABLE spelled CHARACTER SET ascii COLLATE DEFAULT, ADD e char(1);
SELECT column_name AS name, collation_name AS rule FROM information_schema.columns WHERE table_schema = database() AND table_name = 'spelled';
CREATE TABLE mixed (a char(1) CHARACTER SET latin1 COLLATE utf8mb4_bin);
CREATE TABLE mixed (a int) COLLATE latin1_bin COLLATE latin1_swedish_ci;
SET collation_server = latin1_bin;
CREATE DATABASE described COMMENT 'notes';
SHOW CREATE DATABASE described;
ALTER DATABASE described COLLATE DEFAULT;
SHOW CREATE DATABASE described;
DROP DATABASE described;

-- A double is rounded to the width of a string.
CREATE TABLE narrow (id int PRIMARY KEY, d double, s varchar(5));
INSERT INTO narrow (id, d) VALUES (1, 1e0 / 3), (2, -2.675), (3, 123456), (4, 0.000012345), (5, 99.9996), (6, 1.5), (7, 10.125), (8, 1.26e30);
UPDATE narrow SET s = d;
SELECT id, s FROM narrow;
UPDATE narrow SET s = -1e-300;

-- Checks.
CREATE TABLE pair (id int, a int, b int, CHECK (a < b), CONSTRAINT CONSTRAINT_1 CHECK (id > 0));
ALTER TABLE pair DROP a, DROP b;
INSERT INTO pair VALUES (0);

-- SIMULTANEOUS_ASSIGNMENT.
CREATE TABLE swapped (id int PRIMARY KEY, a int, b int);
INSERT INTO swapped VALUES (1, 1, 2), (2, 3, 4), (3, NULL, 0);
SET sql_mode = 'SIMULTANEOUS_ASSIGNMENT';
UPDATE swapped SET a = b, b = a WHERE id = 1;
INSERT INTO swapped (id) VALUES (2) ON DUPLICATE KEY UPDATE a = b, b = a;
UPDATE swapped SET a = 1, a = 2;
SELECT * FROM swapped;

-- CONCAT stops at NULL.
SET @n = 0;
UPDATE swapped SET a = concat(a, @n := @n + 1);
SELECT @n;

-- One session gets InnoDB's values of AUTO_INCREMENT.
CREATE TABLE counted (id int AUTO_INCREMENT PRIMARY KEY, n int CHECK (n > 0));
INSERT INTO counted (n) VALUES (0);
INSERT INTO counted (n) VALUES (1), (1), (1), (1);
INSERT INTO counted (n) SELECT 2 FROM counted;
INSERT INTO counted (n) VALUES (3);
INSERT INTO counted VALUES (9, 4), (NULL, 4), (10, 4), (NULL, 4);
INSERT INTO counted VALUES (NULL, 5), (30, 5), (NULL, 5), (11, 5);
INSERT INTO counted (n) VALUES (6);
SELECT group_concat(id ORDER BY id) AS ids FROM counted;
