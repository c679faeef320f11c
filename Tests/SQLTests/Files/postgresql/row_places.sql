-- Rows found by the ctid of other rows, in tables whose ctid is a hash of the key.
CREATE TABLE line (sale int, number int, amount int, PRIMARY KEY (sale, number));
--> CREATE TABLE
CREATE TABLE word (name varchar(10) PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE mixed (a numeric, b uuid, c char(4), d timestamptz, e text COLLATE "en-x-icu", n int, PRIMARY KEY (a, b, c, d, e));
--> CREATE TABLE
CREATE TABLE log (n int, m int);
--> CREATE TABLE
INSERT INTO line SELECT g / 3, g % 3, g FROM generate_series(1, 40) g;
--> INSERT 0 40
INSERT INTO word SELECT 'w' || g, g FROM generate_series(1, 9) g;
--> INSERT 0 9
INSERT INTO mixed SELECT g / 2 * 1.50, md5(g::text)::uuid, 'a ', '2020-01-01', 'E', g FROM generate_series(1, 6) g;
--> INSERT 0 6
INSERT INTO log SELECT g / 4, g FROM generate_series(1, 30) g;
--> INSERT 0 30
DELETE FROM line WHERE ctid = ANY (ARRAY(SELECT ctid FROM line WHERE sale = 1)) RETURNING *;
--> [sale int4 | number int4 | amount int4]
--> 1 | 0 | 3
--> 1 | 1 | 4
--> 1 | 2 | 5
--> DELETE 3
DELETE FROM line WHERE ctid IN (SELECT ctid FROM line ORDER BY amount DESC LIMIT 2) RETURNING 1;
--> [?column? int4]
--> 1
--> 1
--> DELETE 2
UPDATE line SET number = number + 10 WHERE ctid IN (SELECT ctid FROM line WHERE amount IN (6, 10)) RETURNING *;
--> [sale int4 | number int4 | amount int4]
--> 2 | 10 | 6
--> 3 | 11 | 10
--> UPDATE 2
SELECT * FROM line WHERE ctid IN (SELECT DISTINCT ctid FROM line WHERE amount IN (7, 11)) OR amount = 1;
--> [sale int4 | number int4 | amount int4]
--> 0 | 1 | 1
--> 2 | 1 | 7
--> 3 | 2 | 11
SELECT * FROM line WHERE (amount, ctid) IN (SELECT 12, ctid FROM line WHERE sale = 4);
--> [sale int4 | number int4 | amount int4]
--> 4 | 0 | 12
SELECT count(*) FROM line WHERE ctid NOT IN (SELECT ctid FROM line WHERE sale > 2);
--> [count int8]
--> 5
SELECT count(*) FROM line WHERE ctid IN (SELECT min(ctid) FROM line GROUP BY sale);
--> [count int8]
--> 12
SELECT count(*) FROM line WHERE ctid IN (SELECT ctid FROM line WHERE sale = 4 UNION SELECT ctid FROM line WHERE sale = 5);
--> [count int8]
--> 6
SELECT count(*) FROM line WHERE ctid IN (SELECT l.ctid FROM word LEFT JOIN line l ON l.amount = n);
--> [count int8]
--> 6
SELECT n, l.amount FROM word LEFT JOIN line l ON l.amount = n WHERE l.ctid IN (SELECT ctid FROM line WHERE sale = 0);
--> [n int4 | amount int4]
--> 1 | 1
--> 2 | 2
-- One row.
DELETE FROM line WHERE ctid = (SELECT ctid FROM line WHERE amount = 13 LIMIT 1) RETURNING *;
--> [sale int4 | number int4 | amount int4]
--> 4 | 1 | 13
--> DELETE 1
DELETE FROM line WHERE (SELECT ctid FROM line WHERE amount = 14) = ctid RETURNING *;
--> [sale int4 | number int4 | amount int4]
--> 4 | 2 | 14
--> DELETE 1
DELETE FROM line WHERE ctid = (SELECT ctid FROM line WHERE amount = 14);
--> DELETE 0
DELETE FROM line WHERE ctid = (SELECT ctid FROM line WHERE sale = 5);
--> ERROR 21000: more than one row returned by a subquery used as an expression
-- Joins, subqueries and WITH.
DELETE FROM line l USING (SELECT ctid FROM line WHERE sale = 5) s WHERE l.ctid = s.ctid RETURNING l.*;
--> [sale int4 | number int4 | amount int4]
--> 5 | 0 | 15
--> 5 | 1 | 16
--> 5 | 2 | 17
--> DELETE 3
WITH batch AS (SELECT ctid AS place, amount FROM line WHERE sale = 6)
  UPDATE line l SET amount = b.amount + (SELECT count(*) FROM batch) FROM batch b WHERE l.ctid = b.place RETURNING l.*;
--> [sale int4 | number int4 | amount int4]
--> 6 | 0 | 21
--> 6 | 1 | 22
--> 6 | 2 | 23
--> UPDATE 3
WITH batch AS MATERIALIZED (SELECT ctid FROM line WHERE sale = 7), copy AS (SELECT * FROM batch)
  SELECT amount FROM line l WHERE EXISTS (SELECT FROM copy WHERE copy.ctid = l.ctid);
--> [amount int4]
--> 21
--> 22
--> 23
DELETE FROM line WHERE ctid IN (SELECT ctid FROM (SELECT ctid, row_number() OVER (PARTITION BY sale ORDER BY number) AS n FROM line) s WHERE n > 2);
--> DELETE 9
SELECT a.amount, b.amount FROM line a LEFT JOIN line b ON a.ctid = b.ctid AND b.amount > 21 WHERE a.sale = 7;
--> [amount int4 | amount int4]
--> 21 | NULL
--> 22 | 22
-- Locked rows.
DELETE FROM line WHERE ctid IN (SELECT ctid FROM line WHERE sale = 8 LIMIT 5 FOR UPDATE SKIP LOCKED) RETURNING *;
--> [sale int4 | number int4 | amount int4]
--> 8 | 0 | 24
--> 8 | 1 | 25
--> DELETE 2
DELETE FROM line WHERE ctid = (SELECT ctid FROM line WHERE amount = 27 FOR UPDATE) RETURNING *;
--> [sale int4 | number int4 | amount int4]
--> 9 | 0 | 27
--> DELETE 1
WITH batch (place, n) AS (SELECT ctid, amount FROM line WHERE sale = 10 FOR UPDATE)
  DELETE FROM line USING batch WHERE line.ctid = place RETURNING sale, number, n;
--> [sale int4 | number int4 | n int4]
--> 10 | 0 | 30
--> 10 | 1 | 31
--> DELETE 2
WITH batch AS (SELECT ctid, amount FROM line WHERE sale = 11 FOR UPDATE) SELECT (SELECT count(*) FROM jsonb_object_keys(to_jsonb(batch))) FROM batch;
--> [count int8]
--> 2
--> 2
SELECT * FROM line;
--> [sale int4 | number int4 | amount int4]
--> 0 | 1 | 1
--> 0 | 2 | 2
--> 11 | 0 | 33
--> 11 | 1 | 34
--> 12 | 0 | 36
--> 12 | 1 | 37
--> 2 | 1 | 7
--> 2 | 2 | 8
--> 3 | 0 | 9
--> 3 | 2 | 11
--> 4 | 0 | 12
--> 6 | 0 | 21
--> 6 | 1 | 22
--> 7 | 0 | 21
--> 7 | 1 | 22
--> 9 | 1 | 28
-- Other keys, and none.
DELETE FROM word WHERE ctid IN (SELECT ctid FROM word WHERE n < 3) RETURNING *;
--> [name varchar(10) | n int4]
--> w1 | 1
--> w2 | 2
--> DELETE 2
UPDATE word SET name = upper(name) WHERE ctid = ANY (ARRAY(SELECT ctid FROM word WHERE n = 4 FOR UPDATE)) RETURNING *;
--> [name varchar(10) | n int4]
--> W4 | 4
--> UPDATE 1
DELETE FROM mixed WHERE ctid IN (SELECT ctid FROM mixed WHERE n IN (2, 5)) RETURNING n;
--> [n int4]
--> 2
--> 5
--> DELETE 2
SELECT a.n FROM mixed a JOIN mixed b ON a.ctid = b.ctid;
--> [n int4]
--> 1
--> 3
--> 4
--> 6
DELETE FROM log WHERE ctid IN (SELECT ctid FROM log WHERE n = 1 LIMIT 3) RETURNING n;
--> [n int4]
--> 1
--> 1
--> 1
--> DELETE 3
DELETE FROM log WHERE ctid = ANY (ARRAY(SELECT ctid FROM log WHERE m IN (8, 13) FOR UPDATE)) RETURNING *;
--> [n int4 | m int4]
--> 2 | 8
--> 3 | 13
--> DELETE 2
WITH batch AS (SELECT ctid FROM log WHERE m = 20) UPDATE log SET m = 0 FROM batch WHERE log.ctid = batch.ctid RETURNING n;
--> [n int4]
--> 5
--> UPDATE 1
SELECT n, count(*) FROM log GROUP BY n;
--> [n int4 | count int8]
--> 0 | 3
--> 1 | 1
--> 2 | 3
--> 3 | 3
--> 4 | 4
--> 5 | 4
--> 6 | 4
--> 7 | 3
-- Duplicates by an expression, in a table without a key.
CREATE TABLE mails (address text);
--> CREATE TABLE
INSERT INTO mails SELECT CASE g % 2 WHEN 0 THEN 'User' ELSE 'USER' END || g / 3 FROM generate_series(1, 30) g;
--> INSERT 0 30
DELETE FROM mails a USING mails b WHERE a.ctid < b.ctid AND lower(a.address) = lower(b.address);
--> DELETE 19
SELECT count(*), count(DISTINCT lower(address)) FROM mails;
--> [count int8 | count int8]
--> 11 | 11
SELECT count(*), count(b.ctid) FROM mails a LEFT JOIN mails b ON a.ctid <> b.ctid AND length(a.address) = length(b.address) + 1;
--> [count int8 | count int8]
--> 20 | 10
