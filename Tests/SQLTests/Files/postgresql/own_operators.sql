-- Operators, casts and collations of users.
CREATE TYPE mood AS ENUM ('sad', 'fine');
--> CREATE TYPE
CREATE TABLE person (id int PRIMARY KEY, name text, mood mood, age int);
--> CREATE TABLE
INSERT INTO person VALUES (1, 'Ada', 'fine', 36), (2, 'ada', 'sad', 40), (3, 'Åke', 'sad', 70);
--> INSERT 0 3
CREATE FUNCTION near(a int, b int) RETURNS bool LANGUAGE sql IMMUTABLE STRICT AS 'SELECT abs(a - b) < 5';
--> CREATE FUNCTION
CREATE FUNCTION shout(a text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN a := upper(a); RETURN a || '!'; END $$;
--> CREATE FUNCTION
CREATE FUNCTION is_mood(a mood, b text) RETURNS bool LANGUAGE sql STABLE AS 'SELECT a::text = b';
--> CREATE FUNCTION
CREATE OPERATOR ~= (LEFTARG = int, RIGHTARG = int, FUNCTION = near, COMMUTATOR = ~=);
--> CREATE OPERATOR
CREATE OPERATOR ~= (LEFTARG = int, RIGHTARG = int, FUNCTION = near);
--> ERROR 42723: operator ~= already exists
CREATE OPERATOR !! (RIGHTARG = text, PROCEDURE = shout);
--> CREATE OPERATOR
CREATE OPERATOR = (LEFTARG = mood, RIGHTARG = text, FUNCTION = is_mood);
--> CREATE OPERATOR
CREATE OPERATOR <#> (LEFTARG = text, RIGHTARG = int, FUNCTION = repeat);
--> CREATE OPERATOR
CREATE OPERATOR ### (LEFTARG = int, RIGHTARG = int, FUNCTION = nothing);
--> ERROR 42883: function nothing(integer, integer) does not exist
CREATE OPERATOR ### (LEFTARG = int, FUNCTION = abs);
--> ERROR 42P13: operator right argument type must be specified
SELECT id, age ~= 38, !! name, name <#> 2, NULL::int ~= 1 FROM person;
--> [id int4 | ?column? bool | ?column? text | ?column? text | ?column? bool]
--> 1 | t | ADA! | AdaAda | NULL
--> 2 | t | ADA! | adaada | NULL
--> 3 | f | ÅKE! | ÅkeÅke | NULL
SELECT id FROM person WHERE mood = 'sad'::text AND age OPERATOR(public.~=) '42';
--> [id int4]
--> 2
SELECT id FROM person WHERE mood = 'fine';
--> [id int4]
--> 1
SELECT 1.5 ~= 2;
--> ERROR 42883: operator does not exist: numeric ~= integer
SELECT point(1, 1) ~= point(1, 1);
--> [?column? bool]
--> t
CREATE VIEW middle AS SELECT id FROM person WHERE age + 1 ~= 40 - 1;
--> CREATE VIEW
ALTER TABLE person ADD CONSTRAINT young CHECK (NOT age ~= 100);
--> ALTER TABLE
CREATE INDEX ON person ((age ~= 40));
--> CREATE INDEX
SET search_path = pg_catalog;
--> SET
SELECT * FROM public.middle;
--> [id int4]
--> 1
--> 2
INSERT INTO public.person VALUES (4, 'Old', 'fine', 99);
--> ERROR 23514: new row for relation "person" violates check constraint "young"
SELECT 1 ~= 2;
--> ERROR 42883: operator does not exist: integer ~= integer
RESET search_path;
--> RESET
COMMENT ON OPERATOR !! (NONE, text) IS 'loud';
--> COMMENT
SELECT oprname, oprkind, oprleft::regtype, oprright::regtype, oprresult::regtype, oprcode::text, obj_description(oid, 'pg_operator')
  FROM pg_operator WHERE oprnamespace = 'public'::regnamespace;
--> [oprname name | oprkind "char" | oprleft regtype | oprright regtype | oprresult regtype | oprcode text | obj_description text]
--> !! | l | - | text | text | shout | loud
--> <#> | b | text | integer | text | repeat | NULL
--> = | b | mood | text | boolean | is_mood | NULL
--> ~= | b | integer | integer | boolean | near | NULL
SELECT proname FROM pg_proc WHERE pronamespace = 'public'::regnamespace;
--> [proname name]
--> is_mood
--> near
--> shout
DROP FUNCTION shout;
--> ERROR 2BP01: cannot drop function shout(text) because other objects depend on it
DROP OPERATOR ~= (int, int);
--> ERROR 2BP01: cannot drop operator ~=(integer,integer) because other objects depend on it
DROP FUNCTION shout CASCADE;
--> DROP FUNCTION
SELECT !! 'a'::text;
--> ERROR 42883: operator does not exist: !! text
DROP OPERATOR = (mood, text);
--> DROP OPERATOR
DROP OPERATOR IF EXISTS = (mood, text);
--> DROP OPERATOR
-- Casts.
INSERT INTO person VALUES (5, 'Bo', 'fine'::varchar, 1);
--> ERROR 42804: column "mood" is of type mood but expression is of type character varying
CREATE CAST (varchar AS mood) WITH INOUT AS IMPLICIT;
--> CREATE CAST
CREATE CAST (varchar AS mood) WITH INOUT;
--> ERROR 42710: cast from type character varying to type mood already exists
CREATE CAST (int AS bigint) WITH INOUT;
--> ERROR 42710: cast from type integer to type bigint already exists
INSERT INTO person VALUES (5, 'Bo', 'fine'::varchar, 1);
--> INSERT 0 1
INSERT INTO person VALUES (6, 'Bo', 'glad'::varchar, 1);
--> ERROR 22P02: invalid input value for enum mood: "glad"
PREPARE by_name(varchar) AS UPDATE person SET mood = $1 WHERE id = 5 RETURNING mood;
--> PREPARE
EXECUTE by_name('sad');
--> [mood user-defined]
--> sad
--> UPDATE 1
CREATE FUNCTION score(m mood) RETURNS int LANGUAGE sql IMMUTABLE AS $$ SELECT CASE m WHEN 'sad' THEN 0 ELSE 10 END $$;
--> CREATE FUNCTION
CREATE CAST (mood AS bigint) WITH FUNCTION score(mood);
--> ERROR 42P17: return data type of cast function must match or be binary-coercible to target data type
CREATE CAST (mood AS int) WITH FUNCTION score(mood) AS ASSIGNMENT;
--> CREATE CAST
SELECT id, mood::int FROM person;
--> [id int4 | mood int4]
--> 1 | 10
--> 2 | 0
--> 3 | 0
--> 5 | 0
UPDATE person SET age = mood WHERE id = 1 RETURNING age;
--> [age int4]
--> 10
--> UPDATE 1
SELECT mood + 1 FROM person;
--> ERROR 42883: operator does not exist: mood + integer
SELECT castsource::regtype, casttarget::regtype, castcontext, castmethod FROM pg_cast WHERE 'mood'::regtype IN (castsource, casttarget);
--> [castsource regtype | casttarget regtype | castcontext "char" | castmethod "char"]
--> character varying | mood | i | i
--> mood | integer | a | f
DROP FUNCTION score;
--> ERROR 2BP01: cannot drop function score(mood) because other objects depend on it
DROP CAST (varchar AS mood);
--> DROP CAST
UPDATE person SET mood = 'sad'::varchar;
--> ERROR 42804: column "mood" is of type mood but expression is of type character varying
DROP CAST (varchar AS mood);
--> ERROR 42704: cast from type character varying to type mood does not exist
DROP CAST IF EXISTS (varchar AS mood);
--> DROP CAST
-- Collations.
CREATE COLLATION swedish (provider = icu, locale = 'sv-SE');
--> CREATE COLLATION
CREATE COLLATION swedish FROM "C";
--> ERROR 42710: collation "swedish" already exists
CREATE COLLATION IF NOT EXISTS swedish FROM "C";
--> CREATE COLLATION
CREATE COLLATION plain (locale = 'C');
--> CREATE COLLATION
CREATE COLLATION german FROM "de-x-icu";
--> CREATE COLLATION
CREATE COLLATION anycase (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
--> CREATE COLLATION
CREATE COLLATION anyaccent (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
--> CREATE COLLATION
SELECT string_agg(name, ' ' ORDER BY name COLLATE swedish), string_agg(name, ' ' ORDER BY name COLLATE plain),
  string_agg(name, ' ' ORDER BY name COLLATE public.german) FROM person;
--> [string_agg text | string_agg text | string_agg text]
--> ada Ada Bo Åke | Ada Bo ada Åke | ada Ada Åke Bo
SELECT 'Åke' = 'åKE' COLLATE anycase, 'Åke' = 'ake' COLLATE anycase, 'Åke' = 'ake' COLLATE anyaccent, 'a' = 'a ' COLLATE anycase;
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> t | f | t | f
CREATE TABLE account (mail text COLLATE anycase PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO account VALUES ('Ann@x.org', 1), ('änn@x.org', 2);
--> INSERT 0 2
INSERT INTO account VALUES ('ann@X.org', 3);
--> ERROR 23505: duplicate key value violates unique constraint "account_pkey"
SELECT n FROM account WHERE mail = 'ANN@X.ORG';
--> [n int4]
--> 1
SELECT n FROM account WHERE mail IN ('ÄNN@X.ORG', 'b');
--> [n int4]
--> 2
SELECT n FROM account WHERE mail = ANY ('{ANN@X.ORG}');
--> [n int4]
--> 1
SELECT count(DISTINCT name COLLATE anycase) FROM person;
--> [count int8]
--> 3
ALTER COLLATION german RENAME TO deutsch;
--> ALTER COLLATION
SELECT collname, collprovider, collisdeterministic FROM pg_collation WHERE collnamespace = 'public'::regnamespace;
--> [collname name | collprovider "char" | collisdeterministic bool]
--> anyaccent | i | f
--> anycase | i | f
--> deutsch | i | t
--> plain | c | t
--> swedish | i | t
DROP COLLATION deutsch, plain;
--> DROP COLLATION
SELECT 'a' COLLATE plain;
--> ERROR 42704: collation "plain" for encoding "UTF8" does not exist
DROP COLLATION IF EXISTS plain;
--> DROP COLLATION
CREATE EXTENSION pg_trgm;
--> CREATE EXTENSION
SELECT opcname FROM pg_opclass WHERE opcname LIKE '%trgm%' OR opcname LIKE '%hstore%';
--> [opcname name]
--> gin_trgm_ops
--> gist_trgm_ops
-- Comparisons without a written operator must not ignore one of users.
CREATE FUNCTION alike(a varchar, b varchar) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$ SELECT lower(a) = lower(b) $$;
--> CREATE FUNCTION
CREATE OPERATOR = (LEFTARG = varchar, RIGHTARG = varchar, FUNCTION = alike);
--> CREATE OPERATOR
SELECT 'a'::varchar = 'A', 'a'::text IN ('A', 'B');
--> [?column? bool | ?column? bool]
--> t | f
SELECT 'a'::varchar IN ('A', 'B');
--> [?column? bool]
--> t
SELECT 'a'::varchar IS DISTINCT FROM 'A';
--> [?column? bool]
--> f
CREATE TABLE spelling (id int PRIMARY KEY, word varchar, words varchar[]);
--> CREATE TABLE
INSERT INTO spelling VALUES (1, 'a', '{A,b}'), (2, 'A', '{b,NULL}'), (3, NULL, '{}'), (4, 'c', NULL);
--> INSERT 0 4
SELECT id, word = ANY (words), word = ALL (words), word = ANY ('{A}'), word IN (SELECT word FROM spelling WHERE id = 2), nullif(word, 'A'),
  CASE word WHEN 'A' THEN 1 END, word IS NOT DISTINCT FROM 'A' FROM spelling;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | ?column? bool | nullif varchar | case int4 | ?column? bool]
--> 1 | t | f | t | t | NULL | 1 | t
--> 2 | NULL | f | t | t | NULL | 1 | t
--> 3 | f | t | NULL | NULL | NULL | NULL | f
--> 4 | NULL | NULL | f | f | c | NULL | f
SELECT a.id, b.id FROM spelling a JOIN spelling b USING (word);
--> [id int4 | id int4]
--> 1 | 1
--> 1 | 2
--> 2 | 1
--> 2 | 2
--> 4 | 4
CREATE VIEW spelled AS SELECT word IN ('A', 'B') FROM spelling;
--> CREATE VIEW
-- differs: a definition's text has no place for the operator's schema
--< ERROR 0A000: the user-defined operator = in this kind of expression is not supported
