-- How many partitions the spellings of a condition leave, and how many rows they find.
CREATE TABLE hashed (id int PRIMARY KEY, n int) PARTITION BY HASH (id);
--> CREATE TABLE
CREATE TABLE hashed_0 PARTITION OF hashed FOR VALUES WITH (MODULUS 4, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE hashed_1 PARTITION OF hashed FOR VALUES WITH (MODULUS 4, REMAINDER 1);
--> CREATE TABLE
CREATE TABLE hashed_2 PARTITION OF hashed FOR VALUES WITH (MODULUS 4, REMAINDER 2);
--> CREATE TABLE
CREATE TABLE hashed_3 PARTITION OF hashed FOR VALUES WITH (MODULUS 4, REMAINDER 3);
--> CREATE TABLE
INSERT INTO hashed SELECT g, g % 2 FROM generate_series(1, 12) g;
--> INSERT 0 12
CREATE TABLE ranged (name text, n int) PARTITION BY RANGE (name);
--> CREATE TABLE
CREATE TABLE ranged_a PARTITION OF ranged FOR VALUES FROM (MINVALUE) TO ('b');
--> CREATE TABLE
CREATE TABLE ranged_b PARTITION OF ranged FOR VALUES FROM ('b') TO ('c');
--> CREATE TABLE
CREATE TABLE ranged_c PARTITION OF ranged FOR VALUES FROM ('c') TO (MAXVALUE);
--> CREATE TABLE
INSERT INTO ranged SELECT unnest('{B,C,a,ab,b,bb,c,cab}'::text[]), 1;
--> INSERT 0 8
CREATE TABLE listed (spans int4multirange, pause interval) PARTITION BY LIST (spans);
--> CREATE TABLE
CREATE TABLE listed_low PARTITION OF listed FOR VALUES IN ('{[1,2)}');
--> CREATE TABLE
CREATE TABLE listed_high PARTITION OF listed FOR VALUES IN ('{[3,4)}') PARTITION BY LIST (pause);
--> CREATE TABLE
CREATE TABLE listed_none PARTITION OF listed_high FOR VALUES IN (NULL);
--> CREATE TABLE
CREATE TABLE listed_day PARTITION OF listed_high FOR VALUES IN ('1 day');
--> CREATE TABLE
INSERT INTO listed VALUES ('{[1,2)}', NULL), ('{[3,4)}', NULL), ('{[3,4)}', '1 day');
--> INSERT 0 3
CREATE FUNCTION asked(source text, condition text, OUT partitions text, OUT total bigint) LANGUAGE plpgsql AS $$
  DECLARE line text; query text := format('SELECT count(*) FROM %s WHERE %s', source, condition);
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ' || query LOOP
      partitions := coalesce(partitions, substring(line FROM 'Partitions: (\d+ of \d+)'));
    END LOOP;
    EXECUTE query INTO total;
  END $$;
--> CREATE FUNCTION
SELECT condition, a.* FROM (VALUES
  ($$id = 7.0$$),
  ($$id = 7::float8$$),
  ($$id = 3 + 4$$),
  ($$id::text = '7'$$),
  ($$id::text = '99999999999'$$),
  ($$id IN (VALUES (7))$$),
  ($$(id, n) IN (VALUES (7, 1), (7, 2))$$),
  ($$id IS NOT DISTINCT FROM 7$$),
  ($$7 IS NULL OR id = 7$$),
  ($$NULL IS NULL OR id = 7$$),
  ($$id = coalesce(7, id)$$),
  ($$id = coalesce(NULL::int, id)$$),
  ($$id = 7 + (random() * 0)::int$$),
  ($$id = ANY (ARRAY[3 + 4])$$)) v (condition), asked('hashed', condition) a;
--> [condition text | partitions text | total int8]
--> (id, n) IN (VALUES (7, 1), (7, 2)) | 1 of 4 | 1
--> 7 IS NULL OR id = 7 | 1 of 4 | 1
--> NULL IS NULL OR id = 7 | 4 of 4 | 12
--> id = 3 + 4 | 1 of 4 | 1
--> id = 7 + (random() * 0)::int | 4 of 4 | 1
--> id = 7.0 | 1 of 4 | 1
--> id = 7::float8 | 1 of 4 | 1
--> id = ANY (ARRAY[3 + 4]) | 1 of 4 | 1
--> id = coalesce(7, id) | 1 of 4 | 1
--> id = coalesce(NULL::int, id) | 4 of 4 | 12
--> id IN (VALUES (7)) | 1 of 4 | 1
--> id IS NOT DISTINCT FROM 7 | 1 of 4 | 1
--> id::text = '7' | 1 of 4 | 1
--> id::text = '99999999999' | 1 of 4 | 0
SELECT condition, a.* FROM (VALUES
  ($$name LIKE 'b%'$$),
  ($$name LIKE 'a%'$$),
  ($$name LIKE '%b'$$),
  ($$name ~ '^ca'$$),
  ($$starts_with(name, 'bb')$$),
  ($$name ILIKE 'b%'$$),
  ($$name IS NOT DISTINCT FROM NULL$$),
  ($$(name, n) >= ('c', 1)$$),
  ($$name < 'b' COLLATE "en-x-icu"$$),
  ($$name = lower('B')$$)) v (condition), asked('ranged', condition) a;
--> [condition text | partitions text | total int8]
--> (name, n) >= ('c', 1) | 1 of 3 | 2
--> name < 'b' COLLATE "en-x-icu" | 3 of 3 | 2
--> name = lower('B') | 1 of 3 | 1
--> name ILIKE 'b%' | 3 of 3 | 3
--> name IS NOT DISTINCT FROM NULL | 0 of 3 | 0
--> name LIKE '%b' | 3 of 3 | 4
--> name LIKE 'a%' | 1 of 3 | 2
--> name LIKE 'b%' | 1 of 3 | 2
--> name ~ '^ca' | 1 of 3 | 1
--> starts_with(name, 'bb') | 1 of 3 | 1
SELECT condition, a.* FROM (VALUES
  ($$spans = '{[1,2)}'$$),
  ($$pause IS NULL AND spans = '{[3,4)}'$$)) v (condition), asked('listed', condition) a;
--> [condition text | partitions text | total int8]
--> pause IS NULL AND spans = '{[3,4)}' | 1 of 3 | 1
--> spans = '{[1,2)}' | 1 of 3 | 1
-- Values that need the session.
CREATE TABLE timed (moment timestamptz, local timestamp) PARTITION BY RANGE (moment);
--> CREATE TABLE
CREATE TABLE timed_old PARTITION OF timed FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
--> CREATE TABLE
CREATE TABLE timed_new PARTITION OF timed FOR VALUES FROM ('2020-01-01') TO (MAXVALUE) PARTITION BY RANGE (local);
--> CREATE TABLE
CREATE TABLE timed_near PARTITION OF timed_new FOR VALUES FROM (MINVALUE) TO ('2500-01-01');
--> CREATE TABLE
CREATE TABLE timed_far PARTITION OF timed_new FOR VALUES FROM ('2500-01-01') TO (MAXVALUE);
--> CREATE TABLE
INSERT INTO timed VALUES ('2010-01-01', '2010-01-01'), (now(), now()), (now(), '2600-01-01');
--> INSERT 0 3
SELECT condition, a.* FROM (VALUES
  ($$moment > now() - interval '1 day'$$),
  ($$moment < date_trunc('year', now()) - interval '200 years'$$),
  ($$moment > clock_timestamp() - interval '1 day'$$),
  ($$moment > now() - interval '1 day' AND local <= now()$$),
  ($$local > now() + interval '1000 years'$$),
  ($$local < 'infinity'::timestamptz$$)) v (condition), asked('timed', condition) a;
--> [condition text | partitions text | total int8]
--> local < 'infinity'::timestamptz | 3 of 3 | 3
--> local > now() + interval '1000 years' | 2 of 3 | 0
--> moment < date_trunc('year', now()) - interval '200 years' | 1 of 3 | 0
--> moment > clock_timestamp() - interval '1 day' | 3 of 3 | 2
--> moment > now() - interval '1 day' AND local <= now() | 1 of 3 | 1
--> moment > now() - interval '1 day' | 2 of 3 | 2
SET app.tenant = '7';
--> SET
SET app.tenants = '7,7';
--> SET
CREATE FUNCTION tenant() RETURNS int STABLE LANGUAGE plpgsql AS $$
  BEGIN RETURN (SELECT max(id) FROM hashed WHERE id <= current_setting('app.tenant')::int); END $$;
--> CREATE FUNCTION
SELECT condition, a.* FROM (VALUES
  ($$id = current_setting('app.tenant')::int$$),
  ($$id = tenant()$$),
  ($$id = (SELECT n)$$),
  ($$id = (SELECT (SELECT max(id) FROM hashed))$$),
  ($$id = (SELECT current_setting('app.tenant')::int)$$),
  ($$id IN (7, current_setting('app.tenant')::int)$$),
  ($$id = ANY (string_to_array(current_setting('app.tenants'), ',')::int[])$$),
  ($$id = current_setting('app.missing', true)::int$$),
  ($$id = current_setting('app.tenant')::int AND set_config('app.other', '', true) = ''$$)) v (condition), asked('hashed', condition) a;
--> [condition text | partitions text | total int8]
--> id = (SELECT (SELECT max(id) FROM hashed)) | 4 of 4 | 1
--> id = (SELECT current_setting('app.tenant')::int) | 1 of 4 | 1
--> id = (SELECT n) | 4 of 4 | 1
--> id = ANY (string_to_array(current_setting('app.tenants'), ',')::int[]) | 1 of 4 | 1
--> id = current_setting('app.missing', true)::int | 0 of 4 | 0
--> id = current_setting('app.tenant')::int AND set_config('app.other', '', true) = '' | 4 of 4 | 1
--> id = current_setting('app.tenant')::int | 1 of 4 | 1
--> id = tenant() | 1 of 4 | 1
--> id IN (7, current_setting('app.tenant')::int) | 1 of 4 | 1
SELECT count(*) FROM hashed WHERE id = current_setting('app.missing')::int;
--> ERROR 42704: unrecognized configuration parameter "app.missing"
-- A cached plan follows the setting.
PREPARE bump AS UPDATE hashed SET n = n + 10 WHERE id = current_setting('app.tenant')::int RETURNING id, n;
--> PREPARE
PREPARE hold AS SELECT id, n FROM hashed WHERE id = current_setting('app.tenant')::int FOR UPDATE;
--> PREPARE
EXECUTE bump;
--> [id int4 | n int4]
--> 7 | 11
--> UPDATE 1
EXECUTE hold;
--> [id int4 | n int4]
--> 7 | 11
SET app.tenant = '1';
--> SET
EXECUTE bump;
--> [id int4 | n int4]
--> 1 | 11
--> UPDATE 1
EXECUTE hold;
--> [id int4 | n int4]
--> 1 | 11
CREATE FUNCTION requests(statement text) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE line text; found text;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || statement LOOP
      found := coalesce(found, substring(line FROM 'Shard Requests: (\d+)'));
    END LOOP;
    RETURN found;
  END $$;
--> CREATE FUNCTION
SELECT statement, requests(statement) FROM (VALUES
  ($$SELECT * FROM hashed WHERE n = 100$$),
  ($$SELECT * FROM hashed WHERE id = current_setting('app.tenant')::int$$),
  ($$SELECT * FROM hashed WHERE id = current_setting('app.tenant')::int FOR UPDATE$$),
  ($$DELETE FROM hashed WHERE id = current_setting('app.tenant')::int$$)) v (statement);
--> [statement text | requests text]
--> DELETE FROM hashed WHERE id = current_setting('app.tenant')::int | 1
--> SELECT * FROM hashed WHERE id = current_setting('app.tenant')::int FOR UPDATE | 1
--> SELECT * FROM hashed WHERE id = current_setting('app.tenant')::int | 1
--> SELECT * FROM hashed WHERE n = 100 | 4
