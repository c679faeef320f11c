-- The commands of further rules repeat the client's statement too.
CREATE TABLE ticket (id serial PRIMARY KEY, n int);
CREATE TABLE middle (id int, n int);
CREATE TABLE trail (note text, n int);
CREATE RULE copied AS ON INSERT TO ticket DO ALSO INSERT INTO middle VALUES (new.*);
CREATE RULE a AS ON INSERT TO middle DO ALSO INSERT INTO trail VALUES ('n', new.n);
INSERT INTO ticket (n) VALUES (10);
CREATE RULE b AS ON INSERT TO middle DO ALSO INSERT INTO trail VALUES ('id', new.id);
INSERT INTO ticket (n) VALUES (20), (30);
INSERT INTO ticket (n) SELECT count(*) FROM trail;
SELECT * FROM ticket;
SELECT * FROM middle;
DELETE FROM trail RETURNING *;
-- Three levels.
CREATE VIEW front AS SELECT * FROM ticket;
CREATE RULE passed AS ON INSERT TO front DO INSTEAD INSERT INTO ticket VALUES (new.id, new.n + 1);
INSERT INTO front VALUES (nextval('ticket_id_seq'), 40);
SELECT t.id, m.id FROM ticket t JOIN middle m USING (n) WHERE n = 41;
DELETE FROM trail RETURNING *;
-- An inner command changes what the client's statement finds.
CREATE TABLE wanted (n int PRIMARY KEY);
INSERT INTO wanted VALUES (10), (20);
CREATE RULE followed AS ON DELETE TO ticket DO ALSO DELETE FROM middle WHERE n = old.n;
CREATE RULE done AS ON DELETE TO middle DO ALSO DELETE FROM wanted WHERE n = old.n AND n = 10;
DELETE FROM ticket WHERE n IN (SELECT n FROM wanted);
SELECT n FROM middle;
DELETE FROM ticket WHERE 1 / (n - 30) = 5;
-- A rule with a condition takes the place of a cascade.
CREATE TABLE owner (id int PRIMARY KEY);
CREATE TABLE pet (id int PRIMARY KEY, owner int REFERENCES owner ON DELETE CASCADE);
INSERT INTO owner VALUES (1);
INSERT INTO pet VALUES (1, 1), (2, 1);
CREATE RULE freed AS ON DELETE TO pet WHERE old.id = 2 DO INSTEAD UPDATE pet SET owner = NULL WHERE id = old.id;
DELETE FROM owner;
SELECT * FROM pet;
-- A simple query gets the rows of a rule's SELECT.
CREATE RULE shown AS ON INSERT TO owner DO ALSO SELECT new.id + 1 AS next;
SET work_mem = '256MB'\; INSERT INTO owner VALUES (2), (3);
INSERT INTO owner VALUES (4) RETURNING id;
DO 'BEGIN INSERT INTO owner VALUES (5); END';
