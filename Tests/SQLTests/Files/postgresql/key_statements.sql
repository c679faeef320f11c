-- The plans of checks and cascades follow the catalog.
CREATE SCHEMA s;
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE s.child (id int PRIMARY KEY, spare int, p int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE, q int);
INSERT INTO parent SELECT generate_series(1, 6);
INSERT INTO s.child SELECT n, 0, n, 7 - n FROM generate_series(1, 6) AS n;
DELETE FROM parent WHERE id = 1;
ALTER TABLE s.child DROP COLUMN spare;
ALTER TABLE s.child RENAME p TO "p ""1""";
ALTER TABLE s.child RENAME q TO p;
DELETE FROM parent WHERE id = 2;
BEGIN;
ALTER TABLE s.child RENAME TO other;
DELETE FROM parent WHERE id = 3;
SELECT * FROM s.other;
ROLLBACK;
ALTER SCHEMA s RENAME TO t;
DELETE FROM parent WHERE id = 4;
UPDATE parent SET id = id + 10;
SELECT * FROM t.child;
-- A foreign key does not reach tables that inherit.
-- unpartitioned: another table inherits from it
CREATE TABLE base (p int REFERENCES parent ON DELETE SET NULL);
-- unpartitioned: it inherits
CREATE TABLE heir () INHERITS (base);
INSERT INTO base VALUES (13);
INSERT INTO heir VALUES (13);
DELETE FROM parent WHERE id = 13;
SELECT * FROM base;
-- A later function does not take a built-in one's place in an index.
-- unpartitioned: its key is an expression
CREATE TABLE word (w varchar, EXCLUDE (lower(w) WITH =));
INSERT INTO word VALUES ('a');
CREATE FUNCTION lower(varchar) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT 'other'$$;
INSERT INTO word VALUES ('A');
INSERT INTO word VALUES ('b'), ('A');
INSERT INTO word VALUES ('b'), ('c');
SELECT * FROM word;
-- Keys with nulls in different parts.
CREATE TABLE pair (a int, b int, UNIQUE NULLS NOT DISTINCT (a, b));
INSERT INTO pair VALUES (1, NULL), (NULL, 1), (2, NULL), (NULL, NULL), (1, 1), (NULL, 2);
INSERT INTO pair VALUES (3, NULL), (NULL, 3), (4, NULL), (NULL, 2);
INSERT INTO pair VALUES (3, NULL), (NULL, NULL);
INSERT INTO pair VALUES (3, NULL), (NULL, 1), (NULL, 3), (2, NULL) ON CONFLICT DO NOTHING;
SELECT * FROM pair;
