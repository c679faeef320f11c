-- Writers wait for each other only if a unique index takes their values for equal.
-- Numbers with different scales.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE numbers (id int PRIMARY KEY, v numeric);
--> CREATE TABLE
CREATE UNIQUE INDEX ON numbers (v);
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO numbers VALUES (1, 10.50);
--> INSERT 0 1
-- session: b
INSERT INTO numbers VALUES (2, 105);
--> INSERT 0 1
INSERT INTO numbers VALUES (3, 10.5);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "numbers_v_idx"
-- Zeros before the point count.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE wholes (id int PRIMARY KEY, v numeric);
--> CREATE TABLE
CREATE UNIQUE INDEX ON wholes (v DESC);
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO wholes VALUES (1, 100);
--> INSERT 0 1
-- session: b
INSERT INTO wholes VALUES (2, 1);
--> INSERT 0 1
INSERT INTO wholes VALUES (3, 100.00);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "wholes_v_idx"
-- The two zeros.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE floats (id int PRIMARY KEY, v float8);
--> CREATE TABLE
CREATE UNIQUE INDEX ON floats (v);
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO floats VALUES (1, 0);
--> INSERT 0 1
-- session: b
INSERT INTO floats VALUES (2, 0.5);
--> INSERT 0 1
INSERT INTO floats VALUES (3, '-0');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "floats_v_idx"
-- Numbers within jsonb.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE documents (id int PRIMARY KEY, v jsonb);
--> CREATE TABLE
CREATE UNIQUE INDEX ON documents (v);
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO documents VALUES (1, '{"a": [1.0], "b": "x"}');
--> INSERT 0 1
-- session: b
INSERT INTO documents VALUES (2, '{"a": [10], "b": "x"}');
--> INSERT 0 1
INSERT INTO documents VALUES (3, '{"b": "x", "a": [1]}');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "documents_v_idx"
-- session: main
CREATE EXTENSION citext;
--> CREATE EXTENSION
-- Letter case.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE names (id int PRIMARY KEY, v citext);
--> CREATE TABLE
CREATE UNIQUE INDEX ON names (v);
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO names VALUES (1, 'Zoë');
--> INSERT 0 1
-- session: b
INSERT INTO names VALUES (2, 'Zoe');
--> INSERT 0 1
INSERT INTO names VALUES (3, 'ZOë');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "names_v_idx"
-- An expression.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE mails (id int PRIMARY KEY, v text);
--> CREATE TABLE
CREATE UNIQUE INDEX ON mails (lower(v));
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO mails VALUES (1, 'A@x');
--> INSERT 0 1
-- session: b
INSERT INTO mails VALUES (2, 'b@x');
--> INSERT 0 1
INSERT INTO mails VALUES (3, 'a@X');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "mails_lower_idx"
-- Several parts, with commas and quotes in them.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE pairs (id int PRIMARY KEY, "a, (b" text, n numeric);
--> CREATE TABLE
CREATE UNIQUE INDEX ON pairs ((replace("a, (b", '), ''', '')) DESC, (n * 2));
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO pairs VALUES (1, 'x), ''', 1.5);
--> INSERT 0 1
-- session: b
INSERT INTO pairs VALUES (2, 'x', 2);
--> INSERT 0 1
INSERT INTO pairs VALUES (3, 'x', 1.50);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "pairs_replace_expr_idx"
-- Only rows that meet the condition, which compares numbers as numbers.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE prices (id int PRIMARY KEY, owner int, price numeric);
--> CREATE TABLE
CREATE UNIQUE INDEX ON prices (owner) WHERE price > 9;
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO prices VALUES (1, 7, 10);
--> INSERT 0 1
-- session: b
INSERT INTO prices VALUES (2, 7, 8.5);
--> INSERT 0 1
INSERT INTO prices VALUES (3, 7, 100);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "prices_owner_idx"
-- The expression is not computed for other rows.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE shares (id int PRIMARY KEY, v int);
--> CREATE TABLE
CREATE UNIQUE INDEX ON shares ((100 / v)) WHERE v <> 0;
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO shares VALUES (1, 40);
--> INSERT 0 1
-- session: b
INSERT INTO shares VALUES (2, 0);
--> INSERT 0 1
INSERT INTO shares VALUES (3, 50);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "shares_expr_idx"
-- An update of one input; the others stay.
-- session: main
INSERT INTO pairs VALUES (4, 'p', 1), (5, 'q', 2), (6, 'r', 3);
--> INSERT 0 3
BEGIN;
--> BEGIN
UPDATE pairs SET n = 2 WHERE id = 4;
--> UPDATE 1
-- session: b
UPDATE pairs SET n = 2 WHERE id = 6;
--> UPDATE 1
UPDATE pairs SET "a, (b" = 'p' WHERE id = 5;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "pairs_replace_expr_idx"
-- A value becomes free when its row goes.
-- session: main
INSERT INTO mails VALUES (4, 'Old');
--> INSERT 0 1
BEGIN;
--> BEGIN
DELETE FROM mails WHERE id = 4;
--> DELETE 1
-- session: b
INSERT INTO mails VALUES (5, 'other');
--> INSERT 0 1
INSERT INTO mails VALUES (6, 'OLD');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> INSERT 0 1
-- Or when it leaves the index.
-- session: main
INSERT INTO prices VALUES (4, 8, 20);
--> INSERT 0 1
BEGIN;
--> BEGIN
UPDATE prices SET price = 1 WHERE id = 4;
--> UPDATE 1
-- session: b
INSERT INTO prices VALUES (5, 8, 2);
--> INSERT 0 1
INSERT INTO prices VALUES (6, 8, 30);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> INSERT 0 1
-- An upsert finds the row that it has waited for.
-- session: main
SELECT count(*) FROM mails;
--> [count int8]
--> 4
BEGIN;
--> BEGIN
INSERT INTO mails VALUES (7, 'New');
--> INSERT 0 1
-- session: b
INSERT INTO mails VALUES (8, NULL);
--> INSERT 0 1
INSERT INTO mails VALUES (9, 'NEW') ON CONFLICT (lower(v)) DO UPDATE SET v = excluded.v RETURNING id, v;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [id int4 | v text]
--> 7 | NEW
--> INSERT 0 1
-- A numeric primary key.
-- session: main
CREATE TABLE accounts (id numeric PRIMARY KEY);
--> CREATE TABLE
BEGIN;
--> BEGIN
INSERT INTO accounts VALUES (1);
--> INSERT 0 1
-- session: b
INSERT INTO accounts VALUES (2);
--> INSERT 0 1
INSERT INTO accounts VALUES (1.0);
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "accounts_pkey"
-- A table without a primary key.
-- session: main
-- unpartitioned: a unique index needs the partition key
CREATE TABLE words (v text);
--> CREATE TABLE
CREATE UNIQUE INDEX ON words (upper(v));
--> CREATE INDEX
BEGIN;
--> BEGIN
INSERT INTO words VALUES ('a');
--> INSERT 0 1
-- session: b
BEGIN;
--> BEGIN
INSERT INTO words VALUES ('b');
--> INSERT 0 1
INSERT INTO words VALUES ('A');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "words_upper_idx"
ROLLBACK;
--> ROLLBACK
