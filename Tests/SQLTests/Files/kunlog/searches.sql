-- Searches by GIN indexes, and for near vectors on several shards.
CREATE EXTENSION pg_trgm;
--> CREATE EXTENSION
CREATE TABLE page (id int PRIMARY KEY, body text, words tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED, facts jsonb) WITH (shard = 1);
--> CREATE TABLE
CREATE INDEX by_words ON page USING gin (words);
--> CREATE INDEX
CREATE INDEX by_trigrams ON page USING gin (body gin_trgm_ops);
--> CREATE INDEX
CREATE INDEX by_tags ON page USING gin ((facts -> 'tags'));
--> CREATE INDEX
INSERT INTO page (id, body, facts) VALUES (1, 'Cats sleep', '{"tags": [1]}'), (2, 'Dogs bark', '{"tags": [2]}');
--> INSERT 0 2
EXPLAIN (COSTS OFF) SELECT id FROM page WHERE words @@ 'cat';
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t1\" AS r0 WHERE (pg_ts_match(r0.\"words\", ?1))"
--> "  ->  Bitmap Heap Scan on page"
--> "        ->  Bitmap Index Scan on by_words"
--> EXPLAIN
EXPLAIN (COSTS OFF) SELECT id FROM page WHERE body LIKE '%bark%';
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t1\" AS r0 WHERE pg_like(r0.\"body\", ?1)"
--> "  ->  Bitmap Heap Scan on page"
--> "        ->  Bitmap Index Scan on by_trigrams"
--> EXPLAIN
EXPLAIN (COSTS OFF) SELECT id FROM page WHERE facts -> 'tags' @> '[1]';
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t1\" AS r0 WHERE pg_jsonb_contains(pg_jsonb_field(r0.\"facts\", ?2), ?1)"
--> "  ->  Bitmap Heap Scan on page"
--> "        ->  Bitmap Index Scan on by_tags"
--> EXPLAIN
CREATE EXTENSION vector;
--> CREATE EXTENSION
CREATE TABLE item (id int PRIMARY KEY, embedding vector(5)) PARTITION BY HASH (id);
--> CREATE TABLE
CREATE TABLE item_0 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 0) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE item_1 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 1) WITH (shard = 2);
--> CREATE TABLE
CREATE INDEX ON item USING hnsw (embedding vector_cosine_ops) WITH (m = 16);
--> CREATE INDEX
INSERT INTO item SELECT i, ARRAY[i, 0, 0, 0, 3] FROM generate_series(1, 9) i;
--> INSERT 0 9
INSERT INTO item VALUES (10, '[1,2]');
--> ERROR 22000: expected 5 dimensions, not 2
INSERT INTO item VALUES (10, '[1,2,3,4,NaN]');
--> ERROR 22000: NaN not allowed in vector
SELECT id, embedding, embedding <-> '[4.25,0,0,0,3]' FROM item ORDER BY 3 LIMIT 3;
--> [id int4 | embedding user-defined | ?column? float8]
--> 4 | [4,0,0,0,3] | 0.25
--> 5 | [5,0,0,0,3] | 0.75
--> 3 | [3,0,0,0,3] | 1.25
SELECT embedding <=> '[0,1,0,0,0]', embedding <#> embedding, embedding <+> '[0,0,0,0,0]', vector_norm(embedding), l2_normalize(embedding),
  subvector(embedding, 4, 2), embedding + embedding, embedding::real[] FROM item WHERE id = 4;
--> [?column? float8 | ?column? float8 | ?column? float8 | vector_norm float8 | l2_normalize user-defined | subvector user-defined | ?column? user-defined | embedding float4[]]
--> 1 | -25 | 7 | 5 | [0.8,0,0,0,0.6] | [0,3] | [8,0,0,0,6] | {4,0,0,0,3}
SELECT avg(embedding), sum(embedding) FROM item;
--> [avg user-defined | sum user-defined]
--> [5,0,0,0,3] | [45,0,0,0,27]
SELECT embedding <-> '[1]' FROM item;
--> ERROR 22000: different vector dimensions 5 and 1
-- Each partition uses its index, also if the query comes from a function in FROM.
CREATE TABLE paper (id int PRIMARY KEY, words tsvector) PARTITION BY HASH (id);
--> CREATE TABLE
CREATE TABLE paper0 PARTITION OF paper FOR VALUES WITH (MODULUS 2, REMAINDER 0) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE paper1 PARTITION OF paper FOR VALUES WITH (MODULUS 2, REMAINDER 1) WITH (shard = 2);
--> CREATE TABLE
CREATE INDEX ON paper USING gin (words);
--> CREATE INDEX
INSERT INTO paper SELECT g, 'a b' FROM generate_series(1, 9) AS g;
--> INSERT 0 9
EXPLAIN (COSTS OFF) SELECT id FROM paper, to_tsquery('simple', 'b') AS q WHERE words @@ q ORDER BY ts_rank(words, q) LIMIT 3;
--> [QUERY PLAN text]
--> Merge Append  (tier 2: merged on the compute node)
--> "  Limit: 3"
--> "  Partitions: 2 of 2 of paper"
--> "  ->  Remote Scan on paper0  (shard 1)"
--> "        Remote SQL: SELECT r0.\"id\" AS c1, pg_ts_rank(r0.\"words\", pg_to_tsquery(?1, ?2), 0) AS c2 FROM \"t4\" AS r0 WHERE (pg_ts_match(r0.\"words\", pg_to_tsquery(?1, ?2))) ORDER BY 2 NULLS LAST LIMIT ?3"
--> "        ->  Sort"
--> "              ->  Bitmap Heap Scan on paper0"
--> "                    ->  Bitmap Index Scan on paper0_words_idx"
--> "  ->  Remote Scan on paper1  (shard 2)"
--> "        Remote SQL: SELECT r0.\"id\" AS c1, pg_ts_rank(r0.\"words\", pg_to_tsquery(?1, ?2), 0) AS c2 FROM \"t5\" AS r0 WHERE (pg_ts_match(r0.\"words\", pg_to_tsquery(?1, ?2))) ORDER BY 2 NULLS LAST LIMIT ?3"
--> EXPLAIN
