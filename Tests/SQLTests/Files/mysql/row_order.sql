-- A row is finished, with its triggers and cascades, before the next one begins.
CREATE TABLE stock (id int PRIMARY KEY, pieces int);
--> OK
CREATE TABLE line (id int PRIMARY KEY, pieces int);
--> OK
INSERT INTO stock VALUES (1, 10);
--> OK, 1 affected
CREATE TRIGGER enough BEFORE INSERT ON line FOR EACH ROW IF (SELECT pieces FROM stock) < NEW.pieces THEN SIGNAL SQLSTATE '45000'; END IF;
--> OK
CREATE TRIGGER take AFTER INSERT ON line FOR EACH ROW UPDATE stock SET pieces = pieces - NEW.pieces;
--> OK
INSERT INTO line VALUES (1, 6), (2, 6);
--> ERROR 1644 45000: Unhandled user-defined exception condition
INSERT INTO line SELECT 1, 6 UNION ALL SELECT 2, 6;
--> ERROR 1644 45000: Unhandled user-defined exception condition
INSERT INTO line VALUES (1, 6), (2, 6) ON DUPLICATE KEY UPDATE pieces = 0;
--> ERROR 1644 45000: Unhandled user-defined exception condition
INSERT INTO line VALUES (1, 4), (2, 4);
--> OK, 2 affected
SELECT pieces FROM stock;
--> [pieces int]
--> 2
CREATE TABLE trail (id int AUTO_INCREMENT PRIMARY KEY, total int);
--> OK
CREATE TRIGGER summed AFTER UPDATE ON line FOR EACH ROW INSERT INTO trail (total) SELECT sum(pieces) FROM line;
--> OK
CREATE TRIGGER counted AFTER DELETE ON line FOR EACH ROW INSERT INTO trail (total) SELECT count(*) FROM line;
--> OK
UPDATE line SET pieces = 1;
--> OK, 2 affected
DELETE FROM line;
--> OK, 2 affected
INSERT INTO line VALUES (1, 0), (2, 0), (3, 0), (4, 0), (5, 0), (6, 0);
--> OK, 6 affected
UPDATE line SET id = id - 1;
--> OK, 6 affected
DELETE FROM line WHERE id > 4;
--> OK, 1 affected
SELECT total FROM trail ORDER BY id;
--> [total int]
--> 5
--> 2
--> 1
--> 0
--> 0
--> 0
--> 0
--> 0
--> 0
--> 0
--> 5
CREATE TABLE step (id int PRIMARY KEY);
--> OK
CREATE TRIGGER opened BEFORE INSERT ON step FOR EACH ROW SET @order = concat(@order, '(');
--> OK
CREATE TRIGGER closed AFTER INSERT ON step FOR EACH ROW SET @order = concat(@order, ')');
--> OK
SET @order = '';
--> OK
INSERT INTO step VALUES (1), (2);
--> OK, 2 affected
SELECT concat(@order, '') = '()()' AS in_order;
--> [in_order int]
--> 1
-- A function sees the earlier rows.
CREATE TABLE ticket (id int PRIMARY KEY, number int);
--> OK
CREATE FUNCTION next_number() RETURNS int READS SQL DATA RETURN (SELECT coalesce(max(number), 0) + 1 FROM ticket);
--> OK
INSERT INTO ticket VALUES (1, next_number()), (2, next_number());
--> OK, 2 affected
SELECT * FROM ticket;
--> [id int | number int]
--> 1 | 1
--> 2 | 2
-- ON UPDATE CURRENT_TIMESTAMP follows the row as triggers leave it.
CREATE TABLE item (id int PRIMARY KEY, name varchar(9), slug varchar(9), fixed int,
  changed timestamp DEFAULT '2001-06-01' ON UPDATE CURRENT_TIMESTAMP);
--> OK
INSERT INTO item (id, name, slug) VALUES (1, 'Tea', NULL), (2, 'Jam', 'jam'), (3, 'Oil', 'oil');
--> OK, 3 affected
CREATE TRIGGER slug BEFORE UPDATE ON item FOR EACH ROW SET NEW.slug = lower(NEW.name), NEW.fixed = OLD.fixed;
--> OK
UPDATE item SET name = name WHERE id < 3;
--> OK, 1 affected
UPDATE item SET fixed = 1 WHERE id = 3;
--> OK
SELECT id, slug, year(changed) > 2001 AS stamped FROM item;
--> [id int | slug text | stamped int]
--> 1 | tea | 1
--> 2 | jam | 0
--> 3 | oil | 0
CREATE TABLE calm (id int PRIMARY KEY, n int, changed timestamp DEFAULT '2001-06-01' ON UPDATE CURRENT_TIMESTAMP);
--> OK
INSERT INTO calm (id, n) VALUES (1, 3), (2, 0);
--> OK, 2 affected
UPDATE calm SET n = next_number();
--> OK, 1 affected
SELECT id, year(changed) > 2001 AS stamped FROM calm;
--> [id int | stamped int]
--> 1 | 0
--> 2 | 1
-- REPLACE deletes the rows in its way.
CREATE TABLE login (id int PRIMARY KEY, name varchar(9));
--> OK
CREATE TABLE token (id int PRIMARY KEY, login int, FOREIGN KEY (login) REFERENCES login (id) ON DELETE CASCADE);
--> OK
CREATE TABLE badge (id int PRIMARY KEY, login int, FOREIGN KEY (login) REFERENCES login (id) ON DELETE SET NULL);
--> OK
CREATE TABLE debt (id int PRIMARY KEY, login int, FOREIGN KEY (login) REFERENCES login (id));
--> OK
INSERT INTO login VALUES (1, 'a'), (2, 'b');
--> OK, 2 affected
INSERT INTO token VALUES (1, 1), (2, 2);
--> OK, 2 affected
INSERT INTO badge VALUES (1, 1);
--> OK, 1 affected
INSERT INTO debt VALUES (1, 2);
--> OK, 1 affected
REPLACE INTO login VALUES (1, 'c'), (3, 'd') RETURNING id, name;
--> [id int | name text]
--> 1 | c
--> 3 | d
REPLACE INTO login VALUES (2, 'e');
--> ERROR 1451 23000: Cannot delete or update a parent row: a foreign key constraint fails (`compat`.`debt`, CONSTRAINT `debt_ibfk_1` FOREIGN 
REPLACE INTO login VALUES (3, 'd');
--> OK, 2 affected
SELECT * FROM login;
--> [id int | name text]
--> 1 | c
--> 2 | b
--> 3 | d
SELECT * FROM token;
--> [id int | login int]
--> 2 | 2
SELECT * FROM badge;
--> [id int | login]
--> 1 | NULL
-- unpartitioned: two unique keys
CREATE TABLE seat (id int PRIMARY KEY, guest int, UNIQUE (guest));
--> OK
CREATE TRIGGER freed AFTER DELETE ON seat FOR EACH ROW INSERT INTO trail (total) VALUES (OLD.id * 100);
--> OK
INSERT INTO seat VALUES (1, 1), (2, 2);
--> OK, 2 affected
REPLACE INTO seat VALUES (1, 2);
--> OK, 3 affected
SELECT * FROM seat;
--> [id int | guest int]
--> 1 | 2
SELECT total FROM trail WHERE total >= 100 ORDER BY id;
--> [total int]
--> 100
--> 200
-- All rows are computed first if the statement sorts them, or reads the table that it inserts into.
CREATE TABLE pile (id int PRIMARY KEY, n int);
--> OK
CREATE FUNCTION pile_size() RETURNS int READS SQL DATA RETURN (SELECT count(*) FROM pile);
--> OK
INSERT INTO pile VALUES (1, 0), (2, 0), (3, 0);
--> OK, 3 affected
INSERT INTO pile SELECT id + 10, pile_size() FROM pile;
--> OK, 3 affected
SELECT * FROM pile;
--> [id int | n int]
--> 1 | 0
--> 11 | 3
--> 12 | 3
--> 13 | 3
--> 2 | 0
--> 3 | 0
DELETE FROM pile WHERE pile_size() > 4 AND id > 1 ORDER BY n, id;
--> OK, 5 affected
SELECT * FROM pile;
--> [id int | n int]
--> 1 | 0
-- A child keeps its parent, also if another row takes over the key.
CREATE TABLE floor_plan (id int PRIMARY KEY);
--> OK
CREATE TABLE room (id int PRIMARY KEY, plan int, FOREIGN KEY (plan) REFERENCES floor_plan (id) ON UPDATE SET DEFAULT);
--> OK
INSERT INTO floor_plan VALUES (1), (2);
--> OK, 2 affected
INSERT INTO room VALUES (1, 1);
--> OK, 1 affected
UPDATE floor_plan SET id = id - 1;
--> ERROR 1451 23000: Cannot delete or update a parent row: a foreign key constraint fails (`compat`.`room`, CONSTRAINT `room_ibfk_1` FOREIGN 
SELECT * FROM floor_plan;
--> [id int]
--> 1
--> 2
-- REPLACE of rows that are all new, of which two are the same, and of which the last is there.
REPLACE INTO login VALUES (11, 'a'), (12, 'b'), (13, 'c');
--> OK, 3 affected
REPLACE INTO login VALUES (14, 'a'), (15, 'b'), (14, 'c');
--> OK, 4 affected
REPLACE INTO login VALUES (16, 'a'), (17, 'b'), (11, 'c');
--> OK, 4 affected
SELECT * FROM login WHERE id > 10;
--> [id int | name text]
--> 11 | c
--> 12 | b
--> 13 | c
--> 14 | c
--> 15 | b
--> 16 | a
--> 17 | b
