-- An operator of a domain applies to values of that domain, and not to those of its base type.
CREATE DOMAIN login AS text;
CREATE FUNCTION same_login(a login, b login) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT texteq(lower(a), lower(b))';
CREATE OPERATOR = (FUNCTION = same_login, LEFTARG = login, RIGHTARG = login);
CREATE TABLE member (id int PRIMARY KEY, name login);
CREATE TABLE visit (n int PRIMARY KEY, name login);
CREATE TABLE guest (g int PRIMARY KEY, name text);
INSERT INTO member VALUES (1, 'ada'), (2, 'Bo');
INSERT INTO visit VALUES (1, 'ADA'), (2, 'Bo'), (3, 'cy');
INSERT INTO guest VALUES (1, 'ADA'), (2, 'Bo');
SELECT id, n FROM member JOIN visit USING (name);
SELECT id, n, name = 'BO' AS bo FROM member NATURAL RIGHT JOIN visit;
SELECT id, g, name = 'BO' AS bo FROM member JOIN guest USING (name);
SELECT name = 'ADA' AS own, name::text = 'ADA' AS base, name = 'ADA'::text AS mixed, name IN ('ADA') AS one,
  name IN ('ADA', 'x') AS list, coalesce(name, name) = 'ADA' AS either FROM member WHERE id = 1;
SELECT id FROM member WHERE name IN (SELECT name FROM visit);
SELECT id FROM member WHERE name = ANY ('{ADA}');
WITH everyone AS (SELECT name FROM member UNION ALL SELECT name::login FROM guest)
  SELECT count(*) FROM (SELECT * FROM everyone) AS e WHERE name = 'Ada';
CREATE FUNCTION is_ada(a login) RETURNS bool LANGUAGE plpgsql AS $$BEGIN RETURN a = 'ADA'; END$$;
CREATE FUNCTION is_ada_text(a text) RETURNS bool LANGUAGE sql AS $$SELECT a = 'ADA'$$;
SELECT is_ada(name), is_ada_text(name) FROM member WHERE id = 1;
CREATE DOMAIN code AS varchar(5);
CREATE FUNCTION same_code(a code, b code) RETURNS bool LANGUAGE sql AS 'SELECT true';
CREATE OPERATOR = (FUNCTION = same_code, LEFTARG = code, RIGHTARG = code);
SELECT 'a'::code = 'b'::code AS own, 'a'::varchar = 'b'::varchar AS base;
-- The functions behind built-in comparisons.
CREATE DOMAIN route AS int[];
CREATE FUNCTION same_start(a route, b route) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN array_eq(a[1:1], b[1:1]); END';
CREATE OPERATOR = (FUNCTION = same_start, LEFTARG = route, RIGHTARG = route);
SELECT CASE '{7,8}'::route WHEN '{8,8}'::route THEN 'end' WHEN '{7,9}'::route THEN 'start' END;
SELECT array_lt(ARRAY[2], ARRAY[10]), int8ge(1, 2), numeric_eq(1.0, 1), date_ne('2020-01-01', NULL);
SELECT array_eq(1, 1);
