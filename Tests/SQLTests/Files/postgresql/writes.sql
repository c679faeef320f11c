-- INSERT, UPDATE, DELETE, upserts, COPY, defaults, sequences, constraints.
CREATE TABLE stock (id int PRIMARY KEY, name text NOT NULL, amount int DEFAULT 10 CHECK (amount >= 0), price numeric(8,2), changed timestamp);
--> CREATE TABLE
CREATE TABLE orders (id int PRIMARY KEY, item int, amount int);
--> CREATE TABLE
INSERT INTO stock (id, name) VALUES (1, 'bolt'), (2, 'nut') RETURNING *;
--> [id int4 | name text | amount int4 | price numeric(8,2) | changed timestamp]
--> 1 | bolt | 10 | NULL | NULL
--> 2 | nut | 10 | NULL | NULL
--> INSERT 0 2
INSERT INTO stock VALUES (3, 'gear', DEFAULT, 9.999), (4, 'belt', 0, NULL) RETURNING id, price, price IS NULL AS free, amount * 2 AS twice;
--> [id int4 | price numeric(8,2) | free bool | twice int4]
--> 3 | 10.00 | f | 20
--> 4 | NULL | t | 0
--> INSERT 0 2
INSERT INTO stock SELECT id + 10, upper(name), amount + 1 FROM stock WHERE id < 3;
--> INSERT 0 2
INSERT INTO stock (name, id) VALUES ('chain', 5);
--> INSERT 0 1
INSERT INTO stock VALUES (1, 'again');
--> ERROR 23505: duplicate key value violates unique constraint "stock_pkey"
INSERT INTO stock VALUES (6, NULL);
--> ERROR 23502: null value in column "name" of relation "stock" violates not-null constraint
INSERT INTO stock VALUES (6, 'spring', -1);
--> ERROR 23514: new row for relation "stock" violates check constraint "stock_amount_check"
INSERT INTO stock VALUES (6, 'spring', 1, 1234567.89);
--> ERROR 22003: numeric field overflow
INSERT INTO stock (id, nonsense) VALUES (6, 1);
--> ERROR 42703: column "nonsense" of relation "stock" does not exist
INSERT INTO stock VALUES (6, 'spring', 1, 1, now(), 1);
--> ERROR 42601: INSERT has more expressions than target columns
SELECT * FROM stock ORDER BY id;
--> [id int4 | name text | amount int4 | price numeric(8,2) | changed timestamp]
--> 1 | bolt | 10 | NULL | NULL
--> 2 | nut | 10 | NULL | NULL
--> 3 | gear | 10 | 10.00 | NULL
--> 4 | belt | 0 | NULL | NULL
--> 5 | chain | 10 | NULL | NULL
--> 11 | BOLT | 11 | NULL | NULL
--> 12 | NUT | 11 | NULL | NULL
UPDATE stock SET amount = amount + 5, price = coalesce(price, 1) * 1.1 WHERE id <= 3 RETURNING id, amount, price;
--> [id int4 | amount int4 | price numeric(8,2)]
--> 1 | 15 | 1.10
--> 2 | 15 | 1.10
--> 3 | 15 | 11.00
--> UPDATE 3
UPDATE stock SET amount = amount;
--> UPDATE 7
UPDATE stock SET (name, amount) = ('bolts', 99) WHERE id = 1 RETURNING name, amount;
--> [name text | amount int4]
--> bolts | 99
--> UPDATE 1
UPDATE stock SET amount = DEFAULT, changed = '2024-01-01' WHERE name LIKE 'n%' RETURNING *;
--> [id int4 | name text | amount int4 | price numeric(8,2) | changed timestamp]
--> 2 | nut | 10 | 1.10 | 2024-01-01 00:00:00
--> UPDATE 1
UPDATE stock SET amount = -1 WHERE id = 4;
--> ERROR 23514: new row for relation "stock" violates check constraint "stock_amount_check"
UPDATE stock SET id = 1 WHERE id = 2;
--> ERROR 23505: duplicate key value violates unique constraint "stock_pkey"
UPDATE stock SET id = id + 100 WHERE id > 10 RETURNING id;
--> [id int4]
--> 111
--> 112
--> UPDATE 2
UPDATE stock SET (amount, name) = (SELECT 7, 'seven') WHERE id = 5 RETURNING amount, name, changed IS NULL, tableoid::regclass;
--> [amount int4 | name text | ?column? bool | tableoid regclass]
--> 7 | seven | t | stock
--> UPDATE 1
-- differs in partitions: rows say in which partition they are, as in PostgreSQL
--< [amount int4 | name text | ?column? bool | tableoid regclass]
--< 7 | seven | t | stock_part0
--< UPDATE 1
INSERT INTO orders VALUES (1, 1, 9), (2, 2, 3), (3, 77, 1);
--> INSERT 0 3
UPDATE stock s SET amount = s.amount - o.amount FROM orders o WHERE o.item = s.id RETURNING s.id, s.amount, o.id;
--> [id int4 | amount int4 | id int4]
--> 1 | 90 | 1
--> 2 | 7 | 2
--> UPDATE 2
UPDATE stock SET amount = (SELECT sum(amount) FROM orders) WHERE id = 5 RETURNING amount;
--> [amount int4]
--> 13
--> UPDATE 1
DELETE FROM orders o USING stock s WHERE s.id = o.item AND s.name = 'bolts' RETURNING o.*;
--> [id int4 | item int4 | amount int4]
--> 1 | 1 | 9
--> DELETE 1
DELETE FROM stock WHERE id IN (SELECT item FROM orders) RETURNING name;
--> [name text]
--> nut
--> DELETE 1
DELETE FROM stock WHERE false;
--> DELETE 0
SELECT * FROM stock ORDER BY id;
--> [id int4 | name text | amount int4 | price numeric(8,2) | changed timestamp]
--> 1 | bolts | 90 | 1.10 | NULL
--> 3 | gear | 15 | 11.00 | NULL
--> 4 | belt | 0 | NULL | NULL
--> 5 | seven | 13 | NULL | NULL
--> 111 | BOLT | 11 | NULL | NULL
--> 112 | NUT | 11 | NULL | NULL
INSERT INTO stock VALUES (1, 'new', 1), (7, 'new', 1) ON CONFLICT DO NOTHING RETURNING id;
--> [id int4]
--> 7
--> INSERT 0 1
INSERT INTO stock VALUES (1, 'new', 1), (8, 'new', 1) ON CONFLICT (id) DO UPDATE SET name = excluded.name || '+' || stock.name, amount = stock.amount + 1 RETURNING *;
--> [id int4 | name text | amount int4 | price numeric(8,2) | changed timestamp]
--> 1 | new+bolts | 91 | 1.10 | NULL
--> 8 | new | 1 | NULL | NULL
--> INSERT 0 2
INSERT INTO stock VALUES (1, 'same', 0) ON CONFLICT (id) DO UPDATE SET id = excluded.id RETURNING id, name;
--> [id int4 | name text]
--> 1 | new+bolts
--> INSERT 0 1
INSERT INTO stock VALUES (1, 'never', 0), (9, 'yes', 0) ON CONFLICT (id) DO UPDATE SET name = 'changed' WHERE stock.amount < 0 RETURNING id;
--> [id int4]
--> 9
--> INSERT 0 1
INSERT INTO stock VALUES (20, 'a', 1), (20, 'b', 1) ON CONFLICT (id) DO UPDATE SET name = excluded.name;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO stock VALUES (1, 'x') ON CONFLICT (name) DO NOTHING;
--> ERROR 42P10: there is no unique or exclusion constraint matching the ON CONFLICT specification
INSERT INTO stock VALUES (1, 'x') ON CONFLICT DO UPDATE SET name = 'x';
--> ERROR 42601: ON CONFLICT DO UPDATE requires inference specification or constraint name
CREATE TABLE mail (address text, box int, note text, UNIQUE (address, box));
--> CREATE TABLE
INSERT INTO mail VALUES ('a', 1, 'x'), ('a', NULL, 'y'), ('a', NULL, 'z');
--> INSERT 0 3
INSERT INTO mail VALUES ('a', 1, 'new') ON CONFLICT (box, address) DO UPDATE SET note = excluded.note;
--> INSERT 0 1
INSERT INTO mail VALUES ('a', NULL, 'third') ON CONFLICT (address, box) DO NOTHING;
--> INSERT 0 1
INSERT INTO mail VALUES ('a', 1, 'dup');
--> ERROR 23505: duplicate key value violates unique constraint "mail_address_box_key"
SELECT * FROM mail ORDER BY note;
--> [address text | box int4 | note text]
--> a | 1 | new
--> a | NULL | third
--> a | NULL | y
--> a | NULL | z
CREATE TABLE late (a int, b int);
--> CREATE TABLE
INSERT INTO late VALUES (1, 1), (2, 2);
--> INSERT 0 2
CREATE UNIQUE INDEX late_a ON late (a);
--> CREATE INDEX
INSERT INTO late VALUES (1, 5), (3, 3) ON CONFLICT (a) DO UPDATE SET b = excluded.b;
--> INSERT 0 2
SELECT * FROM late ORDER BY a;
--> [a int4 | b int4]
--> 1 | 5
--> 2 | 2
--> 3 | 3
CREATE TABLE counted (id serial PRIMARY KEY, other int GENERATED ALWAYS AS IDENTITY (START WITH 100 INCREMENT BY 10), v text);
--> CREATE TABLE
INSERT INTO counted (v) VALUES ('a'), ('b'), ('c') RETURNING id, other;
--> [id int4 | other int4]
--> 1 | 100
--> 2 | 110
--> 3 | 120
--> INSERT 0 3
INSERT INTO counted (other, v) VALUES (1, 'd');
--> ERROR 428C9: cannot insert a non-DEFAULT value into column "other"
INSERT INTO counted (other, v) OVERRIDING SYSTEM VALUE VALUES (1, 'd') RETURNING id;
--> [id int4]
--> 4
--> INSERT 0 1
SELECT currval('counted_id_seq'), lastval();
--> [currval int8 | lastval int8]
--> 4 | 4
TRUNCATE counted RESTART IDENTITY;
--> TRUNCATE TABLE
INSERT INTO counted (v) VALUES ('again') RETURNING id, other;
--> [id int4 | other int4]
--> 1 | 100
--> INSERT 0 1
CREATE SEQUENCE tickets START 5 INCREMENT 5 MAXVALUE 15;
--> CREATE SEQUENCE
SELECT nextval('tickets'), nextval('tickets');
--> [nextval int8 | nextval int8]
--> 5 | 10
SELECT setval('tickets', 14, false), nextval('tickets');
--> [setval int8 | nextval int8]
--> 14 | 14
SELECT nextval('tickets');
--> ERROR 2200H: nextval: reached maximum value of sequence "tickets" (15)
CREATE TABLE copied (id int PRIMARY KEY, t text, n numeric, b boolean);
--> CREATE TABLE
COPY copied FROM STDIN;
1	one	1.50	t
2	tab\tand\\	\N	f
3	\N	NaN	\N
\.
--> COPY 3
COPY copied (t, id) FROM STDIN WITH (FORMAT csv, HEADER, NULL 'none');
t,id
"quoted, ""twice""",4
none,5
,6
\.
--> COPY 3
COPY (SELECT * FROM copied ORDER BY id) TO STDOUT;
--> "1\x09one\x091.50\x09t"
--> "2\x09tab\\tand\\\\\x09\\N\x09f"
--> "3\x09\\N\x09NaN\x09\\N"
--> "4\x09quoted, \"twice\"\x09\\N\x09\\N"
--> "5\x09\\N\x09\\N\x09\\N"
--> "6\x09\x09\\N\x09\\N"
--> COPY 6
COPY (SELECT id, t FROM copied ORDER BY id DESC) TO STDOUT WITH (FORMAT csv, HEADER, FORCE_QUOTE (t));
--> "2,\"tab\x09and\\\""
--> 1,"one"
--> 3,
--> 4,"quoted, ""twice"""
--> 5,
--> 6,""
--> id,t
--> COPY 6
COPY copied FROM STDIN;
1	twice	0	t
\.
--> ERROR 23505: duplicate key value violates unique constraint "copied_pkey"
COPY copied FROM STDIN;
9	short
\.
--> ERROR 22P04: missing data for column "n"
SELECT count(*) FROM copied;
--> [count int8]
--> 6
TRUNCATE copied;
--> TRUNCATE TABLE
SELECT count(*) FROM copied;
--> [count int8]
--> 0
DROP TABLE stock, orders, mail, late, counted, copied;
--> DROP TABLE
DROP SEQUENCE tickets;
--> DROP SEQUENCE
CREATE TABLE jobs (id int PRIMARY KEY, state text, at timestamptz, tags text[]);
--> CREATE TABLE
CREATE TABLE archive (id int, state text);
--> CREATE TABLE
INSERT INTO jobs VALUES (1, 'new', '2024-01-01 10:00+00', '{a,"b c"}'), (2, 'done', NULL, NULL), (3, 'new', NULL, '{}');
--> INSERT 0 3
WITH made AS (INSERT INTO jobs VALUES (4, 'new') RETURNING id, state) SELECT id + 1, state FROM made;
--> [?column? int4 | state text]
--> 5 | new
WITH gone AS (DELETE FROM jobs WHERE state = 'done' RETURNING *) INSERT INTO archive SELECT id, state FROM gone RETURNING id;
--> [id int4]
--> 2
--> INSERT 0 1
WITH picked AS (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1), taken AS (UPDATE jobs SET state = 'run' WHERE id IN (SELECT id FROM picked) RETURNING *) SELECT * FROM taken;
--> [id int4 | state text | at timestamptz | tags text[]]
--> 1 | run | 2024-01-01 11:00:00+01 | {a,"b c"}
WITH none AS (DELETE FROM jobs WHERE id = 99 RETURNING id) SELECT count(*) FROM none;
--> [count int8]
--> 0
WITH a AS (INSERT INTO archive VALUES (7, 'x')) SELECT 1;
--> [?column? int4]
--> 1
SELECT * FROM jobs ORDER BY id;
--> [id int4 | state text | at timestamptz | tags text[]]
--> 1 | run | 2024-01-01 11:00:00+01 | {a,"b c"}
--> 3 | new | NULL | {}
--> 4 | new | NULL | NULL
SELECT * FROM archive ORDER BY id;
--> [id int4 | state text]
--> 2 | done
--> 7 | x
DROP TABLE jobs, archive;
--> DROP TABLE
CREATE TABLE copied (id int PRIMARY KEY, name text, n int DEFAULT 5);
--> CREATE TABLE
COPY copied (id, name) FROM STDIN WHERE id + n > 6 AND name <> 'c';
1	a
2	b
3	c
4	\N
\.
--> COPY 1
SELECT * FROM copied;
--> [id int4 | name text | n int4]
--> 2 | b | 5
DROP TABLE copied;
--> DROP TABLE

-- ON COMMIT DELETE ROWS also deletes what WITH and COPY have written.
-- unpartitioned: it is temporary
CREATE TEMP TABLE scratch_pad (n int) ON COMMIT DELETE ROWS;
--> CREATE TABLE
WITH added AS (INSERT INTO scratch_pad VALUES (1) RETURNING n) SELECT n FROM added;
--> [n int4]
--> 1
COPY (INSERT INTO scratch_pad VALUES (2) RETURNING n) TO STDOUT;
--> 2
--> COPY 1
SELECT count(*) FROM scratch_pad;
--> [count int8]
--> 0
