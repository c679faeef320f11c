-- Regular expressions.
CREATE TABLE word (id int PRIMARY KEY, s varchar(40), l varchar(9) CHARACTER SET latin1, j json);
--> OK
INSERT INTO word VALUES (1, 'f(a(b)c) Ωμέγα', 'é', '[1] '), (2, 'one\ntwo two', NULL, '[2]'), (3, '', NULL, NULL);
--> OK, 3 affected
SELECT id, regexp_substr(s, '\\((?:[^()]++|(?R))*\\)') a, regexp_instr(s, 'Γ\\p{Greek}') b,
  regexp_replace(s, '(?<w>\\w+) \\k<w>(x)?', '<\\1\\2>') c, s REGEXP 'o(?-i)NE' d, s REGEXP '' e FROM word;
--> [id int | a text | b int | c text | d int | e int]
--> 1 | (a(b)c) | 13 | f(a(b)c) Ωμέγα | 0 | 1
--> 2 | "" | 0 | "one\n<two>" | 0 | 1
--> 3 | "" | 0 | "" | 0 | 1
SELECT 0xe9 REGEXP '\\w' a, 'é' REGEXP '\\w' b, concat(repeat('a', 40), '!') REGEXP '^(a+)+$' c;
--> [a int | b int | c int]
--> 0 | 1 | 0
SELECT 'a' REGEXP '(';
--> ERROR 1139 42000: Regex error 'missing closing parenthesis at offset 1'
SELECT id FROM word WHERE s REGEXP 'one.^two';
--> [id]
SET default_regex_flags = 'multiline,dotall';
--> OK
SELECT id FROM word WHERE s REGEXP 'one.^two';
--> [id int]
--> 2
SELECT @@default_regex_flags a;
--> [a text]
--> DOTALL,MULTILINE
SET default_regex_flags = 'greedy';
--> ERROR 1231 42000: Variable 'default_regex_flags' can't be set to the value of 'greedy'
SET default_regex_flags = DEFAULT;
--> OK

-- A last escape character stands for itself.
SELECT 'a|' LIKE 'a|' ESCAPE '|' a, 'a|' LIKE 'a||' ESCAPE '|' b, '1|' LIKE concat(id, '|') ESCAPE '|' c FROM word;
--> [a int | b int | c int]
--> 1 | 1 | 0
--> 1 | 1 | 0
--> 1 | 1 | 1

-- Encryption and compression.
SELECT id, hex(aes_encrypt(s, 'a key of more than sixteen bytes')) a, aes_decrypt(aes_encrypt(s, id), id) = s b,
  uncompress(compress(s)) = s c, uncompressed_length(compress(s)) d FROM word;
--> [id int | a text | b int | c int | d int]
--> 1 | 050B8A2C5194E5494692ED13356EDA343D44A61B878D0871F67501B5329EA548 | 1 | 1 | 19
--> 2 | 443EB45AF3B4CD68F210D88E95141103 | 1 | 1 | 11
--> 3 | 1F03973AE7B867D6D9FFB10B4931AB41 | 1 | 1 | 0
SELECT hex(aes_decrypt('short', 'k')) a, hex(uncompress('no stream')) b, hex(uncompress(0x01000000789C4B040000620062)) c;
--> [a | b | c text]
--> NULL | NULL | 61

-- Character sets and collations.
SELECT hex(group_concat(l)) a, group_concat(l) = 'É' b FROM word;
--> [a text | b int]
--> E9 | 1
SELECT l INTO @kept FROM word WHERE id = 1;
--> OK, 1 affected
SELECT hex(@kept) a, charset(database()) b, collation(_utf8'a') c, charset(convert('a' USING ascii)) d;
--> [a text | b text | c text | d text]
--> E9 | utf8mb3 | utf8mb3_general_ci | ascii
SELECT hex(weight_string('aé ')) a, hex(weight_string('aé' COLLATE utf8mb4_bin)) b, coercibility(s) c, coercibility('a') d,
  coercibility(id) e, char(0xc3, 0xa8 + id USING utf8mb4) f, char(65, 0xff USING utf8mb4) g FROM word WHERE id = 1;
--> [a text | b text | c int | d int | e int | f text | g]
--> 004100450020 | 0000610000E9 | 2 | 4 | 5 | é | NULL
SELECT 'B' BETWEEN 'a' AND 'c' COLLATE utf8mb4_bin a;
--> [a int]
--> 0

-- JSON.
SELECT id FROM word WHERE j = '[1]' OR j IN ('[2]  ', '[3]');
--> [id int]
--> 1
--> 2
SELECT json_normalize('{"k": null, "k": [2], "k": "bb", "k": [1], "k": "c", "b": 1, "k": {}}') a,
  json_equals('{"k": 1, "k": 2}', '{"k": 2, "k": 1}') b;
--> [a text | b int]
--> {"b":1.0E0,"k":{},"k":[1.0E0],"k":[2.0E0],"k":"c","k":"bb","k":null} | 1
SELECT json_value('{"k": [1], "k": 2}', '$.k') a, json_extract('{"k": 1, "k": {"m": 3}}', '$.k.m') b;
--> [a text | b text]
--> 2 | 3
SET group_concat_max_len = 5;
--> OK
SELECT json_arrayagg(id * 10 ORDER BY id) a FROM word;
--> [a text]
--> [10,20]
SET group_concat_max_len = DEFAULT;
--> OK

-- Numbers.
SELECT format(12345678.5, 1, 'en_IN') a, format(1234.5, 1, 'fi_FI') b, hex(-1e30) c, concat(least(0x31, 0x39) + 0) d,
  concat(CASE WHEN 1 THEN 0x31 END + 0) e;
--> [a text | b text | c text | d text | e text]
--> 1,23,45,678.5 | 1 234,5 | FFFFFFFFFFFFFFFF | 49 | 49

-- A double is rounded to the length of a string column.
CREATE TABLE narrow (id int PRIMARY KEY, d double, a varchar(6), b char(9));
--> OK
INSERT INTO narrow (id, d) VALUES (1, 2e0 / 3), (2, -123456.789), (3, 999999.99), (4, 1e10), (5, 1.23456e-4), (6, 1.2345678912e20);
--> OK, 6 affected
UPDATE narrow SET a = d, b = d;
--> OK, 6 affected
SELECT id, a, b FROM narrow;
--> [id int | a text | b text]
--> 1 | 0.6667 | 0.6666667
--> 2 | -1.2e5 | -123456.8
--> 3 | 1e6 | 999999.99
--> 4 | 1e10 | 1e10
--> 5 | 1.2e-4 | 1.2346e-4
--> 6 | 1.2e20 | 1.2346e20
INSERT INTO narrow (id, a) VALUES (7, -1.5e-300);
--> ERROR 1406 22001: Data too long for column 'a' at row 1
ALTER TABLE narrow MODIFY d varchar(9);
--> ERROR 1406 22001: Data too long for column 'd' at row 1
