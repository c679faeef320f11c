CREATE EXTENSION vector;
--> CREATE EXTENSION
CREATE TABLE passage (id int PRIMARY KEY, short halfvec(3), long vector(3));
--> CREATE TABLE
INSERT INTO passage VALUES (1, '[1,2,3]', '[1,2,3]'), (2, '[0.1,0.2,1000.3]', '[0.1,0.2,1000.3]'), (3, ARRAY[3, 2, 1], NULL);
--> INSERT 0 3
INSERT INTO passage VALUES (4, '[1,2]', NULL);
--> ERROR 22000: expected 3 dimensions, not 2
INSERT INTO passage VALUES (4, '[1,2,70000]', NULL);
--> ERROR 22003: "70000" is out of range for type halfvec
CREATE INDEX ON passage USING hnsw (short halfvec_cosine_ops);
--> CREATE INDEX
CREATE INDEX ON passage USING hnsw ((long::halfvec(3)) halfvec_l2_ops);
--> CREATE INDEX
SELECT id, short::text, (short + short)::text, long::halfvec = short, short::vector::text, vector_dims(short) FROM passage;
--> [id int4 | short text | text text | ?column? bool | short text | vector_dims int4]
--> 1 | [1,2,3] | [2,4,6] | t | [1,2,3] | 3
--> 2 | [0.099975586,0.19995117,1000.5] | [0.19995117,0.39990234,2001] | t | [0.099975586,0.19995117,1000.5] | 3
--> 3 | [3,2,1] | [6,4,2] | NULL | [3,2,1] | 3
SELECT id, round((short <-> '[3,2,2]')::numeric, 3) FROM passage ORDER BY short <-> '[3,2,2]' LIMIT 2;
--> [id int4 | round numeric]
--> 3 | 1.000
--> 1 | 2.236
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'passage'::regclass AND attnum > 0;
--> [format_type text]
--> halfvec(3)
--> integer
--> vector(3)
