-- Where a function that shards cannot run is refused with 0A000.
CREATE TABLE rate (id int PRIMARY KEY, factor int);
CREATE FUNCTION factor_of(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT factor FROM rate WHERE id = x';
CREATE FUNCTION scaled(x int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN x := x * factor_of(x); RETURN x; END';
CREATE FUNCTION next_of(rate int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN rate := rate + 1; RETURN rate; END';
CREATE TABLE item (id int) PARTITION BY LIST (id);
CREATE TABLE item_1 PARTITION OF item FOR VALUES IN (1);
CREATE INDEX ON item (factor_of(id));
ALTER TABLE item ADD COLUMN price int GENERATED ALWAYS AS (scaled(id)) STORED;
CREATE INDEX ON item_1 (next_of(id));
CREATE TABLE other (id int) PARTITION BY LIST (next_of(id));
ALTER TABLE rate ADD EXCLUDE (next_of(id) WITH =);
-- A variable may have the name of a table. Clients cannot name the hidden column.
CREATE INDEX ON item (next_of(id));
SELECT _kunlog_value_1 FROM item;
UPDATE item SET _kunlog_value_1 = NULL;
