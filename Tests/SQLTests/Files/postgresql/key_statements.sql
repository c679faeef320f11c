-- The plans of checks and cascades follow the catalog.
CREATE SCHEMA s;
--> CREATE SCHEMA
CREATE TABLE parent (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE s.child (id int PRIMARY KEY, spare int, p int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE, q int);
--> CREATE TABLE
INSERT INTO parent SELECT generate_series(1, 6);
--> INSERT 0 6
INSERT INTO s.child SELECT n, 0, n, 7 - n FROM generate_series(1, 6) AS n;
--> INSERT 0 6
DELETE FROM parent WHERE id = 1;
--> DELETE 1
ALTER TABLE s.child DROP COLUMN spare;
--> ALTER TABLE
ALTER TABLE s.child RENAME p TO "p ""1""";
--> ALTER TABLE
ALTER TABLE s.child RENAME q TO p;
--> ALTER TABLE
DELETE FROM parent WHERE id = 2;
--> DELETE 1
BEGIN;
--> BEGIN
ALTER TABLE s.child RENAME TO other;
--> ALTER TABLE
DELETE FROM parent WHERE id = 3;
--> DELETE 1
SELECT * FROM s.other;
--> [id int4 | p "1" int4 | p int4]
--> 4 | 4 | 3
--> 5 | 5 | 2
--> 6 | 6 | 1
ROLLBACK;
--> ROLLBACK
ALTER SCHEMA s RENAME TO t;
--> ALTER SCHEMA
DELETE FROM parent WHERE id = 4;
--> DELETE 1
UPDATE parent SET id = id + 10;
--> UPDATE 3
SELECT * FROM t.child;
--> [id int4 | p "1" int4 | p int4]
--> 3 | 13 | 4
--> 5 | 15 | 2
--> 6 | 16 | 1
-- A foreign key does not reach tables that inherit.
-- unpartitioned: another table inherits from it
CREATE TABLE base (p int REFERENCES parent ON DELETE SET NULL);
--> CREATE TABLE
-- unpartitioned: it inherits
CREATE TABLE heir () INHERITS (base);
--> CREATE TABLE
INSERT INTO base VALUES (13);
--> INSERT 0 1
INSERT INTO heir VALUES (13);
--> INSERT 0 1
DELETE FROM parent WHERE id = 13;
--> DELETE 1
SELECT * FROM base;
--> [p int4]
--> 13
--> NULL
-- A later function does not take a built-in one's place in an index.
-- unpartitioned: its key is an expression
CREATE TABLE word (w varchar, EXCLUDE (lower(w) WITH =));
--> CREATE TABLE
INSERT INTO word VALUES ('a');
--> INSERT 0 1
CREATE FUNCTION lower(varchar) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT 'other'$$;
--> CREATE FUNCTION
INSERT INTO word VALUES ('A');
--> ERROR 23P01: conflicting key value violates exclusion constraint "word_lower_excl"
INSERT INTO word VALUES ('b'), ('A');
--> ERROR 23P01: conflicting key value violates exclusion constraint "word_lower_excl"
INSERT INTO word VALUES ('b'), ('c');
--> INSERT 0 2
SELECT * FROM word;
--> [w varchar]
--> a
--> b
--> c
-- Keys with nulls in different parts.
CREATE TABLE pair (a int, b int, UNIQUE NULLS NOT DISTINCT (a, b));
--> CREATE TABLE
INSERT INTO pair VALUES (1, NULL), (NULL, 1), (2, NULL), (NULL, NULL), (1, 1), (NULL, 2);
--> INSERT 0 6
INSERT INTO pair VALUES (3, NULL), (NULL, 3), (4, NULL), (NULL, 2);
--> ERROR 23505: duplicate key value violates unique constraint "pair_a_b_key"
INSERT INTO pair VALUES (3, NULL), (NULL, NULL);
--> ERROR 23505: duplicate key value violates unique constraint "pair_a_b_key"
INSERT INTO pair VALUES (3, NULL), (NULL, 1), (NULL, 3), (2, NULL) ON CONFLICT DO NOTHING;
--> INSERT 0 2
SELECT * FROM pair;
--> [a int4 | b int4]
--> 1 | 1
--> 1 | NULL
--> 2 | NULL
--> 3 | NULL
--> NULL | 1
--> NULL | 2
--> NULL | 3
--> NULL | NULL

-- SET DEFAULT to the deleted key fails at once, even if the foreign key is deferred.
CREATE TABLE team (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE player (id int PRIMARY KEY, team int DEFAULT 1 REFERENCES team ON DELETE SET DEFAULT INITIALLY DEFERRED);
--> CREATE TABLE
INSERT INTO team VALUES (1), (2);
--> INSERT 0 2
INSERT INTO player VALUES (1, 2);
--> INSERT 0 1
BEGIN;
--> BEGIN
DELETE FROM team WHERE id = 2;
--> DELETE 1
DELETE FROM team WHERE id = 1;
--> ERROR 23503: update or delete on table "team" violates foreign key constraint "player_team_fkey" on table "player"
ROLLBACK;
--> ROLLBACK
