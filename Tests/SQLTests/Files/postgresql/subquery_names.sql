-- A subquery without an alias has the name of its column, also if that comes from a star.
CREATE TABLE one (amount int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO one VALUES (1);
--> INSERT 0 1
CREATE FUNCTION answer() RETURNS int LANGUAGE sql AS 'SELECT 42';
--> CREATE FUNCTION
CREATE FUNCTION named(OUT result int) LANGUAGE plpgsql AS 'BEGIN result = 7; END';
--> CREATE FUNCTION
SELECT (SELECT * FROM answer()), (SELECT * FROM named()), (SELECT one.* FROM one), (TABLE one), (SELECT (one).* FROM one);
--> [answer int4 | result int4 | amount int4 | amount int4 | amount int4]
--> 42 | 7 | 1 | 1 | 1
SELECT (SELECT * FROM one)::text, (SELECT (SELECT * FROM one)), CASE WHEN false THEN 0 ELSE (SELECT * FROM one) END,
  (SELECT * FROM (SELECT ARRAY[5] AS list) s)[1], (SELECT * FROM one UNION SELECT 1), (SELECT * FROM one) + 1;
--> [amount text | amount int4 | amount int4 | list int4 | amount int4 | ?column? int4]
--> 1 | 1 | 1 | 5 | 1 | 2
SELECT amount FROM (SELECT (SELECT * FROM one)) s;
--> [amount int4]
--> 1
SELECT (SELECT * FROM one FOR UPDATE), (SELECT amount + 1 FROM one FOR UPDATE), (SELECT amount AS other FROM one FOR UPDATE)::text;
--> [amount int4 | ?column? int4 | other text]
--> 1 | 2 | 1
UPDATE one SET amount = 2 RETURNING (SELECT * FROM answer());
--> [answer int4]
--> 42
--> UPDATE 1
CREATE VIEW shown AS SELECT (SELECT * FROM answer());
--> CREATE VIEW
SELECT * FROM shown;
--> [answer int4]
--> 42
