-- Foreign keys: definitions.
CREATE TABLE authors (id int PRIMARY KEY, name text UNIQUE, born int);
--> CREATE TABLE
CREATE TABLE books (id int PRIMARY KEY, author int REFERENCES authors, title text);
--> CREATE TABLE
CREATE TABLE x (a int REFERENCES missing);
--> ERROR 42P01: relation "missing" does not exist
CREATE TABLE x (a int REFERENCES authors (born));
--> ERROR 42830: there is no unique constraint matching given keys for referenced table "authors"
CREATE TABLE x (a int REFERENCES authors (missing));
--> ERROR 42703: column "missing" referenced in foreign key constraint does not exist
CREATE TABLE x (a text REFERENCES authors);
--> ERROR 42804: foreign key constraint "x_a_fkey" cannot be implemented
CREATE TABLE x (a int, FOREIGN KEY (a) REFERENCES authors (id, name));
--> ERROR 42830: there is no unique constraint matching given keys for referenced table "authors"
CREATE TABLE x (a int, FOREIGN KEY (b) REFERENCES authors);
--> ERROR 42703: column "b" referenced in foreign key constraint does not exist
CREATE TABLE x (a int CONSTRAINT k REFERENCES authors, CONSTRAINT k FOREIGN KEY (a) REFERENCES authors);
--> ERROR 42710: constraint "k" for relation "x" already exists
SELECT conname, contype, confupdtype, confdeltype, confmatchtype, condeferrable, condeferred, convalidated, conkey, confkey, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'books'::regclass ORDER BY conname;
--> [conname name | contype "char" | confupdtype "char" | confdeltype "char" | confmatchtype "char" | condeferrable bool | condeferred bool | convalidated bool | conkey int2[] | confkey int2[] | pg_get_constraintdef text]
--> books_author_fkey | f | a | a | s | f | f | t | {2} | {1} | FOREIGN KEY (author) REFERENCES authors(id)
--> books_pkey | p | " " | " " | " " | f | f | t | {1} | NULL | PRIMARY KEY (id)
SELECT constraint_name, constraint_type, is_deferrable FROM information_schema.table_constraints WHERE table_name = 'books' AND constraint_type <> 'CHECK' ORDER BY constraint_name;
--> [constraint_name name | constraint_type varchar | is_deferrable varchar(3)]
--> books_author_fkey | FOREIGN KEY | NO
--> books_pkey | PRIMARY KEY | NO
-- differs: columns of information_schema have no domains
--< [constraint_name name | constraint_type varchar | is_deferrable varchar]
--< books_author_fkey | FOREIGN KEY | NO
--< books_pkey | PRIMARY KEY | NO
SELECT constraint_name, unique_constraint_name, match_option, update_rule, delete_rule FROM information_schema.referential_constraints ORDER BY constraint_name;
--> [constraint_name name | unique_constraint_name name | match_option varchar | update_rule varchar | delete_rule varchar]
--> books_author_fkey | authors_pkey | NONE | NO ACTION | NO ACTION
SELECT column_name, position_in_unique_constraint FROM information_schema.key_column_usage WHERE constraint_name = 'books_author_fkey';
--> [column_name name | position_in_unique_constraint int4]
--> author | 1
SELECT table_name, column_name FROM information_schema.constraint_column_usage WHERE constraint_name = 'books_author_fkey';
--> [table_name name | column_name name]
--> authors | id
-- Rows.
INSERT INTO authors VALUES (1, 'ann', 1950), (2, 'bob', 1960), (3, 'cid', 1970);
--> INSERT 0 3
INSERT INTO books VALUES (1, 1, 'a'), (2, 1, 'b'), (3, NULL, 'c');
--> INSERT 0 3
INSERT INTO books VALUES (4, 9, 'd');
--> ERROR 23503: insert or update on table "books" violates foreign key constraint "books_author_fkey"
INSERT INTO books VALUES (4, 2, 'd') RETURNING *;
--> [id int4 | author int4 | title text]
--> 4 | 2 | d
--> INSERT 0 1
INSERT INTO books VALUES (4, 9, 'e') ON CONFLICT DO NOTHING;
--> INSERT 0 0
INSERT INTO books VALUES (4, 9, 'e') ON CONFLICT (id) DO UPDATE SET author = excluded.author;
--> ERROR 23503: insert or update on table "books" violates foreign key constraint "books_author_fkey"
UPDATE books SET author = 8 WHERE id = 1;
--> ERROR 23503: insert or update on table "books" violates foreign key constraint "books_author_fkey"
UPDATE books SET title = 'aa' WHERE id = 1;
--> UPDATE 1
UPDATE books SET author = 3 WHERE id = 1 RETURNING author;
--> [author int4]
--> 3
--> UPDATE 1
DELETE FROM authors WHERE id = 1;
--> ERROR 23503: update or delete on table "authors" violates foreign key constraint "books_author_fkey" on table "books"
DELETE FROM authors;
--> ERROR 23503: update or delete on table "authors" violates foreign key constraint "books_author_fkey" on table "books"
UPDATE authors SET id = 7 WHERE id = 2;
--> ERROR 23503: update or delete on table "authors" violates foreign key constraint "books_author_fkey" on table "books"
UPDATE authors SET name = 'rob' WHERE id = 2;
--> UPDATE 1
DELETE FROM books WHERE author = 1;
--> DELETE 1
DELETE FROM authors WHERE id = 1 RETURNING name;
--> [name text]
--> ann
--> DELETE 1
SELECT * FROM books ORDER BY id;
--> [id int4 | author int4 | title text]
--> 1 | 3 | aa
--> 3 | NULL | c
--> 4 | 2 | d
-- What depends on them.
DROP TABLE authors;
--> ERROR 2BP01: cannot drop table authors because other objects depend on it
TRUNCATE authors;
--> ERROR 0A000: cannot truncate a table referenced in a foreign key constraint
ALTER TABLE authors DROP CONSTRAINT authors_pkey;
--> ERROR 2BP01: cannot drop constraint authors_pkey on table authors because other objects depend on it
ALTER TABLE authors DROP COLUMN id;
--> ERROR 2BP01: cannot drop column id of table authors because other objects depend on it
TRUNCATE authors, books;
--> TRUNCATE TABLE
DROP TABLE authors CASCADE;
--> DROP TABLE
INSERT INTO books VALUES (1, 99, 'free');
--> INSERT 0 1
DROP TABLE books;
--> DROP TABLE
-- Actions.
CREATE TABLE a (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE b (id int PRIMARY KEY, a int REFERENCES a ON DELETE CASCADE ON UPDATE CASCADE);
--> CREATE TABLE
CREATE TABLE c (id int PRIMARY KEY, b int REFERENCES b ON DELETE SET NULL);
--> CREATE TABLE
CREATE TABLE d (id int PRIMARY KEY, a int DEFAULT 1 REFERENCES a ON DELETE SET DEFAULT);
--> CREATE TABLE
CREATE TABLE e (id int PRIMARY KEY, a int NOT NULL REFERENCES a ON DELETE SET NULL);
--> CREATE TABLE
INSERT INTO a VALUES (1), (2), (3), (4);
--> INSERT 0 4
INSERT INTO b VALUES (1, 1), (2, 2), (3, 2);
--> INSERT 0 3
INSERT INTO c VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
INSERT INTO d VALUES (1, 2), (2, 3);
--> INSERT 0 2
INSERT INTO e VALUES (1, 4);
--> INSERT 0 1
DELETE FROM a WHERE id = 2;
--> DELETE 1
SELECT * FROM b ORDER BY id;
--> [id int4 | a int4]
--> 1 | 1
SELECT * FROM c ORDER BY id;
--> [id int4 | b int4]
--> 1 | 1
--> 2 | NULL
--> 3 | NULL
SELECT * FROM d ORDER BY id;
--> [id int4 | a int4]
--> 1 | 1
--> 2 | 3
DELETE FROM a WHERE id = 4;
--> ERROR 23502: null value in column "a" of relation "e" violates not-null constraint
UPDATE a SET id = 10 WHERE id = 1;
--> ERROR 23503: update or delete on table "a" violates foreign key constraint "d_a_fkey" on table "d"
DELETE FROM d WHERE a = 1;
--> DELETE 1
UPDATE a SET id = 10 WHERE id = 1;
--> UPDATE 1
SELECT * FROM b ORDER BY id;
--> [id int4 | a int4]
--> 1 | 10
DROP TABLE a, b, c, d, e;
--> DROP TABLE
-- Checks at the end of the transaction.
CREATE TABLE p (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE q (id int PRIMARY KEY, p int REFERENCES p DEFERRABLE INITIALLY DEFERRED);
--> CREATE TABLE
BEGIN;
--> BEGIN
INSERT INTO q VALUES (1, 1);
--> INSERT 0 1
INSERT INTO p VALUES (1);
--> INSERT 0 1
COMMIT;
--> COMMIT
BEGIN;
--> BEGIN
INSERT INTO q VALUES (2, 2);
--> INSERT 0 1
COMMIT;
--> ERROR 23503: insert or update on table "q" violates foreign key constraint "q_p_fkey"
BEGIN;
--> BEGIN
SET CONSTRAINTS ALL IMMEDIATE;
--> SET CONSTRAINTS
INSERT INTO q VALUES (2, 2);
--> ERROR 23503: insert or update on table "q" violates foreign key constraint "q_p_fkey"
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
SET CONSTRAINTS q_p_fkey DEFERRED;
--> SET CONSTRAINTS
DELETE FROM p;
--> DELETE 1
SET CONSTRAINTS q_p_fkey IMMEDIATE;
--> ERROR 23503: update or delete on table "p" violates foreign key constraint "q_p_fkey" on table "q"
ROLLBACK;
--> ROLLBACK
BEGIN;
--> BEGIN
SET CONSTRAINTS missing DEFERRED;
--> ERROR 42704: constraint "missing" does not exist
ROLLBACK;
--> ROLLBACK
SELECT * FROM q;
--> [id int4 | p int4]
--> 1 | 1
DROP TABLE p, q;
--> DROP TABLE
-- Trees, several columns.
CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree);
--> CREATE TABLE
INSERT INTO tree VALUES (1, 2), (2, 1), (3, 3);
--> INSERT 0 3
DELETE FROM tree WHERE id = 1;
--> ERROR 23503: update or delete on table "tree" violates foreign key constraint "tree_up_fkey" on table "tree"
DELETE FROM tree WHERE id < 3;
--> DELETE 2
DELETE FROM tree;
--> DELETE 1
CREATE TABLE pairs (a int, b text, PRIMARY KEY (a, b));
--> CREATE TABLE
CREATE TABLE uses (x int, y text, FOREIGN KEY (x, y) REFERENCES pairs);
--> CREATE TABLE
CREATE TABLE full_uses (x int, y text, FOREIGN KEY (x, y) REFERENCES pairs MATCH FULL);
--> CREATE TABLE
INSERT INTO pairs VALUES (1, 'x'), (2, 'y');
--> INSERT 0 2
INSERT INTO uses VALUES (1, 'x'), (1, NULL), (NULL, NULL);
--> INSERT 0 3
INSERT INTO uses VALUES (1, 'y');
--> ERROR 23503: insert or update on table "uses" violates foreign key constraint "uses_x_y_fkey"
INSERT INTO full_uses VALUES (1, NULL);
--> ERROR 23503: insert or update on table "full_uses" violates foreign key constraint "full_uses_x_y_fkey"
INSERT INTO full_uses VALUES (NULL, NULL), (2, 'y');
--> INSERT 0 2
-- ALTER TABLE.
CREATE TABLE late (a int);
--> CREATE TABLE
INSERT INTO late VALUES (3), (4);
--> INSERT 0 2
CREATE TABLE target (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO target VALUES (3);
--> INSERT 0 1
ALTER TABLE late ADD CONSTRAINT k FOREIGN KEY (a) REFERENCES target;
--> ERROR 23503: insert or update on table "late" violates foreign key constraint "k"
ALTER TABLE late ADD CONSTRAINT k FOREIGN KEY (a) REFERENCES target NOT VALID;
--> ALTER TABLE
INSERT INTO late VALUES (5);
--> ERROR 23503: insert or update on table "late" violates foreign key constraint "k"
ALTER TABLE late VALIDATE CONSTRAINT k;
--> ERROR 23503: insert or update on table "late" violates foreign key constraint "k"
DELETE FROM late WHERE a = 4;
--> DELETE 1
ALTER TABLE late VALIDATE CONSTRAINT k;
--> ALTER TABLE
ALTER TABLE late ADD COLUMN b int REFERENCES target;
--> ALTER TABLE
INSERT INTO late VALUES (3, 4);
--> ERROR 23503: insert or update on table "late" violates foreign key constraint "late_b_fkey"
ALTER TABLE late DROP CONSTRAINT k;
--> ALTER TABLE
INSERT INTO late VALUES (5, 3);
--> INSERT 0 1
SELECT * FROM late ORDER BY a;
--> [a int4 | b int4]
--> 3 | NULL
--> 5 | 3
-- Integers that refer to numerics are found in each kind of partition.
CREATE TABLE amounts (id numeric PRIMARY KEY);
--> CREATE TABLE
INSERT INTO amounts VALUES (1), (2.00), (2.5), (-3), (4), (9007199254740993.0), (9007199254740992.0), (1e30);
--> INSERT 0 8
CREATE TABLE hashed (amount bigint REFERENCES amounts ON UPDATE CASCADE);
--> CREATE TABLE
CREATE TABLE ranged (amount int REFERENCES amounts ON DELETE SET NULL ON UPDATE CASCADE) PARTITION BY RANGE (amount);
--> CREATE TABLE
CREATE TABLE ranged_low PARTITION OF ranged FOR VALUES FROM (MINVALUE) TO (3);
--> CREATE TABLE
CREATE TABLE ranged_rest PARTITION OF ranged DEFAULT;
--> CREATE TABLE
INSERT INTO hashed VALUES (2), (-3), (4), (9007199254740993);
--> INSERT 0 4
INSERT INTO ranged VALUES (1), (2), (4);
--> INSERT 0 3
DELETE FROM amounts WHERE id = 2;
--> ERROR 23503: update or delete on table "amounts" violates foreign key constraint "hashed_amount_fkey" on table "hashed"
DELETE FROM amounts WHERE id = -3;
--> ERROR 23503: update or delete on table "amounts" violates foreign key constraint "hashed_amount_fkey" on table "hashed"
DELETE FROM amounts WHERE id = 9007199254740993;
--> ERROR 23503: update or delete on table "amounts" violates foreign key constraint "hashed_amount_fkey" on table "hashed"
DELETE FROM amounts WHERE id IN (1, 2.5, 9007199254740992, 1e30);
--> DELETE 4
UPDATE amounts SET id = 5 WHERE id = 4;
--> UPDATE 1
SELECT amount FROM hashed UNION ALL SELECT amount FROM ranged ORDER BY 1;
--> [amount int8]
--> -3
--> 2
--> 2
--> 5
--> 5
--> 9007199254740993
--> NULL

-- When keys shift, each child stays with its parent, also if two foreign keys lead to it.
CREATE TABLE storey (level int PRIMARY KEY, name text);
--> CREATE TABLE
CREATE TABLE office (level int PRIMARY KEY REFERENCES storey ON UPDATE CASCADE, name text);
--> CREATE TABLE
CREATE TABLE desk (name text, level int REFERENCES storey ON UPDATE CASCADE REFERENCES storey ON UPDATE CASCADE);
--> CREATE TABLE
INSERT INTO storey VALUES (4, 'top'), (3, 'upper'), (2, 'lower'), (1, 'ground');
--> INSERT 0 4
INSERT INTO office SELECT * FROM storey;
--> INSERT 0 4
INSERT INTO desk SELECT name, level FROM storey;
--> INSERT 0 4
UPDATE storey SET level = level + 1;
--> UPDATE 4
SELECT * FROM storey JOIN office USING (level) JOIN desk USING (level);
--> [level int4 | name text | name text | name text]
--> 2 | ground | ground | ground
--> 3 | lower | lower | lower
--> 4 | upper | upper | upper
--> 5 | top | top | top
UPDATE storey SET level = 7 - level;
--> ERROR 23505: duplicate key value violates unique constraint "storey_pkey"
-- differs: a swap of keys is refused only if a cascade has to follow it
--< ERROR 0A000: swapping keys is not supported with ON UPDATE CASCADE of foreign key "office_level_fkey"
-- A foreign key depends on the oldest unique index over its columns.
CREATE TABLE twice_unique (id int);
--> CREATE TABLE
CREATE UNIQUE INDEX twice_first ON twice_unique (id);
--> CREATE INDEX
ALTER TABLE twice_unique ADD CONSTRAINT twice_second UNIQUE (id);
--> ALTER TABLE
CREATE TABLE twice_child (id int REFERENCES twice_unique (id));
--> CREATE TABLE
DROP INDEX twice_first;
--> ERROR 2BP01: cannot drop index twice_first because other objects depend on it
ALTER TABLE twice_unique DROP CONSTRAINT twice_second CASCADE;
--> ALTER TABLE
INSERT INTO twice_child VALUES (1);
--> ERROR 23503: insert or update on table "twice_child" violates foreign key constraint "twice_child_id_fkey"
DROP INDEX twice_first CASCADE;
--> DROP INDEX
INSERT INTO twice_child VALUES (1);
--> INSERT 0 1
