-- Text search: the types, the parser, queries, ranks and headlines.
SET default_text_search_config = english;
SELECT 'a fat:2,4B ''cat''''s'':3A cat:7c,1 a\ b \\x fat:4A'::tsvector, ''::tsvector, $$'1' ' 2':20000$$::tsvector;
SELECT 'a:0'::tsvector;
SELECT 'a:1x'::tsvector;
SELECT $$'open$$::tsvector;
SELECT q::tsquery FROM (VALUES ('a & (b | !c) <-> d:*AB'), ('!(a&b)|c<2>(d<->e)'), ('(a <-> b) <-> c'), ('!!a'), ($$'it''s':c & ' '$$), (''),
  ('a|b&c|d'), ('(a|b)&(c|d)'), ('a <0> b')) v (q);
SELECT 'a &'::tsquery;
SELECT 'a b'::tsquery;
SELECT '(a'::tsquery;
SELECT 'a <20000> b'::tsquery;
SELECT * FROM ts_parse('default', 'Mail ann.lee@example.org, see https://www.example.org:8080/a/b?x=1&y=2 or /usr/lib/x.so ~/notes ../up');
SELECT * FROM ts_parse('default', '1.5 -2 +3.25e-4 1.2.3 10e5 7up r2d2 well-known über-groß co-op3 foo-bar-1 a_b 5/6 x.y e.g.');
SELECT * FROM ts_parse('default', '<p class="a>b">Tom &amp; Jerry&#33;</p><!-- no --><script>var x</script> 3 < 4 <br/>end');
SELECT * FROM ts_token_type('default') ORDER BY 1;
SELECT * FROM ts_debug('english', 'The cats, 42');
SELECT to_tsvector('The quick brown foxes were jumping over the lazy dog''s well-known bed'), to_tsvector('simple', 'The Cats');
SELECT to_tsvector(l::regconfig, t) FROM (VALUES ('german', 'Die Häuser der Städte'), ('french', 'Les chevaux mangeaient'),
  ('russian', 'Большие коты and dogs'), ('spanish', 'Las canciones bonitas'), ('pg_catalog.dutch', 'De fietsen')) v (l, t);
SELECT to_tsvector('klingon', 'x');
SELECT 'english'::regconfig, get_current_ts_config(), ts_lexize('english_stem', 'Stars'), ts_lexize('english_stem', 'a');
SELECT count(*) FROM pg_ts_config;
SELECT to_tsquery(q) FROM (VALUES ('The & Fat & Rats'), ('fat <-> the <-> rats:*B'), ('!the | cats'), ('''supernovae stars'' & !crab'),
  ('the <-> (a <-> cat) <2> the <-> dog'), ('well-known:A'), ('the'), ('(cat <-> the) <-> (a | dog)')) v (q);
SELECT plainto_tsquery(q), phraseto_tsquery(q), websearch_to_tsquery(q) FROM (VALUES ('The fat & rats:C'), ('cats ate the rats'),
  ('"sad cat" or "fat rat" -dog'), ('signal -"segmentation fault"'), ('""" )( dummy \\ query <->'), ('or cat or or dog or'),
  ('cat --dog -'), ('a-b c_d orange OR 5')) v (q);
SELECT q, 'a:1 b:2A c:3 ab:4 d:6'::tsvector @@ q::tsquery, 'a b'::tsvector @@ q::tsquery FROM (VALUES ('a & b'), ('a & !b'), ('b:B'), ('b:AB'),
  ('a <-> b'), ('b <-> a'), ('a <2> c'), ('a:* <2> d'), ('!x <-> b'), ('!a <-> b'), ('(a | x) <-> (b & !y)'), ('a <-> (b <-> c)'),
  ('!(a <-> b)'), ('!x <-> !y'), ('(a <-> b | c) <-> c'), ('!x'), ('')) v (q);
SELECT 'fat cats'::text @@ 'cat'::text, 'fat cats'::text @@ 'cat & fat'::tsquery, 'cat'::tsquery @@ 'cat'::tsvector;
SELECT setweight(v, 'a'), setweight(v, 'B', '{cat}'), strip(v), length(v), ts_delete(v, 'fat'), ts_delete(v, ARRAY['fat', 'rat']),
  ts_filter(v, '{b}'), tsvector_to_array(v), v || v FROM (VALUES ('fat:2,4 cat:3B rat'::tsvector)) t (v);
SELECT * FROM unnest('cat:3 fat:2,4A rat'::tsvector);
SELECT array_to_tsvector('{b,a,b}'), 'a'::tsquery && 'b|c', 'a'::tsquery || 'b', !! 'a&b'::tsquery, 'a'::tsquery <-> 'b',
  tsquery_phrase('a', 'b', 5), numnode('a & b & !c'), querytree('a & !b'), querytree('!a'), 'a&b'::tsquery @> 'a', 'a'::tsquery <@ 'b';
SELECT ts_rewrite('a', 'a', 'b | c'), ts_rewrite('a <-> b', 'b', 'c');
SELECT to_tsvector('{"a": "Fat rats", "b": [1, "the dog", true]}'::jsonb), jsonb_to_tsvector('{"a": "Fat rats", "b": 12}', '["key", "numeric"]'),
  ts_headline('{"a": "The fat rats", "b": 1}'::jsonb, 'rat');
CREATE TABLE doc (id int PRIMARY KEY, title text, body text,
  words tsvector GENERATED ALWAYS AS (setweight(to_tsvector('english', title), 'A') || to_tsvector('english', body)) STORED);
CREATE INDEX doc_words ON doc USING gin (words);
CREATE INDEX doc_body ON doc USING gist (to_tsvector('english', body));
INSERT INTO doc VALUES (1, 'Rivers', 'The river carries sand from the mountains down to the sea, and the sea gives it back to the beaches.'),
  (2, 'Mountains of sand', 'Dunes are mountains that the wind builds. A river can stop them; the sea can feed them with sand.'),
  (3, 'Bread', 'Flour, water, salt and time. <b>Nothing</b> else belongs into a well-made loaf, says baker no. 7 at example.org/bread.'),
  (4, 'Nothing', NULL),
  (5, 'Long', repeat('one two three four five six seven eight nine ten ', 6) || 'a river of sand ' || repeat('eleven twelve ', 30) || 'sea');
SELECT q, (SELECT array_agg(id ORDER BY id) FROM doc WHERE words @@ to_tsquery(q)) FROM (VALUES ('river'), ('river & !dune')) v (q);
SELECT id FROM doc WHERE words @@ to_tsquery('river & sea');
SELECT id FROM doc WHERE words @@ to_tsquery('river & sea & sand & wind');
SELECT id FROM doc WHERE words @@ to_tsquery('(river | salt) & (dune | flour)');
SELECT id FROM doc WHERE words @@ to_tsquery('moun:* & du:*');
SELECT id FROM doc WHERE words @@ to_tsquery('sand:A');
SELECT id FROM doc WHERE words @@ to_tsquery('!river');
SELECT id FROM doc WHERE words @@ to_tsquery('bread | !dune');
SELECT id FROM doc WHERE NOT words @@ to_tsquery('river');
SELECT id FROM doc WHERE words @@ to_tsquery('the');
SELECT id FROM doc WHERE words @@ phraseto_tsquery('river of sand');
SELECT id FROM doc WHERE to_tsvector('english', body) @@ websearch_to_tsquery('sand -dunes');
SELECT id FROM doc WHERE words @@ 'salt' OR words @@ 'wind';
SELECT id, ts_rank(words, q) FROM doc, to_tsquery('sand') q WHERE words @@ q ORDER BY 2 DESC, 1;
SELECT id, q, ts_rank(words, q), ts_rank(words, q, 3), ts_rank('{0.2, 0.2, 0.5, 0.9}', words, q, 56), ts_rank_cd(words, q), ts_rank_cd(words, q, 7)
  FROM doc, unnest(ARRAY['river | sea', 'river & sand', 'mountain <-> sand', 's:*', 'sand & !wind']::tsquery[]) q WHERE id < 3;
SELECT ts_rank('{1}', 'a', 'a');
SELECT id, ts_headline(body, to_tsquery('river & sand | loaf')) FROM doc;
SELECT id, ts_headline(body, to_tsquery('sea | sand'), 'MaxWords=6, MinWords=3, StartSel=[, StopSel="] "') FROM doc;
SELECT id, ts_headline(body, to_tsquery('sea | river'), 'MaxFragments=2, MaxWords=5, MinWords=2') FROM doc;
SELECT ts_headline(body, 'noth', 'HighlightAll=true') FROM doc WHERE id = 3;
SELECT ts_headline('a', 'a', 'MinWords=40');
SELECT * FROM ts_stat('SELECT words FROM doc', 'a');
UPDATE doc SET body = 'Only wind.' WHERE id = 1;
DELETE FROM doc WHERE id = 5;
BEGIN;
INSERT INTO doc VALUES (6, 'Sea', 'Sand');
SELECT id FROM doc WHERE words @@ 'sea & sand';
ROLLBACK;
ALTER TABLE doc RENAME COLUMN words TO lexemes;
UPDATE doc SET title = 'Windy' WHERE lexemes @@ 'wind' RETURNING id;
SELECT id FROM doc WHERE lexemes @@ 'windi';
SELECT indexdef FROM pg_indexes WHERE indexname = 'doc_words';
SET default_text_search_config = 'pg_catalog.simple';
SELECT id FROM doc WHERE body @@ 'mountains';
SET default_text_search_config = 'nothing';
CREATE INDEX ON doc USING gin (to_tsvector(body));
CREATE TABLE film (id int PRIMARY KEY, title text, plot text, language regconfig DEFAULT 'german', fulltext tsvector NOT NULL, other tsvector);
CREATE TRIGGER film_words BEFORE INSERT OR UPDATE ON film FOR EACH ROW
  EXECUTE FUNCTION tsvector_update_trigger('fulltext', 'pg_catalog.english', 'title', 'plot');
CREATE TRIGGER film_other BEFORE INSERT ON film FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger_column(other, language, title);
INSERT INTO film (id, title, plot) VALUES (1, 'The Katzen', 'Running cats'), (2, 'Dogs', NULL) RETURNING *;
SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgname = 'film_words';
-- pg_trgm and unaccent.
CREATE EXTENSION pg_trgm;
CREATE EXTENSION unaccent;
SELECT show_trgm('Cat, a dog'), similarity('word', 'two words'), word_similarity('word', 'two words'),
  strict_word_similarity('word', 'two words'), 'word' <-> 'words', 'word' <<-> 'two words', public.similarity('', 'a');
SELECT unaccent('Hôtel Ærø straße Łódź ёж Ελλάδα “x” ½'), public.unaccent('public.unaccent', 'é'), normalize(U&'\FB01', NFKC),
  U&'e\0301' IS NFC NORMALIZED;
CREATE TABLE person (id int PRIMARY KEY, name text);
INSERT INTO person VALUES (1, 'Margarete Müller'), (2, 'Margaret Miller'), (3, '50% off_now'), (4, NULL), (5, 'ÉMILE'), (6, 'Al');
CREATE INDEX ON person USING gin (name gin_trgm_ops);
CREATE FUNCTION plain(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$ SELECT public.unaccent('public.unaccent', $1) $$;
CREATE INDEX ON person USING gist (plain(name) gist_trgm_ops);
SELECT id FROM person WHERE name LIKE '%garet%';
SELECT id FROM person WHERE name LIKE 'Marg_ret M%r';
SELECT id FROM person WHERE name ILIKE '%émi%';
SELECT id FROM person WHERE name LIKE '%0\% off\_%';
SELECT id FROM person WHERE name LIKE '%l';
SELECT id FROM person WHERE name LIKE '%';
SELECT id FROM person WHERE plain(name) ILIKE '%muller';
SELECT id FROM person WHERE name % 'Margret Muller';
SELECT id FROM person WHERE 'miler' <% name;
SELECT id FROM person WHERE name OPERATOR(public.%>>) 'miller';
SELECT set_limit(0.9);
SELECT id, show_limit() FROM person WHERE name % 'Margaret Miller';
SET pg_trgm.similarity_threshold = 0;
SELECT id FROM person WHERE name % 'zzz';
