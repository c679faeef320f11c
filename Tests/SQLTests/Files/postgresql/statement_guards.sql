-- Guards read what a plan writes, whatever command has led to it.
CREATE TABLE source (n int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO source VALUES (1), (2);
--> INSERT 0 2
CREATE MATERIALIZED VIEW chosen AS SELECT n FROM source WHERE n = 1 WITH NO DATA;
--> CREATE MATERIALIZED VIEW
DELETE FROM source WHERE n NOT IN (SELECT n FROM chosen);
--> ERROR 55000: materialized view "chosen" has not been populated
CREATE VIEW over_chosen AS SELECT * FROM chosen;
--> CREATE VIEW
SELECT * FROM over_chosen;
--> ERROR 55000: materialized view "chosen" has not been populated
CREATE MATERIALIZED VIEW later AS SELECT * FROM chosen WITH NO DATA;
--> CREATE MATERIALIZED VIEW
REFRESH MATERIALIZED VIEW later;
--> ERROR 55000: materialized view "chosen" has not been populated
REFRESH MATERIALIZED VIEW chosen;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM over_chosen;
--> [n int4]
--> 1
COPY chosen FROM STDIN;
3
\.
--> ERROR 42809: cannot copy to materialized view "chosen"
WITH added AS (INSERT INTO chosen VALUES (4) RETURNING n) SELECT * FROM added;
--> ERROR 42809: cannot change materialized view "chosen"
REFRESH MATERIALIZED VIEW chosen WITH NO DATA;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM over_chosen;
--> ERROR 55000: materialized view "chosen" has not been populated
-- Each action of a statement needs its own replica identity.
-- unpartitioned: the publication names the table
CREATE TABLE visit (page text UNIQUE, hits int);
--> CREATE TABLE
INSERT INTO visit VALUES ('home', 1);
--> INSERT 0 1
CREATE PUBLICATION visits FOR TABLE visit WITH (publish = 'insert, update');
--> CREATE PUBLICATION
INSERT INTO visit VALUES ('home', 2) ON CONFLICT (page) DO UPDATE SET hits = excluded.hits;
--> ERROR 55000: cannot update table "visit" because it does not have a replica identity and publishes updates
INSERT INTO visit VALUES ('home', 2) ON CONFLICT DO NOTHING;
--> INSERT 0 0
MERGE INTO visit USING (VALUES ('shop')) v (page) ON v.page = visit.page WHEN NOT MATCHED THEN INSERT VALUES (v.page, 1);
--> MERGE 1
MERGE INTO visit USING (VALUES ('shop')) v (page) ON v.page = visit.page WHEN MATCHED THEN DELETE;
--> MERGE 1
ALTER PUBLICATION visits SET (publish = 'insert, delete');
--> ALTER PUBLICATION
MERGE INTO visit USING (VALUES ('home')) v (page) ON v.page = visit.page WHEN MATCHED THEN DELETE;
--> ERROR 55000: cannot delete from table "visit" because it does not have a replica identity and publishes deletes
DROP PUBLICATION visits;
--> DROP PUBLICATION
-- A read-only transaction may change temporary objects, and no others.
CREATE SEQUENCE counter;
--> CREATE SEQUENCE
CREATE TEMP TABLE note (id serial PRIMARY KEY, n int, other bigint);
--> CREATE TABLE
BEGIN READ ONLY;
--> BEGIN
SELECT count(*) FROM source;
--> [count int8]
--> 2
INSERT INTO note (n) SELECT n FROM source;
--> INSERT 0 2
UPDATE note SET n = n + source.n FROM source WHERE source.n = note.n;
--> ERROR 42702: column reference "n" is ambiguous
DELETE FROM note WHERE n = 2;
--> ERROR 25P02: current transaction is aborted, commands ignored until end of transaction block
COMMIT;
--> ROLLBACK
SELECT n FROM note;
--> [n int4]
BEGIN READ ONLY;
--> BEGIN
SELECT nextval('counter');
--> ERROR 25006: cannot execute nextval() in a read-only transaction
ROLLBACK;
--> ROLLBACK
BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
--> BEGIN
SELECT n FROM note;
--> [n int4]
SELECT n FROM note FOR UPDATE;
--> [n int4]
UPDATE note SET n = 5 RETURNING (SELECT sum(n) FROM note);
--> [sum int8]
--> UPDATE 0
SELECT n FROM source FOR UPDATE;
--> ERROR 25006: cannot execute SELECT FOR UPDATE in a read-only transaction
ROLLBACK;
--> ROLLBACK
SET default_transaction_read_only = on;
--> SET
INSERT INTO note (n) VALUES (7);
--> INSERT 0 1
INSERT INTO note (other) VALUES (nextval('counter'));
--> ERROR 25006: cannot execute nextval() in a read-only transaction
INSERT INTO source VALUES (7);
--> ERROR 25006: cannot execute INSERT in a read-only transaction
RESET default_transaction_read_only;
--> RESET
-- Errors show no rows that the role may not read.
CREATE ROLE clerk;
--> CREATE ROLE
-- unpartitioned: an exclusion constraint
CREATE TABLE booking (guest text, days int4range, EXCLUDE USING gist (days WITH &&) DEFERRABLE);
--> CREATE TABLE
INSERT INTO booking VALUES ('other', '[4711,4720)');
--> INSERT 0 1
ALTER TABLE booking ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY own ON booking USING (guest = current_user);
--> CREATE POLICY
GRANT SELECT, INSERT ON booking TO clerk;
--> GRANT
CREATE SCHEMA closed;
--> CREATE SCHEMA
REVOKE ALL ON SCHEMA closed FROM PUBLIC;
--> REVOKE
CREATE FUNCTION closed.secret() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 4711; END $$;
--> CREATE FUNCTION
CREATE FUNCTION told() RETURNS boolean LANGUAGE plpgsql AS $$ DECLARE detail text; BEGIN
    SET CONSTRAINTS ALL DEFERRED;
    INSERT INTO booking VALUES ('clerk', '[1,9000)');
    SET CONSTRAINTS ALL IMMEDIATE;
  EXCEPTION WHEN exclusion_violation THEN
    GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
    RETURN detail LIKE '%4711%';
  END $$;
--> CREATE FUNCTION
SELECT told();
--> [told bool]
--> t
SET ROLE clerk;
--> SET
SELECT told();
--> [told bool]
--> f
PREPARE echo (int) AS SELECT $1 AS value;
--> PREPARE
EXECUTE echo (closed.secret());
--> ERROR 42501: permission denied for schema closed
RESET ROLE;
--> RESET
DROP OWNED BY clerk;
--> DROP OWNED
DROP ROLE clerk;
--> DROP ROLE
-- A statement that is planned again keeps the earlier ones of its message.
CREATE TABLE receipt (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE shelf (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO shelf SELECT g, 0 FROM generate_series(1, 8) g;
--> INSERT 0 8
PREPARE restock AS UPDATE shelf SET n = n + 1;
--> PREPARE
INSERT INTO receipt VALUES (1)\; EXECUTE restock;
--> INSERT 0 1
--> UPDATE 8
SELECT (SELECT count(*) FROM receipt) AS receipts, sum(n) FROM shelf;
--> [receipts int8 | sum int8]
--> 1 | 8
