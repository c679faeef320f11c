-- INVISIBLE columns.
-- unpartitioned: its definition is shown
CREATE TABLE hidden (id int AUTO_INCREMENT PRIMARY KEY INVISIBLE, a int, b int NOT NULL INVISIBLE DEFAULT 7, c int);
--> OK
SHOW CREATE TABLE hidden;
--> [Table text | Create Table text]
--> hidden | "CREATE TABLE `hidden` (\n  `id` int(11) NOT NULL INVISIBLE AUTO_INCREMENT,\n  `a` int(11) DEFAULT NULL,\n  `b` int(11) NOT NULL INVISIBLE DEFAULT 7,\n  `c` int(11) DEFAULT NULL,\n  PRIMARY KEY (`id`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
SELECT column_name AS name, extra AS more FROM information_schema.columns WHERE table_schema = database() AND table_name = 'hidden';
--> [name text | more text]
--> a | ""
--> b | INVISIBLE
--> c | ""
--> id | auto_increment, INVISIBLE
INSERT INTO hidden VALUES (1, 2) RETURNING *;
--> [a int | c int]
--> 1 | 2
INSERT INTO hidden SELECT * FROM hidden;
--> OK, 1 affected, id 2
INSERT INTO hidden VALUES (1, 2, 3, 4);
--> ERROR 1136 21S01: Column count doesn't match value count at row 1
SELECT h.*, id, b FROM hidden h;
--> [a int | c int | id int | b int]
--> 1 | 2 | 1 | 7
--> 1 | 2 | 2 | 7
SELECT * FROM hidden NATURAL JOIN (SELECT 1 AS a, 8 AS b) o;
--> [a int | c int | b int]
--> 1 | 2 | 8
--> 1 | 2 | 8
SELECT * FROM hidden JOIN (SELECT 7 AS b, 8 AS d) o USING (b);
--> [a int | c int | d int]
--> 1 | 2 | 8
--> 1 | 2 | 8
CREATE VIEW shown AS SELECT * FROM hidden;
--> OK
ALTER TABLE hidden ADD d int INVISIBLE DEFAULT 4;
--> OK
ALTER TABLE hidden MODIFY c int FIRST;
--> OK
SELECT * FROM shown;
--> [a int | c int]
--> 1 | 2
--> 1 | 2
ALTER TABLE hidden MODIFY b int, MODIFY a int INVISIBLE;
--> OK
SELECT * FROM shown;
--> [a int | c int]
--> 1 | 2
--> 1 | 2
DELETE FROM hidden WHERE id = 1 RETURNING *;
--> [c int | b int]
--> 2 | 7
ALTER TABLE hidden ADD e int NOT NULL INVISIBLE;
--> ERROR 4108 HY000: Invisible column `e` must have a default value
CREATE VIEW later AS SELECT * FROM hidden;
--> OK
INSERT INTO later VALUES (30, 20);
--> OK, 1 affected, id 3
UPDATE later SET c = 31 WHERE b = 20;
--> OK, 1 affected
ALTER TABLE hidden ADD f int;
--> OK
UPDATE shown SET a = 10 WHERE c = 31;
--> OK, 1 affected
SELECT id, a, b, c FROM hidden;
--> [id int | a int | b int | c int]
--> 2 | 1 | 7 | 2
--> 3 | 10 | 20 | 31
CREATE TABLE blind (a int INVISIBLE);
--> ERROR 1113 42000: A table must have at least 1 column

-- Generated columns and defaults that read other columns.
CREATE TABLE chain (id int PRIMARY KEY, a int, half int AS (a / 2), label varchar(9) AS (concat('x', half)) STORED,
  same int AS (label = 'X2'));
--> OK
INSERT INTO chain (id, a) VALUES (1, 3), (2, 8), (3, 0);
--> OK, 3 affected
UPDATE chain SET a = 20 WHERE id = 2;
--> OK, 1 affected
INSERT INTO chain (id, a) VALUES (3, 12) ON DUPLICATE KEY UPDATE a = VALUES(a);
--> OK, 2 affected
ALTER TABLE chain ADD twice int AS (half * 2);
--> OK
SELECT * FROM chain;
--> [id int | a int | half int | label text | same int | twice int]
--> 1 | 3 | 2 | x2 | 1 | 4
--> 2 | 20 | 10 | x10 | 0 | 20
--> 3 | 12 | 6 | x6 | 0 | 12
CREATE TABLE ahead (a int, b int AS (c), c int AS (a));
--> ERROR 4029 01000: Expression for field `b` is referring to uninitialized field `c`
CREATE TABLE derived (id int PRIMARY KEY, a int DEFAULT 1, b tinyint DEFAULT (a + z), c text DEFAULT (concat(b, '!')), z int DEFAULT 5);
--> OK
INSERT INTO derived (id) VALUES (1);
--> OK, 1 affected
INSERT INTO derived (id, a, z) VALUES (2, 10, 20);
--> OK, 1 affected
INSERT INTO derived VALUES (3, 2, DEFAULT, DEFAULT, 50);
--> OK, 1 affected
INSERT INTO derived (a, id) SELECT a * 2, id + 10 FROM derived;
--> OK, 3 affected
INSERT INTO derived (id, a) VALUES (4, 200);
--> ERROR 1264 22003: Out of range value for column 'b' at row 1
UPDATE derived SET a = 30, b = DEFAULT WHERE id = 11;
--> OK, 1 affected
ALTER TABLE derived RENAME COLUMN a TO base;
--> OK
ALTER TABLE derived ADD d int DEFAULT (base * 3);
--> OK
ALTER TABLE derived ALTER d SET DEFAULT (missing);
--> ERROR 1054 42S22: Unknown column 'missing' in 'DEFAULT'
INSERT INTO derived (id, base) VALUES (5, 6);
--> OK, 1 affected
SELECT *, DEFAULT(b) AS standard FROM derived;
--> [id int | base int | b int | c text | z int | d int | standard int]
--> 1 | 1 | 6 | 6! | 5 | 3 | 6
--> 11 | 30 | 35 | 7! | 5 | 90 | 35
--> 12 | 20 | 25 | 25! | 5 | 60 | 25
--> 13 | 4 | 9 | 9! | 5 | 12 | 9
--> 2 | 10 | 30 | 30! | 20 | 30 | 30
--> 3 | 2 | 7 | 7! | 50 | 6 | 52
--> 5 | 6 | 11 | 11! | 5 | 18 | 11
CREATE TABLE copied SELECT b FROM derived;
--> OK, 7 affected
CREATE VIEW bases AS SELECT base FROM derived;
--> OK
SELECT DEFAULT(base) AS standard FROM bases LIMIT 1;
--> [standard int]
--> 1
CREATE TABLE circle (a int DEFAULT (b), b int DEFAULT (a));
--> ERROR 4029 01000: Expression for field `a` is referring to uninitialized field `b`

-- CHARACTER SET and COLLATE.
CREATE TABLE spelled (id int, a char(1) COLLATE DEFAULT, b char(1) BINARY, c char(1) CHARACTER SET ascii BINARY, d text COMPRESSED)
  COLLATE latin1_general_ci ENGINE = InnoDB CHARSET latin1;
--> OK
ALTER TABLE spelled CHARACTER SET ascii COLLATE DEFAULT, ADD e char(1);
--> OK
SELECT column_name AS name, collation_name AS rule FROM information_schema.columns WHERE table_schema = database() AND table_name = 'spelled';
--> [name text | rule text]
--> a | latin1_swedish_ci
--> b | latin1_bin
--> c | ascii_bin
--> d | latin1_general_ci
--> e | ascii_general_ci
--> id | NULL
CREATE TABLE mixed (a char(1) CHARACTER SET latin1 COLLATE utf8mb4_bin);
--> ERROR 1253 42000: COLLATION 'utf8mb4_bin' is not valid for CHARACTER SET 'latin1'
CREATE TABLE mixed (a int) COLLATE latin1_bin COLLATE latin1_swedish_ci;
--> ERROR 1302 HY000: Conflicting declarations: 'COLLATE latin1_bin' and 'COLLATE latin1_swedish_ci'
SET collation_server = latin1_bin;
--> OK
CREATE DATABASE described COMMENT 'notes';
--> OK, 1 affected
SHOW CREATE DATABASE described;
--> [Database text | Create Database text]
--> described | CREATE DATABASE `described` /*!40100 DEFAULT CHARACTER SET latin1 COLLATE latin1_bin */ COMMENT 'notes'
ALTER DATABASE described COLLATE DEFAULT;
--> OK
SHOW CREATE DATABASE described;
--> [Database text | Create Database text]
--> described | CREATE DATABASE `described` /*!40100 DEFAULT CHARACTER SET latin1 COLLATE latin1_swedish_ci */ COMMENT 'notes'
DROP DATABASE described;
--> OK

-- A double is rounded to the width of a string.
CREATE TABLE narrow (id int PRIMARY KEY, d double, s varchar(5));
--> OK
INSERT INTO narrow (id, d) VALUES (1, 1e0 / 3), (2, -2.675), (3, 123456), (4, 0.000012345), (5, 99.9996), (6, 1.5), (7, 10.125), (8, 1.26e30);
--> OK, 8 affected
UPDATE narrow SET s = d;
--> OK, 8 affected
SELECT id, s FROM narrow;
--> [id int | s text]
--> 1 | 0.333
--> 2 | -2.67
--> 3 | 1.2e5
--> 4 | 1e-5
--> 5 | 100
--> 6 | 1.5
--> 7 | 10.12
--> 8 | 1e30
UPDATE narrow SET s = -1e-300;
--> ERROR 1406 22001: Data too long for column 's' at row 1

-- Checks.
CREATE TABLE pair (id int, a int, b int, CHECK (a < b), CONSTRAINT CONSTRAINT_1 CHECK (id > 0));
--> OK
ALTER TABLE pair DROP a, DROP b;
--> OK
INSERT INTO pair VALUES (0);
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`pair`

-- SIMULTANEOUS_ASSIGNMENT.
CREATE TABLE swapped (id int PRIMARY KEY, a int, b int);
--> OK
INSERT INTO swapped VALUES (1, 1, 2), (2, 3, 4), (3, NULL, 0);
--> OK, 3 affected
SET sql_mode = 'SIMULTANEOUS_ASSIGNMENT';
--> OK
UPDATE swapped SET a = b, b = a WHERE id = 1;
--> OK, 1 affected
INSERT INTO swapped (id) VALUES (2) ON DUPLICATE KEY UPDATE a = b, b = a;
--> OK, 2 affected
UPDATE swapped SET a = 1, a = 2;
--> ERROR 4140 HY000: The column `swapped`.`a` cannot be changed more than once in a single UPDATE statement
SELECT * FROM swapped;
--> [id int | a int | b int]
--> 1 | 2 | 1
--> 2 | 4 | 3
--> 3 | NULL | 0

-- CONCAT stops at NULL.
SET @n = 0;
--> OK
UPDATE swapped SET a = concat(a, @n := @n + 1);
--> OK, 2 affected
SELECT @n;
--> [@n int]
--> 2

-- One session gets InnoDB's values of AUTO_INCREMENT.
-- unpartitioned: a partitioned table leaves no gaps, as in MariaDB
CREATE TABLE counted (id int AUTO_INCREMENT PRIMARY KEY, n int CHECK (n > 0));
--> OK
INSERT INTO counted (n) VALUES (0);
--> ERROR 4025 23000: CONSTRAINT `counted.n` failed for `compat`.`counted`
INSERT INTO counted (n) VALUES (1), (1), (1), (1);
--> OK, 4 affected, id 1
INSERT INTO counted (n) SELECT 2 FROM counted;
--> OK, 4 affected, id 5
INSERT INTO counted (n) VALUES (3);
--> OK, 1 affected, id 12
INSERT INTO counted VALUES (9, 4), (NULL, 4), (10, 4), (NULL, 4);
--> OK, 4 affected, id 13
INSERT INTO counted VALUES (NULL, 5), (30, 5), (NULL, 5), (11, 5);
--> OK, 4 affected, id 17
INSERT INTO counted (n) VALUES (6);
--> OK, 1 affected, id 33
SELECT group_concat(id ORDER BY id) AS ids FROM counted;
--> [ids text]
--> 1,2,3,4,5,6,7,8,9,10,11,12,13,14,17,30,31,33
