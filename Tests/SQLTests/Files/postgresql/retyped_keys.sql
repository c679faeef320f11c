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
