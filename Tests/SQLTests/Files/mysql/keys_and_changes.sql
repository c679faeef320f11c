CREATE TABLE guest (id int AUTO_INCREMENT PRIMARY KEY, mail varchar(9) UNIQUE, seat int NOT NULL, note varchar(9), UNIQUE (seat));
--> OK
INSERT INTO guest VALUES (1, 'a', 1, ''), (2, 'b', 2, ''), (3, 'c', 3, '');
--> OK, 3 affected, id 3
INSERT INTO guest VALUES (1, 'b', 3, 'by id') ON DUPLICATE KEY UPDATE note = VALUES(note);
--> OK, 2 affected, id 1
INSERT INTO guest VALUES (0, 'b', 3, 'by seat') ON DUPLICATE KEY UPDATE note = VALUES(note);
--> OK, 2 affected, id 3
INSERT INTO guest VALUES (2, 'a', 3, 'by row') ON DUPLICATE KEY UPDATE note = (SELECT MAX(column_name) FROM information_schema.columns WHERE table_schema = 'compat');
--> OK, 2 affected, id 2
UPDATE guest SET id = 5000 WHERE id = 3;
--> OK, 1 affected
INSERT INTO guest (mail, seat) VALUES ('d', 4) ON DUPLICATE KEY UPDATE note = 'lost';
--> OK, 1 affected, id 5001
SELECT * FROM guest;
--> [id int | mail text | seat int | note text]
--> 1 | a | 1 | by id
--> 2 | b | 2 | seat
--> 5000 | c | 3 | by seat
--> 5001 | d | 4 | NULL
REPLACE INTO guest VALUES (1, 'b', 3, 'only');
--> OK, 4 affected, id 1
SELECT * FROM guest;
--> [id int | mail text | seat int | note text]
--> 1 | b | 3 | only
--> 5001 | d | 4 | NULL
-- unpartitioned: it gets unique keys over other columns
CREATE TABLE lamp (id int PRIMARY KEY, state varchar(5), watts int CHECK (watts > 0), CONSTRAINT state CHECK (state <> 'bad'), CONSTRAINT later CHECK (id > 0));
--> OK
ALTER TABLE lamp MODIFY state varchar(9), MODIFY watts bigint;
--> OK
ALTER TABLE lamp ADD later int;
--> OK
ALTER TABLE lamp CHANGE later state2 bigint;
--> OK
ALTER TABLE lamp CHANGE state phase varchar(9);
--> OK
ALTER TABLE lamp CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
--> OK
SELECT constraint_name, level FROM information_schema.check_constraints WHERE constraint_schema = 'compat';
--> [constraint_name text | level text]
--> later | Table
--> state | Table
INSERT INTO lamp (id, phase) VALUES (1, 'bad');
--> ERROR 4025 23000: CONSTRAINT `state` failed for `compat`.`lamp`
INSERT INTO lamp (id, phase, watts) VALUES (1, 'on  ', -1), (2, 'ON', 300);
--> OK, 2 affected
ALTER TABLE lamp MODIFY phase char(9);
--> OK
ALTER TABLE lamp MODIFY phase char(9) COLLATE utf8mb4_general_ci UNIQUE;
--> ERROR 1062 23000: Duplicate entry 'NULL' for key 'phase'
ALTER TABLE lamp MODIFY watts tinyint;
--> ERROR 1264 22003: Out of range value for column 'watts' at row 2
ALTER TABLE lamp MODIFY watts int CHECK (watts > 0);
--> ERROR 4025 23000: CONSTRAINT `lamp.watts` failed for `compat`.`lamp`
ALTER TABLE lamp MODIFY watts int AFTER watts;
--> ERROR 1054 42S22: Unknown column 'watts' in 'lamp'
SELECT id, HEX(phase), watts FROM lamp;
--> [id int | HEX(phase) text | watts int]
--> 1 | 6F6E | -1
--> 2 | 4F4E | 300
SET time_zone = '+05:00';
--> OK
CREATE TABLE shift (id int PRIMARY KEY, a timestamp NULL DEFAULT '2021-01-01 10:00:00', b datetime, c timestamp NULL);
--> OK
INSERT INTO shift (id, b, c) VALUES (1, '2021-01-01 02:00', '2021-01-01 02:00');
--> OK, 1 affected
CREATE TABLE shift2 LIKE shift;
--> OK
INSERT INTO shift2 (id) VALUES (1);
--> OK, 1 affected
ALTER TABLE shift MODIFY b timestamp NULL;
--> OK
ALTER TABLE shift MODIFY c varchar(30);
--> OK
SET time_zone = '+00:00';
--> OK
SELECT * FROM shift UNION ALL SELECT * FROM shift2;
--> [id int | a datetime | b datetime | c text]
--> 1 | 2021-01-01 05:00:00 | 2020-12-31 21:00:00 | 2021-01-01 02:00:00
--> 1 | 2021-01-01 05:00:00 | NULL | NULL
CREATE TABLE rate (v int, w int);
--> OK
CREATE TABLE rate_next (extra int, w int, v bigint);
--> OK
INSERT INTO rate VALUES (1, 2);
--> OK, 1 affected
INSERT INTO rate_next VALUES (9, 4, 3);
--> OK, 1 affected
CREATE VIEW rates AS SELECT * FROM rate;
--> OK
CREATE VIEW doubled AS SELECT 2 * v AS v FROM rates;
--> OK
RENAME TABLE rate TO rate_last, rate_next TO rate;
--> OK
SELECT * FROM rates, doubled;
--> [v int | w int | v int]
--> 3 | 4 | 6
ALTER TABLE rate RENAME TO rate_next;
--> OK
ALTER TABLE rate_last RENAME TO rate;
--> OK
DROP TABLE rate_next;
--> OK
SELECT * FROM rates, doubled;
--> [v int | w int | v int]
--> 1 | 2 | 2
CREATE TABLE seat (id int PRIMARY KEY, line int, place int, tag int, UNIQUE (line, place), UNIQUE (place, line), UNIQUE (tag));
--> OK
INSERT INTO seat VALUES (1, 1, 2, 7);
--> OK, 1 affected
INSERT INTO seat VALUES (2, 1, 2, 8), (3, 4, 4, 9), (4, 5, 5, 9) ON DUPLICATE KEY UPDATE place = place + 10;
--> OK, 5 affected
SELECT id, line, place, tag FROM seat WHERE place > 0 ORDER BY place, line;
--> [id int | line int | place int | tag int]
--> 1 | 1 | 12 | 7
--> 3 | 4 | 14 | 9
CREATE TABLE bay (id int PRIMARY KEY, free int NOT NULL, asked int, spare tinyint unsigned AS (free - 1) STORED);
--> OK
INSERT INTO bay (id, free) VALUES (1, 0);
--> ERROR 1264 22003: Out of range value for column 'spare' at row 1
SET sql_mode = '';
--> OK
INSERT INTO bay (id, free) VALUES (1, NULL);
--> ERROR 1048 23000: Column 'free' cannot be null
INSERT INTO bay (id, free) VALUES (1, NULL), (2, 5), (3, 7);
--> OK, 3 affected
UPDATE bay SET free = asked WHERE id = 2;
--> OK, 1 affected
SELECT * FROM bay;
--> [id int | free int | asked | spare int]
--> 1 | 0 | NULL | 0
--> 2 | 0 | NULL | 0
--> 3 | 7 | NULL | 6
