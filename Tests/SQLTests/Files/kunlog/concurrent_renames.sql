-- DDL that stores a name, beside DDL that changes what the name means. PostgreSQL stores oids, and does not wait.
CREATE TABLE item (id int PRIMARY KEY, n int);
CREATE FUNCTION first(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
-- A rename waits for a new default, which then gives 2.
BEGIN;
ALTER TABLE item ALTER n SET DEFAULT first(1::int2);
-- session: b
ALTER FUNCTION first RENAME TO second;
-- session: main
COMMIT;
-- session: b
\answer
-- session: main
INSERT INTO item (id) VALUES (1) RETURNING n;
-- So does an overload.
BEGIN;
ALTER TABLE item ALTER n SET DEFAULT second(1::int2) + 0;
-- session: b
CREATE FUNCTION second(x int2) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 99';
-- session: main
COMMIT;
-- session: b
\answer
-- session: main
INSERT INTO item (id) VALUES (2) RETURNING n;
-- A new check follows a new body, and refuses the row.
CREATE FUNCTION margin(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
BEGIN;
ALTER TABLE item ADD CHECK (margin(id) > 0);
-- session: b
CREATE OR REPLACE FUNCTION margin(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x - 100';
-- session: main
COMMIT;
-- session: b
\answer
-- session: main
INSERT INTO item (id) VALUES (3) RETURNING n;
-- A default cannot keep the old name of a sequence.
CREATE SEQUENCE ticket;
BEGIN;
ALTER SEQUENCE ticket RENAME TO token;
-- session: b
CREATE TABLE queue (id int, n int DEFAULT nextval('ticket'));
-- session: main
COMMIT;
-- session: b
\answer
-- session: main
-- A new view follows the rename of a schema.
CREATE SCHEMA shop;
CREATE VIEW shop.one AS SELECT 1 AS n;
BEGIN;
CREATE VIEW outside AS SELECT n FROM shop.one;
-- session: b
ALTER SCHEMA shop RENAME TO store;
-- session: main
COMMIT;
-- session: b
\answer
-- session: main
SELECT * FROM outside;
-- A rename that has waited keeps the holder's change: the view gives 6.
CREATE FUNCTION plus(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
CREATE VIEW total AS SELECT plus(1) AS n;
BEGIN;
SELECT * FROM total;
-- session: b
ALTER FUNCTION plus RENAME TO added;
-- session: main
CREATE OR REPLACE VIEW total AS SELECT plus(5) AS n;
COMMIT;
-- session: b
\answer
-- session: main
SELECT * FROM total;
-- A view that has waited fails instead of storing an old name.
CREATE FUNCTION early(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
BEGIN;
SELECT * FROM total;
-- session: b
CREATE OR REPLACE VIEW total AS SELECT early(1) AS n;
-- session: main
ALTER FUNCTION early RENAME TO late;
COMMIT;
-- session: b
\answer
-- session: main
SELECT * FROM total;
-- So does a table.
BEGIN;
INSERT INTO item (id) VALUES (200) RETURNING n;
-- session: b
CREATE TABLE part (id int, n int DEFAULT late(1) REFERENCES item);
-- session: main
ALTER FUNCTION late RENAME TO later;
COMMIT;
-- session: b
\answer
-- session: main
