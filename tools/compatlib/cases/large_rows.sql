-- Rows that the compute node makes arrive all, whatever their size.
CREATE TABLE scan (id int PRIMARY KEY, body text);
INSERT INTO scan SELECT n, repeat('x', 1 << 20) FROM generate_series(1, 6) n;
SELECT count(*), sum(length(body)) FROM scan;
