-- RETURNING has the order of the inserted rows, and ON CONFLICT DO UPDATE changes no row twice.
CREATE TABLE parcel (id int PRIMARY KEY, weight int);
--> CREATE TABLE
WITH r AS (INSERT INTO parcel VALUES (5, 1), (2, 1), (8, 1), (1, 1), (7, 1), (3, 1) RETURNING id) SELECT array_agg(id) FROM r;
--> [array_agg int4[]]
--> {5,2,8,1,7,3}
WITH r AS (INSERT INTO parcel SELECT n, 1 FROM generate_series(1, 12) n ORDER BY n DESC ON CONFLICT DO NOTHING RETURNING id) SELECT array_agg(id) FROM r;
--> [array_agg int4[]]
--> {12,11,10,9,6,4}
WITH r AS (INSERT INTO parcel VALUES (9, 2), (20, 2), (4, 0), (1, 2), (6, 2) ON CONFLICT (id) DO UPDATE SET weight = excluded.weight WHERE excluded.weight > 0 RETURNING id) SELECT array_agg(id) FROM r;
--> [array_agg int4[]]
--> {9,20,1,6}
-- With a condition, a key may come again until its row is written.
INSERT INTO parcel VALUES (1, 0), (1, 5) ON CONFLICT (id) DO UPDATE SET weight = excluded.weight WHERE excluded.weight > parcel.weight;
--> INSERT 0 1
INSERT INTO parcel VALUES (1, 6), (1, 0) ON CONFLICT (id) DO UPDATE SET weight = excluded.weight WHERE excluded.weight > parcel.weight;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO parcel VALUES (30, 1), (30, 2) ON CONFLICT (id) DO UPDATE SET weight = excluded.weight WHERE excluded.weight > parcel.weight;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
SELECT * FROM parcel ORDER BY id;
--> [id int4 | weight int4]
--> 1 | 5
--> 2 | 1
--> 3 | 1
--> 4 | 1
--> 5 | 1
--> 6 | 2
--> 7 | 1
--> 8 | 1
--> 9 | 2
--> 10 | 1
--> 11 | 1
--> 12 | 1
--> 20 | 2
CREATE FUNCTION unchanged() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER passes AFTER INSERT ON parcel FOR EACH ROW EXECUTE FUNCTION unchanged();
--> CREATE TRIGGER
WITH r AS (INSERT INTO parcel VALUES (45, 1), (42, 1), (48, 1), (41, 1), (47, 1) RETURNING id) SELECT array_agg(id) FROM r;
--> [array_agg int4[]]
--> {45,42,48,41,47}
-- Keys that change, keys of expressions, partial and generated keys.
CREATE TABLE member (number int UNIQUE, mail text, nick text, is_active bool, code text, plain text GENERATED ALWAYS AS (trim(code)) STORED UNIQUE);
--> CREATE TABLE
CREATE UNIQUE INDEX member_mail ON member (lower(mail));
--> CREATE INDEX
CREATE UNIQUE INDEX member_nick ON member (nick) WHERE is_active;
--> CREATE INDEX
INSERT INTO member (number) VALUES (1);
--> INSERT 0 1
INSERT INTO member (number) VALUES (1), (2) ON CONFLICT (number) DO UPDATE SET number = member.number + 1;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO member (number) VALUES (1), (1) ON CONFLICT (number) DO UPDATE SET number = 9;
--> INSERT 0 2
INSERT INTO member (mail) VALUES ('a@x'), ('A@x') ON CONFLICT (lower(mail)) DO UPDATE SET mail = excluded.mail;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO member (nick, is_active) VALUES ('n', true), ('n', true) ON CONFLICT (nick) WHERE is_active DO UPDATE SET mail = NULL;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO member (nick, is_active) VALUES ('n', false), ('n', true) ON CONFLICT (nick) WHERE is_active DO UPDATE SET mail = NULL;
--> INSERT 0 2
INSERT INTO member (code) VALUES ('c'), (' c') ON CONFLICT (plain) DO UPDATE SET mail = NULL;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
CREATE TRIGGER passes BEFORE UPDATE ON member FOR EACH ROW EXECUTE FUNCTION unchanged();
--> CREATE TRIGGER
INSERT INTO member (code) VALUES ('d');
--> INSERT 0 1
INSERT INTO member (code) VALUES (' d ') ON CONFLICT (plain) DO UPDATE SET mail = excluded.plain;
--> INSERT 0 1
SELECT * FROM member ORDER BY number, nick, is_active;
--> [number int4 | mail text | nick text | is_active bool | code text | plain text]
--> 1 | NULL | NULL | NULL | NULL | NULL
--> 9 | NULL | NULL | NULL | NULL | NULL
--> NULL | NULL | n | f | NULL | NULL
--> NULL | NULL | n | t | NULL | NULL
--> NULL | d | NULL | NULL | d | d
DROP FUNCTION unchanged CASCADE;
--> DROP FUNCTION
-- Queries beside a write in WITH see the rows from before it.
CREATE TABLE label (id int PRIMARY KEY, uses int);
--> CREATE TABLE
WITH i AS (INSERT INTO label VALUES (1, 10) ON CONFLICT DO NOTHING RETURNING id) SELECT id, 'new'::text AS age FROM i UNION ALL SELECT id, 'old' FROM label WHERE id = 1;
--> [id int4 | age text]
--> 1 | new
WITH i AS (INSERT INTO label VALUES (1, 10), (2, 20) ON CONFLICT DO NOTHING RETURNING id) SELECT id, 'new'::text AS age FROM i UNION ALL SELECT id, 'old' FROM label ORDER BY id;
--> [id int4 | age text]
--> 1 | old
--> 2 | new
WITH k AS (SELECT unnest(ARRAY[1, 2]) AS id), u AS (UPDATE label l SET uses = uses + 1 FROM k WHERE l.id = k.id) SELECT l.id, k.id, uses FROM label l JOIN k USING (id) ORDER BY uses DESC;
--> [id int4 | id int4 | uses int4]
--> 2 | 2 | 20
--> 1 | 1 | 10
WITH u AS (UPDATE label SET uses = uses * 2 RETURNING *), o AS (SELECT * FROM label) SELECT id, o.uses, u.uses FROM o JOIN u USING (id) ORDER BY id;
--> [id int4 | uses int4 | uses int4]
--> 1 | 11 | 22
--> 2 | 21 | 42
WITH d AS (DELETE FROM label WHERE id = 1 RETURNING uses) SELECT uses, total FROM d, (SELECT sum(uses) AS total FROM label) s;
--> [uses int4 | total int8]
--> 22 | 64
SELECT * FROM label;
--> [id int4 | uses int4]
--> 2 | 42
CREATE TABLE shelf (id int, uses int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE shelf_low PARTITION OF shelf FOR VALUES FROM (0) TO (10);
--> CREATE TABLE
CREATE TABLE shelf_rest PARTITION OF shelf DEFAULT;
--> CREATE TABLE
INSERT INTO shelf VALUES (1, 1), (11, 1);
--> INSERT 0 2
WITH u AS (UPDATE shelf SET uses = uses + 1) SELECT uses FROM shelf_low;
--> [uses int4]
--> 1
WITH u AS (UPDATE shelf_low SET uses = uses + 1) SELECT sum(uses) FROM shelf;
--> [sum int8]
--> 4
WITH d AS (DELETE FROM shelf_rest RETURNING *) INSERT INTO shelf SELECT 2, uses FROM d;
--> INSERT 0 1
SELECT * FROM shelf_low ORDER BY id;
--> [id int4 | uses int4]
--> 1 | 3
--> 2 | 2
