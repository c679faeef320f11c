-- The shorter text is padded with blanks, so a control character sorts before its end.
CREATE TABLE word (id int PRIMARY KEY, g varchar(9), u varchar(9) COLLATE utf8mb4_unicode_ci, a varchar(9) COLLATE utf8mb4_uca1400_as_ci,
  l varchar(9) CHARACTER SET latin1, b varchar(9) COLLATE latin1_bin, KEY (g), KEY (u), KEY (l), KEY (b));
--> OK
INSERT INTO word (id, g) VALUES (1, 'a'), (2, 'A\t'), (3, 'a \n'), (4, 'a b'), (5, ''), (6, '\n'), (7, 'é\t'), (8, 'é'), (9, '€'), (10, 'a ');
--> OK, 10 affected
UPDATE word SET u = g, a = g, l = g, b = g;
--> OK, 10 affected
SELECT group_concat(id ORDER BY g, id) AS g, group_concat(id ORDER BY u, id) AS u, group_concat(id ORDER BY a, id) AS a,
  group_concat(id ORDER BY l, id) AS l, group_concat(id ORDER BY b, id) AS b FROM word;
--> [g text | u text | a text | l text | b text]
--> 6,5,2,3,1,10,4,7,8,9 | 6,5,9,2,3,1,10,4,7,8 | 6,5,9,2,3,1,10,4,7,8 | 6,5,2,3,1,10,4,7,8,9 | 6,5,2,3,1,10,4,9,7,8
SELECT id FROM word WHERE g < 'a' ORDER BY g;
--> [id int]
--> 6
--> 5
--> 2
--> 3
SELECT id FROM word WHERE g LIKE 'a%' AND u LIKE 'a%' AND l LIKE 'a%';
--> [id int]
--> 1
--> 10
--> 2
--> 3
--> 4
SELECT id FROM word WHERE b LIKE '€%' OR b > 'é\t';
--> [id int]
--> 8
--> 9
SELECT 'a\t' < 'a' AS less, strcmp('a\n', 'A') AS compared, 'a\t' COLLATE utf8mb4_unicode_ci < 'a' AS named;
--> [less int | compared int | named int]
--> 1 | -1 | 1
-- In general_ci, all characters above U+FFFF are equal.
CREATE TABLE face (s varchar(9) PRIMARY KEY);
--> OK
INSERT IGNORE INTO face VALUES ('😀'), ('😁'), ('a');
--> OK, 2 affected
SELECT s FROM face WHERE s = '😂' AND s LIKE '😂%';
--> [s text]
--> 😀
-- A new column can refer to an older one.
CREATE TABLE older (s varchar(9) PRIMARY KEY /*!999023 UNREVISED */);
--> OK
CREATE TABLE newer (id int PRIMARY KEY, s varchar(9), FOREIGN KEY (s) REFERENCES older (s) ON DELETE CASCADE);
--> OK
INSERT INTO older VALUES ('a'), ('b'), ('a\t');
--> OK, 3 affected
INSERT INTO newer VALUES (1, 'A'), (2, 'B '), (3, 'A\t');
--> OK, 3 affected
DELETE FROM older WHERE s = 'b' COLLATE utf8mb4_general_ci;
--> OK, 1 affected
SELECT id, older.s FROM newer JOIN older ON older.s = newer.s;
--> [id int | s text]
--> 1 | a
--> 3 | "a\x09"
SELECT id FROM newer WHERE s IN (SELECT s FROM older);
--> [id int]
--> 1
--> 3
-- A text in latin1 has one byte for each character.
INSERT INTO word (id, l) VALUES (11, x'FC'), (12, x'C3A9');
--> OK, 2 affected
SELECT id, l, hex(l) AS h, length(l) AS n, ord(l) AS o, hex(CONVERT(l USING utf8mb4)) AS u FROM word WHERE id > 7;
--> [id int | l text | h text | n int | o int | u text]
--> 10 | "a " | 6120 | 2 | 97 | 6120
--> 11 | ü | FC | 1 | 252 | C3BC
--> 12 | Ã© | C3A9 | 2 | 195 | C383C2A9
--> 8 | é | E9 | 1 | 233 | C3A9
--> 9 | € | 80 | 1 | 128 | E282AC
SELECT CONVERT(CAST(l AS binary) USING utf8mb4) AS repaired FROM word WHERE l = x'C3A9';
--> [repaired text]
--> é
ALTER TABLE word MODIFY l varbinary(9);
--> OK
SELECT id, hex(l) AS h FROM word WHERE id > 7;
--> [id int | h text]
--> 10 | 6120
--> 11 | FC
--> 12 | C3A9
--> 8 | E9
--> 9 | 80
-- An older column's bytes match those of newer texts in latin1.
CREATE TABLE old_word (id int PRIMARY KEY, l varchar(9) CHARSET latin1 /*!999023 UNREVISED */);
--> OK
CREATE TABLE new_word (id int PRIMARY KEY, l varchar(9) CHARSET latin1);
--> OK
INSERT INTO old_word VALUES (1, 'é'), (2, 'É');
--> OK, 2 affected
INSERT INTO new_word SELECT id, BINARY l FROM old_word;
--> OK, 2 affected
SELECT id FROM old_word WHERE BINARY l = BINARY CONVERT('é' USING latin1);
--> [id int]
--> 1
SELECT o.id, n.l FROM old_word o JOIN new_word n ON md5(n.l) = md5(o.l);
--> [id int | l text]
--> 1 | é
--> 2 | É
SELECT id FROM new_word WHERE BINARY l IN (SELECT BINARY l FROM old_word);
--> [id int]
--> 1
--> 2
-- A join finds all rows that a foreign key of an older column accepts.
CREATE TABLE mood (s varchar(9) PRIMARY KEY);
--> OK
CREATE TABLE post (id int PRIMARY KEY, s varchar(9) /*!999023 UNREVISED */, FOREIGN KEY (s) REFERENCES mood (s));
--> OK
INSERT INTO mood VALUES ('x😀'), ('y');
--> OK, 2 affected
INSERT INTO post VALUES (1, 'x😁'), (2, 'Y '), (3, NULL);
--> OK, 3 affected
SELECT id FROM post JOIN mood USING (s);
--> [id int]
--> 1
--> 2
SELECT id FROM post WHERE s IN (SELECT s FROM mood);
--> [id int]
--> 1
--> 2
-- A UUID may have hyphens between any digits, but no braces.
CREATE TABLE job (u uuid PRIMARY KEY);
--> OK
INSERT INTO job VALUES ('1-1111111-2222-1333--8444-555555555555');
--> OK, 1 affected
INSERT INTO job VALUES ('{21111111-2222-1333-8444-555555555555}');
--> ERROR 1292 22007: Incorrect uuid value: '{21111111-2222-1333-8444-555555555555}' for column `compat`.`job`.`u` at row 1
SELECT u FROM job WHERE u = '{11111111-2222-1333-8444-555555555555}';
--> [u]
SELECT u FROM job WHERE u = '1111111122221333844455555555555-5';
--> [u text]
--> 11111111-2222-1333-8444-555555555555
-- Even strict mode allows these losses, with a note.
CREATE TABLE noted (id int PRIMARY KEY, price decimal(5,2), code varchar(2), fixed char(2), day date);
--> OK
INSERT INTO noted VALUES (1, 1.005, 'ab  ', 'ab  ', '2020-01-02 03:04:05'), (2, 1.500, 'a ', 'a', '2020-01-02 00:00:00');
--> OK, 2 affected
SELECT @@warning_count AS notes;
--> [notes int]
--> 3
-- A virtual column follows the time zone of its reader.
SET time_zone = '+00:00';
--> OK
CREATE TABLE visit (id int PRIMARY KEY, at timestamp NULL, h int AS (ifnull(hour(at), -1)) VIRTUAL);
--> OK
INSERT INTO visit (id, at) VALUES (1, '2020-01-01 10:00:00'), (3, NULL);
--> OK, 2 affected
SET time_zone = '+02:00';
--> OK
SELECT * FROM visit;
--> [id int | at datetime | h int]
--> 1 | 2020-01-01 12:00:00 | 12
--> 3 | NULL | -1
SELECT h, count(*) AS n FROM noted LEFT JOIN visit USING (id) GROUP BY h;
--> [h int | n int]
--> 12 | 1
--> NULL | 1
DELETE FROM visit WHERE h = 12;
--> OK, 1 affected
-- Values that are not simply rounded.
CREATE TABLE odd (id int PRIMARY KEY, y year DEFAULT 0, b bit(64), e enum('a', 'b'), s set('a', 'b'), n bigint, letter bit(8));
--> OK
INSERT IGNORE INTO odd VALUES (1, '0', -1, 2.6, -1, TIME '01:02:03.6', 65), (2, '0000', 2.6e0, ' 1', 6, 0, 66),
  (3, 2.6e0, 'ninebytes', 3, '5', 0, 67), (4, DATE '2020-01-02', 0, 1, 1.9, 0, 68);
--> OK, 4 affected
ALTER TABLE odd MODIFY letter text;
--> OK
SELECT id, y + 0 AS y, hex(b) AS b, e, s, n, letter FROM odd;
--> [id int | y int | b text | e text | s text | n int | letter text]
--> 1 | 2000 | FFFFFFFFFFFFFFFF | b | a,b | 10203 | A
--> 2 | 0 | 2 | a | b | 0 | B
--> 3 | 2002 | FFFFFFFFFFFFFFFF | "" | a | 0 | C
--> 4 | 2020 | 0 | a | a | 0 | D
CREATE TABLE odd_copy LIKE odd;
--> OK
INSERT INTO odd_copy (id, e) VALUES (1, 'b');
--> OK, 1 affected
ALTER TABLE odd_copy MODIFY e int;
--> OK
SELECT y + 0 AS y, e FROM odd_copy;
--> [y int | e int]
--> 0 | 2
-- Any branch of a UNION can decide its collation.
SELECT 'x' AS s UNION SELECT 'X' UNION SELECT 'y' COLLATE utf8mb4_bin;
--> [s text]
--> X
--> x
--> y
SELECT b FROM word WHERE id = 1 UNION SELECT 'y' UNION SELECT 'A';
--> [b text]
--> A
--> a
--> y
