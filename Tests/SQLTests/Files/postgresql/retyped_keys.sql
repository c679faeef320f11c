-- Indexes and checks over the functions of citext, after their column has got or lost that type.
CREATE EXTENSION citext;
--> CREATE EXTENSION
-- unpartitioned: a unique index over an expression
CREATE TABLE gains (name text, n int);
--> CREATE TABLE
CREATE UNIQUE INDEX ON gains (regexp_replace(name, 'x', 'y'));
--> CREATE INDEX
INSERT INTO gains VALUES ('Xx', 1);
--> INSERT 0 1
ALTER TABLE gains ALTER name TYPE citext;
--> ALTER TABLE
-- The index keeps the function for text, and the bare column now chooses the one for citext.
INSERT INTO gains VALUES ('Xy', 2) ON CONFLICT (regexp_replace(name, 'x', 'y')) DO NOTHING;
--> ERROR 42P10: there is no unique or exclusion constraint matching the ON CONFLICT specification
INSERT INTO gains VALUES ('Xy', 2), ('xx', 3) ON CONFLICT (regexp_replace(name::text, 'x', 'y')) DO UPDATE SET n = excluded.n
  RETURNING name::text, n;
--> [name text | n int4]
--> Xx | 2
--> xx | 3
--> INSERT 0 2
-- unpartitioned: a unique index over an expression
CREATE TABLE loses (name citext CHECK (strpos(name, 'q') = 0), n int);
--> CREATE TABLE
CREATE UNIQUE INDEX ON loses (regexp_replace(name, 'x', 'y', 'g'));
--> CREATE INDEX
CREATE UNIQUE INDEX ON loses (n) WHERE replace(name, 'x', '') <> '';
--> CREATE INDEX
INSERT INTO loses VALUES ('Xx', 1);
--> INSERT 0 1
INSERT INTO loses VALUES ('xX', 2) ON CONFLICT (regexp_replace(name, 'x', 'y', 'g')) DO UPDATE SET n = 2 RETURNING name::text, n;
--> [name text | n int4]
--> Xx | 2
--> INSERT 0 1
INSERT INTO loses VALUES ('Q', 9);
--> ERROR 23514: new row for relation "loses" violates check constraint "loses_name_check"
ALTER TABLE loses ALTER name TYPE text;
--> ALTER TABLE
INSERT INTO loses VALUES ('Xy', 3), ('xX', 4) ON CONFLICT (regexp_replace(name, 'x', 'y', 'g')) DO UPDATE SET n = excluded.n RETURNING *;
--> [name text | n int4]
--> Xx | 3
--> xX | 4
--> INSERT 0 2
INSERT INTO loses VALUES ('XX', 4) ON CONFLICT (n) WHERE replace(name, 'x', '') <> '' DO UPDATE SET n = 5 RETURNING *;
--> [name text | n int4]
--> xX | 5
--> INSERT 0 1
INSERT INTO loses VALUES ('Q', 9);
--> INSERT 0 1
-- With two bare columns, no cast keeps the function for text.
-- unpartitioned: a unique index over an expression
CREATE TABLE twice (name text, pattern text, CHECK (strpos(name, pattern) <> 3));
--> CREATE TABLE
CREATE UNIQUE INDEX ON twice (regexp_replace(name, pattern, '-'));
--> CREATE INDEX
CREATE INDEX ON twice (regexp_replace(name, name, name || '!'));
--> CREATE INDEX
INSERT INTO twice VALUES ('aXb', 'x');
--> INSERT 0 1
ALTER TABLE twice ALTER name TYPE citext, ALTER pattern TYPE citext;
--> ALTER TABLE
INSERT INTO twice VALUES ('ayb', 'Y');
--> ERROR 23505: duplicate key value violates unique constraint "twice_regexp_replace_idx"
INSERT INTO twice VALUES ('aZb', 'z') ON CONFLICT (regexp_replace(name, pattern, '-')) DO UPDATE SET pattern = 'X'
  RETURNING name::text, pattern::text;
--> [name text | pattern text]
--> aXb | X
--> INSERT 0 1
INSERT INTO twice VALUES ('abC', 'c');
--> ERROR 23514: new row for relation "twice" violates check constraint "twice_check"
SELECT name::text FROM twice WHERE regexp_replace(name, pattern, '-') = 'a-b';
--> [name text]
--> aXb
-- unpartitioned: a unique index over an expression
CREATE TABLE itself (c text);
--> CREATE TABLE
CREATE UNIQUE INDEX ON itself (regexp_replace(c, c, '\&\&'));
--> CREATE INDEX
INSERT INTO itself VALUES ('a');
--> INSERT 0 1
ALTER TABLE itself ALTER c TYPE citext;
--> ALTER TABLE
INSERT INTO itself VALUES ('a'), ('b') ON CONFLICT (regexp_replace(c, c, '\&\&')) DO NOTHING RETURNING c::text;
--> [c text]
--> b
--> INSERT 0 1
-- A new collation reaches the index too.
-- unpartitioned: a unique index over an expression
CREATE TABLE dotless (c text);
--> CREATE TABLE
CREATE UNIQUE INDEX ON dotless (lower(c));
--> CREATE INDEX
INSERT INTO dotless VALUES ('I');
--> INSERT 0 1
ALTER TABLE dotless ALTER c TYPE text COLLATE "tr-x-icu";
--> ALTER TABLE
INSERT INTO dotless VALUES ('i');
--> INSERT 0 1
INSERT INTO dotless VALUES ('ı');
--> ERROR 23505: duplicate key value violates unique constraint "dotless_lower_idx"
