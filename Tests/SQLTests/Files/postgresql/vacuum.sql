-- VACUUM FULL copies every table into a new file. Nothing else about it changes.
CREATE TABLE part (id int PRIMARY KEY, code text UNIQUE, old int, tags int[], price numeric CHECK (price > 0));
--> CREATE TABLE
CREATE TABLE trace (part int REFERENCES part, note text);
--> CREATE TABLE
CREATE INDEX ON part USING gin (tags);
--> CREATE INDEX
CREATE INDEX ON part (lower(code)) WHERE price > 5;
--> CREATE INDEX
INSERT INTO part SELECT g, 'C' || g, g, ARRAY[g % 7, g % 11], g FROM generate_series(1, 600) g;
--> INSERT 0 600
INSERT INTO trace SELECT 3, 'same' FROM generate_series(1, 50);
--> INSERT 0 50
ALTER TABLE part DROP COLUMN old, ADD COLUMN stock int NOT NULL DEFAULT 4;
--> ALTER TABLE
ALTER TABLE part ALTER price TYPE numeric(8, 2) USING price * 2;
--> ALTER TABLE
DELETE FROM part WHERE id % 3 > 0;
--> DELETE 400
ALTER TABLE part ADD CONSTRAINT small CHECK (id < 100) NOT VALID;
--> ALTER TABLE
VACUUM (FULL, ANALYZE) part, trace;
--> VACUUM
SELECT count(*), sum(stock), sum(price) FROM part;
--> [count int8 | sum int8 | sum numeric]
--> 200 | 800 | 120600.00
SELECT id FROM part WHERE tags @> '{3, 10}' ORDER BY id;
--> [id int4]
--> 87
--> 318
--> 549
SELECT * FROM part WHERE lower(code) = 'c9' AND price > 5;
--> [id int4 | code text | tags int4[] | price numeric(8,2) | stock int4]
--> 9 | C9 | {2,9} | 18.00 | 4
INSERT INTO part (id, code, price) VALUES (1, 'C3', 1);
--> ERROR 23505: duplicate key value violates unique constraint "part_code_key"
INSERT INTO part (id, code, price) VALUES (1, 'C1', 0);
--> ERROR 23514: new row for relation "part" violates check constraint "part_price_check"
INSERT INTO part (id, code, price) VALUES (100, 'C100', 1);
--> ERROR 23514: new row for relation "part" violates check constraint "small"
INSERT INTO part (id, code, tags, price) VALUES (1, 'C1', '{3, 10}', 1) RETURNING *;
--> [id int4 | code text | tags int4[] | price numeric(8,2) | stock int4]
--> 1 | C1 | {3,10} | 1.00 | 4
--> INSERT 0 1
INSERT INTO trace VALUES (1, 'new');
--> INSERT 0 1
DELETE FROM part WHERE id = 3;
--> ERROR 23503: update or delete on table "part" violates foreign key constraint "trace_part_fkey" on table "trace"
VACUUM FULL;
--> VACUUM
UPDATE trace SET note = 'other' WHERE part = 3;
--> UPDATE 50
SELECT part, note, count(*) FROM trace GROUP BY 1, 2;
--> [part int4 | note text | count int8]
--> 1 | new | 1
--> 3 | other | 50
SELECT id FROM part WHERE tags @> '{3, 10}' ORDER BY id;
--> [id int4]
--> 1
--> 87
--> 318
--> 549
TRUNCATE part, trace;
--> TRUNCATE TABLE
VACUUM FULL part;
--> VACUUM
SELECT count(*) FROM part;
--> [count int8]
--> 0
VACUUM missing;
--> ERROR 42P01: relation "missing" does not exist
BEGIN;
--> BEGIN
VACUUM part;
--> ERROR 25001: VACUUM cannot run inside a transaction block
ROLLBACK;
--> ROLLBACK
