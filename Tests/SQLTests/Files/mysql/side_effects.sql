-- An ENUM's empty value survives a move to another partition, and a cascade.
CREATE TABLE moved (id int PRIMARY KEY, e enum('a')) PARTITION BY HASH (id) PARTITIONS 2;
--> OK
INSERT IGNORE INTO moved VALUES (1, 'x');
--> OK, 1 affected
UPDATE moved SET id = 2;
--> OK, 1 affected
ALTER TABLE moved ADD PARTITION PARTITIONS 1;
--> OK
SELECT * FROM moved;
--> [id int | e text]
--> 2 | ""
CREATE TABLE label (e enum('a') PRIMARY KEY);
--> OK
CREATE TABLE labeled (e enum('a'), FOREIGN KEY (e) REFERENCES label (e) ON UPDATE CASCADE);
--> OK
INSERT INTO label VALUES ('a');
--> OK, 1 affected
INSERT INTO labeled VALUES ('a');
--> OK, 1 affected
SET sql_mode = '';
--> OK
UPDATE label SET e = 'x';
--> OK, 1 affected
SELECT * FROM labeled;
--> [e text]
--> ""
-- A trigger must not assign NULL to an omitted NOT NULL column.
CREATE TABLE omitted (id int, n int NOT NULL);
--> OK
CREATE TRIGGER nulling BEFORE INSERT ON omitted FOR EACH ROW SET NEW.n = NULL;
--> OK
INSERT INTO omitted (id) VALUES (1);
--> ERROR 1048 23000: Column 'n' cannot be null
SET sql_mode = DEFAULT;
--> OK
-- An unset variable stays NULL for the whole statement.
CREATE TABLE item (id int AUTO_INCREMENT PRIMARY KEY, n int);
--> OK
CREATE TRIGGER noting BEFORE INSERT ON item FOR EACH ROW SET @n = NEW.id;
--> OK
INSERT INTO item VALUES (1, @n), (2, @n);
--> OK, 2 affected, id 2
-- An undone UPDATE advances AUTO_INCREMENT.
BEGIN;
--> OK
UPDATE item SET id = 50 WHERE id = 1;
--> OK, 1 affected
ROLLBACK;
--> OK
INSERT INTO item (n) VALUES (3);
--> OK, 1 affected, id 51
BEGIN;
--> OK
UPDATE item SET id = id + 5000 WHERE id = 1;
--> OK, 1 affected
ROLLBACK;
--> OK
INSERT INTO item (n) VALUES (4);
--> OK, 1 affected, id 5002
SELECT id > 50, id > 5001, n FROM item ORDER BY id;
--> [id > 50 int | id > 5001 int | n int]
--> 0 | 0 | NULL
--> 0 | 0 | NULL
--> 1 | 0 | 3
--> 1 | 1 | 4
-- In a DELETE from several tables, an AFTER trigger runs before the next row is deleted.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id) ON DELETE SET NULL);
--> OK
INSERT INTO node VALUES (1, NULL), (2, 1), (9, 1);
--> OK, 3 affected
CREATE TRIGGER counting AFTER DELETE ON node FOR EACH ROW SET @n = concat(@n, (SELECT count(*) FROM node));
--> OK
DELETE node, item FROM node STRAIGHT_JOIN item ON item.id = node.id;
--> OK, 4 affected
SELECT @n;
--> [@n text]
--> 021
-- A decimal parameter's scale counts within an expression too.
PREPARE scaled FROM 'SELECT concat(coalesce(CAST(nullif(id, 2) AS decimal(8,3)), ?)) AS a, concat(? / 3) AS b FROM moved';
--> OK
EXECUTE scaled USING 1.0, 1.0;
--> [a text | b text]
--> 1.000 | 0.33333
-- An update that follows from a delete must not return to its table.
CREATE TABLE badge (id int PRIMARY KEY);
--> OK
CREATE TABLE holder (id int PRIMARY KEY, badge int UNIQUE, mentor int,
  FOREIGN KEY (badge) REFERENCES badge (id) ON DELETE SET NULL,
  FOREIGN KEY (mentor) REFERENCES holder (badge) ON UPDATE CASCADE);
--> OK
INSERT INTO badge VALUES (1), (2);
--> OK, 2 affected
INSERT INTO holder VALUES (1, 1, NULL), (2, 2, 1);
--> OK, 2 affected
DELETE FROM badge WHERE id = 1;
--> ERROR 1451 23000: Cannot delete or update a parent row: a foreign key constraint fails (`compat`.`holder`, CONSTRAINT `holder_ibfk_2` FORE
DELETE FROM badge WHERE id = 2;
--> OK, 1 affected
SELECT * FROM holder;
--> [id int | badge int | mentor int]
--> 1 | 1 | NULL
--> 2 | NULL | 1
-- A column that becomes NOT NULL gets its former default, unless MariaDB would copy the table.
SET sql_mode = '';
--> OK
-- unpartitioned: its first column changes
CREATE TABLE filled (a varchar(9) DEFAULT 'x', b int DEFAULT 7, c int DEFAULT 7, d int DEFAULT 7, e date DEFAULT '2020-01-02',
  f decimal(5,2) DEFAULT -1.5, g enum('p','q') DEFAULT 'q', h int DEFAULT (1 + rand()), i tinyint(1) DEFAULT 1, j double DEFAULT 2.5);
--> OK
INSERT INTO filled VALUES (NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
--> OK, 1 affected
ALTER TABLE filled ADD PRIMARY KEY (a);
--> OK
ALTER TABLE filled MODIFY b int NOT NULL DEFAULT 3;
--> OK
ALTER TABLE filled MODIFY c bigint NOT NULL;
--> OK
ALTER TABLE filled MODIFY d int NOT NULL, ALGORITHM = COPY;
--> OK
ALTER TABLE filled MODIFY e date NOT NULL, MODIFY f decimal(5,2) NOT NULL, MODIFY g enum('p','q') NOT NULL,
  MODIFY h int NOT NULL, MODIFY i tinyint(1) NOT NULL, MODIFY j double NOT NULL;
--> OK
SELECT * FROM filled;
--> [a text | b int | c int | d int | e date | f decimal | g text | h int | i int | j double]
--> x | 7 | 0 | 0 | 2020-01-02 | -1.50 | q | 0 | 1 | 2.5
INSERT INTO filled (a, A) VALUES ('y', 'z');
--> ERROR 1110 42000: Column 'a' specified twice
