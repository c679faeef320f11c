-- Operators and functions without tables: NULLs, precedence, conditions, text, patterns, formats.
SELECT NULL = NULL, NULL IS NULL, NULL AND false, NULL OR true, NOT NULL::boolean, 1 IS DISTINCT FROM NULL, NULL IN (1, 2), 1 IN (2, NULL), 3 NOT IN (1, NULL);
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> NULL | t | f | t | NULL | t | NULL | NULL | NULL
SELECT 2 + 3 * 4 - -1, (2 + 3) * 4, 2 ^ 3 ^ 2, -2 ^ 2, (1 < 2) = true, NOT 1 = 2, 5 & 3 | 8, 1 << 4, ~5, 17 # 5, |/ 25.0, @ -5;
--> [?column? int4 | ?column? int4 | ?column? float8 | ?column? float8 | ?column? bool | ?column? bool | ?column? int4 | ?column? int4 | ?column? int4 | ?column? int4 | ?column? float8 | ?column? int4]
--> 15 | 20 | 64 | 4 | t | t | 9 | 16 | -6 | 20 | 5 | 5
SELECT CASE WHEN 1 = 2 THEN 'a' WHEN 1 = 1 THEN 'b' ELSE 'c' END, CASE 3 WHEN 1 THEN 'one' WHEN 3 THEN 'three' END, CASE WHEN false THEN 1 END, CASE WHEN true THEN 1 ELSE 2.5 END;
--> [case text | case text | case int4 | case numeric]
--> b | three | NULL | 1
SELECT coalesce(NULL, NULL, 3), nullif(1, 1), nullif(1, 2), greatest(1, NULL, 3), least('b', 'a'), coalesce(NULL::text, 'x') || 'y';
--> [coalesce int4 | nullif int4 | nullif int4 | greatest int4 | least text | ?column? text]
--> 3 | NULL | 1 | 3 | a | xy
SELECT 5 BETWEEN 1 AND 5, 5 NOT BETWEEN SYMMETRIC 9 AND 1, (1, 2) < (1, 3), (1, NULL) = (2, NULL), ROW(1, 2) IS NOT NULL, (1, NULL) IS NULL;
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> t | f | t | f | t | f
SELECT 'abc' LIKE 'a%', 'a%c' LIKE 'a\%c', 'abc' LIKE '_b_', 'ABC' ILIKE 'abc', 'a_c' LIKE 'ax_c' ESCAPE 'x', 'abc' SIMILAR TO '(a|x)b_', 'abc' ~ '^a.c$', 'ABC' ~* 'b', 'abc' !~ 'd';
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> t | t | t | t | t | t | t | t | t
SELECT substring('Thomas' from 2 for 3), substring('Thomas' from '...$'), substring('foobar' similar '%#"o_b#"%' escape '#'), position('om' in 'Thomas'), overlay('Txxxxas' placing 'hom' from 2 for 4), trim(both 'xy' from 'yxTomxx');
--> [substring text | substring text | substring text | position int4 | overlay text | btrim text]
--> hom | mas | oob | 3 | Thomas | Tom
SELECT upper('straße'), lower('ÀÉ'), initcap('hi THOMAS o''neil'), length('日本語'), reverse('añb'), repeat('ab', 3), lpad('7', 3, '0'), rpad('abc', 2), left('abcde', -2), right('abcde', 2);
--> [upper text | lower text | initcap text | length int4 | reverse text | repeat text | lpad text | rpad text | left text | right text]
--> STRAßE | àé | Hi Thomas O'Neil | 3 | bña | ababab | 007 | ab | abc | de
SELECT split_part('a,b,c', ',', 2), split_part('a,b,c', ',', -1), string_to_array('a,b,,c', ',', ''), array_to_string(ARRAY[1, NULL, 3], ',', '*'), concat('a', NULL, 1, true), concat_ws(',', 'a', NULL, 'b');
--> [split_part text | split_part text | string_to_array text[] | array_to_string text | concat text | concat_ws text]
--> b | c | {a,b,NULL,c} | 1,*,3 | a1t | a,b
SELECT regexp_replace('foobarbaz', 'b(..)', 'X\1Y', 'g'), regexp_match('foobarbequebaz', '(bar)(beque)'), regexp_split_to_array('hello  world', '\s+'), regexp_count('abcabc', 'b'), regexp_substr('abc123', '\d+');
--> [regexp_replace text | regexp_match text[] | regexp_split_to_array text[] | regexp_count int4 | regexp_substr text]
--> fooXarYXazY | {bar,beque} | {hello,world} | 2 | 123
SELECT (regexp_matches('foobarbaz', 'b(.)', 'g'))[1];
--> [regexp_matches text]
--> a
--> a
SELECT format('%s %I %L %% %2$s', 'a b', 'c d', NULL), quote_ident('Foo bar'), quote_literal(E'O\'Re\\illy'), quote_nullable(NULL), chr(8364), ascii('€'), md5('abc'), to_hex(255);
--> [format text | quote_ident text | quote_literal text | quote_nullable text | chr text | ascii int4 | md5 text | to_hex text]
--> a b "c d" NULL % c d | "\"Foo bar\"" | E'O''Re\\illy' | "NULL" | € | 8364 | 900150983cd24fb0d6963f7d28e17f72 | ff
SELECT encode('\x616200ff', 'base64'), encode('ab\000', 'escape'), decode('YWI=', 'base64'), sha256('abc'), convert_from('\xc3a9', 'UTF8'), translate('12345', '143', 'ax'), strpos('high', 'ig');
--> [encode text | encode text | decode bytea | sha256 bytea | convert_from text | translate text | strpos int4]
--> YWIA/w== | ab\000 | \x6162 | \xba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad | é | a2x5 | 2
SELECT to_char(1234.5, '9,999.99'), to_char(-7, '000'), to_char(0.5, 'FM0.00'), to_char(12, 'RN'), to_char(timestamp '2024-03-05 14:07:09.123', 'Day, DD Month YYYY HH12:MI:SS.MS AM'), to_char(date '2024-03-05', 'FMDay Q IW D');
--> [to_char text | to_char text | to_char text | to_char text | to_char text | to_char text]
--> " 1,234.50" | -007 | 0.50 | "            XII" | Tuesday  , 05 March     2024 02:07:09.123 PM | Tuesday 1 10 3
SELECT to_number('1,234.56', '9G999D99'), to_date('05 Dec 2000', 'DD Mon YYYY'), to_timestamp('2024-03-05 14:07', 'YYYY-MM-DD HH24:MI'), to_timestamp(0);
--> [to_number numeric | to_date date | to_timestamp timestamptz | to_timestamp timestamptz]
--> 1234.56 | 2000-12-05 | 2024-03-05 14:07:00+01 | 1970-01-01 01:00:00+01
SELECT abs(-1.5), sign(-3), sqrt(2), cbrt(27), exp(1.0), ln(2.0), log(100), log(2.0, 64.0), power(2, 0.5), mod(7, 3), div(7.5, 2), gcd(12, 18), lcm(4, 6), factorial(20), width_bucket(5.35, 0.024, 10.06, 5);
--> [abs numeric | sign float8 | sqrt float8 | cbrt float8 | exp numeric | ln numeric | log float8 | log numeric | power numeric | mod int4 | div numeric | gcd int4 | lcm int4 | factorial numeric | width_bucket int4]
--> 1.5 | -1 | 1.4142135623730951 | 3.0000000000000004 | 2.7182818284590452 | 0.6931471805599453 | 2 | 6.0000000000000000 | 1.4142135623730950 | 1 | 3 | 6 | 12 | 2432902008176640000 | 3
SELECT sin(0), cos(0), atan2(1, 1), degrees(pi()), radians(180.0), scale(1.500), trim_scale(1.500), min_scale(1.500);
--> [sin float8 | cos float8 | atan2 float8 | degrees float8 | radians float8 | scale int4 | trim_scale numeric | min_scale int4]
--> 0 | 1 | 0.7853981633974483 | 180 | 3.141592653589793 | 3 | 1.5 | 1
SELECT 1::text, '1'::int, 1.6::int, -0.5::int, true::int, 0::boolean, 't'::boolean::text, cast('2024-01-01' as date), int '5', 65::char, '1.50'::numeric::text;
--> [text text | int4 int4 | int4 int4 | ?column? int4 | int4 int4 | bool bool | text text | date date | int4 int4 | bpchar char(1) | text text]
--> 1 | 1 | 2 | -1 | 1 | f | true | 2024-01-01 | 5 | 6 | 1.50
SELECT current_date = now()::date, current_user, current_schema, 1 AS "Mixed Case", 'x' AS x, (SELECT 1), ARRAY[1], now() = transaction_timestamp();
--> [?column? bool | current_user name | current_schema name | Mixed Case int4 | x text | ?column? int4 | array int4[] | ?column? bool]
--> t | abc | public | 1 | x | 1 | {1} | t
SELECT json_build_object('a', 1, 'b', ARRAY[1, 2]), jsonb_build_array(1, 'x', NULL, 1.50), to_json('a"b'::text), jsonb_set('{"a": [1, 2]}', '{a,0}', '9'), '{"a": 1, "b": 2}'::jsonb - 'a';
--> [json_build_object json | jsonb_build_array jsonb | to_json json | jsonb_set jsonb | ?column? jsonb]
--> {"a" : 1, "b" : [1,2]} | [1, "x", null, 1.50] | "\"a\\\"b\"" | {"a": [9, 2]} | {"b": 2}
SELECT jsonb_pretty('{"a": [1, {"b": 2}]}'), jsonb_strip_nulls('{"a": null, "b": 1}'), json_typeof('[1]'), jsonb_array_length('[1, 2]');
--> [jsonb_pretty text | jsonb_strip_nulls jsonb | json_typeof text | jsonb_array_length int4]
--> "{\n    \"a\": [\n        1,\n        {\n            \"b\": 2\n        }\n    ]\n}" | {"b": 1} | array | 2
SELECT * FROM jsonb_each('{"a": 1, "b": "x"}');
--> [key text | value jsonb]
--> a | 1
--> b | "\"x\""
SELECT * FROM json_array_elements_text('[1, "x", null]');
--> [value text]
--> 1
--> NULL
--> x
SELECT (date '2024-01-01', date '2024-02-01') OVERLAPS (date '2024-01-31', date '2024-03-01'), make_interval(days => 3);
--> [overlaps bool | make_interval interval]
--> t | 3 days
SELECT * FROM generate_series(1, 10, 4);
--> [generate_series int4]
--> 1
--> 5
--> 9
SELECT * FROM generate_series(timestamp '2024-01-30', '2024-04-01', '1 month');
--> [generate_series timestamp]
--> 2024-01-30 00:00:00
--> 2024-02-29 00:00:00
--> 2024-03-29 00:00:00
SELECT generate_series(1, 3), generate_series(1, 2);
--> [generate_series int4 | generate_series int4]
--> 1 | 1
--> 2 | 2
--> 3 | NULL
SELECT * FROM (VALUES (1, 'a'), (2, NULL), (3, 'c')) v (n, t) WHERE t IS NOT NULL;
--> [n int4 | t text]
--> 1 | a
--> 3 | c
VALUES (1, 2.5), (3, 4);
--> [column1 int4 | column2 numeric]
--> 1 | 2.5
--> 3 | 4
SELECT 'a' < 'B', 'a' < 'b', 'é' > 'z', 'Z' < 'a', 'a ' = 'a', 'a '::char(2) = 'a'::char(3), 'abc' COLLATE "C" < 'abd';
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> f | t | t | t | f | t | t
