-- Queries without columns that run apart from their statement.
CREATE TABLE job (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO job VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
WITH c AS (SELECT FROM job FOR UPDATE) SELECT count(*) FROM c;
--> [count int8]
--> 3
WITH c AS (SELECT FROM job WHERE id > 1 FOR SHARE) SELECT * FROM c;
--> []
--> ()
--> ()
WITH c AS (SELECT FROM job LIMIT 2 FOR UPDATE SKIP LOCKED) SELECT count(*), count(a) FROM c a, c b;
--> [count int8 | count int8]
--> 4 | 4
WITH c AS (SELECT FROM job WHERE false FOR UPDATE) SELECT id, EXISTS (TABLE c) FROM job;
--> [id int4 | exists bool]
--> 1 | f
--> 2 | f
--> 3 | f
WITH c (a) AS (SELECT FROM job FOR UPDATE) SELECT count(*) FROM c;
--> ERROR 42P10: WITH query "c" has 0 columns available but 1 columns specified
SELECT count(*) FROM (SELECT FROM job FOR UPDATE) s;
--> [count int8]
--> 3
SELECT id FROM job WHERE EXISTS (SELECT FROM job WHERE id = 2 FOR UPDATE);
--> [id int4]
--> 1
--> 2
--> 3
WITH c AS (SELECT FROM job WHERE id = 1 FOR UPDATE) UPDATE job SET n = n + 1 FROM c RETURNING *;
--> [id int4 | n int4]
--> 1 | 2
--> 2 | 3
--> 3 | 4
--> UPDATE 3
WITH c AS MATERIALIZED (SELECT FROM job UNION ALL SELECT FROM job), w AS (INSERT INTO job VALUES (4, 4))
  SELECT count(*) FROM c;
--> [count int8]
--> 6
WITH w AS (DELETE FROM job WHERE id > 2 RETURNING id), c AS (SELECT FROM w WHERE random() < 2) SELECT count(*) FROM c;
--> [count int8]
--> 2
