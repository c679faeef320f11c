CREATE TABLE reading (level float, id bigint PRIMARY KEY, day date);
ALTER TABLE reading ADD note varchar(9) AFTER level;
INSERT INTO reading VALUES (1.5, 'first', 9007199254740993, '2020-01-01') RETURNING *;
DELETE FROM reading RETURNING *;
CREATE TABLE weighing (grams float);
INSERT INTO weighing VALUES (16777217) RETURNING grams;
