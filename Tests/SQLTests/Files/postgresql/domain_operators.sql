-- An operator of a domain applies to values of that domain, and not to those of its base type.
CREATE DOMAIN login AS text;
--> CREATE DOMAIN
CREATE FUNCTION same_login(a login, b login) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT texteq(lower(a), lower(b))';
--> CREATE FUNCTION
CREATE OPERATOR = (FUNCTION = same_login, LEFTARG = login, RIGHTARG = login);
--> CREATE OPERATOR
CREATE TABLE member (id int PRIMARY KEY, name login);
--> CREATE TABLE
CREATE TABLE visit (n int PRIMARY KEY, name login);
--> CREATE TABLE
CREATE TABLE guest (g int PRIMARY KEY, name text);
--> CREATE TABLE
INSERT INTO member VALUES (1, 'ada'), (2, 'Bo');
--> INSERT 0 2
INSERT INTO visit VALUES (1, 'ADA'), (2, 'Bo'), (3, 'cy');
--> INSERT 0 3
INSERT INTO guest VALUES (1, 'ADA'), (2, 'Bo');
--> INSERT 0 2
SELECT id, n FROM member JOIN visit USING (name);
--> [id int4 | n int4]
--> 1 | 1
--> 2 | 2
SELECT id, n, name = 'BO' AS bo FROM member NATURAL RIGHT JOIN visit;
--> [id int4 | n int4 | bo bool]
--> 1 | 1 | f
--> 2 | 2 | t
--> NULL | 3 | f
SELECT id, g, name = 'BO' AS bo FROM member JOIN guest USING (name);
--> [id int4 | g int4 | bo bool]
--> 2 | 2 | f
SELECT name = 'ADA' AS own, name::text = 'ADA' AS base, name = 'ADA'::text AS mixed, name IN ('ADA') AS one,
  name IN ('ADA', 'x') AS list, coalesce(name, name) = 'ADA' AS either FROM member WHERE id = 1;
--> [own bool | base bool | mixed bool | one bool | list bool | either bool]
--> t | f | f | t | f | t
SELECT id FROM member WHERE name IN (SELECT name FROM visit);
--> [id int4]
--> 1
--> 2
SELECT id FROM member WHERE name = ANY ('{ADA}');
--> [id int4]
--> 1
WITH everyone AS (SELECT name FROM member UNION ALL SELECT name::login FROM guest)
  SELECT count(*) FROM (SELECT * FROM everyone) AS e WHERE name = 'Ada';
--> [count int8]
--> 2
CREATE FUNCTION is_ada(a login) RETURNS bool LANGUAGE plpgsql AS $$BEGIN RETURN a = 'ADA'; END$$;
--> CREATE FUNCTION
CREATE FUNCTION is_ada_text(a text) RETURNS bool LANGUAGE sql AS $$SELECT a = 'ADA'$$;
--> CREATE FUNCTION
SELECT is_ada(name), is_ada_text(name) FROM member WHERE id = 1;
--> [is_ada bool | is_ada_text bool]
--> t | f
CREATE DOMAIN code AS varchar(5);
--> CREATE DOMAIN
CREATE FUNCTION same_code(a code, b code) RETURNS bool LANGUAGE sql AS 'SELECT true';
--> CREATE FUNCTION
CREATE OPERATOR = (FUNCTION = same_code, LEFTARG = code, RIGHTARG = code);
--> CREATE OPERATOR
SELECT 'a'::code = 'b'::code AS own, 'a'::varchar = 'b'::varchar AS base;
--> [own bool | base bool]
--> t | f
-- The functions behind built-in comparisons.
CREATE DOMAIN route AS int[];
--> CREATE DOMAIN
CREATE FUNCTION same_start(a route, b route) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN array_eq(a[1:1], b[1:1]); END';
--> CREATE FUNCTION
CREATE OPERATOR = (FUNCTION = same_start, LEFTARG = route, RIGHTARG = route);
--> CREATE OPERATOR
SELECT CASE '{7,8}'::route WHEN '{8,8}'::route THEN 'end' WHEN '{7,9}'::route THEN 'start' END;
--> [case text]
--> start
SELECT array_lt(ARRAY[2], ARRAY[10]), int8ge(1, 2), numeric_eq(1.0, 1), date_ne('2020-01-01', NULL);
--> [array_lt bool | int8ge bool | numeric_eq bool | date_ne bool]
--> t | f | t | NULL
SELECT array_eq(1, 1);
--> ERROR 42883: function array_eq(integer, integer) does not exist
-- An inner join's USING column is the one that needs no conversion.
CREATE DOMAIN price AS numeric(5, 2) CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE TABLE offer (id int PRIMARY KEY, a price, b int, c numeric(4, 1));
--> CREATE TABLE
CREATE TABLE bid (n int PRIMARY KEY, a numeric, b numeric, c numeric);
--> CREATE TABLE
INSERT INTO offer VALUES (1, 1, 2, 3);
--> INSERT 0 1
INSERT INTO bid VALUES (1, 1.000, 2.000, 3.000);
--> INSERT 0 1
SELECT * FROM offer JOIN bid USING (a, b, c);
--> [a numeric | b numeric | c numeric | id int4 | n int4]
--> 1.000 | 2.000 | 3.000 | 1 | 1
SELECT * FROM bid JOIN offer USING (a, b, c);
--> [a numeric | b numeric | c numeric | n int4 | id int4]
--> 1.000 | 2.000 | 3.000 | 1 | 1
SELECT * FROM offer LEFT JOIN bid USING (a, b, c);
--> [a numeric | b numeric | c numeric | id int4 | n int4]
--> 1.00 | 2 | 3.0 | 1 | 1
-- A parameter keeps its domain.
CREATE FUNCTION reduced(p price) RETURNS numeric LANGUAGE plpgsql AS 'BEGIN p := p - 1.001; RETURN p; END';
--> CREATE FUNCTION
SELECT reduced(2);
--> [reduced numeric]
--> 1.00
SELECT reduced(1);
--> ERROR 23514: value for domain price violates check constraint "price_check"
