-- Restarts and searches draw no numbers from a sequence that no row gets.
CREATE TABLE seat (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO seat VALUES (5, 0), (6, 0), (7, 0);
--> INSERT 0 3
CREATE SEQUENCE round;
--> CREATE SEQUENCE
-- session: b
BEGIN;
--> BEGIN
UPDATE seat SET n = -1 WHERE id = 7;
--> UPDATE 1
-- session: main
UPDATE seat SET n = nextval('round') WHERE n >= 0;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> UPDATE 2
SELECT n FROM seat;
--> [n int4]
--> -1
--> 1
--> 2
-- An equality draws one number for each row.
CREATE TABLE trail (id int, n int);
--> CREATE TABLE
INSERT INTO trail VALUES (1, 1), (1, 2), (1, 3);
--> INSERT 0 3
CREATE SEQUENCE turn;
--> CREATE SEQUENCE
CREATE FUNCTION draw() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('turn'); END $$;
--> CREATE FUNCTION
UPDATE trail SET n = 0 FROM (VALUES (1)) v WHERE id = nextval('turn');
--> UPDATE 1
SELECT count(*) FROM trail WHERE id = draw() - 4;
--> [count int8]
--> 1
SELECT count(*) FROM trail WHERE (id, n) = (nextval('turn') - 8, n);
--> [count int8]
--> 1
SELECT currval('turn');
--> [currval int8]
--> 9
