-- IN and EXISTS over joins, which may run from either side.
CREATE TABLE post (id int PRIMARY KEY, score int);
--> CREATE TABLE
CREATE TABLE tag (id int PRIMARY KEY, name text NOT NULL);
--> CREATE TABLE
CREATE INDEX ON tag (name);
--> CREATE INDEX
CREATE TABLE tagging (id int PRIMARY KEY, post int, tag int);
--> CREATE TABLE
CREATE INDEX ON tagging (post);
--> CREATE INDEX
CREATE INDEX ON tagging (tag);
--> CREATE INDEX
INSERT INTO post SELECT g, g % 7 FROM generate_series(1, 300) g;
--> INSERT 0 300
INSERT INTO tag SELECT g, 'tag' || g FROM generate_series(1, 9) g;
--> INSERT 0 9
INSERT INTO tagging SELECT g, nullif(g / 2, 5), CASE WHEN g % 50 = 0 THEN 2 + g % 7 ELSE 1 END FROM generate_series(1, 500) g;
--> INSERT 0 500
ANALYZE post, tag, tagging;
--> ANALYZE
SELECT id FROM post WHERE id IN (SELECT post FROM tagging g JOIN tag t ON t.id = g.tag WHERE name = 'tag1') ORDER BY id DESC LIMIT 3;
--> [id int4]
--> 249
--> 248
--> 247
SELECT id FROM post WHERE id IN (SELECT post FROM tagging g, tag t WHERE t.id = g.tag AND name = 'tag3');
--> [id int4]
--> 200
--> 25
SELECT id FROM post WHERE id = 20 AND id IN (SELECT post FROM tagging g JOIN tag t ON t.id = g.tag WHERE name = 'tag1');
--> [id int4]
--> 20
SELECT id FROM post p WHERE EXISTS (SELECT FROM tagging g JOIN tag t ON t.id = g.tag AND g.post = p.id WHERE name = 'tag3');
--> [id int4]
--> 200
--> 25
SELECT id FROM post p WHERE EXISTS (SELECT FROM tagging g JOIN tag t ON t.id = g.tag WHERE post = p.id AND t.id > p.score + 1);
--> [id int4]
--> 100
--> 150
--> 175
--> 225
--> 50
SELECT id FROM post WHERE (id, score) IN (SELECT post, t.id FROM tagging g JOIN tag t ON t.id = g.tag WHERE name > 'tag1');
--> [id int4]
--> 250
--> 75
SELECT id FROM post WHERE id IN (SELECT post FROM tagging g LEFT JOIN tag t ON t.id = g.tag AND name = 'tag1' WHERE t.id IS NULL);
--> [id int4]
--> 100
--> 125
--> 150
--> 175
--> 200
--> 225
--> 25
--> 250
--> 50
--> 75
SELECT count(*) FROM post WHERE id NOT IN (SELECT post FROM tagging g JOIN tag t ON t.id = g.tag WHERE name = 'tag1');
--> [count int8]
--> 0
-- A write finds its rows by a subquery with LIMIT, waits for another session, and fires its trigger once for each row.
CREATE TABLE history (id int, score int);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO history VALUES (old.id, old.score); RETURN NULL; END';
--> CREATE FUNCTION
CREATE TRIGGER noted AFTER DELETE ON post FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
-- session: b
BEGIN;
--> BEGIN
UPDATE post SET score = 50 WHERE id = 1;
--> UPDATE 1
UPDATE post SET score = 100 WHERE id = 2;
--> UPDATE 1
-- session: main
DELETE FROM post WHERE score < 100 AND id IN (SELECT post FROM tagging WHERE post > 0 ORDER BY id LIMIT 6);
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> DELETE 2
SELECT * FROM history;
--> [id int4 | score int4]
--> 1 | 50
--> 3 | 3
-- Generic foreign keys compare the text of an integer.
CREATE TABLE entry (id int PRIMARY KEY, object varchar(50));
--> CREATE TABLE
CREATE INDEX ON entry (object);
--> CREATE INDEX
INSERT INTO entry VALUES (1, '7'), (2, '07'), (3, '7x'), (4, '8'), (5, NULL), (6, ' 9'), (7, '7'), (8, '-4'), (9, '10.0');
--> INSERT 0 9
INSERT INTO post VALUES (-4, 0), (0, 0);
--> INSERT 0 2
SELECT e.id, p.id FROM entry e JOIN post p ON e.object = p.id::varchar(50);
--> [id int4 | id int4]
--> 1 | 7
--> 4 | 8
--> 7 | 7
--> 8 | -4
SELECT e.id, p.id FROM entry e LEFT JOIN post p ON p.id::text = e.object WHERE e.id < 5;
--> [id int4 | id int4]
--> 1 | 7
--> 2 | NULL
--> 3 | NULL
--> 4 | 8
SELECT p.id, e.id FROM post p LEFT JOIN entry e ON p.id::text = e.object WHERE p.id BETWEEN 6 AND 10;
--> [id int4 | id int4]
--> 10 | NULL
--> 6 | NULL
--> 7 | 1
--> 7 | 7
--> 8 | 4
--> 9 | NULL
SELECT id FROM post p WHERE score < 2 AND EXISTS (SELECT FROM entry WHERE object = p.id::text);
--> [id int4]
--> -4
--> 7
--> 8
SELECT count(*) FROM entry e JOIN post p ON e.object = p.id::varchar(1);
--> [count int8]
--> 33
