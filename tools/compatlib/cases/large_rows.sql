-- Rows that the compute node makes arrive all, whatever their size.
CREATE TABLE scan (id int PRIMARY KEY, body text);
INSERT INTO scan SELECT n, repeat('x', 1 << 20) FROM generate_series(1, 6) n;
SELECT count(*), sum(length(body)) FROM scan;
SELECT count(*) FROM (SELECT n, repeat('x', 1 << 20) FROM generate_series(1, 9) n) s;
BEGIN;
DECLARE pages CURSOR FOR SELECT n, repeat('x', 1 << 20) FROM generate_series(1, 9) n;
MOVE FORWARD ALL IN pages;
COMMIT;
CREATE TABLE rescan AS SELECT n, repeat('y', 1 << 20) AS body FROM generate_series(1, 5) n;
SELECT count(*) FROM rescan;
