-- 0x41 can be a number, but x'41' is always a string.
SELECT x'41' + 0 AS a, X'3132' + 0 AS b, 0x3132 + 0 AS c, x'41' = 65 AS d, CAST(x'3132' AS unsigned) AS e, if(x'01', 1, 0) AS f, hex(x'41') AS g;
--> [a double | b double | c int | d int | e int | f int | g text]
--> 0 | 12 | 12594 | 0 | 12 | 0 | 41
CREATE TABLE mark (id int PRIMARY KEY, n int DEFAULT x'31', keyed bit(8) DEFAULT x'41', plain bit(8), v varbinary(3) DEFAULT x'41', KEY (keyed));
--> OK
INSERT INTO mark (id, plain) VALUES (1, x'41');
--> OK, 1 affected
INSERT INTO mark VALUES (2, x'3132', x'42', x'42', x'ff');
--> OK, 1 affected
INSERT INTO mark (id, n) VALUES (3, x'41');
--> ERROR 1366 22007: Incorrect integer value: 'A' for column `compat`.`mark`.`n` at row 1
SELECT id, n, keyed + 0, plain + 0, hex(v) FROM mark;
--> [id int | n int | keyed + 0 int | plain + 0 int | hex(v) text]
--> 1 | 1 | 65 | 65 | 41
--> 2 | 12 | 66 | 66 | FF
SELECT id FROM mark WHERE keyed = x'41';
--> [id int]
--> 1
SELECT id FROM mark WHERE plain = x'41' OR plain = 0x42;
--> [id int]
--> 2
