-- RETURNING gives each column its own type, whatever the table's first column is.
CREATE TABLE reading (level real, id bigint PRIMARY KEY, day date, at time, done boolean, ratio float8);
--> CREATE TABLE
INSERT INTO reading VALUES (1.5, 9007199254740993, '2020-01-01', '10:00', true, 2) RETURNING *;
--> [level float4 | id int8 | day date | at time | done bool | ratio float8]
--> 1.5 | 9007199254740993 | 2020-01-01 | 10:00:00 | t | 2
--> INSERT 0 1
UPDATE reading SET level = 2 RETURNING id, day, at, done, ratio, level;
--> [id int8 | day date | at time | done bool | ratio float8 | level float4]
--> 9007199254740993 | 2020-01-01 | 10:00:00 | t | 2 | 2
--> UPDATE 1
INSERT INTO reading (id) VALUES (9007199254740993) ON CONFLICT (id) DO UPDATE SET done = false RETURNING *;
--> [level float4 | id int8 | day date | at time | done bool | ratio float8]
--> 2 | 9007199254740993 | 2020-01-01 | 10:00:00 | f | 2
--> INSERT 0 1
DELETE FROM reading RETURNING *;
--> [level float4 | id int8 | day date | at time | done bool | ratio float8]
--> 2 | 9007199254740993 | 2020-01-01 | 10:00:00 | f | 2
--> DELETE 1
DROP TABLE reading;
--> DROP TABLE
-- A whole float stays a float, so that a foreign key finds its partition.
CREATE TABLE gauge (level float8 PRIMARY KEY) PARTITION BY HASH (level);
--> CREATE TABLE
CREATE TABLE gauge_0 PARTITION OF gauge FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE gauge_1 PARTITION OF gauge FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
INSERT INTO gauge SELECT generate_series(-9, 0) UNION ALL SELECT 'NaN'::float8;
--> INSERT 0 11
CREATE TABLE alarm (id int PRIMARY KEY, level float8 REFERENCES gauge);
--> CREATE TABLE
INSERT INTO alarm SELECT row_number() OVER (ORDER BY level), level FROM gauge;
--> INSERT 0 11
UPDATE alarm SET id = id WHERE id > 8 RETURNING level;
--> [level float8]
--> -1
--> 0
--> NaN
--> UPDATE 3

-- COPY gives every row of RETURNING, however many batches they fill.
CREATE TABLE outbox (id int PRIMARY KEY);
--> CREATE TABLE
COPY (INSERT INTO outbox SELECT generate_series(1, 2500) RETURNING id) TO STDOUT;
--> (2500 rows, SHA-256 837794fa2a4ba677)
--> COPY 2500
COPY (DELETE FROM outbox RETURNING id) TO STDOUT;
--> (2500 rows, SHA-256 837794fa2a4ba677)
--> COPY 2500
