-- Changes that a stored expression cannot follow are refused with 0A000.
CREATE FUNCTION kind(x anyelement) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'DECLARE n int := 1; BEGIN RETURN n; END';
CREATE VIEW kinds AS SELECT kind(1);
CREATE FUNCTION kind(x int) RETURNS int LANGUAGE sql AS 'SELECT 2';
CREATE FUNCTION twice(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x * 2';
CREATE TABLE item (id int CHECK (twice(id) > 0)) PARTITION BY LIST (id);
CREATE OR REPLACE FUNCTION twice(x int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN x := -x; RETURN x; END';
CREATE INDEX ON item (kind(item));
