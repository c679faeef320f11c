-- RETURNING gives each column its own type, whatever the table's first column is.
CREATE TABLE reading (level real, id bigint PRIMARY KEY, day date, at time, done boolean, ratio float8);
INSERT INTO reading VALUES (1.5, 9007199254740993, '2020-01-01', '10:00', true, 2) RETURNING *;
UPDATE reading SET level = 2 RETURNING id, day, at, done, ratio, level;
INSERT INTO reading (id) VALUES (9007199254740993) ON CONFLICT (id) DO UPDATE SET done = false RETURNING *;
DELETE FROM reading RETURNING *;
DROP TABLE reading;
