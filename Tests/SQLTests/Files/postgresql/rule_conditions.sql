-- Volatile values are computed only for the rows that a rule's condition leaves. No answer depends on which row comes first.
CREATE TABLE seat (id int PRIMARY KEY, n int, m int);
CREATE TABLE trail (n int);
CREATE SEQUENCE turn;
INSERT INTO seat SELECT id, 0, 0 FROM generate_series(1, 5) id;
CREATE RULE r AS ON UPDATE TO seat WHERE old.id % 2 = 1 DO INSTEAD NOTHING;
UPDATE seat SET n = nextval('turn'), m = nextval('turn');
SELECT n, m FROM seat;
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE old.id = 4 DO INSERT INTO trail VALUES (new.n);
UPDATE seat SET n = nextval('turn'), m = nextval('turn');
SELECT n, m FROM seat;
DELETE FROM trail RETURNING n;
-- Each value stays with its row, also in a join.
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE new.m > 3 DO INSTEAD INSERT INTO trail VALUES (new.n);
UPDATE seat SET n = nextval('turn') + 100 * g + 1000 * id, m = g FROM generate_series(1, 5) g WHERE g = 6 - id;
SELECT id, n / 100 AS hundreds FROM seat;
SELECT n % 100 AS drawn FROM seat WHERE id > 2;
DELETE FROM trail RETURNING n % 100 AS drawn;
-- The rule replaces only one of a row's matches.
UPDATE seat SET n = 7, m = v.m FROM (VALUES (1, 9), (1, 2), (1, 2), (2, 1), (2, 9)) v (id, m) WHERE v.id = seat.id;
SELECT * FROM seat WHERE id < 3;
DELETE FROM trail RETURNING n;
-- A condition draws its own numbers.
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE new.n % 3 = 0 DO INSTEAD INSERT INTO trail VALUES (new.n);
UPDATE seat SET n = nextval('turn'), m = -1;
SELECT n FROM seat WHERE m = -1;
DELETE FROM trail RETURNING n;
CREATE TABLE ticket (id serial PRIMARY KEY, n int);
CREATE RULE r AS ON INSERT TO ticket WHERE new.id % 3 = 0 DO INSTEAD INSERT INTO trail VALUES (new.id);
INSERT INTO ticket (n) VALUES (1), (2), (3), (4);
SELECT * FROM ticket;
SELECT n FROM trail;
-- The rule does not fire.
SET session_replication_role = replica;
UPDATE seat SET n = nextval('turn');
SELECT n FROM seat;
