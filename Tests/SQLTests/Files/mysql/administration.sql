-- What tools ask about tables, and table locks as a second session meets them.
CREATE TABLE shelf (id int PRIMARY KEY, label varchar(20) NOT NULL DEFAULT 'none' COMMENT 'shown', KEY by_label (label));
--> OK
CREATE TABLE book (id int PRIMARY KEY, shelf int, CONSTRAINT on_shelf FOREIGN KEY (shelf) REFERENCES shelf (id) ON DELETE SET NULL);
--> OK
CREATE VIEW labels AS SELECT label FROM shelf;
--> OK
SHOW FULL TABLES;
--> [Tables_in_compat text | Table_type text]
--> book | BASE TABLE
--> labels | VIEW
--> shelf | BASE TABLE
SHOW TABLES LIKE 'sh%';
--> [Tables_in_compat (sh%) text]
--> shelf
SHOW DATABASES LIKE 'compat';
--> [Database (compat) text]
--> compat
SHOW COLUMNS FROM shelf;
--> [Field text | Type text | Null text | Key text | Default text | Extra text]
--> id | int(11) | NO | PRI | NULL | ""
--> label | varchar(20) | NO | MUL | none | ""
DESCRIBE labels;
--> [Field text | Type text | Null text | Key text | Default text | Extra text]
--> label | varchar(20) | NO | "" | none | ""
SHOW CREATE DATABASE compat;
--> [Database text | Create Database text]
--> compat | CREATE DATABASE `compat` /*!40100 DEFAULT CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci */
SHOW CREATE TABLE missing;
--> ERROR 1146 42S02: Table 'compat.missing' doesn't exist
SHOW COLLATION WHERE Collation = 'utf8mb4_bin';
--> [Collation text | Charset text | Id int | Default text | Compiled text | Sortlen int]
--> utf8mb4_bin | utf8mb4 | 46 | "" | Yes | 1
SELECT constraint_name, update_rule, delete_rule, referenced_table_name FROM information_schema.referential_constraints WHERE constraint_schema = 'compat';
--> [constraint_name text | update_rule text | delete_rule text | referenced_table_name text]
--> on_shelf | RESTRICT | SET NULL | shelf
SELECT table_name, constraint_name, constraint_type FROM information_schema.table_constraints WHERE table_schema = 'compat';
--> [table_name text | constraint_name text | constraint_type text]
--> book | PRIMARY | PRIMARY KEY
--> book | on_shelf | FOREIGN KEY
--> shelf | PRIMARY | PRIMARY KEY
SELECT table_name, is_updatable FROM information_schema.views WHERE table_schema = 'compat';
--> [table_name text | is_updatable text]
--> labels | YES
LOCK TABLES shelf READ;
--> OK
SELECT count(*) FROM book;
--> ERROR 1100 HY000: Table 'book' was not locked with LOCK TABLES
-- differs: LOCK TABLES
--< [count(*) int]
--< 0
-- session: b
SELECT count(*) FROM shelf;
--> [count(*) int]
--> 0
-- session: main
UNLOCK TABLES;
--> OK
SET autocommit = 0;
--> OK
INSERT INTO shelf (id) VALUES (1);
--> OK, 1 affected
-- session: b
SELECT count(*) FROM shelf;
--> [count(*) int]
--> 0
-- session: main
COMMIT;
--> OK
SELECT id FROM shelf WHERE id = 1 FOR UPDATE;
--> [id int]
--> 1
-- session: b
SELECT id FROM shelf WHERE id = 1 FOR UPDATE NOWAIT;
--> ERROR 1205 HY000: Lock wait timeout exceeded; try restarting transaction
SELECT id FROM shelf FOR UPDATE SKIP LOCKED;
--> [id]
-- session: main
ROLLBACK;
--> OK
