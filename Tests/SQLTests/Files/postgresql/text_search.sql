-- Text search: the types, the parser, queries, ranks and headlines.
SET default_text_search_config = english;
--> SET
SELECT 'a fat:2,4B ''cat''''s'':3A cat:7c,1 a\ b \\x fat:4A'::tsvector, ''::tsvector, $$'1' ' 2':20000$$::tsvector;
--> [tsvector type 3614 | tsvector type 3614 | tsvector type 3614]
--> '\\x' 'a' 'a b' 'cat':1,7C 'cat''s':3A 'fat':2,4A | "" | ' 2':16383 '1'
SELECT 'a:0'::tsvector;
--> ERROR 42601: wrong position info in tsvector: "a:0"
SELECT 'a:1x'::tsvector;
--> ERROR 42601: syntax error in tsvector: "a:1x"
SELECT $$'open$$::tsvector;
--> ERROR 42601: syntax error in tsvector: "'open"
SELECT q::tsquery FROM (VALUES ('a & (b | !c) <-> d:*AB'), ('!(a&b)|c<2>(d<->e)'), ('(a <-> b) <-> c'), ('!!a'), ($$'it''s':c & ' '$$), (''),
  ('a|b&c|d'), ('(a|b)&(c|d)'), ('a <0> b')) v (q);
--> [q type 3615]
--> !!'a'
--> "!( 'a' & 'b' ) | 'c' <2> ( 'd' <-> 'e' )"
--> ""
--> "'a' & ( 'b' | !'c' ) <-> 'd':*AB"
--> "'a' | 'b' & 'c' | 'd'"
--> "( 'a' | 'b' ) & ( 'c' | 'd' )"
--> 'a' <-> 'b' <-> 'c'
--> 'a' <0> 'b'
--> 'it''s':C & ' '
SELECT 'a &'::tsquery;
--> ERROR 42601: no operand in tsquery: "a &"
SELECT 'a b'::tsquery;
--> ERROR 42601: syntax error in tsquery: "a b"
SELECT '(a'::tsquery;
--> ERROR 42601: syntax error in tsquery: "(a"
SELECT 'a <20000> b'::tsquery;
--> ERROR 22023: distance in phrase operator must be an integer value between zero and 16384 inclusive
SELECT * FROM ts_parse('default', 'Mail ann.lee@example.org, see https://www.example.org:8080/a/b?x=1&y=2 or /usr/lib/x.so ~/notes ../up');
--> [tokid int4 | token text]
--> 1 | Mail
--> 1 | or
--> 1 | see
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " .."
--> 12 | " ~"
--> 12 | ", "
--> 14 | https://
--> 18 | /a/b?x=1&y=2
--> 19 | /notes
--> 19 | /up
--> 19 | /usr/lib/x.so
--> 4 | ann.lee@example.org
--> 5 | www.example.org:8080/a/b?x=1&y=2
--> 6 | www.example.org:8080
SELECT * FROM ts_parse('default', '1.5 -2 +3.25e-4 1.2.3 10e5 7up r2d2 well-known über-groß co-op3 foo-bar-1 a_b 5/6 x.y e.g.');
--> [tokid int4 | token text]
--> 1 | a
--> 1 | b
--> 10 | groß
--> 10 | über
--> 11 | bar
--> 11 | co
--> 11 | foo
--> 11 | known
--> 11 | well
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | -
--> 12 | -
--> 12 | -
--> 12 | -
--> 12 | -
--> 12 | .
--> 12 | _
--> 15 | co-op3
--> 16 | foo-bar
--> 16 | well-known
--> 17 | über-groß
--> 19 | 5/6
--> 19 | e.g
--> 19 | x.y
--> 20 | 1.5
--> 21 | -2
--> 22 | 1
--> 3 | 7up
--> 3 | r2d2
--> 7 | +3.25e-4
--> 7 | 10e5
--> 8 | 1.2.3
--> 9 | op3
SELECT * FROM ts_parse('default', '<p class="a>b">Tom &amp; Jerry&#33;</p><!-- no --><script>var x</script> 3 < 4 <br/>end');
--> [tokid int4 | token text]
--> 1 | Jerry
--> 1 | Tom
--> 1 | end
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | " "
--> 12 | "< "
--> 12 | var x
--> 13 | <!-- no -->
--> 13 | </p>
--> 13 | </script>
--> 13 | <br/>
--> 13 | <p class="a>b">
--> 13 | <script>
--> 22 | 3
--> 22 | 4
--> 23 | &#33;
--> 23 | &amp;
SELECT * FROM ts_token_type('default') ORDER BY 1;
--> [tokid int4 | alias text | description text]
--> 1 | asciiword | Word, all ASCII
--> 2 | word | Word, all letters
--> 3 | numword | Word, letters and digits
--> 4 | email | Email address
--> 5 | url | URL
--> 6 | host | Host
--> 7 | sfloat | Scientific notation
--> 8 | version | Version number
--> 9 | hword_numpart | Hyphenated word part, letters and digits
--> 10 | hword_part | Hyphenated word part, all letters
--> 11 | hword_asciipart | Hyphenated word part, all ASCII
--> 12 | blank | Space symbols
--> 13 | tag | XML tag
--> 14 | protocol | Protocol head
--> 15 | numhword | Hyphenated word, letters and digits
--> 16 | asciihword | Hyphenated word, all ASCII
--> 17 | hword | Hyphenated word, all letters
--> 18 | url_path | URL path
--> 19 | file | File or path name
--> 20 | float | Decimal notation
--> 21 | int | Signed integer
--> 22 | uint | Unsigned integer
--> 23 | entity | XML entity
SELECT * FROM ts_debug('english', 'The cats, 42');
--> [alias text | description text | token text | dictionaries type 3770 | dictionary type 3769 | lexemes text[]]
--> asciiword | Word, all ASCII | The | {english_stem} | english_stem | {}
--> asciiword | Word, all ASCII | cats | {english_stem} | english_stem | {cat}
--> blank | Space symbols | " " | {} | NULL | NULL
--> blank | Space symbols | ", " | {} | NULL | NULL
--> uint | Unsigned integer | 42 | {simple} | simple | {42}
SELECT to_tsvector('The quick brown foxes were jumping over the lazy dog''s well-known bed'), to_tsvector('simple', 'The Cats');
--> [to_tsvector type 3614 | to_tsvector type 3614]
--> 'bed':15 'brown':3 'dog':10 'fox':4 'jump':6 'known':14 'lazi':9 'quick':2 'well':13 'well-known':12 | 'cats':2 'the':1
SELECT to_tsvector(l::regconfig, t) FROM (VALUES ('german', 'Die Häuser der Städte'), ('french', 'Les chevaux mangeaient'),
  ('russian', 'Большие коты and dogs'), ('spanish', 'Las canciones bonitas'), ('pg_catalog.dutch', 'De fietsen')) v (l, t);
--> [to_tsvector type 3614]
--> 'bonit':3 'cancion':2
--> 'cheval':2 'le':1 'mang':3
--> 'dog':4 'больш':1 'кот':2
--> 'fiets':2
--> 'haus':2 'stadt':4
SELECT to_tsvector('klingon', 'x');
--> ERROR 42704: text search configuration "klingon" does not exist
SELECT 'english'::regconfig, get_current_ts_config(), ts_lexize('english_stem', 'Stars'), ts_lexize('english_stem', 'a');
--> [regconfig type 3734 | get_current_ts_config type 3734 | ts_lexize text[] | ts_lexize text[]]
--> english | english | {star} | {}
SELECT count(*) FROM pg_ts_config;
--> [count int8]
--> 29
SELECT to_tsquery(q) FROM (VALUES ('The & Fat & Rats'), ('fat <-> the <-> rats:*B'), ('!the | cats'), ('''supernovae stars'' & !crab'),
  ('the <-> (a <-> cat) <2> the <-> dog'), ('well-known:A'), ('the'), ('(cat <-> the) <-> (a | dog)')) v (q);
--> [to_tsquery type 3615]
--> ""
--> 'cat'
--> 'cat' <2> 'dog'
--> 'cat' <3> 'dog'
--> 'fat' & 'rat'
--> 'fat' <2> 'rat':*B
--> 'supernova' <-> 'star' & !'crab'
--> 'well-known':A <-> 'well':A <-> 'known':A
SELECT plainto_tsquery(q), phraseto_tsquery(q), websearch_to_tsquery(q) FROM (VALUES ('The fat & rats:C'), ('cats ate the rats'),
  ('"sad cat" or "fat rat" -dog'), ('signal -"segmentation fault"'), ('""" )( dummy \\ query <->'), ('or cat or or dog or'),
  ('cat --dog -'), ('a-b c_d orange OR 5')) v (q);
--> [plainto_tsquery type 3615 | phraseto_tsquery type 3615 | websearch_to_tsquery type 3615]
--> 'a-b' & 'b' & 'c' & 'd' & 'orang' & '5' | 'a-b' <2> 'b' <-> 'c' <-> 'd' <-> 'orang' <2> '5' | "'a-b' <2> 'b' & 'c' <-> 'd' & 'orang' | '5'"
--> 'cat' & 'ate' & 'rat' | 'cat' <-> 'ate' <2> 'rat' | 'cat' & 'ate' & 'rat'
--> 'cat' & 'dog' | 'cat' <-> 'dog' | 'cat' & !!'dog'
--> 'cat' & 'dog' | 'cat' <3> 'dog' | "'cat' | 'dog'"
--> 'dummi' & 'queri' | 'dummi' <-> 'queri' | 'dummi' <-> 'queri'
--> 'fat' & 'rat' & 'c' | 'fat' <-> 'rat' <-> 'c' | 'fat' & 'rat' & 'c'
--> 'sad' & 'cat' & 'fat' & 'rat' & 'dog' | 'sad' <-> 'cat' <2> 'fat' <-> 'rat' <-> 'dog' | "'sad' <-> 'cat' | 'fat' <-> 'rat' & !'dog'"
--> 'signal' & 'segment' & 'fault' | 'signal' <-> 'segment' <-> 'fault' | 'signal' & !( 'segment' <-> 'fault' )
SELECT q, 'a:1 b:2A c:3 ab:4 d:6'::tsvector @@ q::tsquery, 'a b'::tsvector @@ q::tsquery FROM (VALUES ('a & b'), ('a & !b'), ('b:B'), ('b:AB'),
  ('a <-> b'), ('b <-> a'), ('a <2> c'), ('a:* <2> d'), ('!x <-> b'), ('!a <-> b'), ('(a | x) <-> (b & !y)'), ('a <-> (b <-> c)'),
  ('!(a <-> b)'), ('!x <-> !y'), ('(a <-> b | c) <-> c'), ('!x'), ('')) v (q);
--> [q text | ?column? bool | ?column? bool]
--> !(a <-> b) | f | t
--> !a <-> b | f | f
--> !x <-> !y | t | t
--> !x <-> b | t | f
--> !x | t | t
--> "" | f | f
--> "(a <-> b | c) <-> c" | t | f
--> "(a | x) <-> (b & !y)" | t | f
--> a & !b | f | f
--> a & b | t | t
--> a <-> (b <-> c) | t | f
--> a <-> b | t | f
--> a <2> c | t | f
--> a:* <2> d | t | f
--> b <-> a | f | f
--> b:AB | t | t
--> b:B | f | t
SELECT 'fat cats'::text @@ 'cat'::text, 'fat cats'::text @@ 'cat & fat'::tsquery, 'cat'::tsquery @@ 'cat'::tsvector;
--> [?column? bool | ?column? bool | ?column? bool]
--> t | t | t
SELECT setweight(v, 'a'), setweight(v, 'B', '{cat}'), strip(v), length(v), ts_delete(v, 'fat'), ts_delete(v, ARRAY['fat', 'rat']),
  ts_filter(v, '{b}'), tsvector_to_array(v), v || v FROM (VALUES ('fat:2,4 cat:3B rat'::tsvector)) t (v);
--> [setweight type 3614 | setweight type 3614 | strip type 3614 | length int4 | ts_delete type 3614 | ts_delete type 3614 | ts_filter type 3614 | tsvector_to_array text[] | ?column? type 3614]
--> 'cat':3A 'fat':2A,4A 'rat' | 'cat':3B 'fat':2,4 'rat' | 'cat' 'fat' 'rat' | 3 | 'cat':3B 'rat' | 'cat':3B | 'cat':3B | {cat,fat,rat} | 'cat':3B,7B 'fat':2,4,6,8 'rat'
SELECT * FROM unnest('cat:3 fat:2,4A rat'::tsvector);
--> [lexeme text | positions int2[] | weights text[]]
--> cat | {3} | {D}
--> fat | {2,4} | {D,A}
--> rat | NULL | NULL
SELECT array_to_tsvector('{b,a,b}'), 'a'::tsquery && 'b|c', 'a'::tsquery || 'b', !! 'a&b'::tsquery, 'a'::tsquery <-> 'b',
  tsquery_phrase('a', 'b', 5), numnode('a & b & !c'), querytree('a & !b'), querytree('!a'), 'a&b'::tsquery @> 'a', 'a'::tsquery <@ 'b';
--> [array_to_tsvector type 3614 | ?column? type 3615 | ?column? type 3615 | ?column? type 3615 | ?column? type 3615 | tsquery_phrase type 3615 | numnode int4 | querytree text | querytree text | ?column? bool | ?column? bool]
--> 'a' 'b' | "'a' & ( 'b' | 'c' )" | "'a' | 'b'" | !( 'a' & 'b' ) | 'a' <-> 'b' | 'a' <5> 'b' | 6 | 'a' | T | t | f
SELECT ts_rewrite('a', 'a', 'b | c'), ts_rewrite('a <-> b', 'b', 'c');
--> [ts_rewrite type 3615 | ts_rewrite type 3615]
--> "'b' | 'c'" | 'a' <-> 'c'
SELECT to_tsvector('{"a": "Fat rats", "b": [1, "the dog", true]}'::jsonb), jsonb_to_tsvector('{"a": "Fat rats", "b": 12}', '["key", "numeric"]'),
  ts_headline('{"a": "The fat rats", "b": 1}'::jsonb, 'rat');
--> [to_tsvector type 3614 | jsonb_to_tsvector type 3614 | ts_headline jsonb]
--> 'dog':5 'fat':1 'rat':2 | '12':4 'b':2 | {"a": "The fat <b>rats</b>", "b": 1}
CREATE TABLE doc (id int PRIMARY KEY, title text, body text,
  words tsvector GENERATED ALWAYS AS (setweight(to_tsvector('english', title), 'A') || to_tsvector('english', body)) STORED);
--> CREATE TABLE
CREATE INDEX doc_words ON doc USING gin (words);
--> CREATE INDEX
CREATE INDEX doc_body ON doc USING gist (to_tsvector('english', body));
--> CREATE INDEX
INSERT INTO doc VALUES (1, 'Rivers', 'The river carries sand from the mountains down to the sea, and the sea gives it back to the beaches.'),
  (2, 'Mountains of sand', 'Dunes are mountains that the wind builds. A river can stop them; the sea can feed them with sand.'),
  (3, 'Bread', 'Flour, water, salt and time. <b>Nothing</b> else belongs into a well-made loaf, says baker no. 7 at example.org/bread.'),
  (4, 'Nothing', NULL),
  (5, 'Long', repeat('one two three four five six seven eight nine ten ', 6) || 'a river of sand ' || repeat('eleven twelve ', 30) || 'sea');
--> INSERT 0 5
SELECT q, (SELECT array_agg(id ORDER BY id) FROM doc WHERE words @@ to_tsquery(q)) FROM (VALUES ('river'), ('river & !dune')) v (q);
--> [q text | array_agg int4[]]
--> river & !dune | {1,5}
--> river | {1,2,5}
SELECT id FROM doc WHERE words @@ to_tsquery('river & sea');
--> [id int4]
--> 1
--> 2
--> 5
SELECT id FROM doc WHERE words @@ to_tsquery('river & sea & sand & wind');
--> [id int4]
--> 2
SELECT id FROM doc WHERE words @@ to_tsquery('(river | salt) & (dune | flour)');
--> [id int4]
--> 2
--> 3
SELECT id FROM doc WHERE words @@ to_tsquery('moun:* & du:*');
--> [id int4]
--> 2
SELECT id FROM doc WHERE words @@ to_tsquery('sand:A');
--> [id int4]
--> 2
SELECT id FROM doc WHERE words @@ to_tsquery('!river');
--> [id int4]
--> 3
SELECT id FROM doc WHERE words @@ to_tsquery('bread | !dune');
--> [id int4]
--> 1
--> 3
--> 5
SELECT id FROM doc WHERE NOT words @@ to_tsquery('river');
--> [id int4]
--> 3
SELECT id FROM doc WHERE words @@ to_tsquery('the');
--> [id int4]
SELECT id FROM doc WHERE words @@ phraseto_tsquery('river of sand');
--> [id int4]
--> 1
--> 5
SELECT id FROM doc WHERE to_tsvector('english', body) @@ websearch_to_tsquery('sand -dunes');
--> [id int4]
--> 1
--> 5
SELECT id FROM doc WHERE words @@ 'salt' OR words @@ 'wind';
--> [id int4]
--> 2
--> 3
SELECT id, ts_rank(words, q) FROM doc, to_tsquery('sand') q WHERE words @@ q ORDER BY 2 DESC, 1;
--> [id int4 | ts_rank float4]
--> 2 | 0.6231253
--> 1 | 0.06079271
--> 5 | 0.06079271
SELECT id, q, ts_rank(words, q), ts_rank(words, q, 3), ts_rank('{0.2, 0.2, 0.5, 0.9}', words, q, 56), ts_rank_cd(words, q), ts_rank_cd(words, q, 7)
  FROM doc, unnest(ARRAY['river | sea', 'river & sand', 'mountain <-> sand', 's:*', 'sand & !wind']::tsquery[]) q WHERE id < 3;
--> [id int4 | q type 3615 | ts_rank float4 | ts_rank float4 | ts_rank float4 | ts_rank_cd float4 | ts_rank_cd float4]
--> 1 | "'river' | 'sea'" | 0.3495581 | 0.010104494 | 0.014179522 | 1.3 | 0.012800578
--> 1 | 'mountain' <-> 'sand' | 0.09735848 | 0.0028142913 | 0.0076197884 | 0 | 0
--> 1 | 'river' & 'sand' | 0.37001866 | 0.010695938 | 0.020149186 | 0.05 | 0.002085162
--> 1 | 's':* | 0.1367836 | 0.003953933 | 0.010672475 | 0.3 | 0.0019858687
--> 1 | 'sand' & !'wind' | 1e-20 | 2.8906481e-22 | 3.943311e-22 | 0.1 | 0.004170324
--> 2 | "'river' | 'sea'" | 0.06079271 | 0.001541609 | 0.0040502907 | 0.2 | 0.0007316902
--> 2 | 'mountain' <-> 'sand' | 0.98972094 | 0.025097787 | 0.030308826 | 0 | 0
--> 2 | 'river' & 'sand' | 0.19689237 | 0.004992885 | 0.009331385 | 0.03020202 | 5.8154004e-05
--> 2 | 's':* | 0.7447107 | 0.01888471 | 0.026717234 | 1.3 | 0.007422221
--> 2 | 'sand' & !'wind' | 0.281238 | 0.0071317595 | 0.0126155615 | 1 | 0.036584508
SELECT ts_rank('{1}', 'a', 'a');
--> ERROR 42725: function ts_rank(unknown, unknown, unknown) is not unique
SELECT id, ts_headline(body, to_tsquery('river & sand | loaf')) FROM doc;
--> [id int4 | ts_headline text]
--> 1 | <b>river</b> carries <b>sand</b> from the mountains down to the sea, and the sea gives it back
--> 2 | that the wind builds. A <b>river</b> can stop them; the sea can feed them with <b>sand</b>.
--> 3 | Nothing  else belongs into a well-made <b>loaf</b>, says baker no. 7 at example.org/bread.
--> 4 | NULL
--> 5 | <b>river</b> of <b>sand</b> eleven twelve eleven twelve eleven twelve eleven twelve eleven twelve eleven twelve
SELECT id, ts_headline(body, to_tsquery('sea | sand'), 'MaxWords=6, MinWords=3, StartSel=[, StopSel="] "') FROM doc;
--> [id int4 | ts_headline text]
--> 1 | "[sea] , and the [sea] "
--> 2 | [sea]  can feed
--> 3 | Flour, water, salt
--> 4 | NULL
--> 5 | [sand]  eleven twelve
SELECT id, ts_headline(body, to_tsquery('sea | river'), 'MaxFragments=2, MaxWords=5, MinWords=2') FROM doc;
--> [id int4 | ts_headline text]
--> 1 | <b>river</b> carries sand from ... <b>sea</b>, and the <b>sea</b> gives
--> 2 | builds. A <b>river</b> can stop ... them; the <b>sea</b> can feed
--> 3 | Flour, water
--> 4 | NULL
--> 5 | <b>river</b> of sand eleven twelve ... eleven twelve <b>sea</b>
SELECT ts_headline(body, 'noth', 'HighlightAll=true') FROM doc WHERE id = 3;
--> [ts_headline text]
--> Flour, water, salt and time. <b><b>Nothing</b></b> else belongs into a well-made loaf, says baker no. 7 at example.org/bread.
SELECT ts_headline('a', 'a', 'MinWords=40');
--> ERROR 42725: function ts_headline(unknown, unknown, unknown) is not unique
SELECT * FROM ts_stat('SELECT words FROM doc', 'a');
--> [word text | ndoc int4 | nentry int4]
--> bread | 1 | 1
--> long | 1 | 1
--> mountain | 1 | 1
--> river | 1 | 1
--> sand | 1 | 1
UPDATE doc SET body = 'Only wind.' WHERE id = 1;
--> UPDATE 1
DELETE FROM doc WHERE id = 5;
--> DELETE 1
BEGIN;
--> BEGIN
INSERT INTO doc VALUES (6, 'Sea', 'Sand');
--> INSERT 0 1
SELECT id FROM doc WHERE words @@ 'sea & sand';
--> [id int4]
--> 2
--> 6
ROLLBACK;
--> ROLLBACK
ALTER TABLE doc RENAME COLUMN words TO lexemes;
--> ALTER TABLE
UPDATE doc SET title = 'Windy' WHERE lexemes @@ 'wind' RETURNING id;
--> [id int4]
--> 1
--> 2
--> UPDATE 2
SELECT id FROM doc WHERE lexemes @@ 'windi';
--> [id int4]
--> 1
--> 2
SELECT substring(indexdef FROM 'USING.*') FROM pg_indexes WHERE indexname = 'doc_words';
--> [substring text]
--> USING gin (lexemes)
SET default_text_search_config = 'pg_catalog.simple';
--> SET
SELECT id FROM doc WHERE body @@ 'mountains';
--> [id int4]
--> 2
SET default_text_search_config = 'nothing';
--> ERROR 22023: invalid value for parameter "default_text_search_config": "nothing"
CREATE INDEX ON doc USING gin (to_tsvector(body));
--> ERROR 42P17: functions in index expression must be marked IMMUTABLE
CREATE TABLE film (id int PRIMARY KEY, title text, plot text, language regconfig DEFAULT 'german', fulltext tsvector NOT NULL, other tsvector);
--> CREATE TABLE
CREATE TRIGGER film_words BEFORE INSERT OR UPDATE ON film FOR EACH ROW
  EXECUTE FUNCTION tsvector_update_trigger('fulltext', 'pg_catalog.english', 'title', 'plot');
--> CREATE TRIGGER
CREATE TRIGGER film_other BEFORE INSERT ON film FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger_column(other, language, title);
--> CREATE TRIGGER
INSERT INTO film (id, title, plot) VALUES (1, 'The Katzen', 'Running cats'), (2, 'Dogs', NULL) RETURNING *;
--> [id int4 | title text | plot text | language type 3734 | fulltext type 3614 | other type 3614]
--> 1 | The Katzen | Running cats | german | 'cat':4 'katzen':2 'run':3 | 'katz':2 'the':1
--> 2 | Dogs | NULL | german | 'dog':1 | 'dog':1
--> INSERT 0 2
SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgname = 'film_words';
--> [pg_get_triggerdef text]
--> CREATE TRIGGER film_words BEFORE INSERT OR UPDATE ON public.film FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger('fulltext', 'pg_catalog.english', 'title', 'plot')
-- pg_trgm and unaccent.
CREATE EXTENSION pg_trgm;
--> CREATE EXTENSION
CREATE EXTENSION unaccent;
--> CREATE EXTENSION
SELECT show_trgm('Cat, a dog'), similarity('word', 'two words'), word_similarity('word', 'two words'),
  strict_word_similarity('word', 'two words'), 'word' <-> 'words', 'word' <<-> 'two words', public.similarity('', 'a');
--> [show_trgm text[] | similarity float4 | word_similarity float4 | strict_word_similarity float4 | ?column? float4 | ?column? float4 | similarity float4]
--> {"  a","  c","  d"," a "," ca"," do","at ",cat,dog,"og "} | 0.36363637 | 0.8 | 0.5714286 | 0.4285714 | 0.19999999 | 0
SELECT unaccent('Hôtel Ærø straße Łódź ёж Ελλάδα “x” ½'), public.unaccent('public.unaccent', 'é'), normalize(U&'\FB01', NFKC),
  U&'e\0301' IS NFC NORMALIZED;
--> [unaccent text | unaccent text | normalize text | is_normalized bool]
--> Hotel AEro strasse Lodz еж Ελλαδα "x" 1/2 | e | fi | f
CREATE TABLE person (id int PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO person VALUES (1, 'Margarete Müller'), (2, 'Margaret Miller'), (3, '50% off_now'), (4, NULL), (5, 'ÉMILE'), (6, 'Al');
--> INSERT 0 6
CREATE INDEX ON person USING gin (name gin_trgm_ops);
--> CREATE INDEX
CREATE FUNCTION plain(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$ SELECT public.unaccent('public.unaccent', $1) $$;
--> CREATE FUNCTION
CREATE INDEX ON person USING gist (plain(name) gist_trgm_ops);
--> CREATE INDEX
SELECT id FROM person WHERE name LIKE '%garet%';
--> [id int4]
--> 1
--> 2
SELECT id FROM person WHERE name LIKE 'Marg_ret M%r';
--> [id int4]
--> 2
SELECT id FROM person WHERE name ILIKE '%émi%';
--> [id int4]
--> 5
SELECT id FROM person WHERE name LIKE '%0\% off\_%';
--> [id int4]
--> 3
SELECT id FROM person WHERE name LIKE '%l';
--> [id int4]
--> 6
SELECT id FROM person WHERE name LIKE '%';
--> [id int4]
--> 1
--> 2
--> 3
--> 5
--> 6
SELECT id FROM person WHERE plain(name) ILIKE '%muller';
--> [id int4]
--> 1
SELECT id FROM person WHERE name % 'Margret Muller';
--> [id int4]
--> 1
--> 2
SELECT id FROM person WHERE 'miler' <% name;
--> [id int4]
--> 2
SELECT id FROM person WHERE name OPERATOR(public.%>>) 'miller';
--> [id int4]
--> 2
SELECT set_limit(0.9);
--> [set_limit float4]
--> 0.9
SELECT id, show_limit() FROM person WHERE name % 'Margaret Miller';
--> [id int4 | show_limit float4]
--> 2 | 0.9
SET pg_trgm.similarity_threshold = 0;
--> SET
SELECT id FROM person WHERE name % 'zzz';
--> [id int4]
--> 1
--> 2
--> 3
--> 5
--> 6
-- A function of one row in FROM, beside partitions.
CREATE TABLE paper (id int PRIMARY KEY, words tsvector) PARTITION BY HASH (id);
--> CREATE TABLE
CREATE TABLE paper0 PARTITION OF paper FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE paper1 PARTITION OF paper FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
CREATE INDEX ON paper USING gin (words);
--> CREATE INDEX
INSERT INTO paper VALUES (1, 'a b'), (2, 'b c'), (3, 'c'), (4, NULL);
--> INSERT 0 4
SELECT id, q FROM paper JOIN to_tsquery('simple', 'b') AS q ON words @@ q;
--> [id int4 | q type 3615]
--> 1 | 'b'
--> 2 | 'b'
SELECT q, count(*) FROM paper, to_tsquery('simple', 'b') AS q WHERE words @@ q GROUP BY q;
--> [q type 3615 | count int8]
--> 'b' | 2
SELECT x, count(*) FROM paper, abs(-2) AS x WHERE id > 9 GROUP BY x;
--> [x int4 | count int8]
SELECT x, id FROM paper, abs(-2) WITH ORDINALITY AS f (x, n) ORDER BY x, n, id DESC;
--> [x int4 | id int4]
--> 2 | 4
--> 2 | 3
--> 2 | 2
--> 2 | 1
SELECT DISTINCT ON (x) x, id FROM paper, abs(-2) AS x ORDER BY x, id DESC;
--> [x int4 | id int4]
--> 2 | 4
SELECT id, x FROM paper LEFT JOIN abs(-2) AS x ON x = id;
--> [id int4 | x int4]
--> 1 | NULL
--> 2 | 2
--> 3 | NULL
--> 4 | NULL
SELECT x, id FROM abs(-9) AS x LEFT JOIN paper ON x = id;
--> [x int4 | id int4]
--> 9 | NULL
SELECT x, count(*), grouping(x) FROM paper, abs(-2) AS x GROUP BY ROLLUP (x);
--> [x int4 | count int8 | grouping int4]
--> 2 | 4 | 0
--> NULL | 4 | 1
SELECT id, g, (SELECT max(id) FROM paper WHERE id < x) FROM paper, abs(-2) AS x, generate_series(1, x) AS g WHERE id = 1;
--> [id int4 | g int4 | max int4]
--> 1 | 1 | 1
--> 1 | 2 | 1
SELECT id, (SELECT sum(x) FROM paper) FROM paper, abs(-2) AS x GROUP BY id;
--> ERROR 21000: more than one row returned by a subquery used as an expression
SELECT id, rank() OVER (PARTITION BY x ORDER BY x, id) FROM paper, abs(-2) AS x ORDER BY id;
--> [id int4 | rank int8]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> 4 | 4
SELECT a, b FROM abs(-1) AS a, abs(-2) AS b;
--> [a int4 | b int4]
--> 1 | 2
SELECT id FROM paper, abs(-2) AS x WHERE id = x FOR UPDATE OF paper;
--> [id int4]
--> 2
UPDATE paper SET words = v FROM to_tsvector('simple', 'z') AS v WHERE id = 4 RETURNING id, v;
--> [id int4 | v type 3614]
--> 4 | 'z':1
--> UPDATE 1
DELETE FROM paper USING to_tsquery('simple', 'z') AS q WHERE words @@ q;
--> DELETE 1
