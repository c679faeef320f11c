-- Materialized views change only by REFRESH.
CREATE TABLE sale (id int PRIMARY KEY, shop text, amount int);
--> CREATE TABLE
INSERT INTO sale VALUES (1, 'a', 5), (2, 'a', 6), (3, 'b', 7);
--> INSERT 0 3
CREATE MATERIALIZED VIEW totals (shop, total) AS SELECT shop, sum(amount) FROM sale GROUP BY shop;
--> SELECT 2
CREATE MATERIALIZED VIEW later AS SELECT count(*) FROM totals WITH NO DATA;
--> CREATE MATERIALIZED VIEW
DELETE FROM sale WHERE id = 1;
--> DELETE 1
SELECT * FROM totals;
--> [shop text | total int8]
--> a | 11
--> b | 7
SELECT * FROM later;
--> ERROR 55000: materialized view "later" has not been populated
REFRESH MATERIALIZED VIEW CONCURRENTLY totals;
--> ERROR 55000: cannot refresh materialized view "public.totals" concurrently
-- differs: CONCURRENTLY needs no unique index
--< REFRESH MATERIALIZED VIEW
CREATE UNIQUE INDEX ON totals (shop);
--> CREATE INDEX
REFRESH MATERIALIZED VIEW CONCURRENTLY totals;
--> REFRESH MATERIALIZED VIEW
REFRESH MATERIALIZED VIEW later;
--> REFRESH MATERIALIZED VIEW
SELECT * FROM totals, later;
--> [shop text | total int8 | count int8]
--> a | 6 | 2
--> b | 7 | 2
INSERT INTO totals VALUES ('c', 1);
--> ERROR 42809: cannot change materialized view "totals"
TRUNCATE totals;
--> ERROR 42809: "totals" is not a table
REFRESH MATERIALIZED VIEW sale;
--> ERROR 0A000: "sale" is not a materialized view
BEGIN;
--> BEGIN
REFRESH MATERIALIZED VIEW totals WITH NO DATA;
--> REFRESH MATERIALIZED VIEW
SELECT matviewname, ispopulated, hasindexes FROM pg_matviews;
--> [matviewname name | ispopulated bool | hasindexes bool]
--> later | t | f
--> totals | f | t
ROLLBACK;
--> ROLLBACK
ALTER MATERIALIZED VIEW totals RENAME TO sums;
--> ALTER MATERIALIZED VIEW
ALTER MATERIALIZED VIEW sums RENAME TO totals;
--> ALTER MATERIALIZED VIEW
SELECT * FROM totals;
--> [shop text | total int8]
--> a | 6
--> b | 7
DROP TABLE sale;
--> ERROR 2BP01: cannot drop table sale because other objects depend on it
DROP MATERIALIZED VIEW totals CASCADE;
--> DROP MATERIALIZED VIEW
SELECT count(*) FROM pg_matviews;
--> [count int8]
--> 0
