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
--< ERROR 1235 42000: a string such as x'41' as a number is not supported
INSERT INTO mark (id, n) VALUES (3, x'31');
--> OK, 1 affected
-- differs: MySQL reads another number, so it is refused
--< ERROR 1235 42000: a string such as x'41' as a number is not supported

CREATE TABLE flagged (id int PRIMARY KEY, b bit(8));
--> OK
SELECT count(json_array(b)) n FROM flagged;
--> [n int]
--> 0
SELECT @@warning_count n;
--> [n int]
--> 0
-- differs: Kunlog warns that a bit becomes a number; MariaDB writes invalid JSON
--< [n int]
--< 1
SELECT count(json_array(b + 0)) n FROM flagged;
--> [n int]
--> 0
SELECT @@warning_count n;
--> [n int]
--> 0
