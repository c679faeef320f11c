-- Statistics objects: their definitions follow their tables, columns, functions, schemas and owners.
CREATE TABLE address (id int PRIMARY KEY, city text, zip int, floor int);
--> CREATE TABLE
CREATE FUNCTION region(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN $1 / 100; END';
--> CREATE FUNCTION
CREATE SCHEMA tuning;
--> CREATE SCHEMA
CREATE STATISTICS place ON zip, city FROM address;
--> CREATE STATISTICS
CREATE STATISTICS tuning.place (mcv, ndistinct) ON lower(city), (address.zip + 1), (floor) FROM address;
--> CREATE STATISTICS
CREATE STATISTICS regions ON (region(zip)) FROM address;
--> CREATE STATISTICS
CREATE STATISTICS place ON zip, floor FROM address;
--> ERROR 42710: statistics object "place" already exists
CREATE STATISTICS IF NOT EXISTS place ON zip, floor FROM address;
--> CREATE STATISTICS
CREATE STATISTICS bad ON zip FROM address;
--> ERROR 42P17: extended statistics require at least 2 columns
CREATE STATISTICS bad ON zip, zip FROM address;
--> ERROR 42701: duplicate column name in statistics definition
CREATE STATISTICS bad ON zip, street FROM address;
--> ERROR 42703: column "street" does not exist
CREATE STATISTICS bad (histogram) ON zip, city FROM address;
--> ERROR 42601: unrecognized statistics kind "histogram"
CREATE STATISTICS bad (mcv) ON (zip + 1) FROM address;
--> ERROR 0A000: when building statistics on a single expression, statistics kinds may not be specified
CREATE STATISTICS bad ON zip, ((SELECT 1)) FROM address;
--> ERROR 0A000: cannot use subquery in statistics expression
CREATE STATISTICS bad ON zip, sum(floor) FROM address;
--> ERROR 42803: aggregate functions are not allowed in statistics expressions
CREATE STATISTICS bad ON zip, city FROM address_pkey;
--> ERROR 42809: cannot define statistics for relation "address_pkey"
ALTER STATISTICS place SET STATISTICS 500;
--> ALTER STATISTICS
ALTER STATISTICS regions SET STATISTICS 0;
--> ALTER STATISTICS
ALTER STATISTICS tuning.place SET STATISTICS -1;
--> ALTER STATISTICS
ALTER STATISTICS place SET STATISTICS -2;
--> ERROR 22023: statistics target -2 is too low
ALTER STATISTICS IF EXISTS bad SET STATISTICS 1;
--> ALTER STATISTICS
COMMENT ON STATISTICS place IS 'a zip code has one city';
--> COMMENT
SELECT stxname, stxrelid::regclass, stxstattarget, stxkeys, stxkind, pg_get_statisticsobjdef(oid) AS definition,
  pg_get_statisticsobjdef_expressions(oid) AS expressions, pg_statistics_obj_is_visible(oid) AS visible,
  obj_description(oid, 'pg_statistic_ext') FROM pg_statistic_ext;
--> [stxname name | stxrelid regclass | stxstattarget int4 | stxkeys int2vector | stxkind "char"[] | definition text | expressions text[] | visible bool | obj_description text]
--> place | address | -1 | 4 | {d,m,e} | CREATE STATISTICS tuning.place (ndistinct, mcv) ON floor, lower(city), (zip + 1) FROM address | {lower(city),"(zip + 1)"} | f | NULL
--> place | address | 500 | 2 3 | {d,f,m} | CREATE STATISTICS public.place ON city, zip FROM address | NULL | t | a zip code has one city
--> regions | address | 0 | "" | {e} | CREATE STATISTICS public.regions ON region(zip) FROM address | {region(zip)} | t | NULL
CREATE TABLE former (LIKE address INCLUDING ALL);
--> CREATE TABLE
SELECT pg_get_statisticsobjdef(oid), obj_description(oid, 'pg_statistic_ext') FROM pg_statistic_ext WHERE stxrelid = 'former'::regclass;
--> [pg_get_statisticsobjdef text | obj_description text]
--> CREATE STATISTICS public.former_city_zip_stat ON city, zip FROM former | a zip code has one city
--> CREATE STATISTICS public.former_expr_stat ON region(zip) FROM former | NULL
--> CREATE STATISTICS public.former_floor_expr_expr_stat (ndistinct, mcv) ON floor, lower(city), (zip + 1) FROM former | NULL
CREATE STATISTICS place ON zip, floor FROM former;
--> ERROR 42710: statistics object "place" already exists
DROP TABLE former;
--> DROP TABLE
ALTER STATISTICS tuning.place SET SCHEMA public;
--> ERROR 42710: statistics object "place" already exists in schema "public"
ALTER STATISTICS place RENAME TO regions;
--> ERROR 42710: statistics object "regions" already exists in schema "public"
ALTER STATISTICS place RENAME TO towns;
--> ALTER STATISTICS
ALTER TABLE address RENAME zip TO code;
--> ALTER TABLE
ALTER TABLE address ALTER city TYPE varchar(30);
--> ALTER TABLE
ALTER FUNCTION region RENAME TO district;
--> ALTER FUNCTION
BEGIN;
--> BEGIN
DROP STATISTICS towns, regions;
--> DROP STATISTICS
ROLLBACK;
--> ROLLBACK
SELECT stxname, pg_get_statisticsobjdef_columns(oid) FROM pg_statistic_ext;
--> [stxname name | pg_get_statisticsobjdef_columns text]
--> place | floor, lower(city::text), (code + 1)
--> regions | district(code)
--> towns | city, code
DROP FUNCTION district;
--> ERROR 2BP01: cannot drop function district(integer) because other objects depend on it
DROP FUNCTION district CASCADE;
--> DROP FUNCTION
DROP SCHEMA tuning;
--> ERROR 2BP01: cannot drop schema tuning because other objects depend on it
DROP SCHEMA tuning CASCADE;
--> DROP SCHEMA
CREATE ROLE tuner;
--> CREATE ROLE
CREATE STATISTICS floors ON code, floor FROM address;
--> CREATE STATISTICS
ALTER STATISTICS floors OWNER TO tuner;
--> ALTER STATISTICS
SET ROLE tuner;
--> SET
DROP STATISTICS towns;
--> ERROR 42501: must be owner of statistics object towns
RESET ROLE;
--> RESET
DROP ROLE tuner;
--> ERROR 2BP01: role "tuner" cannot be dropped because some objects depend on it
DROP OWNED BY tuner;
--> DROP OWNED
ALTER STATISTICS towns OWNER TO tuner;
--> ALTER STATISTICS
REASSIGN OWNED BY tuner TO abc;
--> REASSIGN OWNED
DROP ROLE tuner;
--> DROP ROLE
SELECT stxname, stxowner::regrole FROM pg_statistic_ext;
--> [stxname name | stxowner type 4096]
--> towns | abc
ALTER TABLE address DROP city;
--> ALTER TABLE
DROP STATISTICS towns;
--> ERROR 42704: statistics object "towns" does not exist
DROP STATISTICS IF EXISTS towns, tuning.place;
--> DROP STATISTICS
CREATE STATISTICS floors (dependencies) ON code, (floor * 2) FROM address;
--> CREATE STATISTICS
SELECT stxkeys FROM pg_statistic_ext;
--> [stxkeys int2vector]
--> 3
