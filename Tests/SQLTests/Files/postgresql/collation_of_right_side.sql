-- A comparison takes a nondeterministic collation from its right side too.
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
CREATE TABLE word (id int PRIMARY KEY, text text UNIQUE);
--> CREATE TABLE
CREATE TABLE wanted (id int PRIMARY KEY, text text COLLATE any_case);
--> CREATE TABLE
INSERT INTO word VALUES (1, 'a'), (2, 'A'), (3, 'b'), (4, NULL);
--> INSERT 0 4
INSERT INTO wanted VALUES (1, 'a');
--> INSERT 0 1
SELECT id FROM word WHERE text IN (SELECT text FROM wanted) ORDER BY 1;
--> [id int4]
--> 1
--> 2
SELECT id FROM word WHERE text NOT IN (SELECT text FROM wanted) ORDER BY 1;
--> [id int4]
--> 3
SELECT id FROM word WHERE (text, 1) IN (SELECT text, id FROM wanted) ORDER BY 1;
--> [id int4]
--> 1
--> 2
SELECT id FROM word WHERE text = ANY (SELECT 'a' COLLATE any_case) ORDER BY 1;
--> [id int4]
--> 1
--> 2
SELECT id FROM word WHERE text IN (VALUES ('B' COLLATE any_case)) ORDER BY 1;
--> [id int4]
--> 3
SELECT id FROM word WHERE text COLLATE "C" IN (SELECT text FROM wanted) ORDER BY 1;
--> [id int4]
--> 1
SELECT w.id, w.text IS DISTINCT FROM x.text, w.text IN (x.text, 'z'), w.text = ANY (ARRAY[x.text]), nullif(w.text, x.text),
  CASE w.text WHEN x.text THEN 1 END, (w.text, 1) = (x.text, 1), w.text BETWEEN x.text AND x.text FROM word w, wanted x ORDER BY 1;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | nullif text | case int4 | ?column? bool | ?column? bool]
--> 1 | f | t | t | NULL | 1 | t | t
--> 2 | f | t | t | NULL | 1 | t | t
--> 3 | t | f | f | b | NULL | f | f
--> 4 | t | NULL | NULL | NULL | NULL | NULL | NULL
SELECT id, text = ANY (ARRAY(SELECT text FROM wanted)), text <> ALL (ARRAY(SELECT text FROM wanted)), text IN ('B' COLLATE any_case, 'z'),
  text::varchar IN (SELECT text::varchar FROM wanted), 'A' IN (SELECT text FROM wanted) FROM word ORDER BY 1;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> 1 | t | f | f | t | t
--> 2 | t | f | f | t | t
--> 3 | f | t | t | f | t
--> 4 | NULL | NULL | NULL | NULL | t
