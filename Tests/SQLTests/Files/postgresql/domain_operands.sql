-- Values that keep their domains in views, new tables and routines serve wherever values of the base types do.
CREATE DOMAIN mail AS text CHECK (VALUE LIKE '%@%');
--> CREATE DOMAIN
CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE DOMAIN price AS numeric(6, 2);
--> CREATE DOMAIN
CREATE DOMAIN region AS char(3);
--> CREATE DOMAIN
CREATE TABLE member (id int PRIMARY KEY, mail mail, rank positive, fee price, region region);
--> CREATE TABLE
INSERT INTO member VALUES (1, 'A@b', 1, 1.5, 'n'), (2, 'a@b', 2, 2.5, 'sw');
--> INSERT 0 2

-- An explicit cast to the base type matches an implicit one.
CREATE VIEW by_mail AS SELECT lower(mail), count(*) FROM member GROUP BY lower(mail::text);
--> CREATE VIEW
SELECT * FROM by_mail;
--> [lower text | count int8]
--> a@b | 2
CREATE VIEW first_by_mail AS SELECT DISTINCT ON (lower(mail)) id FROM member ORDER BY lower(mail::text), id;
--> CREATE VIEW
SELECT * FROM first_by_mail;
--> [id int4]
--> 1
CREATE TABLE totals AS SELECT mail::text, mail || '!' AS loud, GROUPING(mail::text) AS level FROM member GROUP BY ROLLUP (mail::text);
--> SELECT 3
SELECT *, pg_typeof(mail) FROM totals;
--> [mail text | loud text | level int4 | pg_typeof regtype]
--> A@b | A@b! | 0 | text
--> NULL | NULL | 1 | text
--> a@b | a@b! | 0 | text
SELECT pg_typeof(coalesce(mail::text, mail)), pg_typeof(coalesce(mail, 'a@b'::mail)) FROM member;
--> [pg_typeof regtype | pg_typeof regtype]
--> text | mail
--> text | mail

-- Arrays of domains beside other values.
CREATE MATERIALIZED VIEW lists AS
  SELECT array_agg(rank ORDER BY id) AS ranks, array_agg(fee ORDER BY id) AS fees, array_agg(region ORDER BY id) AS regions FROM member;
--> SELECT 1
SELECT ARRAY[rank] <@ ranks, (rank || ranks)::text, (region || regions)::text FROM member, lists;
--> [?column? bool | text text | text text]
--> t | {1,1,2} | {"n  ","n  ","sw "}
--> t | {2,1,2} | {"sw ","n  ","sw "}
SELECT array_position(ranks, 0), ranks || 0, ARRAY[0] || ranks, fees || 1.2345 FROM lists;
--> [array_position int4 | ?column? int4[] | ?column? int4[] | ?column? numeric[]]
--> NULL | {1,2,0} | {0,1,2} | {1.50,2.50,1.2345}
SELECT regions::text, array_to_string(regions, '/'), to_json(lists) FROM lists;
--> [regions text | array_to_string text | to_json json]
--> {"n  ","sw "} | "n  /sw " | {"ranks":[1,2],"fees":[1.50,2.50],"regions":["n  ","sw "]}
CREATE FUNCTION rotated(anyarray) RETURNS anyarray LANGUAGE plpgsql AS 'BEGIN RETURN array_prepend($1[2], $1[1:1]); END';
--> CREATE FUNCTION
SELECT rotated(array_agg(mail ORDER BY id))::text FROM member;
--> [rotated text]
--> {a@b,A@b}

-- Records and arrays of rows.
CREATE VIEW successor AS SELECT a.id, b.rank FROM member a LEFT JOIN member b ON b.id = a.id + 1;
--> CREATE VIEW
CREATE FUNCTION shown() RETURNS text LANGUAGE plpgsql AS $$
  DECLARE one record; list successor[];
  BEGIN
    SELECT id, region INTO one FROM member WHERE id = 1;
    SELECT array_agg(s ORDER BY id) INTO list FROM successor s;
    RETURN one::text || to_json(one)::text || list::text;
  END $$;
--> CREATE FUNCTION
SELECT shown();
--> [shown text]
--> (1,"n  "){"id":1,"region":"n  "}{"(1,2)","(2,)"}

-- A value of the column's own domain is not checked again.
CREATE TABLE report AS SELECT * FROM successor WITH NO DATA;
--> CREATE TABLE AS
INSERT INTO report SELECT * FROM successor;
--> INSERT 0 2
INSERT INTO report SELECT id, rank::int FROM successor;
--> ERROR 23502: domain positive does not allow null values
SELECT * FROM report;
--> [id int4 | rank int4]
--> 1 | 2
--> 2 | NULL
