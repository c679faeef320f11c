CREATE TABLE n (a tinyint, b tinyint(1), c smallint unsigned, d mediumint, e int(5) zerofill, f bigint unsigned, g decimal(5,2), h float, i double, j bit(10), k year, l boolean, m float(5,2));
--> OK
SHOW CREATE TABLE n;
--> [Table text | Create Table text]
--> n | "CREATE TABLE `n` (\n  `a` tinyint(4) DEFAULT NULL,\n  `b` tinyint(1) DEFAULT NULL,\n  `c` smallint(5) unsigned DEFAULT NULL,\n  `d` mediumint(9) DEFAULT NULL,\n  `e` int(5) unsigned zerofill DEFAULT NULL,\n  `f` bigint(20) unsigned DEFAULT NULL,\n  `g` decimal(5,2) DEFAULT NULL,\n  `h` float DEFAULT NULL,\n  `i` double DEFAULT NULL,\n  `j` bit(10) DEFAULT NULL,\n  `k` year(4) DEFAULT NULL,\n  `l` tinyint(1) DEFAULT NULL,\n  `m` float(5,2) DEFAULT NULL\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< n | "CREATE TABLE `n` (\n  `a` tinyint(4) DEFAULT NULL,\n  `b` tinyint(1) DEFAULT NULL,\n  `c` smallint(5) unsigned DEFAULT NULL,\n  `d` mediumint(9) DEFAULT NULL,\n  `e` int(5) unsigned zerofill DEFAULT NULL,\n  `f` bigint(20) unsigned DEFAULT NULL,\n  `g` decimal(5,2) DEFAULT NULL,\n  `h` float DEFAULT NULL,\n  `i` double DEFAULT NULL,\n  `j` bit(10) DEFAULT NULL,\n  `k` year(4) DEFAULT NULL,\n  `l` tinyint(1) DEFAULT NULL,\n  `m` float(5,2) DEFAULT NULL\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY HASH (`a`)\nPARTITIONS 2"
INSERT INTO n VALUES (-128, TRUE, 65535, -8388608, 42, 9223372036854775807, 1.005, 1.1, 1e-7, b'1000000001', 24, FALSE, 1.255);
--> OK, 1 affected
INSERT INTO n VALUES ('12', 1.5, ' 3', 2.4e0, '7', '1e3', '2', '0.5', 1 / 3, 5, '1999', 7, 2);
--> OK, 1 affected
SELECT a, b, c, d, e, f, g, h, k + 0, l FROM n;
--> [a int | b int | c int | d int | e int | f int | g decimal | h double | k + 0 int | l int]
--> -128 | 1 | 65535 | -8388608 | 00042 | 9223372036854775807 | 1.01 | 1.1 | 2024 | 0
--> 12 | 2 | 3 | 2 | 00007 | 1000 | 2.00 | 0.5 | 1999 | 7
SELECT j + 0, j = 5, c * c, g * g, g / 3, IFNULL(g, 0), -g, ROUND(i, 4) FROM n;
--> [j + 0 int | j = 5 int | c * c int | g * g decimal | g / 3 decimal | IFNULL(g, 0) decimal | -g decimal | ROUND(i, 4) double]
--> 5 | 1 | 9 | 4.0000 | 0.666667 | 2.00 | -2.00 | 0.3333
--> 513 | 0 | 4294836225 | 1.0201 | 0.336667 | 1.01 | -1.01 | 0.0000
INSERT INTO n (a) VALUES (128);
--> ERROR 1264 22003: Out of range value for column 'a' at row 1
INSERT INTO n (c) VALUES (-1);
--> ERROR 1264 22003: Out of range value for column 'c' at row 1
INSERT INTO n (g) VALUES (1000);
--> ERROR 1264 22003: Out of range value for column 'g' at row 1
INSERT INTO n (a) VALUES ('abc');
--> ERROR 1366 22007: Incorrect integer value: 'abc' for column `compat`.`n`.`a` at row 1
INSERT INTO n (a) VALUES ('');
--> ERROR 1366 22007: Incorrect integer value: '' for column `compat`.`n`.`a` at row 1
INSERT INTO n (a) VALUES ('1x');
--> ERROR 1265 01000: Data truncated for column 'a' at row 1
INSERT INTO n (h) VALUES (1e39);
--> ERROR 1264 22003: Out of range value for column 'h' at row 1
INSERT INTO n (j) VALUES (1024);
--> ERROR 1406 22001: Data too long for column 'j' at row 1
INSERT INTO n (k) VALUES (1800);
--> ERROR 1264 22003: Out of range value for column 'k' at row 1
UPDATE n SET c = c + 1;
--> ERROR 1264 22003: Out of range value for column 'c' at row 1
SELECT c - 70000 FROM n;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`n`.`c` - 70000'
INSERT INTO n (f) VALUES (18446744073709551615);
--> OK, 1 affected
CREATE TABLE s (a char(3), b varchar(3), c tinytext, d binary(3), e varbinary(3), f blob, g enum('x','Y'), h set('a','b','c'), i varchar(5) COLLATE utf8mb4_bin, j varchar(5) CHARACTER SET latin1, k uuid);
--> OK
SHOW CREATE TABLE s;
--> [Table text | Create Table text]
--> s | "CREATE TABLE `s` (\n  `a` char(3) DEFAULT NULL,\n  `b` varchar(3) DEFAULT NULL,\n  `c` tinytext DEFAULT NULL,\n  `d` binary(3) DEFAULT NULL,\n  `e` varbinary(3) DEFAULT NULL,\n  `f` blob DEFAULT NULL,\n  `g` enum('x','Y') DEFAULT NULL,\n  `h` set('a','b','c') DEFAULT NULL,\n  `i` varchar(5) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,\n  `j` varchar(5) CHARACTER SET latin1 COLLATE latin1_swedish_ci DEFAULT NULL,\n  `k` uuid DEFAULT NULL\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< s | "CREATE TABLE `s` (\n  `a` char(3) DEFAULT NULL,\n  `b` varchar(3) DEFAULT NULL,\n  `c` tinytext DEFAULT NULL,\n  `d` binary(3) DEFAULT NULL,\n  `e` varbinary(3) DEFAULT NULL,\n  `f` blob DEFAULT NULL,\n  `g` enum('x','Y') DEFAULT NULL,\n  `h` set('a','b','c') DEFAULT NULL,\n  `i` varchar(5) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin DEFAULT NULL,\n  `j` varchar(5) CHARACTER SET latin1 COLLATE latin1_swedish_ci DEFAULT NULL,\n  `k` uuid DEFAULT NULL\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY KEY (`a`)\nPARTITIONS 2"
SHOW FULL COLUMNS FROM s;
--> [Field text | Type text | Collation text | Null text | Key text | Default | Extra text | Privileges text | Comment text]
--> a | char(3) | utf8mb4_general_ci | YES | "" | NULL | "" | select,insert,update,references | ""
--> b | varchar(3) | utf8mb4_general_ci | YES | "" | NULL | "" | select,insert,update,references | ""
--> c | tinytext | utf8mb4_general_ci | YES | "" | NULL | "" | select,insert,update,references | ""
--> d | binary(3) | NULL | YES | "" | NULL | "" | select,insert,update,references | ""
--> e | varbinary(3) | NULL | YES | "" | NULL | "" | select,insert,update,references | ""
--> f | blob | NULL | YES | "" | NULL | "" | select,insert,update,references | ""
--> g | enum('x','Y') | utf8mb4_general_ci | YES | "" | NULL | "" | select,insert,update,references | ""
--> h | set('a','b','c') | utf8mb4_general_ci | YES | "" | NULL | "" | select,insert,update,references | ""
--> i | varchar(5) | utf8mb4_bin | YES | "" | NULL | "" | select,insert,update,references | ""
--> j | varchar(5) | latin1_swedish_ci | YES | "" | NULL | "" | select,insert,update,references | ""
--> k | uuid | NULL | YES | "" | NULL | "" | select,insert,update,references | ""
INSERT INTO s VALUES ('a ', 'é😀 ', 12, 'a', x'00ff', 'a\0b', 'y', 'c,a', 'Ab', 'é', '123e4567-e89b-12d3-a456-426655440000');
--> OK, 1 affected
INSERT INTO s (b, c, g, h) VALUES ('abc   ', 'a\0b', 1, 6);
--> OK, 1 affected
SELECT * FROM s;
--> [a text | b text | c text | d bytes | e bytes | f bytes | g text | h text | i text | j text | k text]
--> NULL | abc | "a\x00b" | NULL | NULL | NULL | x | b,c | NULL | NULL | NULL
--> a | "é😀 " | 12 | "a\x00\x00" | "\x00\xff" | "a\x00b" | Y | a,c | Ab | é | 123e4567-e89b-12d3-a456-426655440000
SELECT i = 'ab', i LIKE 'a%', d = 'a', e = x'00ff', HEX(e), LENGTH(f), h + 0, LEFT(f, 1), f LIKE 'a%', k = '123e4567e89b12d3a456426655440000' FROM s;
--> [i = 'ab' int | i LIKE 'a%' int | d = 'a' int | e = x'00ff' int | HEX(e) text | LENGTH(f) int | h + 0 int | LEFT(f, 1) bytes | f LIKE 'a%' int | k = '123e4567e89b12d3a456426655440000' int]
--> 0 | 0 | 0 | 1 | 00FF | 3 | 5 | a | 1 | 1
--> NULL | NULL | NULL | NULL | NULL | NULL | 6 | NULL | NULL | NULL
INSERT INTO s (b) VALUES ('abcd');
--> ERROR 1406 22001: Data too long for column 'b' at row 1
INSERT INTO s (c) VALUES (REPEAT('é', 128));
--> ERROR 1366 22007: Incorrect string value: '\xC3\xA9' for column `compat`.`s`.`c` at row 1
-- differs: error number
--< ERROR 1406 22001: Data too long for column 'c'
INSERT INTO s (e) VALUES ('abcd');
--> ERROR 1406 22001: Data too long for column 'e' at row 1
INSERT INTO s (g) VALUES ('z');
--> ERROR 1265 01000: Data truncated for column 'g' at row 1
INSERT INTO s (h) VALUES ('a,z');
--> ERROR 1265 01000: Data truncated for column 'h' at row 1
INSERT INTO s (b) VALUES (x'ff');
--> ERROR 1366 22007: Incorrect string value: '\xFF' for column `compat`.`s`.`b` at row 1
INSERT INTO s (j) VALUES ('😀');
--> ERROR 1366 22007: Incorrect string value: '\xF0\x9F\x98\x80' for column `compat`.`s`.`j` at row 1
CREATE TABLE d (a date, b datetime, c datetime(3), d timestamp(6) NULL, e time, f time(2));
--> OK
DESCRIBE d;
--> [Field text | Type text | Null text | Key text | Default | Extra text]
--> a | date | YES | "" | NULL | ""
--> b | datetime | YES | "" | NULL | ""
--> c | datetime(3) | YES | "" | NULL | ""
--> d | timestamp(6) | YES | "" | NULL | ""
--> e | time | YES | "" | NULL | ""
--> f | time(2) | YES | "" | NULL | ""
INSERT INTO d VALUES ('2024-2-9', '2024-02-29T23:59:59.9', '24/02/29 1.2.3.45678', '2024-06-01 12:00:00.000001', '-100:30:00', '1 01:00:00.129');
--> OK, 1 affected
INSERT INTO d VALUES (20240101, 20240101120000, DATE '2024-01-01', '20240101', 1234, '2024-01-01 10:11:12');
--> OK, 1 affected
SELECT * FROM d;
--> [a date | b datetime | c datetime | d datetime | e time | f time]
--> 2024-01-01 | 2024-01-01 12:00:00 | 2024-01-01 00:00:00.000 | 2024-01-01 00:00:00.000000 | 00:12:34 | 10:11:12.00
--> 2024-02-09 | 2024-02-29 23:59:59 | 2024-02-29 01:02:03.456 | 2024-06-01 12:00:00.000001 | -100:30:00 | 25:00:00.12
SELECT CONCAT(a, '|', b, '|', c, '|', d, '|', e, '|', f), b + 0, a = c, e < '01:00', a + INTERVAL 1 DAY, UNIX_TIMESTAMP(d), COALESCE(a, b) FROM d;
--> ["CONCAT(a, '|', b, '|', c, '|', d, '|', e, '|', f)" text | b + 0 int | a = c int | e < '01:00' int | a + INTERVAL 1 DAY date | UNIX_TIMESTAMP(d) decimal | COALESCE(a, b) datetime]
--> "2024-01-01|2024-01-01 12:00:00|2024-01-01 00:00:00.000|2024-01-01 00:00:00.000000|00:12:34|10:11:12.00" | 20240101120000 | 1 | 1 | 2024-01-02 | 1704067200.000000 | 2024-01-01 00:00:00
--> "2024-02-09|2024-02-29 23:59:59|2024-02-29 01:02:03.456|2024-06-01 12:00:00.000001|-100:30:00|25:00:00.12" | 20240229235959 | 0 | 1 | 2024-02-10 | 1717243200.000001 | 2024-02-09 00:00:00
SET time_zone = '+02:30';
--> OK
SELECT b, d, HOUR(d) FROM d WHERE d > '2024-06-01 14:00';
--> [b datetime | d datetime | HOUR(d) int]
--> 2024-02-29 23:59:59 | 2024-06-01 14:30:00.000001 | 14
SET time_zone = 'Nowhere/Land';
--> ERROR 1298 HY000: Unknown or incorrect time zone: 'Nowhere/Land'
INSERT INTO d (a) VALUES ('2023-02-29');
--> ERROR 1292 22007: Incorrect date value: '2023-02-29' for column `compat`.`d`.`a` at row 1
INSERT INTO d (a) VALUES ('0000-00-00');
--> ERROR 1292 22007: Incorrect date value: '0000-00-00' for column `compat`.`d`.`a` at row 1
INSERT INTO d (b) VALUES ('2024-00-01');
--> ERROR 1292 22007: Incorrect datetime value: '2024-00-01' for column `compat`.`d`.`b` at row 1
INSERT INTO d (b) VALUES ('yesterday');
--> ERROR 1292 22007: Incorrect datetime value: 'yesterday' for column `compat`.`d`.`b` at row 1
INSERT INTO d (e) VALUES ('900:00:00');
--> ERROR 1292 22007: Incorrect time value: '900:00:00' for column `compat`.`d`.`e` at row 1
CREATE TABLE j (a json);
--> OK
INSERT INTO j VALUES ('{"b":1,  "a": [true]}'), (JSON_ARRAY(1));
--> OK, 2 affected
INSERT INTO j VALUES ('{');
--> ERROR 4025 23000: CONSTRAINT `j.a` failed for `compat`.`j`
SELECT DISTINCT a, JSON_VALUE(a, '$.b') FROM j ORDER BY a;
--> [a text | JSON_VALUE(a, '$.b') text]
--> [1] | NULL
--> {"b":1,  "a": [true]} | 1
DESCRIBE j;
--> [Field text | Type text | Null text | Key text | Default | Extra text]
--> a | longtext | YES | "" | NULL | ""
-- differs: json
--< [Field text | Type text | Null text | Key text | Default | Extra text]
--< a | json | YES | "" | NULL | ""
CREATE TABLE lax (a tinyint unsigned NOT NULL, b varchar(2) NOT NULL, c datetime NOT NULL, d enum('x') NOT NULL, e decimal(3,1));
--> OK
INSERT INTO lax (e) VALUES (1);
--> ERROR 1364 HY000: Field 'a' doesn't have a default value
INSERT IGNORE INTO lax (a, e) VALUES (300, -1000);
--> OK, 1 affected
SHOW COUNT(*) WARNINGS;
--> [@@session.warning_count int]
--> 4
SET sql_mode = '';
--> OK
INSERT INTO lax VALUES ('7x', 'abc', 'never', 'z', 'x');
--> OK, 1 affected
ALTER TABLE lax ADD f datetime NOT NULL DEFAULT '0000-00-00 00:00:00';
--> OK
SELECT a, b, CONCAT(c), d, e, YEAR(f), f = '0000-00-00 00:00:00', f < NOW() FROM lax;
--> [a int | b text | CONCAT(c) text | d text | e decimal | YEAR(f) int | f = '0000-00-00 00:00:00' int | f < NOW() int]
--> 255 | "" | 0000-00-00 00:00:00 | x | -99.9 | 0 | 1 | 1
--> 7 | ab | 0000-00-00 00:00:00 | "" | 0.0 | 0 | 1 | 1
SHOW CREATE TABLE lax;
--> [Table text | Create Table text]
--> lax | "CREATE TABLE `lax` (\n  `a` tinyint(3) unsigned NOT NULL,\n  `b` varchar(2) NOT NULL,\n  `c` datetime NOT NULL,\n  `d` enum('x') NOT NULL,\n  `e` decimal(3,1) DEFAULT NULL,\n  `f` datetime NOT NULL DEFAULT '0000-00-00 00:00:00'\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
-- differs in partitions: it shows the partitions
--< [Table text | Create Table text]
--< lax | "CREATE TABLE `lax` (\n  `a` tinyint(3) unsigned NOT NULL,\n  `b` varchar(2) NOT NULL,\n  `c` datetime NOT NULL,\n  `d` enum('x') NOT NULL,\n  `e` decimal(3,1) DEFAULT NULL,\n  `f` datetime NOT NULL DEFAULT '0000-00-00 00:00:00'\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci\n PARTITION BY HASH (`a`)\nPARTITIONS 2"
SELECT a * c FROM n;
--> ERROR 1690 22003: BIGINT UNSIGNED value is out of range in '`compat`.`n`.`a` * `compat`.`n`.`c`'
SELECT FIND_IN_SET('c', h) FROM s;
--> [FIND_IN_SET('c', h) int]
--> 3
--> 3
SELECT -c, CAST(a & -2 AS SIGNED), CHAR(233 USING utf16) FROM n WHERE a;
--> [-c int | CAST(a & -2 AS SIGNED) int | CHAR(233 USING utf16) text]
--> -3 | 12 | é
--> -65535 | -128 | é
