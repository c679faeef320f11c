-- Bit strings, money, points, XML, label paths, multiranges, and pgcrypto.
CREATE TABLE flags (id int PRIMARY KEY, fixed bit(4), free varbit(6), one bit);
--> CREATE TABLE
INSERT INTO flags VALUES (1, B'1010', '1', '1'), (2, X'F', B'', B'0'), (3, 5::bit(4), '101101', NULL);
--> INSERT 0 3
INSERT INTO flags VALUES (4, B'10', NULL);
--> ERROR 22026: bit string length 2 does not match type bit(4)
INSERT INTO flags VALUES (4, NULL, '1111111');
--> ERROR 22001: bit string too long for type bit varying(6)
INSERT INTO flags VALUES (4, '1021');
--> ERROR 22P02: "2" is not a valid binary digit
SELECT fixed, free, ~fixed, fixed & '0110', fixed | B'0001', fixed # X'3', fixed << 1, fixed >> 3, fixed || free, fixed::int, length(free),
  octet_length(free), bit_count(fixed), get_bit(fixed, 0), set_bit(fixed, 3, 1), substring(fixed FROM 2 FOR 2), position(B'01' IN fixed) FROM flags ORDER BY fixed;
--> ERROR 42702: ORDER BY "fixed" is ambiguous
SELECT fixed & free FROM flags WHERE id = 1;
--> ERROR 22026: cannot AND bit strings of different sizes
SELECT B'101'::bit(5), B'101'::bit(2), (-1)::bit(8), 300::int8::bit(4), X'FFFFFFFF'::int, X'FFFFFFFF'::int8, ARRAY[B'10'], B'10' = B'10'::varbit;
--> [bit type 1560 | bit type 1560 | bit type 1560 | bit type 1560 | int4 int4 | int8 int8 | array type 1561 | ?column? bool]
--> 10100 | 10 | 11111111 | 1100 | -1 | 4294967295 | {10} | t
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'flags'::regclass AND attnum > 1 ORDER BY attnum;
--> [format_type text]
--> bit(4)
--> bit varying(6)
--> bit(1)
ALTER TABLE flags ALTER free TYPE varbit(2);
--> ERROR 22001: bit string too long for type bit varying(2)
CREATE TABLE sale (id int PRIMARY KEY, price money, other money[]);
--> CREATE TABLE
INSERT INTO sale VALUES (1, '$1,234.565', '{1,-2}'), (2, -3.5, NULL), (3, 7, NULL), (4, '(12)', NULL);
--> INSERT 0 4
SELECT price, other, price * 2, price * 0.5::float8, price / 3, price / '2'::money, price + '1', price::numeric, to_jsonb(price) FROM sale ORDER BY price;
--> ERROR 42702: ORDER BY "price" is ambiguous
SELECT sum(price), min(price), max(price) FROM sale WHERE price > '-5';
--> [sum type 790 | min type 790 | max type 790]
--> $1,238.07 | -$3.50 | $1,234.57
SELECT 'ten'::money;
--> ERROR 22P02: invalid input syntax for type money: "ten"
SELECT '92233720368547758.07'::money + '0.01';
--> ERROR 22003: money out of range
SELECT '1'::money / 0;
--> ERROR 22012: division by zero
CREATE TABLE place (id int PRIMARY KEY, at point, note xml);
--> CREATE TABLE
INSERT INTO place VALUES (1, '(1,2.5)', '<a b="1>">x<c/><!-- < --></a>'), (2, point(3, 4), 'plain');
--> INSERT 0 2
SELECT at, at[0], at[1], at <-> point(0, 0), at + '1,1', at ~= '(3,4)', note, note::text FROM place ORDER BY at <-> '(3,3)';
--> [at type 600 | at float8 | at float8 | ?column? float8 | ?column? type 600 | ?column? bool | note type 142 | note text]
--> (3,4) | 3 | 4 | 5 | (4,5) | t | plain | plain
--> (1,2.5) | 1 | 2.5 | 2.6925824035672523 | (2,3.5) | f | <a b="1>">x<c/><!-- < --></a> | <a b="1>">x<c/><!-- < --></a>
SELECT DISTINCT at FROM place;
--> ERROR 42883: could not identify an equality operator for type point
SELECT '(1)'::point;
--> ERROR 22P02: invalid input syntax for type point: "(1)"
SELECT '<a><b></a>'::xml;
--> ERROR 2200N: invalid XML content
CREATE EXTENSION IF NOT EXISTS ltree;
--> CREATE EXTENSION
CREATE TABLE topic (path ltree PRIMARY KEY);
--> CREATE TABLE
CREATE INDEX ON topic USING gist (path);
--> CREATE INDEX
INSERT INTO topic VALUES ('Top'), ('Top.Science'), ('Top.Science.Astronomy'), ('Top.Science_2'), ('Top.Hobbies.Amateurs_Astronomy'), ('');
--> INSERT 0 6
SELECT path, path <@ 'Top.Science', path @> 'Top.Science', nlevel(path), path || 'x'::text, index(path, 'Science') FROM topic ORDER BY path;
--> [path user-defined | ?column? bool | ?column? bool | nlevel int4 | ?column? user-defined | index int4]
--> "" | f | t | 0 | x | -1
--> Top | f | t | 1 | Top.x | -1
--> Top.Hobbies.Amateurs_Astronomy | f | f | 3 | Top.Hobbies.Amateurs_Astronomy.x | -1
--> Top.Science | t | t | 2 | Top.Science.x | 1
--> Top.Science.Astronomy | t | f | 3 | Top.Science.Astronomy.x | 1
--> Top.Science_2 | f | f | 2 | Top.Science_2.x | -1
SELECT q, (SELECT count(*) FROM topic WHERE path ~ q::lquery) FROM (VALUES ('*'), ('Top.*{1}'), ('*.Astronomy'), ('*.astro*@'), ('*.Astronomy%'),
  ('Top.!Science.*'), ('Top.Science|Hobbies.*{1,}'), ('*{,1}'), ('Top.Sci*{1,2}')) v (q);
--> [q text | count int8]
--> "Top.Science|Hobbies.*{1,}" | 2
--> * | 6
--> *.Astronomy | 1
--> *.Astronomy% | 2
--> *.astro*@ | 1
--> *{,1} | 2
--> Top.!Science.* | 2
--> Top.*{1} | 2
--> Top.Sci*{1,2} | 2
SELECT subpath('a.b.c.d', 1), subpath('a.b.c.d', -2, 1), subpath('a.b.c.d', 0, -1), subltree('a.b.c.d', 1, 3), lca('a.b.c'::ltree, 'a.b.d.e'), 'a.b'::ltree ? '{x,a.*}';
--> [subpath user-defined | subpath user-defined | subpath user-defined | subltree user-defined | lca user-defined | ?column? bool]
--> b.c.d | c | a.b.c | b.c | a.b | t
SELECT subpath('a', 3);
--> ERROR 22023: invalid positions
SELECT 'a..b'::ltree;
--> ERROR 42601: ltree syntax error at character 3
SELECT 'a.{'::lquery;
--> ERROR 42601: lquery syntax error at character 3
CREATE TABLE opening (id int PRIMARY KEY, hours int4multirange, days datemultirange);
--> CREATE TABLE
INSERT INTO opening VALUES (1, '{[9,12), [14,18], empty, [11,13)}', '{[2024-01-01,2024-01-05]}'), (2, '{}', datemultirange()), (3, '{(,3),[7,)}', NULL);
--> INSERT 0 3
SELECT hours, days, lower(hours), upper_inf(hours), isempty(hours), range_merge(hours), hours @> 13, hours @> int4range(9, 11), hours && '{[1,2)}',
  hours + '{[13,14)}', hours * '{[2,10)}', hours - '{[10,15)}', hours << int4range(20, 30), hours = '{}' FROM opening ORDER BY id;
--> [hours type 4451 | days type 4535 | lower int4 | upper_inf bool | isempty bool | range_merge int4range | ?column? bool | ?column? bool | ?column? bool | ?column? type 4451 | ?column? type 4451 | ?column? type 4451 | ?column? bool | ?column? bool]
--> {[9,13),[14,19)} | {[2024-01-01,2024-01-06)} | 9 | f | f | [9,19) | f | t | f | {[9,19)} | {[9,10)} | {[9,10),[15,19)} | t | f
--> {} | {} | NULL | f | t | empty | f | f | f | {[13,14)} | {} | {} | f | t
--> {(,3),[7,)} | NULL | NULL | t | f | (,) | t | t | t | {(,3),[7,)} | {[2,3),[7,10)} | {(,3),[7,10),[15,)} | f | f
SELECT unnest(hours) FROM opening WHERE id = 1;
--> [unnest int4range]
--> [14,19)
--> [9,13)
SELECT range_agg(r), range_intersect_agg(r) FROM (VALUES (numrange(1, 3.0)), (numrange(2, 5)), (NULL)) v (r);
--> [range_agg type 4532 | range_intersect_agg numrange]
--> {[1,5)} | [2,3.0)
SELECT int8multirange(int8range(5, 6), int8range(1, 2)), multirange(int4range(1, 2)), int4range(1, 2)::int4multirange, ARRAY['{[1,2)}'::int4multirange];
--> [int8multirange type 4536 | multirange type 4451 | int4range type 4451 | array type 6150]
--> {[1,2),[5,6)} | {[1,2)} | {[1,2)} | {"{[1,2)}"}
SELECT '{[1,2)'::int4multirange;
--> ERROR 22P02: malformed multirange literal: "{[1,2)"
CREATE EXTENSION IF NOT EXISTS pgcrypto;
--> CREATE EXTENSION
SELECT hmac('text', 'key', 'sha256'), hmac('text', repeat('k', 200), 'sha512'), length(gen_random_bytes(7));
--> [hmac bytea | hmac bytea | length int4]
--> \x6afa9046a9579cad143a384c1b564b9a250d27d6f6a63f9f20bf3a7594c9e2c6 | \x1e035a94da201ddf12da1331e3a850981a9c25af07e2c63aa4ac2b1fac9186f973e5851463fd3611ab113a8f303ffa3949f7726d288f2f8ab58dfa6ba876905e | 7
SELECT crypt('secret', '$2a$04$abcdefghijklmnopqrstuu'), crypt('secret', '$1$salt'), crypt('secret', 'ab');
--> [crypt text | crypt text | crypt text]
--> $2a$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW | $1$salt$ez2vlPGdaLYkJam5pWs/Y1 | abNANd1rDfiNc
SELECT crypt('a', h) = h, crypt('b', h) = h, left(h, 7) FROM crypt('a', gen_salt('bf', 5)) h;
--> [?column? bool | ?column? bool | left text]
--> t | f | $2a$05$
SELECT gen_salt('rot13');
--> ERROR 22023: gen_salt: Unknown salt algorithm
