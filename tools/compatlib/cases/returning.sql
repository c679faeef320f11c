-- RETURNING gives each column its own type, whatever the table's first column is.
CREATE TABLE reading (level real, id bigint PRIMARY KEY, day date, at time, done boolean, ratio float8);
INSERT INTO reading VALUES (1.5, 9007199254740993, '2020-01-01', '10:00', true, 2) RETURNING *;
UPDATE reading SET level = 2 RETURNING id, day, at, done, ratio, level;
INSERT INTO reading (id) VALUES (9007199254740993) ON CONFLICT (id) DO UPDATE SET done = false RETURNING *;
DELETE FROM reading RETURNING *;
DROP TABLE reading;
-- A whole float stays a float, so that a foreign key finds its partition.
CREATE TABLE gauge (level float8 PRIMARY KEY) PARTITION BY HASH (level);
CREATE TABLE gauge_0 PARTITION OF gauge FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE gauge_1 PARTITION OF gauge FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO gauge SELECT generate_series(-9, 0) UNION ALL SELECT 'NaN'::float8;
CREATE TABLE alarm (id int PRIMARY KEY, level float8 REFERENCES gauge);
INSERT INTO alarm SELECT row_number() OVER (ORDER BY level), level FROM gauge;
UPDATE alarm SET id = id WHERE id > 8 RETURNING level;
