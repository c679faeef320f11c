-- Primary keys that are DEFERRABLE, and INCLUDE in constraints.
CREATE TABLE step (number int PRIMARY KEY DEFERRABLE INITIALLY DEFERRED, name text);
--> CREATE TABLE
INSERT INTO step VALUES (1, 'a'), (2, 'b'), (3, 'c');
--> INSERT 0 3
BEGIN;
--> BEGIN
UPDATE step SET number = 2 WHERE name = 'a';
--> UPDATE 1
SELECT * FROM step WHERE number = 2 FOR UPDATE;
--> [number int4 | name text]
--> 2 | a
--> 2 | b
UPDATE step SET name = upper(name) WHERE number = 2;
--> UPDATE 2
UPDATE step SET number = 1 WHERE name = 'B';
--> UPDATE 1
COMMIT;
--> COMMIT
UPDATE step SET number = number + 1;
--> UPDATE 3
SELECT * FROM step;
--> [number int4 | name text]
--> 2 | B
--> 3 | A
--> 4 | c
BEGIN;
--> BEGIN
INSERT INTO step VALUES (2, 'again');
--> INSERT 0 1
COMMIT;
--> ERROR 23505: duplicate key value violates unique constraint "step_pkey"
INSERT INTO step VALUES (NULL, 'none');
--> ERROR 23502: null value in column "number" of relation "step" violates not-null constraint
INSERT INTO step VALUES (2, 'again') ON CONFLICT (number) DO NOTHING;
--> ERROR 55000: ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters
SELECT number, name FROM step GROUP BY number;
--> ERROR 42803: column "step.name" must appear in the GROUP BY clause or be used in an aggregate function
ALTER TABLE step ADD PRIMARY KEY (number);
--> ERROR 42P16: multiple primary keys for table "step" are not allowed
ALTER TABLE step ALTER number DROP NOT NULL;
--> ERROR 42P16: column "number" is in a primary key
CREATE TABLE note (step int REFERENCES step);
--> ERROR 55000: cannot use a deferrable primary key for referenced table "step"
SELECT conname, contype, condeferred, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'step'::regclass;
--> [conname name | contype "char" | condeferred bool | pg_get_constraintdef text]
--> step_pkey | p | t | PRIMARY KEY (number) DEFERRABLE INITIALLY DEFERRED
-- Two transactions that write the same value wait for each other.
BEGIN;
--> BEGIN
INSERT INTO step VALUES (7, 'first');
--> INSERT 0 1
-- session: b
INSERT INTO step VALUES (7, 'second');
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> ERROR 23505: duplicate key value violates unique constraint "step_pkey"
-- session: main
ALTER TABLE step ALTER name TYPE varchar(10);
--> ALTER TABLE
ALTER TABLE step DROP CONSTRAINT step_pkey;
--> ALTER TABLE
INSERT INTO step VALUES (7, 'twice');
--> INSERT 0 1
ALTER TABLE step ADD PRIMARY KEY (number) DEFERRABLE;
--> ERROR 23505: could not create unique index "step_pkey"
DELETE FROM step WHERE name = 'twice';
--> DELETE 1
ALTER TABLE step ADD PRIMARY KEY (number) DEFERRABLE;
--> ALTER TABLE
INSERT INTO step VALUES (7, 'twice');
--> ERROR 23505: duplicate key value violates unique constraint "step_pkey"
ALTER TABLE step DROP CONSTRAINT step_pkey, ADD PRIMARY KEY (number);
--> ALTER TABLE
ALTER TABLE step DROP CONSTRAINT step_pkey, ADD PRIMARY KEY (number) INITIALLY DEFERRED;
--> ALTER TABLE
BEGIN;
--> BEGIN
INSERT INTO step VALUES (7, 'new');
--> INSERT 0 1
DELETE FROM step WHERE name = 'first';
--> DELETE 1
COMMIT;
--> COMMIT
SELECT * FROM step;
--> [number int4 | name varchar(10)]
--> 2 | B
--> 3 | A
--> 4 | c
--> 7 | new
-- Included columns are no part of the key.
-- unpartitioned: it has two keys
CREATE TABLE part (id int, code text, size int, note text, PRIMARY KEY (id) INCLUDE (size), UNIQUE (code) INCLUDE (note) DEFERRABLE);
--> CREATE TABLE
INSERT INTO part VALUES (1, 'a', NULL, 'x'), (2, 'b', 2, NULL);
--> INSERT 0 2
INSERT INTO part VALUES (1, 'c', 3, 'y');
--> ERROR 23505: duplicate key value violates unique constraint "part_pkey"
INSERT INTO part VALUES (3, 'a', 3, 'y');
--> ERROR 23505: duplicate key value violates unique constraint "part_code_note_key"
INSERT INTO part VALUES (1, 'c', 3, 'y') ON CONFLICT (id) DO UPDATE SET size = excluded.size;
--> INSERT 0 1
INSERT INTO part VALUES (1, 'c', 3, 'y') ON CONFLICT ON CONSTRAINT part_pkey DO NOTHING;
--> INSERT 0 0
CREATE TABLE used (part int REFERENCES part);
--> CREATE TABLE
INSERT INTO used VALUES (1);
--> INSERT 0 1
ALTER TABLE part ADD UNIQUE (code) INCLUDE (missing);
--> ERROR 42703: column "missing" named in key does not exist
CREATE TABLE copied (LIKE part INCLUDING INDEXES);
--> CREATE TABLE
SELECT conname, conkey, pg_get_constraintdef(oid), pg_get_indexdef(conindid) FROM pg_constraint
  WHERE conrelid IN ('part'::regclass, 'copied'::regclass);
--> [conname name | conkey int2[] | pg_get_constraintdef text | pg_get_indexdef text]
--> copied_code_note_key | {2} | UNIQUE (code) INCLUDE (note) DEFERRABLE | CREATE UNIQUE INDEX copied_code_note_key ON public.copied USING btree (code) INCLUDE (note)
--> copied_pkey | {1} | PRIMARY KEY (id) INCLUDE (size) | CREATE UNIQUE INDEX copied_pkey ON public.copied USING btree (id) INCLUDE (size)
--> part_code_note_key | {2} | UNIQUE (code) INCLUDE (note) DEFERRABLE | CREATE UNIQUE INDEX part_code_note_key ON public.part USING btree (code) INCLUDE (note)
--> part_pkey | {1} | PRIMARY KEY (id) INCLUDE (size) | CREATE UNIQUE INDEX part_pkey ON public.part USING btree (id) INCLUDE (size)
DROP TABLE used;
--> DROP TABLE
ALTER TABLE part DROP size;
--> ALTER TABLE
INSERT INTO part VALUES (1, 'd');
--> INSERT 0 1
SELECT * FROM part;
--> [id int4 | code text | note text]
--> 1 | a | x
--> 1 | d | NULL
--> 2 | b | NULL
