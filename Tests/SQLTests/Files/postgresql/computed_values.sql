-- IMMUTABLE functions that shards cannot run, in generated columns and indexes.
CREATE FUNCTION day_of(x text) RETURNS date LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN x::date; END';
--> CREATE FUNCTION
CREATE FUNCTION total(a int[]) RETURNS bigint LANGUAGE sql IMMUTABLE AS 'SELECT sum(item) FROM unnest(a) AS item';
--> CREATE FUNCTION
CREATE FUNCTION number_of(x text) RETURNS numeric LANGUAGE plpgsql IMMUTABLE AS
  'BEGIN RETURN coalesce(x::numeric, 0); EXCEPTION WHEN others THEN RETURN -1; END';
--> CREATE FUNCTION
CREATE FUNCTION divisors(n bigint) RETURNS int[] LANGUAGE plpgsql IMMUTABLE AS
  'DECLARE r int[]; BEGIN FOR i IN 1..n LOOP IF n % i = 0 THEN r := r || i; END IF; END LOOP; RETURN r; END';
--> CREATE FUNCTION
-- Generated columns.
CREATE TABLE item (id int PRIMARY KEY, raw text, parts int[], day date GENERATED ALWAYS AS (day_of(raw)) STORED,
  twice int GENERATED ALWAYS AS (id * 2) STORED);
--> CREATE TABLE
INSERT INTO item VALUES (1, '2020-03-04', '{1,2}'), (2, NULL, NULL) RETURNING *;
--> [id int4 | raw text | parts int4[] | day date | twice int4]
--> 1 | 2020-03-04 | {1,2} | 2020-03-04 | 2
--> 2 | NULL | NULL | NULL | 4
--> INSERT 0 2
COPY item FROM STDIN;
3	2021-01-01	{5}
\.
--> COPY 1
INSERT INTO item VALUES (4, 'never');
--> ERROR 22007: invalid input syntax for type date: "never"
ALTER TABLE item ADD COLUMN size bigint GENERATED ALWAYS AS (total(parts)) STORED;
--> ALTER TABLE
UPDATE item SET parts = parts || 10 RETURNING *;
--> [id int4 | raw text | parts int4[] | day date | twice int4 | size int8]
--> 1 | 2020-03-04 | {1,2,10} | 2020-03-04 | 2 | 13
--> 2 | NULL | {10} | NULL | 4 | 10
--> 3 | 2021-01-01 | {5,10} | 2021-01-01 | 6 | 15
--> UPDATE 3
INSERT INTO item VALUES (1, '2022-02-02') ON CONFLICT (id) DO UPDATE SET raw = (excluded.day + 1)::text RETURNING *;
--> [id int4 | raw text | parts int4[] | day date | twice int4 | size int8]
--> 1 | 2022-02-03 | {1,2,10} | 2022-02-03 | 2 | 13
--> INSERT 0 1
-- Indexes over rows that exist, also over generated columns.
CREATE INDEX ON item (total(parts));
--> CREATE INDEX
CREATE INDEX item_day ON item (day_of(raw));
--> CREATE INDEX
CREATE INDEX item_divisors ON item USING gin (divisors(twice + size));
--> CREATE INDEX
SELECT indexname FROM pg_indexes WHERE tablename = 'item';
--> [indexname name]
--> item_day
--> item_divisors
--> item_pkey
--> item_total_idx
SELECT * FROM item WHERE total(parts) = 13;
--> [id int4 | raw text | parts int4[] | day date | twice int4 | size int8]
--> 1 | 2022-02-03 | {1,2,10} | 2022-02-03 | 2 | 13
SELECT id FROM item WHERE day_of(raw) = day_of('2021-01-01');
--> [id int4]
--> 3
MERGE INTO item USING (VALUES (2, 7), (5, 8)) AS s (id, n) ON item.id = s.id
  WHEN MATCHED THEN UPDATE SET parts = ARRAY[n] WHEN NOT MATCHED THEN INSERT (id, parts) VALUES (s.id, ARRAY[n]);
--> MERGE 2
UPDATE item SET id = id + 10 WHERE total(parts) < 14;
--> UPDATE 3
SELECT id, size FROM item ORDER BY total(parts);
--> [id int4 | size int8]
--> 12 | 7
--> 15 | 8
--> 11 | 13
--> 3 | 15
SELECT id FROM item WHERE divisors(twice + size) @> '{7}';
--> [id int4]
--> 11
--> 3
CREATE FUNCTION add_part() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.parts := NEW.parts || 100; RETURN NEW; END';
--> CREATE FUNCTION
CREATE TRIGGER add_part BEFORE INSERT OR UPDATE ON item FOR EACH ROW EXECUTE FUNCTION add_part();
--> CREATE TRIGGER
UPDATE item SET raw = NULL WHERE id = 3;
--> UPDATE 1
SET session_replication_role = replica;
--> SET
INSERT INTO item VALUES (6, NULL, '{115}');
--> INSERT 0 1
RESET session_replication_role;
--> RESET
REINDEX TABLE item;
--> REINDEX
SELECT * FROM item WHERE total(parts) = 115;
--> [id int4 | raw text | parts int4[] | day date | twice int4 | size int8]
--> 3 | NULL | {5,10,100} | NULL | 6 | 115
--> 6 | NULL | {115} | NULL | 12 | 115
CREATE TABLE twin (LIKE item INCLUDING ALL);
--> CREATE TABLE
INSERT INTO twin SELECT id, raw, parts FROM item;
--> INSERT 0 5
SELECT * FROM twin WHERE total(parts) = 115;
--> [id int4 | raw text | parts int4[] | day date | twice int4 | size int8]
--> 3 | NULL | {5,10,100} | NULL | 6 | 115
--> 6 | NULL | {115} | NULL | 12 | 115
-- unpartitioned: it gets unique indexes without the key
CREATE TABLE code (id int PRIMARY KEY, raw text, hits int DEFAULT 0);
--> CREATE TABLE
INSERT INTO code VALUES (1, '1.0'), (2, '1.00'), (3, 'x');
--> INSERT 0 3
CREATE UNIQUE INDEX code_number ON code (number_of(raw));
--> ERROR 23505: could not create unique index "code_number"
UPDATE code SET raw = '10' WHERE id = 2;
--> UPDATE 1
CREATE UNIQUE INDEX code_number ON code (number_of(raw));
--> CREATE INDEX
INSERT INTO code VALUES (4, '01');
--> ERROR 23505: duplicate key value violates unique constraint "code_number"
UPDATE code SET raw = 'y' WHERE id = 1;
--> ERROR 23505: duplicate key value violates unique constraint "code_number"
INSERT INTO code VALUES (4, '1'), (5, '9') ON CONFLICT (number_of(raw)) DO UPDATE SET hits = code.hits + 1 RETURNING *;
--> [id int4 | raw text | hits int4]
--> 1 | 1.0 | 1
--> 5 | 9 | 0
--> INSERT 0 2
INSERT INTO code VALUES (6, 'z') ON CONFLICT DO NOTHING;
--> INSERT 0 0
SELECT id FROM code WHERE number_of(raw) > 0 ORDER BY number_of(raw);
--> [id int4]
--> 1
--> 5
--> 2
-- The function of a padded row's NULL is 0.
SELECT item.id FROM item LEFT JOIN code USING (id) WHERE number_of(code.raw) = 0;
--> [id int4]
--> 11
--> 12
--> 15
--> 6
SELECT item.id, code.id FROM item LEFT JOIN code ON number_of(code.raw) = item.id + 4;
--> [id int4 | id int4]
--> 11 | NULL
--> 12 | NULL
--> 15 | NULL
--> 3 | NULL
--> 6 | 2
ALTER TABLE code RENAME COLUMN raw TO written;
--> ALTER TABLE
ALTER TABLE code ADD COLUMN note text DEFAULT 'n', ALTER COLUMN hits TYPE text;
--> ALTER TABLE
SELECT * FROM code WHERE number_of(written) = 9;
--> [id int4 | written text | hits text | note text]
--> 5 | 9 | 0 | n
ALTER TABLE code ALTER COLUMN written TYPE varchar(9) USING written || '5';
--> ALTER TABLE
SELECT * FROM code WHERE number_of(written) = 95;
--> [id int4 | written varchar(9) | hits text | note text]
--> 5 | 95 | 0 | n
DROP FUNCTION number_of;
--> ERROR 2BP01: cannot drop function number_of(text) because other objects depend on it
DROP INDEX code_number;
--> DROP INDEX
INSERT INTO code VALUES (7, '95'), (8, '20200304');
--> INSERT 0 2
-- The key is not computed for rows outside a partial index.
CREATE UNIQUE INDEX code_day ON code (day_of(written)) WHERE number_of(written) > 19000000 AND id > 0;
--> CREATE INDEX
INSERT INTO code VALUES (9, '20200304');
--> ERROR 23505: duplicate key value violates unique constraint "code_day"
INSERT INTO code VALUES (9, '20200304'), (10, 'x')
  ON CONFLICT (day_of(written)) WHERE number_of(written) > 19000000 AND id > 0 DO NOTHING RETURNING id;
--> [id int4]
--> 10
--> INSERT 0 1
SELECT id FROM code WHERE id > 0 AND number_of(written) > 19000000;
--> [id int4]
--> 8
ALTER TABLE code DROP COLUMN written;
--> ALTER TABLE
INSERT INTO code VALUES (11) RETURNING *;
--> [id int4 | hits text | note text]
--> 11 | 0 | n
--> INSERT 0 1
-- Partitions, and the actions of foreign keys.
CREATE TABLE label (name text PRIMARY KEY);
--> CREATE TABLE
INSERT INTO label VALUES ('1'), ('2');
--> INSERT 0 2
CREATE TABLE entry (id int, name text REFERENCES label ON UPDATE CASCADE ON DELETE SET NULL) PARTITION BY LIST (id);
--> CREATE TABLE
CREATE TABLE entry_1 PARTITION OF entry FOR VALUES IN (1);
--> CREATE TABLE
INSERT INTO entry VALUES (1, '1');
--> INSERT 0 1
CREATE INDEX entry_number ON entry (number_of(name));
--> CREATE INDEX
CREATE TABLE entry_2 PARTITION OF entry FOR VALUES IN (2);
--> CREATE TABLE
-- unpartitioned: it becomes a partition
CREATE TABLE entry_3 (id int, name text);
--> CREATE TABLE
INSERT INTO entry_3 VALUES (3, '2');
--> INSERT 0 1
ALTER TABLE entry ATTACH PARTITION entry_3 FOR VALUES IN (3);
--> ALTER TABLE
UPDATE entry SET id = 2 WHERE id = 1;
--> UPDATE 1
SELECT * FROM entry WHERE number_of(name) > 0;
--> [id int4 | name text]
--> 2 | 1
--> 3 | 2
UPDATE label SET name = '5' WHERE name = '1';
--> UPDATE 1
DELETE FROM label WHERE name = '2';
--> DELETE 1
SELECT * FROM entry WHERE number_of(name) IN (0, 5);
--> [id int4 | name text]
--> 2 | 5
--> 3 | NULL
ALTER TABLE entry DETACH PARTITION entry_3;
--> ALTER TABLE
SELECT * FROM entry_3 WHERE number_of(name) = 0;
--> [id int4 | name text]
--> 3 | NULL
CREATE OR REPLACE FUNCTION number_of(x text) RETURNS numeric LANGUAGE plpgsql IMMUTABLE AS
  'DECLARE n int := length(x); BEGIN RETURN n; END';
--> CREATE FUNCTION
REINDEX INDEX entry_number;
--> REINDEX
SELECT * FROM entry WHERE number_of(name) = 1;
--> [id int4 | name text]
--> 2 | 5
CREATE MATERIALIZED VIEW sizes AS SELECT id, parts FROM twin;
--> SELECT 5
CREATE INDEX sizes_total ON sizes (total(parts));
--> CREATE INDEX
REFRESH MATERIALIZED VIEW sizes;
--> REFRESH MATERIALIZED VIEW
SELECT id FROM sizes WHERE total(parts) = 115;
--> [id int4]
--> 3
--> 6
CREATE FUNCTION unsteady(x int) RETURNS int LANGUAGE plpgsql STABLE AS 'BEGIN RETURN x; END';
--> CREATE FUNCTION
CREATE INDEX ON twin (unsteady(id));
--> ERROR 42P17: functions in index expression must be marked IMMUTABLE
ALTER TABLE twin ADD COLUMN other int GENERATED ALWAYS AS (unsteady(id)) STORED;
--> ERROR 42P17: generation expression is not immutable
