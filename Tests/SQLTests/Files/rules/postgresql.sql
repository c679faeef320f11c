-- The tables for the rules in PostgreSQL's dialect.
CREATE TABLE visit (id int PRIMARY KEY, author int, page int) WITH (shard = 1, autovacuum_enabled = off);
INSERT INTO visit SELECT g, g % 200, g % 7 FROM generate_series(1, 60) g;
-- The tables above are split.
CREATE TABLE author (id int PRIMARY KEY, town text, born int) WITH (shard = 1);
CREATE TABLE shelf (id int PRIMARY KEY, author int, size int) WITH (shard = 1);
CREATE INDEX shelf_by_author ON shelf (author);
CREATE TABLE book (id int PRIMARY KEY, author int NOT NULL, pages int, sold date) WITH (shard = 2);
CREATE INDEX book_by_author ON book (author);
CREATE INDEX book_by_day ON book (sold, pages);
CREATE TABLE invoice (tenant int, id int, buyer int, PRIMARY KEY (tenant, id)) WITH (shard = 1);
CREATE INDEX invoice_by_buyer ON invoice (tenant, buyer, id);
CREATE TABLE sale (id int PRIMARY KEY, author int) PARTITION BY HASH (id) WITH (tablegroup = sales);
CREATE TABLE sale_0 PARTITION OF sale FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE sale_1 PARTITION OF sale FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE line (sale int, amount int) PARTITION BY HASH (sale) WITH (tablegroup = sales);
CREATE TABLE line_0 PARTITION OF line FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE line_1 PARTITION OF line FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE FUNCTION next_of(x int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN x := x + 1; RETURN x; END';
CREATE TABLE note (id int PRIMARY KEY, rank int) WITH (shard = 1);
CREATE INDEX note_by_rank ON note (next_of(rank));
CREATE VIEW guarded WITH (security_barrier) AS SELECT id, size FROM shelf WHERE size > 5;
INSERT INTO author SELECT g, 'town' || g % 5, g % 50 FROM generate_series(1, 200) g;
INSERT INTO shelf SELECT g, 1 + g % 200, g FROM generate_series(1, 2000) g;
INSERT INTO book SELECT g, 1 + g % 200, g % 9, date '2026-01-01' + g % 2 FROM generate_series(1, 2000) g;
INSERT INTO invoice SELECT g % 2, g, g / 4 FROM generate_series(1, 2400) g;
ANALYZE visit, author, shelf, book, invoice;
