-- Rules and restarts draw no numbers from a sequence that no row gets.
CREATE TABLE ticket (id serial PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE trail (id int, n int);
--> CREATE TABLE
CREATE RULE r AS ON INSERT TO ticket DO INSTEAD INSERT INTO trail SELECT new.id, new.n WHERE new.n > 0;
--> CREATE RULE
INSERT INTO ticket (n) VALUES (0);
--> INSERT 0 0
INSERT INTO ticket (n) VALUES (0), (1), (0), (2);
--> INSERT 0 2
INSERT INTO ticket (n) SELECT 3 * g FROM generate_series(-1, 1) g;
--> INSERT 0 1
CREATE FUNCTION draw(base int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN base + nextval('ticket_id_seq'); END $$;
--> CREATE FUNCTION
PREPARE add (int, int) AS INSERT INTO ticket VALUES (draw($1), $2);
--> PREPARE
EXECUTE add(100, 0);
--> INSERT 0 0
EXECUTE add(200, 4);
--> INSERT 0 1
EXECUTE add(300, 5);
--> INSERT 0 1
DELETE FROM trail RETURNING *;
--> [id int4 | n int4]
--> 1 | 1
--> 2 | 2
--> 204 | 4
--> 3 | 3
--> 305 | 5
--> DELETE 5
-- A further rule leaves out a row.
CREATE OR REPLACE RULE r AS ON INSERT TO ticket DO INSTEAD INSERT INTO trail VALUES (new.*);
--> CREATE RULE
CREATE RULE r AS ON INSERT TO trail WHERE new.n = 0 DO INSTEAD NOTHING;
--> CREATE RULE
INSERT INTO ticket (n) VALUES (0), (6);
--> INSERT 0 1
DROP RULE r ON trail;
--> DROP RULE
SELECT * FROM trail;
--> [id int4 | n int4]
--> 6 | 6
-- The value reads the old row.
CREATE SEQUENCE turn;
--> CREATE SEQUENCE
CREATE TABLE seat (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO seat VALUES (5, 0), (6, 0), (7, 0);
--> INSERT 0 3
CREATE RULE r AS ON UPDATE TO seat DO INSTEAD UPDATE trail SET n = new.n WHERE id = old.id;
--> CREATE RULE
UPDATE seat SET n = 100 * id + nextval('turn');
--> UPDATE 1
SELECT *, currval('turn') FROM trail;
--> [id int4 | n int4 | currval int8]
--> 6 | 601 | 1
-- No row needs the subquery: first in the command, then in the UPDATE itself.
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE old.id = 7 DO INSTEAD INSERT INTO trail VALUES (old.id, new.n);
--> CREATE RULE
UPDATE seat SET n = (SELECT nextval('turn')) WHERE id = 5;
--> UPDATE 1
UPDATE seat SET n = (SELECT nextval('turn')) WHERE id = 7;
--> UPDATE 0
SELECT n FROM seat UNION ALL SELECT n FROM trail;
--> [n int4]
--> 0
--> 0
--> 2
--> 3
--> 601
SELECT nextval('turn');
--> [nextval int8]
--> 4
-- A value that reads another table is computed for all rows.
CREATE OR REPLACE RULE r AS ON UPDATE TO seat DO INSTEAD UPDATE trail SET n = new.n WHERE id = old.id;
--> CREATE RULE
UPDATE seat SET n = g + nextval('turn') FROM generate_series(6, 7) g WHERE g = id;
--> UPDATE 2
UPDATE seat SET n = g + nextval('turn') FROM generate_series(5, 7) g WHERE g = id;
--> UPDATE 2
-- differs: a number would be drawn for the row that the command leaves out, so it is refused
--< ERROR 0A000: this use of a sequence is not supported with rule "r", which leaves out rows
DROP RULE r ON seat;
--> DROP RULE
DELETE FROM seat;
--> DELETE 3
INSERT INTO seat VALUES (5, 0), (6, 0), (7, 0);
--> INSERT 0 3
CREATE SEQUENCE round;
--> CREATE SEQUENCE
-- session: b
BEGIN;
--> BEGIN
UPDATE seat SET n = -1 WHERE id = 7;
--> UPDATE 1
-- session: main
UPDATE seat SET n = nextval('round') WHERE n >= 0;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> UPDATE 2
SELECT n FROM seat;
--> [n int4]
--> -1
--> 1
--> 2
