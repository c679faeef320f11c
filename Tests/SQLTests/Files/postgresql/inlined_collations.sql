-- An inlined function has the collations of a real call.
CREATE TABLE word (id int PRIMARY KEY, c text COLLATE "C", v varchar(9) COLLATE "en-x-icu", plain text);
--> CREATE TABLE
INSERT INTO word VALUES (1, 'äb', 'a', 'äb'), (2, 'Öl', 'B', 'Öl');
--> INSERT 0 2
CREATE FUNCTION loud(a text) RETURNS text IMMUTABLE RETURN upper(a);
--> CREATE FUNCTION
CREATE FUNCTION loud_first(a text, b text) RETURNS text IMMUTABLE STRICT LANGUAGE sql AS 'SELECT upper(a)';
--> CREATE FUNCTION
CREATE FUNCTION early(a text) RETURNS bool IMMUTABLE RETURN a < 'B';
--> CREATE FUNCTION
CREATE FUNCTION bytewise(a text) RETURNS text IMMUTABLE RETURN a COLLATE "C";
--> CREATE FUNCTION
SELECT loud(c), lower(loud(c)), loud(plain COLLATE "C"), loud_first(plain, c), early(v), upper(bytewise(plain)) FROM word;
--> [loud text | lower text | loud text | loud_first text | early bool | upper text]
--> ÄB | Äb | ÄB | äB | f | ÄB
--> ÖL | Öl | ÖL | ÖL | f | ÖL
SELECT id FROM word ORDER BY bytewise(v);
--> [id int4]
--> 1
--> 2
CREATE UNIQUE INDEX ON word (id, loud(c));
--> CREATE INDEX
SELECT id FROM word WHERE id = 1 AND loud(c) = 'ÄB';
--> [id int4]
--> 1
CREATE VIEW shouted AS SELECT loud(c) FROM word;
--> CREATE VIEW
SELECT * FROM shouted;
--> [loud text]
--> ÄB
--> ÖL
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
CREATE TABLE tag (id int PRIMARY KEY, name text COLLATE any_case);
--> CREATE TABLE
INSERT INTO tag VALUES (1, 'a'), (2, 'A');
--> INSERT 0 2
CREATE FUNCTION is_a(a text) RETURNS bool IMMUTABLE RETURN a = 'a';
--> CREATE FUNCTION
CREATE FUNCTION itself(a text) RETURNS text IMMUTABLE RETURN a;
--> CREATE FUNCTION
SELECT id FROM tag WHERE is_a(name);
--> [id int4]
--> 1
SELECT id FROM tag WHERE itself(name) = 'a';
--> [id int4]
--> 1
--> 2
SELECT count(DISTINCT itself(name)) FROM tag;
--> [count int8]
--> 1
