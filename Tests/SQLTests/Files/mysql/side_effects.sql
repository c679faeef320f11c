-- An ENUM's empty value survives a move to another partition, and a cascade.
CREATE TABLE moved (id int PRIMARY KEY, e enum('a')) PARTITION BY HASH (id) PARTITIONS 2;
INSERT IGNORE INTO moved VALUES (1, 'x');
UPDATE moved SET id = 2;
ALTER TABLE moved ADD PARTITION PARTITIONS 1;
SELECT * FROM moved;
CREATE TABLE label (e enum('a') PRIMARY KEY);
CREATE TABLE labeled (e enum('a'), FOREIGN KEY (e) REFERENCES label (e) ON UPDATE CASCADE);
INSERT INTO label VALUES ('a');
INSERT INTO labeled VALUES ('a');
SET sql_mode = '';
UPDATE label SET e = 'x';
SELECT * FROM labeled;
-- A trigger must not assign NULL to an omitted NOT NULL column.
CREATE TABLE omitted (id int, n int NOT NULL);
CREATE TRIGGER nulling BEFORE INSERT ON omitted FOR EACH ROW SET NEW.n = NULL;
INSERT INTO omitted (id) VALUES (1);
SET sql_mode = DEFAULT;
-- An unset variable stays NULL for the whole statement.
CREATE TABLE item (id int AUTO_INCREMENT PRIMARY KEY, n int);
CREATE TRIGGER noting BEFORE INSERT ON item FOR EACH ROW SET @n = NEW.id;
INSERT INTO item VALUES (1, @n), (2, @n);
-- An undone UPDATE advances AUTO_INCREMENT.
BEGIN;
UPDATE item SET id = 50 WHERE id = 1;
ROLLBACK;
INSERT INTO item (n) VALUES (3);
BEGIN;
UPDATE item SET id = id + 5000 WHERE id = 1;
ROLLBACK;
INSERT INTO item (n) VALUES (4);
SELECT id > 50, id > 5001, n FROM item ORDER BY id;
-- In a DELETE from several tables, an AFTER trigger runs before the next row is deleted.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id) ON DELETE SET NULL);
INSERT INTO node VALUES (1, NULL), (2, 1), (9, 1);
CREATE TRIGGER counting AFTER DELETE ON node FOR EACH ROW SET @n = concat(@n, (SELECT count(*) FROM node));
DELETE node, item FROM node STRAIGHT_JOIN item ON item.id = node.id;
SELECT @n;
-- A decimal parameter's scale counts within an expression too.
PREPARE scaled FROM 'SELECT concat(coalesce(CAST(nullif(id, 2) AS decimal(8,3)), ?)) AS a, concat(? / 3) AS b FROM moved';
EXECUTE scaled USING 1.0, 1.0;
-- An update that follows from a delete must not return to its table.
CREATE TABLE badge (id int PRIMARY KEY);
CREATE TABLE holder (id int PRIMARY KEY, badge int UNIQUE, mentor int,
  FOREIGN KEY (badge) REFERENCES badge (id) ON DELETE SET NULL,
  FOREIGN KEY (mentor) REFERENCES holder (badge) ON UPDATE CASCADE);
INSERT INTO badge VALUES (1), (2);
INSERT INTO holder VALUES (1, 1, NULL), (2, 2, 1);
DELETE FROM badge WHERE id = 1;
DELETE FROM badge WHERE id = 2;
SELECT * FROM holder;
