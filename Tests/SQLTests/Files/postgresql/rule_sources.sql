-- Each command of a rule computes the statement's rows anew.
CREATE TABLE item (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE trail (note text, n bigint);
--> CREATE TABLE
INSERT INTO item VALUES (1, 10), (2, 20), (3, 30);
--> INSERT 0 3
CREATE FUNCTION noted() RETURNS trigger LANGUAGE plpgsql AS
  $$ BEGIN INSERT INTO trail SELECT tg_name, count(*) FROM trail; RETURN NULL; END $$;
--> CREATE FUNCTION
-- Without rows, aggregates and statement triggers still run. Several rows of VALUES are one statement.
CREATE TABLE history (id int, n int DEFAULT -1);
--> CREATE TABLE
CREATE TRIGGER written AFTER INSERT ON history EXECUTE FUNCTION noted();
--> CREATE TRIGGER
CREATE TRIGGER updating BEFORE UPDATE ON item EXECUTE FUNCTION noted();
--> CREATE TRIGGER
CREATE RULE r AS ON UPDATE TO item DO (INSERT INTO trail SELECT 'count', count(old.id);
  INSERT INTO history VALUES (old.id, DEFAULT), ('0', new.n + (SELECT count(*) FROM history)));
--> CREATE RULE
UPDATE item SET n = 0 WHERE id = 9;
--> UPDATE 0
UPDATE item SET n = n + 1 WHERE id < 3;
--> UPDATE 2
DELETE FROM trail RETURNING *;
--> [note text | n int8]
--> count | 0
--> count | 2
--> updating | 2
--> updating | 5
--> written | 1
--> written | 4
--> DELETE 6
SELECT * FROM history;
--> [id int4 | n int4]
--> 0 | 11
--> 0 | 21
--> 1 | -1
--> 2 | -1
CREATE OR REPLACE RULE r AS ON UPDATE TO item DO INSTEAD NOTHING;
--> CREATE RULE
UPDATE item SET n = 0;
--> UPDATE 0
DROP TRIGGER updating ON item;
--> DROP TRIGGER
-- The table is joined only if the rule or WHERE reads it.
CREATE OR REPLACE RULE r AS ON UPDATE TO item DO INSERT INTO trail DEFAULT VALUES;
--> CREATE RULE
UPDATE item SET n = n + 1;
--> UPDATE 3
UPDATE item SET n = n + 1 WHERE false;
--> UPDATE 0
DELETE FROM trail;
--> DELETE 1
UPDATE item SET n = n + 1 WHERE id > 0;
--> UPDATE 3
DELETE FROM trail;
--> DELETE 3
UPDATE item SET n = 1 FROM generate_series(1, 5) g WHERE g > 1;
--> UPDATE 3
DELETE FROM trail;
--> DELETE 4
-- A volatile value is computed where it is read.
CREATE SEQUENCE counter;
--> CREATE SEQUENCE
CREATE OR REPLACE RULE r AS ON UPDATE TO item DO
  (INSERT INTO trail VALUES ('old', old.n); INSERT INTO trail SELECT 'new', n FROM (SELECT new.n) s);
--> CREATE RULE
UPDATE item SET n = nextval('counter') WHERE id = 1 RETURNING n;
--> [n int4]
--> 2
--> UPDATE 1
DELETE FROM trail RETURNING *;
--> [note text | n int8]
--> new | 1
--> old | 1
--> DELETE 2
-- Functions see what the commands have changed.
CREATE FUNCTION trail_length() RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM trail); END $$;
--> CREATE FUNCTION
-- unwrapped: PostgreSQL refuses this rule in WITH
UPDATE item SET n = trail_length() RETURNING *;
--> [id int4 | n int4]
--> 1 | 6
--> 2 | 6
--> 3 | 6
--> UPDATE 3
DELETE FROM trail RETURNING *;
--> [note text | n int8]
--> new | 3
--> new | 3
--> new | 3
--> old | 1
--> old | 1
--> old | 2
--> DELETE 6
CREATE FUNCTION item_count() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM item); END $$;
--> CREATE FUNCTION
CREATE OR REPLACE RULE r AS ON UPDATE TO item WHERE new.n > 0 DO INSERT INTO trail SELECT 'sum', sum(new.n);
--> CREATE RULE
UPDATE item SET n = item_count();
--> UPDATE 3
DELETE FROM trail RETURNING *;
--> [note text | n int8]
--> sum | 9
--> DELETE 1
-- The query of an INSERT sees the inserted rows the second time. NEW ignores BEFORE triggers, and AFTER triggers come first.
CREATE FUNCTION doubled() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.n := new.n * 2; RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER doubled BEFORE INSERT ON item FOR EACH ROW EXECUTE FUNCTION doubled();
--> CREATE TRIGGER
CREATE TRIGGER inserted AFTER INSERT ON item FOR EACH ROW EXECUTE FUNCTION noted();
--> CREATE TRIGGER
CREATE RULE i AS ON INSERT TO item DO INSERT INTO trail VALUES ('item ' || new.id, new.n);
--> CREATE RULE
-- unwrapped: PostgreSQL refuses this rule in WITH
INSERT INTO item SELECT max(id) + 1, 5 FROM item RETURNING *;
--> [id int4 | n int4]
--> 4 | 10
--> INSERT 0 1
DELETE FROM trail RETURNING *;
--> [note text | n int8]
--> inserted | 0
--> item 5 | 5
--> DELETE 2
-- Only the rows and commands that need a serial key draw one.
CREATE TABLE ticket (id serial PRIMARY KEY, n int);
--> CREATE TABLE
CREATE RULE r AS ON INSERT TO ticket WHERE new.n < 0 DO INSTEAD INSERT INTO trail VALUES ('ticket', new.id);
--> CREATE RULE
INSERT INTO ticket (n) VALUES (-1), (1), (2);
--> INSERT 0 2
CREATE OR REPLACE RULE r AS ON INSERT TO ticket DO INSERT INTO trail VALUES ('n', new.n);
--> CREATE RULE
-- unwrapped: PostgreSQL refuses this rule in WITH
INSERT INTO ticket (n) VALUES ((SELECT count(*) FROM ticket));
--> INSERT 0 1
CREATE OR REPLACE RULE r AS ON INSERT TO ticket WHERE EXISTS (SELECT FROM ticket WHERE n = new.n) DO INSTEAD NOTHING;
--> CREATE RULE
INSERT INTO ticket (n) SELECT least(g, 3) FROM generate_series(1, 7) g;
--> INSERT 0 5
SELECT * FROM ticket;
--> [id int4 | n int4]
--> 1 | 1
--> 2 | 2
--> 4 | 2
--> 5 | 3
--> 6 | 3
--> 7 | 3
--> 8 | 3
--> 9 | 3
DELETE FROM trail RETURNING *;
--> [note text | n int8]
--> n | 3
--> ticket | 3
--> DELETE 2
-- The action of a foreign key runs the commands for each parent row.
CREATE TABLE piece (id int PRIMARY KEY, item int REFERENCES item ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO piece VALUES (1, 1), (2, 1), (3, 2), (4, 4);
--> INSERT 0 4
CREATE RULE r AS ON DELETE TO piece DO INSERT INTO trail SELECT 'pieces', count(old.id);
--> CREATE RULE
CREATE RULE kept AS ON DELETE TO piece WHERE old.id = 4 DO INSTEAD NOTHING;
--> CREATE RULE
DELETE FROM item WHERE id < 4;
--> DELETE 3
DELETE FROM trail RETURNING *;
--> [note text | n int8]
--> pieces | 0
--> pieces | 1
--> pieces | 2
--> DELETE 3
-- A statement that waits for a row changes no rows that its rule has missed.
CREATE TABLE seat (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO seat VALUES (1, 0);
--> INSERT 0 1
CREATE TABLE tally (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO tally VALUES (1, 0), (2, 0);
--> INSERT 0 2
CREATE RULE r AS ON UPDATE TO seat DO UPDATE tally SET n = n + 1 WHERE id = old.id;
--> CREATE RULE
-- session: b
BEGIN;
--> BEGIN
UPDATE tally SET n = 0 WHERE id = 1;
--> UPDATE 1
-- session: main
UPDATE seat SET n = n + 1;
--> waits
-- session: b
INSERT INTO seat VALUES (2, 0);
--> INSERT 0 1
COMMIT;
--> COMMIT
-- session: main
\answer
--> UPDATE 1
SELECT * FROM seat JOIN tally USING (id);
--> [id int4 | n int4 | n int4]
--> 1 | 1 | 1
--> 2 | 0 | 0
DELETE FROM item;
--> DELETE 1
CREATE OR REPLACE RULE r AS ON INSERT TO ticket DO INSERT INTO trail VALUES (new.id, new.id);
--> CREATE RULE
INSERT INTO ticket (n) VALUES (9);
--> INSERT 0 1
-- differs: PostgreSQL draws a number for each of the two reads
--< ERROR 0A000: a volatile value for column "id" is not supported with rule "r"
CREATE OR REPLACE RULE r AS ON INSERT TO ticket DO INSERT INTO trail SELECT 'id', new.id FROM seat;
--> CREATE RULE
INSERT INTO ticket (n) VALUES (9);
--> INSERT 0 1
-- differs: PostgreSQL draws a number for each row of the join
--< ERROR 0A000: a volatile value for column "id" is not supported with rule "r"
