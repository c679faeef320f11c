-- The shorter text is padded with blanks, so a control character sorts before its end.
CREATE TABLE word (id int PRIMARY KEY, g varchar(9), u varchar(9) COLLATE utf8mb4_unicode_ci, a varchar(9) COLLATE utf8mb4_uca1400_as_ci,
  l varchar(9) CHARACTER SET latin1, b varchar(9) COLLATE latin1_bin, KEY (g), KEY (u), KEY (l), KEY (b));
INSERT INTO word (id, g) VALUES (1, 'a'), (2, 'A\t'), (3, 'a \n'), (4, 'a b'), (5, ''), (6, '\n'), (7, 'é\t'), (8, 'é'), (9, '€'), (10, 'a ');
UPDATE word SET u = g, a = g, l = g, b = g;
SELECT group_concat(id ORDER BY g, id) AS g, group_concat(id ORDER BY u, id) AS u, group_concat(id ORDER BY a, id) AS a,
  group_concat(id ORDER BY l, id) AS l, group_concat(id ORDER BY b, id) AS b FROM word;
SELECT id FROM word WHERE g < 'a' ORDER BY g;
SELECT id FROM word WHERE g LIKE 'a%' AND u LIKE 'a%' AND l LIKE 'a%';
SELECT id FROM word WHERE b LIKE '€%' OR b > 'é\t';
SELECT 'a\t' < 'a' AS less, strcmp('a\n', 'A') AS compared, 'a\t' COLLATE utf8mb4_unicode_ci < 'a' AS named;
-- In general_ci, all characters above U+FFFF are equal.
CREATE TABLE face (s varchar(9) PRIMARY KEY);
INSERT IGNORE INTO face VALUES ('😀'), ('😁'), ('a');
SELECT s FROM face WHERE s = '😂' AND s LIKE '😂%';
-- A new column can refer to an older one.
CREATE TABLE older (s varchar(9) PRIMARY KEY /*!999023 UNREVISED */);
CREATE TABLE newer (id int PRIMARY KEY, s varchar(9), FOREIGN KEY (s) REFERENCES older (s) ON DELETE CASCADE);
INSERT INTO older VALUES ('a'), ('b'), ('a\t');
INSERT INTO newer VALUES (1, 'A'), (2, 'B '), (3, 'A\t');
DELETE FROM older WHERE s = 'b' COLLATE utf8mb4_general_ci;
SELECT id, older.s FROM newer JOIN older ON older.s = newer.s;
SELECT id FROM newer WHERE s IN (SELECT s FROM older);
-- A text in latin1 has one byte for each character.
INSERT INTO word (id, l) VALUES (11, x'FC'), (12, x'C3A9');
SELECT id, l, hex(l) AS h, length(l) AS n, ord(l) AS o, hex(CONVERT(l USING utf8mb4)) AS u FROM word WHERE id > 7;
SELECT CONVERT(CAST(l AS binary) USING utf8mb4) AS repaired FROM word WHERE l = x'C3A9';
ALTER TABLE word MODIFY l varbinary(9);
SELECT id, hex(l) AS h FROM word WHERE id > 7;
-- A UUID may have hyphens between any digits, but no braces.
CREATE TABLE job (u uuid PRIMARY KEY);
INSERT INTO job VALUES ('1-1111111-2222-1333--8444-555555555555');
INSERT INTO job VALUES ('{21111111-2222-1333-8444-555555555555}');
SELECT u FROM job WHERE u = '{11111111-2222-1333-8444-555555555555}';
SELECT u FROM job WHERE u = '1111111122221333844455555555555-5';
-- Even strict mode allows these losses, with a note.
CREATE TABLE noted (id int PRIMARY KEY, price decimal(5,2), code varchar(2), fixed char(2), day date);
INSERT INTO noted VALUES (1, 1.005, 'ab  ', 'ab  ', '2020-01-02 03:04:05'), (2, 1.500, 'a ', 'a', '2020-01-02 00:00:00');
SELECT @@warning_count AS notes;
-- A virtual column follows the time zone of its reader.
SET time_zone = '+00:00';
CREATE TABLE visit (id int PRIMARY KEY, at timestamp NULL, h int AS (ifnull(hour(at), -1)) VIRTUAL);
INSERT INTO visit (id, at) VALUES (1, '2020-01-01 10:00:00'), (3, NULL);
SET time_zone = '+02:00';
SELECT * FROM visit;
SELECT h, count(*) AS n FROM noted LEFT JOIN visit USING (id) GROUP BY h;
DELETE FROM visit WHERE h = 12;
-- Values that are not simply rounded.
CREATE TABLE odd (id int PRIMARY KEY, y year DEFAULT 0, b bit(64), e enum('a', 'b'), s set('a', 'b'), n bigint, letter bit(8));
INSERT IGNORE INTO odd VALUES (1, '0', -1, 2.6, -1, TIME '01:02:03.6', 65), (2, '0000', 2.6e0, ' 1', 6, 0, 66),
  (3, 2.6e0, 'ninebytes', 3, '5', 0, 67), (4, DATE '2020-01-02', 0, 1, 1.9, 0, 68);
ALTER TABLE odd MODIFY letter text;
SELECT id, y + 0 AS y, hex(b) AS b, e, s, n, letter FROM odd;
CREATE TABLE odd_copy LIKE odd;
INSERT INTO odd_copy (id, e) VALUES (1, 'b');
ALTER TABLE odd_copy MODIFY e int;
SELECT y + 0 AS y, e FROM odd_copy;
