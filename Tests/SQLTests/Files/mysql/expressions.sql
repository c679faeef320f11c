SELECT 1 + 1, 2 * 3.50, 7 / 2, 7 DIV 2, 7 % 3, -7 MOD 3, 1e2 + 1, 1 / 3 * 100;
--> [1 + 1 int | 2 * 3.50 decimal | 7 / 2 decimal | 7 DIV 2 int | 7 % 3 int | -7 MOD 3 int | 1e2 + 1 double | 1 / 3 * 100 decimal]
--> 2 | 7.00 | 3.5000 | 3 | 1 | -1 | 101 | 33.3333
SELECT 1 / 0, 1 % 0, 1 DIV 0, 5.5 % 2, 5e0 / 2, - - 3, 2--1;
--> [1 / 0 | 1 % 0 | 1 DIV 0 | 5.5 % 2 decimal | 5e0 / 2 double | - - 3 int | 2--1 int]
--> NULL | NULL | NULL | 1.5 | 2.5 | 3 | 3
SELECT '3' + 4, '3abc' + 1, 'abc' + 0, '1.5' * 2, ' 2 ' + 0, NULL + 1, TRUE + TRUE;
--> ['3' + 4 double | '3abc' + 1 double | 'abc' + 0 double | '1.5' * 2 double | ' 2 ' + 0 double | NULL + 1 | TRUE + TRUE int]
--> 7 | 4 | 0 | 3 | 2 | NULL | 2
SELECT 2147483647 + 1, 18446744073709551615, 99999999999999999999 + 1, .5, 5.;
--> [2147483647 + 1 int | 18446744073709551615 int | 99999999999999999999 + 1 decimal | .5 decimal | 5. decimal]
--> 2147483648 | 18446744073709551615 | 100000000000000000000 | 0.5 | 5
SELECT 9223372036854775807 + 1;
--> ERROR 1690 22003: BIGINT value is out of range in '9223372036854775807 + 1'
SELECT 1 = '1', 1 = '1.0', 'a' = 0, 'a' = 'A', 'a' = 'a  ', 'é' = 'E', 'a' < 'B', '10' < '9', '10' < 9;
--> [1 = '1' int | 1 = '1.0' int | 'a' = 0 int | 'a' = 'A' int | 'a' = 'a  ' int | 'é' = 'E' int | 'a' < 'B' int | '10' < '9' int | '10' < 9 int]
--> 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 0
SELECT BINARY 'a' = 'A', 'a' COLLATE utf8mb4_bin = 'A', 'a' = 'A' COLLATE utf8mb4_general_ci;
--> [BINARY 'a' = 'A' int | 'a' COLLATE utf8mb4_bin = 'A' int | 'a' = 'A' COLLATE utf8mb4_general_ci int]
--> 0 | 0 | 1
SELECT NULL = NULL, NULL <=> NULL, 1 <=> NULL, 'a' <=> 'A', 1 != 2, 1 <> 1;
--> [NULL = NULL | NULL <=> NULL int | 1 <=> NULL int | 'a' <=> 'A' int | 1 != 2 int | 1 <> 1 int]
--> NULL | 1 | 0 | 1 | 1 | 0
SELECT 1 AND 2, 0 OR NULL, 1 || 0, 1 && 'x', 1 XOR 1, NOT 5, !0, NOT NULL, 0.1 AND 1;
--> [1 AND 2 int | 0 OR NULL | "1 || 0" int | 1 && 'x' int | 1 XOR 1 int | NOT 5 int | !0 int | NOT NULL | 0.1 AND 1 int]
--> 1 | NULL | 1 | 0 | 0 | 0 | 1 | NULL | 1
SELECT 2 IS TRUE, 0 IS FALSE, NULL IS UNKNOWN, NULL IS NOT TRUE, ISNULL(1 / 0);
--> [2 IS TRUE int | 0 IS FALSE int | NULL IS UNKNOWN int | NULL IS NOT TRUE int | ISNULL(1 / 0) int]
--> 1 | 1 | 1 | 1 | 1
SELECT 2 IN (1, '2'), 'a' IN ('A', 'b'), 3 NOT IN (1, NULL), (1, 2) IN ((1, 2), (3, 4)), (1, 2) < (1, 3);
--> [2 IN (1, '2') int | 'a' IN ('A', 'b') int | 3 NOT IN (1, NULL) | (1, 2) IN ((1, 2), (3, 4)) int | (1, 2) < (1, 3) int]
--> 1 | 1 | NULL | 1 | 1
SELECT 2 BETWEEN 1 AND '3', 'b' NOT BETWEEN 'A' AND 'C';
--> [2 BETWEEN 1 AND '3' int | 'b' NOT BETWEEN 'A' AND 'C' int]
--> 1 | 0
SELECT 5 & 3, 5 | 3, 5 ^ 3, 1 << 4, 256 >> 2, 7 & ~2, BIT_COUNT(255);
--> [5 & 3 int | "5 | 3" int | 5 ^ 3 int | 1 << 4 int | 256 >> 2 int | 7 & ~2 int | BIT_COUNT(255) int]
--> 1 | 7 | 6 | 16 | 64 | 5 | 8
SELECT ~0, CAST(-1 AS UNSIGNED);
--> [~0 int | CAST(-1 AS UNSIGNED) int]
--> 18446744073709551615 | 18446744073709551615
SELECT 0x41, 0x41 + 1, b'1000001', x'4142', 0b11 + 0, _binary 'ab', _utf8mb4 'ab', N'x';
--> [0x41 bytes | 0x41 + 1 int | b'1000001' bytes | x'4142' bytes | 0b11 + 0 int | ab bytes | ab text | x text]
--> A | 66 | A | AB | 3 | ab | ab | x
SELECT 'it''s', "say ""x""", 'a\'b', 'tab\there', 'back\\slash', 'a' 'b', '\%', '\q', '😀' smile;
--> [it's text | say "x" text | a'b text | "tab\x09here" text | back\slash text | ab text | \% text | q text | smile text]
--> it's | say "x" | a'b | "tab\x09here" | back\slash | ab | \% | q | 😀
SELECT 1 /* c */ + /*!40101 2 + */ 3 /*!99999 + 100 */ /*M!100100 + 10 */ AS x # end;
--> [x int]
--> 16
SELECT 1 AS `a b`, 2 'c', 3 "d", 4 e, 5 `x``y` FROM DUAL;
--> [a b int | c int | d int | e int | x`y int]
--> 1 | 2 | 3 | 4 | 5
SELECT 'abc' LIKE 'A%', 'abc' LIKE BINARY 'A%', 'a_c' LIKE 'a\_c', 'a%' LIKE 'a|%' ESCAPE '|', 123 LIKE '1%', 'é' LIKE 'e', 'a' NOT LIKE NULL;
--> ['abc' LIKE 'A%' int | 'abc' LIKE BINARY 'A%' int | 'a_c' LIKE 'a\_c' int | "'a%' LIKE 'a|%' ESCAPE '|'" int | 123 LIKE '1%' int | 'é' LIKE 'e' int | 'a' NOT LIKE NULL]
--> 1 | 0 | 1 | 1 | 1 | 1 | NULL
SELECT 'Hello' REGEXP '^h', 'Hello' REGEXP BINARY '^h', 'a1' RLIKE '\\d', 'a b' NOT REGEXP '\\bb';
--> ['Hello' REGEXP '^h' int | 'Hello' REGEXP BINARY '^h' int | 'a1' RLIKE '\\d' int | 'a b' NOT REGEXP '\\bb' int]
--> 1 | 0 | 1 | 0
SELECT REGEXP_REPLACE('a1b2', '[0-9]', '#'), REGEXP_SUBSTR('a12', '[0-9]+'), REGEXP_INSTR('abc', 'C');
--> [REGEXP_REPLACE('a1b2', '[0-9]', '#') text | REGEXP_SUBSTR('a12', '[0-9]+') text | REGEXP_INSTR('abc', 'C') int]
--> a#b# | 12 | 3
SELECT CASE WHEN 1 THEN 'a' ELSE 2 END, CASE 'a' WHEN 'A' THEN 1 END, CASE WHEN 0 THEN 1 END, IF(1, 1, 2.50), IF('0', 'y', 'n');
--> [CASE WHEN 1 THEN 'a' ELSE 2 END text | CASE 'a' WHEN 'A' THEN 1 END int | CASE WHEN 0 THEN 1 END | IF(1, 1, 2.50) decimal | IF('0', 'y', 'n') text]
--> a | 1 | NULL | 1.00 | n
SELECT IFNULL(NULL, 3), IFNULL(1, 'x'), COALESCE(NULL, NULL, 1.5), NULLIF(1, 1), NULLIF('a', 'b');
--> [IFNULL(NULL, 3) int | IFNULL(1, 'x') text | COALESCE(NULL, NULL, 1.5) decimal | NULLIF(1, 1) | NULLIF('a', 'b') text]
--> 3 | 1 | 1.5 | NULL | a
SELECT GREATEST(1, 2.5, 2), LEAST('b', 'A'), GREATEST(1, NULL), INTERVAL(5, 1, 10);
--> [GREATEST(1, 2.5, 2) decimal | LEAST('b', 'A') text | GREATEST(1, NULL) | INTERVAL(5, 1, 10) int]
--> 2.5 | A | NULL | 1
SELECT CAST('12x' AS SIGNED), CAST(1.5 AS SIGNED), CAST('7' AS UNSIGNED), CAST(12 AS CHAR), CAST('abc' AS CHAR(2)), CAST(1.256 AS DECIMAL(5,2));
--> [CAST('12x' AS SIGNED) int | CAST(1.5 AS SIGNED) int | CAST('7' AS UNSIGNED) int | CAST(12 AS CHAR) text | CAST('abc' AS CHAR(2)) text | CAST(1.256 AS DECIMAL(5,2)) decimal]
--> 12 | 2 | 7 | 12 | ab | 1.26
SELECT CAST('2024-02-29 10:00' AS DATE), CAST('nope' AS DATE), CAST(20240229 AS DATETIME), CAST('10:05' AS TIME), CAST('a' AS BINARY), CAST('1.5' AS DOUBLE);
--> [CAST('2024-02-29 10:00' AS DATE) date | CAST('nope' AS DATE) | CAST(20240229 AS DATETIME) datetime | CAST('10:05' AS TIME) time | CAST('a' AS BINARY) bytes | CAST('1.5' AS DOUBLE) double]
--> 2024-02-29 | NULL | 2024-02-29 00:00:00 | 10:05:00 | a | 1.5
SELECT CONVERT('5', SIGNED), CONVERT('é' USING utf8mb4), CONVERT(x'41' USING utf8);
--> [CONVERT('5', SIGNED) int | CONVERT('é' USING utf8mb4) text | CONVERT(x'41' USING utf8) text]
--> 5 | é | A
SELECT ABS(-2), ABS(-2.5), CEIL(1.2), FLOOR(-1.2), FLOOR(1.5e0), SIGN(-3), MOD(10, 4);
--> [ABS(-2) int | ABS(-2.5) decimal | CEIL(1.2) int | FLOOR(-1.2) int | FLOOR(1.5e0) double | SIGN(-3) int | MOD(10, 4) int]
--> 2 | 2.5 | 2 | -2 | 1 | -1 | 2
SELECT ROUND(2.5), ROUND(2.567, 2), ROUND(1234, -2), ROUND(2.5e0), TRUNCATE(1.999, 1), ROUND(10 / 3, 6);
--> [ROUND(2.5) decimal | ROUND(2.567, 2) decimal | ROUND(1234, -2) int | ROUND(2.5e0) double | TRUNCATE(1.999, 1) decimal | ROUND(10 / 3, 6) decimal]
--> 3 | 2.57 | 1200 | 2 | 1.9 | 3.333333
SELECT POW(2, 10), SQRT(16), SQRT(-1), EXP(0), LN(1), LOG(2, 8), LOG2(8), LOG10(100), LN(0), SIN(0), ATAN(1, 1), DEGREES(1);
--> [POW(2, 10) double | SQRT(16) double | SQRT(-1) | EXP(0) double | LN(1) double | LOG(2, 8) double | LOG2(8) double | LOG10(100) double | LN(0) | SIN(0) double | ATAN(1, 1) double | DEGREES(1) double]
--> 1024 | 4 | NULL | 1 | 0 | 3 | 3 | 2 | NULL | 0 | 0.7853981633974483 | 57.29577951308232
SELECT PI();
--> [PI() double]
--> 3.141593
SELECT RAND() BETWEEN 0 AND 1, LENGTH(UUID()), SLEEP(0);
--> [RAND() BETWEEN 0 AND 1 int | LENGTH(UUID()) int | SLEEP(0) int]
--> 1 | 36 | 0
SELECT RAND(1) = RAND(1);
--> [RAND(1) = RAND(1) int]
--> 1
SELECT CONV('ff', 16, 10), BIN(5), OCT(8), HEX(255), HEX('ab'), UNHEX('6162'), CRC32('a'), FORMAT(1234567.891, 2);
--> [CONV('ff', 16, 10) text | BIN(5) text | OCT(8) text | HEX(255) text | HEX('ab') text | UNHEX('6162') bytes | CRC32('a') int | FORMAT(1234567.891, 2) text]
--> 255 | 101 | 10 | FF | 6162 | ab | 3904355907 | 1,234,567.89
SELECT CONCAT('a', 1, 2.50), CONCAT('a', NULL), CONCAT_WS('-', 'a', NULL, 2), CONCAT(x'ff', 'a'), CONCAT(1e20), CONCAT(0.00001e0);
--> [CONCAT('a', 1, 2.50) text | CONCAT('a', NULL) | CONCAT_WS('-', 'a', NULL, 2) text | CONCAT(x'ff', 'a') bytes | CONCAT(1e20) text | CONCAT(0.00001e0) text]
--> a12.50 | NULL | a-2 | "\xffa" | 1e20 | 0.00001
SELECT LENGTH('é'), CHAR_LENGTH('é'), BIT_LENGTH('a'), UPPER('é'), LCASE('AB'), REVERSE('abc'), REPEAT('ab', 2), SPACE(2);
--> [LENGTH('é') int | CHAR_LENGTH('é') int | BIT_LENGTH('a') int | UPPER('é') text | LCASE('AB') text | REVERSE('abc') text | REPEAT('ab', 2) text | SPACE(2) text]
--> 2 | 1 | 8 | É | ab | cba | abab | "  "
SELECT SUBSTRING('hello', 2), SUBSTRING('hello', -3, 2), SUBSTR('hello' FROM 2 FOR 2), MID('hello', 0), LEFT('abc', 2), RIGHT('abc', -1);
--> [SUBSTRING('hello', 2) text | SUBSTRING('hello', -3, 2) text | SUBSTR('hello' FROM 2 FOR 2) text | MID('hello', 0) text | LEFT('abc', 2) text | RIGHT('abc', -1) text]
--> ello | ll | el | "" | ab | ""
SELECT SUBSTRING_INDEX('a.b.c', '.', 2), SUBSTRING_INDEX('a.b.c', '.', -1), INSERT('abcd', 2, 2, 'X'), REPLACE('aAa', 'a', 'b');
--> [SUBSTRING_INDEX('a.b.c', '.', 2) text | SUBSTRING_INDEX('a.b.c', '.', -1) text | INSERT('abcd', 2, 2, 'X') text | REPLACE('aAa', 'a', 'b') text]
--> a.b | c | aXd | bAb
SELECT TRIM('  a '), TRIM(LEADING 'xy' FROM 'xyxa'), TRIM(TRAILING FROM ' a '), TRIM('x' FROM 'xax'), LTRIM(' a'), RTRIM('a ');
--> [TRIM('  a ') text | TRIM(LEADING 'xy' FROM 'xyxa') text | TRIM(TRAILING FROM ' a ') text | TRIM('x' FROM 'xax') text | LTRIM(' a') text | RTRIM('a ') text]
--> a | xa | " a" | a | a | a
SELECT LPAD('5', 3, '0'), RPAD('abc', 2, 'x'), LPAD('a', -1, 'x'), LPAD(7, 3);
--> [LPAD('5', 3, '0') text | RPAD('abc', 2, 'x') text | LPAD('a', -1, 'x') | LPAD(7, 3) text]
--> 005 | ab | NULL | "  7"
SELECT LOCATE('B', 'abcb'), LOCATE('b', 'abcb', 3), INSTR('abc', 'c'), POSITION('c' IN 'abc'), STRCMP('a', 'B');
--> [LOCATE('B', 'abcb') int | LOCATE('b', 'abcb', 3) int | INSTR('abc', 'c') int | POSITION('c' IN 'abc') int | STRCMP('a', 'B') int]
--> 2 | 4 | 3 | 3 | -1
SELECT FIELD('b', 'a', 'B'), ELT(2, 'a', 'b'), FIND_IN_SET('b', 'a,b'), MAKE_SET(5, 'a', 'b', 'c');
--> [FIELD('b', 'a', 'B') int | ELT(2, 'a', 'b') text | FIND_IN_SET('b', 'a,b') int | MAKE_SET(5, 'a', 'b', 'c') text]
--> 2 | b | 2 | a,c
SELECT ASCII('a'), ORD('é'), CHAR(65, 66), CHAR(65 USING utf8mb4), QUOTE('a''b'), TO_BASE64('abc'), FROM_BASE64('YWJj');
--> [ASCII('a') int | ORD('é') int | CHAR(65, 66) bytes | CHAR(65 USING utf8mb4) text | QUOTE('a''b') text | TO_BASE64('abc') text | FROM_BASE64('YWJj') bytes]
--> 97 | 50089 | AB | A | 'a\'b' | YWJj | abc
SELECT MD5('a'), SHA1('a'), SHA2('a', 256), INET_ATON('10.0.0.1'), INET_NTOA(167772161);
--> [MD5('a') text | SHA1('a') text | SHA2('a', 256) text | INET_ATON('10.0.0.1') int | INET_NTOA(167772161) text]
--> 0cc175b9c0f1b6a831c399e269772661 | 86f7e437faa5a7fce15d1ddcb9eaeaea377667b8 | ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb | 167772161 | 10.0.0.1
SELECT SOUNDEX('Robert');
--> [SOUNDEX('Robert') text]
--> R163
SELECT HEX(AES_ENCRYPT('a', 'key'));
--> [HEX(AES_ENCRYPT('a', 'key')) text]
--> 5529FA69BE3A14B5BD8952004C4FCE5A
SELECT ST_AsText(POINT(1, 2));
--> [ST_AsText(POINT(1, 2)) text]
--> POINT(1 2)
-- differs: not supported
--< ERROR 1305 42000: function point(integer, integer) does not exist. No function matches the given name and argument types. You might need t
SELECT 'ß' = 'ss' COLLATE utf8mb4_unicode_ci;
--> ['ß' = 'ss' COLLATE utf8mb4_unicode_ci int]
--> 1
SELECT YEAR('2024-02-29'), MONTH('2024-02-29'), DAY(20240229), QUARTER('2024-05-01'), HOUR('10:20:30'), MINUTE('2024-01-01 10:20:30'), SECOND(102030), MICROSECOND('1:1:1.5');
--> [YEAR('2024-02-29') int | MONTH('2024-02-29') int | DAY(20240229) int | QUARTER('2024-05-01') int | HOUR('10:20:30') int | MINUTE('2024-01-01 10:20:30') int | SECOND(102030) int | MICROSECOND('1:1:1.5') int]
--> 2024 | 2 | 29 | 2 | 10 | 20 | 30 | 500000
SELECT DAYOFWEEK('2024-02-29'), WEEKDAY('2024-02-29'), DAYOFYEAR('2024-12-31'), DAYNAME('2024-02-29'), MONTHNAME('2024-02-29'), LAST_DAY('2023-02-01');
--> [DAYOFWEEK('2024-02-29') int | WEEKDAY('2024-02-29') int | DAYOFYEAR('2024-12-31') int | DAYNAME('2024-02-29') text | MONTHNAME('2024-02-29') text | LAST_DAY('2023-02-01') date]
--> 5 | 3 | 366 | Thursday | February | 2023-02-28
SELECT WEEK('2021-01-01'), WEEK('2021-01-01', 1), WEEK('2021-01-01', 2), WEEK('2024-12-31', 3), WEEK('2024-12-31', 4), WEEK('2020-01-06', 5), WEEK('2024-12-31', 6), WEEK('2020-01-01', 7), YEARWEEK('2021-01-01'), WEEKOFYEAR('2021-01-01');
--> [WEEK('2021-01-01') int | WEEK('2021-01-01', 1) int | WEEK('2021-01-01', 2) int | WEEK('2024-12-31', 3) int | WEEK('2024-12-31', 4) int | WEEK('2020-01-06', 5) int | WEEK('2024-12-31', 6) int | WEEK('2020-01-01', 7) int | YEARWEEK('2021-01-01') int | WEEKOFYEAR('2021-01-01') int]
--> 0 | 0 | 52 | 1 | 53 | 1 | 1 | 52 | 202052 | 53
SELECT DATE_ADD('2024-01-31', INTERVAL 1 MONTH), DATE_SUB('2024-01-01', INTERVAL 1 SECOND), '2024-01-01' + INTERVAL '1:30' HOUR_MINUTE, ADDDATE('2024-01-01', 31);
--> [DATE_ADD('2024-01-31', INTERVAL 1 MONTH) text | DATE_SUB('2024-01-01', INTERVAL 1 SECOND) text | '2024-01-01' + INTERVAL '1:30' HOUR_MINUTE text | ADDDATE('2024-01-01', 31) text]
--> 2024-02-29 | 2023-12-31 23:59:59 | 2024-01-01 01:30:00 | 2024-02-01
SELECT DATE '2024-01-01' - INTERVAL 1 WEEK, INTERVAL 2 HOUR + DATE '2024-01-01', TIMESTAMP '2024-01-01 00:00:00' + INTERVAL 5 MICROSECOND, TIME '10:00:00' + INTERVAL 30 MINUTE;
--> [DATE '2024-01-01' - INTERVAL 1 WEEK date | INTERVAL 2 HOUR + DATE '2024-01-01' datetime | TIMESTAMP '2024-01-01 00:00:00' + INTERVAL 5 MICROSECOND datetime | TIME '10:00:00' + INTERVAL 30 MINUTE time]
--> 2023-12-25 | 2024-01-01 02:00:00 | 2024-01-01 00:00:00.000005 | 10:30:00
SELECT DATEDIFF('2024-03-01', '2024-02-01 23:00'), TIMESTAMPDIFF(MONTH, '2024-01-31', '2024-02-29'), TIMESTAMPDIFF(HOUR, '2024-01-02', '2024-01-01'), TIMESTAMPADD(DAY, 1, '2024-01-01'), TIMEDIFF('10:00', '12:30');
--> [DATEDIFF('2024-03-01', '2024-02-01 23:00') int | TIMESTAMPDIFF(MONTH, '2024-01-31', '2024-02-29') int | TIMESTAMPDIFF(HOUR, '2024-01-02', '2024-01-01') int | TIMESTAMPADD(DAY, 1, '2024-01-01') text | TIMEDIFF('10:00', '12:30') time]
--> 29 | 0 | -24 | 2024-01-02 | -02:30:00
SELECT DATE_FORMAT('2024-02-03 16:05:06.7', '%Y %y %m %c %d %e %D %H %h %l %i %S %f %p %W %a %M %b %j %U %v %x %T %r %%'), TIME_FORMAT('100:01:02', '%H:%i');
--> [DATE_FORMAT('2024-02-03 16:05:06.7', '%Y %y %m %c %d %e %D %H %h %l %i %S %f %p %W %a %M %b %j %U %v %x %T %r %%') text | TIME_FORMAT('100:01:02', '%H:%i') text]
--> 2024 24 02 2 03 3 3rd 16 04 4 05 06 700000 PM Saturday Sat February Feb 034 04 05 2024 16:05:06 04:05:06 PM % | 100:01
SELECT STR_TO_DATE('03.02.2024', '%d.%m.%Y'), STR_TO_DATE('May 1, 2013 1:05 PM', '%M %d, %Y %h:%i %p'), STR_TO_DATE('x', '%Y-%m-%d');
--> [STR_TO_DATE('03.02.2024', '%d.%m.%Y') date | STR_TO_DATE('May 1, 2013 1:05 PM', '%M %d, %Y %h:%i %p') datetime | STR_TO_DATE('x', '%Y-%m-%d')]
--> 2024-02-03 | 2013-05-01 13:05:00 | NULL
SELECT UNIX_TIMESTAMP('2024-01-01 00:00:00'), FROM_UNIXTIME(86400), FROM_UNIXTIME(0, '%Y'), TO_DAYS('2024-01-01'), FROM_DAYS(739251), TO_SECONDS('2024-01-01');
--> [UNIX_TIMESTAMP('2024-01-01 00:00:00') int | FROM_UNIXTIME(86400) datetime | FROM_UNIXTIME(0, '%Y') text | TO_DAYS('2024-01-01') int | FROM_DAYS(739251) date | TO_SECONDS('2024-01-01') int]
--> 1704067200 | 1970-01-02 00:00:00 | 1970 | 739251 | 2024-01-01 | 63871286400
SELECT TIME_TO_SEC('01:00:01'), SEC_TO_TIME(90061), MAKEDATE(2024, 60), MAKETIME(1, 2, 3), ADDTIME('10:00:00', '1:30'), SUBTIME('2024-01-01 00:00:00', '0:0:1');
--> [TIME_TO_SEC('01:00:01') int | SEC_TO_TIME(90061) time | MAKEDATE(2024, 60) date | MAKETIME(1, 2, 3) time | ADDTIME('10:00:00', '1:30') text | SUBTIME('2024-01-01 00:00:00', '0:0:1') text]
--> 3601 | 25:01:01 | 2024-02-29 | 01:02:03 | 11:30:00 | 2023-12-31 23:59:59
SELECT EXTRACT(YEAR FROM '2024-02-03'), EXTRACT(YEAR_MONTH FROM '2024-02-03'), EXTRACT(HOUR_SECOND FROM '2024-02-03 04:05:06'), PERIOD_ADD(202412, 2), PERIOD_DIFF(202502, 202412);
--> [EXTRACT(YEAR FROM '2024-02-03') int | EXTRACT(YEAR_MONTH FROM '2024-02-03') int | EXTRACT(HOUR_SECOND FROM '2024-02-03 04:05:06') int | PERIOD_ADD(202412, 2) int | PERIOD_DIFF(202502, 202412) int]
--> 2024 | 202402 | 40506 | 202502 | 2
SELECT DATE('2024-02-03 04:05'), TIME('2024-02-03 04:05'), TIMESTAMP('2024-02-03'), CONVERT_TZ('2024-01-01 12:00', '+00:00', '-05:30'), DATE '2024-01-02' + 0, DATE('2024-02-30');
--> [DATE('2024-02-03 04:05') date | TIME('2024-02-03 04:05') time | TIMESTAMP('2024-02-03') datetime | CONVERT_TZ('2024-01-01 12:00', '+00:00', '-05:30') datetime | DATE '2024-01-02' + 0 int | DATE('2024-02-30')]
--> 2024-02-03 | 04:05:00 | 2024-02-03 00:00:00 | 2024-01-01 06:30:00 | 20240102 | NULL
SELECT NOW() = CURRENT_TIMESTAMP, CURDATE() = DATE(NOW()), UTC_TIMESTAMP() = NOW(), LENGTH(NOW(3)), LENGTH(CURTIME()), UNIX_TIMESTAMP() > 0, NOW() > '2020-01-01';
--> [NOW() = CURRENT_TIMESTAMP int | CURDATE() = DATE(NOW()) int | UTC_TIMESTAMP() = NOW() int | LENGTH(NOW(3)) int | LENGTH(CURTIME()) int | UNIX_TIMESTAMP() > 0 int | NOW() > '2020-01-01' int]
--> 1 | 1 | 1 | 23 | 8 | 1 | 1
SELECT JSON_EXTRACT('{"a": [1, {"b": "x"}]}', '$.a[1].b'), JSON_UNQUOTE(JSON_EXTRACT('{"a": "x"}', '$."a"')), JSON_VALUE('{"a": 1}', '$.a'), JSON_EXTRACT('[1, 2]', '$[*]'), JSON_EXTRACT('{}', '$.a');
--> [JSON_EXTRACT('{"a": [1, {"b": "x"}]}', '$.a[1].b') text | JSON_UNQUOTE(JSON_EXTRACT('{"a": "x"}', '$."a"')) text | JSON_VALUE('{"a": 1}', '$.a') text | JSON_EXTRACT('[1, 2]', '$[*]') text | JSON_EXTRACT('{}', '$.a')]
--> "\"x\"" | x | 1 | [1, 2] | NULL
SELECT JSON_OBJECT('b', 1, 'a', JSON_ARRAY('x', NULL, TRUE, 1.5)), JSON_QUOTE('a"'), JSON_VALID('{'), JSON_TYPE('1.5'), JSON_LENGTH('[1, 2]'), JSON_KEYS('{"b": 1, "a": 2}'), JSON_DEPTH('[[1]]');
--> [JSON_OBJECT('b', 1, 'a', JSON_ARRAY('x', NULL, TRUE, 1.5)) text | JSON_QUOTE('a"') text | JSON_VALID('{') int | JSON_TYPE('1.5') text | JSON_LENGTH('[1, 2]') int | JSON_KEYS('{"b": 1, "a": 2}') text | JSON_DEPTH('[[1]]') int]
--> {"b": 1, "a": ["x", null, true, 1.5]} | "\"a\\\"\"" | 0 | DOUBLE | 2 | ["b", "a"] | 3
SELECT JSON_SET('{"a": 1}', '$.a', 2, '$.b', 'x'), JSON_INSERT('{"a": 1}', '$.a', 2), JSON_REPLACE('{"a": 1}', '$.b', 2), JSON_REMOVE('[1, 2]', '$[0]'), JSON_ARRAY_APPEND('[1]', '$', 2);
--> [JSON_SET('{"a": 1}', '$.a', 2, '$.b', 'x') text | JSON_INSERT('{"a": 1}', '$.a', 2) text | JSON_REPLACE('{"a": 1}', '$.b', 2) text | JSON_REMOVE('[1, 2]', '$[0]') text | JSON_ARRAY_APPEND('[1]', '$', 2) text]
--> {"a": 2, "b": "x"} | {"a": 1} | {"a": 1} | [2] | [1, 2]
SELECT JSON_CONTAINS('[1, 2]', '2'), JSON_CONTAINS('{"a": 1}', '1', '$.a'), JSON_CONTAINS_PATH('{"a": 1}', 'all', '$.a', '$.b'), JSON_MERGE_PATCH('{"a": 1}', '{"a": null, "b": 2}'), JSON_MERGE_PRESERVE('[1]', '2');
--> [JSON_CONTAINS('[1, 2]', '2') int | JSON_CONTAINS('{"a": 1}', '1', '$.a') int | JSON_CONTAINS_PATH('{"a": 1}', 'all', '$.a', '$.b') int | JSON_MERGE_PATCH('{"a": 1}', '{"a": null, "b": 2}') text | JSON_MERGE_PRESERVE('[1]', '2') text]
--> 1 | 1 | 0 | {"b": 2} | [1, 2]
SELECT JSON_EXTRACT('{"a": "x"}', '$.a') = 'x', JSON_EXTRACT('{"a": 10}', '$.a') > 9;
--> [JSON_EXTRACT('{"a": "x"}', '$.a') = 'x' int | JSON_EXTRACT('{"a": 10}', '$.a') > 9 int]
--> 1 | 1
SELECT JSON_SEARCH('["a"]', 'one', 'a');
--> [JSON_SEARCH('["a"]', 'one', 'a') text]
--> "\"$[0]\""
SELECT no_such_function(1);
--> ERROR 1305 42000: FUNCTION compat.no_such_function does not exist
SELECT LENGTH(1, 2);
--> ERROR 1582 42000: Incorrect parameter count in the call to native function 'LENGTH'
SELECT 1::int;
--> ERROR 1064 42000: You have an error in your SQL syntax; check the manual that corresponds to your MariaDB server version for the right syn
SELECT 'a' ILIKE 'A';
--> ERROR 1064 42000: You have an error in your SQL syntax; check the manual that corresponds to your MariaDB server version for the right syn
SELECT 'open;
--> ERROR 1064 42000: You have an error in your SQL syntax; check the manual that corresponds to your MariaDB server version for the right syn
SELECT (1, 2) + 1;
--> ERROR 4078 HY000: Illegal parameter data types row and int for operation '+'
-- differs: error number
--< ERROR 1241 21000: Operand should contain 1 column(s)
SELEC 1;
--> ERROR 1064 42000: You have an error in your SQL syntax; check the manual that corresponds to your MariaDB server version for the right syn
