-- The functions on citext ignore letter case.
CREATE EXTENSION citext;
--> CREATE EXTENSION
CREATE TABLE word (id int PRIMARY KEY, name citext);
--> CREATE TABLE
INSERT INTO word VALUES (1, 'aB.cb.Ä');
--> INSERT 0 1
SELECT replace(name, 'b.', '-'), strpos(name, 'b'), split_part(name, 'b', 2), translate(name, 'b', 'x'), regexp_match(name, 'b'),
  regexp_replace(name, 'b', 'x', 'g'), regexp_replace(name, 'b', 'x', 'c'), regexp_split_to_array(name, 'b') FROM word;
--> [replace text | strpos int4 | split_part text | translate text | regexp_match text[] | regexp_replace text | regexp_replace text | regexp_split_to_array text[]]
--> a-c-Ä | 2 | .c | ax.cx.Ä | {B} | ax.cx.Ä | aB.cx.Ä | {a,.c,.Ä}
SELECT strpos(name, 'b'::text), pg_catalog.strpos(name, 'b'), position('b' IN name), name COLLATE "C" LIKE '%ä' FROM word;
--> [strpos int4 | strpos int4 | position int4 | ?column? bool]
--> 5 | 5 | 5 | f
SELECT regexp_matches(name, 'b', 'g'), regexp_split_to_table(name, 'b') FROM word;
--> [regexp_matches text[] | regexp_split_to_table text]
--> NULL | .Ä
--> {B} | a
--> {b} | .c
CREATE VIEW found AS SELECT strpos(name, 'b'), regexp_replace(name, 'b', 'x') FROM word;
--> CREATE VIEW
DO $$ BEGIN EXECUTE 'CREATE VIEW restored AS' || pg_get_viewdef('found'); END $$;
--> DO
SELECT * FROM restored;
--> [strpos int4 | regexp_replace text]
--> 2 | ax.cb.Ä
-- ANY follows the collation in a check too.
CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
CREATE TABLE tag (id int PRIMARY KEY, patterns text[], a text COLLATE "C" CHECK (a ILIKE ANY ('{äb,NULL}') IS TRUE OR a IS NULL),
  b text COLLATE "C" CHECK (b ~ ALL (patterns)), c citext CHECK (c LIKE ANY ('{a%}')), d text COLLATE loose CHECK (d = ANY ('{a,b}')));
--> CREATE TABLE
INSERT INTO tag VALUES (1, '{\\w}', 'äB', 'a', 'Ab', 'B');
--> INSERT 0 1
INSERT INTO tag (id, a) VALUES (2, 'Äb');
--> ERROR 23514: new row for relation "tag" violates check constraint "tag_a_check"
INSERT INTO tag (id, patterns, b) VALUES (2, '{\\w}', 'ä');
--> ERROR 23514: new row for relation "tag" violates check constraint "tag_check"
INSERT INTO tag (id, c) VALUES (2, 'b');
--> ERROR 23514: new row for relation "tag" violates check constraint "tag_c_check"
INSERT INTO tag (id, d) VALUES (2, 'c');
--> ERROR 23514: new row for relation "tag" violates check constraint "tag_d_check"
CREATE FUNCTION precedes(a text) RETURNS boolean LANGUAGE plpgsql AS $$ DECLARE b text COLLATE "en-x-icu" := a; BEGIN RETURN b < 'B'; END $$;
--> CREATE FUNCTION
SELECT precedes('a');
--> [precedes bool]
--> t
-- Parameters and cascades keep trailing blanks.
CREATE TABLE code (id int PRIMARY KEY, fixed char(3) UNIQUE, free bpchar UNIQUE);
--> CREATE TABLE
CREATE TABLE usage (id int PRIMARY KEY, fixed bpchar REFERENCES code (fixed) ON UPDATE CASCADE, free bpchar REFERENCES code (free) ON UPDATE CASCADE);
--> CREATE TABLE
PREPARE declared (bpchar) AS INSERT INTO code VALUES (1, $1, $1) RETURNING *, octet_length($1);
--> PREPARE
EXECUTE declared ('a ');
--> [id int4 | fixed char(3) | free char | octet_length int4]
--> 1 | "a  " | "a " | 2
--> INSERT 0 1
PREPARE inferred AS SELECT fixed = $1, $1, $2::bpchar FROM code WHERE fixed = $2;
--> PREPARE
EXECUTE inferred ('a    ', 'a ');
--> [?column? bool | ?column? char | bpchar char]
--> t | "a    " | "a "
PREPARE parted AS WITH found AS (UPDATE code SET id = id WHERE fixed = $1 RETURNING id) SELECT $1, id FROM found;
--> PREPARE
EXECUTE parted ('a ');
--> [?column? char | id int4]
--> "a " | 1
INSERT INTO usage VALUES (1, 'a', 'a');
--> INSERT 0 1
UPDATE code SET fixed = 'b', free = 'b ';
--> UPDATE 1
SELECT * FROM usage;
--> [id int4 | fixed char | free char]
--> 1 | "b  " | "b "
UPDATE code SET free = 'b   ';
--> UPDATE 1
SELECT * FROM usage;
--> [id int4 | fixed char | free char]
--> 1 | "b  " | "b   "
-- Aliases do not rename the fields of a named row type.
CREATE TYPE pair AS (p int, q int);
--> CREATE TYPE
SELECT to_json(w), (w).m, to_json(u), to_json(s) FROM word w (m, n), unnest(ARRAY[(1, 2)::pair]) u (x), (SELECT 1 AS a) s (y);
--> [to_json json | m int4 | to_json json | to_json json]
--> {"id":1,"name":"aB.cb.Ä"} | 1 | {"p":1,"q":2} | {"y":1}
SELECT (s.w).id FROM (SELECT w FROM word w (m)) s;
--> [id int4]
--> 1
SELECT (w).* FROM code w (m);
--> [m int4 | fixed char(3) | free char]
--> 1 | "b  " | "b   "
-- Empty arrays have no names to look up.
CREATE TABLE list (id int PRIMARY KEY, tables text[]);
--> CREATE TABLE
INSERT INTO list VALUES (1, NULL), (2, '{}');
--> INSERT 0 2
ALTER TABLE list ALTER tables TYPE regclass[] USING tables::regclass[];
--> ALTER TABLE
SELECT * FROM list;
--> [id int4 | tables regclass[]]
--> 1 | NULL
--> 2 | {}
-- A routine's variables take the collation of its arguments.
CREATE FUNCTION less(a text, b text) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN a < b AND EXISTS (SELECT FROM list WHERE a < b); END';
--> CREATE FUNCTION
SELECT less('a' COLLATE "en-x-icu", 'B'), less('a' COLLATE "C", 'B');
--> [less bool | less bool]
--> t | f
ALTER TABLE list ADD written text DEFAULT '{list}';
--> ALTER TABLE
ALTER TABLE list ALTER written DROP DEFAULT, ALTER written TYPE regclass[] USING written::regclass[];
--> ALTER TABLE
-- differs: shards cannot look up names
--< ERROR 0A000: looking up the names of objects in ALTER COLUMN TYPE is not supported; add a column, and fill it with UPDATE
SELECT written::text FROM list;
--> [written text]
--> {list}
--> {list}
