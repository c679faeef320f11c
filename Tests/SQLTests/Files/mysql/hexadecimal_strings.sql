-- 0x41 can be a number, but x'41' is always a string.
SELECT x'41' + 0 AS a, X'3132' + 0 AS b, 0x3132 + 0 AS c, x'41' = 65 AS d, CAST(x'3132' AS unsigned) AS e, if(x'01', 1, 0) AS f, hex(x'41') AS g;
CREATE TABLE mark (id int PRIMARY KEY, n int DEFAULT x'31', keyed bit(8) DEFAULT x'41', plain bit(8), v varbinary(3) DEFAULT x'41', KEY (keyed));
INSERT INTO mark (id, plain) VALUES (1, x'41');
INSERT INTO mark VALUES (2, x'3132', x'42', x'42', x'ff');
INSERT INTO mark (id, n) VALUES (3, x'41');
SELECT id, n, keyed + 0, plain + 0, hex(v) FROM mark;
SELECT id FROM mark WHERE keyed = x'41';
SELECT id FROM mark WHERE plain = x'41' OR plain = 0x42;
