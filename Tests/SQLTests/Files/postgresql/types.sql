-- Values of each type: what is stored, what comes back, and how it is written.
CREATE TABLE numbers (id int PRIMARY KEY, small smallint, normal integer, big bigint, exact numeric, money numeric(10,2), short real, long double precision);
--> CREATE TABLE
INSERT INTO numbers VALUES
  (1, 32767, 2147483647, 9223372036854775807, 123456789012345678901234567890.123456789, 99999999.99, 3.4e38, 1.7976931348623157e308),
  (2, -32768, -2147483648, -9223372036854775808, -0.000000000000000000001, -0.005, 1e-37, 5e-324),
  (3, 0, 0, 0, 0.00, 0.004, 0.1, 0.1),
  (4, NULL, NULL, NULL, 'NaN', NULL, 'NaN', '-Infinity'),
  (5, 1, 1, 1, 1.500, 1.5, 16777217, 9007199254740993);
--> INSERT 0 5
SELECT * FROM numbers ORDER BY id;
--> [id int4 | small int2 | normal int4 | big int8 | exact numeric | money numeric(10,2) | short float4 | long float8]
--> 1 | 32767 | 2147483647 | 9223372036854775807 | 123456789012345678901234567890.123456789 | 99999999.99 | 3.4e+38 | 1.7976931348623157e+308
--> 2 | -32768 | -2147483648 | -9223372036854775808 | -0.000000000000000000001 | -0.01 | 1e-37 | 5e-324
--> 3 | 0 | 0 | 0 | 0.00 | 0.00 | 0.1 | 0.1
--> 4 | NULL | NULL | NULL | NaN | NULL | NaN | -Infinity
--> 5 | 1 | 1 | 1 | 1.500 | 1.50 | 1.6777216e+07 | 9.007199254740992e+15
SELECT id, exact + 1, money * 3, short + 1, long / 1 FROM numbers ORDER BY id;
--> [id int4 | ?column? numeric | ?column? numeric | ?column? float8 | ?column? float8]
--> 1 | 123456789012345678901234567891.123456789 | 299999999.97 | 3.3999999521443642e+38 | 1.7976931348623157e+308
--> 2 | 0.999999999999999999999 | -0.03 | 1 | 5e-324
--> 3 | 1.00 | 0.00 | 1.1000000014901161 | 0.1
--> 4 | NaN | NULL | NaN | -Infinity
--> 5 | 2.500 | 4.50 | 16777217 | 9.007199254740992e+15
SELECT exact FROM numbers ORDER BY exact;
--> [exact numeric]
--> -0.000000000000000000001
--> 0.00
--> 1.500
--> 123456789012345678901234567890.123456789
--> NaN
SELECT long FROM numbers ORDER BY long DESC NULLS LAST;
--> [long float8]
--> 1.7976931348623157e+308
--> 9.007199254740992e+15
--> 0.1
--> 5e-324
--> -Infinity
SELECT id FROM numbers WHERE exact = 1.5;
--> [id int4]
--> 5
SELECT 1.10 + 2.205, 1.0 / 3, 10.0 / 4, 2 ^ 10, 7 / 2, -7 / 2, -7 % 3, 7.5 % 2, 1e3, 0.1::float8 + 0.2::float8;
--> [?column? numeric | ?column? numeric | ?column? numeric | ?column? float8 | ?column? int4 | ?column? int4 | ?column? int4 | ?column? numeric | ?column? numeric | ?column? float8]
--> 3.305 | 0.33333333333333333333 | 2.5000000000000000 | 1024 | 3 | -3 | -1 | 1.5 | 1000 | 0.30000000000000004
SELECT round(2.5), round(-2.5), round(2.5::float8), round(1234.567, -2), trunc(-1.9), ceil(-0.5), floor(-0.5), 5::numeric(6,3);
--> [round numeric | round numeric | round float8 | round numeric | trunc numeric | ceil numeric | floor numeric | numeric numeric(6,3)]
--> 3 | -3 | 2 | 1200 | -1 | 0 | -1 | 5.000
SELECT '12'::int2 + 1, 2147483647::int8 + 1, 1::real / 3, 1::float8 / 3, 100000000000000000000::float8, 0.00001::float8, 123456789.0::real;
--> [?column? int4 | ?column? int8 | ?column? float8 | ?column? float8 | float8 float8 | float8 float8 | float4 float4]
--> 13 | 2147483648 | 0.3333333333333333 | 0.3333333333333333 | 1e+20 | 1e-05 | 1.2345679e+08
SELECT pg_typeof(1), pg_typeof(3000000000), pg_typeof(1.5), pg_typeof(1e5), pg_typeof('x'), pg_typeof(1 + 1.5), pg_typeof(1::int2 + 1::int8), pg_typeof(null);
--> [pg_typeof regtype | pg_typeof regtype | pg_typeof regtype | pg_typeof regtype | pg_typeof regtype | pg_typeof regtype | pg_typeof regtype | pg_typeof regtype]
--> integer | bigint | numeric | numeric | unknown | numeric | bigint | unknown
CREATE TABLE strings (id int PRIMARY KEY, fixed char(5), limited varchar(5), free text, raw bytea, identifier name);
--> CREATE TABLE
INSERT INTO strings VALUES (1, 'ab', 'ab   ', 'it''s', '\x00ff', 'name'), (2, '', '', '', '', ''), (3, 'äöüßé', 'äöüßé', E'tab\tline\nend\\', 'a\\b\000', 'Ω'), (4, 'ab   ', 'a', 'NULL', NULL, NULL);
--> INSERT 0 4
SELECT * FROM strings ORDER BY id;
--> [id int4 | fixed char(5) | limited varchar(5) | free text | raw bytea | identifier name]
--> 1 | "ab   " | "ab   " | it's | \x00ff | name
--> 2 | "     " | "" | "" | \x | ""
--> 3 | äöüßé | äöüßé | "tab\x09line\nend\\" | \x615c6200 | Ω
--> 4 | "ab   " | a | "NULL" | NULL | NULL
SELECT id, length(fixed), length(limited), octet_length(free), length(raw), fixed || '|', fixed = 'ab', limited = 'ab' FROM strings ORDER BY id;
--> [id int4 | length int4 | length int4 | octet_length int4 | length int4 | ?column? text | ?column? bool | ?column? bool]
--> 1 | 2 | 5 | 4 | 2 | "ab|" | t | f
--> 2 | 0 | 0 | 0 | 0 | "|" | f | f
--> 3 | 5 | 5 | 13 | 4 | "äöüßé|" | f | f
--> 4 | 2 | 1 | 4 | NULL | "ab|" | t | f
SELECT id FROM strings WHERE fixed = 'ab ' ORDER BY id;
--> [id int4]
--> 1
--> 4
SELECT free FROM strings ORDER BY free;
--> [free text]
--> ""
--> "NULL"
--> it's
--> "tab\x09line\nend\\"
INSERT INTO strings (id, limited) VALUES (5, 'too long');
--> ERROR 22001: value too long for type character varying(5)
INSERT INTO strings (id, limited) VALUES (5, 'fits      ');
--> INSERT 0 1
SELECT limited, 'cut off'::varchar(3), 'cut off'::char(3) FROM strings WHERE id = 5;
--> [limited varchar(5) | varchar varchar(3) | bpchar char(3)]
--> "fits " | cut | cut
SELECT U&'d\0061t\+000061', E'\u00e9\x41\101', $$dollar's$$, $q$a $$ b$q$;
--> [?column? text | ?column? text | ?column? text | ?column? text]
--> data | éAA | dollar's | a $$ b
SELECT 'one'
  ' line';
--> [?column? text]
--> one line
CREATE TABLE moments (id int PRIMARY KEY, day date, hour time, moment timestamp, instant timestamptz, span interval, rough timestamp(0));
--> CREATE TABLE
INSERT INTO moments VALUES
  (1, '2024-02-29', '23:59:59.999999', '2024-02-29 23:59:59.999999', '2024-03-31 02:30:00+01', '1 year 2 months 3 days 04:05:06.789', '2024-02-29 23:59:59.5'),
  (2, 'infinity', '00:00', '-infinity', 'infinity', '-1 day 02:00', 'epoch'),
  (3, '0044-03-15 BC', '24:00', '0001-01-01 BC', '1883-11-18 12:00:00 UTC', '1 mon -1 day', '1999-12-31 23:59:59.499'),
  (4, 'January 8, 1999', '4:05 PM', '19990108 040506', '1999-01-08 04:05:06 America/New_York', '@ 1 hour ago', NULL);
--> INSERT 0 4
SELECT * FROM moments ORDER BY id;
--> [id int4 | day date | hour time | moment timestamp | instant timestamptz | span interval | rough timestamp(0)]
--> 1 | 2024-02-29 | 23:59:59.999999 | 2024-02-29 23:59:59.999999 | 2024-03-31 03:30:00+02 | 1 year 2 mons 3 days 04:05:06.789 | 2024-03-01 00:00:00
--> 2 | infinity | 00:00:00 | -infinity | infinity | -1 days +02:00:00 | 1970-01-01 00:00:00
--> 3 | 0044-03-15 BC | 24:00:00 | 0001-01-01 00:00:00 BC | 1883-11-18 12:53:28+00:53:28 | 1 mon -1 days | 1999-12-31 23:59:59
--> 4 | 1999-01-08 | 16:05:00 | 1999-01-08 04:05:06 | 1999-01-08 10:05:06+01 | -01:00:00 | NULL
SELECT id, day + 1, moment - interval '1 month', instant + interval '1 day', span * 2, -span, extract(epoch from span) FROM moments ORDER BY id;
--> [id int4 | ?column? date | ?column? timestamp | ?column? timestamptz | ?column? interval | ?column? interval | extract numeric]
--> 1 | 2024-03-01 | 2024-01-29 23:59:59.999999 | 2024-04-01 03:30:00+02 | 2 years 4 mons 6 days 08:10:13.578 | -1 years -2 mons -3 days -04:05:06.789 | 37015506.789000
--> 2 | infinity | -infinity | infinity | -2 days +04:00:00 | 1 day -02:00:00 | -79200.000000
--> 3 | 0044-03-16 BC | 0002-12-01 00:00:00 BC | 1883-11-19 12:53:28+00:53:28 | 2 mons -2 days | -1 mons +1 day | 2505600.000000
--> 4 | 1999-01-09 | 1998-12-08 04:05:06 | 1999-01-09 10:05:06+01 | -02:00:00 | 01:00:00 | -3600.000000
SELECT interval '1' year, interval '2' day, interval '1-2' year to month, interval '3 4:05' day to minute, interval '90' minute, interval '1.5' hour, interval 'P1Y2M3DT4H5M6S';
--> [interval interval(327679) | interval interval(589823) | interval interval(458751) | interval interval(201916415) | interval interval(134283263) | interval interval(67174399) | interval interval]
--> 1 year | 2 days | 1 year 2 mons | 3 days 04:05:00 | 01:30:00 | 01:00:00 | 1 year 2 mons 3 days 04:05:06
SELECT date_trunc('day', timestamptz '2024-03-31 12:00+00'), date_trunc('hour', timestamptz '2024-10-27 00:59+00'), timestamptz '2024-10-27 02:30 CET', timestamptz '2024-07-01 00:00 PST';
--> [date_trunc timestamptz | date_trunc timestamptz | timestamptz timestamptz | timestamptz timestamptz]
--> 2024-03-31 00:00:00+01 | 2024-10-27 02:00:00+02 | 2024-10-27 02:30:00+01 | 2024-07-01 10:00:00+02
SELECT date '2024-03-31' + time '02:30', (date '2024-03-31' + time '02:30')::timestamptz, timestamp '2024-07-01' at time zone 'America/New_York', timestamptz '1900-01-01 00:00+00';
--> [?column? timestamp | timestamptz timestamptz | timezone timestamptz | timestamptz timestamptz]
--> 2024-03-31 02:30:00 | 2024-03-31 03:30:00+02 | 2024-07-01 06:00:00+02 | 1900-01-01 01:00:00+01
SELECT extract(week from date '2021-01-03'), extract(isoyear from date '2021-01-03'), extract(doy from date '2024-12-31'), extract(quarter from date '2024-08-01'), extract(century from date '2000-12-31');
--> [extract numeric | extract numeric | extract numeric | extract numeric | extract numeric]
--> 53 | 2020 | 366 | 3 | 20
SELECT age(timestamp '2024-03-31', timestamp '2024-02-29'), timestamp '2024-03-31' - timestamp '2024-02-28 12:00', date '2024-03-31' - date '2024-02-28';
--> [age interval | ?column? interval | ?column? int4]
--> 1 mon 2 days | 31 days 12:00:00 | 32
SELECT timetz '12:00+02', timetz '00:00-03:30' < timetz '23:59:59+14', timetz '12:00+02' + interval '1 hour', '12:00'::timetz;
--> [timetz timetz | ?column? bool | ?column? timetz | timetz timetz]
--> 12:00:00+02 | t | 13:00:00+02 | 12:00:00+01
SELECT '2024-02-30'::date;
--> ERROR 22008: date/time field value out of range: "2024-02-30"
SELECT '25:00'::time;
--> ERROR 22008: date/time field value out of range: "25:00"
SET DateStyle = 'German';
--> SET
SELECT day, moment, instant FROM moments ORDER BY id;
--> [day date | moment timestamp | instant timestamptz]
--> 29.02.2024 | 29.02.2024 23:59:59.999999 | 31.03.2024 03:30:00 CEST
--> infinity | -infinity | infinity
--> 15.03.0044 BC | 01.01.0001 00:00:00 BC | 18.11.1883 12:53:28 LMT
--> 08.01.1999 | 08.01.1999 04:05:06 | 08.01.1999 10:05:06 CET
SET DateStyle = 'ISO, DMY';
--> SET
SELECT '03/04/2024'::date;
--> [date date]
--> 2024-04-03
SET IntervalStyle = 'iso_8601';
--> SET
SELECT span FROM moments ORDER BY id;
--> [span interval]
--> P1Y2M3DT4H5M6.789S
--> P-1DT2H
--> P1M-1D
--> PT-1H
SET IntervalStyle = 'sql_standard';
--> SET
SELECT span FROM moments ORDER BY id;
--> [span interval]
--> +1-2 +3 +4:05:06.789
--> +0-0 -1 +2:00:00
--> +0-1 -1 +0:00:00
--> -1:00:00
RESET ALL;
--> RESET
CREATE TABLE documents (id int PRIMARY KEY, written text, parsed jsonb, token uuid, flag boolean);
--> CREATE TABLE
INSERT INTO documents VALUES
  (1, '{"b": 1,  "a": [1,2.50,null], "b": 2}', '{"b": 1,  "a": [1,2.50,null], "b": 2}', 'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11', 'yes'),
  (2, ' "text" ', '"te\u0078t"', '{a0eebc999c0b4ef8bb6d6bb9bd380a12}', 'off'),
  (3, '1.0e2', '1.0e2', NULL, NULL), (4, '[]', '{"longer": 1, "b": {"z": 1, "y": 2}, "aa": 3}', NULL, 't');
--> INSERT 0 4
SELECT * FROM documents ORDER BY id;
--> [id int4 | written text | parsed jsonb | token uuid | flag bool]
--> 1 | {"b": 1,  "a": [1,2.50,null], "b": 2} | {"a": [1, 2.50, null], "b": 2} | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11 | t
--> 2 | " \"text\" " | "\"text\"" | a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a12 | f
--> 3 | 1.0e2 | 100 | NULL | NULL
--> 4 | [] | {"b": {"y": 2, "z": 1}, "aa": 3, "longer": 1} | NULL | t
SELECT id, written::json, written::json -> 'a', written::json ->> 'b', parsed -> 'a' -> 1, parsed #>> '{a,1}', parsed -> 'b' -> 'z', parsed @> '{"b": 2}' FROM documents ORDER BY id;
--> [id int4 | written json | ?column? json | ?column? text | ?column? jsonb | ?column? text | ?column? jsonb | ?column? bool]
--> 1 | {"b": 1,  "a": [1,2.50,null], "b": 2} | [1,2.50,null] | 2 | 2.50 | 2.50 | NULL | t
--> 2 | " \"text\" " | NULL | NULL | NULL | NULL | NULL | f
--> 3 | 1.0e2 | NULL | NULL | NULL | NULL | NULL | f
--> 4 | [] | NULL | NULL | NULL | NULL | 1 | f
SELECT parsed FROM documents ORDER BY parsed;
--> [parsed jsonb]
--> "\"text\""
--> 100
--> {"a": [1, 2.50, null], "b": 2}
--> {"b": {"y": 2, "z": 1}, "aa": 3, "longer": 1}
SELECT id FROM documents WHERE flag ORDER BY id;
--> [id int4]
--> 1
--> 4
SELECT '{"a": }'::json;
--> ERROR 22P02: invalid input syntax for type json
SELECT 'a0eebc99'::uuid;
--> ERROR 22P02: invalid input syntax for type uuid: "a0eebc99"
SELECT 'maybe'::boolean;
--> ERROR 22P02: invalid input syntax for type boolean: "maybe"
SELECT '{1,2,3}'::int[], '{a,"b c",NULL,"NULL","",d\"e}'::text[], '{{1,2},{3,4}}'::int[], '{}'::int[], ARRAY['x'], '[0:2]={7,8,9}'::int[], ARRAY[]::text[];
--> [int4 int4[] | text text[] | int4 int4[] | int4 int4[] | array text[] | int4 int4[] | array text[]]
--> {1,2,3} | {a,"b c",NULL,"NULL","","d\"e"} | {{1,2},{3,4}} | {} | {x} | [0:2]={7,8,9} | {}
SELECT a[1], a[3], a[4], array_length(a, 1), array_lower(a, 1), array_upper(a, 1), cardinality(a), array_ndims(a), array_dims(a) FROM (VALUES ('{1,2,3}'::int[]), ('{}'), ('[0:2]={7,8,9}')) v (a);
--> [a int4 | a int4 | a int4 | array_length int4 | array_lower int4 | array_upper int4 | cardinality int4 | array_ndims int4 | array_dims text]
--> 1 | 3 | NULL | 3 | 1 | 3 | 3 | 1 | [1:3]
--> 8 | NULL | NULL | 3 | 0 | 2 | 3 | 1 | [0:2]
--> NULL | NULL | NULL | NULL | NULL | NULL | 0 | NULL | NULL
SELECT a || 4, 0 || a, a || a, array_position(a, 8), array_append(a, 5), array_prepend(5, a), array_cat(a, a), array_remove(a, 2), array_replace(a, 3, 4) FROM (VALUES ('{1,2,3}'::int[]), ('[0:2]={7,8,9}')) v (a);
--> [?column? int4[] | ?column? int4[] | ?column? int4[] | array_position int4 | array_append int4[] | array_prepend int4[] | array_cat int4[] | array_remove int4[] | array_replace int4[]]
--> [0:3]={7,8,9,4} | [0:3]={0,7,8,9} | [0:5]={7,8,9,7,8,9} | 1 | [0:3]={7,8,9,5} | [0:3]={5,7,8,9} | [0:5]={7,8,9,7,8,9} | [0:2]={7,8,9} | [0:2]={7,8,9}
--> {1,2,3,4} | {0,1,2,3} | {1,2,3,1,2,3} | NULL | {1,2,3,5} | {5,1,2,3} | {1,2,3,1,2,3} | {1,3} | {1,2,4}
SELECT 2 = ANY ('{1,2}'::int[]), 3 <> ALL ('{1,2}'::int[]), '{1,2}'::int[] @> '{1}', '{1,2}'::int[] && '{2,3}', '{1}'::int[] <@ '{1,2}';
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> t | t | t | t | t
SELECT * FROM unnest(ARRAY[1,2,3], ARRAY['a','b']) AS t (n, w);
--> [n int4 | w text]
--> 1 | a
--> 2 | b
--> 3 | NULL
SELECT * FROM unnest(ARRAY['b', NULL, 'a']) WITH ORDINALITY AS t (w, place) ORDER BY place;
--> [w text | place int8]
--> b | 1
--> NULL | 2
--> a | 3
SELECT unnest('{a,"b c",NULL}'::text[]);
--> [unnest text]
--> NULL
--> a
--> b c
SELECT ARRAY[1, 2.5], ARRAY[]::int[], ARRAY[1, 2] = '{1,2}', ARRAY[1, 2] < ARRAY[1, 3], ARRAY[1, NULL]::text[], '{1.5,2}'::numeric[]::int[];
--> [array numeric[] | array int4[] | ?column? bool | ?column? bool | array text[] | int4 int4[]]
--> {1,2.5} | {} | t | t | {1,NULL} | {2,2}
SELECT array_to_string('{1,NULL,3}'::int[], ','), string_to_array('a,b', ','), array_agg(n ORDER BY n DESC) FROM (VALUES (1), (3), (2)) v (n);
--> [array_to_string text | string_to_array text[] | array_agg int4[]]
--> 1,3 | {a,b} | {3,2,1}
DROP TABLE numbers, strings, moments, documents;
--> DROP TABLE
CREATE TYPE pair_of_words AS (a int, b text);
--> CREATE TYPE
SELECT c.relkind, a.attname, a.atttypid::regtype FROM pg_type t JOIN pg_class c ON c.oid = t.typrelid JOIN pg_attribute a ON a.attrelid = t.typrelid WHERE t.typname = 'pair_of_words' ORDER BY a.attnum;
--> [relkind "char" | attname name | atttypid regtype]
--> c | a | integer
--> c | b | text
DROP TYPE pair_of_words;
--> DROP TYPE
