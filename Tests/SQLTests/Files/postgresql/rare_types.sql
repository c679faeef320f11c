-- Bit strings, money, points, XML, label paths, multiranges, and pgcrypto.
CREATE TABLE flags (id int PRIMARY KEY, fixed bit(4), free varbit(6), one bit);
INSERT INTO flags VALUES (1, B'1010', '1', '1'), (2, X'F', B'', B'0'), (3, 5::bit(4), '101101', NULL);
INSERT INTO flags VALUES (4, B'10', NULL);
INSERT INTO flags VALUES (4, NULL, '1111111');
INSERT INTO flags VALUES (4, '1021');
SELECT fixed, free, ~fixed, fixed & '0110', fixed | B'0001', fixed # X'3', fixed << 1, fixed >> 3, fixed || free, fixed::int, length(free),
  octet_length(free), bit_count(fixed), get_bit(fixed, 0), set_bit(fixed, 3, 1), substring(fixed FROM 2 FOR 2), position(B'01' IN fixed) FROM flags ORDER BY fixed;
SELECT fixed & free FROM flags WHERE id = 1;
SELECT B'101'::bit(5), B'101'::bit(2), (-1)::bit(8), 300::int8::bit(4), X'FFFFFFFF'::int, X'FFFFFFFF'::int8, ARRAY[B'10'], B'10' = B'10'::varbit;
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'flags'::regclass AND attnum > 1 ORDER BY attnum;
ALTER TABLE flags ALTER free TYPE varbit(2);
CREATE TABLE sale (id int PRIMARY KEY, price money, other money[]);
INSERT INTO sale VALUES (1, '$1,234.565', '{1,-2}'), (2, -3.5, NULL), (3, 7, NULL), (4, '(12)', NULL);
SELECT price, other, price * 2, price * 0.5::float8, price / 3, price / '2'::money, price + '1', price::numeric, to_jsonb(price) FROM sale ORDER BY price;
SELECT sum(price), min(price), max(price) FROM sale WHERE price > '-5';
SELECT 'ten'::money;
SELECT '92233720368547758.07'::money + '0.01';
SELECT '1'::money / 0;
CREATE TABLE place (id int PRIMARY KEY, at point, note xml);
INSERT INTO place VALUES (1, '(1,2.5)', '<a b="1>">x<c/><!-- < --></a>'), (2, point(3, 4), 'plain');
SELECT at, at[0], at[1], at <-> point(0, 0), at + '1,1', at ~= '(3,4)', note, note::text FROM place ORDER BY at <-> '(3,3)';
SELECT DISTINCT at FROM place;
SELECT '(1)'::point;
SELECT '<a><b></a>'::xml;
CREATE EXTENSION IF NOT EXISTS ltree;
CREATE TABLE topic (path ltree PRIMARY KEY);
CREATE INDEX ON topic USING gist (path);
INSERT INTO topic VALUES ('Top'), ('Top.Science'), ('Top.Science.Astronomy'), ('Top.Science_2'), ('Top.Hobbies.Amateurs_Astronomy'), ('');
SELECT path, path <@ 'Top.Science', path @> 'Top.Science', nlevel(path), path || 'x'::text, index(path, 'Science') FROM topic ORDER BY path;
SELECT q, (SELECT count(*) FROM topic WHERE path ~ q::lquery) FROM (VALUES ('*'), ('Top.*{1}'), ('*.Astronomy'), ('*.astro*@'), ('*.Astronomy%'),
  ('Top.!Science.*'), ('Top.Science|Hobbies.*{1,}'), ('*{,1}'), ('Top.Sci*{1,2}')) v (q);
SELECT subpath('a.b.c.d', 1), subpath('a.b.c.d', -2, 1), subpath('a.b.c.d', 0, -1), subltree('a.b.c.d', 1, 3), lca('a.b.c'::ltree, 'a.b.d.e'), 'a.b'::ltree ? '{x,a.*}';
SELECT subpath('a', 3);
SELECT 'a..b'::ltree;
SELECT 'a.{'::lquery;
CREATE TABLE opening (id int PRIMARY KEY, hours int4multirange, days datemultirange);
INSERT INTO opening VALUES (1, '{[9,12), [14,18], empty, [11,13)}', '{[2024-01-01,2024-01-05]}'), (2, '{}', datemultirange()), (3, '{(,3),[7,)}', NULL);
SELECT hours, days, lower(hours), upper_inf(hours), isempty(hours), range_merge(hours), hours @> 13, hours @> int4range(9, 11), hours && '{[1,2)}',
  hours + '{[13,14)}', hours * '{[2,10)}', hours - '{[10,15)}', hours << int4range(20, 30), hours = '{}' FROM opening ORDER BY id;
SELECT unnest(hours) FROM opening WHERE id = 1;
SELECT range_agg(r), range_intersect_agg(r) FROM (VALUES (numrange(1, 3.0)), (numrange(2, 5)), (NULL)) v (r);
SELECT int8multirange(int8range(5, 6), int8range(1, 2)), multirange(int4range(1, 2)), int4range(1, 2)::int4multirange, ARRAY['{[1,2)}'::int4multirange];
SELECT '{[1,2)'::int4multirange;
CREATE EXTENSION IF NOT EXISTS pgcrypto;
SELECT hmac('text', 'key', 'sha256'), hmac('text', repeat('k', 200), 'sha512'), length(gen_random_bytes(7));
SELECT crypt('secret', '$2a$04$abcdefghijklmnopqrstuu'), crypt('secret', '$1$salt'), crypt('secret', 'ab');
SELECT crypt('a', h) = h, crypt('b', h) = h, left(h, 7) FROM crypt('a', gen_salt('bf', 5)) h;
SELECT gen_salt('rot13');
