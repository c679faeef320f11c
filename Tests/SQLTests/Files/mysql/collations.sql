-- Collations by Unicode's weights and by languages.
CREATE TABLE word (id int PRIMARY KEY, w varchar(20));
--> OK
INSERT INTO word VALUES (1, 'Maße'), (2, 'Mase'), (3, 'masse'), (4, 'peña'), (5, 'pena'), (6, 'Peo'), (7, 'får'), (8, 'far'), (9, 'faz'),
  (10, 'chata'), (11, 'cesta'), (12, 'hora'), (13, 'ilo'), (14, 'Ilık'), (15, 'Æble'), (16, 'aeble'), (17, 'Aarhus'), (18, 'øl'), (19, 'ol'),
  (20, 'łza'), (21, 'lza'), (22, 'a b'), (23, 'a_b'), (24, 'a-b'), (25, 'ab'), (26, 'Müller'), (27, 'Mueller'), (28, 'Muller'), (29, '😀'),
  (30, '😁'), (31, 'ёж'), (32, 'еж'), (33, '中'), (34, 'かな'), (35, 'カナ'), (36, 'llama'), (37, 'luz'), (38, '1'), (39, '①'), (40, '');
--> OK, 40 affected
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_unicode_ci, id) AS ids, count(DISTINCT w COLLATE utf8mb4_unicode_ci) AS n FROM word;
--> [ids text | n int]
--> 40,38,39,22,23,24,17,25,16,15,11,10,7,8,9,12,14,13,36,37,21,20,2,1,3,27,26,28,19,18,4,5,6,31,32,34,35,33,29,30 | 32
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_unicode_520_ci, id) AS ids, count(DISTINCT w COLLATE utf8mb4_unicode_520_ci) AS n FROM word;
--> [ids text | n int]
--> 40,38,39,22,23,24,17,25,15,16,11,10,7,8,9,12,14,13,36,37,20,21,2,1,3,27,26,28,18,19,4,5,6,31,32,34,35,33,29,30 | 30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_uca1400_ai_ci, id) AS ids, count(DISTINCT w COLLATE utf8mb4_uca1400_ai_ci) AS n FROM word;
--> [ids text | n int]
--> 40,29,30,38,39,22,23,24,17,25,15,16,11,10,7,8,9,12,14,13,36,37,20,21,2,1,3,27,26,28,18,19,4,5,6,31,32,34,35,33 | 30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_uca1400_as_ci, id) AS ids, count(DISTINCT w COLLATE utf8mb4_uca1400_as_ci) AS n FROM word;
--> [ids text | n int]
--> 40,29,30,38,39,22,23,24,17,25,16,15,11,10,8,7,9,12,14,13,36,37,21,20,2,3,1,27,28,26,19,18,5,4,6,32,31,34,35,33 | 38
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_spanish2_ci, id) AS ids FROM word;
--> [ids text]
--> 40,38,39,22,23,24,17,25,16,15,11,10,7,8,9,12,14,13,37,21,36,20,2,1,3,27,26,28,19,18,5,4,6,31,32,34,35,33,29,30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_czech_ci, id) AS ids FROM word;
--> [ids text]
--> 40,38,39,22,23,24,17,25,16,15,11,7,8,9,12,10,14,13,36,37,21,20,2,1,3,27,26,28,19,18,4,5,6,31,32,34,35,33,29,30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_danish_ci, id) AS ids FROM word;
--> [ids text]
--> 40,38,39,22,23,24,25,16,11,10,8,9,7,12,14,13,36,37,21,20,2,1,3,27,28,26,19,4,5,6,15,18,17,31,32,34,35,33,29,30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_swedish_ci, id) AS ids FROM word;
--> [ids text]
--> 40,38,39,22,23,24,17,25,16,11,10,8,9,7,12,14,13,36,37,21,20,2,1,3,27,28,26,19,4,5,6,15,18,31,32,34,35,33,29,30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_turkish_ci, id) AS ids FROM word;
--> [ids text]
--> 40,38,39,22,23,24,17,25,16,15,11,10,7,8,9,12,14,13,36,37,21,20,2,1,3,27,28,26,19,18,4,5,6,31,32,34,35,33,29,30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_german2_ci, id) AS ids FROM word;
--> [ids text]
--> 40,38,39,22,23,24,17,25,15,16,11,10,7,8,9,12,14,13,36,37,21,20,2,1,3,26,27,28,19,18,4,5,6,31,32,34,35,33,29,30
SELECT group_concat(id ORDER BY w COLLATE utf8mb4_polish_ci, id) AS ids FROM word;
--> [ids text]
--> 40,38,39,22,23,24,17,25,16,15,11,10,7,8,9,12,14,13,36,37,21,20,2,1,3,27,26,28,19,18,4,5,6,31,32,34,35,33,29,30
-- Keys, conditions and joins.
CREATE TABLE de (s varchar(20) COLLATE utf8mb4_unicode_520_ci PRIMARY KEY, n int);
--> OK
INSERT IGNORE INTO de SELECT w, id FROM word WHERE id IN (1, 2, 15, 18, 26, 29, 30, 22) ORDER BY id;
--> OK, 8 affected
INSERT INTO de VALUES ('MASSE', 0);
--> ERROR 1062 23000: Duplicate entry 'MASSE' for key 'PRIMARY'
INSERT INTO de VALUES ('ol ', 0) ON DUPLICATE KEY UPDATE n = n + 100;
--> OK, 2 affected
SELECT * FROM de ORDER BY s;
--> [s text | n int]
--> a b | 22
--> Æble | 15
--> Mase | 2
--> Maße | 1
--> Müller | 26
--> øl | 118
--> 😀 | 29
--> 😁 | 30
SELECT * FROM de ORDER BY s DESC LIMIT 3;
--> [s text | n int]
--> 😁 | 30
--> 😀 | 29
--> øl | 118
SELECT n FROM de WHERE s = 'masse';
--> [n int]
--> 1
SELECT n FROM de WHERE s IN ('AEBLE', 'muller');
--> [n int]
--> 15
--> 26
SELECT n FROM de WHERE s BETWEEN 'b' AND 'masse';
--> [n int]
--> 1
--> 2
SELECT n FROM de WHERE s LIKE 'MA%';
--> [n int]
--> 1
--> 2
SELECT n FROM de WHERE s LIKE 'mu_l%';
--> [n int]
--> 26
SELECT n FROM de WHERE s LIKE 'mass%';
--> [n]
SELECT n FROM de WHERE s LIKE 'a %';
--> [n int]
--> 22
SELECT n, instr(s, 'L') AS u, strcmp(s, 'masse') AS c, find_in_set(s, 'x,MASE') AS f FROM de;
--> [n int | u int | c int | f int]
--> 1 | 0 | 0 | 0
--> 118 | 2 | 1 | 0
--> 15 | 3 | -1 | 0
--> 2 | 0 | -1 | 2
--> 22 | 0 | -1 | 0
--> 26 | 3 | 1 | 0
--> 29 | 0 | 1 | 0
--> 30 | 0 | 1 | 0
SELECT min(s) AS low, max(s) AS high FROM de WHERE n <> 29 AND n <> 30;
--> [low text | high text]
--> a b | øl
SELECT de.n, word.id FROM de JOIN word ON de.s = word.w COLLATE utf8mb4_unicode_520_ci;
--> [n int | id int]
--> 1 | 1
--> 1 | 3
--> 118 | 18
--> 118 | 19
--> 15 | 15
--> 15 | 16
--> 2 | 2
--> 22 | 22
--> 26 | 26
--> 26 | 28
--> 29 | 29
--> 30 | 30
SELECT n FROM de WHERE s = 'masse' COLLATE utf8mb4_general_ci;
--> [n]
SELECT n FROM de WHERE s COLLATE utf8mb4_bin = 'mase';
--> [n]
SELECT 'ß' COLLATE utf8mb4_unicode_ci = 'ss' AS a, 'ß' COLLATE utf8mb4_unicode_ci IN ('ss', 'x') AS b, 'ß' = 'ss' AS c;
--> [a int | b int | c int]
--> 1 | 1 | 0
SELECT n FROM de WHERE concat(s, 'x') = 'MASSEX';
--> [n int]
--> 1
CREATE TABLE ref (id int PRIMARY KEY, s varchar(20) COLLATE utf8mb4_unicode_520_ci, FOREIGN KEY (s) REFERENCES de (s) ON DELETE CASCADE);
--> OK
INSERT INTO ref VALUES (1, 'masse'), (2, 'MASE');
--> OK, 2 affected
INSERT INTO ref VALUES (3, 'mas');
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`ref`, CONSTRAINT `ref_ibfk_1` FOREIGN KEY (`
DELETE FROM de WHERE n = 1;
--> OK, 1 affected
SELECT * FROM ref;
--> [id int | s text]
--> 2 | MASE
CREATE TABLE es (id int PRIMARY KEY, s varchar(20), UNIQUE KEY (s)) COLLATE utf8mb4_spanish_ci;
--> OK
INSERT IGNORE INTO es VALUES (1, 'peña'), (2, 'pena'), (3, 'PEÑA'), (4, 'péna');
--> OK, 2 affected
SELECT * FROM es ORDER BY s;
--> [id int | s text]
--> 2 | pena
--> 1 | peña
ALTER TABLE es CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci;
--> ERROR 1062 23000: Duplicate entry 'NULL' for key 's'
ALTER TABLE es MODIFY s varchar(30) COLLATE utf8mb4_spanish2_ci;
--> OK
SELECT id FROM es WHERE s = 'PEÑA';
--> [id int]
--> 1
CREATE TABLE cs (s varchar(20) COLLATE utf8mb4_czech_ci PRIMARY KEY);
--> OK
INSERT INTO cs VALUES ('chata'), ('cesta'), ('hora');
--> OK, 3 affected
SELECT s FROM cs WHERE s LIKE 'c%' AND length(s) > 0 AND s <> 'cesta' OR s = 'HORA' ORDER BY s;
--> [s text]
--> hora
--> chata
CREATE TABLE old (s varchar(20) PRIMARY KEY) DEFAULT CHARSET latin1;
--> OK
INSERT IGNORE INTO old VALUES ('får'), ('far'), ('FÅR'), ('fär'), ('faz'), ('fyr'), ('für');
--> OK, 5 affected
SELECT * FROM old ORDER BY s;
--> [s text]
--> far
--> faz
--> fyr
--> får
--> fär
SELECT old.s, word.id FROM old JOIN word ON old.s = word.w WHERE word.id = 9;
--> [s text | id int]
--> faz | 9
SELECT s, count(*) AS n FROM (SELECT w COLLATE utf8mb4_unicode_ci AS s FROM word WHERE id IN (2, 5, 9)) AS t GROUP BY s;
--> [s text | n int]
--> Mase | 1
--> faz | 1
--> pena | 1
