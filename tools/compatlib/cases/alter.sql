-- ALTER TABLE: columns.
CREATE TABLE people (id int PRIMARY KEY, name text NOT NULL, age int DEFAULT 1, CHECK (age >= 0));
INSERT INTO people VALUES (1, 'ann', 30), (2, 'bob', 41), (3, 'cid', NULL);
ALTER TABLE people ADD COLUMN city varchar(20) DEFAULT 'Rome' NOT NULL, ADD COLUMN note text;
SELECT * FROM people ORDER BY id;
ALTER TABLE people ALTER city SET DEFAULT 'Oslo', ALTER age DROP DEFAULT;
INSERT INTO people (id, name) VALUES (4, 'dan');
SELECT * FROM people ORDER BY id;
ALTER TABLE people DROP COLUMN note, DROP COLUMN IF EXISTS missing;
ALTER TABLE people DROP COLUMN note;
ALTER TABLE people ADD COLUMN name int;
ALTER TABLE people ADD COLUMN IF NOT EXISTS name int;
ALTER TABLE people RENAME COLUMN age TO years;
ALTER TABLE people RENAME years TO name;
INSERT INTO people (id, name, years) VALUES (5, 'eve', -1);
SELECT id, years FROM people WHERE years > 30 ORDER BY id;
SELECT attname, attnum, attisdropped FROM pg_attribute WHERE attrelid = 'people'::regclass AND attnum > 0 ORDER BY attnum;
ALTER TABLE people ADD COLUMN required int NOT NULL;
ALTER TABLE people ALTER years SET NOT NULL;
UPDATE people SET years = 0 WHERE years IS NULL;
ALTER TABLE people ALTER years SET NOT NULL;
INSERT INTO people (id, name) VALUES (6, 'fay');
ALTER TABLE people ALTER years DROP NOT NULL;
ALTER TABLE people ALTER id DROP NOT NULL;
INSERT INTO people (id, name) VALUES (6, 'fay');
ALTER TABLE people ALTER missing SET DEFAULT 1;
ALTER TABLE missing ADD COLUMN a int;
ALTER TABLE IF EXISTS missing ADD COLUMN a int;

-- Types.
ALTER TABLE people ALTER years TYPE text;
SELECT id, years || '!' FROM people ORDER BY id;
ALTER TABLE people ALTER years TYPE int;
ALTER TABLE people ALTER years TYPE int USING years::int * 2;
SELECT id, years + 1 FROM people ORDER BY id;
ALTER TABLE people ALTER city TYPE varchar(2);
ALTER TABLE people ALTER city TYPE varchar(40), ALTER id TYPE bigint;
SELECT column_name, data_type, character_maximum_length, ordinal_position FROM information_schema.columns WHERE table_name = 'people' ORDER BY ordinal_position;

-- Constraints.
ALTER TABLE people ADD CONSTRAINT short CHECK (length(name) < 3);
ALTER TABLE people ADD CONSTRAINT short CHECK (length(name) < 9);
INSERT INTO people (id, name) VALUES (7, 'a long name');
ALTER TABLE people RENAME CONSTRAINT short TO brief;
ALTER TABLE people ADD UNIQUE (city);
ALTER TABLE people ADD CONSTRAINT one_name UNIQUE (name);
INSERT INTO people (id, name) VALUES (7, 'ann');
ALTER TABLE people ADD PRIMARY KEY (name);
SELECT conname, contype, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'people'::regclass ORDER BY conname;
ALTER TABLE people DROP CONSTRAINT brief, DROP CONSTRAINT one_name, DROP CONSTRAINT people_pkey;
ALTER TABLE people DROP CONSTRAINT brief;
ALTER TABLE people DROP CONSTRAINT IF EXISTS brief;
INSERT INTO people (id, name) VALUES (1, 'ann');
ALTER TABLE people ADD PRIMARY KEY (id);
DELETE FROM people WHERE id = 1;
ALTER TABLE people ADD PRIMARY KEY (id);
INSERT INTO people (id, name) VALUES (2, 'bob') ON CONFLICT (id) DO UPDATE SET name = 'rob' RETURNING id, name;
SELECT id, name, years, city FROM people ORDER BY id;

-- Names, and views that know the table by them.
CREATE VIEW adults AS SELECT name, years FROM people WHERE years > 50;
CREATE VIEW everybody AS SELECT * FROM people;
ALTER TABLE people RENAME TO persons;
ALTER TABLE persons RENAME COLUMN years TO age;
ALTER TABLE persons ADD COLUMN extra int;
SELECT * FROM adults ORDER BY name;
SELECT id, years FROM everybody ORDER BY id;
ALTER TABLE persons DROP COLUMN age;
DROP VIEW everybody;
ALTER TABLE persons DROP COLUMN age CASCADE;
SELECT * FROM adults;
CREATE SCHEMA attic;
ALTER TABLE persons SET SCHEMA attic;
SELECT count(*) FROM attic.persons;
ALTER SCHEMA attic RENAME TO cellar;
SELECT count(*) FROM cellar.persons;
ALTER INDEX cellar.people_pkey RENAME TO persons_pkey;
DROP SCHEMA cellar CASCADE;

-- Sequences and identities.
CREATE TABLE counted (a text);
INSERT INTO counted VALUES ('x'), ('y');
ALTER TABLE counted ADD COLUMN id serial;
SELECT count(DISTINCT id), min(id), max(id) FROM counted;
ALTER TABLE counted ADD PRIMARY KEY (id);
INSERT INTO counted (a) VALUES ('z') RETURNING id;
ALTER SEQUENCE counted_id_seq RENAME TO counter;
INSERT INTO counted (a) VALUES ('w') RETURNING id;
ALTER TABLE counted ALTER id DROP DEFAULT;
DROP TABLE counted;

-- Partitions.
CREATE TABLE split (k int, v int) PARTITION BY RANGE (k);
CREATE TABLE split_low PARTITION OF split FOR VALUES FROM (0) TO (10);
CREATE TABLE split_high (k int, v int);
INSERT INTO split_high VALUES (11, 1), (25, 2);
ALTER TABLE split ATTACH PARTITION split_high FOR VALUES FROM (10) TO (20);
ALTER TABLE split ATTACH PARTITION split_high FOR VALUES FROM (10) TO (30);
INSERT INTO split VALUES (1, 3), (12, 4);
ALTER TABLE split ADD COLUMN w int DEFAULT 7;
SELECT * FROM split ORDER BY k;
ALTER TABLE split_low DROP COLUMN w;
ALTER TABLE split DETACH PARTITION split_low;
SELECT * FROM split ORDER BY k;
SELECT * FROM split_low;
ALTER TABLE split DROP COLUMN k;
DROP TABLE split, split_low;

-- Partitions beside a default one, and with foreign keys.
CREATE TABLE parts (k int PRIMARY KEY, v int) PARTITION BY RANGE (k);
CREATE TABLE parts_rest PARTITION OF parts DEFAULT;
INSERT INTO parts VALUES (5, 1), (15, 2);
CREATE TABLE parts_low PARTITION OF parts FOR VALUES FROM (0) TO (10);
CREATE TABLE parts_high PARTITION OF parts FOR VALUES FROM (20) TO (30);
INSERT INTO parts VALUES (25, 3);
SELECT tableoid::regclass, k FROM parts ORDER BY k;
CREATE TABLE refers (k int REFERENCES parts);
INSERT INTO refers VALUES (25);
ALTER TABLE parts DETACH PARTITION parts_high;
DELETE FROM refers;
ALTER TABLE parts DETACH PARTITION parts_high;
ALTER TABLE refers ALTER CONSTRAINT refers_k_fkey DEFERRABLE INITIALLY DEFERRED;
BEGIN;
INSERT INTO refers VALUES (25);
COMMIT;
ALTER TABLE refers ALTER CONSTRAINT missing DEFERRABLE;
DROP TABLE refers, parts, parts_high;

-- An index becomes a constraint.
CREATE TABLE named (a int, b int);
CREATE UNIQUE INDEX named_a ON named (a);
CREATE INDEX named_b ON named (b);
ALTER TABLE named ADD CONSTRAINT named_key PRIMARY KEY USING INDEX named_a;
ALTER TABLE named ADD UNIQUE USING INDEX named_b;
INSERT INTO named VALUES (1, 1), (1, 2);
ALTER TABLE named SET UNLOGGED;
ALTER TABLE named ADD CONSTRAINT positive CHECK (a > 0) NO INHERIT;
REINDEX TABLE named;
REINDEX INDEX named;
CLUSTER named USING named_c;
DROP TABLE named;

-- A schema with its objects.
CREATE SCHEMA full_one CREATE TABLE t (a int PRIMARY KEY) CREATE VIEW v AS SELECT a FROM t;
SELECT * FROM full_one.v;
CREATE SCHEMA half CREATE TABLE t (a int) CREATE VIEW v AS SELECT missing FROM t;
SELECT count(*) FROM pg_namespace WHERE nspname = 'half';
DROP SCHEMA full_one CASCADE;

-- Definitions and rows in one transaction.
CREATE TABLE moved (id int PRIMARY KEY, name text);
INSERT INTO moved VALUES (1, 'Ada Lovelace'), (2, 'Grace Hopper');
BEGIN;
UPDATE moved SET name = upper(name) WHERE id = 2;
ALTER TABLE moved ADD COLUMN first text;
UPDATE moved SET first = split_part(name, ' ', 1);
ALTER TABLE moved ALTER first SET NOT NULL;
SAVEPOINT s;
ALTER TABLE moved DROP COLUMN name;
SELECT * FROM moved ORDER BY id;
ROLLBACK TO s;
ALTER TABLE moved ALTER id TYPE text USING 'n' || id;
INSERT INTO moved VALUES ('n3', 'Alan Turing', 'Alan');
CREATE UNIQUE INDEX ON moved (first);
COMMIT;
SELECT * FROM moved ORDER BY id;
INSERT INTO moved VALUES ('n4', 'x', 'Alan');
BEGIN;
ALTER TABLE moved RENAME name TO full_name;
DELETE FROM moved WHERE full_name = 'Alan Turing';
TRUNCATE moved;
ROLLBACK;
SELECT * FROM moved ORDER BY id;
DROP TABLE moved;
CREATE TABLE words (id int PRIMARY KEY, list varchar(5)[]);
INSERT INTO words VALUES (1, '{abcde,NULL}'), (2, NULL);
ALTER TABLE words ALTER list TYPE varchar(4)[];
ALTER TABLE words ALTER list TYPE varchar(4)[] USING list::varchar(4)[];
SELECT * FROM words ORDER BY id;
DROP TABLE words;
-- Keywords as names in stored expressions.
CREATE TABLE keywords (id int, "order" int CHECK ("order" > 0), "user" text CHECK ("user" <> 'x'), "when" int GENERATED ALWAYS AS ("order" + 1) STORED);
INSERT INTO keywords VALUES (1, 1, 'y') RETURNING *;
INSERT INTO keywords VALUES (2, 1, 'x');
ALTER TABLE keywords RENAME "order" TO "group";
INSERT INTO keywords VALUES (3, 0);
