-- Keys whose equal values can have different bytes.
CREATE TYPE price AS (currency char(3), amount numeric);
--> CREATE TYPE
CREATE TABLE offer (p price PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO offer VALUES ('(EUR,1.0)', 1), ('(EUR,1.05)', 2), ('(EUR,10)', 3), ('(X,-0.50)', 4), ('(,)', 5), ('(EUR,)', 6);
--> INSERT 0 6
INSERT INTO offer VALUES ('(EUR,1.00)', 7);
--> ERROR 23505: duplicate key value violates unique constraint "offer_pkey"
INSERT INTO offer VALUES (ROW('EUR', 1), 7);
--> ERROR 23505: duplicate key value violates unique constraint "offer_pkey"
INSERT INTO offer VALUES (ROW('X', -0.5), 7);
--> ERROR 23505: duplicate key value violates unique constraint "offer_pkey"
INSERT INTO offer VALUES ('(USD,2)', 7), ('(USD,2.0)', 8);
--> ERROR 23505: duplicate key value violates unique constraint "offer_pkey"
COPY offer FROM STDIN;
(EUR,10.000)	7
\.
--> ERROR 23505: duplicate key value violates unique constraint "offer_pkey"
UPDATE offer SET p = '(EUR,1.050)' WHERE n = 1;
--> ERROR 23505: duplicate key value violates unique constraint "offer_pkey"
UPDATE offer SET p = '(EUR,1.050)' WHERE n = 2;
--> UPDATE 1
INSERT INTO offer VALUES ('(EUR,1.00)', 7), ('(USD,2)', 7), ('(USD,2.0)', 8) ON CONFLICT DO NOTHING;
--> INSERT 0 1
INSERT INTO offer VALUES ('(EUR,10.0)', 9) ON CONFLICT (p) DO UPDATE SET n = excluded.n RETURNING *;
--> [p user-defined | n int4]
--> (EUR,10) | 9
--> INSERT 0 1
INSERT INTO offer VALUES ('(USD,3)', 1), ('(USD,3.0)', 2) ON CONFLICT (p) DO UPDATE SET n = excluded.n;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
SELECT n FROM offer WHERE p = '(EUR,1)'::price OR p = '(,)'::price OR p = '(EUR,)'::price OR ROW('X', -0.5)::price = p;
--> [n int4]
--> 1
--> 4
--> 5
--> 6
SELECT count(*) FROM offer WHERE NOT p = '(EUR,1.000)'::price;
--> [count int8]
--> 6
CREATE TABLE sale (id int PRIMARY KEY, p price REFERENCES offer ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO sale VALUES (1, '(EUR,1.000)'), (2, '(EUR,10)');
--> INSERT 0 2
INSERT INTO sale VALUES (3, '(EUR,1.001)');
--> ERROR 23503: insert or update on table "sale" violates foreign key constraint "sale_p_fkey"
UPDATE offer SET p = '(EUR,7)' WHERE n = 1;
--> ERROR 23503: update or delete on table "offer" violates foreign key constraint "sale_p_fkey" on table "sale"
-- A second session waits for another spelling.
BEGIN;
--> BEGIN
INSERT INTO sale VALUES (3, '(USD,2.00)');
--> INSERT 0 1
-- session: other
DELETE FROM offer WHERE n = 7;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: other
\answer
--> DELETE 1
BEGIN;
--> BEGIN
INSERT INTO offer VALUES ('(CHF,1.0)', 10);
--> INSERT 0 1
-- session: main
INSERT INTO offer VALUES ('(CHF,2.0)', 11);
--> INSERT 0 1
INSERT INTO offer VALUES ('(CHF,1.00)', 12);
--> waits
-- session: other
COMMIT;
--> COMMIT
-- session: main
\answer
--> ERROR 23505: duplicate key value violates unique constraint "offer_pkey"
SELECT * FROM sale;
--> [id int4 | p user-defined]
--> 1 | (EUR,1.000)
--> 2 | (EUR,10)
-- Ranges, arrays and expressions.
-- unpartitioned: it has several keys
CREATE TABLE band (id int PRIMARY KEY, r numrange UNIQUE, m nummultirange UNIQUE, a price[] UNIQUE, x numeric);
--> CREATE TABLE
CREATE UNIQUE INDEX ON band (numrange(x, 100)) WHERE x > 0;
--> CREATE INDEX
INSERT INTO band VALUES (1, '[1.0,2)', '{[1.0,2),[3,4)}', '{"(EUR,1)"}', 1.0), (2, 'empty', '{}', '{}', 2);
--> INSERT 0 2
INSERT INTO band (id, r) VALUES (3, '[1,2.00)');
--> ERROR 23505: duplicate key value violates unique constraint "band_r_key"
INSERT INTO band (id, m) VALUES (3, '{[1,2),[3.0,4)}');
--> ERROR 23505: duplicate key value violates unique constraint "band_m_key"
INSERT INTO band (id, a) VALUES (3, '{"(EUR,1.0)"}');
--> ERROR 23505: duplicate key value violates unique constraint "band_a_key"
INSERT INTO band (id, x) VALUES (3, 1.00);
--> ERROR 23505: duplicate key value violates unique constraint "band_numrange_idx"
INSERT INTO band VALUES (3, '[1.0,2]', '{[1.0,2),[3,5)}', '{"(EUR,1.1)"}', 1.1);
--> INSERT 0 1
SELECT id, r = '[1,2)', r = 'empty', m = '{[1,2),[3,4.0)}', m = '{}' FROM band;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> 1 | t | f | t | f
--> 2 | f | t | f | t
--> 3 | f | f | f | f
CREATE TABLE member (id int PRIMARY KEY, r numrange REFERENCES band (r), m nummultirange REFERENCES band (m));
--> CREATE TABLE
INSERT INTO member VALUES (1, '[1,2)', '{[1,2),[3,4.0)}');
--> INSERT 0 1
DELETE FROM band WHERE id = 1;
--> ERROR 23503: update or delete on table "band" violates foreign key constraint "member_r_fkey" on table "member"
CREATE TYPE tier AS (name text, r numrange, more nummultirange[]);
--> CREATE TYPE
CREATE TABLE tariff (t tier PRIMARY KEY);
--> CREATE TABLE
INSERT INTO tariff VALUES (ROW('a', '[1.0,2)', '{"{[3,4)}"}'));
--> INSERT 0 1
INSERT INTO tariff VALUES (ROW('a', '[1,2)', '{"{[3.0,4)}"}'));
--> ERROR 23505: duplicate key value violates unique constraint "tariff_pkey"
SELECT t = u, ARRAY[t] @> ARRAY[u], (SELECT count(DISTINCT v) FROM (VALUES (t), (u)) AS two (v))
  FROM tariff, (SELECT ROW('a', '[1,2)', '{"{[3.0,4)}"}')::tier AS u) AS other;
--> [?column? bool | ?column? bool | count int8]
--> t | t | 1
-- Zero has two signs, and an older value lacks an added field.
CREATE TYPE spot AS (x float8);
--> CREATE TYPE
-- unpartitioned: it gets a key later
CREATE TABLE place (id int PRIMARY KEY, s spot);
--> CREATE TABLE
INSERT INTO place VALUES (1, '(0)'), (2, '(-0)'), (3, '(1.5)');
--> INSERT 0 3
ALTER TYPE spot ADD ATTRIBUTE stay interval;
--> ALTER TYPE
ALTER TABLE place ADD UNIQUE (s);
--> ERROR 23505: could not create unique index "place_s_key"
UPDATE place SET s = '(2,1 day)' WHERE id = 2;
--> UPDATE 1
ALTER TABLE place ADD UNIQUE (s);
--> ALTER TABLE
INSERT INTO place VALUES (4, '(-0,)');
--> ERROR 23505: duplicate key value violates unique constraint "place_s_key"
INSERT INTO place VALUES (4, '(1.5,)');
--> ERROR 23505: duplicate key value violates unique constraint "place_s_key"
INSERT INTO place VALUES (4, '(2,24:00)');
--> ERROR 23505: duplicate key value violates unique constraint "place_s_key"
-- An assigned field holds an oid, like any other.
CREATE TYPE watched AS (relation regclass, n int);
--> CREATE TYPE
CREATE TABLE watch (id int PRIMARY KEY, w watched);
--> CREATE TABLE
INSERT INTO watch VALUES (1, '(place,1)');
--> INSERT 0 1
UPDATE watch SET w.relation = 'band';
--> UPDATE 1
ALTER TABLE band RENAME TO belt;
--> ALTER TABLE
SELECT w FROM watch;
--> [w user-defined]
--> (belt,1)
-- Anonymous records compare their ranges by value.
CREATE TABLE reach (id int PRIMARY KEY, r numrange);
--> CREATE TABLE
INSERT INTO reach VALUES (1, '[1.0,2)'), (2, '[1.00,2)'), (3, '[1,3)');
--> INSERT 0 3
SELECT count(DISTINCT ROW(r, 1)), count(DISTINCT ROW(ROW(ARRAY[r]))), count(DISTINCT ROW(nummultirange(r))) FROM reach;
--> [count int8 | count int8 | count int8]
--> 2 | 2 | 2
SELECT count(*) FROM (SELECT r FROM reach) a JOIN (SELECT r FROM reach) b ON a = b;
--> [count int8]
--> 5
SELECT count(*) FROM (SELECT r FROM reach) a GROUP BY a;
--> [count int8]
--> 1
--> 2
-- Several rows refer to other spellings at once.
CREATE TABLE zone (r numrange PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE fare (id int PRIMARY KEY, r numrange REFERENCES zone);
--> CREATE TABLE
INSERT INTO zone VALUES ('[1,2)'), ('[2,3)'), ('[3,4)');
--> INSERT 0 3
INSERT INTO fare VALUES (1, '[1.0,2)'), (2, '[2.0,3)'), (3, '[3.0,4)');
--> INSERT 0 3
INSERT INTO fare VALUES (4, '[1.0,2)'), (5, '[1.00,2)');
--> INSERT 0 2
INSERT INTO fare VALUES (6, '[1.0,2)'), (7, '[1.0,2)'), (8, '[4.0,5)');
--> ERROR 23503: insert or update on table "fare" violates foreign key constraint "fare_r_fkey"
