-- Functions and operators, by type of their arguments. Each statement has many calls, so that a run stays short.
SET TimeZone = 'Europe/Berlin';
--> SET
SELECT timestamptz '2026-07-01 12:00+00' AT TIME ZONE '+02:00', timestamptz '2026-07-01 12:00+00' AT TIME ZONE 'PST', timestamptz '2026-07-01 12:00+00' AT TIME ZONE 'america/NEW_york', timestamptz '1800-01-01 00:00+00', '2012-01-01 12:00 MSK'::timestamptz, '2000-01-01 12:00 FOO+3'::timestamptz;
--> [timezone timestamp | timezone timestamp | timezone timestamp | timestamptz timestamptz | timestamptz timestamptz | timestamptz timestamptz]
--> 2026-07-01 10:00:00 | 2026-07-01 04:00:00 | 2026-07-01 08:00:00 | 1800-01-01 00:53:28+00:53:28 | 2012-01-01 09:00:00+01 | 2000-01-01 16:00:00+01
SELECT timestamptz '2026-07-01 12:00+00' AT TIME ZONE 'foo';
--> ERROR 22023: time zone "foo" not recognized
SELECT date_trunc('hour', timestamptz '2026-10-25 00:30+00'), date_trunc('hour', timestamptz '2026-10-25 01:30+00'), date_trunc('day', timestamptz '2026-10-25 01:30+00'), date_trunc('day', timestamptz '2026-10-25 01:30+00', 'America/New_York');
--> [date_trunc timestamptz | date_trunc timestamptz | date_trunc timestamptz | date_trunc timestamptz]
--> 2026-10-25 02:00:00+02 | 2026-10-25 02:00:00+01 | 2026-10-25 00:00:00+02 | 2026-10-24 06:00:00+02
SELECT date_trunc('decade', timestamp '0002-12-31 BC'), date_trunc('century', date '0055-08-10 BC'), date_trunc('millennium', timestamp '0001-01-01'), date_trunc('week', timestamp '2004-02-29 15:44:17.71393'), date_trunc('quarter', timestamp '2004-08-29');
--> [date_trunc timestamp | date_trunc timestamptz | date_trunc timestamp | date_trunc timestamp | date_trunc timestamp]
--> 0011-01-01 00:00:00 BC | 0100-01-01 00:00:00+00:53:28 BC | 0001-01-01 00:00:00 | 2004-02-23 00:00:00 | 2004-07-01 00:00:00
SELECT date_trunc('foo', timestamp '2000-01-01');
--> ERROR 22023: unit "foo" not recognized for type timestamp without time zone
SELECT extract(century from date '0100-12-31 BC'), extract(century from date '0101-01-01 BC'), extract(seconds from timestamp '2000-01-01 00:00:05.25'), extract(julian from timestamp '2000-01-01 12:00'), extract(epoch from timetz '12:00+02'), extract(quarter from interval '-5 mons'), date_part('msec', timestamp '2000-01-01 00:00:05'), extract(year from timestamp 'infinity'), extract(hour from timestamp 'infinity');
--> [extract numeric | extract numeric | extract numeric | extract numeric | extract numeric | extract numeric | date_part float8 | extract numeric | extract numeric]
--> -1 | -2 | 5.250000 | 2451545.50000000000000000000 | 36000.000000 | 0 | 5000 | Infinity | NULL
SELECT extract(day from time '12:00');
--> ERROR 0A000: unit "day" not supported for type time without time zone
SELECT extract(timezone from date '2000-01-01');
--> ERROR 0A000: unit "timezone" not supported for type date
SELECT make_interval(1, 2, 3, 4, 5, 6, 7.5), make_date(-44, 3, 15), make_time(8, 15, 23.5), make_timestamptz(1973, 7, 15, 8, 15, 55.33, '+2'), to_timestamp(1284352323.5), to_timestamp('infinity'::float8);
--> [make_interval interval | make_date date | make_time time | make_timestamptz timestamptz | to_timestamp timestamptz | to_timestamp timestamptz]
--> 1 year 2 mons 25 days 05:06:07.5 | 0044-03-15 BC | 08:15:23.5 | 1973-07-15 07:15:55.33+01 | 2010-09-13 06:32:03.5+02 | infinity
SELECT to_timestamp(1e15);
--> ERROR 22008: timestamp out of range: "1e+15"
SELECT make_date(2013, 2, 30);
--> ERROR 22008: date field value out of range: 2013-02-30
SELECT date_bin('15 min', timestamp '2020-02-11 15:44:17', timestamp '2001-01-01'), justify_interval('1 mon -1 hour'), justify_hours('27 hours'), justify_days('35 days'), age(timestamp '2001-04-10', timestamp '1957-06-13');
--> [date_bin timestamp | justify_interval interval | justify_hours interval | justify_days interval | age interval]
--> 2020-02-11 15:30:00 | 29 days 23:00:00 | 1 day 03:00:00 | 1 mon 5 days | 43 years 9 mons 27 days
SELECT timetz '12:00+02' < timetz '11:00+01', timetz '12:00+02' = timetz '11:00+01', timetz '12:00+02' AT TIME ZONE 'UTC', timetz '12:00+02' + interval '13 hours', date '2000-01-01' + timetz '12:00+02';
--> [?column? bool | ?column? bool | timezone timetz | ?column? timetz | ?column? timestamptz]
--> t | f | 10:00:00+00 | 01:00:00+02 | 2000-01-01 11:00:00+01
SELECT '25:00:00'::timetz;
--> ERROR 22008: date/time field value out of range: "25:00:00"
SELECT 'banana'::timetz;
--> ERROR 22007: invalid input syntax for type time with time zone: "banana"
SELECT to_char(timestamp '2026-03-04 05:06:07.891234', 'Y,YYY YYYY IYYY-IW-ID CC Q J DDD D WW W'), to_char(timestamp '2026-03-04 15:06:07.891234', 'HH HH12 HH24 MI SS MS US FF2 SSSS AM p.m.'), to_char(timestamp '2026-03-04', 'DAY Day dy Month MON mon RM rm FMDay, FMDDth FMMonth "text" BC ad');
--> [to_char text | to_char text | to_char text]
--> 2,026 2026 2026-10-3 21 1 2461104 063 4 09 1 | 03 03 15 06 07 891 891234 89 54367 PM p.m. | WEDNESDAY Wednesday wed March     MAR mar III  iii  Wednesday, 4th March text AD ad
SELECT to_char(timestamptz '2026-07-04 15:06:07+00', 'TZ tz OF TZH:TZM'), to_char(interval '3 years 2 mons 40 days 27:04:05.678', 'YYYY MM DD HH24:MI:SS.MS DDD'), to_char(interval '-3 years -2 mons -27:04:05', 'YYYY MM HH24:MI:SS'), to_char(timestamp '2000-01-01', '');
--> [to_char text | to_char text | to_char text | to_char text]
--> CEST cest +02 +02:00 | 0003 02 40 27:04:05.678 1180 | -0003 -02 -27:-04:-05 | NULL
SELECT to_char(interval '1 day', 'Month');
--> ERROR 22007: invalid format specification for an interval value
SELECT to_char(-12.345, '999.99'), to_char(485, 'FMRN'), to_char(1485.8, '9G999D9'), to_char(-485, '999PR'), to_char(0.1, 'FM0.99'), to_char(12, '99V9'), to_char(148.5, 'S999D99'), to_char(12345678, '9.999EEEE'), to_char(485, '"Good number:"999'), to_char(3.1::float8, 'FM999.990'), to_char(1, '9th');
--> [to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text | to_char text]
--> " -12.35" | CDLXXXV | " 1,485.8" | <485> | 0.1 | " 120" | +148.50 | " 1.235e+07" | Good number: 485 | 3.100 | " 1st"
SELECT to_number('-34,338,492', '99G999G999'), to_number('<564646.654564>', '999999.999999PR'), to_number('5.01-', 'FM9.999999S'), to_date('1 4 1902', 'Q MM YYYY'), to_date('2011-12-18', 'YYYY-MM-DD'), to_timestamp('2011-12-18 11:38 PM', 'YYYY-MM-DD HH12:MI PM'), to_timestamp('1,582nd VIII 21', 'Y,YYYth FMRM DD');
--> [to_number numeric | to_number numeric | to_number numeric | to_date date | to_date date | to_timestamp timestamptz | to_timestamp timestamptz]
--> -34338492 | -564646.654564 | -5.01 | 1902-04-01 | 2011-12-18 | 2011-12-18 23:38:00+01 | 1582-08-21 00:00:00+00:53:28
SELECT to_date('2016-13-10', 'YYYY-MM-DD');
--> ERROR 22008: date/time field value out of range: "2016-13-10"
SELECT to_timestamp('2016-06-13 15:50:55', 'YYYY-MM-DD HH:MI:SS');
--> ERROR 22007: hour "15" is invalid for the 12-hour clock
SELECT '[0:1]={1,2}'::int[], array_lower('[0:1]={1,2}'::int[], 1), array_append('[3:4]={1,2}'::int[], 9), array_position('[3:4]={1,2}'::int[], 2), array_dims('[0:1][2:3]={{1,2},{3,4}}'::int[]), '{{1,2},{3,4}}'::int[] || '{5,6}', '[0:1]={1,2}'::int[] = '{1,2}'::int[], '{9}'::int[] < '{10}'::int[];
--> [int4 int4[] | array_lower int4 | array_append int4[] | array_position int4 | array_dims text | ?column? int4[] | ?column? bool | ?column? bool]
--> [0:1]={1,2} | 0 | [3:5]={1,2,9} | 4 | [0:1][2:3] | {{1,2},{3,4},{5,6}} | f | t
SELECT array_append('{{1,2}}'::int[], 1);
--> ERROR 22000: argument must be empty or one-dimensional array
SELECT '{{1,2},{3}}'::int[];
--> ERROR 22P02: malformed array literal: "{{1,2},{3}}"
SELECT array_fill(7, array[2, 3]), array_fill(1, array[2], array[0]), trim_array(array[1, 2, 3], 2), array_remove(array[1, 2, 1], 1), array_replace(array[1, 2], 2, 3), array_to_string(array[1, null, 3], ',', '*'), string_to_array('a,b,,c', ',', ''), width_bucket(3, array[1, 2, 5]), cardinality('{{1,2},{3,4}}'::int[]);
--> [array_fill int4[] | array_fill int4[] | trim_array int4[] | array_remove int4[] | array_replace int4[] | array_to_string text | string_to_array text[] | width_bucket int4 | cardinality int4]
--> {{7,7,7},{7,7,7}} | [0:1]={1,1} | {1} | {2} | {1,3} | 1,*,3 | {a,b,NULL,c} | 2 | 4
SELECT array_remove('{{1,2,2},{1,4,3}}'::int[], 2);
--> ERROR 0A000: removing elements from multidimensional arrays is not supported
SELECT array_agg(a) FROM (VALUES (array[1, 2]), (array[3, 4])) t(a);
--> [array_agg int4[]]
--> {{1,2},{3,4}}
SELECT a FROM (VALUES ('{10}'::int[]), ('{9,1}'), ('{9}'), (NULL)) t(a) ORDER BY a;
--> [a int4[]]
--> {9}
--> {9,1}
--> {10}
--> NULL
SELECT '{"a":{"b":1,"c":[1,2]}}'::json -> 'a', '{"a":{"b":1}}'::json #>> '{a}', ' [1, {"b" : 2.50}]'::json -> -1, '{"a":1,"a":2}'::json -> 'a', json_strip_nulls('{"a" : 1, "b": null, "c": [1, null, {"d":null}]}'), json_object('{a,1,b,2}'), array_to_json('{{1,2},{3,4}}'::int[]), to_json(timestamptz '2000-01-01 00:00+00');
--> [?column? json | ?column? text | ?column? json | ?column? json | json_strip_nulls json | json_object json | array_to_json json | to_json json]
--> {"b":1,"c":[1,2]} | {"b":1} | {"b" : 2.50} | 2 | {"a":1,"c":[1,null,{}]} | {"a" : "1", "b" : "2"} | [[1,2],[3,4]] | "\"2000-01-01T01:00:00+01:00\""
SELECT '{"p":1}'::jsonb < '{"aa":0}'::jsonb, '[]'::jsonb < '1'::jsonb, '[[]]'::jsonb < '[1]'::jsonb, '{"a":1}'::jsonb || '{"b":2}', jsonb_set('{"a":[1,2]}', '{a,-1}', '9'), jsonb_insert('{"a":[0,1]}', '{a,1}', '"x"'), '{"a":1,"b":2}'::jsonb - 'a', jsonb_pretty('{"a":[],"b":{}}');
--> [?column? bool | ?column? bool | ?column? bool | ?column? jsonb | jsonb_set jsonb | jsonb_insert jsonb | ?column? jsonb | jsonb_pretty text]
--> f | t | f | {"a": 1, "b": 2} | {"a": [1, 9]} | {"a": [0, "x", 1]} | {"b": 2} | "{\n    \"a\": [\n    ],\n    \"b\": {\n    }\n}"
SELECT d FROM (VALUES ('{"aa":0}'::jsonb), ('{"p":1}'), ('[]'), ('1'), ('null'), ('{"a":1,"b":2}')) t(d) ORDER BY d;
--> [d jsonb]
--> []
--> null
--> 1
--> {"aa": 0}
--> {"p": 1}
--> {"a": 1, "b": 2}
SELECT jsonb_build_object('{1,2}'::int[], 3);
--> ERROR 22023: key value must be scalar, not array, composite, or json
SELECT jsonb_object('{{a},{b}}');
--> ERROR 2202E: array must have two columns
SELECT regexp_match('foobarbequebaz', '(bar)(beque)'), regexp_replace('foobarbaz', 'b(..)', 'X\1Y', 'g'), regexp_split_to_array('the quick', '\s*'), regexp_count('123123', '\d{3}'), regexp_instr('ABCDEFGHI', 'd(e)f', 1, 1, 0, 'i', 1), regexp_substr('ABCDEFGHI', 'd(.)f', 1, 1, 'i', 1), substring('XY1234Z', 'Y*?([0-9]{1,3})'), 'aa' ~ '(a)\1', 'abc' similar to 'a(b|c)+';
--> [regexp_match text[] | regexp_replace text | regexp_split_to_array text[] | regexp_count int4 | regexp_instr int4 | regexp_substr text | substring text | ?column? bool | ?column? bool]
--> {bar,beque} | fooXarYXazY | {t,h,e,q,u,i,c,k} | 2 | 5 | E | 1 | t | t
SELECT regexp_substr('abc', 'a', 1, 1, '', -1);
--> ERROR 22023: invalid value for parameter "subexpr": -1
SELECT 'abc' ~ 'a{2,1}';
--> ERROR 2201B: invalid regular expression: invalid repetition count(s)
SELECT format('Hello'), format('>>%2$*1$L<<', 10, 'Hello'), format('%-5s|%5s', 'a', 'b'), split_part('a,b,c', ',', -1), overlay('abcdef' placing 'xx' from 3 for 1), translate('12345', '143', 'ax'), initcap('hello-world o''neil'), unistr('\0441\d83d\dc04'), get_bit('\x05'::bytea, 2), bit_count('\xff'::bytea), '\101'::"char", 'é'::"char";
--> [format text | format text | format text | split_part text | overlay text | translate text | initcap text | unistr text | get_bit int4 | bit_count int8 | char "char" | char "char"]
--> Hello | >>   'Hello'<< | "a    |    b" | c | abxxdef | a2x5 | Hello-World O'Neil | с🐄 | 1 | 8 | A | \303
SELECT chr(0);
--> ERROR 54000: null character not permitted
SELECT repeat('x', 2147483647);
--> ERROR 54000: requested length too large
SELECT power(2, 0.5::numeric), exp(-1.5), ln(123.456), log(2::numeric, 10), sqrt(1e-10), 1.000 / 7, 0.001 / 3, div(7.5, 2), gcd(12.5, 5), lcm(1.5, 2.25), factorial(20), width_bucket(5.35, 0.024, 10.06, 5), mod(-5.5, 2), trim_scale(1.10), 'infinity'::numeric - 1;
--> [power numeric | exp numeric | ln numeric | log numeric | sqrt numeric | ?column? numeric | ?column? numeric | div numeric | gcd numeric | lcm numeric | factorial numeric | width_bucket int4 | mod numeric | trim_scale numeric | ?column? numeric]
--> 1.4142135623730950 | 0.2231301601484298 | 4.8158848172832639 | 3.3219280948873623 | 0.000010000000000000000 | 0.14285714285714285714 | 0.00033333333333333333 | 3 | 2.5 | 4.50 | 2432902008176640000 | 3 | -1.5 | 1.1 | Infinity
SELECT power(10.0, 3000.5);
--> ERROR 22003: value overflows numeric format
SELECT sind(30), cosd(60), tand(45), asind(0.5), acosd(0.5), atand(1), cbrt(27.0), 1e23::float8, '0x1F'::float8, float8(1), int4(2.5), 99.999999::float4;
--> [sind float8 | cosd float8 | tand float8 | asind float8 | acosd float8 | atand float8 | cbrt float8 | float8 float8 | float8 float8 | float8 float8 | int4 int4 | float4 float4]
--> 0.5 | 0.5 | 1 | 30 | 60 | 45 | 3.0000000000000004 | 9.999999999999999e+22 | 31 | 1 | 3 | 100
SELECT regr_count(b, a), regr_slope(b, a), regr_intercept(b, a), regr_r2(b, a), corr(b, a), covar_pop(b, a), covar_samp(b, a) FROM (VALUES (1.0, 2.5), (2.0, 3.5), (4.0, 9.25)) t(a, b);
--> [regr_count int8 | regr_slope float8 | regr_intercept float8 | regr_r2 float8 | corr float8 | covar_pop float8 | covar_samp float8]
--> 3 | 2.3392857142857144 | -0.375 | 0.9621551917470286 | 0.9808950972183664 | 3.638888888888889 | 5.458333333333333
CREATE TABLE moments_and_lists (id int PRIMARY KEY, hour timetz, days date[], instants timestamptz[], spans interval[], parts float8[]);
--> CREATE TABLE
INSERT INTO moments_and_lists VALUES (1, '12:00+02', '{2000-01-01,infinity}', '{2000-01-01 00:00+00,NULL}', '{1 day,"-01:00"}', '{0.1,NaN}'), (2, '11:00+01', '{}', NULL, '[0:0]={1 mon}', '{1e300}');
--> INSERT 0 2
SELECT * FROM moments_and_lists ORDER BY hour;
--> [id int4 | hour timetz | days date[] | instants timestamptz[] | spans interval[] | parts float8[]]
--> 1 | 12:00:00+02 | {2000-01-01,infinity} | {"2000-01-01 01:00:00+01",NULL} | {"1 day",-01:00:00} | {0.1,NaN}
--> 2 | 11:00:00+01 | {} | NULL | [0:0]={"1 mon"} | {1e+300}
SELECT id, days[1], instants[1], spans[0], parts[1] FROM moments_and_lists WHERE hour >= '11:00+01' ORDER BY id;
--> [id int4 | days date | instants timestamptz | spans interval | parts float8]
--> 2 | NULL | NULL | 1 mon | 1e+300
SET DateStyle = 'SQL, DMY';
--> SET
SET IntervalStyle = 'iso_8601';
--> SET
SET TimeZone = 'UTC';
--> SET
SELECT * FROM moments_and_lists ORDER BY id;
--> [id int4 | hour timetz | days date[] | instants timestamptz[] | spans interval[] | parts float8[]]
--> 1 | 12:00:00+02 | {01/01/2000,infinity} | {"01/01/2000 00:00:00 UTC",NULL} | {P1D,PT-1H} | {0.1,NaN}
--> 2 | 11:00:00+01 | {} | NULL | [0:0]={P1M} | {1e+300}
DROP TABLE moments_and_lists;
--> DROP TABLE
