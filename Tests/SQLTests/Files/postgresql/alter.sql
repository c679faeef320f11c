-- ALTER TABLE: columns.
-- unpartitioned: it gets unique keys over other columns
CREATE TABLE people (id int PRIMARY KEY, name text NOT NULL, age int DEFAULT 1, CHECK (age >= 0));
--> CREATE TABLE
INSERT INTO people VALUES (1, 'ann', 30), (2, 'bob', 41), (3, 'cid', NULL);
--> INSERT 0 3
ALTER TABLE people ADD COLUMN city varchar(20) DEFAULT 'Rome' NOT NULL, ADD COLUMN note text;
--> ALTER TABLE
SELECT * FROM people ORDER BY id;
--> [id int4 | name text | age int4 | city varchar(20) | note text]
--> 1 | ann | 30 | Rome | NULL
--> 2 | bob | 41 | Rome | NULL
--> 3 | cid | NULL | Rome | NULL
ALTER TABLE people ALTER city SET DEFAULT 'Oslo', ALTER age DROP DEFAULT;
--> ALTER TABLE
INSERT INTO people (id, name) VALUES (4, 'dan');
--> INSERT 0 1
SELECT * FROM people ORDER BY id;
--> [id int4 | name text | age int4 | city varchar(20) | note text]
--> 1 | ann | 30 | Rome | NULL
--> 2 | bob | 41 | Rome | NULL
--> 3 | cid | NULL | Rome | NULL
--> 4 | dan | NULL | Oslo | NULL
ALTER TABLE people DROP COLUMN note, DROP COLUMN IF EXISTS missing;
--> ALTER TABLE
ALTER TABLE people DROP COLUMN note;
--> ERROR 42703: column "note" of relation "people" does not exist
ALTER TABLE people ADD COLUMN name int;
--> ERROR 42701: column "name" of relation "people" already exists
ALTER TABLE people ADD COLUMN IF NOT EXISTS name int;
--> ALTER TABLE
ALTER TABLE people RENAME COLUMN age TO years;
--> ALTER TABLE
ALTER TABLE people RENAME years TO name;
--> ERROR 42701: column "name" of relation "people" already exists
INSERT INTO people (id, name, years) VALUES (5, 'eve', -1);
--> ERROR 23514: new row for relation "people" violates check constraint "people_age_check"
SELECT id, years FROM people WHERE years > 30 ORDER BY id;
--> [id int4 | years int4]
--> 2 | 41
SELECT attname, attnum, attisdropped FROM pg_attribute WHERE attrelid = 'people'::regclass AND attnum > 0 ORDER BY attnum;
--> [attname name | attnum int2 | attisdropped bool]
--> id | 1 | f
--> name | 2 | f
--> years | 3 | f
--> city | 4 | f
--> ........pg.dropped.5........ | 5 | t
ALTER TABLE people ADD COLUMN required int NOT NULL;
--> ERROR 23502: column "required" of relation "people" contains null values
ALTER TABLE people ALTER years SET NOT NULL;
--> ERROR 23502: column "years" of relation "people" contains null values
UPDATE people SET years = 0 WHERE years IS NULL;
--> UPDATE 2
ALTER TABLE people ALTER years SET NOT NULL;
--> ALTER TABLE
INSERT INTO people (id, name) VALUES (6, 'fay');
--> ERROR 23502: null value in column "years" of relation "people" violates not-null constraint
ALTER TABLE people ALTER years DROP NOT NULL;
--> ALTER TABLE
ALTER TABLE people ALTER id DROP NOT NULL;
--> ERROR 42P16: column "id" is in a primary key
INSERT INTO people (id, name) VALUES (6, 'fay');
--> INSERT 0 1
ALTER TABLE people ALTER missing SET DEFAULT 1;
--> ERROR 42703: column "missing" of relation "people" does not exist
ALTER TABLE missing ADD COLUMN a int;
--> ERROR 42P01: relation "missing" does not exist
ALTER TABLE IF EXISTS missing ADD COLUMN a int;
--> ALTER TABLE
-- Types.
ALTER TABLE people ALTER years TYPE text;
--> ERROR 42883: operator does not exist: text >= integer
SELECT id, years || '!' FROM people ORDER BY id;
--> [id int4 | ?column? text]
--> 1 | 30!
--> 2 | 41!
--> 3 | 0!
--> 4 | 0!
--> 6 | NULL
ALTER TABLE people ALTER years TYPE int;
--> ALTER TABLE
ALTER TABLE people ALTER years TYPE int USING years::int * 2;
--> ALTER TABLE
SELECT id, years + 1 FROM people ORDER BY id;
--> [id int4 | ?column? int4]
--> 1 | 61
--> 2 | 83
--> 3 | 1
--> 4 | 1
--> 6 | NULL
ALTER TABLE people ALTER city TYPE varchar(2);
--> ERROR 22001: value too long for type character varying(2)
ALTER TABLE people ALTER city TYPE varchar(40), ALTER id TYPE bigint;
--> ALTER TABLE
SELECT column_name, data_type, character_maximum_length, ordinal_position FROM information_schema.columns WHERE table_name = 'people' ORDER BY ordinal_position;
--> [column_name name | data_type varchar | character_maximum_length int4 | ordinal_position int4]
--> id | bigint | NULL | 1
--> name | text | NULL | 2
--> years | integer | NULL | 3
--> city | character varying | 40 | 4
-- Constraints.
ALTER TABLE people ADD CONSTRAINT short CHECK (length(name) < 3);
--> ERROR 23514: check constraint "short" of relation "people" is violated by some row
ALTER TABLE people ADD CONSTRAINT short CHECK (length(name) < 9);
--> ALTER TABLE
INSERT INTO people (id, name) VALUES (7, 'a long name');
--> ERROR 23514: new row for relation "people" violates check constraint "short"
ALTER TABLE people RENAME CONSTRAINT short TO brief;
--> ALTER TABLE
ALTER TABLE people ADD UNIQUE (city);
--> ERROR 23505: could not create unique index "people_city_key"
ALTER TABLE people ADD CONSTRAINT one_name UNIQUE (name);
--> ALTER TABLE
INSERT INTO people (id, name) VALUES (7, 'ann');
--> ERROR 23505: duplicate key value violates unique constraint "one_name"
ALTER TABLE people ADD PRIMARY KEY (name);
--> ERROR 42P16: multiple primary keys for table "people" are not allowed
SELECT conname, contype, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'people'::regclass ORDER BY conname;
--> [conname name | contype "char" | pg_get_constraintdef text]
--> brief | c | CHECK ((length(name) < 9))
--> one_name | u | UNIQUE (name)
--> people_age_check | c | CHECK ((years >= 0))
--> people_pkey | p | PRIMARY KEY (id)
ALTER TABLE people DROP CONSTRAINT brief, DROP CONSTRAINT one_name, DROP CONSTRAINT people_pkey;
--> ALTER TABLE
ALTER TABLE people DROP CONSTRAINT brief;
--> ERROR 42704: constraint "brief" of relation "people" does not exist
ALTER TABLE people DROP CONSTRAINT IF EXISTS brief;
--> ALTER TABLE
INSERT INTO people (id, name) VALUES (1, 'ann');
--> INSERT 0 1
ALTER TABLE people ADD PRIMARY KEY (id);
--> ERROR 23505: could not create unique index "people_pkey"
DELETE FROM people WHERE id = 1;
--> DELETE 2
ALTER TABLE people ADD PRIMARY KEY (id);
--> ALTER TABLE
INSERT INTO people (id, name) VALUES (2, 'bob') ON CONFLICT (id) DO UPDATE SET name = 'rob' RETURNING id, name;
--> [id int8 | name text]
--> 2 | rob
--> INSERT 0 1
SELECT id, name, years, city FROM people ORDER BY id;
--> [id int8 | name text | years int4 | city varchar(40)]
--> 2 | rob | 82 | Rome
--> 3 | cid | 0 | Rome
--> 4 | dan | 0 | Oslo
--> 6 | fay | NULL | Oslo
-- Names, and views that know the table by them.
CREATE VIEW adults AS SELECT name, years FROM people WHERE years > 50;
--> CREATE VIEW
CREATE VIEW everybody AS SELECT * FROM people;
--> CREATE VIEW
ALTER TABLE people RENAME TO persons;
--> ALTER TABLE
ALTER TABLE persons RENAME COLUMN years TO age;
--> ALTER TABLE
ALTER TABLE persons ADD COLUMN extra int;
--> ALTER TABLE
SELECT * FROM adults ORDER BY name;
--> [name text | years int4]
--> rob | 82
SELECT id, years FROM everybody ORDER BY id;
--> [id int8 | years int4]
--> 2 | 82
--> 3 | 0
--> 4 | 0
--> 6 | NULL
ALTER TABLE persons DROP COLUMN age;
--> ERROR 2BP01: cannot drop column age of table persons because other objects depend on it
DROP VIEW everybody;
--> DROP VIEW
ALTER TABLE persons DROP COLUMN age CASCADE;
--> ALTER TABLE
SELECT * FROM adults;
--> ERROR 42P01: relation "adults" does not exist
CREATE SCHEMA attic;
--> CREATE SCHEMA
ALTER TABLE persons SET SCHEMA attic;
--> ALTER TABLE
SELECT count(*) FROM attic.persons;
--> [count int8]
--> 4
ALTER SCHEMA attic RENAME TO cellar;
--> ALTER SCHEMA
SELECT count(*) FROM cellar.persons;
--> [count int8]
--> 4
ALTER INDEX cellar.people_pkey RENAME TO persons_pkey;
--> ALTER INDEX
DROP SCHEMA cellar CASCADE;
--> DROP SCHEMA
-- Sequences and identities.
CREATE TABLE counted (a text);
--> CREATE TABLE
INSERT INTO counted VALUES ('x'), ('y');
--> INSERT 0 2
ALTER TABLE counted ADD COLUMN id serial;
--> ALTER TABLE
SELECT count(DISTINCT id), min(id), max(id) FROM counted;
--> [count int8 | min int4 | max int4]
--> 2 | 1 | 2
ALTER TABLE counted ADD PRIMARY KEY (id);
--> ALTER TABLE
-- differs in partitions: A unique constraint of a partitioned table contains the partition key, as in PostgreSQL
--< ERROR 0A000: unique constraint on partitioned table must include all partitioning columns
INSERT INTO counted (a) VALUES ('z') RETURNING id;
--> [id int4]
--> 3
--> INSERT 0 1
ALTER SEQUENCE counted_id_seq RENAME TO counter;
--> ALTER SEQUENCE
INSERT INTO counted (a) VALUES ('w') RETURNING id;
--> [id int4]
--> 4
--> INSERT 0 1
ALTER TABLE counted ALTER id DROP DEFAULT;
--> ALTER TABLE
DROP TABLE counted;
--> DROP TABLE
-- Partitions.
CREATE TABLE split (k int, v int) PARTITION BY RANGE (k);
--> CREATE TABLE
CREATE TABLE split_low PARTITION OF split FOR VALUES FROM (0) TO (10);
--> CREATE TABLE
CREATE TABLE split_high (k int, v int);
--> CREATE TABLE
INSERT INTO split_high VALUES (11, 1), (25, 2);
--> INSERT 0 2
ALTER TABLE split ATTACH PARTITION split_high FOR VALUES FROM (10) TO (20);
--> ERROR 23514: partition constraint of relation "split_high" is violated by some row
ALTER TABLE split ATTACH PARTITION split_high FOR VALUES FROM (10) TO (30);
--> ALTER TABLE
INSERT INTO split VALUES (1, 3), (12, 4);
--> INSERT 0 2
ALTER TABLE split ADD COLUMN w int DEFAULT 7;
--> ALTER TABLE
SELECT * FROM split ORDER BY k;
--> [k int4 | v int4 | w int4]
--> 1 | 3 | 7
--> 11 | 1 | 7
--> 12 | 4 | 7
--> 25 | 2 | 7
ALTER TABLE split_low DROP COLUMN w;
--> ERROR 42P16: cannot drop inherited column "w"
ALTER TABLE split DETACH PARTITION split_low;
--> ALTER TABLE
SELECT * FROM split ORDER BY k;
--> [k int4 | v int4 | w int4]
--> 11 | 1 | 7
--> 12 | 4 | 7
--> 25 | 2 | 7
SELECT * FROM split_low;
--> [k int4 | v int4 | w int4]
--> 1 | 3 | 7
ALTER TABLE split DROP COLUMN k;
--> ERROR 42P16: cannot drop column "k" because it is part of the partition key of relation "split"
DROP TABLE split, split_low;
--> DROP TABLE
-- Partitions beside a default one, and with foreign keys.
CREATE TABLE parts (k int PRIMARY KEY, v int) PARTITION BY RANGE (k);
--> CREATE TABLE
CREATE TABLE parts_rest PARTITION OF parts DEFAULT;
--> CREATE TABLE
INSERT INTO parts VALUES (5, 1), (15, 2);
--> INSERT 0 2
CREATE TABLE parts_low PARTITION OF parts FOR VALUES FROM (0) TO (10);
--> ERROR 23514: updated partition constraint for default partition "parts_rest" would be violated by some row
CREATE TABLE parts_high PARTITION OF parts FOR VALUES FROM (20) TO (30);
--> CREATE TABLE
INSERT INTO parts VALUES (25, 3);
--> INSERT 0 1
SELECT tableoid::regclass, k FROM parts ORDER BY k;
--> [tableoid regclass | k int4]
--> parts_rest | 5
--> parts_rest | 15
--> parts_high | 25
CREATE TABLE refers (k int REFERENCES parts);
--> CREATE TABLE
INSERT INTO refers VALUES (25);
--> INSERT 0 1
ALTER TABLE parts DETACH PARTITION parts_high;
--> ERROR 23503: removing partition "parts_high" violates foreign key constraint "refers_k_fkey1"
DELETE FROM refers;
--> DELETE 1
ALTER TABLE parts DETACH PARTITION parts_high;
--> ALTER TABLE
ALTER TABLE refers ALTER CONSTRAINT refers_k_fkey DEFERRABLE INITIALLY DEFERRED;
--> ALTER TABLE
BEGIN;
--> BEGIN
INSERT INTO refers VALUES (25);
--> INSERT 0 1
COMMIT;
--> ERROR 23503: insert or update on table "refers" violates foreign key constraint "refers_k_fkey"
ALTER TABLE refers ALTER CONSTRAINT missing DEFERRABLE;
--> ERROR 42704: constraint "missing" of relation "refers" does not exist
DROP TABLE refers, parts, parts_high;
--> DROP TABLE
-- An index becomes a constraint.
CREATE TABLE named (a int, b int);
--> CREATE TABLE
CREATE UNIQUE INDEX named_a ON named (a);
--> CREATE INDEX
CREATE INDEX named_b ON named (b);
--> CREATE INDEX
ALTER TABLE named ADD CONSTRAINT named_key PRIMARY KEY USING INDEX named_a;
--> ALTER TABLE
ALTER TABLE named ADD UNIQUE USING INDEX named_b;
--> ERROR 42809: "named_b" is not a unique index
INSERT INTO named VALUES (1, 1), (1, 2);
--> ERROR 23505: duplicate key value violates unique constraint "named_key"
ALTER TABLE named SET UNLOGGED;
--> ALTER TABLE
ALTER TABLE named ADD CONSTRAINT positive CHECK (a > 0) NO INHERIT;
--> ALTER TABLE
-- differs in partitions: A partitioned table has no constraints without partitions, as in PostgreSQL
--< ERROR 42P16: cannot add NO INHERIT constraint to partitioned table "named"
REINDEX TABLE named;
--> REINDEX
REINDEX INDEX named;
--> ERROR 42809: "named" is not an index
CLUSTER named USING named_c;
--> ERROR 42704: index "named_c" for table "named" does not exist
DROP TABLE named;
--> DROP TABLE
-- A schema with its objects.
CREATE SCHEMA full_one CREATE TABLE t (a int PRIMARY KEY) CREATE VIEW v AS SELECT a FROM t;
--> CREATE SCHEMA
SELECT * FROM full_one.v;
--> [a int4]
CREATE SCHEMA half CREATE TABLE t (a int) CREATE VIEW v AS SELECT missing FROM t;
--> ERROR 42703: column "missing" does not exist
SELECT count(*) FROM pg_namespace WHERE nspname = 'half';
--> [count int8]
--> 0
DROP SCHEMA full_one CASCADE;
--> DROP SCHEMA
-- Definitions and rows in one transaction.
-- unpartitioned: the type of its first column changes
CREATE TABLE moved (id int PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO moved VALUES (1, 'Ada Lovelace'), (2, 'Grace Hopper');
--> INSERT 0 2
BEGIN;
--> BEGIN
UPDATE moved SET name = upper(name) WHERE id = 2;
--> UPDATE 1
ALTER TABLE moved ADD COLUMN first text;
--> ALTER TABLE
UPDATE moved SET first = split_part(name, ' ', 1);
--> UPDATE 2
ALTER TABLE moved ALTER first SET NOT NULL;
--> ALTER TABLE
SAVEPOINT s;
--> SAVEPOINT
ALTER TABLE moved DROP COLUMN name;
--> ALTER TABLE
SELECT * FROM moved ORDER BY id;
--> [id int4 | first text]
--> 1 | Ada
--> 2 | GRACE
ROLLBACK TO s;
--> ROLLBACK
ALTER TABLE moved ALTER id TYPE text USING 'n' || id;
--> ALTER TABLE
INSERT INTO moved VALUES ('n3', 'Alan Turing', 'Alan');
--> INSERT 0 1
CREATE UNIQUE INDEX ON moved (first);
--> CREATE INDEX
COMMIT;
--> COMMIT
SELECT * FROM moved ORDER BY id;
--> [id text | name text | first text]
--> n1 | Ada Lovelace | Ada
--> n2 | GRACE HOPPER | GRACE
--> n3 | Alan Turing | Alan
INSERT INTO moved VALUES ('n4', 'x', 'Alan');
--> ERROR 23505: duplicate key value violates unique constraint "moved_first_idx"
BEGIN;
--> BEGIN
ALTER TABLE moved RENAME name TO full_name;
--> ALTER TABLE
DELETE FROM moved WHERE full_name = 'Alan Turing';
--> DELETE 1
TRUNCATE moved;
--> TRUNCATE TABLE
ROLLBACK;
--> ROLLBACK
SELECT * FROM moved ORDER BY id;
--> [id text | name text | first text]
--> n1 | Ada Lovelace | Ada
--> n2 | GRACE HOPPER | GRACE
--> n3 | Alan Turing | Alan
DROP TABLE moved;
--> DROP TABLE
CREATE TABLE words (id int PRIMARY KEY, list varchar(5)[]);
--> CREATE TABLE
INSERT INTO words VALUES (1, '{abcde,NULL}'), (2, NULL);
--> INSERT 0 2
ALTER TABLE words ALTER list TYPE varchar(4)[];
--> ERROR 22001: value too long for type character varying(4)
ALTER TABLE words ALTER list TYPE varchar(4)[] USING list::varchar(4)[];
--> ALTER TABLE
SELECT * FROM words ORDER BY id;
--> [id int4 | list varchar(4)[]]
--> 1 | {abcd,NULL}
--> 2 | NULL
DROP TABLE words;
--> DROP TABLE
-- Keywords as names in stored expressions.
CREATE TABLE keywords (id int, "order" int CHECK ("order" > 0), "user" text CHECK ("user" <> 'x'), "when" int GENERATED ALWAYS AS ("order" + 1) STORED);
--> CREATE TABLE
INSERT INTO keywords VALUES (1, 1, 'y') RETURNING *;
--> [id int4 | order int4 | user text | when int4]
--> 1 | 1 | y | 2
--> INSERT 0 1
INSERT INTO keywords VALUES (2, 1, 'x');
--> ERROR 23514: new row for relation "keywords" violates check constraint "keywords_user_check"
ALTER TABLE keywords RENAME "order" TO "group";
--> ALTER TABLE
INSERT INTO keywords VALUES (3, 0);
--> ERROR 23514: new row for relation "keywords" violates check constraint "keywords_order_check"
