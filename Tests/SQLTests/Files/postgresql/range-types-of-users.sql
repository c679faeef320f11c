CREATE TYPE id_span AS RANGE (subtype = uuid);
--> CREATE TYPE
CREATE TYPE weight AS RANGE (subtype = float8, subtype_diff = float8mi);
--> CREATE TYPE
CREATE TYPE shift AS RANGE (subtype = time);
--> CREATE TYPE
CREATE TYPE steps AS RANGE (subtype = int);
--> CREATE TYPE
SELECT weight(-1.5, 2)::text, '(,-0.5]'::weight::text, shift('08:00', '16:00', '[]')::text, steps(1, 3, '(]')::text, weight(1, 1)::text;
--> [weight text | text text | shift text | steps text | weight text]
--> [-1.5,2) | (,-0.5] | [08:00:00,16:00:00] | (1,3] | empty
SELECT weight(2, 1);
--> ERROR 22000: range lower bound must be less than or equal to range upper bound
SELECT weight(-2, 2) @> 0::float8, weight(-2, -1) && weight(-1, 0), weight(-2, -1) -|- weight(-1, 0), lower(weight(-2, 2)), upper_inf('[1,)'::weight),
  (weight(1, 3) * weight(2, 4))::text, (weight(1, 3) + '[2,4]')::text, weight(1, 2) < weight(1, 3);
--> [?column? bool | ?column? bool | ?column? bool | lower float8 | upper_inf bool | text text | text text | ?column? bool]
--> t | f | t | -2 | t | [2,3) | [1,4] | t
CREATE TABLE block (id int PRIMARY KEY, ids id_span, kilos weight);
--> CREATE TABLE
CREATE INDEX ON block USING gist (ids);
--> CREATE INDEX
CREATE INDEX ON block USING gist (kilos);
--> CREATE INDEX
INSERT INTO block VALUES (1, id_span('00000000-0000-0000-0000-000000000000', '00000000-0000-0000-0000-000000000100'), '[-10,-1)'),
  (2, '[00000000-0000-0000-0000-000000000100,80000000-0000-0000-0000-000000000000]', '[-1,0.5]'),
  (3, '(80000000-0000-0000-0000-000000000000,)', '(0.5,Infinity]'), (4, 'empty', NULL);
--> INSERT 0 4
SELECT id, ids::text, kilos::text, lower(ids) FROM block ORDER BY ids DESC;
--> [id int4 | ids text | kilos text | lower uuid]
--> 4 | empty | NULL | NULL
--> 2 | [00000000-0000-0000-0000-000000000100,80000000-0000-0000-0000-000000000000] | [-1,0.5] | 00000000-0000-0000-0000-000000000100
--> 1 | [00000000-0000-0000-0000-000000000000,00000000-0000-0000-0000-000000000100) | [-10,-1) | 00000000-0000-0000-0000-000000000000
--> 3 | (80000000-0000-0000-0000-000000000000,) | (0.5,Infinity] | 80000000-0000-0000-0000-000000000000
SELECT id FROM block ORDER BY kilos;
--> [id int4]
--> 1
--> 2
--> 3
--> 4
SELECT id FROM block WHERE ids @> '00000000-0000-0000-0000-000000000100'::uuid;
--> [id int4]
--> 2
SELECT id FROM block WHERE 'ffffffff-0000-0000-0000-000000000000'::uuid <@ ids;
--> [id int4]
--> 3
SELECT id FROM block WHERE ids && '[00000000-0000-0000-0000-000000000001,80000000-0000-0000-0000-000000000000]';
--> [id int4]
--> 1
--> 2
SELECT id FROM block WHERE kilos @> -1::float8;
--> [id int4]
--> 2
SELECT id FROM block WHERE kilos && weight(-0.0, 1);
--> [id int4]
--> 2
--> 3
CREATE TABLE duty (during shift, EXCLUDE USING gist (during WITH &&));
--> CREATE TABLE
INSERT INTO duty VALUES ('[08:00,16:00)'), ('[16:00,24:00)');
--> INSERT 0 2
INSERT INTO duty VALUES (shift('15:00', '15:30'));
--> ERROR 23P01: conflicting key value violates exclusion constraint "duty_during_excl"
CREATE FUNCTION width(r anyrange) RETURNS bool LANGUAGE sql AS 'SELECT isempty(r)';
--> CREATE FUNCTION
SELECT id, width(ids) FROM block;
--> [id int4 | width bool]
--> 1 | f
--> 2 | f
--> 3 | f
--> 4 | t
SELECT rngsubtype::regtype FROM pg_range WHERE rngtypid = 'shift'::regtype;
--> [rngsubtype regtype]
--> time without time zone
DROP TYPE shift;
--> ERROR 2BP01: cannot drop type shift because other objects depend on it
DROP TYPE steps;
--> DROP TYPE
CREATE SCHEMA other;
--> CREATE SCHEMA
CREATE TYPE other.span AS RANGE (subtype = int8);
--> CREATE TYPE
CREATE TABLE spanned (id int PRIMARY KEY, s other.span DEFAULT other.span(1, 2) CHECK (s <> other.span(5, 6)));
--> CREATE TABLE
INSERT INTO spanned (id) VALUES (1) RETURNING s::text;
--> [s text]
--> [1,2)
--> INSERT 0 1
INSERT INTO spanned VALUES (2, '[5,6)');
--> ERROR 23514: new row for relation "spanned" violates check constraint "spanned_s_check"
