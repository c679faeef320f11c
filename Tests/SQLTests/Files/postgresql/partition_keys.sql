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
-- Keys that are expressions.
CREATE TABLE event (id int, at timestamp, kind text) PARTITION BY RANGE (date_trunc('month', at));
--> CREATE TABLE
CREATE TABLE event_old PARTITION OF event FOR VALUES FROM (MINVALUE) TO ('2024-02-01');
--> CREATE TABLE
CREATE TABLE event_new PARTITION OF event FOR VALUES FROM ('2024-02-01') TO (MAXVALUE) PARTITION BY LIST (lower(kind));
--> CREATE TABLE
CREATE TABLE event_new_a PARTITION OF event_new FOR VALUES IN ('a', NULL);
--> CREATE TABLE
CREATE TABLE event_new_rest PARTITION OF event_new DEFAULT PARTITION BY HASH ((id / 10), kind);
--> CREATE TABLE
CREATE TABLE event_new_rest_0 PARTITION OF event_new_rest FOR VALUES WITH (MODULUS 1, REMAINDER 0);
--> CREATE TABLE
INSERT INTO event VALUES (1, '2024-01-31', 'A'), (2, '2024-02-01', 'A'), (3, '2024-03-01', 'b'), (4, '2024-03-01', NULL);
--> INSERT 0 4
INSERT INTO event VALUES (5, NULL, 'a');
--> ERROR 23514: no partition of relation "event" found for row
INSERT INTO event_old VALUES (5, '2024-02-02', 'a');
--> ERROR 23514: new row for relation "event_old" violates partition constraint
COPY event FROM STDIN;
6	2024-05-05	a
\.
--> COPY 1
UPDATE event SET at = at + interval '1 day', kind = 'B' WHERE id IN (1, 6);
--> UPDATE 2
SELECT tableoid::regclass, id FROM event;
--> [tableoid regclass | id int4]
--> event_new_a | 2
--> event_new_a | 4
--> event_new_rest_0 | 1
--> event_new_rest_0 | 3
--> event_new_rest_0 | 6
SELECT id FROM event WHERE at = '2024-03-01' AND kind = 'b';
--> [id int4]
--> 3
SELECT count(*) FROM event AS a JOIN event AS b USING (at);
--> [count int8]
--> 9
CREATE TABLE event_new_b PARTITION OF event_new FOR VALUES IN ('b');
--> ERROR 23514: updated partition constraint for default partition "event_new_rest" would be violated by some row
CREATE TABLE loose (id int, at timestamp, kind text);
--> CREATE TABLE
INSERT INTO loose VALUES (7, '2025-01-01', 'C');
--> INSERT 0 1
ALTER TABLE event_new ATTACH PARTITION loose FOR VALUES IN ('d');
--> ERROR 23514: partition constraint of relation "loose" is violated by some row
ALTER TABLE event_new ATTACH PARTITION loose FOR VALUES IN ('c');
--> ALTER TABLE
SELECT pg_get_partkeydef('event_new'::regclass), partnatts, partattrs FROM pg_partitioned_table WHERE partrelid = 'event_new_rest'::regclass;
--> [pg_get_partkeydef text | partnatts int2 | partattrs int2vector]
--> LIST (lower(kind)) | 2 | 0 3
ALTER TABLE event ADD PRIMARY KEY (id, at, kind);
--> ERROR 0A000: unsupported PRIMARY KEY constraint with partition key definition
ALTER TABLE event DROP COLUMN kind;
--> ERROR 42P16: cannot drop column "kind" because it is part of the partition key of relation "event_new"
ALTER TABLE event ALTER at TYPE date;
--> ERROR 42P16: cannot alter column "at" because it is part of the partition key of relation "event"
CREATE TABLE never (at timestamptz) PARTITION BY RANGE ((at::date));
--> ERROR 42P17: functions in partition key expression must be marked IMMUTABLE
CREATE TABLE never (a int) PARTITION BY LIST ((1));
--> ERROR 42P17: cannot use constant expression as partition key
-- Foreign keys to a single partition.
CREATE TABLE stock (gone int, id int, region text) PARTITION BY LIST (region);
--> CREATE TABLE
CREATE TABLE stock_n PARTITION OF stock (PRIMARY KEY (id)) FOR VALUES IN ('n', 'ne');
--> CREATE TABLE
CREATE TABLE stock_s PARTITION OF stock (PRIMARY KEY (id)) FOR VALUES IN ('s');
--> CREATE TABLE
CREATE TABLE held (id int REFERENCES stock_n);
--> CREATE TABLE
CREATE TABLE wanted (id int REFERENCES stock_n ON DELETE CASCADE ON UPDATE CASCADE);
--> CREATE TABLE
ALTER TABLE stock DROP COLUMN gone;
--> ALTER TABLE
INSERT INTO stock VALUES (1, 'n'), (2, 'n'), (3, 'n'), (1, 's'), (2, 's'), (9, 's');
--> INSERT 0 6
INSERT INTO held VALUES (1);
--> INSERT 0 1
INSERT INTO held VALUES (9);
--> ERROR 23503: insert or update on table "held" violates foreign key constraint "held_id_fkey"
INSERT INTO wanted VALUES (2), (3);
--> INSERT 0 2
DELETE FROM stock WHERE id = 1;
--> ERROR 23503: update or delete on table "stock_n" violates foreign key constraint "held_id_fkey" on table "held"
DELETE FROM stock_n WHERE id = 1;
--> ERROR 23503: update or delete on table "stock_n" violates foreign key constraint "held_id_fkey" on table "held"
UPDATE stock SET region = 's', id = 11 WHERE id = 1 AND region = 'n';
--> ERROR 23503: update or delete on table "stock_n" violates foreign key constraint "held_id_fkey" on table "held"
UPDATE stock SET region = 'ne' WHERE region = 'n';
--> UPDATE 3
DELETE FROM stock WHERE region = 's' AND id < 3;
--> DELETE 2
SELECT * FROM wanted;
--> [id int4]
--> 2
--> 3
UPDATE stock SET id = id + 10 WHERE id > 1;
--> UPDATE 3
SELECT * FROM wanted;
--> [id int4]
--> 12
--> 13
UPDATE stock SET region = 's' WHERE id = 13;
--> UPDATE 1
SELECT * FROM wanted;
--> [id int4]
--> 12
TRUNCATE stock;
--> ERROR 0A000: cannot truncate a table referenced in a foreign key constraint
ALTER TABLE stock DROP COLUMN id;
--> ERROR 2BP01: cannot drop desired object(s) because other objects depend on them
DROP TABLE stock_n;
--> ERROR 2BP01: cannot drop table stock_n because other objects depend on it
ALTER TABLE stock DETACH PARTITION stock_n;
--> ALTER TABLE
ALTER TABLE stock ATTACH PARTITION stock_n FOR VALUES IN ('n', 'ne');
--> ALTER TABLE
TRUNCATE stock CASCADE;
--> TRUNCATE TABLE
SELECT count(*) FROM held;
--> [count int8]
--> 0
-- Partitions with primary keys of their own.
SELECT * FROM stock WHERE region = 's' FOR UPDATE;
--> [id int4 | region text]
MERGE INTO stock USING (VALUES (9)) AS v (id) ON v.id = stock.id WHEN MATCHED THEN UPDATE SET id = 99;
--> MERGE 0
SELECT * FROM stock;
--> [id int4 | region text]
-- No row moves out of a referenced partition that has partitions itself.
CREATE TABLE berth (n int PRIMARY KEY) PARTITION BY RANGE (n);
--> CREATE TABLE
CREATE TABLE berth_low PARTITION OF berth FOR VALUES FROM (0) TO (10) PARTITION BY RANGE (n);
--> CREATE TABLE
CREATE TABLE berth_lowest PARTITION OF berth_low DEFAULT;
--> CREATE TABLE
CREATE TABLE berth_high PARTITION OF berth DEFAULT;
--> CREATE TABLE
CREATE TABLE barge (n int REFERENCES berth_low ON UPDATE CASCADE ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO berth VALUES (1), (20);
--> INSERT 0 2
INSERT INTO barge VALUES (1);
--> INSERT 0 1
UPDATE berth SET n = 11 WHERE n = 1;
--> ERROR 0A000: cannot move tuple across partitions when a non-root ancestor of the source partition is directly referenced in a foreign
UPDATE berth SET n = n % 10 + 2;
--> UPDATE 2
SELECT * FROM barge;
--> [n int4]
--> 3
DELETE FROM berth;
--> DELETE 2
SELECT * FROM barge;
--> [n int4]
