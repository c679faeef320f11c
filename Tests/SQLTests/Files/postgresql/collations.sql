-- Collations of languages: in Swedish ä comes after z, in German beside a.
CREATE TABLE words (id int PRIMARY KEY, plain text, sv varchar(20) COLLATE "sv-x-icu" , de text COLLATE "de-x-icu");
--> CREATE TABLE
CREATE INDEX ON words (de);
--> CREATE INDEX
INSERT INTO words SELECT n, w, w, w FROM unnest('{zebra,Äpfel,apple,Apple,ål,Zoo,b,NULL}'::text[]) WITH ORDINALITY t(w, n);
--> INSERT 0 8
SELECT id FROM words ORDER BY sv;
--> [id int4]
--> 3
--> 4
--> 7
--> 1
--> 6
--> 5
--> 2
--> 8
SELECT de FROM words ORDER BY 1 DESC LIMIT 4;
--> [de text]
--> NULL
--> Zoo
--> zebra
--> b
SELECT plain FROM words ORDER BY plain COLLATE "de-x-icu";
--> [plain text]
--> ål
--> Äpfel
--> apple
--> Apple
--> b
--> zebra
--> Zoo
--> NULL
SELECT de FROM words ORDER BY de COLLATE "C";
--> [de text]
--> Apple
--> Zoo
--> apple
--> b
--> zebra
--> Äpfel
--> ål
--> NULL
SELECT DISTINCT sv || 'x' FROM words ORDER BY 1;
--> [?column? text]
--> applex
--> Applex
--> bx
--> zebrax
--> Zoox
--> ålx
--> Äpfelx
--> NULL
SELECT id FROM words ORDER BY coalesce(substr(sv, 1, 2), 'c')::varchar(5), id;
--> [id int4]
--> 3
--> 4
--> 7
--> 8
--> 1
--> 6
--> 5
--> 2
SELECT id FROM words WHERE de < 'b' ORDER BY id;
--> [id int4]
--> 2
--> 3
--> 4
--> 5
SELECT id FROM words WHERE sv BETWEEN 'b' AND 'ål' ORDER BY id;
--> [id int4]
--> 1
--> 5
--> 6
--> 7
SELECT id FROM words WHERE de = 'apple' OR de LIKE 'Z%' ORDER BY id;
--> [id int4]
--> 3
--> 6
SELECT id FROM words WHERE de < ANY ('{b,a}'::text[]) ORDER BY id;
--> [id int4]
--> 2
--> 3
--> 4
--> 5
SELECT id FROM words WHERE de >= ALL (SELECT plain FROM words WHERE id < 8) ORDER BY id;
--> [id int4]
--> 6
SELECT id FROM words WHERE (de, id) > ('b', 0) ORDER BY id;
--> [id int4]
--> 1
--> 6
--> 7
SELECT min(sv), max(sv), min(de), max(de), max(plain) FROM words;
--> [min text | max text | min text | max text | max text]
--> apple | Äpfel | ål | Zoo | ål
SELECT string_agg(plain, ',' ORDER BY de) FROM words;
--> [string_agg text]
--> ål,Äpfel,apple,Apple,b,zebra,Zoo
SELECT id, rank() OVER (ORDER BY sv), max(de) OVER (), greatest(de, 'c') FROM words ORDER BY id;
--> [id int4 | rank int8 | max text | greatest text]
--> 1 | 4 | Zoo | zebra
--> 2 | 7 | Zoo | c
--> 3 | 1 | Zoo | c
--> 4 | 2 | Zoo | c
--> 5 | 6 | Zoo | c
--> 6 | 5 | Zoo | Zoo
--> 7 | 3 | Zoo | c
--> 8 | 8 | Zoo | c
SELECT de, count(*) FROM words GROUP BY de ORDER BY de;
--> [de text | count int8]
--> ål | 1
--> Äpfel | 1
--> apple | 1
--> Apple | 1
--> b | 1
--> zebra | 1
--> Zoo | 1
--> NULL | 1
WITH w AS (SELECT sv AS x FROM words) SELECT x FROM (SELECT x FROM w) s ORDER BY x;
--> [x varchar(20)]
--> apple
--> Apple
--> b
--> zebra
--> Zoo
--> ål
--> Äpfel
--> NULL
SELECT de FROM words UNION SELECT 'c' ORDER BY 1;
--> [de text]
--> ål
--> Äpfel
--> apple
--> Apple
--> b
--> c
--> zebra
--> Zoo
--> NULL
SELECT 'a' < 'B' COLLATE "en-US-x-icu", 'a' < 'B';
--> [?column? bool | ?column? bool]
--> t | f
SELECT sv < de FROM words;
--> ERROR 42P22: could not determine which collation to use for string comparison
SELECT sv COLLATE "C" < de COLLATE "de-x-icu" FROM words;
--> ERROR 42P21: collation mismatch between explicit collations "C" and "de-x-icu"
SELECT 'a' COLLATE "klingon";
--> ERROR 42704: collation "klingon" for encoding "UTF8" does not exist
CREATE TABLE no_words (id int COLLATE "C");
--> ERROR 42804: collations are not supported by type integer
CREATE VIEW words_view AS SELECT sv FROM words;
--> CREATE VIEW
SELECT * FROM words_view ORDER BY 1;
--> [sv varchar(20)]
--> apple
--> Apple
--> b
--> zebra
--> Zoo
--> ål
--> Äpfel
--> NULL
DROP VIEW words_view;
--> DROP VIEW
ALTER TABLE words ALTER plain TYPE text COLLATE "sv-x-icu", ALTER de TYPE text;
--> ALTER TABLE
SELECT plain FROM words ORDER BY 1;
--> [plain text]
--> apple
--> Apple
--> b
--> zebra
--> Zoo
--> ål
--> Äpfel
--> NULL
SELECT de FROM words ORDER BY 1;
--> [de text]
--> Apple
--> Zoo
--> apple
--> b
--> zebra
--> Äpfel
--> ål
--> NULL
SELECT attname, collname FROM pg_attribute JOIN pg_collation c ON c.oid = attcollation WHERE attrelid = 'words'::regclass ORDER BY attnum;
--> [attname name | collname name]
--> plain | sv-x-icu
--> sv | sv-x-icu
--> de | default
DROP TABLE words;
--> DROP TABLE
