-- A write and a locking query must mean the same row, whatever its key looks like.
CREATE TABLE job (number int, day smallint, site smallint, runs int, PRIMARY KEY (site, day, number));
--> CREATE TABLE
INSERT INTO job VALUES (1, 2, 3, 0), (3, 2, 1, 0), (4, 2, 3, 0);
--> INSERT 0 3
CREATE TABLE site (id int PRIMARY KEY, step int);
--> CREATE TABLE
INSERT INTO site VALUES (3, 10);
--> INSERT 0 1
BEGIN;
--> BEGIN
UPDATE job SET runs = 1 WHERE number = 1;
--> UPDATE 1
-- session: b
SELECT * FROM job WHERE number = 1 FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "job"
SELECT * FROM job WHERE number = 3 FOR UPDATE NOWAIT;
--> [number int4 | day int2 | site int2 | runs int4]
--> 3 | 2 | 1 | 0
SELECT * FROM job ORDER BY number FOR UPDATE SKIP LOCKED;
--> [number int4 | day int2 | site int2 | runs int4]
--> 3 | 2 | 1 | 0
--> 4 | 2 | 3 | 0
UPDATE job SET runs = runs + step FROM site WHERE site.id = job.site;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> UPDATE 2
SELECT * FROM job;
--> [number int4 | day int2 | site int2 | runs int4]
--> 1 | 2 | 3 | 11
--> 3 | 2 | 1 | 0
--> 4 | 2 | 3 | 10

-- A queue hands out each row once.
-- session: main
BEGIN;
--> BEGIN
SELECT number FROM job WHERE site = 3 AND day = 2 ORDER BY number LIMIT 1 FOR UPDATE;
--> [number int4]
--> 1
-- session: b
SELECT number FROM job WHERE site = 3 AND day = 2 ORDER BY number LIMIT 1 FOR UPDATE;
--> waits
-- session: main
DELETE FROM job WHERE site = 3 AND day = 2 AND number = 1;
--> DELETE 1
COMMIT;
--> COMMIT
-- session: b
\answer
--> [number int4]
--> 4
BEGIN;
--> BEGIN
SELECT * FROM job WHERE number = 4 FOR SHARE;
--> [number int4 | day int2 | site int2 | runs int4]
--> 4 | 2 | 3 | 10
-- session: main
DELETE FROM job WHERE number = 4;
--> waits
-- session: b
COMMIT;
--> COMMIT
-- session: main
\answer
--> DELETE 1

CREATE TABLE typed (a float8, b float4, c numeric, d char(4), e text COLLATE "und-x-icu", f bool, g uuid, h bytea, i timestamptz,
  j date, k int[], runs int, PRIMARY KEY (k, j, i, h, g, f, e, d, c, b, a));
--> CREATE TABLE
INSERT INTO typed VALUES (1, 2, 3.10, 'd', 'É', true, 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '\x00ff', '2026-01-01 00:00Z', '2026-01-02', '{1}', 0);
--> INSERT 0 1
-- unpartitioned: its first column is dropped
CREATE TABLE altered (gone int, a int, runs int);
--> CREATE TABLE
INSERT INTO altered VALUES (0, 1, 0);
--> INSERT 0 1
ALTER TABLE altered DROP gone, ADD b int DEFAULT 2;
--> ALTER TABLE
ALTER TABLE altered ADD PRIMARY KEY (b, a);
--> ALTER TABLE
CREATE TABLE deferred (a int, b int, runs int, PRIMARY KEY (b, a) DEFERRABLE);
--> CREATE TABLE
INSERT INTO deferred VALUES (1, 2, 0);
--> INSERT 0 1
CREATE TABLE parted (a int, b int, runs int, PRIMARY KEY (b, a)) PARTITION BY LIST (a);
--> CREATE TABLE
CREATE TABLE parted_1 PARTITION OF parted FOR VALUES IN (1);
--> CREATE TABLE
INSERT INTO parted VALUES (1, 2, 0);
--> INSERT 0 1
-- Each partition has a key of its own.
CREATE TABLE mixed (a int, b int, runs int) PARTITION BY LIST (a);
--> CREATE TABLE
CREATE TABLE mixed_1 PARTITION OF mixed (PRIMARY KEY (b, a)) FOR VALUES IN (1);
--> CREATE TABLE
CREATE TABLE mixed_2 PARTITION OF mixed (PRIMARY KEY (b, a)) FOR VALUES IN (2);
--> CREATE TABLE
INSERT INTO mixed VALUES (1, 2, 0), (2, 3, 0);
--> INSERT 0 2
BEGIN;
--> BEGIN
UPDATE typed SET runs = 1;
--> UPDATE 1
UPDATE altered SET runs = 1;
--> UPDATE 1
UPDATE deferred SET runs = 1;
--> UPDATE 1
UPDATE parted SET runs = 1;
--> UPDATE 1
UPDATE mixed SET runs = 1;
--> UPDATE 2
-- session: b
SELECT runs FROM typed FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "typed"
SELECT runs FROM altered FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "altered"
SELECT runs FROM deferred FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "deferred"
SELECT runs FROM parted FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "parted_1"
SELECT runs FROM parted_1 FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "parted_1"
SELECT runs FROM mixed WHERE a = 1 FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "mixed_1"
SELECT runs FROM mixed WHERE a = 2 FOR UPDATE NOWAIT;
--> ERROR 55P03: could not obtain lock on row in relation "mixed_2"
SELECT runs FROM typed FOR UPDATE SKIP LOCKED;
--> [runs int4]
-- session: main
ROLLBACK;
--> ROLLBACK
