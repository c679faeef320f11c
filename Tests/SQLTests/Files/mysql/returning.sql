CREATE TABLE reading (level float, id bigint PRIMARY KEY, day date);
--> OK
ALTER TABLE reading ADD note varchar(9) AFTER level;
--> OK
INSERT INTO reading VALUES (1.5, 'first', 9007199254740993, '2020-01-01') RETURNING *;
--> [level double | note text | id int | day date]
--> 1.5 | first | 9007199254740993 | 2020-01-01
DELETE FROM reading RETURNING *;
--> [level double | note text | id int | day date]
--> 1.5 | first | 9007199254740993 | 2020-01-01
CREATE TABLE weighing (grams float);
--> OK
INSERT INTO weighing VALUES (16777217) RETURNING grams;
--> [grams double]
--> 16777200
