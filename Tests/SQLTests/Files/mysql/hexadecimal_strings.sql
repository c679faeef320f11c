-- 0x41 can be a number, but x'41' is a string or the value of a bit column.
CREATE TABLE mark (id int PRIMARY KEY, n int DEFAULT 0x31, b bit(8) DEFAULT x'41', v varbinary(3) DEFAULT x'41', KEY (b));
--> OK
INSERT INTO mark VALUES (1, DEFAULT, DEFAULT, DEFAULT), (2, 0x41, x'42', x'ff');
--> OK, 2 affected
SELECT id, n, b + 0, hex(v) FROM mark WHERE b = x'41';
--> [id int | n int | b + 0 int | hex(v) text]
--> 1 | 49 | 65 | 41
SELECT x'41' + 0 AS a;
--> [a double]
--> 0
-- differs: MySQL reads another number, so it is refused
--< ERROR 1235 42000: a string such as x'41' as a number is not supported. Write 0x41 for the number 65
INSERT INTO mark (id, n) VALUES (3, x'31');
--> OK, 1 affected
-- differs: MySQL reads another number, so it is refused
--< ERROR 1235 42000: a string such as x'41' as a number is not supported. Write 0x41 for the number 65

CREATE TABLE flagged (id int PRIMARY KEY, b bit(8));
--> OK
INSERT INTO flagged VALUES (1, 1);
--> OK, 1 affected
SELECT json_array(b + 0) a FROM flagged;
--> [a text]
--> [1]
SELECT json_value(json_array(b), '$[0]') a FROM flagged;
--> [a]
--> NULL
-- differs: MariaDB writes invalid JSON, so Kunlog gives the answer of MySQL 8.4
--< [a text]
--< base64:type16:AQ==
