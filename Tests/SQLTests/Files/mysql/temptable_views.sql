-- A view with ALGORITHM=TEMPTABLE passes on only the digits that it shows.
CREATE TABLE share (id int PRIMARY KEY, n int NOT NULL);
--> OK
INSERT INTO share VALUES (1, 1), (2, 2);
--> OK, 2 affected
CREATE ALGORITHM=TEMPTABLE VIEW third AS SELECT id, n / 3 AS part FROM share;
--> OK
CREATE VIEW above AS SELECT part FROM third;
--> OK
SELECT part * 3 AS whole FROM third;
--> [whole decimal]
--> 0.9999
--> 2.0001
SELECT part * 3 AS whole FROM above;
--> [whole decimal]
--> 0.9999
--> 2.0001
SELECT algorithm FROM information_schema.views WHERE table_name = 'third';
--> [algorithm text]
--> TEMPTABLE

-- ALTER VIEW and changes of the table keep the algorithm, but CREATE OR REPLACE does not.
ALTER VIEW third AS SELECT *, n / 3 AS part FROM share;
--> OK
ALTER TABLE share ADD extra int FIRST;
--> OK
ALTER TABLE share MODIFY n bigint;
--> OK
SELECT part * 3 AS whole FROM third;
--> [whole decimal]
--> 0.9999
--> 2.0001
CREATE OR REPLACE VIEW third AS SELECT id, n / 3 AS part FROM share;
--> OK
SELECT part * 3 AS whole FROM third;
--> [whole decimal]
--> 1.0000
--> 2.0000
