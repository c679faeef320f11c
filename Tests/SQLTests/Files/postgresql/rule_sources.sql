-- Each command of a rule computes the statement's rows anew.
CREATE TABLE item (id int PRIMARY KEY, n int);
CREATE TABLE trail (note text, n bigint);
INSERT INTO item VALUES (1, 10), (2, 20), (3, 30);
CREATE FUNCTION noted() RETURNS trigger LANGUAGE plpgsql AS
  $$ BEGIN INSERT INTO trail SELECT tg_name, count(*) FROM trail; RETURN NULL; END $$;
-- Without rows, aggregates and statement triggers still run. Several rows of VALUES are one statement.
CREATE TABLE history (id int, n int DEFAULT -1);
CREATE TRIGGER written AFTER INSERT ON history EXECUTE FUNCTION noted();
CREATE TRIGGER updating BEFORE UPDATE ON item EXECUTE FUNCTION noted();
CREATE RULE r AS ON UPDATE TO item DO (INSERT INTO trail SELECT 'count', count(old.id);
  INSERT INTO history VALUES (old.id, DEFAULT), ('0', new.n + (SELECT count(*) FROM history)));
UPDATE item SET n = 0 WHERE id = 9;
UPDATE item SET n = n + 1 WHERE id < 3;
DELETE FROM trail RETURNING *;
SELECT * FROM history;
CREATE OR REPLACE RULE r AS ON UPDATE TO item DO INSTEAD NOTHING;
UPDATE item SET n = 0;
DROP TRIGGER updating ON item;
-- The table is joined only if the rule or WHERE reads it.
CREATE OR REPLACE RULE r AS ON UPDATE TO item DO INSERT INTO trail DEFAULT VALUES;
UPDATE item SET n = n + 1;
UPDATE item SET n = n + 1 WHERE false;
DELETE FROM trail;
UPDATE item SET n = n + 1 WHERE id > 0;
DELETE FROM trail;
UPDATE item SET n = 1 FROM generate_series(1, 5) g WHERE g > 1;
DELETE FROM trail;
-- A volatile value is computed where it is read.
CREATE SEQUENCE counter;
CREATE OR REPLACE RULE r AS ON UPDATE TO item DO
  (INSERT INTO trail VALUES ('old', old.n); INSERT INTO trail SELECT 'new', n FROM (SELECT new.n) s);
UPDATE item SET n = nextval('counter') WHERE id = 1 RETURNING n;
DELETE FROM trail RETURNING *;
-- Functions see what the commands have changed.
CREATE FUNCTION trail_length() RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM trail); END $$;
UPDATE item SET n = trail_length() RETURNING *;
DELETE FROM trail RETURNING *;
CREATE FUNCTION item_count() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM item); END $$;
CREATE OR REPLACE RULE r AS ON UPDATE TO item WHERE new.n > 0 DO INSERT INTO trail SELECT 'sum', sum(new.n);
UPDATE item SET n = item_count();
DELETE FROM trail RETURNING *;
-- The query of an INSERT sees the inserted rows the second time. NEW ignores BEFORE triggers, and AFTER triggers come first.
CREATE FUNCTION doubled() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.n := new.n * 2; RETURN new; END $$;
CREATE TRIGGER doubled BEFORE INSERT ON item FOR EACH ROW EXECUTE FUNCTION doubled();
CREATE TRIGGER inserted AFTER INSERT ON item FOR EACH ROW EXECUTE FUNCTION noted();
CREATE RULE i AS ON INSERT TO item DO INSERT INTO trail VALUES ('item ' || new.id, new.n);
INSERT INTO item SELECT max(id) + 1, 5 FROM item RETURNING *;
DELETE FROM trail RETURNING *;
-- Only the rows and commands that need a serial key draw one.
CREATE TABLE ticket (id serial PRIMARY KEY, n int);
CREATE RULE r AS ON INSERT TO ticket WHERE new.n < 0 DO INSTEAD INSERT INTO trail VALUES ('ticket', new.id);
INSERT INTO ticket (n) VALUES (-1), (1), (2);
CREATE OR REPLACE RULE r AS ON INSERT TO ticket DO INSERT INTO trail VALUES ('n', new.n);
INSERT INTO ticket (n) VALUES ((SELECT count(*) FROM ticket));
CREATE OR REPLACE RULE r AS ON INSERT TO ticket WHERE EXISTS (SELECT FROM ticket WHERE n = new.n) DO INSTEAD NOTHING;
INSERT INTO ticket (n) SELECT least(g, 3) FROM generate_series(1, 7) g;
SELECT * FROM ticket;
DELETE FROM trail RETURNING *;
-- The action of a foreign key runs the commands for each parent row.
CREATE TABLE piece (id int PRIMARY KEY, item int REFERENCES item ON DELETE CASCADE);
INSERT INTO piece VALUES (1, 1), (2, 1), (3, 2), (4, 4);
CREATE RULE r AS ON DELETE TO piece DO INSERT INTO trail SELECT 'pieces', count(old.id);
CREATE RULE kept AS ON DELETE TO piece WHERE old.id = 4 DO INSTEAD NOTHING;
DELETE FROM item WHERE id < 4;
DELETE FROM trail RETURNING *;
-- A statement that waits for a row changes no rows that its rule has missed.
CREATE TABLE seat (id int PRIMARY KEY, n int);
INSERT INTO seat VALUES (1, 0);
CREATE TABLE tally (id int PRIMARY KEY, n int);
INSERT INTO tally VALUES (1, 0), (2, 0);
CREATE RULE r AS ON UPDATE TO seat DO UPDATE tally SET n = n + 1 WHERE id = old.id;
-- session: b
BEGIN;
UPDATE tally SET n = 0 WHERE id = 1;
-- session: main
UPDATE seat SET n = n + 1;
-- session: b
INSERT INTO seat VALUES (2, 0);
COMMIT;
-- session: main
\answer
SELECT * FROM seat JOIN tally USING (id);
DELETE FROM item;
-- differs: PostgreSQL leaves a row without its parent
CREATE OR REPLACE RULE r AS ON INSERT TO ticket DO INSERT INTO trail VALUES (new.id, new.id);
INSERT INTO ticket (n) VALUES (9);
-- differs: PostgreSQL draws a number for each of the two reads
CREATE OR REPLACE RULE r AS ON INSERT TO ticket DO INSERT INTO trail SELECT 'id', new.id FROM seat;
INSERT INTO ticket (n) VALUES (9);
-- differs: PostgreSQL draws a number for each row of the join
