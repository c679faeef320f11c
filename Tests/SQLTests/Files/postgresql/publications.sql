-- Publications and replica identities. tools/check-streams reads their streams.
-- unpartitioned: a partitioned table's filter needs publish_via_partition_root
CREATE TABLE item (id int PRIMARY KEY, name text NOT NULL, amount int);
--> CREATE TABLE
-- unpartitioned: each partition has its own identity
CREATE TABLE keyless (a int, b int);
--> CREATE TABLE
CREATE PUBLICATION few FOR TABLE item (id, name) WHERE (id > 10), keyless WITH (publish = 'insert, update');
--> CREATE PUBLICATION
CREATE PUBLICATION few;
--> ERROR 42710: publication "few" already exists
CREATE PUBLICATION other FOR TABLE item (missing);
--> ERROR 42703: column "missing" of relation "item" does not exist
CREATE PUBLICATION other FOR TABLE item WHERE (random() > 0.5);
--> ERROR 0A000: invalid publication WHERE expression
SELECT pubname, puballtables, pubinsert, pubupdate, pubdelete, pubtruncate, pubviaroot FROM pg_publication;
--> [pubname name | puballtables bool | pubinsert bool | pubupdate bool | pubdelete bool | pubtruncate bool | pubviaroot bool]
--> few | f | t | t | f | f | f
SELECT pubname, tablename, attnames, rowfilter FROM pg_publication_tables ORDER BY 2;
--> [pubname name | tablename name | attnames name[] | rowfilter text]
--> few | item | {id,name} | (id > 10)
--> few | keyless | {a,b} | NULL
-- An update needs an identity.
INSERT INTO keyless VALUES (1, 1);
--> INSERT 0 1
UPDATE keyless SET b = 2;
--> ERROR 55000: cannot update table "keyless" because it does not have a replica identity and publishes updates
DELETE FROM keyless WHERE a = 2;
--> DELETE 0
ALTER TABLE keyless REPLICA IDENTITY FULL;
--> ALTER TABLE
UPDATE keyless SET b = 2;
--> UPDATE 1
INSERT INTO item VALUES (1, 'a', 1);
--> INSERT 0 1
UPDATE item SET amount = 2;
--> UPDATE 1
CREATE UNIQUE INDEX by_name ON item (name);
--> CREATE INDEX
ALTER TABLE item REPLICA IDENTITY USING INDEX by_name;
--> ALTER TABLE
UPDATE item SET amount = 3;
--> ERROR 42P10: cannot update table "item"
-- differs: shards log whole rows, so a filter may read any column
--< UPDATE 1
SELECT relname, relreplident FROM pg_class WHERE relname IN ('item', 'keyless') ORDER BY 1;
--> [relname name | relreplident "char"]
--> item | i
--> keyless | f
SELECT indexrelid::regclass::text FROM pg_index WHERE indisreplident;
--> [indexrelid text]
--> by_name
ALTER TABLE item REPLICA IDENTITY DEFAULT;
--> ALTER TABLE
-- Changes of the table.
ALTER TABLE item DROP COLUMN amount;
--> ALTER TABLE
ALTER PUBLICATION few DROP TABLE keyless;
--> ALTER PUBLICATION
ALTER PUBLICATION few DROP TABLE keyless;
--> ERROR 42704: relation "keyless" is not part of the publication
ALTER PUBLICATION few RENAME TO some_rows;
--> ALTER PUBLICATION
SELECT pubname, tablename, attnames, rowfilter FROM pg_publication_tables;
--> [pubname name | tablename name | attnames name[] | rowfilter text]
--> some_rows | item | {id,name} | (id > 10)
ALTER TABLE item RENAME COLUMN name TO title;
--> ALTER TABLE
DROP TABLE item;
--> DROP TABLE
SELECT count(*) FROM pg_publication_rel;
--> [count int8]
--> 0
DROP PUBLICATION some_rows;
--> DROP PUBLICATION
DROP PUBLICATION some_rows;
--> ERROR 42704: publication "some_rows" does not exist
-- Log sequence numbers.
SELECT '16/B374D848'::pg_lsn, 'FFFFFFFF/0'::pg_lsn > '1/0', '1/10'::pg_lsn - '0/8'::pg_lsn;
--> [pg_lsn type 3220 | ?column? bool | ?column? numeric]
--> 16/B374D848 | t | 4294967304
SELECT '1/2/3'::pg_lsn;
--> ERROR 22P02: invalid input syntax for type pg_lsn: "1/2/3"
-- As pg_dump writes a view.
CREATE TYPE mood AS ENUM ('sad', 'glad');
--> CREATE TYPE
SET search_path = '';
--> SET
CREATE VIEW public.glad AS SELECT 'glad'::public.mood::text AS mood;
--> CREATE VIEW
SELECT * FROM public.glad;
--> [mood text]
--> glad
CREATE TABLE numbered (id int PRIMARY KEY);
--> ERROR 3F000: no schema has been selected to create in
CREATE PUBLICATION even FOR TABLE numbered WHERE (id % 2 = 0);
--> ERROR 42P01: relation "numbered" does not exist
SELECT rowfilter FROM pg_publication_tables WHERE pubname = 'even';
--> [rowfilter text]
