-- Settings that are accepted, but refuse the statements whose results they would change.
CREATE TABLE item (id int PRIMARY KEY, price money);
--> CREATE TABLE
INSERT INTO item VALUES (1, '1000.5');
--> INSERT 0 1
CREATE VIEW compared AS SELECT id = NULL AS same FROM item;
--> CREATE VIEW
SELECT id = NULL FROM item;
--> [?column? bool]
--> NULL
SET transform_null_equals = on;
--> SET
SELECT id = NULL FROM item;
--> [?column? bool]
--> f
CREATE VIEW later AS SELECT NULL = id AS same FROM item;
--> ERROR 0A000: "= NULL" with transform_null_equals is not supported
ALTER TABLE item ADD CHECK (NOT id = NULL);
--> ERROR 0A000: "= NULL" with transform_null_equals is not supported
CREATE INDEX ON item (id) WHERE price = NULL;
--> ERROR 0A000: "= NULL" with transform_null_equals is not supported
DO 'BEGIN IF 1 = NULL THEN END IF; END';
--> DO
SELECT same, 1 = NULL::int, 1 <> NULL, 1 IN (NULL), CASE 1 WHEN NULL THEN 2 END FROM compared;
--> [same bool | ?column? bool | ?column? bool | ?column? bool | case int4]
--> NULL | NULL | NULL | NULL | NULL
UPDATE item SET price = NULL WHERE id = 2;
--> UPDATE 0
SET lc_monetary = 'en_US.UTF-8';
--> SET
SET lc_numeric = 'en_US.UTF-8';
--> SET
SET lc_time = 'en_GB.UTF-8';
--> SET
SELECT price, to_char(id * 1000, 'L9G999D9'), to_char(date '2024-05-01' + id, 'TMMonth') FROM item;
--> [price type 790 | to_char text | to_char text]
--> $1,000.50 | $ 1,000.0 | May
SET lc_monetary = 'de_DE.UTF-8';
--> SET
SET lc_numeric = 'de_DE.UTF-8';
--> SET
SET lc_time = 'de_DE.UTF-8';
--> SET
SELECT to_char(id * 1000, '9,999.9'), to_char(date '2024-05-01' + id, 'FMMonth') FROM item;
--> [to_char text | to_char text]
--> " 1,000.0" | May
SELECT to_char(id, 'L9') FROM item;
--> ERROR 0A000: the pattern L is not supported with this value of lc_monetary
SELECT to_char(id, '9D9') FROM item;
--> ERROR 0A000: the pattern D or G is not supported with this value of lc_numeric
SELECT to_date('Mai', 'TMMonth');
--> ERROR 0A000: the prefix TM is not supported with this value of lc_time
SELECT * FROM item;
--> ERROR 0A000: returning money is not supported with this value of lc_monetary
SELECT price::text FROM item;
--> ERROR 0A000: converting money is not supported with this value of lc_monetary
SELECT json_agg(item) FROM item;
--> ERROR 0A000: converting money is not supported with this value of lc_monetary
INSERT INTO item VALUES (2, '1,50');
--> ERROR 0A000: reading money is not supported with this value of lc_monetary
COPY item FROM STDIN;
2	-$2,000.00
\.
--> COPY 1
COPY item (id, price) TO STDOUT;
--> "1\x09$1,000.50"
--> "2\x09-$2,000.00"
--> COPY 2
SELECT price::numeric FROM item WHERE price = '-2000';
--> [price numeric]
--> -2000.00
SELECT set_config('DateStyle', 'German', true), (date '2024-05-01' + id)::text FROM item;
--> ERROR 0A000: changing "datestyle" is not supported while a condition of a running statement or cursor reads it
CREATE FUNCTION eastern() RETURNS int LANGUAGE plpgsql AS $$ BEGIN SET LOCAL TimeZone = 'Asia/Tokyo'; RETURN 1; END $$;
--> CREATE FUNCTION
SELECT eastern() FROM item WHERE (date '2024-05-01' + id)::timestamptz > '2024-01-01';
--> ERROR 0A000: changing "timezone" is not supported while a condition of a running statement or cursor reads it
SET standard_conforming_strings = off;
--> SET
DO $$BEGIN PERFORM '\n'; END$$;
--> ERROR 0A000: a backslash in a plain string is not supported while standard_conforming_strings is off
CREATE ROLE hashed PASSWORD 'md5a3556571e93b0d20722ba62be61e8c2d';
--> ERROR 0A000: MD5 hashes of passwords are not supported
