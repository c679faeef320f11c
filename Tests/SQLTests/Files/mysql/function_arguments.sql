-- How functions read their arguments, as constants and from columns.
CREATE TABLE sample (id int PRIMARY KEY, n decimal(6,2), f double, s varchar(30), m datetime(3), t time(1), j text,
  day date AS (makedate(id, 2)) STORED);
--> OK
INSERT INTO sample (id, n, f, s, m, t, j) VALUES
  (1, -1.5, 2.5, '1e3', '2024-02-29 10:20:30.678', '-30:20:10.5', '{"a": [1e2, "\\u00e4\\/"], "b": {"c": "Abc"}}'),
  (99, 3661.25, 1e300, '2024-02-00', '1999-12-31 23:59:59.5', '838:00:00', '[1, [2, 3], "abd"]');
--> OK, 2 affected

-- Integers
SELECT id, cast(s AS signed) a, cast(n AS unsigned) b, left('abcdef', f) c, left('abcdef', s) d, bin(n) e, cast(f AS float) g FROM sample;
--> [id int | a int | b int | c text | d text | e text | g double]
--> 1 | 1 | 0 | ab | a | 1111111111111111111111111111111111111111111111111111111111111111 | 2.5
--> 99 | 2024 | 3661 | abcdef | abcdef | 111001001101 | 3.40282e38
SELECT cast('18446744073709551615' AS signed) a, cast(1000 AS double(5,2)) b, conv('', 2, 2) c, conv(' +1f', 16, 10) d, 2 << 64 e;
--> [a int | b double | c | d text | e int]
--> -1 | 999.99 | NULL | 31 | 0
SELECT format(2.5e0, 0) a, format(2.5, 0) b, format(1234.5, 2, 'de_DE') c, interval(-3, NULL, 1) d;
--> [a text | b text | c text | d int]
--> 2 | 3 | 1.234,50 | 1
SELECT cot(0);
--> ERROR 1690 22003: DOUBLE value is out of range in 'cot(0)'

-- Dates and times
SELECT id, day, year(s) a, quarter(s) b, date_format(s, '%Y %d') c, cast(f AS time) d, sec_to_time(n) e FROM sample;
--> [id int | day date | a int | b int | c text | d time | e time]
--> 1 | 2001-01-02 | NULL | NULL | NULL | 00:00:02 | -00:00:01.50
--> 99 | 1999-01-02 | 2024 | 1 | 2024 00 | 838:59:59 | 01:01:01.25
SELECT id, addtime(m, '1000:00:00') a, addtime(t, n) b, timediff(m, 20240229000000) c, t + INTERVAL 1 HOUR d FROM sample;
--> [id int | a datetime | b time | c time | d time]
--> 1 | 2024-04-11 02:20:30.678 | -30:20:12.00 | 10:20:30.678 | -29:20:10.5
--> 99 | 2000-02-11 15:59:59.500 | NULL | -838:59:59.999 | NULL
SELECT id, round(m) a, floor(t) b, truncate(m, 1) c, extract(day_minute FROM t) d, greatest(m, 'x') e, coalesce(m, day) f FROM sample;
--> [id int | a datetime | b time | c datetime | d int | e datetime | f datetime]
--> 1 | 2024-02-29 10:20:31 | -30:20:11 | 2024-02-29 10:20:30.6 | -10620 | 2024-02-29 10:20:30.678000 | 2024-02-29 10:20:30.678
--> 99 | 2000-01-01 00:00:00 | 838:00:00 | 1999-12-31 23:59:59.5 | 342200 | 1999-12-31 23:59:59.500000 | 1999-12-31 23:59:59.500
SELECT makedate(9999, 366) a, cast(0 AS date) b, date(0) = '0000-00-00' c, from_days(2) d, period_diff(0, 2) e, week('2024-02-29', NULL) f;
--> [a | b | c int | d date | e int | f int]
--> NULL | NULL | 1 | 0000-00-00 | -24001 | 8
SELECT '2024-01-01' + INTERVAL 0.5 SECOND a, '2024-01-01' + INTERVAL '1.5' DAY b, cast(20240101 + INTERVAL 2 DAY AS decimal) c,
  maketime(900, 0, 0) d, timestamp('2024-01-01 01:02:03.40') e, time_format('10:00', '%Y') f, add_months(DATE '2024-01-31', 1) g;
--> [a text | b text | c decimal | d time | e datetime | f | g date]
--> 2024-01-01 00:00:00.5 | 2024-01-02 | 20240103 | 838:59:59 | 2024-01-01 01:02:03.40 | NULL | 2024-02-29
SELECT str_to_date('2024 60', '%Y %j') a, str_to_date('202409 Monday', '%x%v %W') b, str_to_date('1 10', '%d %H') c,
  str_to_date('13 PM', '%h %p') d, str_to_date('x', 'x') e, str_to_date('29.02.2024', get_format(date, 'EUR')) f;
--> [a date | b date | c time | d | e | f date]
--> 2024-02-29 | 2024-02-26 | 34:00:00 | NULL | NULL | 2024-02-29
SELECT time('230322.33') a, extract(hour FROM '101112') b, extract(day FROM '101112') c, date_format(TIME '-30:00', '%Y %T') d,
  str_to_date('', '%Y-%m-%d') < '2024-01-01' e, least('x', DATE '2024-01-01') f, CASE WHEN 1 THEN TIME '1:00:00.5' END g;
--> [a time | b int | c int | d text | e | f | g time]
--> 23:03:22.33 | 10 | 12 | -0000 30:00:00 | NULL | NULL | 01:00:00.5
SELECT DATE '2024-13-01';
--> ERROR 1525 HY000: Incorrect DATE value: '2024-13-01'
UPDATE sample SET m = str_to_date(s, '%d.%m.%Y') WHERE id = 1;
--> ERROR 1411 HY000: Incorrect datetime value: '1e3' for function str_to_date
INSERT INTO sample (id, m) SELECT 2, date(s) FROM sample WHERE id = 1;
--> ERROR 1292 22007: Incorrect datetime value: '1e3' for column `compat`.`sample`.`s` at row 1
UPDATE sample SET m = cast(s AS date) WHERE id = 1;
--> ERROR 1292 22007: Incorrect datetime value: '1e3' for column `compat`.`sample`.`s` at row 1

-- Texts beside numbers
SELECT id, j IN ('x', 1) a, s NOT IN ('1000', 5) b, s BETWEEN 1 AND 'z' c, greatest(n, '2') d FROM sample;
--> [id int | a int | b int | c int | d double]
--> 1 | 0 | 1 | 0 | 2
--> 99 | 0 | 1 | 0 | 3661.25

-- Texts
SELECT make_set(NULL, 'a') a, export_set(5, 'y', 'n', '', 4) b, find_in_set('', '') c, locate('', 'a', 2) d, chr(50084) e,
  'a_' LIKE 'a\_' ESCAPE '' f, nvl2(NULL, 1, 2) g;
--> [a | b text | c int | d int | e text | f int | g int]
--> NULL | ynyn | 0 | 0 | ä | 1 | 2
SELECT soundex('Tymczak Ashcraft') a, 'Meyer' SOUNDS LIKE 'Maier' b, natural_sort_key('a01b12') c, crc32c('a') d, crc32(crc32('a'), 'b') e;
--> [a text | b int | c text | d int | e int]
--> T52613 | 1 | a01b112 | 3251651376 | 2659403885
SELECT password('abc') d, length(random_bytes(5)) e, random_bytes(2000) f;
--> [d text | e int | f]
--> *0D3CED9BEC10A777AEC23CCC353A8C08A633045E | 5 | NULL
SELECT inet_aton('127.1') a, inet6_ntoa(inet6_aton('2001:DB8:0:0:0:0:0:1')) b, is_ipv4('1.2.3') c, is_ipv6('::1') d,
  is_ipv4_mapped(inet6_aton('::ffff:1.2.3.4')) e;
--> [a int | b text | c int | d int | e int]
--> 2130706433 | 2001:db8::1 | 0 | 1 | 1
SELECT convert(BINARY convert('Ã¤' USING latin1) USING utf8mb4) a, convert('äb' USING ascii) b, cast(0xff41 AS char) c;
--> [a text | b text | c text]
--> ä | ?b | ?A
SELECT charset(s) a, collation(concat(s, 'x')) b, charset(n) c FROM sample WHERE id = 1;
--> [a text | b text | c text]
--> utf8mb4 | utf8mb4_general_ci | binary

-- Regular expressions are PCRE's.
SELECT 'a\nb' REGEXP 'a.b' a, 'a\nb' REGEXP '(?s)a.b' b, 'a\n' REGEXP 'a$' c, 'A' REGEXP '(?-i)a' d, 'ä1' REGEXP '^\\p{L}\\x31\\z' e;
--> [a int | b int | c int | d int | e int]
--> 0 | 1 | 1 | 0 | 1
SELECT regexp_substr('abc', 'a|ab') a, regexp_substr('a1b22', '.*?\\d+b\\d+') b, regexp_instr('ab b', '\\bb') c,
  regexp_replace('abc', '(b)', '[\\0\\1]') d, regexp_replace('abc', 'x*', '-') e;
--> [a text | b text | c int | d text | e text]
--> a | a1b22 | 4 | a[bb]c | abc

-- JSON keeps the spelling of numbers and strings.
SELECT id, json_extract(j, '$.a') a, json_value(j, '$.a[1]') b, json_extract(j, '$[1][0 to 1]') c, json_extract(j, '$', 'x') d FROM sample;
--> [id int | a text | b text | c text | d]
--> 1 | [1e2, "\u00e4\/"] | ä/ | NULL | NULL
--> 99 | NULL | NULL | [2, 3] | NULL
SELECT id, json_search(j, 'all', 'ab%') a, json_compact(j) b, json_normalize(j) c, json_detailed(j, 1) d FROM sample;
--> [id int | a text | b text | c text | d text]
--> 1 | "\"$.b.c\"" | {"a":[1e2,"\u00e4\/"],"b":{"c":"Abc"}} | {"a":[1.0E2,"\u00e4\/"],"b":{"c":"Abc"}} | "{\n \"a\": \n [\n  1e2,\n  \"\\u00e4\\/\"\n ],\n \"b\": \n {\n  \"c\": \"Abc\"\n }\n}"
--> 99 | "\"$[2]\"" | [1,[2,3],"abd"] | [1.0E0,[2.0E0,3.0E0],"abd"] | "[\n 1,\n [\n  2,\n  3\n ],\n \"abd\"\n]"
SELECT id, json_set(j, '$.b.c[1]', 1) a, json_array_append(j, '$.a', 1) b, json_array_insert(j, '$[1]', 0) c, json_remove(j, '$[*]') d FROM sample;
--> [id int | a text | b text | c text | d]
--> 1 | {"a": [1e2, "\u00e4\/"], "b": {"c": ["Abc", 1]}} | {"a": [1e2, "\u00e4\/", 1], "b": {"c": "Abc"}} | {"a": [1e2, "\u00e4\/"], "b": {"c": "Abc"}} | NULL
--> 99 | [1, [2, 3], "abd"] | NULL | [1, 0, [2, 3], "abd"] | NULL
SELECT json_merge_patch('1', '{"a": null, "b": {"c": null}}') a, json_overlaps('{"a": 1, "b": 2}', '{"a": 1.0}') b,
  json_equals('{"a": 1, "b": 2}', '{"b": 2.0, "a": 1}') c, json_contains_path('{}', 'some', '$') d, json_quote(1) e;
--> [a text | b int | c int | d | e]
--> {"b": {}} | 1 | 1 | NULL | NULL

-- Windows
SELECT id, cume_dist() OVER (ORDER BY id) a, lag(id, NULL) OVER (ORDER BY id) b FROM sample;
--> [id int | a double | b int]
--> 1 | 0.5000000000 | 1
--> 99 | 1.0000000000 | 99

-- Variables
SET group_concat_max_len = 5, collation_connection = utf8mb4_bin, timestamp = 1709202030.5;
--> OK
SELECT group_concat(s ORDER BY id) a, 'a' = 'A' b, 'a' LIKE 'A' c, sum(s = '1E3') d, unix_timestamp(now(1)) = 1709202030.5 e FROM sample;
--> [a text | b int | c int | d decimal | e int]
--> 1e3,2 | 0 | 0 | 1 | 1
INSERT INTO sample (id, s) SELECT 3, group_concat(s) FROM sample;
--> ERROR 1260 HY000: Row 2 was cut by GROUP_CONCAT()
SET group_concat_max_len = DEFAULT, collation_connection = DEFAULT, timestamp = DEFAULT;
--> OK
SELECT group_concat(s ORDER BY id) a, 'a' = 'A' b, 'a' LIKE 'A' c, sum(s = '1E3') d, unix_timestamp(now(1)) = 1709202030.5 e FROM sample;
--> [a text | b int | c int | d decimal | e int]
--> 1e3,2024-02-00 | 1 | 1 | 1 | 0
CREATE VIEW third AS SELECT id / 3 a, week(day) b FROM sample;
--> OK
SELECT * FROM third;
--> [a decimal | b int]
--> 0.3333 | 0
--> 33.0000 | 0
SET div_precision_increment = 10, default_week_format = 3;
--> OK
SELECT * FROM third;
--> [a decimal | b int]
--> 0.3333333333 | 1
--> 33.0000000000 | 53
SET sql_mode = 'REAL_AS_FLOAT';
--> OK
CREATE TABLE measure (id int PRIMARY KEY, r real);
--> OK
INSERT INTO measure VALUES (1, 1.23456789);
--> OK, 1 affected
SELECT r, cast(0 AS date) a FROM measure;
--> [r double | a date]
--> 1.23457 | 0000-00-00
