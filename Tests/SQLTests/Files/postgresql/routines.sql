-- Functions, procedures and DO.
CREATE TABLE account (id int PRIMARY KEY, owner text, money numeric(10, 2) CHECK (money >= 0));
--> CREATE TABLE
INSERT INTO account VALUES (1, 'ada', 10), (2, 'bob', 20), (3, 'o''neil, "x"', 0);
--> INSERT 0 3
CREATE FUNCTION twice(n int, plus int DEFAULT 0) RETURNS int IMMUTABLE STRICT RETURN 2 * n + plus;
--> CREATE FUNCTION
CREATE FUNCTION twice(t text) RETURNS text LANGUAGE sql AS 'SELECT t || $1';
--> CREATE FUNCTION
SELECT twice(id), twice(plus => 1, n => id), twice(owner), twice(NULL::int) FROM account ORDER BY id;
--> [twice int4 | twice int4 | twice text | twice int4]
--> 2 | 3 | adaada | NULL
--> 4 | 5 | bobbob | NULL
--> 6 | 7 | o'neil, "x"o'neil, "x" | NULL
SELECT twice(1.5);
--> ERROR 42883: function twice(numeric) does not exist
CREATE FUNCTION wrong() RETURNS int LANGUAGE sql AS 'SELECT 1, 2';
--> ERROR 42P13: return type mismatch in function declared to return integer
CREATE FUNCTION wrong() RETURNS int LANGUAGE plpgsql AS 'BEGIN IF THEN END';
--> ERROR 42601: missing expression at or near "THEN"
CREATE FUNCTION rich(least_money numeric) RETURNS SETOF account LANGUAGE sql STABLE AS 'SELECT * FROM account WHERE money >= least_money ORDER BY id';
--> CREATE FUNCTION
SELECT * FROM rich(0);
--> [id int4 | owner text | money numeric(10,2)]
--> 1 | ada | 10.00
--> 2 | bob | 20.00
--> 3 | o'neil, "x" | 0.00
SELECT a.id, r.id FROM account a, rich(a.money) r ORDER BY 1, 2;
--> [id int4 | id int4]
--> 1 | 1
--> 1 | 2
--> 2 | 2
--> 3 | 1
--> 3 | 2
--> 3 | 3
SELECT rich(15)::text;
--> [rich text]
--> (2,bob,20.00)
CREATE FUNCTION largest(VARIADIC v anyarray, OUT best anyelement, OUT n int) LANGUAGE plpgsql AS $$
  DECLARE x best%TYPE;
  BEGIN
  n := 0;
  FOREACH x IN ARRAY v LOOP n := n + 1; CONTINUE WHEN x <= best; best := x; END LOOP;
  END $$;
--> CREATE FUNCTION
SELECT * FROM largest(1, 7, 3), largest('a'::text, 'b') t;
--> [best int4 | n int4 | best text | n int4]
--> 7 | 3 | b | 2
CREATE FUNCTION fib(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN IF n < 2 THEN RETURN n; END IF; RETURN fib(n - 1) + fib(n - 2); END $$;
--> CREATE FUNCTION
SELECT fib(12);
--> [fib int4]
--> 144
CREATE FUNCTION report() RETURNS TABLE (line text, n bigint) LANGUAGE plpgsql AS $$
  DECLARE r record; a account%ROWTYPE; list int[] := '{}'; c CURSOR (k int) FOR SELECT * FROM account WHERE id > k ORDER BY id;
  BEGIN
  <<outer_loop>> FOR r IN SELECT * FROM account ORDER BY id LOOP
    FOR i IN REVERSE 5..1 BY 2 LOOP CONTINUE outer_loop WHEN i < r.id; list[r.id] := i; END LOOP;
  END LOOP;
  line := list; RETURN NEXT;
  OPEN c(1); FETCH c INTO a; CLOSE c;
  a.money := 1.005; line := a; RETURN NEXT;
  EXECUTE format('SELECT count(*) AS k FROM %I WHERE owner = $1', 'account') INTO r USING r.owner;
  CASE r.k WHEN 0, 2 THEN line := 'even'; ELSE line := 'odd'; END CASE;
  UPDATE account SET money = money; GET DIAGNOSTICS n = ROW_COUNT; RETURN NEXT;
  RETURN QUERY SELECT owner, id::bigint FROM account WHERE id = 3;
  END $$;
--> CREATE FUNCTION
SELECT * FROM report();
--> [line text | n int8]
--> (2,bob,1.01) | NULL
--> o'neil, "x" | 3
--> odd | 3
--> {1,3,3} | NULL
CREATE FUNCTION pay(a int, b int, amount numeric) RETURNS text LANGUAGE plpgsql AS $$
  BEGIN
  UPDATE account SET money = money + amount WHERE id = b;
  IF NOT found THEN RAISE 'no account %', b USING errcode = 'no_data_found'; END IF;
  UPDATE account SET money = money - amount WHERE id = a;
  RETURN 'paid';
  EXCEPTION WHEN check_violation THEN RETURN sqlstate;
  END $$;
--> CREATE FUNCTION
SELECT pay(1, 2, 6) FROM generate_series(1, 2);
--> [pay text]
--> 23514
--> paid
SELECT pay(1, 2, 1), pay(1, 9, 1);
--> ERROR P0002: no account 9
SELECT id, money FROM account ORDER BY id;
--> [id int4 | money numeric(10,2)]
--> 1 | 4.00
--> 2 | 26.00
--> 3 | 0.00
BEGIN;
--> BEGIN
SELECT pay(2, 3, 1);
--> [pay text]
--> paid
SAVEPOINT s;
--> SAVEPOINT
SELECT pay(2, 3, 1), pay(1, 9, 1);
--> ERROR P0002: no account 9
ROLLBACK TO s;
--> ROLLBACK
COMMIT;
--> COMMIT
SELECT id, money FROM account ORDER BY id;
--> [id int4 | money numeric(10,2)]
--> 1 | 4.00
--> 2 | 25.00
--> 3 | 1.00
CREATE PROCEDURE fill(INOUT n int) LANGUAGE plpgsql AS $$
  BEGIN
  FOR i IN 1..4 LOOP
    n := n + 1;
    INSERT INTO account VALUES (n, 'new', 0);
    IF i % 2 = 0 THEN COMMIT; ELSE ROLLBACK; END IF;
  END LOOP;
  END $$;
--> CREATE PROCEDURE
CALL fill(10);
--> [n int4]
--> 14
--> CALL
DO $$ DECLARE n int := 20; BEGIN CALL fill(n); ASSERT n = 24; END $$;
--> DO
BEGIN;
--> BEGIN
CALL fill(30);
--> ERROR 2D000: invalid transaction termination
ROLLBACK;
--> ROLLBACK
SELECT id FROM account ORDER BY id;
--> [id int4]
--> 1
--> 2
--> 3
--> 12
--> 14
--> 22
--> 24
DO $$ BEGIN CREATE TYPE mood AS ENUM ('ok'); EXCEPTION WHEN duplicate_object THEN NULL; END $$;
--> DO
DO $$ BEGIN CREATE TYPE mood AS ENUM ('ok'); EXCEPTION WHEN duplicate_object THEN NULL; END $$;
--> DO
DO $$ BEGIN CREATE TABLE never (a int); INSERT INTO never VALUES (1); RAISE division_by_zero; END $$;
--> ERROR 22012: division_by_zero
SELECT to_regclass('never'), 'ok'::mood;
--> [to_regclass regclass | mood user-defined]
--> NULL | ok
DO $$ DECLARE n int := 2147483640; BEGIN LOOP n := n + 1; END LOOP; END $$;
--> ERROR 22003: integer out of range
DO $$ DECLARE n int; BEGIN SELECT id INTO STRICT n FROM account; END $$;
--> ERROR P0003: query returned more than one row
CREATE FUNCTION endless(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN endless(n + 1); END';
--> CREATE FUNCTION
SELECT endless(1);
--> ERROR 54001: stack depth limit exceeded
SET statement_timeout = 200;
--> SET
DO $$ BEGIN LOOP BEGIN PERFORM 1; EXCEPTION WHEN others THEN NULL; END; END LOOP; END $$;
--> ERROR 57014: canceling statement due to statement timeout
RESET statement_timeout;
--> RESET
CREATE VIEW numbers AS SELECT fib(id) FROM account WHERE id < 4;
--> CREATE VIEW
CREATE TABLE counted (id int PRIMARY KEY, n int DEFAULT fib(6));
--> CREATE TABLE
INSERT INTO counted VALUES (1) RETURNING n;
--> [n int4]
--> 8
--> INSERT 0 1
UPDATE counted SET n = fib(n) WHERE fib(id) = 1 RETURNING n;
--> [n int4]
--> 21
--> UPDATE 1
DROP TABLE counted;
--> DROP TABLE
CREATE TABLE named (id serial, n int GENERATED ALWAYS AS (twice(id)) STORED CHECK (twice(n) > 0));
--> CREATE TABLE
SET search_path = '';
--> SET
INSERT INTO public.named DEFAULT VALUES RETURNING *;
--> [id int4 | n int4]
--> 1 | 2
--> INSERT 0 1
RESET search_path;
--> RESET
DROP FUNCTION twice(int, int);
--> ERROR 2BP01: cannot drop function twice(integer,integer) because other objects depend on it
DROP TABLE named;
--> DROP TABLE
DROP FUNCTION fib;
--> ERROR 2BP01: cannot drop function fib(integer) because other objects depend on it
ALTER FUNCTION fib RENAME TO fibonacci;
--> ALTER FUNCTION
SELECT * FROM numbers ORDER BY 1;
--> ERROR 42883: function fib(integer) does not exist
DROP FUNCTION fibonacci CASCADE;
--> DROP FUNCTION
SELECT pg_get_function_arguments(oid), pg_get_function_result(oid), provolatile FROM pg_proc WHERE proname IN ('largest', 'rich', 'report', 'fill') ORDER BY proname;
--> [pg_get_function_arguments text | pg_get_function_result text | provolatile "char"]
--> INOUT n integer | NULL | v
--> VARIADIC v anyarray, OUT best anyelement, OUT n integer | record | v
--> "" | TABLE(line text, n bigint) | v
--> least_money numeric | SETOF account | s
SELECT pg_get_functiondef('twice(text)'::regprocedure);
--> [pg_get_functiondef text]
--> "CREATE OR REPLACE FUNCTION public.twice(t text)\n RETURNS text\n LANGUAGE sql\nAS $function$SELECT t || $1$function$\n"
DROP TABLE account;
--> ERROR 2BP01: cannot drop table account because other objects depend on it
DROP TABLE account CASCADE;
--> DROP TABLE
DROP ROUTINE twice(text), twice(int, int), largest, report, pay, fill, endless;
--> DROP ROUTINE
CREATE TABLE moods (m mood DEFAULT 'ok');
--> CREATE TABLE
SET search_path = '';
--> SET
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'public.moods'::regclass;
--> [pg_get_expr text]
--> 'ok'::public.mood
RESET search_path;
--> RESET
DROP TABLE moods;
--> DROP TABLE
DROP TYPE mood;
--> DROP TYPE
CREATE SEQUENCE calls;
--> CREATE SEQUENCE
CREATE FUNCTION called() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('calls'); END $$;
--> CREATE FUNCTION
CREATE DOMAIN positive int CHECK (VALUE > 0);
--> CREATE DOMAIN
SELECT called() / 1, called() + called(), nullif(called(), 0), called()::positive::int, CASE called() WHEN 0 THEN 0 WHEN 6 THEN 6 END, called();
--> [?column? int4 | ?column? int4 | nullif int4 | called int4 | case int4 | called int4]
--> 1 | 5 | 4 | 5 | 6 | 7
DO $$ DECLARE n int := 0; p positive := n; BEGIN END $$;
--> ERROR 23514: value for domain positive violates check constraint "positive_check"
DROP DOMAIN positive;
--> DROP DOMAIN
DROP FUNCTION called;
--> DROP FUNCTION
DROP SEQUENCE calls;
--> DROP SEQUENCE
SELECT jsonb_path_query('{"a": [1, 2, {"b": 3}]}', '$.a.** ? (@ >= $n)', '{"n": 2}'), '{"a": 1}'::jsonb @? '$.b', '[1]'::jsonb @@ '$[last] + 1 == 2';
--> [jsonb_path_query jsonb | ?column? bool | ?column? bool]
--> 2 | f | t
--> 2 | f | t
--> 3 | f | t
SELECT '$.a[1 to last] ? (@.b starts with "x" || !(@ like_regex "a" flag "i")).size() * -2'::jsonpath;
--> [jsonpath jsonpath]
--> "($.\"a\"[1 to last]?(@.\"b\" starts with \"x\" || !(@ like_regex \"a\" flag \"i\")).size() * -2)"
SELECT jsonb_path_query_first('{}', 'strict $.a');
--> ERROR 2203A: JSON object does not contain key "a"
