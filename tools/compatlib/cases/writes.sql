-- INSERT, UPDATE, DELETE, upserts, COPY, defaults, sequences, constraints.
CREATE TABLE stock (id int PRIMARY KEY, name text NOT NULL, amount int DEFAULT 10 CHECK (amount >= 0), price numeric(8,2), changed timestamp);
CREATE TABLE orders (id int PRIMARY KEY, item int, amount int);
INSERT INTO stock (id, name) VALUES (1, 'bolt'), (2, 'nut') RETURNING *;
INSERT INTO stock VALUES (3, 'gear', DEFAULT, 9.999), (4, 'belt', 0, NULL) RETURNING id, price, price IS NULL AS free, amount * 2 AS twice;
INSERT INTO stock SELECT id + 10, upper(name), amount + 1 FROM stock WHERE id < 3;
INSERT INTO stock (name, id) VALUES ('chain', 5);
INSERT INTO stock VALUES (1, 'again');
INSERT INTO stock VALUES (6, NULL);
INSERT INTO stock VALUES (6, 'spring', -1);
INSERT INTO stock VALUES (6, 'spring', 1, 1234567.89);
INSERT INTO stock (id, nonsense) VALUES (6, 1);
INSERT INTO stock VALUES (6, 'spring', 1, 1, now(), 1);
SELECT * FROM stock ORDER BY id;
UPDATE stock SET amount = amount + 5, price = coalesce(price, 1) * 1.1 WHERE id <= 3 RETURNING id, amount, price;
UPDATE stock SET amount = amount;
UPDATE stock SET (name, amount) = ('bolts', 99) WHERE id = 1 RETURNING name, amount;
UPDATE stock SET amount = DEFAULT, changed = '2024-01-01' WHERE name LIKE 'n%' RETURNING *;
UPDATE stock SET amount = -1 WHERE id = 4;
UPDATE stock SET id = 1 WHERE id = 2;
UPDATE stock SET id = id + 100 WHERE id > 10 RETURNING id;
UPDATE stock SET (amount, name) = (SELECT 7, 'seven') WHERE id = 5 RETURNING amount, name, changed IS NULL, tableoid::regclass;
INSERT INTO orders VALUES (1, 1, 9), (2, 2, 3), (3, 77, 1);
UPDATE stock s SET amount = s.amount - o.amount FROM orders o WHERE o.item = s.id RETURNING s.id, s.amount, o.id;
UPDATE stock SET amount = (SELECT sum(amount) FROM orders) WHERE id = 5 RETURNING amount;
DELETE FROM orders o USING stock s WHERE s.id = o.item AND s.name = 'bolts' RETURNING o.*;
DELETE FROM stock WHERE id IN (SELECT item FROM orders) RETURNING name;
DELETE FROM stock WHERE false;
SELECT * FROM stock ORDER BY id;

INSERT INTO stock VALUES (1, 'new', 1), (7, 'new', 1) ON CONFLICT DO NOTHING RETURNING id;
INSERT INTO stock VALUES (1, 'new', 1), (8, 'new', 1) ON CONFLICT (id) DO UPDATE SET name = excluded.name || '+' || stock.name, amount = stock.amount + 1 RETURNING *;
INSERT INTO stock VALUES (1, 'same', 0) ON CONFLICT (id) DO UPDATE SET id = excluded.id RETURNING id, name;
INSERT INTO stock VALUES (1, 'never', 0), (9, 'yes', 0) ON CONFLICT (id) DO UPDATE SET name = 'changed' WHERE stock.amount < 0 RETURNING id;
INSERT INTO stock VALUES (20, 'a', 1), (20, 'b', 1) ON CONFLICT (id) DO UPDATE SET name = excluded.name;
INSERT INTO stock VALUES (1, 'x') ON CONFLICT (name) DO NOTHING;
INSERT INTO stock VALUES (1, 'x') ON CONFLICT DO UPDATE SET name = 'x';
CREATE TABLE mail (address text, box int, note text, UNIQUE (address, box));
INSERT INTO mail VALUES ('a', 1, 'x'), ('a', NULL, 'y'), ('a', NULL, 'z');
INSERT INTO mail VALUES ('a', 1, 'new') ON CONFLICT (box, address) DO UPDATE SET note = excluded.note;
INSERT INTO mail VALUES ('a', NULL, 'third') ON CONFLICT (address, box) DO NOTHING;
INSERT INTO mail VALUES ('a', 1, 'dup');
SELECT * FROM mail ORDER BY note;
CREATE TABLE late (a int, b int);
INSERT INTO late VALUES (1, 1), (2, 2);
CREATE UNIQUE INDEX late_a ON late (a);
INSERT INTO late VALUES (1, 5), (3, 3) ON CONFLICT (a) DO UPDATE SET b = excluded.b;
SELECT * FROM late ORDER BY a;

CREATE TABLE counted (id serial PRIMARY KEY, other int GENERATED ALWAYS AS IDENTITY (START WITH 100 INCREMENT BY 10), v text);
INSERT INTO counted (v) VALUES ('a'), ('b'), ('c') RETURNING id, other;
INSERT INTO counted (other, v) VALUES (1, 'd');
INSERT INTO counted (other, v) OVERRIDING SYSTEM VALUE VALUES (1, 'd') RETURNING id;
SELECT currval('counted_id_seq'), lastval();
TRUNCATE counted RESTART IDENTITY;
INSERT INTO counted (v) VALUES ('again') RETURNING id, other;
CREATE SEQUENCE tickets START 5 INCREMENT 5 MAXVALUE 15;
SELECT nextval('tickets'), nextval('tickets');
SELECT setval('tickets', 14, false), nextval('tickets');
SELECT nextval('tickets');

CREATE TABLE copied (id int PRIMARY KEY, t text, n numeric, b boolean);
COPY copied FROM STDIN;
1	one	1.50	t
2	tab\tand\\	\N	f
3	\N	NaN	\N
\.
COPY copied (t, id) FROM STDIN WITH (FORMAT csv, HEADER, NULL 'none');
t,id
"quoted, ""twice""",4
none,5
,6
\.
COPY (SELECT * FROM copied ORDER BY id) TO STDOUT;
COPY (SELECT id, t FROM copied ORDER BY id DESC) TO STDOUT WITH (FORMAT csv, HEADER, FORCE_QUOTE (t));
COPY copied FROM STDIN;
1	twice	0	t
\.
COPY copied FROM STDIN;
9	short
\.
SELECT count(*) FROM copied;
TRUNCATE copied;
SELECT count(*) FROM copied;
DROP TABLE stock, orders, mail, late, counted, copied;
DROP SEQUENCE tickets;
CREATE TABLE jobs (id int PRIMARY KEY, state text, at timestamptz, tags text[]);
CREATE TABLE archive (id int, state text);
INSERT INTO jobs VALUES (1, 'new', '2024-01-01 10:00+00', '{a,"b c"}'), (2, 'done', NULL, NULL), (3, 'new', NULL, '{}');
WITH made AS (INSERT INTO jobs VALUES (4, 'new') RETURNING id, state) SELECT id + 1, state FROM made;
WITH gone AS (DELETE FROM jobs WHERE state = 'done' RETURNING *) INSERT INTO archive SELECT id, state FROM gone RETURNING id;
WITH picked AS (SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1), taken AS (UPDATE jobs SET state = 'run' WHERE id IN (SELECT id FROM picked) RETURNING *) SELECT * FROM taken;
WITH none AS (DELETE FROM jobs WHERE id = 99 RETURNING id) SELECT count(*) FROM none;
WITH a AS (INSERT INTO archive VALUES (7, 'x')) SELECT 1;
SELECT * FROM jobs ORDER BY id;
SELECT * FROM archive ORDER BY id;
DROP TABLE jobs, archive;
CREATE TABLE copied (id int PRIMARY KEY, name text, n int DEFAULT 5);
COPY copied (id, name) FROM STDIN WHERE id + n > 6 AND name <> 'c';
1	a
2	b
3	c
4	\N
\.
SELECT * FROM copied;
DROP TABLE copied;
