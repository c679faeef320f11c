-- The same migration runs in two schemas at once. Neither waits, although a body calls a name that both schemas have.
CREATE SCHEMA north;
SET search_path = north;
CREATE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION price(int) RETURNS int LANGUAGE sql AS 'SELECT rate($1)';
BEGIN;
CREATE OR REPLACE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1 * 2';
-- session: b
CREATE SCHEMA south;
SET search_path = south;
CREATE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION price(int) RETURNS int LANGUAGE sql AS 'SELECT rate($1)';
BEGIN;
CREATE OR REPLACE FUNCTION rate(int) RETURNS int LANGUAGE sql AS 'SELECT $1 * 3';
CREATE VIEW offer AS SELECT price(1);
-- session: main
CREATE TABLE item (n int DEFAULT price(1));
COMMIT;
INSERT INTO item DEFAULT VALUES RETURNING n;
-- session: b
COMMIT;
SELECT * FROM offer;
-- A new label changes no stored name, so a new index does not wait for it.
CREATE TYPE state AS ENUM ('new');
CREATE TABLE sale (id int, state state);
BEGIN;
ALTER TYPE state ADD VALUE 'paid';
-- session: main
CREATE INDEX ON south.sale (id) WHERE state = 'new';
-- session: b
COMMIT;
