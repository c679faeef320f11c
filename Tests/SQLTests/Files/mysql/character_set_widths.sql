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
-- A binary connection reads and writes the bytes of a latin1 column.
SET NAMES binary;
--> OK
SET @sent = 'ö';
--> OK
INSERT INTO word (id, west, four) VALUES (2, 'ä', 'ä'), (3, concat('ü', 1), 'ü'), (4, @sent, @sent);
--> OK, 3 affected
SELECT id, length(west) a, char_length(four) b, west = 'ä' c, west LIKE 'ü%' d, length(if(id = 1, 'é', west)) e FROM word;
--> [id int | a int | b int | c int | d int | e int]
--> 1 | 1 | 1 | 0 | 0 | 2
--> 2 | 2 | 1 | 1 | 0 | 2
--> 3 | 3 | 1 | 0 | 1 | 3
--> 4 | 2 | 1 | 0 | 0 | 2
SELECT upper(concat(md5(four), 'a')) = concat(md5('A'), 'a') a, ascii(upper(concat('a', md5(four)))) b FROM word WHERE id = 1;
--> [a int | b int]
--> 1 | 97
SET NAMES utf8mb4;
--> OK
SELECT west, four FROM word WHERE id = 2;
--> [west text | four text]
--> Ã¤ | ä
SET character_set_results = NULL;
--> OK
SELECT west, four FROM word WHERE id = 2;
--> [west text | four text]
--> ä | ä
SET NAMES utf8mb4;
--> OK
SET collation_connection = utf8mb4_thai_520_w2;
--> OK
SELECT id FROM word WHERE four = 'u';
--> [id int]
--> 3
SELECT 'a' = 'á' a;
--> [a int]
--> 0
-- differs: Kunlog lacks the collation, so it is refused
--< ERROR 1273 HY000: This comparison needs collation_connection. Set it to one that SHOW COLLATION lists
