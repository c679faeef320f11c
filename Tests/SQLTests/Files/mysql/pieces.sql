-- What a split table must go on doing. In the layout `pieces`, a table is split before the first statement that is no CREATE or INSERT.
CREATE TABLE member (id int AUTO_INCREMENT PRIMARY KEY, name varchar(20) UNIQUE, hits int NOT NULL DEFAULT 0);
--> OK
CREATE TABLE word (word varchar(20) PRIMARY KEY, n int);
--> OK
INSERT INTO member (name) VALUES ('Ann'), ('Bob'), ('Cy'), ('Di'), ('Ed'), ('Flo');
--> OK, 6 affected, id 1
INSERT INTO word VALUES ('One', 1), ('Two', 2), ('Three', 3), ('Four', 4);
--> OK, 4 affected
SELECT n FROM word WHERE word IN ('ONE', 'two', 'tHree', 'FOUR') ORDER BY n;
--> [n int]
--> 1
--> 2
--> 3
--> 4
INSERT INTO word VALUES ('ONE', 0);
--> ERROR 1062 23000: Duplicate entry 'ONE' for key 'PRIMARY'
INSERT INTO word VALUES ('TWO', 0);
--> ERROR 1062 23000: Duplicate entry 'TWO' for key 'PRIMARY'
INSERT INTO member VALUES (10, 'ANN', 0);
--> ERROR 1062 23000: Duplicate entry 'ANN' for key 'name'
INSERT INTO member VALUES (10, 'BOB', 0);
--> ERROR 1062 23000: Duplicate entry 'BOB' for key 'name'
INSERT INTO member VALUES (10, 'CY', 0);
--> ERROR 1062 23000: Duplicate entry 'CY' for key 'name'
INSERT IGNORE INTO member VALUES (11, 'ann', 0), (12, 'bob', 0), (13, 'cy', 0), (14, 'Gus', 0), (15, 'GUS', 0), (16, 'Ida', 0);
--> OK, 2 affected, id 16
INSERT INTO member VALUES (21, 'ann', 0), (22, 'bob', 0), (23, 'cy', 0), (24, 'Hal', 0) ON DUPLICATE KEY UPDATE hits = hits + 1;
--> OK, 7 affected, id 24
REPLACE INTO member VALUES (31, 'di', 5), (32, 'ed', 5), (1, 'flo', 5);
--> OK, 7 affected, id 1
UPDATE member SET id = id + 100 WHERE id > 10;
--> OK, 5 affected
SELECT * FROM member ORDER BY id;
--> [id int | name text | hits int]
--> 1 | flo | 5
--> 2 | Bob | 1
--> 3 | Cy | 1
--> 114 | Gus | 0
--> 116 | Ida | 0
--> 124 | Hal | 0
--> 131 | di | 5
--> 132 | ed | 5
-- Scans go by the primary key, or by the index that serves them.
-- unpartitioned: MariaDB too scans one partition after another
CREATE TABLE scanned (id int PRIMARY KEY, score int, note varchar(9), KEY (score));
--> OK
INSERT INTO scanned VALUES (1, 9, 'a'), (2, 8, 'b'), (3, 7, 'c'), (4, 7, 'd'), (5, 5, 'e'), (6, 4, 'f'), (7, 3, 'g'), (8, 2, 'h');
--> OK, 8 affected
SELECT * FROM scanned WHERE id > 2 LIMIT 3;
--> [id int | score int | note text]
--> 3 | 7 | c
--> 4 | 7 | d
--> 5 | 5 | e
SELECT id FROM scanned WHERE score > 4 LIMIT 2;
--> [id int]
--> 3
--> 5
UPDATE scanned SET note = upper(note) LIMIT 4;
--> OK, 4 affected
DELETE FROM scanned LIMIT 2;
--> OK, 2 affected
SELECT group_concat(note) AS notes FROM scanned;
--> [notes text]
--> C,D,e,f,g,h
-- Rows of one statement that meet each other, or two stored rows.
CREATE TABLE price (id int PRIMARY KEY, article varchar(9) UNIQUE, cents int);
--> OK
SELECT count(*) FROM price;
--> [count(*) int]
--> 0
REPLACE INTO price VALUES (1, 'bolt', 1), (2, 'BOLT', 2), (3, 'nut', 3), (4, 'bolt', 4), (5, 'pin', 5);
--> OK, 7 affected
INSERT INTO price VALUES (6, 'nail', 1), (7, 'nail', 2), (8, 'nut', 10), (3, 'bolt', 20), (4, 'pin', 30) ON DUPLICATE KEY UPDATE cents = cents + VALUES(cents);
--> OK, 9 affected
SELECT * FROM price ORDER BY id;
--> [id int | article text | cents int]
--> 3 | nut | 33
--> 4 | bolt | 34
--> 5 | pin | 5
--> 6 | nail | 3

-- Reads by a global index compare as the column does.
CREATE TABLE badge (id int PRIMARY KEY, code varchar(9) UNIQUE, uses int);
--> OK
INSERT INTO badge VALUES (1, 'Ab', 0), (2, 'Cd', 0), (3, 'Ef', 0);
--> OK, 3 affected
SELECT code FROM badge WHERE code = 'aB ';
--> [code text]
--> Ab
BEGIN;
--> OK
SELECT uses FROM badge WHERE code = 'CD';
--> [uses int]
--> 0
-- session: other
INSERT INTO badge VALUES (4, 'Gh', 0);
--> OK, 1 affected
-- session: main
-- The update makes the row visible, although its entry is younger than the snapshot.
UPDATE badge SET uses = 1 WHERE code = 'gh';
--> OK, 1 affected
SELECT id FROM badge WHERE code = 'gh';
--> [id int]
--> 4
COMMIT;
--> OK
-- A column outside of GROUP BY comes from the group's first row.
-- unpartitioned: MariaDB too scans one partition after another
CREATE TABLE ballot (id int PRIMARY KEY, box int);
--> OK
INSERT INTO ballot VALUES (37, 1), (74, 2), (111, 3), (148, 1), (185, 2), (222, 3), (259, 1), (296, 2), (333, 3);
--> OK, 9 affected
SELECT id FROM ballot GROUP BY box ORDER BY box;
--> [id int]
--> 37
--> 74
--> 111
