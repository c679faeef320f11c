-- Indexes in the order of a language give the same rows as a sort.
CREATE TABLE word (id int PRIMARY KEY, kind text COLLATE "sv-x-icu", name varchar(20) COLLATE "sv-x-icu", plain text);
CREATE INDEX by_name ON word (name);
CREATE INDEX by_kind ON word (kind, name DESC);
CREATE INDEX by_plain ON word (plain COLLATE "de-x-icu");
CREATE INDEX by_bytes ON word (name COLLATE "C");
CREATE INDEX by_upper ON word (upper(name)) WHERE id > 2;
INSERT INTO word SELECT n, (ARRAY['ä', 'Z'])[n % 2 + 1], w, w
  FROM unnest(ARRAY['ö', 'Z', 'a', 'B', 'å', 'A', NULL, '', 'ab', 'a b', 'z', 'Ö', 'a']) WITH ORDINALITY AS u (w, n);
SELECT pg_get_indexdef('by_plain'::regclass) LIKE '%(plain COLLATE "de-x-icu")' AS plain,
  pg_get_indexdef('by_bytes'::regclass) LIKE '%(name COLLATE "C")' AS bytes, pg_get_indexdef('by_name'::regclass) LIKE '%(name)' AS own;
SELECT name FROM word ORDER BY name LIMIT 20;
SELECT name FROM word ORDER BY name DESC LIMIT 4;
SELECT name FROM word ORDER BY name COLLATE "C" LIMIT 5;
SELECT plain FROM word ORDER BY plain COLLATE "de-x-icu" LIMIT 9;
SELECT name FROM word WHERE name > 'a' AND 'å' >= name ORDER BY name;
SELECT name FROM word WHERE name > 'Z' COLLATE "C" ORDER BY name;
SELECT name FROM word WHERE name LIKE 'a%' ORDER BY name LIMIT 3;
SELECT name FROM word WHERE kind = 'Z' ORDER BY name DESC LIMIT 3;
SELECT name FROM word WHERE kind = 'ä' AND name < 'z' ORDER BY name;
SELECT upper(name) FROM word WHERE id > 2 AND upper(name) > 'B' ORDER BY upper(name) LIMIT 3;
SELECT name, id FROM word WHERE (name, id) > ('a', 3) ORDER BY name, id LIMIT 4;
SELECT name, id FROM word WHERE (name, id) < ('Z', 99) ORDER BY name DESC, id DESC LIMIT 4;
SELECT name, id FROM word WHERE name > 'Z' COLLATE "C" OR name = 'Z' AND id > 1 ORDER BY name, id LIMIT 4;
SELECT min(name), max(name) FROM word;
SELECT min(name), max(name) FROM word WHERE kind = 'Z';
SELECT max(plain COLLATE "de-x-icu"), max(name COLLATE "C") FROM word;
SELECT w.id, (SELECT min(name) FROM word WHERE name > w.name) FROM word w WHERE id < 5 ORDER BY id;
BEGIN;
UPDATE word SET name = name || 'x' WHERE name >= 'z';
DELETE FROM word WHERE name < 'ab';
SELECT name FROM word ORDER BY name LIMIT 20;
ROLLBACK;
-- The indexes follow their column.
ALTER TABLE word ALTER name TYPE varchar(20) COLLATE "de-x-icu";
SELECT name FROM word ORDER BY name LIMIT 20;
ALTER TABLE word RENAME name TO title;
INSERT INTO word VALUES (20, 'Z', 'Ä', 'Ä');
SELECT title FROM word WHERE title < 'b' ORDER BY title LIMIT 20;
ALTER TABLE word ALTER title TYPE text COLLATE "C";
SELECT title FROM word ORDER BY title LIMIT 20;
ALTER TABLE word DROP kind;
REINDEX TABLE word;
DROP INDEX by_plain;
SELECT count(*) FROM word WHERE plain COLLATE "de-x-icu" > 'b';
-- Keys stay unique by their bytes.
CREATE TABLE tag (name text COLLATE "sv-x-icu" PRIMARY KEY, uses int);
INSERT INTO tag VALUES ('ö', 1), ('Z', 2), ('a', 3), ('A', 4), (U&'\00E5', 5), (U&'a\030A', 6);
INSERT INTO tag VALUES ('a', 7);
INSERT INTO tag VALUES ('a', 7) ON CONFLICT (name) DO UPDATE SET uses = excluded.uses;
SELECT uses FROM tag WHERE name > 'a' ORDER BY name LIMIT 10;
SELECT uses FROM tag WHERE name = U&'\00E5' ORDER BY name LIMIT 10;
ALTER TABLE tag ALTER uses TYPE text;
SELECT uses FROM tag ORDER BY name DESC LIMIT 10;
TRUNCATE tag;
SELECT min(name) FROM tag;
