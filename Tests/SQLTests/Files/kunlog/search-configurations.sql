-- An index has a copy of its configuration, which therefore cannot change.
CREATE TEXT SEARCH CONFIGURATION titles (COPY = simple);
CREATE TABLE song (id int PRIMARY KEY, title text);
CREATE INDEX song_title ON song USING gin (to_tsvector('titles', title));
ALTER TEXT SEARCH CONFIGURATION titles ALTER MAPPING FOR asciiword WITH english_stem;
CREATE TEXT SEARCH CONFIGURATION later (COPY = english);
SET enable_seqscan = off;
EXPLAIN (COSTS OFF) SELECT id FROM song WHERE to_tsvector('titles', title) @@ 'cats';
DROP INDEX song_title;
ALTER TEXT SEARCH CONFIGURATION titles ALTER MAPPING FOR asciiword WITH english_stem;
SELECT to_tsvector('titles', 'Cats');
SET kunlog.allow_mixed_icu = on;
ALTER SYSTEM SET kunlog.allow_mixed_icu = on;
