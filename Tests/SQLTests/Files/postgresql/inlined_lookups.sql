-- STABLE functions that look up one value, and become subqueries.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE TABLE wallet (id int PRIMARY KEY, owner varchar(9), balance numeric(7, 2), share int);
--> CREATE TABLE
CREATE TABLE entry (id int PRIMARY KEY, wallet_id int, amount int);
--> CREATE TABLE
INSERT INTO wallet SELECT g, 'o' || g % 3, g * 1.25, g - 3 FROM generate_series(1, 6) g;
--> INSERT 0 6
INSERT INTO entry SELECT g, nullif(g % 8, 0), g * 10 FROM generate_series(1, 12) g;
--> INSERT 0 12
CREATE FUNCTION balance_of(wanted int) RETURNS int STABLE LANGUAGE plpgsql AS
  'BEGIN RETURN (SELECT balance FROM wallet WHERE id = wanted); END';
--> CREATE FUNCTION
CREATE FUNCTION owner_of(id int) RETURNS text STABLE LANGUAGE sql AS 'SELECT owner FROM wallet w WHERE w.id = owner_of.id';
--> CREATE FUNCTION
CREATE FUNCTION total(int) RETURNS bigint STABLE LANGUAGE sql AS 'SELECT sum(amount) FROM entry WHERE wallet_id = $1';
--> CREATE FUNCTION
CREATE FUNCTION entries(int) RETURNS bigint STABLE STRICT LANGUAGE sql RETURN (SELECT count(*) FROM entry WHERE wallet_id = $1);
--> CREATE FUNCTION
CREATE FUNCTION ratio(int) RETURNS int STABLE LANGUAGE sql BEGIN ATOMIC SELECT 12 / share FROM wallet WHERE id = $1; END;
--> CREATE FUNCTION
CREATE FUNCTION share_of(int) RETURNS positive STABLE LANGUAGE sql AS 'SELECT share FROM wallet WHERE id = $1';
--> CREATE FUNCTION
CREATE FUNCTION repeated(x int) RETURNS bigint STABLE LANGUAGE sql AS 'SELECT sum(x) FROM wallet';
--> CREATE FUNCTION
SELECT id, balance_of(wallet_id), owner_of(wallet_id), total(wallet_id), entries(wallet_id), repeated(id) FROM entry;
--> [id int4 | balance_of int4 | owner_of text | total int8 | entries int8 | repeated int8]
--> 1 | 1 | o1 | 100 | 2 | 6
--> 10 | 3 | o2 | 120 | 2 | 60
--> 11 | 4 | o0 | 140 | 2 | 66
--> 12 | 5 | o1 | 160 | 2 | 72
--> 2 | 3 | o2 | 120 | 2 | 12
--> 3 | 4 | o0 | 140 | 2 | 18
--> 4 | 5 | o1 | 160 | 2 | 24
--> 5 | 6 | o2 | 50 | 1 | 30
--> 6 | 8 | o0 | 60 | 1 | 36
--> 7 | NULL | NULL | 70 | 1 | 42
--> 8 | NULL | NULL | NULL | NULL | 48
--> 9 | 1 | o1 | 100 | 2 | 54
SELECT id FROM entry WHERE balance_of(wallet_id) > 4 ORDER BY balance_of(wallet_id), id LIMIT 3;
--> [id int4]
--> 4
--> 12
--> 5
SELECT w.id, e.id, entries(e.wallet_id), total(e.wallet_id) FROM wallet w LEFT JOIN entry e ON e.id = w.id * 4;
--> [id int4 | id int4 | entries int8 | total int8]
--> 1 | 4 | 2 | 160
--> 2 | 8 | NULL | NULL
--> 3 | 12 | 2 | 160
--> 4 | NULL | NULL | NULL
--> 5 | NULL | NULL | NULL
--> 6 | NULL | NULL | NULL
SELECT id, (SELECT max(balance_of(e.wallet_id + w.id)) FROM entry e) FROM wallet w;
--> [id int4 | max int4]
--> 1 | 8
--> 2 | 8
--> 3 | 8
--> 4 | 8
--> 5 | 8
--> 6 | NULL
SELECT g, balance_of(g), balance_of(balance_of(g)) FROM generate_series(0, 7) g;
--> [g int4 | balance_of int4 | balance_of int4]
--> 0 | NULL | NULL
--> 1 | 1 | 1
--> 2 | 3 | 4
--> 3 | 4 | 5
--> 4 | 5 | 6
--> 5 | 6 | 8
--> 6 | 8 | NULL
--> 7 | NULL | NULL
SELECT id, balance_of(id) FROM wallet WHERE id < 3 FOR UPDATE;
--> [id int4 | balance_of int4]
--> 1 | 1
--> 2 | 3
-- The call must still be found in GROUP BY and DISTINCT.
SELECT owner_of(wallet_id), count(*), sum(balance_of(wallet_id)) FROM entry GROUP BY owner_of(wallet_id);
--> [owner_of text | count int8 | sum int8]
--> NULL | 2 | NULL
--> o0 | 3 | 16
--> o1 | 4 | 12
--> o2 | 3 | 12
SELECT owner_of(wallet_id), count(*) FROM entry GROUP BY 1;
--> [owner_of text | count int8]
--> NULL | 2
--> o0 | 3
--> o1 | 4
--> o2 | 3
SELECT owner_of(wallet_id + 1), balance_of(max(id) - 6) FROM entry GROUP BY wallet_id + 1;
--> [owner_of text | balance_of int4]
--> NULL | 1
--> NULL | 3
--> NULL | NULL
--> o0 | 5
--> o0 | NULL
--> o1 | 6
--> o2 | 4
--> o2 | 8
SELECT DISTINCT owner_of(wallet_id) FROM entry ORDER BY owner_of(wallet_id);
--> [owner_of text]
--> o0
--> o1
--> o2
--> NULL
SELECT DISTINCT ON (owner_of(wallet_id)) owner_of(wallet_id), id FROM entry ORDER BY owner_of(wallet_id), id;
--> [owner_of text | id int4]
--> o0 | 3
--> o1 | 1
--> o2 | 2
--> NULL | 7
SELECT owner_of(wallet_id), count(*) FROM entry;
--> ERROR 42803: column "entry.wallet_id" must appear in the GROUP BY clause or be used in an aggregate function
SELECT owner_of(wallet_id), count(*) FROM entry GROUP BY ROLLUP (owner_of(wallet_id));
--> [owner_of text | count int8]
--> NULL | 12
--> NULL | 2
--> o0 | 3
--> o1 | 4
--> o2 | 3
SELECT wallet_id, owner_of(wallet_id), sum(total(wallet_id)) FROM entry GROUP BY ROLLUP (wallet_id), owner_of(wallet_id);
--> [wallet_id int4 | owner_of text | sum numeric]
--> 1 | o1 | 200
--> 2 | o2 | 240
--> 3 | o0 | 280
--> 4 | o1 | 320
--> 5 | o2 | 50
--> 6 | o0 | 60
--> 7 | NULL | 70
--> NULL | NULL | 70
--> NULL | NULL | NULL
--> NULL | o0 | 340
--> NULL | o1 | 520
--> NULL | o2 | 290
SELECT owner_of(id), owner_of(id) FROM wallet ORDER BY owner_of;
--> [owner_of text | owner_of text]
--> o0 | o0
--> o0 | o0
--> o1 | o1
--> o1 | o1
--> o2 | o2
--> o2 | o2
-- The result has no length or scale of the column. That of a function which PostgreSQL inlines has.
CREATE FUNCTION exact(int) RETURNS numeric STABLE LANGUAGE sql AS 'SELECT balance FROM wallet WHERE id = $1';
--> CREATE FUNCTION
CREATE FUNCTION named(int) RETURNS varchar STABLE LANGUAGE sql AS 'SELECT owner FROM wallet WHERE id = $1';
--> CREATE FUNCTION
CREATE FUNCTION same(numeric) RETURNS numeric IMMUTABLE LANGUAGE sql AS 'SELECT $1';
--> CREATE FUNCTION
CREATE TABLE made AS SELECT id, exact(id), named(id), same(balance) FROM wallet WHERE id < 3;
--> SELECT 2
UPDATE made SET exact = exact / 8, same = same / 8, named = repeat(named, 9) RETURNING *;
--> [id int4 | exact numeric | named varchar | same numeric(7,2)]
--> 1 | 0.15625000000000000000 | o1o1o1o1o1o1o1o1o1 | 0.16
--> 2 | 0.31250000000000000000 | o2o2o2o2o2o2o2o2o2 | 0.31
--> UPDATE 2
CREATE DOMAIN required AS int NOT NULL;
--> CREATE DOMAIN
CREATE FUNCTION some_share(int) RETURNS required STABLE LANGUAGE sql AS 'SELECT share FROM wallet WHERE id = $1';
--> CREATE FUNCTION
SELECT id, some_share(id) FROM entry;
--> [id int4 | some_share int4]
--> 1 | -2
--> 10 | NULL
--> 11 | NULL
--> 12 | NULL
--> 2 | -1
--> 3 | 0
--> 4 | 1
--> 5 | 2
--> 6 | 3
--> 7 | NULL
--> 8 | NULL
--> 9 | NULL
-- Errors come only from the calls that are made.
SELECT id, CASE WHEN wallet_id <> 3 THEN ratio(wallet_id) END FROM entry;
--> [id int4 | case int4]
--> 1 | -6
--> 10 | -12
--> 11 | NULL
--> 12 | 12
--> 2 | -12
--> 3 | NULL
--> 4 | 12
--> 5 | 6
--> 6 | 4
--> 7 | NULL
--> 8 | NULL
--> 9 | -6
CREATE FUNCTION ratios(int) RETURNS bigint STABLE LANGUAGE sql AS 'SELECT sum(12 / share) FROM wallet WHERE id = $1';
--> CREATE FUNCTION
SELECT id, CASE WHEN wallet_id <> 3 THEN ratios(wallet_id) END FROM entry;
--> [id int4 | case int8]
--> 1 | -6
--> 10 | -12
--> 11 | NULL
--> 12 | 12
--> 2 | -12
--> 3 | NULL
--> 4 | 12
--> 5 | 6
--> 6 | 4
--> 7 | NULL
--> 8 | NULL
--> 9 | -6
SELECT id, CASE WHEN share <> 0 THEN total(6 / share) END, CASE WHEN share <> 0 THEN owner_of(6 / share) END FROM wallet;
--> [id int4 | case int8 | case text]
--> 1 | NULL | NULL
--> 2 | NULL | NULL
--> 3 | NULL | NULL
--> 4 | 60 | o0
--> 5 | 140 | o0
--> 6 | 120 | o2
SELECT id, CASE WHEN wallet_id <> 3 THEN balance_of(6 / (wallet_id - 3)) END FROM entry;
--> [id int4 | case int4]
--> 1 | NULL
--> 10 | NULL
--> 11 | NULL
--> 12 | 8
--> 2 | NULL
--> 3 | NULL
--> 4 | 8
--> 5 | 4
--> 6 | 3
--> 7 | 1
--> 8 | NULL
--> 9 | NULL
SELECT sum(balance_of(6 / (wallet_id - 3))) FILTER (WHERE wallet_id <> 3) FROM entry;
--> [sum int8]
--> 24
SELECT id, ratio(wallet_id) FROM entry WHERE wallet_id > 3;
--> [id int4 | ratio int4]
--> 12 | 12
--> 4 | 12
--> 5 | 6
--> 6 | 4
--> 7 | NULL
SELECT id, ratio(wallet_id) FROM entry;
--> ERROR 22012: division by zero
SELECT id, share_of(wallet_id) FROM entry WHERE wallet_id > 3;
--> [id int4 | share_of int4]
--> 12 | 1
--> 4 | 1
--> 5 | 2
--> 6 | 3
--> 7 | NULL
SELECT id, share_of(wallet_id) FROM entry;
--> ERROR 23514: value for domain positive violates check constraint "positive_check"
-- With several rows, a SQL function takes the first, and a subquery fails.
CREATE FUNCTION some_wallet(int) RETURNS int STABLE LANGUAGE sql AS 'SELECT wallet_id FROM entry WHERE wallet_id = $1';
--> CREATE FUNCTION
CREATE FUNCTION only_wallet(int) RETURNS int STABLE LANGUAGE plpgsql AS
  'BEGIN RETURN (SELECT wallet_id FROM entry WHERE wallet_id = $1); END';
--> CREATE FUNCTION
SELECT id, some_wallet(id) FROM wallet;
--> [id int4 | some_wallet int4]
--> 1 | 1
--> 2 | 2
--> 3 | 3
--> 4 | 4
--> 5 | 5
--> 6 | 6
SELECT id, only_wallet(id) FROM wallet;
--> ERROR 21000: more than one row returned by a subquery used as an expression
-- unpartitioned: it has an heir
CREATE TABLE parent (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE heir () INHERITS (parent);
--> CREATE TABLE
INSERT INTO parent VALUES (1, 7);
--> INSERT 0 1
INSERT INTO heir VALUES (1, 7);
--> INSERT 0 1
CREATE FUNCTION inherited(int) RETURNS int STABLE LANGUAGE sql AS 'SELECT n FROM parent WHERE id = $1';
--> CREATE FUNCTION
SELECT id, inherited(id) FROM wallet;
--> [id int4 | inherited int4]
--> 1 | 7
--> 2 | NULL
--> 3 | NULL
--> 4 | NULL
--> 5 | NULL
--> 6 | NULL
-- In SQL the column wins; in PL/pgSQL the name is ambiguous.
CREATE FUNCTION hidden(share int) RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM wallet WHERE id > share';
--> CREATE FUNCTION
CREATE FUNCTION ambiguous(share int) RETURNS bigint STABLE LANGUAGE plpgsql AS
  'BEGIN RETURN (SELECT count(*) FROM wallet WHERE id > share); END';
--> CREATE FUNCTION
SELECT id, hidden(id) FROM wallet;
--> [id int4 | hidden int8]
--> 1 | 6
--> 2 | 6
--> 3 | 6
--> 4 | 6
--> 5 | 6
--> 6 | 6
SELECT id, ambiguous(id) FROM wallet;
--> ERROR 42702: column reference "share" is ambiguous
-- The statement's WITH does not hide the function's table.
WITH wallet AS (SELECT 1 AS id, 99 AS balance) SELECT balance_of(id) FROM wallet;
--> [balance_of int4]
--> 1
-- It sees the rows from before the statement, whoever changes them.
UPDATE wallet SET balance = balance_of(id - 1) RETURNING id, balance, balance_of(id);
--> [id int4 | balance numeric(7,2) | balance_of int4]
--> 1 | NULL | 1
--> 2 | 1.00 | 3
--> 3 | 3.00 | 4
--> 4 | 4.00 | 5
--> 5 | 5.00 | 6
--> 6 | 6.00 | 8
--> UPDATE 6
INSERT INTO wallet (id, balance) SELECT g, balance_of(g - 1) FROM generate_series(7, 9) g RETURNING id, balance;
--> [id int4 | balance numeric(7,2)]
--> 7 | 6.00
--> 8 | NULL
--> 9 | NULL
--> INSERT 0 3
INSERT INTO wallet (id) VALUES (3), (4) ON CONFLICT (id) DO UPDATE SET balance = balance_of(excluded.id - 1) RETURNING id, balance;
--> [id int4 | balance numeric(7,2)]
--> 3 | 1.00
--> 4 | 3.00
--> INSERT 0 2
MERGE INTO wallet w USING entry e ON e.id = w.id WHEN MATCHED THEN UPDATE SET share = balance_of(e.wallet_id);
--> MERGE 9
CREATE FUNCTION bump(wanted int) RETURNS int LANGUAGE sql AS 'UPDATE wallet SET balance = 50 WHERE id = wanted + 1 RETURNING id';
--> CREATE FUNCTION
SELECT id, bump(id), balance_of(id) FROM entry ORDER BY id;
--> [id int4 | bump int4 | balance_of int4]
--> 1 | 2 | NULL
--> 2 | 3 | 1
--> 3 | 4 | 1
--> 4 | 5 | 3
--> 5 | 6 | 5
--> 6 | 7 | 6
--> 7 | 8 | 6
--> 8 | 9 | NULL
--> 9 | NULL | NULL
--> 10 | NULL | NULL
--> 11 | NULL | NULL
--> 12 | NULL | NULL
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE wallet SET balance = balance + 1; RETURN NEW; END';
--> CREATE FUNCTION
CREATE TRIGGER book BEFORE UPDATE ON entry FOR EACH ROW EXECUTE FUNCTION book();
--> CREATE TRIGGER
UPDATE entry SET amount = balance_of(wallet_id) WHERE id < 5 RETURNING id, amount;
--> [id int4 | amount int4]
--> 1 | NULL
--> 2 | 50
--> 3 | 50
--> 4 | 50
--> UPDATE 4
DELETE FROM entry WHERE total(wallet_id) > 150 RETURNING id;
--> [id int4]
--> 11
--> 12
--> 3
--> 4
--> DELETE 4
SELECT * FROM wallet;
--> [id int4 | owner varchar(9) | balance numeric(7,2) | share int4]
--> 1 | o1 | NULL | NULL
--> 2 | o2 | 54.00 | 1
--> 3 | o0 | 54.00 | 1
--> 4 | o1 | 54.00 | 3
--> 5 | o2 | 54.00 | 5
--> 6 | o0 | 54.00 | 6
--> 7 | NULL | 54.00 | 6
--> 8 | NULL | 54.00 | NULL
--> 9 | NULL | 54.00 | NULL
-- Privileges matter only if it is called, and policies apply.
CREATE ROLE clerk;
--> CREATE ROLE
GRANT SELECT ON entry TO clerk;
--> GRANT
SET ROLE clerk;
--> SET
SELECT id, CASE WHEN id > 99 THEN balance_of(id) END FROM entry;
--> [id int4 | case int4]
--> 1 | NULL
--> 10 | NULL
--> 2 | NULL
--> 5 | NULL
--> 6 | NULL
--> 7 | NULL
--> 8 | NULL
--> 9 | NULL
SELECT id, balance_of(id) FROM entry;
--> ERROR 42501: permission denied for table wallet
RESET ROLE;
--> RESET
GRANT SELECT ON wallet TO clerk;
--> GRANT
ALTER TABLE wallet ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY even ON wallet USING (id % 2 = 0);
--> CREATE POLICY
SET ROLE clerk;
--> SET
SELECT id, balance_of(id) FROM entry;
--> [id int4 | balance_of int4]
--> 1 | NULL
--> 10 | NULL
--> 2 | 54
--> 5 | NULL
--> 6 | 54
--> 7 | NULL
--> 8 | 54
--> 9 | NULL
RESET ROLE;
--> RESET
SELECT id, balance_of(id) FROM entry;
--> [id int4 | balance_of int4]
--> 1 | NULL
--> 10 | NULL
--> 2 | 54
--> 5 | 54
--> 6 | 54
--> 7 | 54
--> 8 | 54
--> 9 | 54
REVOKE EXECUTE ON FUNCTION balance_of FROM PUBLIC;
--> REVOKE
SET ROLE clerk;
--> SET
SELECT id, balance_of(id) FROM entry;
--> ERROR 42501: permission denied for function balance_of
RESET ROLE;
--> RESET
CREATE OR REPLACE FUNCTION balance_of(wanted int) RETURNS int STABLE LANGUAGE sql AS 'SELECT -id FROM wallet WHERE id = wanted';
--> CREATE FUNCTION
SELECT id, balance_of(id) FROM entry;
--> [id int4 | balance_of int4]
--> 1 | -1
--> 10 | NULL
--> 2 | -2
--> 5 | -5
--> 6 | -6
--> 7 | -7
--> 8 | -8
--> 9 | -9
-- A sum that no call reads cannot overflow.
CREATE TABLE reading (id int PRIMARY KEY, meter int, value float8);
--> CREATE TABLE
INSERT INTO reading VALUES (1, 2, 1.5), (2, 2, 2), (3, 99, 1e308), (4, 99, 1e308);
--> INSERT 0 4
CREATE FUNCTION total_of(wanted int) RETURNS float8 STABLE LANGUAGE sql AS 'SELECT sum(value) FROM reading WHERE meter = wanted';
--> CREATE FUNCTION
SELECT id, total_of(id) FROM entry WHERE id < 6;
--> [id int4 | total_of float8]
--> 1 | NULL
--> 2 | 3.5
--> 5 | NULL
