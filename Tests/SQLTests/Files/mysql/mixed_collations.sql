-- unpartitioned: the first row of a group would depend on the hash
CREATE TABLE word (id int PRIMARY KEY, plain varchar(9), exact varchar(9) COLLATE utf8mb4_bin, west varchar(9) CHARSET latin1, doc json, quoted varchar(9));
--> OK
INSERT INTO word VALUES (1, 'ab', 'ab', 'a', '"ab"', '"ab"'), (2, 'AB', 'AB', 'ä', '"AB"', '"AB"'), (3, 'Ab', 'ab', 'A', '"ab "', '"Ab"');
--> OK, 3 affected
-- JSON_UNQUOTE and JSON_QUOTE give utf8mb4_bin, which gives way like the collation of a literal.
SELECT json_unquote('"a"') = 'A' a, json_unquote('"a "') = 'a' b, json_quote('a') = '"A"' c, collation(json_unquote('1')) d;
--> [a int | b int | c int | d text]
--> 0 | 1 | 0 | utf8mb4_bin
SELECT id, json_unquote(quoted) = 'ab' a, json_unquote(doc) = 'ab' b, json_unquote(quoted) LIKE 'a%' c, json_unquote(doc) IN ('ab', 'x') d FROM word;
--> [id int | a int | b int | c int | d int]
--> 1 | 1 | 1 | 1 | 1
--> 2 | 0 | 0 | 0 | 0
--> 3 | 0 | 1 | 0 | 1
SELECT id, json_unquote(doc) = upper(plain) a, concat('x', json_unquote(quoted)) = 'xab' b, if(id > 5, 'x', json_unquote(quoted)) = 'ab' c FROM word;
--> [id int | a int | b int | c int]
--> 1 | 1 | 1 | 1
--> 2 | 1 | 0 | 0
--> 3 | 1 | 0 | 0
SELECT count(DISTINCT json_unquote(quoted)) a, count(DISTINCT json_unquote(doc)) b, min(json_unquote(quoted)) c FROM word;
--> [a int | b int | c text]
--> 3 | 2 | AB
SELECT id, json_unquote(doc) = CAST('AB' AS char) a, coalesce(json_unquote(doc), plain) = 'AB' b FROM word;
--> [id int | a int | b int]
--> 1 | 1 | 1
--> 2 | 1 | 1
--> 3 | 1 | 1
SELECT id FROM (SELECT id, plain, json_unquote(doc) AS inside FROM word) d WHERE inside = plain;
--> [id int]
--> 1
--> 2
--> 3
-- The collation of a cast or a variable counts like that of a column.
SELECT id, CAST(exact AS char) = 'ab' a, CAST(exact AS char) = upper(exact) b, west = CAST('a' AS char) c FROM word;
--> [id int | a int | b int | c int]
--> 1 | 1 | 0 | 1
--> 2 | 1 | 1 | 1
--> 3 | 1 | 0 | 1
SELECT CONVERT('ä' USING latin1) = 'a' a, CAST('a' AS char BINARY) = 'A' b, hex(concat(CONVERT('ä' USING latin1), 'ö')) c;
--> [a int | b int | c text]
--> 0 | 0 | E4F6
SET @plain = 'ab', @letter = 'a', @exact = (SELECT exact FROM word WHERE id = 1);
--> OK
SELECT @exact = 'AB' a, @exact = upper(@plain) b, concat(@exact, 'c') = 'ABC' c, collation(@exact) d;
--> [a int | b int | c int | d text]
--> 0 | 0 | 0 | utf8mb4_bin
SELECT id, plain = @exact a, json_unquote(doc) = @plain b, plain LIKE concat(@exact, '%') c, west = @letter d, west LIKE @letter e FROM word;
--> [id int | a int | b int | c int | d int | e int]
--> 1 | 1 | 1 | 1 | 1 | 1
--> 2 | 0 | 1 | 0 | 1 | 1
--> 3 | 0 | 1 | 0 | 1 | 1
SELECT @found := exact AS a, @found = 'AB' b FROM word WHERE id = 1;
--> [a text | b int]
--> ab | 0
SELECT @found = 'AB' a;
--> [a int]
--> 0
CREATE FUNCTION is_found() RETURNS int RETURN @found = 'AB';
--> OK
SELECT is_found() a;
--> [a int]
--> 0
SET @found = 'ab';
--> OK
SELECT is_found() a;
--> [a int]
--> 1
SET collation_connection = utf8mb4_bin;
--> OK
SELECT id, CAST(plain AS char) = 'ab' a, CONVERT(plain, char(2)) = 'ab' b, CONVERT(exact USING utf8mb4) = 'ab' c, plain = CAST('ab' AS char) d FROM word;
--> [id int | a int | b int | c int | d int]
--> 1 | 1 | 1 | 1 | 1
--> 2 | 0 | 0 | 1 | 0
--> 3 | 0 | 0 | 1 | 0
SELECT CONVERT('a' USING utf8mb4) = 'A' a, CAST('a' AS char CHARSET utf8mb4) = 'A' b, @plain = 'AB' c, _utf8mb4'a' = _utf8mb4'A' d, _utf8mb4'a' = 'A' e;
--> [a int | b int | c int | d int | e int]
--> 1 | 1 | 1 | 1 | 0
SELECT CAST(plain AS char) a, count(*) n FROM word GROUP BY a ORDER BY a;
--> [a text | n int]
--> AB | 1
--> Ab | 1
--> ab | 1
CREATE VIEW spelled AS SELECT id, CAST(plain AS char) AS plain FROM word;
--> OK
SET @exact = 'ab';
--> OK
SET collation_connection = utf8mb4_unicode_ci;
--> OK
SELECT id, plain = 'ab' a, @exact = 'AB' b FROM spelled;
--> [id int | a int | b int]
--> 1 | 1 | 0
--> 2 | 0 | 0
--> 3 | 0 | 0
SELECT CAST(concat(exact, 'ß') AS char) = 'ABss' a, collation(CAST(plain AS char)) b, _utf8mb4'ß' = _utf8mb4'ss' c FROM word WHERE id = 1;
--> [a int | b text | c int]
--> 1 | utf8mb4_unicode_ci | 0
SET collation_connection = latin1_swedish_ci;
--> OK
SELECT hex('ä') a, length(concat('ä', 'b')) b, hex(_utf8mb4'ä') c, collation(concat('a', 1)) d, hex(concat(@plain, 'ä')) e;
--> [a text | b int | c text | d text | e text]
--> E4 | 2 | C3A4 | latin1_swedish_ci | 6162C3A4
SELECT 'ä' a UNION SELECT 'a' UNION SELECT 'z' ORDER BY a;
--> [a text]
--> a
--> z
--> ä
SELECT hex(CAST(concat(plain, _utf8mb4'äя') AS char)) a, hex(concat(plain, 'ä')) b FROM word WHERE id = 1;
--> [a text | b text]
--> 6162E43F | 6162C3A4
SELECT id FROM word WHERE length('ä') = id;
--> [id int]
--> 1
SELECT 'я' a;
--> [a text]
--> ?
SET collation_connection = utf8mb4_general_ci;
--> OK
-- A group shows the spelling of its first row, also beside MIN and MAX.
SELECT plain, max(id) a FROM word GROUP BY plain;
--> [plain text | a int]
--> ab | 3
SELECT plain, min(-id) a, max(exact) b FROM word GROUP BY plain ORDER BY max(id);
--> [plain text | a int | b text]
--> ab | -3 | ab
SELECT plain, max(id) a FROM word WHERE plain = 'ab';
--> [plain text | a int]
--> ab | 3
SET NAMES binary;
--> OK
SELECT hex(upper('a')) = '61' a, char_length('ä') b, 'ä' LIKE '_' c, char_length(CAST('ä' AS char)) d;
--> [a int | b int | c int | d int]
--> 1 | 2 | 0 | 2
SET NAMES utf8mb4;
--> OK
-- The wider character set wins, also over _bin.
CREATE TABLE code (id int PRIMARY KEY, small varchar(5) COLLATE ascii_bin, basic varchar(5) COLLATE utf8mb3_bin, plain varchar(5));
--> OK
INSERT INTO code VALUES (1, 'a', 'a', 'A');
--> OK, 1 affected
SELECT small = plain a, basic = plain b, lower(basic) = plain c, basic = 'A' d, md5(basic) = upper(md5('a')) e FROM code;
--> [a int | b int | c int | d int | e int]
--> 1 | 1 | 1 | 0 | 1
-- The first row of a group is in its first partition.
CREATE TABLE ranged (id int PRIMARY KEY, plain varchar(5)) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (3), PARTITION high VALUES LESS THAN (9));
--> OK
INSERT INTO ranged VALUES (1, 'ab'), (2, 'AB'), (3, 'Ab'), (4, 'aB');
--> OK, 4 affected
SELECT plain, min(-id) a FROM ranged GROUP BY plain ORDER BY max(id);
--> [plain text | a int]
--> ab | -4
-- Casts and variables in ascii_bin or utf8mb3_bin give way only to a wider character set.
CREATE TABLE width (id bigint PRIMARY KEY, one varchar(5) CHARSET ascii, three varchar(5) CHARSET utf8mb3, four varchar(5));
--> OK
INSERT INTO width VALUES (9007199254740993, 'A', 'A', 'A');
--> OK, 1 affected
SELECT small, basic, concat(basic, '') INTO @small, @basic, @computed FROM code;
--> OK, 1 affected
SELECT one = @small a, three = @small b, four = @small c, three = @basic d, four = @basic e, four = @computed f, @basic = 'A' g FROM width;
--> [a int | b int | c int | d int | e int | f int | g int]
--> 0 | 1 | 1 | 0 | 1 | 1 | 0
SELECT four LIKE concat(@small, '%') a, four IN (@basic, 'x') b, four = CAST('a' AS char CHARSET ascii BINARY) c,
  four = CAST(lower(four) AS char(3) CHARSET utf8mb3 BINARY) d, three = CAST('a' AS char CHARSET utf8mb3 BINARY) e FROM width;
--> [a int | b int | c int | d int | e int]
--> 1 | 1 | 1 | 1 | 0
SET @copied = @small, @selected = (SELECT basic FROM code), @named = _utf8'a' COLLATE utf8_bin;
--> OK
SELECT @assigned := small AS a FROM code;
--> [a text]
--> a
CREATE FUNCTION count_small() RETURNS int RETURN (SELECT count(*) FROM width WHERE four = @small);
--> OK
SELECT four = @copied a, four = @selected b, four = @assigned c, count_small() d, four = @named e FROM width;
--> [a int | b int | c int | d int | e int]
--> 1 | 1 | 1 | 1 | 1
SET NAMES utf8mb3 COLLATE utf8mb3_bin;
--> OK
SET @basic = 'a', @number = '9007199254740992';
--> OK
SELECT three = @basic a, four = @basic b, three = CAST('a' AS char) c, four = CAST('a' AS char) d, id = @number e FROM width;
--> [a int | b int | c int | d int | e int]
--> 0 | 1 | 0 | 1 | 0
SET NAMES binary;
--> OK
SELECT upper(concat('a', id)) = 'a1' a, char_length(concat('ä', id)) b, 'ä' REGEXP '^..$' c, regexp_instr('äb', 'b') d,
  upper(md5(plain)) = md5('A') e, hex(lower(concat(plain, 'B'))) = '6162' f, upper(letter) = 'a' g FROM code, (SELECT 'a' letter) d;
--> [a int | b int | c int | d int | e int | f int | g int]
--> 1 | 3 | 1 | 3 | 1 | 1 | 1
-- An introducer names the bytes that the client has sent, also in a definition.
SET NAMES latin1;
--> OK
CREATE VIEW sent AS SELECT _utf8'ä' a, hex(_binary'ä') b, char_length(_latin1'ä') c;
--> OK
CREATE FUNCTION sent_length() RETURNS int RETURN char_length(concat(_utf8mb4'ä', N'ö'));
--> OK
SELECT char_length(N'ä') a;
--> [a int]
--> 1
SET NAMES utf8mb4;
--> OK
SELECT a, b, c, sent_length() d FROM sent;
--> [a text | b text | c int | d int]
--> ä | C3A4 | 2 | 2
-- A part of a json column keeps its letter case beside another column.
SELECT id, json_extract(doc, '$') = upper(plain) a, doc = upper(quoted) b FROM word;
--> [id int | a int | b int]
--> 1 | 0 | 0
--> 2 | 1 | 1
--> 3 | 0 | 0
