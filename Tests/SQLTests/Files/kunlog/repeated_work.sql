-- Queries across shards fetch no more than they need.
CREATE TABLE buyer (id int PRIMARY KEY) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE sale (id int PRIMARY KEY, buyer int NOT NULL) WITH (shard = 2, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON sale (buyer);
--> CREATE INDEX
INSERT INTO buyer SELECT generate_series(1, 300);
--> INSERT 0 300
INSERT INTO sale SELECT g, g % 300 + 1 FROM generate_series(1, 3000) g WHERE g % 300 <> 2;
--> INSERT 0 2990
ANALYZE buyer, sale;
--> ANALYZE
CREATE FUNCTION rows_read(query text) RETURNS int LANGUAGE plpgsql AS $$
  DECLARE line text; total int := 0;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP
      total := total + coalesce(substring(line FROM 'Rows Read: (\d+)')::int, 0);
    END LOOP;
    RETURN total;
  END $$;
--> CREATE FUNCTION
-- Left joins drop no row, so a page needs no spare buyers.
SELECT rows_read('SELECT b.id, count(s.id) FROM buyer b LEFT JOIN sale s ON s.buyer = b.id GROUP BY b.id ORDER BY b.id LIMIT 4');
--> [rows_read int4]
--> 34
SELECT b.id, count(s.id) FROM buyer b LEFT JOIN sale s ON s.buyer = b.id GROUP BY b.id ORDER BY b.id LIMIT 3 OFFSET 1;
--> [id int4 | count int8]
--> 2 | 10
--> 3 | 0
--> 4 | 10
SELECT b.id, s.id FROM buyer b LEFT JOIN sale s ON s.buyer = b.id AND s.id < 400 ORDER BY b.id, s.id LIMIT 4 OFFSET 1;
--> [id int4 | id int4]
--> 2 | 1
--> 2 | 301
--> 3 | NULL
--> 4 | 3
-- The runs of a query with lookups share one call of a stable function.
CREATE FUNCTION first_buyers() RETURNS SETOF int STABLE SECURITY DEFINER LANGUAGE sql AS 'SELECT id FROM buyer WHERE id IN (1, 2)';
--> CREATE FUNCTION
SELECT rows_read('SELECT id FROM sale WHERE buyer = ANY (ARRAY(SELECT first_buyers()))');
--> [rows_read int4]
--> 22
SELECT count(*) FROM sale WHERE buyer = ANY (ARRAY(SELECT first_buyers()));
--> [count int8]
--> 20
