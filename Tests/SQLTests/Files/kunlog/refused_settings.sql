-- Settings that are accepted, but refuse the statements whose results they would change.
CREATE TABLE item (id int PRIMARY KEY, price money);
INSERT INTO item VALUES (1, '1000.5');
CREATE VIEW compared AS SELECT id = NULL AS same FROM item;
SELECT id = NULL FROM item;
SET transform_null_equals = on;
SELECT id = NULL FROM item;
CREATE VIEW later AS SELECT NULL = id AS same FROM item;
ALTER TABLE item ADD CHECK (NOT id = NULL);
CREATE INDEX ON item (id) WHERE price = NULL;
DO 'BEGIN IF 1 = NULL THEN END IF; END';
SELECT same, 1 = NULL::int, 1 <> NULL, 1 IN (NULL), CASE 1 WHEN NULL THEN 2 END FROM compared;
UPDATE item SET price = NULL WHERE id = 2;
SET lc_monetary = 'en_US.UTF-8';
SET lc_numeric = 'en_US.UTF-8';
SET lc_time = 'en_GB.UTF-8';
SELECT price, to_char(id * 1000, 'L9G999D9'), to_char(date '2024-05-01' + id, 'TMMonth') FROM item;
SET lc_monetary = 'de_DE.UTF-8';
SET lc_numeric = 'de_DE.UTF-8';
SET lc_time = 'de_DE.UTF-8';
SELECT to_char(id * 1000, '9,999.9'), to_char(date '2024-05-01' + id, 'FMMonth') FROM item;
SELECT to_char(id, 'L9') FROM item;
SELECT to_char(id, '9D9') FROM item;
SELECT to_date('Mai', 'TMMonth');
SELECT * FROM item;
SELECT price::text FROM item;
SELECT json_agg(item) FROM item;
INSERT INTO item VALUES (2, '1,50');
COPY item FROM STDIN;
2	-$2,000.00
\.
COPY item (id, price) TO STDOUT;
SET timezone_abbreviations = 'India';
SET standard_conforming_strings = off;
DO $$BEGIN PERFORM '\n'; END$$;
