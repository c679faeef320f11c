-- LOWER and UPPER leave binary strings as they are.
CREATE TABLE tag (id int PRIMARY KEY, code varbinary(8), name varchar(8));
--> OK
INSERT INTO tag VALUES (1, 'AbÅ', 'AbÅ'), (2, x'ff41', 'b'), (3, NULL, NULL);
--> OK, 3 affected
SELECT id, hex(lower(code)) AS l, hex(ucase(code)) AS u, lower(name) AS n, hex(lower(BINARY name)) AS b FROM tag;
--> [id int | l text | u text | n text | b text]
--> 1 | 4162C385 | 4162C385 | abå | 4162C385
--> 2 | FF41 | FF41 | b | 62
--> 3 | NULL | NULL | NULL | NULL
SELECT id FROM tag WHERE lower(code) = lower('AbÅ');
--> [id]
SELECT lower(CONVERT(code USING utf8mb4)) AS l FROM tag WHERE id = 1;
--> [l text]
--> abå
