-- Functions, procedures and DO.
CREATE TABLE account (id int PRIMARY KEY, owner text, money numeric(10, 2) CHECK (money >= 0));
INSERT INTO account VALUES (1, 'ada', 10), (2, 'bob', 20), (3, 'o''neil, "x"', 0);
CREATE FUNCTION twice(n int, plus int DEFAULT 0) RETURNS int IMMUTABLE STRICT RETURN 2 * n + plus;
CREATE FUNCTION twice(t text) RETURNS text LANGUAGE sql AS 'SELECT t || $1';
SELECT twice(id), twice(plus => 1, n => id), twice(owner), twice(NULL::int) FROM account ORDER BY id;
SELECT twice(1.5);
CREATE FUNCTION wrong() RETURNS int LANGUAGE sql AS 'SELECT 1, 2';
CREATE FUNCTION wrong() RETURNS int LANGUAGE plpgsql AS 'BEGIN IF THEN END';
CREATE FUNCTION rich(least_money numeric) RETURNS SETOF account LANGUAGE sql STABLE AS 'SELECT * FROM account WHERE money >= least_money ORDER BY id';
SELECT * FROM rich(0);
SELECT a.id, r.id FROM account a, rich(a.money) r ORDER BY 1, 2;
SELECT rich(15)::text;
CREATE FUNCTION largest(VARIADIC v anyarray, OUT best anyelement, OUT n int) LANGUAGE plpgsql AS $$
DECLARE x best%TYPE;
BEGIN
  n := 0;
  FOREACH x IN ARRAY v LOOP n := n + 1; CONTINUE WHEN x <= best; best := x; END LOOP;
END $$;
SELECT * FROM largest(1, 7, 3), largest('a'::text, 'b') t;
CREATE FUNCTION fib(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN IF n < 2 THEN RETURN n; END IF; RETURN fib(n - 1) + fib(n - 2); END $$;
SELECT fib(12);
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
SELECT * FROM report();
CREATE FUNCTION pay(a int, b int, amount numeric) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  UPDATE account SET money = money + amount WHERE id = b;
  IF NOT found THEN RAISE 'no account %', b USING errcode = 'no_data_found'; END IF;
  UPDATE account SET money = money - amount WHERE id = a;
  RETURN 'paid';
EXCEPTION WHEN check_violation THEN RETURN sqlstate;
END $$;
SELECT pay(1, 2, 6) FROM generate_series(1, 2);
SELECT pay(1, 2, 1), pay(1, 9, 1);
SELECT id, money FROM account ORDER BY id;
BEGIN;
SELECT pay(2, 3, 1);
SAVEPOINT s;
SELECT pay(2, 3, 1), pay(1, 9, 1);
ROLLBACK TO s;
COMMIT;
SELECT id, money FROM account ORDER BY id;
CREATE PROCEDURE fill(INOUT n int) LANGUAGE plpgsql AS $$
BEGIN
  FOR i IN 1..4 LOOP
    n := n + 1;
    INSERT INTO account VALUES (n, 'new', 0);
    IF i % 2 = 0 THEN COMMIT; ELSE ROLLBACK; END IF;
  END LOOP;
END $$;
CALL fill(10);
DO $$ DECLARE n int := 20; BEGIN CALL fill(n); ASSERT n = 24; END $$;
BEGIN;
CALL fill(30);
ROLLBACK;
SELECT id FROM account ORDER BY id;
DO $$ BEGIN CREATE TYPE mood AS ENUM ('ok'); EXCEPTION WHEN duplicate_object THEN NULL; END $$;
DO $$ BEGIN CREATE TYPE mood AS ENUM ('ok'); EXCEPTION WHEN duplicate_object THEN NULL; END $$;
DO $$ BEGIN CREATE TABLE never (a int); INSERT INTO never VALUES (1); RAISE division_by_zero; END $$;
SELECT to_regclass('never'), 'ok'::mood;
DO $$ DECLARE n int := 2147483640; BEGIN LOOP n := n + 1; END LOOP; END $$;
DO $$ DECLARE n int; BEGIN SELECT id INTO STRICT n FROM account; END $$;
CREATE FUNCTION endless(n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN endless(n + 1); END';
SELECT endless(1);
SET statement_timeout = 200;
DO $$ BEGIN LOOP BEGIN PERFORM 1; EXCEPTION WHEN others THEN NULL; END; END LOOP; END $$;
RESET statement_timeout;
CREATE VIEW numbers AS SELECT fib(id) FROM account WHERE id < 4;
CREATE TABLE counted (id int PRIMARY KEY, n int DEFAULT fib(6));
INSERT INTO counted VALUES (1) RETURNING n;
UPDATE counted SET n = fib(n) WHERE fib(id) = 1 RETURNING n;
DROP TABLE counted;
CREATE TABLE named (id serial, n int GENERATED ALWAYS AS (twice(id)) STORED CHECK (twice(n) > 0));
SET search_path = '';
INSERT INTO public.named DEFAULT VALUES RETURNING *;
RESET search_path;
DROP FUNCTION twice(int, int);
DROP TABLE named;
DROP FUNCTION fib;
ALTER FUNCTION fib RENAME TO fibonacci;
SELECT * FROM numbers ORDER BY 1;
DROP FUNCTION fibonacci CASCADE;
SELECT pg_get_function_arguments(oid), pg_get_function_result(oid), provolatile FROM pg_proc WHERE proname IN ('largest', 'rich', 'report', 'fill') ORDER BY proname;
SELECT pg_get_functiondef('twice(text)'::regprocedure);
DROP TABLE account;
DROP TABLE account CASCADE;
DROP ROUTINE twice(text), twice(int, int), largest, report, pay, fill, endless;
CREATE TABLE moods (m mood DEFAULT 'ok');
SET search_path = '';
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'public.moods'::regclass;
RESET search_path;
DROP TABLE moods;
DROP TYPE mood;
CREATE SEQUENCE calls;
CREATE FUNCTION called() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('calls'); END $$;
CREATE DOMAIN positive int CHECK (VALUE > 0);
SELECT called() / 1, called() + called(), nullif(called(), 0), called()::positive::int, CASE called() WHEN 0 THEN 0 WHEN 6 THEN 6 END, called();
DO $$ DECLARE n int := 0; p positive := n; BEGIN END $$;
DROP DOMAIN positive;
DROP FUNCTION called;
DROP SEQUENCE calls;
SELECT jsonb_path_query('{"a": [1, 2, {"b": 3}]}', '$.a.** ? (@ >= $n)', '{"n": 2}'), '{"a": 1}'::jsonb @? '$.b', '[1]'::jsonb @@ '$[last] + 1 == 2';
SELECT '$.a[1 to last] ? (@.b starts with "x" || !(@ like_regex "a" flag "i")).size() * -2'::jsonpath;
SELECT jsonb_path_query_first('{}', 'strict $.a');
