-- A volatile function sees the rows that its statement has written so far. The statement's own queries do not.
CREATE TABLE invoice (id int PRIMARY KEY, number int, seen int);
--> CREATE TABLE
CREATE FUNCTION next_number() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT coalesce(max(number), 0) + 1 FROM invoice); END $$;
--> CREATE FUNCTION
INSERT INTO invoice VALUES (1, next_number()), (2, next_number()) RETURNING number;
--> [number int4]
--> 1
--> 2
--> INSERT 0 2
INSERT INTO invoice SELECT n, next_number(), (SELECT count(*) FROM invoice) FROM generate_series(3, 4) n RETURNING *;
--> [id int4 | number int4 | seen int4]
--> 3 | 3 | 2
--> 4 | 4 | 2
--> INSERT 0 2
INSERT INTO invoice SELECT id + 10, next_number() FROM invoice ORDER BY id DESC RETURNING id, number;
--> [id int4 | number int4]
--> 14 | 5
--> 13 | 6
--> 12 | 7
--> 11 | 8
--> INSERT 0 4
INSERT INTO invoice VALUES (21, next_number(), (SELECT count(*) FROM invoice)), (22, next_number(), (SELECT count(*) FROM invoice)) RETURNING *;
--> [id int4 | number int4 | seen int4]
--> 21 | 9 | 8
--> 22 | 10 | 8
--> INSERT 0 2
UPDATE invoice SET number = NULL WHERE id > 10;
--> UPDATE 6
UPDATE invoice SET number = next_number() + id * 0, seen = (SELECT count(number) FROM invoice) WHERE number IS NULL;
--> UPDATE 6
SELECT array_agg(number ORDER BY number), array_agg(DISTINCT seen) FROM invoice WHERE id > 10;
--> [array_agg int4[] | array_agg int4[]]
--> {5,6,7,8,9,10} | {4}
UPDATE invoice SET number = next_number() + (SELECT max(number) FROM invoice) * step FROM (VALUES (1, 100), (2, 100)) v (id, step)
  WHERE v.id = invoice.id;
--> UPDATE 2
SELECT array_agg(number ORDER BY number) FROM invoice WHERE id < 3;
--> [array_agg int4[]]
--> {1011,2012}
TRUNCATE invoice;
--> TRUNCATE TABLE
ALTER TABLE invoice ALTER number SET DEFAULT next_number();
--> ALTER TABLE
INSERT INTO invoice (id) VALUES (1), (2);
--> INSERT 0 2
INSERT INTO invoice (id) SELECT generate_series(3, 4);
--> INSERT 0 2
COPY invoice (id) FROM STDIN;
5
6
\.
--> COPY 2
INSERT INTO invoice (id) VALUES (6), (7), (8) ON CONFLICT DO NOTHING;
--> INSERT 0 2
MERGE INTO invoice USING generate_series(9, 10) n ON id = n WHEN NOT MATCHED THEN INSERT VALUES (n, next_number());
--> MERGE 2
WITH added AS (INSERT INTO invoice (id) VALUES (11), (12) RETURNING number) SELECT * FROM added;
--> [number int4]
--> 11
--> 12
SELECT id, number FROM invoice;
--> [id int4 | number int4]
--> 1 | 1
--> 10 | 10
--> 11 | 11
--> 12 | 12
--> 2 | 2
--> 3 | 3
--> 4 | 4
--> 5 | 5
--> 6 | 6
--> 7 | 7
--> 8 | 8
--> 9 | 9
UPDATE invoice SET number = DEFAULT WHERE id < 3;
--> UPDATE 2
SELECT array_agg(number ORDER BY number) FROM invoice WHERE id < 3;
--> [array_agg int4[]]
--> {13,14}
-- A subquery that names no outer column runs once.
UPDATE invoice SET number = (SELECT next_number()) WHERE id IN (3, 4);
--> UPDATE 2
SELECT count(DISTINCT number) FROM invoice WHERE id IN (3, 4);
--> [count int8]
--> 1
-- In a condition: one of each group of duplicates stays.
CREATE FUNCTION is_repeated(n int) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) > 1 FROM invoice WHERE number = n); END $$;
--> CREATE FUNCTION
DELETE FROM invoice WHERE id > 2 AND is_repeated(number);
--> DELETE 1
UPDATE invoice SET number = 5 WHERE id IN (6, 9);
--> UPDATE 2
UPDATE invoice SET number = -id FROM (VALUES (0), (1), (1)) v (factor) WHERE is_repeated(number * factor);
--> UPDATE 2
SELECT count(*) FILTER (WHERE number < 0) AS changed, count(*), count(DISTINCT number) AS different FROM invoice;
--> [changed int8 | count int8 | different int8]
--> 2 | 11 | 11
-- A failed row undoes the earlier ones.
INSERT INTO invoice (id) VALUES (30), (1);
--> ERROR 23505: duplicate key value violates unique constraint "invoice_pkey"
SELECT count(*) FROM invoice;
--> [count int8]
--> 11
-- A default gets the value that its own row has drawn.
CREATE SEQUENCE post_id;
--> CREATE SEQUENCE
CREATE TABLE post (id int, thread int DEFAULT currval('post_id'));
--> CREATE TABLE
INSERT INTO post (id) SELECT nextval('post_id') FROM generate_series(1, 3);
--> INSERT 0 3
SELECT * FROM post;
--> [id int4 | thread int4]
--> 1 | 1
--> 2 | 2
--> 3 | 3
-- Outside of a block, a query and the function that it calls are one transaction with one snapshot.
CREATE TABLE account (id int PRIMARY KEY, balance int);
--> CREATE TABLE
INSERT INTO account VALUES (1, 100);
--> INSERT 0 1
CREATE FUNCTION store(amount int) RETURNS void LANGUAGE plpgsql AS $$
  BEGIN PERFORM pg_advisory_xact_lock(1); UPDATE account SET balance = amount; END $$;
--> CREATE FUNCTION
-- session: other
SELECT pg_advisory_lock(1);
--> [pg_advisory_lock void]
--> ""
-- session: main
SET default_transaction_isolation = 'repeatable read';
--> SET
SELECT store(balance + 10) FROM account;
--> waits
-- session: other
UPDATE account SET balance = balance + 1;
--> UPDATE 1
SELECT pg_advisory_unlock(1);
--> [pg_advisory_unlock bool]
--> t
-- session: main
\answer
--> ERROR 40001: could not serialize access due to concurrent update
SELECT balance FROM account;
--> [balance int4]
--> 101
-- A function that cannot reach the table locks no further rows, whatever its words mean elsewhere. Views and policies can lead there.
RESET default_transaction_isolation;
--> RESET
CREATE TABLE allowed (id int PRIMARY KEY, v int);
--> CREATE TABLE
INSERT INTO allowed VALUES (1, 1);
--> INSERT 0 1
CREATE VIEW v AS SELECT 1;
--> CREATE VIEW
CREATE FUNCTION is_allowed(x int) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN RETURN EXISTS (SELECT FROM allowed WHERE v = x); END $$;
--> CREATE FUNCTION
-- session: other
BEGIN;
--> BEGIN
UPDATE invoice SET seen = 0 WHERE id = 2;
--> UPDATE 1
-- session: main
SET lock_timeout = '20s';
--> SET
UPDATE invoice SET seen = 1 WHERE is_allowed(id);
--> UPDATE 1
-- session: other
COMMIT;
--> COMMIT
-- session: main
CREATE VIEW invoices AS SELECT count(*)::int AS n FROM invoice;
--> CREATE VIEW
CREATE FUNCTION counted() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT n FROM invoices); END $$;
--> CREATE FUNCTION
INSERT INTO invoice VALUES (40, counted()), (41, counted()) RETURNING id, number;
--> [id int4 | number int4]
--> 40 | 11
--> 41 | 12
--> INSERT 0 2
-- A volatile function runs after the sort, unless it is the operand of an aggregate or a window.
CREATE FUNCTION same(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN n; END';
--> CREATE FUNCTION
CREATE TABLE score (id int PRIMARY KEY, team int, points int);
--> CREATE TABLE
INSERT INTO score VALUES (1, 1, 0), (2, 1, 5), (3, 2, 2), (4, 2, 3);
--> INSERT 0 4
SELECT team, sum(same(points)), array_agg(same(id) ORDER BY id) FROM score GROUP BY team ORDER BY team;
--> [team int4 | sum int8 | array_agg int4[]]
--> 1 | 5 | {1,2}
--> 2 | 5 | {3,4}
SELECT team + 1 AS next, same(team + 1), same(count(*)::int) FROM score GROUP BY team + 1 ORDER BY 1;
--> [next int4 | same int4 | same int4]
--> 2 | 2 | 2
--> 3 | 3 | 2
SELECT id, sum(same(points)) OVER (ORDER BY id), same(id) FROM score ORDER BY id DESC LIMIT 1;
--> [id int4 | sum int8 | same int4]
--> 4 | 10 | 4
SELECT id, CASE WHEN points <> 0 THEN same(10 / points) END AS guarded, coalesce(same(id), 10 / points) FROM score ORDER BY id;
--> [id int4 | guarded int4 | coalesce int4]
--> 1 | NULL | 1
--> 2 | 2 | 2
--> 3 | 5 | 3
--> 4 | 3 | 4
SELECT count(*) FILTER (WHERE a = b) FROM (SELECT random() AS a, random() AS b, same(id) FROM score ORDER BY id) AS drawn;
--> [count int8]
--> 0
CREATE SEQUENCE turn;
--> CREATE SEQUENCE
SELECT team, count(nextval('turn')) FROM score GROUP BY team ORDER BY team;
--> [team int4 | count int8]
--> 1 | 2
--> 2 | 2
SELECT id, nextval('turn') + (SELECT points FROM score s WHERE s.id = score.id) AS n FROM score ORDER BY id DESC LIMIT 2;
--> [id int4 | n int8]
--> 4 | 8
--> 3 | 8
