CREATE TABLE gen (id int PRIMARY KEY, a int, b varchar(5), g int GENERATED ALWAYS AS (a * 2) STORED, h text GENERATED ALWAYS AS (b || '!') STORED);
--> CREATE TABLE
INSERT INTO gen VALUES (1, 5, 'x'), (2, 6, 'y');
--> INSERT 0 2
INSERT INTO gen VALUES (3, 7, 'z', DEFAULT, DEFAULT);
--> INSERT 0 1
INSERT INTO gen VALUES (4, 7, 'z', 1);
--> ERROR 428C9: cannot insert a non-DEFAULT value into column "g"
INSERT INTO gen (id, a) SELECT 5, 8;
--> INSERT 0 1
UPDATE gen SET a = a + 1 WHERE id < 3;
--> UPDATE 2
UPDATE gen SET g = 1;
--> ERROR 428C9: column "g" can only be updated to DEFAULT
UPDATE gen SET a = 10, g = DEFAULT WHERE id = 3;
--> UPDATE 1
SELECT * FROM gen ORDER BY id;
--> [id int4 | a int4 | b varchar(5) | g int4 | h text]
--> 1 | 6 | x | 12 | x!
--> 2 | 7 | y | 14 | y!
--> 3 | 10 | z | 20 | z!
--> 5 | 8 | NULL | 16 | NULL
SELECT id FROM gen WHERE g > 12 ORDER BY id;
--> [id int4]
--> 2
--> 3
--> 5
CREATE TABLE bad (a int, g float GENERATED ALWAYS AS (random()) STORED);
--> ERROR 42P17: generation expression is not immutable
CREATE TABLE bad (a int, g int GENERATED ALWAYS AS (a) STORED, h int GENERATED ALWAYS AS (g) STORED);
--> ERROR 42P17: cannot use generated column "g" in column generation expression
CREATE TABLE bad (a int, g int DEFAULT 1 GENERATED ALWAYS AS (a) STORED);
--> ERROR 42601: both default and generation expression specified for column "g" of table "bad"
ALTER TABLE gen ADD COLUMN k int GENERATED ALWAYS AS (id + a) STORED;
--> ALTER TABLE
SELECT id, k FROM gen ORDER BY id;
--> [id int4 | k int4]
--> 1 | 7
--> 2 | 9
--> 3 | 13
--> 5 | 13
ALTER TABLE gen DROP COLUMN a;
--> ERROR 2BP01: cannot drop column a of table gen because other objects depend on it
ALTER TABLE gen ALTER COLUMN g SET DEFAULT 1;
--> ERROR 42601: column "g" of relation "gen" is a generated column
ALTER TABLE gen ALTER COLUMN g DROP EXPRESSION;
--> ALTER TABLE
UPDATE gen SET g = 1 WHERE id = 1;
--> UPDATE 1
SELECT id, g FROM gen ORDER BY id;
--> [id int4 | g int4]
--> 1 | 1
--> 2 | 14
--> 3 | 20
--> 5 | 16
SELECT attname, attgenerated FROM pg_attribute WHERE attrelid = 'gen'::regclass AND attnum > 0 ORDER BY attnum;
--> [attname name | attgenerated "char"]
--> id | ""
--> a | ""
--> b | ""
--> g | ""
--> h | s
--> k | s
-- An UPDATE that runs row by row leaves generated values alone unless it assigns their sources.
CREATE TABLE priced (id int PRIMARY KEY, net numeric, shown numeric(6,2) GENERATED ALWAYS AS (net) STORED, note text);
--> CREATE TABLE
INSERT INTO priced VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
ALTER TABLE priced ALTER shown TYPE text;
--> ALTER TABLE
CREATE FUNCTION priced_seen() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER seen AFTER UPDATE ON priced FOR EACH ROW EXECUTE FUNCTION priced_seen();
--> CREATE TRIGGER
UPDATE priced SET note = 'x';
--> UPDATE 3
UPDATE priced SET net = 5 WHERE id = 2;
--> UPDATE 1
SELECT * FROM priced ORDER BY id;
--> [id int4 | net numeric | shown text | note text]
--> 1 | 1 | 1.00 | x
--> 2 | 5 | 5 | x
--> 3 | 3 | 3.00 | x
DROP FUNCTION priced_seen CASCADE;
--> DROP FUNCTION
