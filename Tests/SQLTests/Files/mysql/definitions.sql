CREATE TABLE `post` (`id` bigint(20) unsigned NOT NULL AUTO_INCREMENT, title varchar(200) NOT NULL DEFAULT '' COMMENT 'it''s shown', body longtext, score decimal(4,1) DEFAULT '1', flag tinyint(1) NOT NULL DEFAULT FALSE, made datetime DEFAULT NOW(), day date DEFAULT '2024-01-01', PRIMARY KEY (`id`), KEY title (title(50), score DESC), UNIQUE KEY (made), CONSTRAINT positive CHECK (`score` > 0)) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_ci COMMENT='Posts';
--> OK
SHOW CREATE TABLE post;
--> [Table text | Create Table text]
--> post | "CREATE TABLE `post` (\n  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,\n  `title` varchar(200) NOT NULL DEFAULT '' COMMENT 'it''s shown',\n  `body` longtext DEFAULT NULL,\n  `score` decimal(4,1) DEFAULT 1.0,\n  `flag` tinyint(1) NOT NULL DEFAULT 0,\n  `made` datetime DEFAULT current_timestamp(),\n  `day` date DEFAULT '2024-01-01',\n  PRIMARY KEY (`id`),\n  UNIQUE KEY `made` (`made`),\n  KEY `title` (`title`(50),`score` DESC),\n  CONSTRAINT `positive` CHECK (`score` > 0)\n) ENGINE=InnoDB AUTO_INCREMENT=7 DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_ci COMMENT='Posts'"
DESC post;
--> [Field text | Type text | Null text | Key text | Default text | Extra text]
--> id | bigint(20) unsigned | NO | PRI | NULL | auto_increment
--> title | varchar(200) | NO | MUL | "" | ""
--> body | longtext | YES | "" | NULL | ""
--> score | decimal(4,1) | YES | "" | 1.0 | ""
--> flag | tinyint(1) | NO | "" | 0 | ""
--> made | datetime | YES | UNI | current_timestamp() | ""
--> day | date | YES | "" | 2024-01-01 | ""
SHOW FULL FIELDS FROM post FROM compat LIKE 't%';
--> [Field text | Type text | Collation text | Null text | Key text | Default text | Extra text | Privileges text | Comment text]
--> title | varchar(200) | utf8mb4_unicode_ci | NO | MUL | "" | "" | select,insert,update,references | it's shown
SHOW COLUMNS FROM post WHERE `Key` = 'pri';
--> [Field text | Type text | Null text | Key text | Default | Extra text]
--> id | bigint(20) unsigned | NO | PRI | NULL | auto_increment
SHOW INDEX FROM post;
--> [Table text | Non_unique int | Key_name text | Seq_in_index int | Column_name text | Collation text | Cardinality int | Sub_part int | Packed | Null text | Index_type text | Comment text | Index_comment text | Ignored text]
--> post | 0 | PRIMARY | 1 | id | A | 0 | NULL | NULL | "" | BTREE | "" | "" | NO
--> post | 0 | made | 1 | made | A | 0 | NULL | NULL | YES | BTREE | "" | "" | NO
--> post | 1 | title | 1 | title | A | 0 | 50 | NULL | "" | BTREE | "" | "" | NO
--> post | 1 | title | 2 | score | D | 0 | NULL | NULL | YES | BTREE | "" | "" | NO
SELECT column_name, ordinal_position, column_default, is_nullable, data_type, character_maximum_length, numeric_precision, numeric_scale, collation_name, extra FROM information_schema.COLUMNS WHERE table_schema = DATABASE() AND table_name = 'post';
--> [column_name text | ordinal_position int | column_default text | is_nullable text | data_type text | character_maximum_length int | numeric_precision int | numeric_scale int | collation_name text | extra text]
--> body | 3 | "NULL" | YES | longtext | 4294967295 | NULL | NULL | utf8mb4_unicode_ci | ""
--> day | 7 | '2024-01-01' | YES | date | NULL | NULL | NULL | NULL | ""
--> flag | 5 | 0 | NO | tinyint | NULL | 3 | 0 | NULL | ""
--> id | 1 | NULL | NO | bigint | NULL | 20 | 0 | NULL | auto_increment
--> made | 6 | current_timestamp() | YES | datetime | NULL | NULL | NULL | NULL | ""
--> score | 4 | 1.0 | YES | decimal | NULL | 4 | 1 | NULL | ""
--> title | 2 | '' | NO | varchar | 200 | NULL | NULL | utf8mb4_unicode_ci | ""
SELECT TABLE_NAME, TABLE_TYPE, ENGINE, AUTO_INCREMENT, TABLE_COLLATION, TABLE_COMMENT FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = 'compat';
--> [TABLE_NAME text | TABLE_TYPE text | ENGINE text | AUTO_INCREMENT int | TABLE_COLLATION text | TABLE_COMMENT text]
--> post | BASE TABLE | InnoDB | 7 | utf8mb4_unicode_ci | Posts
SELECT table_rows, data_length FROM information_schema.tables WHERE table_schema = 'compat';
--> [table_rows int | data_length int]
--> 0 | 16384
-- differs: sizes
--< [table_rows | data_length]
--< NULL | NULL
SELECT constraint_name, constraint_type FROM information_schema.table_constraints WHERE table_schema = 'compat';
--> [constraint_name text | constraint_type text]
--> PRIMARY | PRIMARY KEY
--> made | UNIQUE
--> positive | CHECK
SELECT constraint_name, check_clause FROM information_schema.check_constraints WHERE constraint_schema = 'compat';
--> [constraint_name text | check_clause text]
--> positive | `score` > 0
CREATE TABLE post (a int);
--> ERROR 1050 42S01: Table 'post' already exists
CREATE TABLE IF NOT EXISTS post (a int);
--> OK
SHOW WARNINGS;
--> [Level text | Code int | Message text]
--> Note | 1050 | Table 'post' already exists
INSERT INTO post (score) VALUES (-1);
--> ERROR 4025 23000: CONSTRAINT `positive` failed for `compat`.`post`
CREATE TABLE copy LIKE post;
--> OK
SHOW CREATE TABLE copy;
--> [Table text | Create Table text]
--> copy | "CREATE TABLE `copy` (\n  `id` bigint(20) unsigned NOT NULL AUTO_INCREMENT,\n  `title` varchar(200) NOT NULL DEFAULT '' COMMENT 'it''s shown',\n  `body` longtext DEFAULT NULL,\n  `score` decimal(4,1) DEFAULT 1.0,\n  `flag` tinyint(1) NOT NULL DEFAULT 0,\n  `made` datetime DEFAULT current_timestamp(),\n  `day` date DEFAULT '2024-01-01',\n  PRIMARY KEY (`id`),\n  UNIQUE KEY `made` (`made`),\n  KEY `title` (`title`(50),`score` DESC),\n  CONSTRAINT `positive` CHECK (`score` > 0)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_ci COMMENT='Posts'"
CREATE TABLE bad (a int, A int);
--> ERROR 1060 42S21: Duplicate column name 'A'
CREATE TABLE bad (a int AUTO_INCREMENT);
--> ERROR 1075 42000: Incorrect table definition; there can be only one auto column and it must be defined as a key
CREATE TABLE bad (a int, KEY (b));
--> ERROR 1072 42000: Key column 'b' doesn't exist in table
CREATE TABLE bad (a int PRIMARY KEY, b int PRIMARY KEY);
--> ERROR 1068 42000: Multiple primary key defined
CREATE TABLE bad (a int DEFAULT 'x');
--> ERROR 1067 42000: Invalid default value for 'a'
CREATE TABLE bad (a int, KEY k (a), KEY k (a));
--> ERROR 1061 42000: Duplicate key name 'k'
CREATE TABLE bad (a varchar);
--> ERROR 1064 42000: You have an error in your SQL syntax; check the manual that corresponds to your MariaDB server version for the right syn
CREATE TABLE bad (a bytea);
--> ERROR 4161 HY000: Unknown data type: 'bytea'
CREATE TABLE bad (a text COLLATE nope);
--> ERROR 1273 HY000: Unknown collation: 'nope'
CREATE TABLE bad (a int, FOREIGN KEY (a) REFERENCES nowhere (id));
--> ERROR 1005 HY000: Can't create table `compat`.`bad` (errno: 150 "Foreign key constraint is incorrectly formed")
-- unpartitioned: it gets unique keys over other columns
CREATE TABLE t (a int, b varchar(10));
--> OK
INSERT INTO t VALUES (1, '10'), (300, 'x');
--> OK, 2 affected
ALTER TABLE t ADD id int AUTO_INCREMENT PRIMARY KEY FIRST;
--> OK
ALTER TABLE t ADD COLUMN c int NOT NULL AFTER a, ADD (d text, e char(2) DEFAULT 'no'), ADD INDEX both_of (a, c);
--> OK
INSERT INTO t VALUES (10, 2, 3, 'b', 'd', 'e');
--> OK, 1 affected, id 10
SELECT * FROM t;
--> [id int | a int | c int | b text | d text | e text]
--> 1 | 1 | 0 | 10 | NULL | no
--> 10 | 2 | 3 | b | d | e
--> 2 | 300 | 0 | x | NULL | no
ALTER TABLE t MODIFY a tinyint;
--> ERROR 1264 22003: Out of range value for column 'a' at row 2
ALTER TABLE t MODIFY b varchar(1);
--> ERROR 1265 01000: Data truncated for column 'b' at row 1
-- differs: error number
--< ERROR 1406 22001: Data too long for column 'b'
ALTER TABLE t MODIFY a varchar(5) NOT NULL DEFAULT 'z' AFTER b;
--> OK
ALTER TABLE t CHANGE b name varchar(30) COLLATE utf8mb4_bin COMMENT 'renamed', ALGORITHM=DEFAULT;
--> OK
ALTER TABLE t MODIFY id bigint unsigned NOT NULL AUTO_INCREMENT;
--> OK
ALTER TABLE t RENAME COLUMN d TO notes, ALTER e DROP DEFAULT, ALTER COLUMN c SET DEFAULT -4;
--> OK
ALTER TABLE t ADD UNIQUE (c);
--> ERROR 1062 23000: Duplicate entry '0' for key 'c'
ALTER TABLE t ADD a int;
--> ERROR 1060 42S21: Duplicate column name 'a'
ALTER TABLE t ADD COLUMN IF NOT EXISTS a int, DROP IF EXISTS nope;
--> OK
ALTER TABLE t DROP nope;
--> ERROR 1091 42000: Can't DROP COLUMN `nope`; check that it exists
ALTER TABLE t MODIFY nope int;
--> ERROR 1054 42S22: Unknown column 'nope' in 't'
SHOW FULL COLUMNS FROM t;
--> [Field text | Type text | Collation text | Null text | Key text | Default text | Extra text | Privileges text | Comment text]
--> id | bigint(20) unsigned | NULL | NO | PRI | NULL | auto_increment | select,insert,update,references | ""
--> c | int(11) | NULL | NO | "" | -4 | "" | select,insert,update,references | ""
--> name | varchar(30) | utf8mb4_bin | YES | "" | NULL | "" | select,insert,update,references | renamed
--> a | varchar(5) | utf8mb4_general_ci | NO | MUL | z | "" | select,insert,update,references | ""
--> notes | text | utf8mb4_general_ci | YES | "" | NULL | "" | select,insert,update,references | ""
--> e | char(2) | utf8mb4_general_ci | YES | "" | NULL | "" | select,insert,update,references | ""
ALTER TABLE t DROP COLUMN c;
--> OK
CREATE UNIQUE INDEX title ON t (name);
--> OK
ALTER TABLE t RENAME INDEX title TO by_name;
--> OK
SELECT index_name, column_name, non_unique FROM information_schema.statistics WHERE table_name = 't' AND table_schema = 'compat';
--> [index_name text | column_name text | non_unique int]
--> PRIMARY | id | 0
--> both_of | a | 1
--> by_name | name | 0
DROP INDEX by_name ON t;
--> OK
DROP INDEX by_name ON t;
--> ERROR 1091 42000: Can't DROP INDEX `by_name`; check that it exists
SELECT * FROM t WHERE name <> 'X';
--> [id int | name text | a text | notes text | e text]
--> 1 | 10 | 1 | NULL | no
--> 10 | b | 2 | d | e
--> 2 | x | 300 | NULL | no
ALTER TABLE t CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci;
--> OK
SELECT * FROM t WHERE name <> 'X';
--> [id int | name text | a text | notes text | e text]
--> 1 | 10 | 1 | NULL | no
--> 10 | b | 2 | d | e
ALTER TABLE t MODIFY id bigint NOT NULL, DROP PRIMARY KEY, ADD PRIMARY KEY (id, a), COMMENT 'done', ENGINE=InnoDB;
--> OK
ALTER TABLE t ADD post_id bigint unsigned, ADD CONSTRAINT of_post FOREIGN KEY (post_id) REFERENCES post (id) ON DELETE SET NULL;
--> OK
SELECT constraint_name, column_name, referenced_table_name, referenced_column_name FROM information_schema.key_column_usage WHERE table_name = 't' AND table_schema = 'compat';
--> [constraint_name text | column_name text | referenced_table_name text | referenced_column_name text]
--> PRIMARY | a | NULL | NULL
--> PRIMARY | id | NULL | NULL
--> of_post | post_id | post | id
SELECT constraint_name, delete_rule, update_rule, unique_constraint_name FROM information_schema.referential_constraints;
--> [constraint_name text | delete_rule text | update_rule text | unique_constraint_name text]
--> of_post | SET NULL | RESTRICT | PRIMARY
ALTER TABLE t DROP FOREIGN KEY of_post;
--> OK
ALTER TABLE t RENAME TO u;
--> OK
RENAME TABLE u TO tmp, copy TO u, tmp TO copy;
--> OK
CREATE TABLE made AS SELECT id, name, id * 1.5 more FROM copy;
--> OK, 3 affected
SELECT * FROM made;
--> [id int | name text | more decimal]
--> 1 | 10 | 1.5
--> 10 | b | 15.0
--> 2 | x | 3.0
CREATE TEMPORARY TABLE mine (a int AUTO_INCREMENT, b int, KEY (a));
--> OK
INSERT INTO mine (b) VALUES (1);
--> OK, 1 affected, id 1
DESCRIBE mine;
--> [Field text | Type text | Null text | Key text | Default | Extra text]
--> a | int(11) | NO | MUL | NULL | auto_increment
--> b | int(11) | YES | "" | NULL | ""
SELECT table_name FROM information_schema.tables WHERE table_schema = 'compat';
--> [table_name text]
--> copy
--> made
--> post
--> u
SHOW FULL TABLES LIKE 'po%';
--> [Tables_in_compat (po%) text | Table_type text]
--> post | BASE TABLE
DROP TEMPORARY TABLE mine;
--> OK
DROP TABLE IF EXISTS made, nope;
--> OK
DROP TABLE nope;
--> ERROR 1051 42S02: Unknown table 'compat.nope'
CREATE TABLE gen (a int CHECK (`a` < 9), b int AS (`a` * 2) STORED, c varchar(9) GENERATED ALWAYS AS (concat(`a`,'!')) STORED, d int DEFAULT (1 + 1));
--> OK
INSERT INTO gen (a) VALUES (2);
--> OK, 1 affected
UPDATE gen SET a = 3;
--> OK, 1 affected
SELECT * FROM gen;
--> [a int | b int | c text | d int]
--> 3 | 6 | 3! | 2
SHOW CREATE TABLE gen;
--> [Table text | Create Table text]
--> gen | "CREATE TABLE `gen` (\n  `a` int(11) DEFAULT NULL CHECK (`a` < 9),\n  `b` int(11) GENERATED ALWAYS AS (`a` * 2) STORED,\n  `c` varchar(9) GENERATED ALWAYS AS (concat(`a`,'!')) STORED,\n  `d` int(11) DEFAULT (1 + 1)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< gen | "CREATE TABLE `gen` (\n  `a` int(11) DEFAULT NULL CHECK (`a` < 9),\n  `b` int(11) GENERATED ALWAYS AS (`a` * 2) STORED,\n  `c` varchar(9) GENERATED ALWAYS AS (concat(`a`,'!')) STORED,\n  `d` int(11) DEFAULT (1 + 1)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY HASH (`a`)\nPARTITIONS 2"
ALTER TABLE gen RENAME COLUMN a TO z;
--> OK
SHOW CREATE TABLE gen;
--> [Table text | Create Table text]
--> gen | "CREATE TABLE `gen` (\n  `z` int(11) DEFAULT NULL CHECK (`z` < 9),\n  `b` int(11) GENERATED ALWAYS AS (`z` * 2) STORED,\n  `c` varchar(9) GENERATED ALWAYS AS (concat(`z`,'!')) STORED,\n  `d` int(11) DEFAULT (1 + 1)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< gen | "CREATE TABLE `gen` (\n  `z` int(11) DEFAULT NULL CHECK (`z` < 9),\n  `b` int(11) GENERATED ALWAYS AS (`z` * 2) STORED,\n  `c` varchar(9) GENERATED ALWAYS AS (concat(`z`,'!')) STORED,\n  `d` int(11) DEFAULT (1 + 1)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY HASH (`z`)\nPARTITIONS 2"
CREATE TABLE ranged (id int) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10), PARTITION middle VALUES LESS THAN (20));
--> OK
INSERT INTO ranged VALUES (1), (15);
--> OK, 2 affected
INSERT INTO ranged VALUES (25);
--> ERROR 1526 HY000: Table has no partition for value 25
ALTER TABLE ranged ADD PARTITION (PARTITION high VALUES LESS THAN MAXVALUE);
--> OK
SHOW CREATE TABLE ranged;
--> [Table text | Create Table text]
--> ranged | "CREATE TABLE `ranged` (\n  `id` int(11) DEFAULT NULL\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY RANGE (`id`)\n(PARTITION `low` VALUES LESS THAN (10) ENGINE = InnoDB,\n PARTITION `middle` VALUES LESS THAN (20) ENGINE = InnoDB,\n PARTITION `high` VALUES LESS THAN MAXVALUE ENGINE = InnoDB)"
SELECT * FROM ranged PARTITION (middle);
--> [id int]
--> 15
ALTER TABLE ranged DROP PARTITION low;
--> OK
SELECT * FROM ranged;
--> [id int]
--> 15
ALTER TABLE ranged REMOVE PARTITIONING;
--> OK
CREATE TABLE yearly (day date) PARTITION BY RANGE (YEAR(day)) (PARTITION old VALUES LESS THAN (2020), PARTITION new VALUES LESS THAN MAXVALUE);
--> OK
INSERT INTO yearly VALUES ('2019-12-31'), ('2020-01-01');
--> OK, 2 affected
ALTER TABLE yearly TRUNCATE PARTITION old;
--> OK
SELECT * FROM yearly;
--> [day date]
--> 2020-01-01
CREATE TABLE listed (land varchar(2) PRIMARY KEY) PARTITION BY LIST COLUMNS (land) (PARTITION eu VALUES IN ('de', 'fr'), PARTITION rest DEFAULT);
--> OK
INSERT INTO listed VALUES ('DE'), ('us');
--> OK, 2 affected
SELECT * FROM listed PARTITION (eu) WHERE land = 'De';
--> [land text]
--> DE
CREATE TABLE keyed (name varchar(9) PRIMARY KEY) PARTITION BY KEY (name) PARTITIONS 5;
--> OK
INSERT IGNORE INTO keyed VALUES ('ab'), ('AB'), ('Ab'), ('aB '), ('áb');
--> OK, 1 affected
SELECT * FROM keyed WHERE name = 'AB';
--> [name text]
--> ab
CHECK TABLE post;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.post | check | status | OK
CREATE DATABASE compat;
--> ERROR 1007 HY000: Can't create database 'compat'; database exists
DROP DATABASE no_such;
--> ERROR 1008 HY000: Can't drop database 'no_such'; database doesn't exist
USE no_such;
--> ERROR 1049 42000: Unknown database 'no_such'
ALTER DATABASE compat COLLATE utf8mb4_bin;
--> OK
SHOW CREATE DATABASE compat;
--> [Database text | Create Database text]
--> compat | CREATE DATABASE `compat` /*!40100 DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin */
SHOW DATABASES LIKE 'compa_';
--> [Database (compa_) text]
--> compat
CREATE TRIGGER counts BEFORE INSERT ON gen FOR EACH ROW SET @n = 1;
--> OK
CREATE PROCEDURE one() SELECT 1;
--> OK
CREATE SEQUENCE numbers;
--> OK
HANDLER post OPEN;
--> OK
-- differs: not supported
--< ERROR 1235 42000: HANDLER is not supported
SELECT NEXT VALUE FOR numbers, PREVIOUS VALUE FOR numbers, @a;
--> [NEXT VALUE FOR numbers int | PREVIOUS VALUE FOR numbers int | @a]
--> 1 | 1 | NULL
DROP SEQUENCE numbers;
--> OK
CREATE TABLE hinted (a int, KEY (a) USING BTREE);
--> OK
SHOW CREATE TABLE hinted;
--> [Table text | Create Table text]
--> hinted | "CREATE TABLE `hinted` (\n  `a` int(11) DEFAULT NULL,\n  KEY `a` (`a`) USING BTREE\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin"
-- differs: storage options
--< [Table text | Create Table text]
--< hinted | "CREATE TABLE `hinted` (\n  `a` int(11) DEFAULT NULL,\n  KEY `a` (`a`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< hinted | "CREATE TABLE `hinted` (\n  `a` int(11) DEFAULT NULL,\n  KEY `a` (`a`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin\n PARTITION BY HASH (`a`)\nPARTITIONS 2"
CREATE TABLE checked (a int, b int AS (A + 1), CONSTRAINT c CHECK (A > 0));
--> OK
ALTER TABLE checked RENAME COLUMN a TO z;
--> OK
INSERT INTO checked (z) VALUES (0);
--> ERROR 4025 23000: CONSTRAINT `c` failed for `compat`.`checked`
SHOW CREATE TABLE checked;
--> [Table text | Create Table text]
--> checked | "CREATE TABLE `checked` (\n  `z` int(11) DEFAULT NULL,\n  `b` int(11) GENERATED ALWAYS AS (`z` + 1) VIRTUAL,\n  CONSTRAINT `c` CHECK (`z` > 0)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< checked | "CREATE TABLE `checked` (\n  `z` int(11) DEFAULT NULL,\n  `b` int(11) GENERATED ALWAYS AS (`z` + 1) VIRTUAL,\n  CONSTRAINT `c` CHECK (`z` > 0)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin\n PARTITION BY HASH (`z`)\nPARTITIONS 2"
CREATE TABLE gauge (id int PRIMARY KEY, level int, label varchar(9), kind enum('a', 'b'), day date, seen timestamp NULL ON UPDATE CURRENT_TIMESTAMP);
--> OK
INSERT INTO gauge VALUES (1, 0, NULL, NULL, NULL, '2020-01-01 10:00'), (2, NULL, 'x', 'b', '2020-01-01', NULL);
--> OK, 2 affected
ALTER TABLE gauge ADD below int unsigned AS (level - 1) STORED;
--> ERROR 1264 22003: Out of range value for column 'below' at row 1
ALTER TABLE gauge ADD above int unsigned AS (level + 1) STORED;
--> OK
ALTER TABLE gauge ADD token char(36) DEFAULT (uuid());
--> OK
SELECT id, above, seen FROM gauge;
--> [id int | above int | seen datetime]
--> 1 | 1 | 2020-01-01 10:00:00
--> 2 | NULL | NULL
ALTER TABLE gauge DROP above;
--> OK
ALTER TABLE gauge ADD checked datetime NOT NULL;
--> ERROR 1292 22007: Incorrect datetime value: '0000-00-00 00:00:00' for column `compat`.`gauge`.`checked` at row 1
-- differs: error number
--< ERROR 1048 23000: Column 'checked' cannot be null
ALTER TABLE gauge MODIFY level int NOT NULL;
--> ERROR 1265 01000: Data truncated for column 'level' at row 2
-- differs: error number
--< ERROR 1048 23000: Column 'level' cannot be null
SET @former = @@sql_mode;
--> OK
SET sql_mode = '';
--> OK
ALTER TABLE gauge MODIFY level int NOT NULL DEFAULT 7;
--> OK
ALTER TABLE gauge MODIFY kind enum('a', 'b') NOT NULL, MODIFY day date NOT NULL;
--> OK
ALTER TABLE gauge DROP PRIMARY KEY, ADD PRIMARY KEY (id, label);
--> OK
SET sql_mode = @former;
--> OK
SELECT id, level, label, kind, day, seen FROM gauge;
--> [id int | level int | label text | kind text | day date | seen datetime]
--> 1 | 0 | "" | "" | 0000-00-00 | 2020-01-01 10:00:00
--> 2 | 0 | x | b | 2020-01-01 | NULL
DROP TABLE gauge;
--> OK
CREATE TABLE season (day date, year int, CHECK (extract(year FROM day) = year), CHECK (day + INTERVAL year day > DATE '2000-01-01'));
--> OK
ALTER TABLE season RENAME COLUMN year TO number;
--> OK
ALTER TABLE season RENAME COLUMN day TO begins;
--> OK
CREATE TABLE next_season LIKE season;
--> OK
INSERT INTO next_season VALUES ('2020-01-01', 2020);
--> OK, 1 affected
INSERT INTO next_season VALUES ('2020-01-01', 2021);
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`next_season`
DROP TABLE season, next_season;
--> OK
-- A check of one column goes with it; one that names another column too must be dropped first.
CREATE TABLE span (id int PRIMARY KEY, low int, high int, step int, CONSTRAINT rising CHECK (low < high), CONSTRAINT moving CHECK (step > 0));;
--> OK
ALTER TABLE span DROP COLUMN step;;
--> OK
ALTER TABLE span DROP COLUMN high;;
--> ERROR 1054 42S22: Unknown column 'high' in 'CHECK'
INSERT INTO span VALUES (1, 2, 1);;
--> ERROR 4025 23000: CONSTRAINT `rising` failed for `compat`.`span`
ALTER TABLE span DROP COLUMN high, DROP CONSTRAINT rising;;
--> OK
DROP TABLE span;;
--> OK
