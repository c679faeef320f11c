-- Indexes in the order of a language give the same rows as a sort.
CREATE TABLE word (id int PRIMARY KEY, kind text COLLATE "sv-x-icu", name varchar(20) COLLATE "sv-x-icu", plain text);
--> CREATE TABLE
CREATE INDEX by_name ON word (name);
--> CREATE INDEX
CREATE INDEX by_kind ON word (kind, name DESC);
--> CREATE INDEX
CREATE INDEX by_plain ON word (plain COLLATE "de-x-icu");
--> CREATE INDEX
CREATE INDEX by_bytes ON word (name COLLATE "C");
--> CREATE INDEX
CREATE INDEX by_upper ON word (upper(name)) WHERE id > 2;
--> CREATE INDEX
INSERT INTO word SELECT n, (ARRAY['ä', 'Z'])[n % 2 + 1], w, w
  FROM unnest(ARRAY['ö', 'Z', 'a', 'B', 'å', 'A', NULL, '', 'ab', 'a b', 'z', 'Ö', 'a']) WITH ORDINALITY AS u (w, n);
--> INSERT 0 13
SELECT pg_get_indexdef('by_plain'::regclass) LIKE '%(plain COLLATE "de-x-icu")' AS plain,
  pg_get_indexdef('by_bytes'::regclass) LIKE '%(name COLLATE "C")' AS bytes, pg_get_indexdef('by_name'::regclass) LIKE '%(name)' AS own;
--> [plain bool | bytes bool | own bool]
--> t | t | t
SELECT name FROM word ORDER BY name LIMIT 20;
--> [name varchar(20)]
--> ""
--> a
--> a
--> A
--> a b
--> ab
--> B
--> z
--> Z
--> å
--> ö
--> Ö
--> NULL
SELECT name FROM word ORDER BY name DESC LIMIT 4;
--> [name varchar(20)]
--> NULL
--> Ö
--> ö
--> å
SELECT name FROM word ORDER BY name COLLATE "C" LIMIT 5;
--> [name varchar(20)]
--> ""
--> A
--> B
--> Z
--> a
SELECT plain FROM word ORDER BY plain COLLATE "de-x-icu" LIMIT 9;
--> [plain text]
--> ""
--> a
--> a
--> A
--> å
--> a b
--> ab
--> B
--> ö
SELECT name FROM word WHERE name > 'a' AND 'å' >= name ORDER BY name;
--> [name varchar(20)]
--> A
--> a b
--> ab
--> B
--> z
--> Z
--> å
SELECT name FROM word WHERE name > 'Z' COLLATE "C" ORDER BY name;
--> [name varchar(20)]
--> a
--> a
--> a b
--> ab
--> z
--> å
--> ö
--> Ö
SELECT name FROM word WHERE name LIKE 'a%' ORDER BY name LIMIT 3;
--> [name varchar(20)]
--> a
--> a
--> a b
SELECT name FROM word WHERE kind = 'Z' ORDER BY name DESC LIMIT 3;
--> [name varchar(20)]
--> NULL
--> ö
--> å
SELECT name FROM word WHERE kind = 'ä' AND name < 'z' ORDER BY name;
--> [name varchar(20)]
--> ""
--> A
--> a b
--> B
SELECT upper(name) FROM word WHERE id > 2 AND upper(name) > 'B' ORDER BY upper(name) LIMIT 3;
--> [upper text]
--> Z
--> Å
--> Ö
SELECT name, id FROM word WHERE (name, id) > ('a', 3) ORDER BY name, id LIMIT 4;
--> [name varchar(20) | id int4]
--> a | 13
--> A | 6
--> a b | 10
--> ab | 9
SELECT name, id FROM word WHERE (name, id) < ('Z', 99) ORDER BY name DESC, id DESC LIMIT 4;
--> [name varchar(20) | id int4]
--> Z | 2
--> z | 11
--> B | 4
--> ab | 9
SELECT name, id FROM word WHERE name > 'Z' COLLATE "C" OR name = 'Z' AND id > 1 ORDER BY name, id LIMIT 4;
--> [name varchar(20) | id int4]
--> a | 3
--> a | 13
--> a b | 10
--> ab | 9
SELECT min(name), max(name) FROM word;
--> [min text | max text]
--> "" | Ö
SELECT min(name), max(name) FROM word WHERE kind = 'Z';
--> [min text | max text]
--> a | ö
SELECT max(plain COLLATE "de-x-icu"), max(name COLLATE "C") FROM word;
--> [max text | max text]
--> Z | ö
SELECT w.id, (SELECT min(name) FROM word WHERE name > w.name) FROM word w WHERE id < 5 ORDER BY id;
--> [id int4 | min text]
--> 1 | Ö
--> 2 | å
--> 3 | A
--> 4 | z
BEGIN;
--> BEGIN
UPDATE word SET name = name || 'x' WHERE name >= 'z';
--> UPDATE 5
DELETE FROM word WHERE name < 'ab';
--> DELETE 5
SELECT name FROM word ORDER BY name LIMIT 20;
--> [name varchar(20)]
--> ab
--> B
--> zx
--> Zx
--> åx
--> öx
--> Öx
--> NULL
ROLLBACK;
--> ROLLBACK
-- The indexes follow their column.
ALTER TABLE word ALTER name TYPE varchar(20) COLLATE "de-x-icu";
--> ALTER TABLE
SELECT name FROM word ORDER BY name LIMIT 20;
--> [name varchar(20)]
--> ""
--> a
--> a
--> A
--> å
--> a b
--> ab
--> B
--> ö
--> Ö
--> z
--> Z
--> NULL
ALTER TABLE word RENAME name TO title;
--> ALTER TABLE
INSERT INTO word VALUES (20, 'Z', 'Ä', 'Ä');
--> INSERT 0 1
SELECT title FROM word WHERE title < 'b' ORDER BY title LIMIT 20;
--> [title varchar(20)]
--> ""
--> a
--> a
--> A
--> å
--> Ä
--> a b
--> ab
ALTER TABLE word ALTER title TYPE text COLLATE "C";
--> ALTER TABLE
SELECT title FROM word ORDER BY title LIMIT 20;
--> [title text]
--> ""
--> A
--> B
--> Z
--> a
--> a
--> a b
--> ab
--> z
--> Ä
--> Ö
--> å
--> ö
--> NULL
ALTER TABLE word DROP kind;
--> ALTER TABLE
REINDEX TABLE word;
--> REINDEX
DROP INDEX by_plain;
--> DROP INDEX
SELECT count(*) FROM word WHERE plain COLLATE "de-x-icu" > 'b';
--> [count int8]
--> 5
-- Keys stay unique by their bytes.
CREATE TABLE tag (name text COLLATE "sv-x-icu" PRIMARY KEY, uses int);
--> CREATE TABLE
INSERT INTO tag VALUES ('ö', 1), ('Z', 2), ('a', 3), ('A', 4), (U&'\00E5', 5), (U&'a\030A', 6);
--> INSERT 0 6
INSERT INTO tag VALUES ('a', 7);
--> ERROR 23505: duplicate key value violates unique constraint "tag_pkey"
INSERT INTO tag VALUES ('a', 7) ON CONFLICT (name) DO UPDATE SET uses = excluded.uses;
--> INSERT 0 1
SELECT uses FROM tag WHERE name > 'a' ORDER BY name LIMIT 10;
--> [uses int4]
--> 4
--> 2
--> 6
--> 5
--> 1
SELECT uses FROM tag WHERE name = U&'\00E5' ORDER BY name LIMIT 10;
--> [uses int4]
--> 5
ALTER TABLE tag ALTER uses TYPE text;
--> ALTER TABLE
SELECT uses FROM tag ORDER BY name DESC LIMIT 10;
--> [uses text]
--> 1
--> 5
--> 6
--> 2
--> 4
--> 7
TRUNCATE tag;
--> TRUNCATE TABLE
SELECT min(name) FROM tag;
--> [min text]
--> NULL
-- A key cannot take over an index with a collation of its own.
CREATE TABLE taken (name text);
--> CREATE TABLE
CREATE UNIQUE INDEX taken_name ON taken (name COLLATE "sv-x-icu");
--> CREATE INDEX
ALTER TABLE taken ADD UNIQUE USING INDEX taken_name;
--> ERROR 42809: index "taken_name" column number 1 does not have default sorting behavior
-- Joins read pages of a table in its language's order, which is not that of the bytes.
CREATE TABLE author (id int PRIMARY KEY, name text COLLATE "sv-x-icu", plain text);
--> CREATE TABLE
CREATE TABLE work (id int PRIMARY KEY, author int, title text COLLATE "sv-x-icu");
--> CREATE TABLE
CREATE INDEX ON author (name);
--> CREATE INDEX
CREATE INDEX ON author (lower(name));
--> CREATE INDEX
CREATE INDEX ON author (plain COLLATE "de-x-icu");
--> CREATE INDEX
CREATE INDEX ON work (author);
--> CREATE INDEX
CREATE INDEX ON work (title);
--> CREATE INDEX
INSERT INTO author SELECT g, nullif(w, 'B4'), w
  FROM generate_series(1, 2400) g, concat((ARRAY['a', 'B', 'ä', 'Z', 'å', 'A', 'b'])[g % 7 + 1], g / 21) w;
--> INSERT 0 2400
INSERT INTO work SELECT g, g * 5 % 2400, (ARRAY['Ä', 'a', 'Å', 'B'])[g % 4 + 1] || g FROM generate_series(1, 1500) g;
--> INSERT 0 1500
ANALYZE author, work;
--> ANALYZE
SELECT name, w.id FROM author a JOIN work w ON author = a.id ORDER BY name, a.id, w.id LIMIT 8;
--> [name text | id int4]
--> A0 | 1
--> A0 | 481
--> A0 | 961
--> A0 | 1441
--> a1 | 7
--> a1 | 487
--> a1 | 967
--> a1 | 1447
SELECT name FROM author a JOIN work w ON author = a.id ORDER BY name DESC NULLS LAST LIMIT 5 OFFSET 30;
--> [name text]
--> ä86
--> ä84
--> ä84
--> ä84
--> ä83
SELECT name FROM author a JOIN work w ON author = a.id WHERE w.id % 97 = 0 ORDER BY name LIMIT 6;
--> [name text]
--> A3
--> A48
--> a71
--> A93
--> B2
--> b24
SELECT name, title FROM author a JOIN work w ON author = a.id ORDER BY name DESC, title LIMIT 6;
--> [name text | title text]
--> NULL | a1457
--> NULL | a17
--> NULL | a497
--> NULL | a977
--> ä99 | B1379
--> ä99 | B419
SELECT lower(name) FROM author a JOIN work w ON author = a.id ORDER BY lower(name) DESC NULLS LAST LIMIT 5;
--> [lower text]
--> ä99
--> ä99
--> ä99
--> ä98
--> ä98
SELECT plain FROM author a JOIN work w ON author = a.id ORDER BY plain COLLATE "de-x-icu" LIMIT 5;
--> [plain text]
--> A0
--> A0
--> A0
--> A0
--> a1
SELECT name, count(*) FROM author a JOIN work w ON author = a.id GROUP BY name ORDER BY name LIMIT 5;
--> [name text | count int8]
--> A0 | 4
--> a1 | 4
--> A1 | 4
--> a10 | 4
--> A10 | 4
SELECT DISTINCT name FROM author a JOIN work w ON author = a.id ORDER BY name LIMIT 5;
--> [name text]
--> A0
--> a1
--> A1
--> a10
--> A10
SELECT name, rank() OVER (ORDER BY name) FROM author a JOIN work w ON author = a.id ORDER BY name LIMIT 7;
--> [name text | rank int8]
--> A0 | 1
--> A0 | 1
--> A0 | 1
--> A0 | 1
--> a1 | 5
--> a1 | 5
--> a1 | 5
SELECT name, count(*) FROM (SELECT name FROM author UNION ALL SELECT title FROM work) u GROUP BY name ORDER BY name LIMIT 6;
--> [name text | count int8]
--> a0 | 2
--> A0 | 3
--> a1 | 4
--> A1 | 3
--> a10 | 3
--> A10 | 3
-- The second branch has no language of its own.
SELECT name, count(*) FROM (SELECT title AS name FROM work UNION ALL SELECT plain FROM author) u GROUP BY name ORDER BY name LIMIT 6;
--> [name text | count int8]
--> a0 | 2
--> A0 | 3
--> a1 | 4
--> A1 | 3
--> a10 | 3
--> A10 | 3
