CREATE TABLE word (id int PRIMARY KEY, one varchar(9) COLLATE ascii_bin, west varchar(9) CHARSET latin1,
  three varchar(9) COLLATE utf8mb3_bin, loose varchar(9) CHARSET utf8mb3, four varchar(9), raw varbinary(9), KEY (raw));
--> OK
INSERT INTO word VALUES (1, 'a', 'A', 'a', 'A', 'A', 'äb');
--> OK, 1 affected
-- Among columns, casts and variables, the wider character set wins.
SELECT four = CAST('a' AS char CHARSET latin1 BINARY) a, west = CAST('a' AS char CHARSET latin1 BINARY) b, one = west c,
  one = CAST('A' AS char) d, three = CAST('A' AS char) e, three = CONVERT('A' USING utf8mb3) f, one = CONVERT(four USING latin1) g FROM word;
--> [a int | b int | c int | d int | e int | f int | g int]
--> 1 | 0 | 1 | 1 | 1 | 0 | 1
SELECT CAST('a' AS char CHARSET utf8mb3 BINARY) = CONVERT('A' USING utf8mb3) a, CAST('a' AS char CHARSET utf8mb3 BINARY) = CAST('A' AS char) b;
--> [a int | b int]
--> 0 | 1
SET @four = 'A';
--> OK
SET @named = N'A', @selected = (SELECT max(loose) FROM word);
--> OK
SELECT one = @four a, three = @four b, three = @named c, three = @selected d, three LIKE concat(@four, '%') e,
  three IN (@four, 'x') f, three = ifnull(@selected, '') g, three = 'A' h FROM word;
--> [a int | b int | c int | d int | e int | f int | g int | h int]
--> 1 | 1 | 0 | 0 | 1 | 1 | 0 | 0
SELECT @assigned := four AS a, three = @assigned b FROM word;
--> [a text | b int]
--> A | 1
CREATE FUNCTION count_variable() RETURNS int RETURN (SELECT count(*) FROM word WHERE three = @assigned);
--> OK
CREATE FUNCTION count_argument(x varchar(9) CHARSET utf8mb3) RETURNS int RETURN (SELECT count(*) FROM word WHERE one = x AND three <> x);
--> OK
SELECT count_variable() a, count_argument('A') b;
--> [a int | b int]
--> 1 | 1
SET NAMES utf8mb3;
--> OK
SET @assigned = 'A';
--> OK
CREATE FUNCTION count_cast() RETURNS int RETURN (SELECT count(*) FROM word WHERE three = CAST('A' AS char));
--> OK
SELECT three = @four a, three = @assigned b, three = CAST('A' AS char) c FROM word;
--> [a int | b int | c int]
--> 1 | 0 | 0
SET NAMES utf8mb4 COLLATE utf8mb4_unicode_ci;
--> OK
SELECT count_variable() a, count_cast() b;
--> [a int | b int]
--> 0 | 0
SELECT id FROM word WHERE raw LIKE N'ä%';
--> [id int]
--> 1
-- A dump in UTF-8 keeps its characters under SET NAMES binary.
SET NAMES binary;
--> OK
INSERT INTO word (id, west) VALUES (2, 'ä');
--> OK, 1 affected
SELECT upper(concat(md5(four), 'a')) = concat(md5('A'), 'a') a, ascii(upper(concat('a', md5(four)))) b FROM word WHERE id = 1;
--> [a int | b int]
--> 1 | 97
SET NAMES utf8mb4;
--> OK
SELECT west FROM word WHERE id = 2;
--> [west text]
--> Ã¤
-- differs: Kunlog's dumps have UTF-8 for latin1 columns
--< [west text]
--< ä
DELETE FROM word WHERE id = 2;
--> OK, 1 affected
-- Comparisons go on under a collation that Kunlog lacks.
SET collation_connection = utf8mb4_thai_520_w2;
--> OK
SELECT 'a' = 'a' a, @four = '' b, four = 'a' c FROM word;
--> [a int | b int | c int]
--> 1 | 0 | 1
SET NAMES utf8mb4;
--> OK
-- A digest gives way to a column, but a variable that holds one does not.
SELECT md5(loose), uuid() INTO @digest, @id FROM word;
--> OK, 1 affected
CREATE TABLE token (one varchar(99) COLLATE ascii_bin, three varchar(99) COLLATE utf8mb3_bin);
--> OK
INSERT INTO token VALUES (upper(@digest), upper(@digest)), (upper(@id), upper(@id)), (upper(user()), upper(user()));
--> OK, 3 affected
BEGIN NOT ATOMIC SET @inner = user(); END;
--> OK
DO @outer := user();
--> OK
SELECT count(*) n FROM token, word WHERE token.three = md5(four);
--> [n int]
--> 0
SELECT sum(three = @digest) a, sum(one = @id) b, sum(three = @id) c, sum(one = @inner) d, sum(three = @inner) e,
  sum(one = @outer) f, sum(three = @outer) g FROM token;
--> [a decimal | b decimal | c decimal | d decimal | e decimal | f decimal | g decimal]
--> 1 | 1 | 0 | 1 | 0 | 1 | 0
-- A program's variables have the collation that its database had at its creation.
CREATE FUNCTION count_default(x varchar(9)) RETURNS int RETURN (SELECT count(*) FROM word WHERE three = x);
--> OK
ALTER DATABASE compat COLLATE utf8mb4_bin;
--> OK
CREATE FUNCTION is_small(x varchar(9)) RETURNS int BEGIN DECLARE y text DEFAULT x; RETURN (x = 'a') + (y = 'a'); END;
--> OK
CREATE FUNCTION capital() RETURNS varchar(9) RETURN 'A';
--> OK
BEGIN NOT ATOMIC DECLARE y text DEFAULT 'A'; SET @found = y = 'a'; END;
--> OK
ALTER DATABASE compat CHARSET latin1;
--> OK
CREATE FUNCTION count_west(x varchar(9), y varchar(9) BINARY) RETURNS int RETURN (SELECT count(*) FROM word WHERE three <> x AND four = y);
--> OK
CREATE FUNCTION wide() RETURNS varchar(9) CHARSET utf8mb4 RETURN 'A';
--> OK
ALTER DATABASE compat COLLATE utf8mb4_general_ci;
--> OK
ALTER FUNCTION is_small COMMENT 'kept';
--> OK
SELECT count_default('A') a, is_small('A') b, capital() = 'a' c, @found d, count_west('A', 'a') e, three = wide() f FROM word;
--> [a int | b int | c int | d int | e int | f int]
--> 1 | 0 | 0 | 0 | 1 | 0
SELECT database_collation a FROM information_schema.routines WHERE routine_schema = database() AND routine_name = 'is_small';
--> [a text]
--> utf8mb4_bin
-- A stored function's result gives way to a column.
SELECT lower(four) = capital() a, three = concat(wide(), '') b FROM word;
--> [a int | b int]
--> 1 | 0
SELECT count_west('日本', 'a') a;
--> ERROR 1366 22007: Incorrect string value: '\xE6\x97\xA5\xE6\x9C\xAC' for column ``.``.`x` at row 1
SET @statement = CONVERT('SELECT ''ä'' AS a' USING latin1);
--> OK
EXECUTE IMMEDIATE @statement;
--> [a text]
--> ä
