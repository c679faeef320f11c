-- A command runs once for all rows of a statement.
CREATE TABLE sale (id int PRIMARY KEY, shop int, tags text[]);
--> CREATE TABLE
CREATE TABLE summary (shop int PRIMARY KEY, changes int);
--> CREATE TABLE
CREATE TABLE journal (number serial PRIMARY KEY, id int, note text);
--> CREATE TABLE
INSERT INTO summary VALUES (1, 0), (2, 0);
--> INSERT 0 2
CREATE RULE counted AS ON INSERT TO sale DO UPDATE summary SET changes = changes + 1 WHERE shop = new.shop;
--> CREATE RULE
CREATE RULE noted AS ON INSERT TO sale WHERE new.id > 1 DO
  INSERT INTO journal VALUES (DEFAULT, new.id, (SELECT count(*) FROM journal));
--> CREATE RULE
INSERT INTO sale VALUES (1, 1, '{a,b}'), (2, 1, '{}'), (3, 1, NULL), (4, 2, '{c}'), (5, 2, NULL);
--> INSERT 0 5
SELECT * FROM summary;
--> [shop int4 | changes int4]
--> 1 | 1
--> 2 | 1
SELECT * FROM journal;
--> [number int4 | id int4 | note text]
--> 1 | 2 | 0
--> 2 | 3 | 0
--> 3 | 4 | 0
--> 4 | 5 | 0
CREATE RULE tagged AS ON UPDATE TO sale DO
  (DELETE FROM journal WHERE id = old.id; INSERT INTO journal (id, note) SELECT new.shop, * FROM unnest(old.tags);
  INSERT INTO journal (id, note) SELECT sum(new.shop - old.shop), 'sum'; NOTIFY sales);
--> CREATE RULE
UPDATE sale SET shop = shop + 10 WHERE id < 5;
--> UPDATE 4
SELECT id, note FROM journal;
--> [id int4 | note text]
--> 11 | a
--> 11 | b
--> 12 | c
--> 40 | sum
--> 5 | 0
-- The statement finds its rows after the rule has run.
CREATE RULE closed AS ON DELETE TO sale DO UPDATE summary SET changes = 0 WHERE shop = old.shop;
--> CREATE RULE
DELETE FROM sale WHERE id = 1 OR shop IN (SELECT shop FROM summary WHERE changes > 0);
--> DELETE 1
SELECT id FROM sale;
--> [id int4]
--> 2
--> 3
--> 4
--> 5
-- The rules of an INSERT run after it.
CREATE TABLE visit (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE RULE again AS ON INSERT TO visit WHERE EXISTS (SELECT FROM visit WHERE id = new.id) DO INSTEAD
  UPDATE visit SET n = n + 1 WHERE id = new.id;
--> CREATE RULE
INSERT INTO visit VALUES (1, 0);
--> INSERT 0 1
INSERT INTO visit VALUES (1, 0), (2, 0);
--> INSERT 0 1
SELECT * FROM visit;
--> [id int4 | n int4]
--> 1 | 2
--> 2 | 1
-- Rules apply to the rows of child tables.
-- unpartitioned: others inherit from it
CREATE TABLE city (id int, name text);
--> CREATE TABLE
-- unpartitioned: it inherits
CREATE TABLE capital (country text, name text, id int);
--> CREATE TABLE
ALTER TABLE capital INHERIT city;
--> ALTER TABLE
INSERT INTO city VALUES (1, 'Lyon');
--> INSERT 0 1
INSERT INTO capital VALUES ('FR', 'Paris', 2), ('IT', 'Rome', 3);
--> INSERT 0 2
CREATE RULE kept AS ON DELETE TO city WHERE old.id < 3 DO INSTEAD INSERT INTO journal (id, note) VALUES (0, old.name);
--> CREATE RULE
DELETE FROM city;
--> DELETE 1
SELECT * FROM city;
--> [id int4 | name text]
--> 1 | Lyon
--> 2 | Paris
SELECT note FROM journal WHERE id = 0;
--> [note text]
--> Lyon
--> Paris
CREATE RULE copied AS ON INSERT TO journal WHERE new.id > 0 DO INSERT INTO city VALUES (new.number, new.note);
--> CREATE RULE
INSERT INTO journal (id) VALUES (0);
--> INSERT 0 1
INSERT INTO journal VALUES (100, 1, 'Nice');
--> INSERT 0 1
INSERT INTO journal (id) VALUES (1);
--> INSERT 0 1
SELECT id - (SELECT number FROM journal WHERE id = 1 AND note IS NULL) AS ahead FROM city WHERE name IS NULL;
--> [ahead int4]
--> 1
-- A rule sees new generated values, each row of a join, and the rows of a cascade.
CREATE TABLE stay (id int PRIMARY KEY REFERENCES visit ON DELETE CASCADE, days int, hours int GENERATED ALWAYS AS (days * 24) STORED);
--> CREATE TABLE
INSERT INTO stay VALUES (1, 1), (2, 1);
--> INSERT 0 2
CREATE RULE longer AS ON UPDATE TO stay DO INSERT INTO city VALUES (new.hours, 'stay');
--> CREATE RULE
CREATE RULE ended AS ON DELETE TO stay DO INSERT INTO city VALUES (old.id, 'stay');
--> CREATE RULE
UPDATE stay SET days = 2 FROM generate_series(1, 2) WHERE id = 1;
--> UPDATE 1
DELETE FROM visit;
--> DELETE 2
SELECT id FROM city WHERE name = 'stay';
--> [id int4]
--> 1
--> 2
--> 48
--> 48
