-- An index has a copy of its configuration, which therefore cannot change.
CREATE TEXT SEARCH CONFIGURATION titles (COPY = simple);
--> CREATE TEXT SEARCH CONFIGURATION
CREATE TABLE song (id int PRIMARY KEY, title text);
--> CREATE TABLE
CREATE INDEX song_title ON song USING gin (to_tsvector('titles', title));
--> CREATE INDEX
ALTER TEXT SEARCH CONFIGURATION titles ALTER MAPPING FOR asciiword WITH english_stem;
--> ERROR 0A000: changing a text search configuration that an index or a check uses is not supported
CREATE TEXT SEARCH CONFIGURATION later (COPY = english);
--> CREATE TEXT SEARCH CONFIGURATION
SET enable_seqscan = off;
--> SET
EXPLAIN (COSTS OFF) SELECT id FROM song WHERE to_tsvector('titles', title) @@ 'cats';
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t1\" AS r0 WHERE (pg_ts_match(pg_to_tsvector(pg_ts_defined(?2, ';ts16384=3765,3765,3765,3765,3765,3765,3765,3765,3765,3765,3765,,,,3765,3765,3765,3765,3765,3765,3765,3765,'), r0.\"title\"), ?1))"
--> "  ->  Bitmap Heap Scan on song"
--> "        ->  Bitmap Index Scan on song_title"
--> EXPLAIN
DROP INDEX song_title;
--> DROP INDEX
ALTER TEXT SEARCH CONFIGURATION titles ALTER MAPPING FOR asciiword WITH english_stem;
--> ALTER TEXT SEARCH CONFIGURATION
SELECT to_tsvector('titles', 'Cats');
--> [to_tsvector type 3614]
--> 'cat':1
SET kunlog.allow_mixed_icu = on;
--> ERROR 55P02: parameter "kunlog.allow_mixed_icu" cannot be changed now
ALTER SYSTEM SET kunlog.allow_mixed_icu = on;
--> ALTER SYSTEM
