-- The extension fuzzystrmatch.
-- Functions of users keep their names.
CREATE FUNCTION difference(varchar, varchar) RETURNS int LANGUAGE sql AS 'SELECT -1';
--> CREATE FUNCTION
CREATE FUNCTION soundex(text) RETURNS text LANGUAGE sql AS 'SELECT ''own''';
--> CREATE FUNCTION
SELECT difference('a', 'b'), soundex('a');
--> [difference int4 | soundex text]
--> -1 | own
DROP FUNCTION difference, soundex;
--> DROP FUNCTION
CREATE EXTENSION fuzzystrmatch;
--> CREATE EXTENSION
CREATE TABLE person (id int PRIMARY KEY, name text);
--> CREATE TABLE
CREATE INDEX ON person (public.soundex(name));
--> CREATE INDEX
INSERT INTO person SELECT n, name FROM unnest('{Ashcraft,Schmidt,Smith,Smyth,Knight,Thumb,Xavier,"San Jose",Wright,Laughlin,Michael,Bacchus,
  Filipowicz,Cabrillo,Breaux,Gnocchi,Edge,Müller,Whitney,Nation,Asthma," 4 o''clock",""}'::text[]) WITH ORDINALITY AS given (name, n);
--> INSERT 0 23
SELECT name, soundex(name), metaphone(name, 5), dmetaphone(name), dmetaphone_alt(name), levenshtein(name, 'Miller'),
  levenshtein(name, 'Miller', 2, 3, 4) AS weighted, levenshtein_less_equal(name, 'Smith', 2) <= 2 AS near FROM person;
--> [name text | soundex text | metaphone text | dmetaphone text | dmetaphone_alt text | levenshtein int4 | weighted int4 | near bool]
--> " 4 o'clock" | O242 | OKLK | KLK | KLK | 9 | 32 | f
--> "" | "" | "" | "" | "" | 6 | 12 | f
--> Ashcraft | A226 | AXKRF | AXKR | AXKR | 8 | 27 | f
--> Asthma | A235 | AS0M | AS0M | ASTM | 6 | 24 | f
--> Bacchus | B220 | BKXS | PKS | PKS | 7 | 27 | f
--> Breaux | B620 | BRKS | PR | PR | 6 | 22 | f
--> Cabrillo | C164 | KBRL | KPRL | KPR | 6 | 19 | f
--> Edge | E320 | EJ | AJ | AJ | 5 | 16 | f
--> Filipowicz | F412 | FLPWK | FLPT | FLPF | 8 | 28 | f
--> Gnocchi | G520 | NKX | NX | NX | 7 | 27 | f
--> Knight | K523 | NFT | NT | NT | 6 | 21 | f
--> Laughlin | L245 | LFLN | LFLN | LFLN | 7 | 26 | f
--> Michael | M240 | MXL | MKL | MXL | 4 | 15 | f
--> Müller | M460 | MLR | MLR | MLR | 1 | 4 | f
--> Nation | N350 | NXN | NXN | NXN | 6 | 22 | f
--> San Jose | S522 | SNJS | SNHS | SNHS | 8 | 27 | f
--> Schmidt | S530 | SKMTT | XMT | SMT | 7 | 25 | f
--> Smith | S530 | SM0 | SM0 | XMT | 6 | 19 | t
--> Smyth | S530 | SM0 | SM0 | XMT | 6 | 22 | t
--> Thumb | T510 | 0M | 0M | TM | 6 | 22 | f
--> Whitney | W350 | HTN | ATN | ATN | 5 | 19 | f
--> Wright | W623 | RFT | RT | RT | 6 | 21 | f
--> Xavier | X160 | SFR | SF | SFR | 4 | 14 | f
SELECT name, difference(name, 'Snow') FROM person WHERE soundex(name) = text_soundex('smith');
--> [name text | difference int4]
--> Schmidt | 3
--> Smith | 3
--> Smyth | 3
SELECT levenshtein(NULL, 'a'), dmetaphone(NULL), levenshtein_less_equal('shard', 'board', 1, 1, 5, 9), levenshtein('', repeat('a', 300));
--> [levenshtein int4 | dmetaphone text | levenshtein_less_equal int4 | levenshtein int4]
--> NULL | NULL | 4 | 300
SELECT levenshtein('a', repeat('a', 256));
--> ERROR 22023: levenshtein argument exceeds maximum length of 255 characters
SELECT metaphone(repeat('a', 256), 4);
--> ERROR 22023: argument exceeds the maximum length of 255 bytes
SELECT metaphone('a', 0);
--> ERROR 2200F: output cannot be empty string
