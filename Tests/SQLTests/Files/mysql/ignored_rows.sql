-- IGNORE skips each row that violates a constraint.
CREATE TABLE team (id int PRIMARY KEY);
--> OK
CREATE TABLE player (id int PRIMARY KEY, team int, age int CHECK (age > 0), shirt int UNIQUE, FOREIGN KEY (team) REFERENCES team (id));
--> OK
INSERT INTO team VALUES (1), (2), (3), (4);
--> OK, 4 affected
INSERT IGNORE INTO player VALUES (1, 1, 20, 1), (2, 9, 20, 2), (2, 2, 1, 2), (3, 1, 0, 3), (4, 1, 30, 1), (5, 4, 30, 5);
--> OK, 3 affected
SELECT @@warning_count AS warnings;
--> [warnings int]
--> 3
UPDATE IGNORE player SET age = age - 1;
--> OK, 2 affected
UPDATE IGNORE player SET team = team + 1;
--> OK, 2 affected
UPDATE IGNORE player SET shirt = shirt + 1;
--> OK, 2 affected
UPDATE IGNORE player SET shirt = 9;
--> OK, 1 affected
UPDATE IGNORE player SET id = id + 1;
--> OK, 2 affected
SELECT * FROM player;
--> [id int | team int | age int | shirt int]
--> 1 | 2 | 19 | 9
--> 3 | 3 | 1 | 3
--> 6 | 4 | 29 | 6
UPDATE IGNORE player SET id = id + 2 ORDER BY id DESC;
--> OK, 3 affected
UPDATE IGNORE player SET shirt = 3 ORDER BY id LIMIT 1;
--> OK
INSERT IGNORE INTO player VALUES (3, 2, 5, 3), (5, 2, 5, 7), (20, 9, 5, 20), (21, 2, 5, 21) ON DUPLICATE KEY UPDATE shirt = VALUES(shirt);
--> OK, 3 affected
SELECT * FROM player;
--> [id int | team int | age int | shirt int]
--> 21 | 2 | 5 | 21
--> 3 | 2 | 19 | 9
--> 5 | 3 | 1 | 7
--> 8 | 4 | 29 | 6
UPDATE IGNORE team SET id = id + 10;
--> OK, 1 affected
DELETE IGNORE FROM team;
--> OK, 1 affected
SELECT * FROM team;
--> [id int]
--> 2
--> 3
--> 4
-- A skipped row fires only its BEFORE triggers.
CREATE TABLE seen (what varchar(20));
--> OK
CREATE TRIGGER early BEFORE INSERT ON player FOR EACH ROW INSERT INTO seen VALUES (concat('before ', NEW.id));
--> OK
CREATE TRIGGER late AFTER INSERT ON player FOR EACH ROW INSERT INTO seen VALUES (concat('after ', NEW.id));
--> OK
BEGIN;
--> OK
INSERT IGNORE INTO player (id, team) SELECT id + 30, id + 1 FROM team;
--> OK, 2 affected
COMMIT;
--> OK
SELECT * FROM seen;
--> [what text]
--> after 32
--> after 33
--> before 32
--> before 33
--> before 34
-- A row cannot refer to a later one.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id));
--> OK
INSERT IGNORE INTO node VALUES (1, NULL), (2, 3), (3, 1), (4, 4), (5, 3);
--> OK, 4 affected
DELETE IGNORE FROM node WHERE id <> 4;
--> OK, 1 affected
SELECT * FROM node;
--> [id int | parent int]
--> 1 | NULL
--> 3 | 1
--> 4 | 4
-- Partitions and views.
CREATE TABLE slot (id int PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10), PARTITION high VALUES LESS THAN (20));
--> OK
INSERT IGNORE INTO slot VALUES (1), (25), (15);
--> OK, 2 affected
INSERT IGNORE INTO slot PARTITION (low) VALUES (2), (16);
--> OK, 1 affected
UPDATE IGNORE slot SET id = id + 8;
--> OK, 2 affected
CREATE VIEW small AS SELECT id FROM slot WHERE id < 5 WITH CHECK OPTION;
--> OK
INSERT IGNORE INTO small VALUES (3), (7), (4);
--> OK, 2 affected
SELECT * FROM slot;
--> [id int]
--> 10
--> 15
--> 3
--> 4
--> 9
-- A handler in a function keeps the rows before the one that fails.
CREATE FUNCTION fill() RETURNS int BEGIN
    DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
    INSERT INTO node VALUES (10, 1), (11, 1), (12, 99), (13, 1);
    INSERT INTO node VALUES (14, 1), (15, 1);
    RETURN row_count();
  END;
--> OK
SELECT fill();
--> [fill() int]
--> 2
SELECT * FROM node;
--> [id int | parent int]
--> 1 | NULL
--> 10 | 1
--> 11 | 1
--> 14 | 1
--> 15 | 1
--> 3 | 1
--> 4 | 4
-- Rows that keep their values do not count.
UPDATE player SET shirt = shirt * 1, id = id + 0;
--> OK
INSERT INTO node VALUES (1, NULL) ON DUPLICATE KEY UPDATE id = VALUES(id), parent = NULL;
--> OK
-- An orphan may keep its reference, and a row that refers to itself stays.
SET foreign_key_checks = 0;
--> OK
INSERT INTO player VALUES (50, 99, 1, 50);
--> OK, 1 affected
SET foreign_key_checks = 1;
--> OK
UPDATE IGNORE player SET team = 99, age = 2 WHERE id = 50;
--> OK, 1 affected
DELETE IGNORE FROM node WHERE id = 4;
--> OK
-- LAST_INSERT_ID() names a row that was not skipped.
CREATE TABLE tag (id int AUTO_INCREMENT PRIMARY KEY, n int UNIQUE);
--> OK
CREATE PROCEDURE add_tags(one int, other int) INSERT IGNORE INTO tag (n) SELECT one UNION ALL SELECT other;
--> OK
CALL add_tags(1, 2);
--> OK, 2 affected
CALL add_tags(2, 3);
--> OK, 1 affected
SELECT n FROM tag WHERE id = LAST_INSERT_ID();
--> [n int]
--> 3
