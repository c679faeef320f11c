-- Keys go to partitions by their values, also where equal values have different bytes or the bytes have another order.
CREATE EXTENSION IF NOT EXISTS citext;
--> CREATE EXTENSION
CREATE TABLE office (country citext PRIMARY KEY) PARTITION BY LIST (country);
--> CREATE TABLE
CREATE TABLE office_north PARTITION OF office FOR VALUES IN ('se', 'No');
--> CREATE TABLE
CREATE TABLE office_sweden PARTITION OF office FOR VALUES IN ('SE');
--> ERROR 42P17: partition "office_sweden" would overlap partition "office_north"
CREATE TABLE office_rest PARTITION OF office DEFAULT;
--> CREATE TABLE
INSERT INTO office VALUES ('SE'), ('no'), ('fr');
--> INSERT 0 3
INSERT INTO office VALUES ('se');
--> ERROR 23505: duplicate key value violates unique constraint "office_north_pkey"
SELECT country::text FROM office_north;
--> [country text]
--> SE
--> no
SELECT country::text FROM office WHERE country = 'Se';
--> [country text]
--> SE
SELECT country::text FROM office WHERE country > 'G';
--> [country text]
--> SE
--> no
CREATE DOMAIN weight AS numeric;
--> CREATE DOMAIN
CREATE TABLE parcel (kilos weight PRIMARY KEY) PARTITION BY RANGE (kilos);
--> CREATE TABLE
CREATE TABLE parcel_light PARTITION OF parcel FOR VALUES FROM (2) TO (10);
--> CREATE TABLE
CREATE TABLE parcel_heavy PARTITION OF parcel FOR VALUES FROM (10) TO (MAXVALUE);
--> CREATE TABLE
INSERT INTO parcel VALUES (9), (10.0), (100);
--> INSERT 0 3
INSERT INTO parcel VALUES (1);
--> ERROR 23514: no partition of relation "parcel" found for row
SELECT * FROM parcel_light;
--> [kilos numeric]
--> 9
SELECT * FROM parcel WHERE kilos < 50;
--> [kilos numeric]
--> 10.0
--> 9
CREATE TABLE call (at timetz) PARTITION BY RANGE (at);
--> CREATE TABLE
CREATE TABLE call_early PARTITION OF call FOR VALUES FROM (MINVALUE) TO ('12:00+00');
--> CREATE TABLE
CREATE TABLE call_late PARTITION OF call DEFAULT;
--> CREATE TABLE
INSERT INTO call VALUES ('13:00+05'), ('08:00-08');
--> INSERT 0 2
SELECT * FROM call_early;
--> [at timetz]
--> 13:00:00+05
SELECT * FROM call WHERE at < '11:00+00';
--> [at timetz]
--> 13:00:00+05
CREATE TABLE filter (terms jsonb PRIMARY KEY) PARTITION BY HASH (terms);
--> CREATE TABLE
CREATE TABLE filter_0 PARTITION OF filter FOR VALUES WITH (MODULUS 3, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE filter_1 PARTITION OF filter FOR VALUES WITH (MODULUS 3, REMAINDER 1);
--> CREATE TABLE
CREATE TABLE filter_2 PARTITION OF filter FOR VALUES WITH (MODULUS 3, REMAINDER 2);
--> CREATE TABLE
INSERT INTO filter VALUES ('1.0'), ('{"a": [10.50, "1.0"]}'), ('{"a": [10.50, "1.00"]}'), ('["\\", 0.0]');
--> INSERT 0 4
INSERT INTO filter VALUES ('1.00'), ('1'), ('1.000'), ('{"a": [10.5, "1.0"]}'), ('["\\", 0]'), ('10') ON CONFLICT DO NOTHING;
--> INSERT 0 1
SELECT * FROM filter;
--> [terms jsonb]
--> 1.0
--> 10
--> ["\\", 0.0]
--> {"a": [10.50, "1.0"]}
--> {"a": [10.50, "1.00"]}
SELECT * FROM filter WHERE terms = '1.0000';
--> [terms jsonb]
--> 1.0
INSERT INTO filter VALUES ('2.0'), ('2.00') ON CONFLICT (terms) DO UPDATE SET terms = filter.terms;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
CREATE TABLE score (points jsonb) PARTITION BY RANGE (points);
--> CREATE TABLE
CREATE TABLE score_low PARTITION OF score FOR VALUES FROM (MINVALUE) TO ('10');
--> CREATE TABLE
CREATE TABLE score_high PARTITION OF score DEFAULT;
--> CREATE TABLE
INSERT INTO score VALUES ('9'), ('10.0'), ('"z"'), ('true');
--> INSERT 0 4
SELECT * FROM score_low;
--> [points jsonb]
--> "\"z\""
--> 9
SELECT * FROM score WHERE points <= '9';
--> [points jsonb]
--> "\"z\""
--> 9
-- Arrays and composite values compare their parts by the same rules.
CREATE TYPE load AS (kilos weight, label citext);
--> CREATE TYPE
SELECT '(9,a)'::load < '(10,a)'::load, '(9,a)'::load < '(9,B)'::load, 'A'::citext = ANY ('{a}'::citext[]);
--> [?column? bool | ?column? bool | ?column? bool]
--> t | t | t
SELECT '::1'::inet::citext::text, true::citext::text;
--> [text text | text text]
--> ::1/128 | true
-- Bounds are printed so that a dump loads.
CREATE TABLE vote (yes boolean) PARTITION BY LIST (yes);
--> CREATE TABLE
CREATE TABLE vote_rest PARTITION OF vote DEFAULT;
--> CREATE TABLE
CREATE TABLE vote_no PARTITION OF vote FOR VALUES IN (false);
--> CREATE TABLE
CREATE TABLE ratio (value float8) PARTITION BY LIST (value);
--> CREATE TABLE
CREATE TABLE ratio_odd PARTITION OF ratio FOR VALUES IN ('NaN', '-Infinity');
--> CREATE TABLE
SELECT pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname IN ('vote_no', 'ratio_odd');
--> [pg_get_expr text]
--> FOR VALUES IN ('NaN', '-Infinity')
--> FOR VALUES IN (false)
CREATE TABLE freight (what load) PARTITION BY LIST (what);
--> CREATE TABLE
CREATE TABLE freight_small (what load);
--> CREATE TABLE
INSERT INTO freight_small VALUES ('(2,b)');
--> INSERT 0 1
ALTER TABLE freight ATTACH PARTITION freight_small FOR VALUES IN ('(1,a)', '(2,b)');
--> ALTER TABLE
DROP TABLE office, parcel, call, filter, score, vote, ratio, freight;
--> DROP TABLE
DROP TYPE load, weight;
--> DROP TYPE
DROP EXTENSION citext;
--> DROP EXTENSION

-- Rows are grouped and sorted by their partition.
CREATE TABLE halves (id int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE lower_half PARTITION OF halves FOR VALUES FROM (0) TO (5);
--> CREATE TABLE
CREATE TABLE upper_half PARTITION OF halves FOR VALUES FROM (5) TO (10);
--> CREATE TABLE
INSERT INTO halves VALUES (1), (2), (7);
--> INSERT 0 3
SELECT tableoid::regclass::text, count(*) FROM halves GROUP BY 1 ORDER BY 1;
--> [tableoid text | count int8]
--> lower_half | 2
--> upper_half | 1
SELECT count(*) FROM halves GROUP BY tableoid ORDER BY tableoid;
--> [count int8]
--> 2
--> 1
SELECT id FROM lower_half ORDER BY tableoid, id;
--> [id int4]
--> 1
--> 2
