CREATE TABLE flags (b bit(64) PRIMARY KEY);
--> OK
INSERT INTO flags VALUES (x'ffffffffffffffff'), (9223372036854775808), (b'1');
--> OK, 3 affected
SELECT CAST(b AS UNSIGNED) AS n, hex(b) AS h, b >> 63 AS top FROM flags ORDER BY b;
--> [n int | h text | top int]
--> 1 | 1 | 0
--> 9223372036854775808 | 8000000000000000 | 1
--> 18446744073709551615 | FFFFFFFFFFFFFFFF | 1
SELECT count(*) AS n FROM flags WHERE b = 0xffffffffffffffff;
--> [n int]
--> 1
CREATE TABLE narrow (a varchar(9) CHARSET utf8mb3, b tinytext CHARSET latin1, c char(3) CHARSET ascii, d varchar(9));
--> OK
INSERT INTO narrow VALUES ('中', repeat('€', 255), 'a', '😀');
--> OK, 1 affected
INSERT INTO narrow (a) VALUES ('😀');
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column `compat`.`narrow`.`a` at row 1
INSERT INTO narrow (b) VALUES ('ж');
--> ERROR 1366 22007: Incorrect string value: '\xD0\xB6' for column `compat`.`narrow`.`b` at row 1
INSERT INTO narrow (c) VALUES ('é');
--> ERROR 1366 22007: Incorrect string value: '\xC3\xA9' for column `compat`.`narrow`.`c` at row 1
UPDATE narrow SET a = d;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column `compat`.`narrow`.`a` at row 1
ALTER TABLE narrow MODIFY d varchar(9) CHARSET latin1;
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column `compat`.`narrow`.`d` at row 1
INSERT IGNORE INTO narrow (a, c) VALUES ('a😀', 'é');
--> OK, 1 affected
SELECT a, char_length(b) AS n, c FROM narrow ORDER BY n;
--> [a text | n int | c text]
--> a? | NULL | ?
--> 中 | 255 | a
