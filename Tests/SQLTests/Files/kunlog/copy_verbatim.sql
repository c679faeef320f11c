-- COPY VERBATIM keeps the generated values that it gets, and computes the others.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION rate(i int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN LOOP RETURN i * 2; END LOOP; END';
BEGIN;
CREATE TABLE fee (net positive, more int GENERATED ALWAYS AS (net + 1) STORED, gross int GENERATED ALWAYS AS (rate(net)) STORED);
CREATE UNIQUE INDEX ON fee (rate(more));
COPY fee (net, more, gross) FROM STDIN (VERBATIM);
-1	7	8
\.
COPY fee (net, more) FROM STDIN (VERBATIM);
2	9
\.
COMMIT;
SELECT * FROM fee ORDER BY net;
-- The index has the key of the stored value.
INSERT INTO fee VALUES (6);
-- The table must be new.
COPY fee FROM STDIN (VERBATIM);
\.
COPY fee TO STDOUT (VERBATIM);
-- Only a superuser bypasses a domain.
CREATE ROLE clerk;
GRANT CREATE ON SCHEMA public TO clerk;
BEGIN;
SET LOCAL ROLE clerk;
CREATE TABLE tip (net positive);
COPY tip FROM STDIN (VERBATIM);
-1
\.
ROLLBACK;
-- The privilege to insert is not enough.
BEGIN;
CREATE TABLE tip (net int);
GRANT INSERT ON tip TO clerk;
SET LOCAL ROLE clerk;
COPY tip FROM STDIN (VERBATIM);
\.
ROLLBACK;
