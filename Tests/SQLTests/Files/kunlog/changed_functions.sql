-- Changes that a stored expression cannot follow are refused with 0A000.
CREATE FUNCTION kind(x anyelement) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'DECLARE n int := 1; BEGIN RETURN n; END';
--> CREATE FUNCTION
CREATE VIEW kinds AS SELECT kind(1);
--> CREATE VIEW
CREATE FUNCTION kind(x int) RETURNS int LANGUAGE sql AS 'SELECT 2';
--> ERROR 0A000: function kind(integer) would take the place of a function that view kinds calls
CREATE FUNCTION twice(x int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT x * 2';
--> CREATE FUNCTION
CREATE TABLE item (id int CHECK (twice(id) > 0)) PARTITION BY LIST (id);
--> CREATE TABLE
CREATE OR REPLACE FUNCTION twice(x int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN x := -x; RETURN x; END';
--> CREATE FUNCTION
CREATE DOMAIN small AS int CHECK (twice(VALUE) > 0);
--> ERROR 0A000: a function that only compute nodes can run in a domain's CHECK is not supported
CREATE INDEX ON item (kind(item));
--> ERROR 0A000: an index on the whole row of a partitioned table is not supported
