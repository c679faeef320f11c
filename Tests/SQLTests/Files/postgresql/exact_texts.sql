-- The functions on citext ignore letter case.
CREATE EXTENSION citext;
CREATE TABLE word (id int PRIMARY KEY, name citext);
INSERT INTO word VALUES (1, 'aB.cb.Ä');
SELECT replace(name, 'b.', '-'), strpos(name, 'b'), split_part(name, 'b', 2), translate(name, 'b', 'x'), regexp_match(name, 'b'),
  regexp_replace(name, 'b', 'x', 'g'), regexp_replace(name, 'b', 'x', 'c'), regexp_split_to_array(name, 'b') FROM word;
SELECT strpos(name, 'b'::text), pg_catalog.strpos(name, 'b'), position('b' IN name), name COLLATE "C" LIKE '%ä' FROM word;
SELECT regexp_matches(name, 'b', 'g'), regexp_split_to_table(name, 'b') FROM word;
-- ANY follows the collation in a check too.
CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TABLE tag (id int PRIMARY KEY, patterns text[], a text COLLATE "C" CHECK (a ILIKE ANY ('{äb,NULL}') IS TRUE OR a IS NULL),
  b text COLLATE "C" CHECK (b ~ ALL (patterns)), c citext CHECK (c LIKE ANY ('{a%}')), d text COLLATE loose CHECK (d = ANY ('{a,b}')));
INSERT INTO tag VALUES (1, '{\\w}', 'äB', 'a', 'Ab', 'B');
INSERT INTO tag (id, a) VALUES (2, 'Äb');
INSERT INTO tag (id, patterns, b) VALUES (2, '{\\w}', 'ä');
INSERT INTO tag (id, c) VALUES (2, 'b');
INSERT INTO tag (id, d) VALUES (2, 'c');
CREATE FUNCTION precedes(a text) RETURNS boolean LANGUAGE plpgsql AS $$ DECLARE b text COLLATE "en-x-icu" := a; BEGIN RETURN b < 'B'; END $$;
SELECT precedes('a');
-- Parameters and cascades keep trailing blanks.
CREATE TABLE code (id int PRIMARY KEY, fixed char(3) UNIQUE, free bpchar UNIQUE);
CREATE TABLE usage (id int PRIMARY KEY, fixed bpchar REFERENCES code (fixed) ON UPDATE CASCADE, free bpchar REFERENCES code (free) ON UPDATE CASCADE);
PREPARE declared (bpchar) AS INSERT INTO code VALUES (1, $1, $1) RETURNING *, octet_length($1);
EXECUTE declared ('a ');
PREPARE inferred AS SELECT fixed = $1, $1, $2::bpchar FROM code WHERE fixed = $2;
EXECUTE inferred ('a    ', 'a ');
INSERT INTO usage VALUES (1, 'a', 'a');
UPDATE code SET fixed = 'b', free = 'b ';
SELECT * FROM usage;
UPDATE code SET free = 'b   ';
SELECT * FROM usage;
-- Aliases do not rename the fields of a named row type.
CREATE TYPE pair AS (p int, q int);
SELECT to_json(w), (w).m, to_json(u), to_json(s) FROM word w (m, n), unnest(ARRAY[(1, 2)::pair]) u (x), (SELECT 1 AS a) s (y);
SELECT (s.w).id FROM (SELECT w FROM word w (m)) s;
SELECT (w).* FROM word w (m);
-- Empty arrays have no names to look up.
CREATE TABLE list (id int PRIMARY KEY, tables text[]);
INSERT INTO list VALUES (1, NULL), (2, '{}');
ALTER TABLE list ALTER tables TYPE regclass[] USING tables::regclass[];
SELECT * FROM list;
-- A routine's variables take the collation of its arguments.
CREATE FUNCTION less(a text, b text) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN a < b AND EXISTS (SELECT FROM list WHERE a < b); END';
SELECT less('a' COLLATE "en-x-icu", 'B'), less('a' COLLATE "C", 'B');
