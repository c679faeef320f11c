-- Volatile values are computed only for the rows that a rule's condition leaves. No answer depends on which row comes first.
CREATE TABLE seat (id int PRIMARY KEY, n int, m int);
--> CREATE TABLE
CREATE TABLE trail (n int);
--> CREATE TABLE
CREATE SEQUENCE turn;
--> CREATE SEQUENCE
INSERT INTO seat SELECT id, 0, 0 FROM generate_series(1, 5) id;
--> INSERT 0 5
CREATE RULE r AS ON UPDATE TO seat WHERE old.id % 2 = 1 DO INSTEAD NOTHING;
--> CREATE RULE
UPDATE seat SET n = nextval('turn'), m = nextval('turn');
--> UPDATE 2
SELECT n, m FROM seat;
--> [n int4 | m int4]
--> 0 | 0
--> 0 | 0
--> 0 | 0
--> 1 | 2
--> 3 | 4
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE old.id = 4 DO INSERT INTO trail VALUES (new.n);
--> CREATE RULE
UPDATE seat SET n = nextval('turn'), m = nextval('turn');
--> UPDATE 5
SELECT n, m FROM seat;
--> [n int4 | m int4]
--> 10 | 11
--> 12 | 13
--> 14 | 15
--> 6 | 7
--> 8 | 9
DELETE FROM trail RETURNING n;
--> [n int4]
--> 5
--> DELETE 1
-- Each value stays with its row, also in a join.
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE new.m > 3 DO INSTEAD INSERT INTO trail VALUES (new.n);
--> CREATE RULE
UPDATE seat SET n = nextval('turn') + 100 * g + 1000 * id, m = g FROM generate_series(1, 5) g WHERE g = 6 - id;
--> UPDATE 3
SELECT id, n / 100 AS hundreds FROM seat;
--> [id int4 | hundreds int4]
--> 1 | 0
--> 2 | 0
--> 3 | 33
--> 4 | 42
--> 5 | 51
SELECT n % 100 AS drawn FROM seat WHERE id > 2;
--> [drawn int4]
--> 18
--> 19
--> 20
DELETE FROM trail RETURNING n % 100 AS drawn;
--> [drawn int4]
--> 16
--> 17
--> DELETE 2
-- The rule replaces only one of a row's matches.
UPDATE seat SET n = 7, m = v.m FROM (VALUES (1, 9), (1, 2), (1, 2), (2, 1), (2, 9)) v (id, m) WHERE v.id = seat.id;
--> UPDATE 2
SELECT * FROM seat WHERE id < 3;
--> [id int4 | n int4 | m int4]
--> 1 | 7 | 2
--> 2 | 7 | 1
DELETE FROM trail RETURNING n;
--> [n int4]
--> 7
--> 7
--> DELETE 2
-- A condition draws its own numbers.
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE new.n % 3 = 0 DO INSTEAD INSERT INTO trail VALUES (new.n);
--> CREATE RULE
UPDATE seat SET n = nextval('turn'), m = -1;
--> UPDATE 3
SELECT n FROM seat WHERE m = -1;
--> [n int4]
--> 30
--> 32
--> 35
DELETE FROM trail RETURNING n;
--> [n int4]
--> 22
--> 25
--> 28
--> DELETE 3
CREATE TABLE ticket (id serial PRIMARY KEY, n int);
--> CREATE TABLE
CREATE RULE r AS ON INSERT TO ticket WHERE new.id % 3 = 0 DO INSTEAD INSERT INTO trail VALUES (new.id);
--> CREATE RULE
INSERT INTO ticket (n) VALUES (1), (2), (3), (4);
--> INSERT 0 2
SELECT * FROM ticket;
--> [id int4 | n int4]
--> 2 | 1
--> 5 | 3
SELECT n FROM trail;
--> [n int4]
--> 10
-- Subqueries see the rows from before the UPDATE. One that names no outer column runs once.
CREATE OR REPLACE RULE r AS ON UPDATE TO seat WHERE old.id < 3 DO INSTEAD INSERT INTO trail VALUES (new.n);
--> CREATE RULE
UPDATE seat SET n = (SELECT nextval('turn') + 0 * id) + 100 * (SELECT count(*) FROM seat WHERE m <> 8), m = 8;
--> UPDATE 3
SELECT n FROM seat WHERE id > 2 UNION ALL SELECT n FROM trail;
--> [n int4]
--> 10
--> 537
--> 538
--> 539
--> 540
--> 541
UPDATE seat SET n = (SELECT nextval('turn'));
--> UPDATE 3
SELECT n FROM seat WHERE id > 2;
--> [n int4]
--> 43
--> 43
--> 43
-- The rule does not fire.
SET session_replication_role = replica;
--> SET
UPDATE seat SET n = nextval('turn');
--> UPDATE 5
SELECT n FROM seat;
--> [n int4]
--> 44
--> 45
--> 46
--> 47
--> 48
RESET session_replication_role;
--> RESET
UPDATE seat SET n = (SELECT nextval('turn')) + nextval('turn');
--> UPDATE 3
-- differs: the subquery must run once, so the values of all rows would be computed
--< ERROR 0A000: a volatile subquery in SET is not supported with the condition of rule "r"
