CREATE TABLE guest (id int AUTO_INCREMENT PRIMARY KEY, mail varchar(9) UNIQUE, seat int NOT NULL, note varchar(9), UNIQUE (seat))
INSERT INTO guest VALUES (1, 'a', 1, ''), (2, 'b', 2, ''), (3, 'c', 3, '')
INSERT INTO guest VALUES (1, 'b', 3, 'by id') ON DUPLICATE KEY UPDATE note = VALUES(note)
INSERT INTO guest VALUES (0, 'b', 3, 'by seat') ON DUPLICATE KEY UPDATE note = VALUES(note)
INSERT INTO guest VALUES (2, 'a', 3, 'by row') ON DUPLICATE KEY UPDATE note = (SELECT MAX(column_name) FROM information_schema.columns WHERE table_schema = 'compat')
UPDATE guest SET id = 5000 WHERE id = 3
INSERT INTO guest (mail, seat) VALUES ('d', 4) ON DUPLICATE KEY UPDATE note = 'lost'
SELECT * FROM guest
REPLACE INTO guest VALUES (1, 'b', 3, 'only')
SELECT * FROM guest
CREATE TABLE lamp (id int PRIMARY KEY, state varchar(5), watts int CHECK (watts > 0), CONSTRAINT state CHECK (state <> 'bad'), CONSTRAINT later CHECK (id > 0))
ALTER TABLE lamp MODIFY state varchar(9), MODIFY watts bigint
ALTER TABLE lamp ADD later int
ALTER TABLE lamp CHANGE later state2 bigint
ALTER TABLE lamp CHANGE state phase varchar(9)
ALTER TABLE lamp CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin
SELECT constraint_name, level FROM information_schema.check_constraints WHERE constraint_schema = 'compat'
INSERT INTO lamp (id, phase) VALUES (1, 'bad')
INSERT INTO lamp (id, phase, watts) VALUES (1, 'on  ', -1), (2, 'ON', 300)
ALTER TABLE lamp MODIFY phase char(9)
ALTER TABLE lamp MODIFY phase char(9) COLLATE utf8mb4_general_ci UNIQUE
ALTER TABLE lamp MODIFY watts tinyint
ALTER TABLE lamp MODIFY watts int CHECK (watts > 0)
ALTER TABLE lamp MODIFY watts int AFTER watts
SELECT id, HEX(phase), watts FROM lamp
SET time_zone = '+05:00'
CREATE TABLE shift (id int PRIMARY KEY, a timestamp NULL DEFAULT '2021-01-01 10:00:00', b datetime, c timestamp NULL)
INSERT INTO shift (id, b, c) VALUES (1, '2021-01-01 02:00', '2021-01-01 02:00')
CREATE TABLE shift2 LIKE shift
INSERT INTO shift2 (id) VALUES (1)
ALTER TABLE shift MODIFY b timestamp NULL
ALTER TABLE shift MODIFY c varchar(30)
SET time_zone = '+00:00'
SELECT * FROM shift UNION ALL SELECT * FROM shift2
CREATE TABLE rate (v int, w int)
CREATE TABLE rate_next (extra int, w int, v bigint)
INSERT INTO rate VALUES (1, 2)
INSERT INTO rate_next VALUES (9, 4, 3)
CREATE VIEW rates AS SELECT * FROM rate
CREATE VIEW doubled AS SELECT 2 * v AS v FROM rates
RENAME TABLE rate TO rate_last, rate_next TO rate
SELECT * FROM rates, doubled
ALTER TABLE rate RENAME TO rate_next
ALTER TABLE rate_last RENAME TO rate
DROP TABLE rate_next
SELECT * FROM rates, doubled
CREATE TABLE seat (id int PRIMARY KEY, line int, place int, tag int, UNIQUE (line, place), UNIQUE (place, line), UNIQUE (tag))
INSERT INTO seat VALUES (1, 1, 2, 7)
INSERT INTO seat VALUES (2, 1, 2, 8), (3, 4, 4, 9), (4, 5, 5, 9) ON DUPLICATE KEY UPDATE place = place + 10
SELECT id, line, place, tag FROM seat WHERE place > 0 ORDER BY place, line
CREATE TABLE bay (id int PRIMARY KEY, free int NOT NULL, asked int, spare tinyint unsigned AS (free - 1) STORED)
INSERT INTO bay (id, free) VALUES (1, 0)
SET sql_mode = ''
INSERT INTO bay (id, free) VALUES (1, NULL)
INSERT INTO bay (id, free) VALUES (1, NULL), (2, 5), (3, 7)
UPDATE bay SET free = asked WHERE id = 2
SELECT * FROM bay
