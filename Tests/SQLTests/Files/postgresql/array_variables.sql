-- Routines read and change single elements of arrays in place.
CREATE FUNCTION grown(a int[]) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE copy int[]; total bigint := 0;
  BEGIN
    FOR g IN 1..3 LOOP a := a || g; END LOOP;
    copy := a;
    a[2] := NULL; a[cardinality(a) + 1] := 7; a := array_append(a, a[1] + 10);
    FOR g IN 0..array_upper(a, 1) + 1 LOOP total := total + coalesce(a[g], 100); END LOOP;
    a[9] := 9;
    RETURN concat_ws(' ', a, copy, total, array_length(a, 1), a[NULL]);
  END $$;
--> CREATE FUNCTION
SELECT grown(NULL), grown('{}'), grown('{5}'), grown('[0:1]={5,6}');
--> [grown text | grown text | grown text | grown text]
--> {1,NULL,3,7,11,NULL,NULL,NULL,9} {1,2,3} 322 9 | {1,NULL,3,7,11,NULL,NULL,NULL,9} {1,2,3} 322 9 | {5,NULL,2,3,7,15,NULL,NULL,9} {5,1,2,3} 332 9 | [0:9]={5,6,NULL,2,3,NULL,7,16,NULL,9} [0:4]={5,6,1,2,3} 339 10
SELECT grown('{{1,2},{3,4}}');
--> ERROR 22000: argument must be empty or one-dimensional array
CREATE FUNCTION words(OUT a text[], OUT last text) LANGUAGE plpgsql AS $$
  DECLARE word text; place int := 1;
  BEGIN
    a := '{first}';
    FOREACH word IN ARRAY ARRAY['', 'NULL', NULL, 'a,b', '"{é}"', 'back\slash', ' '] LOOP a := a || word; END LOOP;
    a[place] := a[place + 4] || a[place + 5];
    a := a || a[place];
    last := a[cardinality(a)];
  END $$;
--> CREATE FUNCTION
SELECT * FROM words();
--> [a text[] | last text]
--> {"a,b\"{é}\"","","NULL",NULL,"a,b","\"{é}\"","back\\slash"," ","a,b\"{é}\""} | a,b"{é}"
CREATE DOMAIN short AS int[] CHECK (cardinality(VALUE) < 3);
--> CREATE DOMAIN
CREATE FUNCTION typed(what int) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE s short := '{1}'; v varchar(2)[] := '{a}'; n numeric(3, 1)[] := '{1}'; t timestamptz[] := '{2020-01-01 00:00+00}';
    c char(3)[] := '{a}'; b bool[] := '{t}';
  BEGIN
    s := s || 2; v := v || 'bc'::varchar; n := n || 1.26; n[1] := 2.55; t := t || (t[1] + interval '1 day');
    c[2] := 'b'; b := b || (NOT b[1]);
    IF what = 1 THEN s := s || 3; ELSIF what = 2 THEN v[1] := 'long'; END IF;
    RETURN concat_ws(' ', s, v, n, t, c, b, t[2]);
  END $$;
--> CREATE FUNCTION
SET timezone = 'Asia/Tokyo';
--> SET
SELECT typed(0);
--> [typed text]
--> {1,2} {a,bc} {2.6,1.3} {"2020-01-01 09:00:00+09","2020-01-02 09:00:00+09"} {"a  ","b  "} {t,f} 2020-01-02 09:00:00+09
SELECT typed(1);
--> ERROR 23514: value for domain short violates check constraint "short_check"
SELECT typed(2);
--> ERROR 22001: value too long for type character varying(2)
CREATE FUNCTION many(count int) RETURNS bigint LANGUAGE plpgsql AS $$
  DECLARE a int[]; total bigint := 0;
  BEGIN
    FOR g IN 1..count LOOP a := a || g; END LOOP;
    FOR g IN 2..count LOOP a[g] := a[g - 1] + 2; END LOOP;
    FOR g IN 1..array_length(a, 1) LOOP total := total + a[g]; END LOOP;
    RETURN total + (SELECT max(v) FROM unnest(a) v);
  END $$;
--> CREATE FUNCTION
SELECT many(5000);
--> [many int8]
--> 25009999
CREATE FUNCTION array_set(a int[], i int, v int) RETURNS int[] LANGUAGE plpgsql AS $$ BEGIN a[i] := v; RETURN a; END $$;
--> CREATE FUNCTION
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE FUNCTION assigned(v int) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE a int[] := '{1,2,3}'; p positive[] := '{1,2}';
  BEGIN a := array_set(a, 1, 3); p[2] := v; RETURN concat(a, p); END $$;
--> CREATE FUNCTION
SELECT assigned(4);
--> [assigned text]
--> {3,2,3}{1,4}
SELECT assigned(-4);
--> ERROR 23514: value for domain positive violates check constraint "positive_check"
-- Elements of JSON arrays, and of documents that are no arrays.
CREATE FUNCTION json_parts(b jsonb, j json) RETURNS SETOF text LANGUAGE plpgsql AS $$
  BEGIN
    FOR g IN -4..3 LOOP RETURN NEXT concat_ws('|', g, b -> g, b ->> g, j -> g, j ->> (g + 0), b -> g ->> 'a'); END LOOP;
    b := '[7]';
    RETURN NEXT concat(b -> 0, b -> 1, jsonb_array_length(b), json_array_length(j));
  END $$;
--> CREATE FUNCTION
SELECT json_parts('["x\"", null, {"a": 1.50}]', ' [1e2,  {"a" :  [ ]}, "é"]');
--> [json_parts text]
--> "-1|{\"a\": 1.50}|{\"a\": 1.50}|\"é\"|é|1.50"
--> "-2|null|{\"a\" :  [ ]}|{\"a\" :  [ ]}"
--> "-3|\"x\\\"\"|x\"|1e2|1e2"
--> "0|\"x\\\"\"|x\"|1e2|1e2"
--> "1|null|{\"a\" :  [ ]}|{\"a\" :  [ ]}"
--> "2|{\"a\": 1.50}|{\"a\": 1.50}|\"é\"|é|1.50"
--> -4
--> 3
--> 713
SELECT json_parts('5', '[]');
--> [json_parts text]
--> "-1|5|5"
--> "0|5|5"
--> -2
--> -3
--> -4
--> 1
--> 2
--> 3
--> 710
SELECT json_parts(NULL, '[1,null]');
--> [json_parts text]
--> "-1|null"
--> "-2|1|1"
--> "0|1|1"
--> "1|null"
--> -3
--> -4
--> 2
--> 3
--> 712
SELECT json_parts('{"a": 1}', '{"a": 1}');
--> ERROR 22023: cannot get array length of a non-array
CREATE FUNCTION json_sum(list jsonb) RETURNS bigint LANGUAGE plpgsql AS $$
  DECLARE total bigint := 0; g int := 0;
  BEGIN WHILE g < jsonb_array_length(list) LOOP total := total + (list ->> g)::int; g := g + 1; END LOOP; RETURN total; END $$;
--> CREATE FUNCTION
SELECT json_sum(jsonb_agg(g)) FROM generate_series(1, 5000) g;
--> [json_sum int8]
--> 12502500
