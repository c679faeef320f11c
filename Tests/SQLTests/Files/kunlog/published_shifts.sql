-- Keys of a published table shift as updates. Only the rows of a swap are removed and inserted again.
CREATE TABLE seat (id int PRIMARY KEY, number int UNIQUE);
CREATE PUBLICATION seats FOR TABLE seat;
INSERT INTO seat VALUES (1, 1), (2, 2), (3, 3);
UPDATE seat SET number = number + 1;
UPDATE seat SET id = id + 1;
UPDATE seat SET number = 6 - number;
UPDATE seat SET number = number / 2;
SELECT * FROM seat;
CREATE UNIQUE INDEX ON seat ((-number));
UPDATE seat SET number = number - 1;
SELECT * FROM seat;
