CREATE TABLE `post` (`id` bigint(20) unsigned NOT NULL AUTO_INCREMENT, title varchar(200) NOT NULL DEFAULT '' COMMENT 'it''s shown', body longtext, score decimal(4,1) DEFAULT '1', flag tinyint(1) NOT NULL DEFAULT FALSE, made datetime DEFAULT NOW(), day date DEFAULT '2024-01-01', PRIMARY KEY (`id`), KEY title (title(50), score DESC), UNIQUE KEY (made), CONSTRAINT positive CHECK (`score` > 0)) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_ci COMMENT='Posts'
SHOW CREATE TABLE post
DESC post
SHOW FULL FIELDS FROM post FROM compat LIKE 't%'
SHOW COLUMNS FROM post WHERE `Key` = 'pri'
SHOW INDEX FROM post
SELECT column_name, ordinal_position, column_default, is_nullable, data_type, character_maximum_length, numeric_precision, numeric_scale, collation_name, extra FROM information_schema.COLUMNS WHERE table_schema = DATABASE() AND table_name = 'post'
SELECT TABLE_NAME, TABLE_TYPE, ENGINE, AUTO_INCREMENT, TABLE_COLLATION, TABLE_COMMENT FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = 'compat'
SELECT table_rows, data_length FROM information_schema.tables WHERE table_schema = 'compat' -- differs: sizes
SELECT constraint_name, constraint_type FROM information_schema.table_constraints WHERE table_schema = 'compat'
SELECT constraint_name, check_clause FROM information_schema.check_constraints WHERE constraint_schema = 'compat'
CREATE TABLE post (a int)
CREATE TABLE IF NOT EXISTS post (a int)
SHOW WARNINGS
INSERT INTO post (score) VALUES (-1)
CREATE TABLE copy LIKE post
SHOW CREATE TABLE copy
CREATE TABLE bad (a int, A int)
CREATE TABLE bad (a int AUTO_INCREMENT)
CREATE TABLE bad (a int, KEY (b))
CREATE TABLE bad (a int PRIMARY KEY, b int PRIMARY KEY)
CREATE TABLE bad (a int DEFAULT 'x')
CREATE TABLE bad (a int, KEY k (a), KEY k (a))
CREATE TABLE bad (a varchar)
CREATE TABLE bad (a bytea)
CREATE TABLE bad (a text COLLATE nope)
CREATE TABLE bad (a int, FOREIGN KEY (a) REFERENCES nowhere (id))
CREATE TABLE t (a int, b varchar(10))
INSERT INTO t VALUES (1, '10'), (300, 'x')
ALTER TABLE t ADD id int AUTO_INCREMENT PRIMARY KEY FIRST
ALTER TABLE t ADD COLUMN c int NOT NULL AFTER a, ADD (d text, e char(2) DEFAULT 'no'), ADD INDEX both_of (a, c)
INSERT INTO t VALUES (10, 2, 3, 'b', 'd', 'e')
SELECT * FROM t
ALTER TABLE t MODIFY a tinyint
ALTER TABLE t MODIFY b varchar(1) -- differs: error number
ALTER TABLE t MODIFY a varchar(5) NOT NULL DEFAULT 'z' AFTER b
ALTER TABLE t CHANGE b name varchar(30) COLLATE utf8mb4_bin COMMENT 'renamed', ALGORITHM=DEFAULT
ALTER TABLE t MODIFY id bigint unsigned NOT NULL AUTO_INCREMENT
ALTER TABLE t RENAME COLUMN d TO notes, ALTER e DROP DEFAULT, ALTER COLUMN c SET DEFAULT -4
ALTER TABLE t ADD UNIQUE (c)
ALTER TABLE t ADD a int
ALTER TABLE t ADD COLUMN IF NOT EXISTS a int, DROP IF EXISTS nope
ALTER TABLE t DROP nope
ALTER TABLE t MODIFY nope int
SHOW FULL COLUMNS FROM t
ALTER TABLE t DROP COLUMN c
CREATE UNIQUE INDEX title ON t (name)
ALTER TABLE t RENAME INDEX title TO by_name
SELECT index_name, column_name, non_unique FROM information_schema.statistics WHERE table_name = 't' AND table_schema = 'compat'
DROP INDEX by_name ON t
DROP INDEX by_name ON t
SELECT * FROM t WHERE name <> 'X'
ALTER TABLE t CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci
SELECT * FROM t WHERE name <> 'X'
ALTER TABLE t MODIFY id bigint NOT NULL, DROP PRIMARY KEY, ADD PRIMARY KEY (id, a), COMMENT 'done', ENGINE=InnoDB
ALTER TABLE t ADD post_id bigint unsigned, ADD CONSTRAINT of_post FOREIGN KEY (post_id) REFERENCES post (id) ON DELETE SET NULL
SELECT constraint_name, column_name, referenced_table_name, referenced_column_name FROM information_schema.key_column_usage WHERE table_name = 't' AND table_schema = 'compat'
SELECT constraint_name, delete_rule, update_rule, unique_constraint_name FROM information_schema.referential_constraints
ALTER TABLE t DROP FOREIGN KEY of_post
ALTER TABLE t RENAME TO u
RENAME TABLE u TO tmp, copy TO u, tmp TO copy
CREATE TABLE made AS SELECT id, name, id * 1.5 more FROM copy
SELECT * FROM made
CREATE TEMPORARY TABLE mine (a int AUTO_INCREMENT, b int, KEY (a))
INSERT INTO mine (b) VALUES (1)
DESCRIBE mine
SELECT table_name FROM information_schema.tables WHERE table_schema = 'compat'
SHOW FULL TABLES LIKE 'po%'
DROP TEMPORARY TABLE mine
DROP TABLE IF EXISTS made, nope
DROP TABLE nope
CREATE TABLE gen (a int CHECK (`a` < 9), b int AS (`a` * 2) STORED, c varchar(9) GENERATED ALWAYS AS (concat(`a`,'!')) STORED, d int DEFAULT (1 + 1))
INSERT INTO gen (a) VALUES (2)
UPDATE gen SET a = 3
SELECT * FROM gen
SHOW CREATE TABLE gen
ALTER TABLE gen RENAME COLUMN a TO z
SHOW CREATE TABLE gen
CREATE TABLE ranged (id int) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10), PARTITION middle VALUES LESS THAN (20))
INSERT INTO ranged VALUES (1), (15)
INSERT INTO ranged VALUES (25)
ALTER TABLE ranged ADD PARTITION (PARTITION high VALUES LESS THAN MAXVALUE)
SHOW CREATE TABLE ranged
SELECT * FROM ranged PARTITION (middle)
ALTER TABLE ranged DROP PARTITION low
SELECT * FROM ranged
ALTER TABLE ranged REMOVE PARTITIONING -- differs: not supported
CREATE TABLE yearly (day date) PARTITION BY RANGE (YEAR(day)) (PARTITION old VALUES LESS THAN (2020), PARTITION new VALUES LESS THAN MAXVALUE)
INSERT INTO yearly VALUES ('2019-12-31'), ('2020-01-01')
ALTER TABLE yearly TRUNCATE PARTITION old
SELECT * FROM yearly
CREATE TABLE listed (land varchar(2) PRIMARY KEY) PARTITION BY LIST COLUMNS (land) (PARTITION eu VALUES IN ('de', 'fr'), PARTITION rest DEFAULT)
INSERT INTO listed VALUES ('DE'), ('us')
SELECT * FROM listed PARTITION (eu) WHERE land = 'De'
CREATE TABLE keyed (name varchar(9) PRIMARY KEY) PARTITION BY KEY (name) PARTITIONS 5
INSERT IGNORE INTO keyed VALUES ('ab'), ('AB'), ('Ab'), ('aB '), ('áb')
SELECT * FROM keyed WHERE name = 'AB'
CHECK TABLE post
CREATE DATABASE compat
DROP DATABASE no_such
USE no_such
ALTER DATABASE compat COLLATE utf8mb4_bin
SHOW CREATE DATABASE compat
SHOW DATABASES LIKE 'compa_'
CREATE TRIGGER counts BEFORE INSERT ON gen FOR EACH ROW SET @n = 1 -- differs: not supported
CREATE PROCEDURE one() SELECT 1 -- differs: not supported
CREATE SEQUENCE numbers
HANDLER post OPEN -- differs: not supported
SELECT NEXT VALUE FOR numbers, PREVIOUS VALUE FOR numbers, @a
DROP SEQUENCE numbers
CREATE TABLE hinted (a int, KEY (a) USING BTREE)
SHOW CREATE TABLE hinted -- differs: storage options
CREATE TABLE checked (a int, b int AS (A + 1), CONSTRAINT c CHECK (A > 0))
ALTER TABLE checked RENAME COLUMN a TO z
INSERT INTO checked (z) VALUES (0)
SHOW CREATE TABLE checked
CREATE TABLE gauge (id int PRIMARY KEY, level int, label varchar(9), kind enum('a', 'b'), day date, seen timestamp NULL ON UPDATE CURRENT_TIMESTAMP)
INSERT INTO gauge VALUES (1, 0, NULL, NULL, NULL, '2020-01-01 10:00'), (2, NULL, 'x', 'b', '2020-01-01', NULL)
ALTER TABLE gauge ADD below int unsigned AS (level - 1) STORED
ALTER TABLE gauge ADD above int unsigned AS (level + 1) STORED
ALTER TABLE gauge ADD token char(36) DEFAULT (uuid())
SELECT id, above, seen FROM gauge
ALTER TABLE gauge DROP above
ALTER TABLE gauge ADD checked datetime NOT NULL -- differs: error number
ALTER TABLE gauge MODIFY level int NOT NULL -- differs: error number
SET @former = @@sql_mode
SET sql_mode = ''
ALTER TABLE gauge MODIFY level int NOT NULL DEFAULT 7
ALTER TABLE gauge MODIFY kind enum('a', 'b') NOT NULL, MODIFY day date NOT NULL
ALTER TABLE gauge DROP PRIMARY KEY, ADD PRIMARY KEY (id, label)
SET sql_mode = @former
SELECT id, level, label, kind, day, seen FROM gauge
DROP TABLE gauge
CREATE TABLE season (day date, year int, CHECK (extract(year FROM day) = year), CHECK (day + INTERVAL year day > DATE '2000-01-01'))
ALTER TABLE season RENAME COLUMN year TO number
ALTER TABLE season RENAME COLUMN day TO begins
CREATE TABLE next_season LIKE season
INSERT INTO next_season VALUES ('2020-01-01', 2020)
INSERT INTO next_season VALUES ('2020-01-01', 2021)
DROP TABLE season, next_season
-- A check of one column goes with it; one that names another column too must be dropped first.
CREATE TABLE span (id int PRIMARY KEY, low int, high int, step int, CONSTRAINT rising CHECK (low < high), CONSTRAINT moving CHECK (step > 0));
ALTER TABLE span DROP COLUMN step;
ALTER TABLE span DROP COLUMN high;
INSERT INTO span VALUES (1, 2, 1);
ALTER TABLE span DROP COLUMN high, DROP CONSTRAINT rising;
DROP TABLE span;
