-- A volatile operand is computed for each row, also beside an indexed column. Each answer holds except once in 2^60 runs.
CREATE TABLE coin (side int, id int, face bigint, note text, flag bool, PRIMARY KEY (side, id));
--> CREATE TABLE
CREATE INDEX ON coin (face);
--> CREATE INDEX
CREATE INDEX ON coin (note);
--> CREATE INDEX
CREATE INDEX ON coin (flag);
--> CREATE INDEX
INSERT INTO coin SELECT i % 2, i, i % 2, i % 2, i % 2 = 1 FROM generate_series(1, 200) i;
--> INSERT 0 200
SELECT count(DISTINCT side) FROM coin WHERE side = random()::int;
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE random()::int = face;
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE note = random()::int::text;
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE flag = (random() < 0.5);
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE side IS NOT DISTINCT FROM random()::int;
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE side IN (random()::int, 7);
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE side = random()::int OR face = 7;
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE side = ANY (ARRAY[random()::int, 7]);
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE face = ANY (ARRAY[random()::int, 7]);
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE (side, id) = (random()::int, id);
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE side = ascii(gen_random_uuid()::text) % 2;
--> [count int8]
--> 2
SELECT count(*) BETWEEN 1 AND 199 FROM coin WHERE side < random()::int * 2;
--> [?column? bool]
--> t
SELECT count(*) BETWEEN 1 AND 199 FROM coin WHERE face >= random()::int * 2;
--> [?column? bool]
--> t
SELECT count(*) BETWEEN 1 AND 199 FROM coin WHERE side BETWEEN 0 AND random()::int * 2 - 1;
--> [?column? bool]
--> t
SELECT count(*) BETWEEN 1 AND 99 FROM coin WHERE side = 1 AND id < random()::int * 1000;
--> [?column? bool]
--> t
SELECT count(DISTINCT side) FROM (SELECT side FROM coin WHERE side = random()::int FOR UPDATE) locked;
--> [count int8]
--> 2
-- A join computes it for each pair of rows.
CREATE TABLE toss (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO toss VALUES (0);
--> INSERT 0 1
SELECT count(DISTINCT side) FROM toss JOIN coin ON side = toss.id + random()::int;
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM toss LEFT JOIN coin ON face = toss.id + random()::int;
--> [count int8]
--> 2
SELECT (SELECT count(DISTINCT side) FROM coin WHERE side = toss.id + random()::int) FROM toss;
--> [count int8]
--> 2
SELECT count(*) BETWEEN 1 AND 199 FROM toss, coin WHERE toss.id = 0 AND random() < 0.5;
--> [?column? bool]
--> t
SELECT count(*) BETWEEN 1 AND 99 FROM toss JOIN coin ON side = toss.id AND random() < 0.5;
--> [?column? bool]
--> t
SELECT count(*) BETWEEN 1 AND 99 FROM toss LEFT JOIN coin ON side = toss.id WHERE random() < 0.5;
--> [?column? bool]
--> t
CREATE FUNCTION flip() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN ascii(gen_random_uuid()::text) % 2; END $$;
--> CREATE FUNCTION
SELECT count(DISTINCT side) FROM coin WHERE side = flip();
--> [count int8]
--> 2
SELECT count(DISTINCT side) FROM coin WHERE side IN (flip(), 7);
--> [count int8]
--> 2
-- A subquery that names no outer column runs once.
SELECT count(*) FROM coin WHERE side = (SELECT random()::int);
--> [count int8]
--> 100
SELECT count(*) FROM coin WHERE face = ANY (ARRAY(SELECT side FROM coin ORDER BY random() LIMIT 1));
--> [count int8]
--> 100
DO $$ BEGIN UPDATE coin SET note = 'hit' WHERE side = random()::int; END $$;
--> DO
SELECT count(DISTINCT side) FROM coin WHERE note = 'hit';
--> [count int8]
--> 2
DO $$ BEGIN DELETE FROM coin WHERE face < random()::int * 2; END $$;
--> DO
SELECT count(*) BETWEEN 1 AND 199 FROM coin;
--> [?column? bool]
--> t
