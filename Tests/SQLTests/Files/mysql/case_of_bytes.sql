-- LOWER and UPPER leave binary strings as they are.
CREATE TABLE tag (id int PRIMARY KEY, code varbinary(8), name varchar(8));
INSERT INTO tag VALUES (1, 'AbÅ', 'AbÅ'), (2, x'ff41', 'b'), (3, NULL, NULL);
SELECT id, hex(lower(code)) AS l, hex(ucase(code)) AS u, lower(name) AS n, hex(lower(BINARY name)) AS b FROM tag;
SELECT id FROM tag WHERE lower(code) = lower('AbÅ');
SELECT lower(CONVERT(code USING utf8mb4)) AS l FROM tag WHERE id = 1;
