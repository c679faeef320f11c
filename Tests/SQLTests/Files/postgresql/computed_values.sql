-- IMMUTABLE functions that shards cannot run, in generated columns and indexes.
CREATE FUNCTION day_of(x text) RETURNS date LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN x::date; END';
CREATE FUNCTION total(a int[]) RETURNS bigint LANGUAGE sql IMMUTABLE AS 'SELECT sum(item) FROM unnest(a) AS item';
CREATE FUNCTION number_of(x text) RETURNS numeric LANGUAGE plpgsql IMMUTABLE AS
  'BEGIN RETURN coalesce(x::numeric, 0); EXCEPTION WHEN others THEN RETURN -1; END';
CREATE FUNCTION divisors(n bigint) RETURNS int[] LANGUAGE plpgsql IMMUTABLE AS
  'DECLARE r int[]; BEGIN FOR i IN 1..n LOOP IF n % i = 0 THEN r := r || i; END IF; END LOOP; RETURN r; END';
-- Generated columns.
CREATE TABLE item (id int PRIMARY KEY, raw text, parts int[], day date GENERATED ALWAYS AS (day_of(raw)) STORED,
  twice int GENERATED ALWAYS AS (id * 2) STORED);
INSERT INTO item VALUES (1, '2020-03-04', '{1,2}'), (2, NULL, NULL) RETURNING *;
COPY item FROM STDIN;
3	2021-01-01	{5}
\.
INSERT INTO item VALUES (4, 'never');
ALTER TABLE item ADD COLUMN size bigint GENERATED ALWAYS AS (total(parts)) STORED;
UPDATE item SET parts = parts || 10 RETURNING *;
INSERT INTO item VALUES (1, '2022-02-02') ON CONFLICT (id) DO UPDATE SET raw = (excluded.day + 1)::text RETURNING *;
-- Indexes over rows that exist, also over generated columns.
CREATE INDEX ON item (total(parts));
CREATE INDEX item_day ON item (day_of(raw));
CREATE INDEX item_divisors ON item USING gin (divisors(twice + size));
SELECT indexname FROM pg_indexes WHERE tablename = 'item';
SELECT * FROM item WHERE total(parts) = 13;
SELECT id FROM item WHERE day_of(raw) = day_of('2021-01-01');
MERGE INTO item USING (VALUES (2, 7), (5, 8)) AS s (id, n) ON item.id = s.id
  WHEN MATCHED THEN UPDATE SET parts = ARRAY[n] WHEN NOT MATCHED THEN INSERT (id, parts) VALUES (s.id, ARRAY[n]);
UPDATE item SET id = id + 10 WHERE total(parts) < 14;
SELECT id, size FROM item ORDER BY total(parts);
SELECT id FROM item WHERE divisors(twice + size) @> '{7}';
CREATE FUNCTION add_part() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.parts := NEW.parts || 100; RETURN NEW; END';
CREATE TRIGGER add_part BEFORE INSERT OR UPDATE ON item FOR EACH ROW EXECUTE FUNCTION add_part();
UPDATE item SET raw = NULL WHERE id = 3;
SET session_replication_role = replica;
INSERT INTO item VALUES (6, NULL, '{115}');
RESET session_replication_role;
REINDEX TABLE item;
SELECT * FROM item WHERE total(parts) = 115;
CREATE TABLE twin (LIKE item INCLUDING ALL);
INSERT INTO twin SELECT id, raw, parts FROM item;
SELECT * FROM twin WHERE total(parts) = 115;
-- unpartitioned: it gets unique indexes without the key
CREATE TABLE code (id int PRIMARY KEY, raw text, hits int DEFAULT 0);
INSERT INTO code VALUES (1, '1.0'), (2, '1.00'), (3, 'x');
CREATE UNIQUE INDEX code_number ON code (number_of(raw));
UPDATE code SET raw = '10' WHERE id = 2;
CREATE UNIQUE INDEX code_number ON code (number_of(raw));
INSERT INTO code VALUES (4, '01');
UPDATE code SET raw = 'y' WHERE id = 1;
INSERT INTO code VALUES (4, '1'), (5, '9') ON CONFLICT (number_of(raw)) DO UPDATE SET hits = code.hits + 1 RETURNING *;
INSERT INTO code VALUES (6, 'z') ON CONFLICT DO NOTHING;
SELECT id FROM code WHERE number_of(raw) > 0 ORDER BY number_of(raw);
-- The function of a padded row's NULL is 0.
SELECT item.id FROM item LEFT JOIN code USING (id) WHERE number_of(code.raw) = 0;
SELECT item.id, code.id FROM item LEFT JOIN code ON number_of(code.raw) = item.id + 4;
ALTER TABLE code RENAME COLUMN raw TO written;
ALTER TABLE code ADD COLUMN note text DEFAULT 'n', ALTER COLUMN hits TYPE text;
SELECT * FROM code WHERE number_of(written) = 9;
ALTER TABLE code ALTER COLUMN written TYPE varchar(9) USING written || '5';
SELECT * FROM code WHERE number_of(written) = 95;
DROP FUNCTION number_of;
DROP INDEX code_number;
INSERT INTO code VALUES (7, '95'), (8, '20200304');
-- The key is not computed for rows outside a partial index.
CREATE UNIQUE INDEX code_day ON code (day_of(written)) WHERE number_of(written) > 19000000 AND id > 0;
INSERT INTO code VALUES (9, '20200304');
INSERT INTO code VALUES (9, '20200304'), (10, 'x')
  ON CONFLICT (day_of(written)) WHERE number_of(written) > 19000000 AND id > 0 DO NOTHING RETURNING id;
SELECT id FROM code WHERE id > 0 AND number_of(written) > 19000000;
ALTER TABLE code DROP COLUMN written;
INSERT INTO code VALUES (11) RETURNING *;
-- Partitions, and the actions of foreign keys.
CREATE TABLE label (name text PRIMARY KEY);
INSERT INTO label VALUES ('1'), ('2');
CREATE TABLE entry (id int, name text REFERENCES label ON UPDATE CASCADE ON DELETE SET NULL) PARTITION BY LIST (id);
CREATE TABLE entry_1 PARTITION OF entry FOR VALUES IN (1);
INSERT INTO entry VALUES (1, '1');
CREATE INDEX entry_number ON entry (number_of(name));
CREATE TABLE entry_2 PARTITION OF entry FOR VALUES IN (2);
-- unpartitioned: it becomes a partition
CREATE TABLE entry_3 (id int, name text);
INSERT INTO entry_3 VALUES (3, '2');
ALTER TABLE entry ATTACH PARTITION entry_3 FOR VALUES IN (3);
UPDATE entry SET id = 2 WHERE id = 1;
SELECT * FROM entry WHERE number_of(name) > 0;
UPDATE label SET name = '5' WHERE name = '1';
DELETE FROM label WHERE name = '2';
SELECT * FROM entry WHERE number_of(name) IN (0, 5);
ALTER TABLE entry DETACH PARTITION entry_3;
SELECT * FROM entry_3 WHERE number_of(name) = 0;
CREATE OR REPLACE FUNCTION number_of(x text) RETURNS numeric LANGUAGE plpgsql IMMUTABLE AS
  'DECLARE n int := length(x); BEGIN RETURN n; END';
REINDEX INDEX entry_number;
SELECT * FROM entry WHERE number_of(name) = 1;
CREATE MATERIALIZED VIEW sizes AS SELECT id, parts FROM twin;
CREATE INDEX sizes_total ON sizes (total(parts));
REFRESH MATERIALIZED VIEW sizes;
SELECT id FROM sizes WHERE total(parts) = 115;
CREATE FUNCTION unsteady(x int) RETURNS int LANGUAGE plpgsql STABLE AS 'BEGIN RETURN x; END';
CREATE INDEX ON twin (unsteady(id));
ALTER TABLE twin ADD COLUMN other int GENERATED ALWAYS AS (unsteady(id)) STORED;
