-- IGNORE skips each row that violates a constraint.
CREATE TABLE team (id int PRIMARY KEY);
CREATE TABLE player (id int PRIMARY KEY, team int, age int CHECK (age > 0), shirt int UNIQUE, FOREIGN KEY (team) REFERENCES team (id));
INSERT INTO team VALUES (1), (2), (3), (4);
INSERT IGNORE INTO player VALUES (1, 1, 20, 1), (2, 9, 20, 2), (2, 2, 1, 2), (3, 1, 0, 3), (4, 1, 30, 1), (5, 4, 30, 5);
SELECT @@warning_count AS warnings;
UPDATE IGNORE player SET age = age - 1;
UPDATE IGNORE player SET team = team + 1;
UPDATE IGNORE player SET shirt = shirt + 1;
UPDATE IGNORE player SET shirt = 9;
UPDATE IGNORE player SET id = id + 1;
SELECT * FROM player;
UPDATE IGNORE player SET id = id + 2 ORDER BY id DESC;
UPDATE IGNORE player SET shirt = 3 ORDER BY id LIMIT 1;
INSERT IGNORE INTO player VALUES (3, 2, 5, 3), (5, 2, 5, 7), (20, 9, 5, 20), (21, 2, 5, 21) ON DUPLICATE KEY UPDATE shirt = VALUES(shirt);
SELECT * FROM player;
UPDATE IGNORE team SET id = id + 10;
DELETE IGNORE FROM team;
SELECT * FROM team;
-- A skipped row fires only its BEFORE triggers.
CREATE TABLE seen (what varchar(20));
CREATE TRIGGER early BEFORE INSERT ON player FOR EACH ROW INSERT INTO seen VALUES (concat('before ', NEW.id));
CREATE TRIGGER late AFTER INSERT ON player FOR EACH ROW INSERT INTO seen VALUES (concat('after ', NEW.id));
BEGIN;
INSERT IGNORE INTO player (id, team) SELECT id + 30, id + 1 FROM team;
COMMIT;
SELECT * FROM seen;
-- A row cannot refer to a later one.
CREATE TABLE node (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES node (id));
INSERT IGNORE INTO node VALUES (1, NULL), (2, 3), (3, 1), (4, 4), (5, 3);
DELETE IGNORE FROM node WHERE id <> 4;
SELECT * FROM node;
-- Partitions and views.
CREATE TABLE slot (id int PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (10), PARTITION high VALUES LESS THAN (20));
INSERT IGNORE INTO slot VALUES (1), (25), (15);
INSERT IGNORE INTO slot PARTITION (low) VALUES (2), (16);
UPDATE IGNORE slot SET id = id + 8;
CREATE VIEW small AS SELECT id FROM slot WHERE id < 5 WITH CHECK OPTION;
INSERT IGNORE INTO small VALUES (3), (7), (4);
SELECT * FROM slot;
-- A handler in a function keeps the rows before the one that fails.
CREATE FUNCTION fill() RETURNS int BEGIN
    DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;
    INSERT INTO node VALUES (10, 1), (11, 1), (12, 99), (13, 1);
    INSERT INTO node VALUES (14, 1), (15, 1);
    RETURN row_count();
  END;
SELECT fill();
SELECT * FROM node;
-- Rows that keep their values do not count.
UPDATE player SET shirt = shirt * 1, id = id + 0;
INSERT INTO node VALUES (1, NULL) ON DUPLICATE KEY UPDATE id = VALUES(id), parent = NULL;
