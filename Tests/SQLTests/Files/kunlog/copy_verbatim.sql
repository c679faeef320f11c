-- COPY VERBATIM keeps the generated values that it gets, and computes the others.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE FUNCTION rate(i int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN LOOP RETURN i * 2; END LOOP; END';
--> CREATE FUNCTION
BEGIN;
--> BEGIN
CREATE TABLE fee (net positive, more int GENERATED ALWAYS AS (net + 1) STORED, gross int GENERATED ALWAYS AS (rate(net)) STORED);
--> CREATE TABLE
CREATE UNIQUE INDEX ON fee (rate(more));
--> CREATE INDEX
COPY fee (net, more, gross) FROM STDIN (VERBATIM);
-1	7	8
\.
--> COPY 1
COPY fee (net, more) FROM STDIN (VERBATIM);
2	9
\.
--> COPY 1
COMMIT;
--> COMMIT
SELECT * FROM fee ORDER BY net;
--> [net int4 | more int4 | gross int4]
--> -1 | 7 | 8
--> 2 | 9 | 4
-- The index has the key of the stored value.
INSERT INTO fee VALUES (6);
--> ERROR 23505: duplicate key value violates unique constraint "fee_rate_idx"
-- The table must be new.
COPY fee FROM STDIN (VERBATIM);
\.
--> ERROR 55000: COPY VERBATIM needs a table that was created in the current transaction
COPY fee TO STDOUT (VERBATIM);
--> ERROR 0A000: COPY verbatim only available using COPY FROM
-- Only a superuser bypasses a domain.
CREATE ROLE clerk;
--> CREATE ROLE
GRANT CREATE ON SCHEMA public TO clerk;
--> GRANT
BEGIN;
--> BEGIN
SET LOCAL ROLE clerk;
--> SET
CREATE TABLE tip (net positive);
--> CREATE TABLE
COPY tip FROM STDIN (VERBATIM);
-1
\.
--> ERROR 23514: value for domain positive violates check constraint "positive_check"
ROLLBACK;
--> ROLLBACK
-- The privilege to insert is not enough.
BEGIN;
--> BEGIN
CREATE TABLE tip (net int);
--> CREATE TABLE
GRANT INSERT ON tip TO clerk;
--> GRANT
SET LOCAL ROLE clerk;
--> SET
COPY tip FROM STDIN (VERBATIM);
\.
--> ERROR 42501: must be owner of table tip
ROLLBACK;
--> ROLLBACK
