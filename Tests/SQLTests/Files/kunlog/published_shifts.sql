-- Keys of a published table shift and swap like those of any other.
CREATE TABLE seat (id int PRIMARY KEY, number int UNIQUE);
--> CREATE TABLE
CREATE PUBLICATION seats FOR TABLE seat;
--> CREATE PUBLICATION
INSERT INTO seat VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
UPDATE seat SET number = number + 1;
--> UPDATE 3
UPDATE seat SET id = id + 1;
--> UPDATE 3
UPDATE seat SET number = 6 - number;
--> UPDATE 3
UPDATE seat SET number = number / 2;
--> ERROR 23505: duplicate key value violates unique constraint "seat_number_key"
SELECT * FROM seat;
--> [id int4 | number int4]
--> 2 | 4
--> 3 | 3
--> 4 | 2
CREATE UNIQUE INDEX ON seat ((-number));
--> CREATE INDEX
UPDATE seat SET number = number - 1;
--> UPDATE 3
SELECT * FROM seat;
--> [id int4 | number int4]
--> 2 | 3
--> 3 | 2
--> 4 | 1
