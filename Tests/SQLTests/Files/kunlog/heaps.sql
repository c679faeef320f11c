-- VACUUM turns a table with large rows into a heap, on which all statements give the same answers and plans.
CREATE TABLE file (id int PRIMARY KEY, name text UNIQUE, folder int, body text) WITH (shard = 1);
--> CREATE TABLE
CREATE INDEX by_folder ON file (folder);
--> CREATE INDEX
INSERT INTO file SELECT g, 'f' || g, g % 3, repeat(md5(g::text), 2000) FROM generate_series(1, 100) g;
--> INSERT 0 100
VACUUM file;
--> VACUUM
CREATE FUNCTION steps(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
  DECLARE line text;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN (COSTS OFF) ' || query LOOP
      IF line ~ 'Scan|Sort' THEN RETURN NEXT trim(line); END IF;
    END LOOP;
  END $$;
--> CREATE FUNCTION
SELECT steps('SELECT name FROM file WHERE id = 7');
--> [steps text]
--> ->  Index Scan using file_pkey on file
SELECT steps('SELECT name FROM file WHERE folder = 1 ORDER BY id LIMIT 2');
--> [steps text]
--> ->  Index Scan using by_folder on file
INSERT INTO file VALUES (NULL, 'none');
--> ERROR 23502: null value in column "id" of relation "file" violates not-null constraint
INSERT INTO file VALUES (7, 'again');
--> ERROR 23505: duplicate key value violates unique constraint "file_pkey"
INSERT INTO file VALUES (7, 'again') ON CONFLICT (id) DO UPDATE SET folder = 9 RETURNING id, name, length(body);
--> [id int4 | name text | length int4]
--> 7 | f7 | 64000
--> INSERT 0 1
UPDATE file SET id = -id WHERE folder = 9 RETURNING id;
--> [id int4]
--> -7
--> UPDATE 1
ALTER TABLE file RENAME id TO number;
--> ALTER TABLE
ALTER TABLE file ALTER number TYPE numeric;
--> ALTER TABLE
SELECT number, md5(body) FROM file ORDER BY number LIMIT 2;
--> [number numeric | md5 text]
--> -7 | 5dd0cfa9041778d1d637228e9cfdf08e
--> 1 | 1358410743e965dd3d264281643a1fde
-- The limit holds for what a statement makes, and leaves the session usable.
UPDATE file SET body = repeat('x', 300000000) WHERE number = 1;
--> ERROR 54000: a value or row is larger than 256 MiB
SELECT count(*), sum(length(body)) FROM file;
--> [count int8 | sum int8]
--> 100 | 6400000
-- A row beyond 16 MiB reaches clients and replication slots.
CREATE PUBLICATION files FOR TABLE file;
--> CREATE PUBLICATION
SELECT slot_name FROM pg_create_logical_replication_slot('large', 'pgoutput');
--> [slot_name name]
--> large
INSERT INTO file VALUES (101, 'large', 0, repeat('0123456789', 1700000));
--> INSERT 0 1
SELECT body FROM file WHERE number = 101;
--> [body text]
--> (17000000 bytes, SHA-256 27582607deb045d4)
SELECT max(length(data)) / 1000000 AS megabytes
  FROM pg_logical_slot_get_binary_changes('large', NULL, NULL, 'proto_version', '1', 'publication_names', 'files');
--> [megabytes int4]
--> 17
