-- DDL that stores a name, beside DDL that changes what the name means. PostgreSQL stores oids, and does not wait.
CREATE TABLE item (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE FUNCTION first(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
--> CREATE FUNCTION
-- A rename waits for a new default, which then gives 2.
BEGIN;
--> BEGIN
ALTER TABLE item ALTER n SET DEFAULT first(1::int2);
--> ALTER TABLE
-- session: b
ALTER FUNCTION first RENAME TO second;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ALTER FUNCTION
-- session: main
INSERT INTO item (id) VALUES (1) RETURNING n;
--> [n int4]
--> 2
--> INSERT 0 1
-- So does an overload.
BEGIN;
--> BEGIN
ALTER TABLE item ALTER n SET DEFAULT second(1::int2) + 0;
--> ALTER TABLE
-- session: b
CREATE FUNCTION second(x int2) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 99';
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> CREATE FUNCTION
-- session: main
INSERT INTO item (id) VALUES (2) RETURNING n;
--> [n int4]
--> 2
--> INSERT 0 1
-- A new check follows a new body, and refuses the row.
CREATE FUNCTION margin(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
--> CREATE FUNCTION
BEGIN;
--> BEGIN
ALTER TABLE item ADD CHECK (margin(id) > 0);
--> ALTER TABLE
-- session: b
CREATE OR REPLACE FUNCTION margin(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x - 100';
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> CREATE FUNCTION
-- session: main
INSERT INTO item (id) VALUES (3) RETURNING n;
--> ERROR 23514: new row for relation "item" violates check constraint "item_id_check"
-- A default cannot keep the old name of a sequence.
CREATE SEQUENCE ticket;
--> CREATE SEQUENCE
BEGIN;
--> BEGIN
ALTER SEQUENCE ticket RENAME TO token;
--> ALTER SEQUENCE
-- session: b
CREATE TABLE queue (id int, n int DEFAULT nextval('ticket'));
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 42P01: relation "ticket" does not exist
-- session: main
-- A new view follows the rename of a schema.
CREATE SCHEMA shop;
--> CREATE SCHEMA
CREATE VIEW shop.one AS SELECT 1 AS n;
--> CREATE VIEW
BEGIN;
--> BEGIN
CREATE VIEW outside AS SELECT n FROM shop.one;
--> CREATE VIEW
-- session: b
ALTER SCHEMA shop RENAME TO store;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ALTER SCHEMA
-- session: main
SELECT * FROM outside;
--> [n int4]
--> 1
-- A rename that has waited keeps the holder's change: the view gives 6.
CREATE FUNCTION plus(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
--> CREATE FUNCTION
CREATE VIEW total AS SELECT plus(1) AS n;
--> CREATE VIEW
BEGIN;
--> BEGIN
SELECT * FROM total;
--> [n int4]
--> 2
-- session: b
ALTER FUNCTION plus RENAME TO added;
--> waits
-- session: main
CREATE OR REPLACE VIEW total AS SELECT plus(5) AS n;
--> CREATE VIEW
COMMIT;
--> COMMIT
-- session: b
\answer
--> ALTER FUNCTION
-- session: main
SELECT * FROM total;
--> [n int4]
--> 6
-- A view that has waited fails instead of storing an old name.
CREATE FUNCTION early(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x + 1';
--> CREATE FUNCTION
BEGIN;
--> BEGIN
SELECT * FROM total;
--> [n int4]
--> 6
-- session: b
CREATE OR REPLACE VIEW total AS SELECT early(1) AS n;
--> waits
-- session: main
ALTER FUNCTION early RENAME TO late;
--> ALTER FUNCTION
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 42883: function early(integer) does not exist
-- session: main
SELECT * FROM total;
--> [n int4]
--> 6
-- So does a table.
BEGIN;
--> BEGIN
INSERT INTO item (id) VALUES (200) RETURNING n;
--> [n int4]
--> 2
--> INSERT 0 1
-- session: b
CREATE TABLE part (id int, n int DEFAULT late(1) REFERENCES item);
--> waits
-- session: main
ALTER FUNCTION late RENAME TO later;
--> ALTER FUNCTION
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 42883: function late(integer) does not exist
-- session: main
