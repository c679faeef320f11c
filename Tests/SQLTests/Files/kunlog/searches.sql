-- Searches by GIN indexes, and for near vectors on several shards.
CREATE EXTENSION pg_trgm;
CREATE TABLE page (id int PRIMARY KEY, body text, words tsvector GENERATED ALWAYS AS (to_tsvector('english', body)) STORED, facts jsonb) WITH (shard = 1);
CREATE INDEX by_words ON page USING gin (words);
CREATE INDEX by_trigrams ON page USING gin (body gin_trgm_ops);
CREATE INDEX by_tags ON page USING gin ((facts -> 'tags'));
INSERT INTO page (id, body, facts) VALUES (1, 'Cats sleep', '{"tags": [1]}'), (2, 'Dogs bark', '{"tags": [2]}');
EXPLAIN (COSTS OFF) SELECT id FROM page WHERE words @@ 'cat';
EXPLAIN (COSTS OFF) SELECT id FROM page WHERE body LIKE '%bark%';
EXPLAIN (COSTS OFF) SELECT id FROM page WHERE facts -> 'tags' @> '[1]';
CREATE EXTENSION vector;
CREATE TABLE item (id int PRIMARY KEY, embedding vector(5)) PARTITION BY HASH (id);
CREATE TABLE item_0 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 0) WITH (shard = 1);
CREATE TABLE item_1 PARTITION OF item FOR VALUES WITH (MODULUS 2, REMAINDER 1) WITH (shard = 2);
CREATE INDEX ON item USING hnsw (embedding vector_cosine_ops) WITH (m = 16);
INSERT INTO item SELECT i, ARRAY[i, 0, 0, 0, 3] FROM generate_series(1, 9) i;
INSERT INTO item VALUES (10, '[1,2]');
INSERT INTO item VALUES (10, '[1,2,3,4,NaN]');
SELECT id, embedding, embedding <-> '[4.25,0,0,0,3]' FROM item ORDER BY 3 LIMIT 3;
SELECT embedding <=> '[0,1,0,0,0]', embedding <#> embedding, embedding <+> '[0,0,0,0,0]', vector_norm(embedding), l2_normalize(embedding),
  subvector(embedding, 4, 2), embedding + embedding, embedding::real[] FROM item WHERE id = 4;
SELECT avg(embedding), sum(embedding) FROM item;
SELECT embedding <-> '[1]' FROM item;
