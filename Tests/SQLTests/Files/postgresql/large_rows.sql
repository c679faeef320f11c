-- Rows that the compute node makes arrive all, whatever their size.
CREATE TABLE scan (id int PRIMARY KEY, body text);
--> CREATE TABLE
INSERT INTO scan SELECT n, repeat('x', 1 << 20) FROM generate_series(1, 6) n;
--> INSERT 0 6
SELECT count(*), sum(length(body)) FROM scan;
--> [count int8 | sum int8]
--> 6 | 6291456
SELECT count(*) FROM (SELECT n, repeat('x', 1 << 20) FROM generate_series(1, 9) n) s;
--> [count int8]
--> 9
BEGIN;
--> BEGIN
DECLARE pages CURSOR FOR SELECT n, repeat('x', 1 << 20) FROM generate_series(1, 9) n;
--> DECLARE CURSOR
MOVE FORWARD ALL IN pages;
--> MOVE 9
COMMIT;
--> COMMIT
CREATE TABLE rescan AS SELECT n, repeat('y', 1 << 20) AS body FROM generate_series(1, 5) n;
--> SELECT 5
SELECT count(*) FROM rescan;
--> [count int8]
--> 5
