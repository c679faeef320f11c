CREATE TABLE n (a tinyint, b tinyint(1), c smallint unsigned, d mediumint, e int(5) zerofill, f bigint unsigned, g decimal(5,2), h float, i double, j bit(10), k year, l boolean, m float(5,2));
SHOW CREATE TABLE n;
INSERT INTO n VALUES (-128, TRUE, 65535, -8388608, 42, 9223372036854775807, 1.005, 1.1, 1e-7, b'1000000001', 24, FALSE, 1.255);
INSERT INTO n VALUES ('12', 1.5, ' 3', 2.4e0, '7', '1e3', '2', '0.5', 1 / 3, 5, '1999', 7, 2);
SELECT a, b, c, d, e, f, g, h, k + 0, l FROM n;
SELECT j + 0, j = 5, c * c, g * g, g / 3, IFNULL(g, 0), -g, ROUND(i, 4) FROM n;
INSERT INTO n (a) VALUES (128);
INSERT INTO n (c) VALUES (-1);
INSERT INTO n (g) VALUES (1000);
INSERT INTO n (a) VALUES ('abc');
INSERT INTO n (a) VALUES ('');
INSERT INTO n (a) VALUES ('1x');
INSERT INTO n (h) VALUES (1e39);
INSERT INTO n (j) VALUES (1024);
INSERT INTO n (k) VALUES (1800);
UPDATE n SET c = c + 1;
SELECT c - 70000 FROM n;
INSERT INTO n (f) VALUES (18446744073709551615);
-- differs: unsigned
CREATE TABLE s (a char(3), b varchar(3), c tinytext, d binary(3), e varbinary(3), f blob, g enum('x','Y'), h set('a','b','c'), i varchar(5) COLLATE utf8mb4_bin, j varchar(5) CHARACTER SET latin1, k uuid);
SHOW CREATE TABLE s;
SHOW FULL COLUMNS FROM s;
INSERT INTO s VALUES ('a ', 'é😀 ', 12, 'a', x'00ff', 'a\0b', 'y', 'c,a', 'Ab', 'é', '123e4567-e89b-12d3-a456-426655440000');
INSERT INTO s (b, c, g, h) VALUES ('abc   ', 'a\0b', 1, 6);
SELECT * FROM s;
SELECT i = 'ab', i LIKE 'a%', d = 'a', e = x'00ff', HEX(e), LENGTH(f), h + 0, LEFT(f, 1), f LIKE 'a%', k = '123e4567e89b12d3a456426655440000' FROM s;
INSERT INTO s (b) VALUES ('abcd');
INSERT INTO s (c) VALUES (REPEAT('é', 128));
-- differs: error number
INSERT INTO s (e) VALUES ('abcd');
INSERT INTO s (g) VALUES ('z');
INSERT INTO s (h) VALUES ('a,z');
INSERT INTO s (b) VALUES (x'ff');
INSERT INTO s (j) VALUES ('😀');
-- differs: character sets
CREATE TABLE d (a date, b datetime, c datetime(3), d timestamp(6) NULL, e time, f time(2));
DESCRIBE d;
INSERT INTO d VALUES ('2024-2-9', '2024-02-29T23:59:59.9', '24/02/29 1.2.3.45678', '2024-06-01 12:00:00.000001', '-100:30:00', '1 01:00:00.129');
INSERT INTO d VALUES (20240101, 20240101120000, DATE '2024-01-01', '20240101', 1234, '2024-01-01 10:11:12');
SELECT * FROM d;
SELECT CONCAT(a, '|', b, '|', c, '|', d, '|', e, '|', f), b + 0, a = c, e < '01:00', a + INTERVAL 1 DAY, UNIX_TIMESTAMP(d), COALESCE(a, b) FROM d;
SET time_zone = '+02:30';
SELECT b, d, HOUR(d) FROM d WHERE d > '2024-06-01 14:00';
SET time_zone = 'Nowhere/Land';
INSERT INTO d (a) VALUES ('2023-02-29');
INSERT INTO d (a) VALUES ('0000-00-00');
INSERT INTO d (b) VALUES ('2024-00-01');
INSERT INTO d (b) VALUES ('yesterday');
INSERT INTO d (e) VALUES ('900:00:00');
CREATE TABLE j (a json);
INSERT INTO j VALUES ('{"b":1,  "a": [true]}'), (JSON_ARRAY(1));
INSERT INTO j VALUES ('{');
SELECT DISTINCT a, JSON_VALUE(a, '$.b') FROM j ORDER BY a;
DESCRIBE j;
-- differs: json
CREATE TABLE lax (a tinyint unsigned NOT NULL, b varchar(2) NOT NULL, c datetime NOT NULL, d enum('x') NOT NULL, e decimal(3,1));
INSERT INTO lax (e) VALUES (1);
INSERT IGNORE INTO lax (a, e) VALUES (300, -1000);
SHOW COUNT(*) WARNINGS;
-- differs: warnings
SET sql_mode = '';
INSERT INTO lax VALUES ('7x', 'abc', 'never', 'z', 'x');
ALTER TABLE lax ADD f datetime NOT NULL DEFAULT '0000-00-00 00:00:00';
SELECT a, b, CONCAT(c), d, e, YEAR(f), f = '0000-00-00 00:00:00', f < NOW() FROM lax;
SHOW CREATE TABLE lax;
SELECT a * c FROM n;
-- differs: unsigned
SELECT FIND_IN_SET('c', h) FROM s;
-- differs: FIND_IN_SET
SELECT -c, CAST(a & -2 AS SIGNED), CHAR(233 USING utf16) FROM n WHERE a;
