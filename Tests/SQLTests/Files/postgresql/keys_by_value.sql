-- Keys whose equal values can have different bytes.
CREATE TYPE price AS (currency char(3), amount numeric);
CREATE TABLE offer (p price PRIMARY KEY, n int);
INSERT INTO offer VALUES ('(EUR,1.0)', 1), ('(EUR,1.05)', 2), ('(EUR,10)', 3), ('(X,-0.50)', 4), ('(,)', 5), ('(EUR,)', 6);
INSERT INTO offer VALUES ('(EUR,1.00)', 7);
INSERT INTO offer VALUES (ROW('EUR', 1), 7);
INSERT INTO offer VALUES (ROW('X', -0.5), 7);
INSERT INTO offer VALUES ('(USD,2)', 7), ('(USD,2.0)', 8);
COPY offer FROM STDIN;
(EUR,10.000)	7
\.
UPDATE offer SET p = '(EUR,1.050)' WHERE n = 1;
UPDATE offer SET p = '(EUR,1.050)' WHERE n = 2;
INSERT INTO offer VALUES ('(EUR,1.00)', 7), ('(USD,2)', 7), ('(USD,2.0)', 8) ON CONFLICT DO NOTHING;
INSERT INTO offer VALUES ('(EUR,10.0)', 9) ON CONFLICT (p) DO UPDATE SET n = excluded.n RETURNING *;
INSERT INTO offer VALUES ('(USD,3)', 1), ('(USD,3.0)', 2) ON CONFLICT (p) DO UPDATE SET n = excluded.n;
SELECT n FROM offer WHERE p = '(EUR,1)'::price OR p = '(,)'::price OR p = '(EUR,)'::price OR ROW('X', -0.5)::price = p;
SELECT count(*) FROM offer WHERE NOT p = '(EUR,1.000)'::price;
CREATE TABLE sale (id int PRIMARY KEY, p price REFERENCES offer ON DELETE CASCADE);
INSERT INTO sale VALUES (1, '(EUR,1.000)'), (2, '(EUR,10)');
INSERT INTO sale VALUES (3, '(EUR,1.001)');
UPDATE offer SET p = '(EUR,7)' WHERE n = 1;
-- A second session waits for another spelling.
BEGIN;
INSERT INTO sale VALUES (3, '(USD,2.00)');
-- session: other
DELETE FROM offer WHERE n = 7;
-- session: main
COMMIT;
-- session: other
\answer
BEGIN;
INSERT INTO offer VALUES ('(CHF,1.0)', 10);
-- session: main
INSERT INTO offer VALUES ('(CHF,2.0)', 11);
INSERT INTO offer VALUES ('(CHF,1.00)', 12);
-- session: other
COMMIT;
-- session: main
\answer
SELECT * FROM sale;
-- Ranges, arrays and expressions.
-- unpartitioned: it has several keys
CREATE TABLE band (id int PRIMARY KEY, r numrange UNIQUE, m nummultirange UNIQUE, a price[] UNIQUE, x numeric);
CREATE UNIQUE INDEX ON band (numrange(x, 100)) WHERE x > 0;
INSERT INTO band VALUES (1, '[1.0,2)', '{[1.0,2),[3,4)}', '{"(EUR,1)"}', 1.0), (2, 'empty', '{}', '{}', 2);
INSERT INTO band (id, r) VALUES (3, '[1,2.00)');
INSERT INTO band (id, m) VALUES (3, '{[1,2),[3.0,4)}');
INSERT INTO band (id, a) VALUES (3, '{"(EUR,1.0)"}');
INSERT INTO band (id, x) VALUES (3, 1.00);
INSERT INTO band VALUES (3, '[1.0,2]', '{[1.0,2),[3,5)}', '{"(EUR,1.1)"}', 1.1);
SELECT id, r = '[1,2)', r = 'empty', m = '{[1,2),[3,4.0)}', m = '{}' FROM band;
CREATE TABLE member (id int PRIMARY KEY, r numrange REFERENCES band (r), m nummultirange REFERENCES band (m));
INSERT INTO member VALUES (1, '[1,2)', '{[1,2),[3,4.0)}');
DELETE FROM band WHERE id = 1;
CREATE TYPE tier AS (name text, r numrange, more nummultirange[]);
CREATE TABLE tariff (t tier PRIMARY KEY);
INSERT INTO tariff VALUES (ROW('a', '[1.0,2)', '{"{[3,4)}"}'));
INSERT INTO tariff VALUES (ROW('a', '[1,2)', '{"{[3.0,4)}"}'));
SELECT t = u, ARRAY[t] @> ARRAY[u], (SELECT count(DISTINCT v) FROM (VALUES (t), (u)) AS two (v))
  FROM tariff, (SELECT ROW('a', '[1,2)', '{"{[3.0,4)}"}')::tier AS u) AS other;
-- Zero has two signs, and an older value lacks an added field.
CREATE TYPE spot AS (x float8);
-- unpartitioned: it gets a key later
CREATE TABLE place (id int PRIMARY KEY, s spot);
INSERT INTO place VALUES (1, '(0)'), (2, '(-0)'), (3, '(1.5)');
ALTER TYPE spot ADD ATTRIBUTE stay interval;
ALTER TABLE place ADD UNIQUE (s);
UPDATE place SET s = '(2,1 day)' WHERE id = 2;
ALTER TABLE place ADD UNIQUE (s);
INSERT INTO place VALUES (4, '(-0,)');
INSERT INTO place VALUES (4, '(1.5,)');
INSERT INTO place VALUES (4, '(2,24:00)');
-- An assigned field holds an oid, like any other.
CREATE TYPE watched AS (relation regclass, n int);
CREATE TABLE watch (id int PRIMARY KEY, w watched);
INSERT INTO watch VALUES (1, '(place,1)');
UPDATE watch SET w.relation = 'band';
ALTER TABLE band RENAME TO belt;
SELECT w FROM watch;
