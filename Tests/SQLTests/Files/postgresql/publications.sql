-- Publications and replica identities. tools/check-streams reads their streams.
CREATE TABLE item (id int PRIMARY KEY, name text NOT NULL, amount int);
CREATE TABLE keyless (a int, b int);
CREATE PUBLICATION few FOR TABLE item (id, name) WHERE (id > 10), keyless WITH (publish = 'insert, update');
CREATE PUBLICATION few;
CREATE PUBLICATION other FOR TABLE item (missing);
CREATE PUBLICATION other FOR TABLE item WHERE (random() > 0.5);
SELECT pubname, puballtables, pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot FROM pg_publication;
SELECT pubname, tablename, attnames, rowfilter FROM pg_publication_tables ORDER BY 2;
-- An update needs an identity, and the filter may read only that.
INSERT INTO keyless VALUES (1, 1);
UPDATE keyless SET b = 2;
DELETE FROM keyless WHERE a = 2;
ALTER TABLE keyless REPLICA IDENTITY FULL;
UPDATE keyless SET b = 2;
INSERT INTO item VALUES (1, 'a', 1);
UPDATE item SET amount = 2;
CREATE UNIQUE INDEX by_name ON item (name);
ALTER TABLE item REPLICA IDENTITY USING INDEX by_name;
UPDATE item SET amount = 3;
SELECT relname, relreplident FROM pg_class WHERE relname IN ('item', 'keyless') ORDER BY 1;
SELECT indexrelid::regclass::text FROM pg_index WHERE indisreplident;
ALTER TABLE item REPLICA IDENTITY DEFAULT;
-- Changes of the table.
ALTER TABLE item RENAME COLUMN id TO number;
ALTER TABLE item DROP COLUMN amount;
ALTER PUBLICATION few DROP TABLE keyless;
ALTER PUBLICATION few DROP TABLE keyless;
ALTER PUBLICATION few RENAME TO some_rows;
SELECT pubname, tablename, attnames, rowfilter FROM pg_publication_tables;
DROP TABLE item;
SELECT count(*) FROM pg_publication_rel;
DROP PUBLICATION some_rows;
DROP PUBLICATION some_rows;
-- Log sequence numbers.
SELECT '16/B374D848'::pg_lsn, 'FFFFFFFF/0'::pg_lsn > '1/0', '1/10'::pg_lsn - '0/8'::pg_lsn;
SELECT '1/2/3'::pg_lsn;
-- As pg_dump writes a view.
CREATE TYPE mood AS ENUM ('sad', 'glad');
SET search_path = '';
CREATE VIEW public.glad AS SELECT 'glad'::public.mood::text AS mood;
SELECT * FROM public.glad;
