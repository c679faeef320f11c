CREATE EXTENSION IF NOT EXISTS unaccent;
--> CREATE EXTENSION
CREATE SCHEMA words;
--> CREATE SCHEMA
CREATE TEXT SEARCH CONFIGURATION plain (COPY = pg_catalog.simple);
--> CREATE TEXT SEARCH CONFIGURATION
CREATE TEXT SEARCH CONFIGURATION plain (COPY = simple);
--> ERROR 23505: duplicate key value violates unique constraint "pg_ts_config_cfgname_index"
CREATE TEXT SEARCH CONFIGURATION words.fr (COPY = french);
--> CREATE TEXT SEARCH CONFIGURATION
CREATE TEXT SEARCH CONFIGURATION numbers (PARSER = pg_catalog."default");
--> CREATE TEXT SEARCH CONFIGURATION
CREATE TEXT SEARCH CONFIGURATION other (COPY = nothing);
--> ERROR 42704: text search configuration "nothing" does not exist
CREATE TEXT SEARCH CONFIGURATION other (PARSER = nothing);
--> ERROR 42704: text search parser "nothing" does not exist
ALTER TEXT SEARCH CONFIGURATION plain ALTER MAPPING FOR word, numword, hword, numhword, hword_part, hword_numpart WITH unaccent, simple;
--> ALTER TEXT SEARCH CONFIGURATION
ALTER TEXT SEARCH CONFIGURATION words.fr ALTER MAPPING FOR hword, hword_part, word WITH unaccent, french_stem;
--> ALTER TEXT SEARCH CONFIGURATION
ALTER TEXT SEARCH CONFIGURATION numbers ADD MAPPING FOR uint, "int" WITH simple;
--> ALTER TEXT SEARCH CONFIGURATION
ALTER TEXT SEARCH CONFIGURATION numbers ADD MAPPING FOR uint WITH simple;
--> ERROR 23505: duplicate key value violates unique constraint "pg_ts_config_map_index"
ALTER TEXT SEARCH CONFIGURATION numbers ADD MAPPING FOR nothing WITH simple;
--> ERROR 22023: token type "nothing" does not exist
ALTER TEXT SEARCH CONFIGURATION numbers ADD MAPPING FOR word WITH nothing;
--> ERROR 42704: text search dictionary "nothing" does not exist
ALTER TEXT SEARCH CONFIGURATION numbers DROP MAPPING FOR word;
--> ERROR 42704: mapping for token type "word" does not exist
ALTER TEXT SEARCH CONFIGURATION numbers DROP MAPPING IF EXISTS FOR word, "int";
--> ALTER TEXT SEARCH CONFIGURATION
SELECT to_tsvector('plain', 'Björk and Sigur Rós, Mötley-Crüe 2'), to_tsvector('words.fr', 'Hôtels de la Mer'), to_tsvector('numbers', 'a 12 b -3 c 4');
--> [to_tsvector type 3614 | to_tsvector type 3614 | to_tsvector type 3614]
--> '2':8 'and':2 'bjork':1 'crue':7 'motley':6 'motley-crue':5 'ros':4 'sigur':3 | 'hotel':1 'mer':4 | '12':1 '4':2
SELECT to_tsquery('words.fr', 'Hôtels & mers'), websearch_to_tsquery('plain', '"Sigur Rós" or Björk'), phraseto_tsquery('numbers', '1 and 2');
--> [to_tsquery type 3615 | websearch_to_tsquery type 3615 | phraseto_tsquery type 3615]
--> 'hotel' & 'mer' | "'sigur' <-> 'ros' | 'bjork'" | '1' <-> '2'
SELECT ts_headline('words.fr', 'Hôtel de la Mer', to_tsquery('words.fr', 'Hotels'));
--> [ts_headline text]
--> <b>Hôtel</b> de la Mer
SELECT alias, token, dictionaries, dictionary, lexemes FROM ts_debug('words.fr', 'Hôtels de cœur');
--> [alias text | token text | dictionaries type 3770 | dictionary type 3769 | lexemes text[]]
--> asciiword | de | {french_stem} | french_stem | {}
--> blank | " " | {} | NULL | NULL
--> blank | " " | {} | NULL | NULL
--> word | Hôtels | {unaccent,french_stem} | unaccent | {Hotels}
--> word | cœur | {unaccent,french_stem} | unaccent | {coeur}
SELECT to_tsvector('fr', 'mer');
--> ERROR 42704: text search configuration "fr" does not exist
SELECT 'plain'::regconfig, 'words.fr'::regconfig::text, ARRAY['plain', 'english']::regconfig[], to_json('plain'::regconfig);
--> [regconfig type 3734 | text text | array type 3735 | to_json json]
--> plain | words.fr | {plain,english} | "\"plain\""
CREATE TEXT SEARCH CONFIGURATION copied (COPY = words.fr);
--> CREATE TEXT SEARCH CONFIGURATION
ALTER TEXT SEARCH CONFIGURATION copied ALTER MAPPING REPLACE french_stem WITH english_stem;
--> ALTER TEXT SEARCH CONFIGURATION
ALTER TEXT SEARCH CONFIGURATION copied ALTER MAPPING FOR word REPLACE english_stem WITH simple;
--> ALTER TEXT SEARCH CONFIGURATION
SELECT to_tsvector('copied', 'the running Cafés'), to_tsvector('words.fr', 'the running Cafés');
--> [to_tsvector type 3614 | to_tsvector type 3614]
--> 'cafes':3 'run':2 | 'caf':3 'running':2 'the':1
SELECT t.alias, m.mapseqno, m.mapdict::regdictionary FROM pg_ts_config_map m JOIN ts_token_type('default') t ON t.tokid = m.maptokentype WHERE m.mapcfg = 'copied'::regconfig AND t.alias LIKE '%word' ORDER BY 1, 2;
--> [alias text | mapseqno int4 | mapdict type 3769]
--> asciihword | 1 | english_stem
--> asciiword | 1 | english_stem
--> hword | 1 | unaccent
--> hword | 2 | english_stem
--> numhword | 1 | simple
--> numword | 1 | simple
--> word | 1 | unaccent
--> word | 2 | simple
CREATE TABLE song (id int PRIMARY KEY, title text, language regconfig DEFAULT 'plain', name text, words tsvector GENERATED ALWAYS AS (to_tsvector(language, title)) STORED);
--> CREATE TABLE
CREATE INDEX song_title ON song USING gin (to_tsvector('plain', title));
--> CREATE INDEX
INSERT INTO song (id, title, name) VALUES (1, 'Jóga', 'plain'), (2, 'Hoppípolla', 'english');
--> INSERT 0 2
INSERT INTO song (id, title, language, name) VALUES (3, 'Les Hôtels', 'words.fr', 'words.fr'), (4, 'The Cats', 'english', 'english');
--> INSERT 0 2
SELECT id, language, language::text, words, to_tsvector(name::regconfig, title), concat(language, '!') FROM song ORDER BY id;
--> [id int4 | language type 3734 | language text | words type 3614 | to_tsvector type 3614 | concat text]
--> 1 | plain | plain | 'joga':1 | 'joga':1 | plain!
--> 2 | plain | plain | 'hoppipolla':1 | 'hoppípolla':1 | plain!
--> 3 | words.fr | words.fr | 'hotel':2 'le':1 | 'hotel':2 'le':1 | words.fr!
--> 4 | english | english | 'cat':2 | 'cat':2 | english!
SELECT row_to_json(s) FROM (SELECT id, language FROM song WHERE id = 3) s;
--> [row_to_json json]
--> {"id":3,"language":"words.fr"}
SELECT array_agg(language ORDER BY id), json_agg(language ORDER BY id) FROM song;
--> [array_agg type 3735 | json_agg json]
--> {plain,plain,words.fr,english} | ["plain", "plain", "words.fr", "english"]
SELECT id FROM song WHERE to_tsvector('plain', title) @@ to_tsquery('plain', 'joga');
--> [id int4]
--> 1
SELECT id FROM song WHERE words @@ plainto_tsquery(language, 'hotel');
--> [id int4]
--> 3
SET default_text_search_config = 'nothing';
--> ERROR 22023: invalid value for parameter "default_text_search_config": "nothing"
SET default_text_search_config = 'words.nothing';
--> ERROR 22023: invalid value for parameter "default_text_search_config": "words.nothing"
SET default_text_search_config = plain;
--> SET
SHOW default_text_search_config;
--> [default_text_search_config text]
--> public.plain
--> SHOW
SELECT get_current_ts_config(), id, to_tsvector(title), title @@ 'joga' FROM song ORDER BY id;
--> [get_current_ts_config type 3734 | id int4 | to_tsvector type 3614 | ?column? bool]
--> plain | 1 | 'joga':1 | t
--> plain | 2 | 'hoppipolla':1 | f
--> plain | 3 | 'hotels':2 'les':1 | f
--> plain | 4 | 'cats':2 'the':1 | f
RESET default_text_search_config;
--> RESET
ALTER TEXT SEARCH CONFIGURATION numbers ADD MAPPING FOR asciiword WITH simple;
--> ALTER TEXT SEARCH CONFIGURATION
SELECT to_tsvector('numbers', 'one 2');
--> [to_tsvector type 3614]
--> '2':2 'one':1
CREATE VIEW hotels AS SELECT id FROM song WHERE to_tsvector('words.fr', title) @@ 'hotel';
--> CREATE VIEW
ALTER TEXT SEARCH CONFIGURATION plain RENAME TO bare;
--> ALTER TEXT SEARCH CONFIGURATION
ALTER TEXT SEARCH CONFIGURATION bare SET SCHEMA words;
--> ALTER TEXT SEARCH CONFIGURATION
ALTER SCHEMA words RENAME TO terms;
--> ALTER SCHEMA
SELECT pg_get_indexdef('song_title'::regclass, 1, false);
--> [pg_get_indexdef text]
--> to_tsvector('terms.bare'::regconfig, title)
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'song'::regclass ORDER BY adnum;
--> [pg_get_expr text]
--> 'terms.bare'::regconfig
--> to_tsvector(language, title)
INSERT INTO song (id, title) VALUES (5, 'Árstíðir');
--> INSERT 0 1
SELECT language, words FROM song WHERE id = 5;
--> [language type 3734 | words type 3614]
--> terms.bare | 'arstidir':1
SELECT * FROM hotels;
--> [id int4]
--> 3
COMMENT ON TEXT SEARCH CONFIGURATION terms.fr IS 'without accents';
--> COMMENT
SELECT cfgname, pg_ts_config_is_visible(oid), obj_description(oid, 'pg_ts_config') FROM pg_ts_config WHERE oid >= 16384 ORDER BY 1;
--> [cfgname name | pg_ts_config_is_visible bool | obj_description text]
--> bare | f | NULL
--> copied | t | NULL
--> fr | f | without accents
--> numbers | t | NULL
DROP TEXT SEARCH CONFIGURATION terms.bare;
--> ERROR 2BP01: cannot drop text search configuration terms.bare because other objects depend on it
DROP TEXT SEARCH CONFIGURATION terms.fr;
--> ERROR 2BP01: cannot drop text search configuration terms.fr because other objects depend on it
DROP EXTENSION unaccent;
--> ERROR 2BP01: cannot drop extension unaccent because other objects depend on it
DROP TEXT SEARCH CONFIGURATION nothing;
--> ERROR 42704: text search configuration "nothing" does not exist
DROP TEXT SEARCH CONFIGURATION IF EXISTS nothing, copied, numbers;
--> DROP TEXT SEARCH CONFIGURATION
DROP TEXT SEARCH CONFIGURATION terms.fr CASCADE;
--> DROP TEXT SEARCH CONFIGURATION
SELECT to_regclass('hotels');
--> [to_regclass regclass]
--> NULL
-- A user's configuration with the name of a built-in one.
CREATE TEXT SEARCH CONFIGURATION english (COPY = simple);
--> CREATE TEXT SEARCH CONFIGURATION
CREATE TABLE note (id int PRIMARY KEY, body text, words tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED,
  fallbacks regconfig[] DEFAULT '{public.english,german}');
--> CREATE TABLE
CREATE VIEW stems AS SELECT to_tsvector('english', body) FROM note;
--> CREATE VIEW
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'note'::regclass ORDER BY adnum;
--> [pg_get_expr text]
--> to_tsvector('english'::regconfig, body)
--> '{public.english,german}'::regconfig[]
SET search_path = public, pg_catalog;
--> SET
INSERT INTO note (id, body) VALUES (1, 'cats');
--> INSERT 0 1
SELECT words, to_tsvector('english', body), to_tsvector(fallbacks[1], body), fallbacks, 'pg_catalog.english'::regconfig FROM note;
--> [words type 3614 | to_tsvector type 3614 | to_tsvector type 3614 | fallbacks type 3735 | regconfig type 3734]
--> 'cat':1 | 'cats':1 | 'cats':1 | {english,german} | pg_catalog.english
SELECT * FROM stems;
--> [to_tsvector type 3614]
--> 'cat':1
RESET search_path;
--> RESET
