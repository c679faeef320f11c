-- The same migration runs in two schemas at once. Neither waits, although a body calls a name that both schemas have.
CREATE SCHEMA north;
--> CREATE SCHEMA
SET search_path = north;
--> SET
CREATE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1';
--> CREATE FUNCTION
CREATE FUNCTION price(int) RETURNS int LANGUAGE sql AS 'SELECT rate($1)';
--> CREATE FUNCTION
BEGIN;
--> BEGIN
CREATE OR REPLACE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1 * 2';
--> CREATE FUNCTION
-- session: b
CREATE SCHEMA south;
--> CREATE SCHEMA
SET search_path = south;
--> SET
CREATE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1';
--> CREATE FUNCTION
CREATE FUNCTION price(int) RETURNS int LANGUAGE sql AS 'SELECT rate($1)';
--> CREATE FUNCTION
BEGIN;
--> BEGIN
CREATE OR REPLACE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1 * 3';
--> CREATE FUNCTION
CREATE VIEW offer AS SELECT price(1);
--> CREATE VIEW
-- session: main
CREATE TABLE item (n int DEFAULT price(1));
--> CREATE TABLE
COMMIT;
--> COMMIT
INSERT INTO item DEFAULT VALUES RETURNING n;
--> [n int4]
--> 2
--> INSERT 0 1
-- session: b
COMMIT;
--> COMMIT
SELECT * FROM offer;
--> [price int4]
--> 3
-- A new label changes no stored name, so a new index does not wait for it.
CREATE TYPE state AS ENUM ('new');
--> CREATE TYPE
CREATE TABLE sale (id int, state state);
--> CREATE TABLE
BEGIN;
--> BEGIN
ALTER TYPE state ADD VALUE 'paid';
--> ALTER TYPE
-- session: main
CREATE INDEX ON south.sale (id) WHERE state = 'new';
--> CREATE INDEX
-- session: b
COMMIT;
--> COMMIT
