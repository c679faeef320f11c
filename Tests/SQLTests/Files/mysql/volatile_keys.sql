-- RAND and UUID are computed for each row, also beside an indexed column. Each answer holds except once in 2^60 runs.
CREATE TABLE coin (side int, id int, face bigint, note varchar(9), PRIMARY KEY (side, id), KEY (face), KEY (note));
--> OK
INSERT INTO coin WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200) SELECT i % 2, i, i % 2, i % 2 FROM n;
--> OK, 200 affected
SELECT count(DISTINCT side) AS n FROM coin WHERE side = (rand() < 0.5);
--> [n int]
--> 2
SELECT count(DISTINCT side) AS n FROM coin WHERE face <=> (rand() < 0.5);
--> [n int]
--> 2
SELECT count(DISTINCT side) AS n FROM coin WHERE note = IF(rand() < 0.5, '0', '1');
--> [n int]
--> 2
SELECT count(DISTINCT side) AS n FROM coin WHERE side IN ((rand() < 0.5), 7);
--> [n int]
--> 2
SELECT count(DISTINCT side) AS n FROM coin WHERE side = (rand(3) < 0.5);
--> [n int]
--> 2
SELECT count(DISTINCT side) AS n FROM coin WHERE side = ascii(md5(uuid())) % 2;
--> [n int]
--> 2
SELECT count(DISTINCT side) AS n FROM coin WHERE side = (SELECT rand() < 0.5);
--> [n int]
--> 2
SELECT count(*) BETWEEN 1 AND 199 AS n FROM coin WHERE side < (rand() < 0.5) * 2;
--> [n int]
--> 1
SELECT count(*) BETWEEN 1 AND 199 AS n FROM coin WHERE face BETWEEN 0 AND (rand() < 0.5) * 2 - 1;
--> [n int]
--> 1
SELECT count(DISTINCT side) AS n FROM coin WHERE side = (rand() < 0.5) FOR UPDATE;
--> [n int]
--> 2
CREATE TABLE toss (id int PRIMARY KEY);
--> OK
INSERT INTO toss VALUES (0);
--> OK, 1 affected
SELECT count(DISTINCT side) AS n FROM toss JOIN coin ON side = toss.id + (rand() < 0.5);
--> [n int]
--> 2
SELECT count(*) BETWEEN 1 AND 99 AS n FROM toss JOIN coin ON side = toss.id WHERE rand() < 0.5;
--> [n int]
--> 1
CREATE FUNCTION flip() RETURNS int RETURN (rand() < 0.5);
--> OK
SELECT count(DISTINCT side) AS n FROM coin WHERE side = flip();
--> [n int]
--> 2
CREATE FUNCTION marked() RETURNS int BEGIN
  UPDATE coin SET note = 'hit' WHERE side = (rand() < 0.5);
  RETURN (SELECT count(DISTINCT side) FROM coin WHERE note = 'hit');
  END;
--> OK
SELECT marked() AS n;
--> [n int]
--> 2
CREATE FUNCTION remaining() RETURNS int BEGIN
  DELETE FROM coin WHERE face < (rand() < 0.5) * 2;
  RETURN (SELECT count(*) FROM coin);
  END;
--> OK
SELECT remaining() BETWEEN 1 AND 199 AS n;
--> [n int]
--> 1
