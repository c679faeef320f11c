-- Letter case and character classes follow the collation.
CREATE TABLE word (id int PRIMARY KEY, plain text COLLATE "C", swedish text COLLATE "sv-x-icu", label name);
--> CREATE TABLE
INSERT INTO word VALUES (1, 'Éa', 'ärt', 'Éa'), (2, 'éa', 'Zoo', 'éa'), (3, 'b', 'åß', 'b'), (4, 'B c', 'apa', 'B');
--> INSERT 0 4
SELECT upper(plain), lower(plain), initcap(plain), upper(swedish), lower(label), lower(plain COLLATE "default") FROM word;
--> [upper text | lower text | initcap text | upper text | lower text | lower text]
--> B C | b c | B C | APA | b | b c
--> B | b | B | ÅSS | b | b
--> ÉA | Éa | ÉA | ÄRT | Éa | éa
--> éA | éa | éA | ZOO | éa | éa
SELECT id, plain ILIKE 'éA', plain ~* '^é', plain ~ '^\w', label ILIKE 'é%', plain ILIKE ANY ('{é%}'), swedish ILIKE 'Ä%',
  regexp_replace(plain, '\W', '-') FROM word;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | regexp_replace text]
--> 1 | f | f | f | f | f | t | -a
--> 2 | t | t | f | t | t | f | -a
--> 3 | f | f | t | f | f | f | b
--> 4 | f | f | t | f | f | f | B-c
SELECT upper('i' COLLATE "tr-x-icu"), lower('ΟΔΟΣ' COLLATE "el-x-icu"), initcap('it''s ijs' COLLATE "nl-x-icu");
--> [upper text | lower text | initcap text]
--> İ | οδος | It's IJs
CREATE UNIQUE INDEX ON word (lower(plain), id);
--> CREATE INDEX
SELECT id FROM word WHERE lower(plain) = 'éa';
--> [id int4]
--> 2
-- Arrays and rows sort by the collations of their texts.
SELECT id FROM word ORDER BY ARRAY[swedish];
--> [id int4]
--> 4
--> 2
--> 3
--> 1
SELECT id FROM word ORDER BY ARRAY[plain];
--> [id int4]
--> 4
--> 3
--> 1
--> 2
SELECT id FROM word ORDER BY ROW(0, swedish, plain);
--> [id int4]
--> 4
--> 2
--> 3
--> 1
SELECT min(ARRAY[swedish]), max(ARRAY[swedish]), count(*) FILTER (WHERE ARRAY[swedish] < '{b}') FROM word;
--> [min text[] | max text[] | count int8]
--> {apa} | {ärt} | 1
CREATE TYPE entry AS (plain text COLLATE "C", swedish text COLLATE "sv-x-icu");
--> CREATE TYPE
CREATE TABLE shelf (id int PRIMARY KEY, words text[] COLLATE "sv-x-icu", entry entry);
--> CREATE TABLE
INSERT INTO shelf SELECT id, ARRAY[swedish], ROW('a', swedish)::entry FROM word;
--> INSERT 0 4
SELECT id, entry < '(a,b)'::entry, words[1] < 'b' FROM shelf ORDER BY words;
--> [id int4 | ?column? bool | ?column? bool]
--> 4 | t | t
--> 2 | f | f
--> 3 | f | f
--> 1 | f | f
SELECT id FROM shelf ORDER BY entry;
--> [id int4]
--> 4
--> 2
--> 3
--> 1
SELECT w FROM shelf, unnest(words) w ORDER BY w;
--> [w text]
--> apa
--> Zoo
--> åß
--> ärt
CREATE EXTENSION citext;
--> CREATE EXTENSION
SELECT id FROM word ORDER BY swedish::citext COLLATE "sv-x-icu";
--> [id int4]
--> 4
--> 2
--> 3
--> 1
CREATE EXTENSION unaccent;
--> CREATE EXTENSION
SELECT unaccent('é 5℃ → Ǽ');
--> [unaccent text]
--> e 5°C → Ǽ
