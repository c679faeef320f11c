-- The rows that EXPLAIN ANALYZE counts on the shards, and the scans in the statistics views.
CREATE TABLE team (id int PRIMARY KEY, kind int, tags int[]) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE member (id int PRIMARY KEY, team int REFERENCES team ON DELETE CASCADE, age int) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE visit (id int PRIMARY KEY, team int, day int) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE part (id int PRIMARY KEY, size int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE part_low PARTITION OF part FOR VALUES FROM (0) TO (100) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE part_high PARTITION OF part FOR VALUES FROM (100) TO (999) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX by_tags ON team USING gin (tags);
--> CREATE INDEX
CREATE INDEX by_age ON member (age);
--> CREATE INDEX
CREATE INDEX by_day ON visit (day);
--> CREATE INDEX
INSERT INTO team SELECT n, n % 10, ARRAY[n % 20] FROM generate_series(1, 100) n;
--> INSERT 0 100
INSERT INTO member SELECT n, 1 + n % 100, n FROM generate_series(1, 300) n;
--> INSERT 0 300
INSERT INTO visit SELECT n, 1 + n % 100, n FROM generate_series(1, 4000) n;
--> INSERT 0 4000
INSERT INTO part SELECT n, n % 5 FROM generate_series(0, 299) n;
--> INSERT 0 300
ANALYZE team, member, visit, part;
--> ANALYZE
-- Each scan counts once. ANALYZE and CREATE INDEX do not, nor does the fallback of a GIN index.
SELECT count(*) FROM member WHERE age = 7;
--> [count int8]
--> 1
SELECT count(*) FROM member WHERE age = 8;
--> [count int8]
--> 1
UPDATE member SET team = team WHERE team + age = 0;
--> UPDATE 0
SELECT sum(size) FROM part;
--> [sum int8]
--> 600
SELECT sum(kind) FROM team WHERE tags @> ARRAY[3];
--> [sum int8]
--> 15
SELECT relname, seq_scan FROM pg_stat_user_tables;
--> [relname name | seq_scan int8]
--> member | 1
--> part | 0
--> part_high | 1
--> part_low | 1
--> team | 0
--> visit | 0
SELECT relname, idx_scan FROM pg_stat_user_tables WHERE relname <> 'team';
--> [relname name | idx_scan int8]
--> member | 2
--> part | 0
--> part_high | 0
--> part_low | 0
--> visit | 0
SELECT indexrelname, idx_scan FROM pg_stat_user_indexes WHERE indexrelname LIKE 'by%';
--> [indexrelname name | idx_scan int8]
--> by_age | 2
--> by_day | 0
--> by_tags | 1
CREATE FUNCTION scans(statement text) RETURNS SETOF text LANGUAGE plpgsql AS $$
  DECLARE line text;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN (ANALYZE, COSTS off, TIMING off, SUMMARY off) ' || statement LOOP
      IF line ~ 'Seq Scan|Index (Only )?Scan|Heap Scan|Rows (Read|Removed)|Shard Runs|Other' THEN RETURN NEXT ltrim(line, ' ->'); END IF;
    END LOOP;
  END $$;
--> CREATE FUNCTION
-- A literal may look like SQL.
SELECT string_agg(s, '; ') FROM scans($$SELECT id FROM team WHERE kind = 7 AND id::text <> ') WHERE "t1" AS r0 ('$$) s;
--> [string_agg text]
--> Seq Scan on team (actual rows=10 loops=1); Rows Read: 100; Rows Removed by Filter: 90
SELECT string_agg(s, '; ') FROM scans('SELECT count(*) FROM team') s;
--> [string_agg text]
--> Seq Scan on team (actual rows=100 loops=1); Rows Read: 100
SELECT string_agg(s, '; ') FROM scans('SELECT * FROM team WHERE tags @> ARRAY[3] AND id + 0 > 50') s;
--> [string_agg text]
--> Bitmap Heap Scan on team (actual rows=2 loops=1); Rows Read: 5; Rows Removed by Filter: 3; Bitmap Index Scan on by_tags
SELECT string_agg(s, '; ') FROM scans('SELECT * FROM member m JOIN team t ON t.id = m.team WHERE age < 21 AND kind + 0 = 3') s;
--> [string_agg text]
--> Index Scan using by_age on member (actual rows=20 loops=1); Rows Read: 20; Index Scan using team_pkey on team (actual rows=2 loops=1); Rows Read: 20; Rows Removed by Filter: 18
SELECT string_agg(s, '; ') FROM scans('SELECT * FROM member m LEFT JOIN team t ON t.id = m.team AND kind + 0 = 3 WHERE age < 21') s;
--> [string_agg text]
--> Index Scan using by_age on member (actual rows=20 loops=1); Rows Read: 20; Index Scan using team_pkey on team (actual rows=2 loops=1); Rows Read: 20; Rows Removed by Filter: 18
-- Tier 2, an input with keys, and lookups.
SELECT string_agg(s, '; ') FROM scans('SELECT * FROM part WHERE size = 1') s;
--> [string_agg text]
--> Seq Scan on part_low (actual rows=20 loops=1); Rows Read: 100; Rows Removed by Filter: 80; Seq Scan on part_high (actual rows=40 loops=1); Rows Read: 200; Rows Removed by Filter: 160
SELECT string_agg(s, '; ') FROM scans('SELECT * FROM team t JOIN visit v ON v.team = t.id WHERE t.id < 3') s;
--> [string_agg text]
--> Index Scan using team_pkey on team (actual rows=2 loops=1); Rows Read: 2; Seq Scan on visit (actual rows=80 loops=1); Rows Read: 4000; Rows Removed by Filter: 3920
SELECT string_agg(s, '; ') FROM scans('SELECT (SELECT count(*) FROM visit WHERE day BETWEEN t.id AND t.id + 3 AND team % 2 = 0)
  FROM team t WHERE id < 5') s;
--> [string_agg text]
--> Index Scan using team_pkey on team (actual rows=4 loops=1); Rows Read: 4; Shard Runs: 4; Index Scan using by_day on visit (actual rows=8 loops=1); Rows Read: 16; Rows Removed by Filter: 8
-- Writes, and the scan for a foreign key.
SELECT string_agg(s, '; ') FROM scans('UPDATE part SET size = 9 WHERE size = 1') s;
--> [string_agg text]
--> Seq Scan on part_low (actual rows=20 loops=1); Rows Read: 100; Rows Removed by Filter: 80; Seq Scan on part_high (actual rows=40 loops=1); Rows Read: 200; Rows Removed by Filter: 160
SELECT string_agg(s, '; ') FROM scans('DELETE FROM team WHERE id = 5') s;
--> [string_agg text]
--> Index Scan using team_pkey on team (actual rows=1 loops=1); Rows Read: 1; Other Requests; Seq Scan on member (actual rows=3 loops=1); Rows Read: 300; Rows Removed by Filter: 297
SELECT (SELECT count(*) FROM part WHERE size = 9) AS updated, (SELECT count(*) FROM member) AS members;
--> [updated int8 | members int8]
--> 60 | 297
CREATE FUNCTION first_scan(statement text) RETURNS jsonb LANGUAGE plpgsql AS $$
  DECLARE plan json;
  BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, COSTS off, TIMING off, FORMAT json) ' || statement INTO plan;
    RETURN plan #> '{0,Plan,Plans,0}';
  END $$;
--> CREATE FUNCTION
SELECT s -> 'Actual Rows' AS kept, s -> 'Rows Read' AS read, s -> 'Rows Removed by Filter' AS removed
  FROM first_scan('SELECT * FROM visit WHERE team = 7') s;
--> [kept jsonb | read jsonb | removed jsonb]
--> 40 | 4000 | 3960
-- pg_stats measures whole values, and follows the columns.
CREATE TABLE note (id int, body text, hash bytea, size int, old int) WITH (autovacuum_enabled = off);
--> CREATE TABLE
INSERT INTO note SELECT n, repeat('x', 1500), '\x0102030405', n % 2, 1 FROM generate_series(1, 100) n;
--> INSERT 0 100
ANALYZE note;
--> ANALYZE
ALTER TABLE note DROP COLUMN old, ALTER COLUMN size TYPE text;
--> ALTER TABLE
ALTER TABLE note ADD COLUMN old text;
--> ALTER TABLE
ALTER TABLE note RENAME COLUMN body TO text;
--> ALTER TABLE
ALTER TABLE note RENAME COLUMN id TO body;
--> ALTER TABLE
SELECT attname, avg_width, n_distinct FROM pg_stats WHERE tablename = 'note';
--> [attname name | avg_width int4 | n_distinct float4]
--> body | 4 | -1
--> hash | 6 | 1
--> text | 1501 | 1
-- The check of a foreign key is one scan, in a transaction block or outside.
CREATE TABLE owner (id int PRIMARY KEY) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE pet (id int PRIMARY KEY, owner int REFERENCES owner) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
INSERT INTO owner VALUES (1), (2);
--> INSERT 0 2
INSERT INTO pet VALUES (1, 1);
--> INSERT 0 1
SELECT seq_scan, idx_scan FROM pg_stat_user_tables WHERE relname = 'owner';
--> [seq_scan int8 | idx_scan int8]
--> 0 | 1
BEGIN;
--> BEGIN
INSERT INTO pet VALUES (2, 2);
--> INSERT 0 1
COMMIT;
--> COMMIT
SELECT seq_scan, idx_scan FROM pg_stat_user_tables WHERE relname = 'owner';
--> [seq_scan int8 | idx_scan int8]
--> 0 | 2
UPDATE pet SET owner = 2 WHERE id = 1;
--> UPDATE 1
SELECT seq_scan, idx_scan FROM pg_stat_user_tables WHERE relname = 'owner';
--> [seq_scan int8 | idx_scan int8]
--> 0 | 3
