-- The commands of further rules repeat the client's statement too.
CREATE TABLE ticket (id serial PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE middle (id int, n int);
--> CREATE TABLE
CREATE TABLE trail (note text, n int);
--> CREATE TABLE
CREATE RULE copied AS ON INSERT TO ticket DO ALSO INSERT INTO middle VALUES (new.*);
--> CREATE RULE
CREATE RULE a AS ON INSERT TO middle DO ALSO INSERT INTO trail VALUES ('n', new.n);
--> CREATE RULE
INSERT INTO ticket (n) VALUES (10);
--> INSERT 0 1
CREATE RULE b AS ON INSERT TO middle DO ALSO INSERT INTO trail VALUES ('id', new.id);
--> CREATE RULE
INSERT INTO ticket (n) VALUES (20), (30);
--> INSERT 0 2
INSERT INTO ticket (n) SELECT count(*) FROM trail;
--> INSERT 0 1
SELECT * FROM ticket;
--> [id int4 | n int4]
--> 1 | 10
--> 3 | 20
--> 4 | 30
--> 9 | 5
SELECT * FROM middle;
--> [id int4 | n int4]
--> 10 | 5
--> 2 | 10
--> 5 | 20
--> 6 | 30
DELETE FROM trail RETURNING *;
--> [note text | n int4]
--> id | 11
--> id | 7
--> id | 8
--> n | 10
--> n | 20
--> n | 30
--> n | 5
--> DELETE 7
-- Three levels.
CREATE VIEW front AS SELECT * FROM ticket;
--> CREATE VIEW
CREATE RULE passed AS ON INSERT TO front DO INSTEAD INSERT INTO ticket VALUES (new.id, new.n + 1);
--> CREATE RULE
INSERT INTO front VALUES (nextval('ticket_id_seq'), 40);
--> INSERT 0 1
SELECT t.id, m.id FROM ticket t JOIN middle m USING (n) WHERE n = 41;
--> [id int4 | id int4]
--> 12 | 13
DELETE FROM trail RETURNING *;
--> [note text | n int4]
--> id | 14
--> n | 41
--> DELETE 2
-- An inner command changes what the client's statement finds.
CREATE TABLE wanted (n int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO wanted VALUES (10), (20);
--> INSERT 0 2
CREATE RULE followed AS ON DELETE TO ticket DO ALSO DELETE FROM middle WHERE n = old.n;
--> CREATE RULE
CREATE RULE done AS ON DELETE TO middle DO ALSO DELETE FROM wanted WHERE n = old.n AND n = 10;
--> CREATE RULE
DELETE FROM ticket WHERE n IN (SELECT n FROM wanted);
--> DELETE 1
SELECT n FROM middle;
--> [n int4]
--> 10
--> 30
--> 41
--> 5
DELETE FROM ticket WHERE 1 / (n - 30) = 5;
--> ERROR 22012: division by zero
-- A rule with a condition takes the place of a cascade.
CREATE TABLE owner (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE pet (id int PRIMARY KEY, owner int REFERENCES owner ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO owner VALUES (1);
--> INSERT 0 1
INSERT INTO pet VALUES (1, 1), (2, 1);
--> INSERT 0 2
CREATE RULE freed AS ON DELETE TO pet WHERE old.id = 2 DO INSTEAD UPDATE pet SET owner = NULL WHERE id = old.id;
--> CREATE RULE
DELETE FROM owner;
--> DELETE 1
SELECT * FROM pet;
--> [id int4 | owner int4]
--> 2 | NULL
-- A simple query gets the rows of a rule's SELECT.
CREATE RULE shown AS ON INSERT TO owner DO ALSO SELECT new.id + 1 AS next;
--> CREATE RULE
SET work_mem = '256MB'\; INSERT INTO owner VALUES (2), (3);
--> SET
--> [next int4]
--> 3
--> 4
--> INSERT 0 2
INSERT INTO owner VALUES (4) RETURNING id;
--> [id int4]
--> 4
--> INSERT 0 1
DO 'BEGIN INSERT INTO owner VALUES (5); END';
--> DO
