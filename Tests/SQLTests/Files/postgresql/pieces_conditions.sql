-- Spellings of conditions that select partitions, pieces and entries of global indexes.
CREATE TABLE item (id int PRIMARY KEY, code text UNIQUE, serial bigint UNIQUE, a int, b int, UNIQUE (a, b));
--> CREATE TABLE
INSERT INTO item SELECT g, nullif('c' || g, 'c9'), 9007199254740990 + g, nullif(g / 2, 3), g % 2 FROM generate_series(-3, 12) g;
--> INSERT 0 16
CREATE TABLE price (amount numeric PRIMARY KEY, note text);
--> CREATE TABLE
INSERT INTO price SELECT g / 2.0, 'p' || g FROM generate_series(1, 12) g;
--> INSERT 0 12
-- unpartitioned: its unique indexes lack the key
CREATE TABLE account (id int PRIMARY KEY, email text, state text, closed date);
--> CREATE TABLE
CREATE UNIQUE INDEX ON account (lower(email)) WHERE closed IS NULL;
--> CREATE INDEX
CREATE UNIQUE INDEX ON account (email) WHERE state IN ('new', 'open');
--> CREATE INDEX
INSERT INTO account SELECT g, 'M' || g / 2, CASE g % 2 WHEN 0 THEN 'open' ELSE 'gone' END, CASE g % 2 WHEN 1 THEN date '2020-01-01' END
  FROM generate_series(1, 12) g;
--> INSERT 0 12
SELECT id FROM item WHERE id = 7.0 OR id = 7.5 OR id = -2.0 OR id = 'NaN'::numeric;
--> [id int4]
--> -2
--> 7
SELECT id FROM item WHERE id IN (1.0, 2.5, NULL, 1e30, 11);
--> [id int4]
--> 1
--> 11
SELECT id FROM item WHERE id = 7::float8;
--> [id int4]
--> 7
SELECT id FROM item WHERE id > -1.5 AND id < 1.5;
--> [id int4]
--> -1
--> 0
--> 1
SELECT id FROM item WHERE id = 3 + 4;
--> [id int4]
--> 7
SELECT id FROM item WHERE id = ANY (ARRAY[1 + 1, 5, NULL]);
--> [id int4]
--> 2
--> 5
SELECT id FROM item WHERE serial = 9007199254740992::float8;
--> [id int4]
--> 2
--> 3
SELECT id FROM item WHERE serial = 9007199254740993.0;
--> [id int4]
--> 3
SELECT id FROM item WHERE id IN (VALUES (1), (8), (NULL));
--> [id int4]
--> 1
--> 8
SELECT id FROM item WHERE id NOT IN (VALUES (1), (8)) AND id BETWEEN 0 AND 9;
--> [id int4]
--> 0
--> 2
--> 3
--> 4
--> 5
--> 6
--> 7
--> 9
SELECT id FROM item WHERE id IN (VALUES (1), (a + 4));
--> [id int4]
--> 1
--> 8
SELECT id FROM item WHERE (a, b) IN (VALUES (1, 1), (2, 0), (NULL, 0));
--> [id int4]
--> 3
--> 4
SELECT id FROM item WHERE (id, code) IN (VALUES (4, 'c4'), (5, 'c6'));
--> [id int4]
--> 4
SELECT id FROM item WHERE (code, b) IN (VALUES ('c4', 0), ('c5', 0));
--> [id int4]
--> 4
SELECT id FROM item WHERE (a, b) > (5, 0);
--> [id int4]
--> 11
--> 12
SELECT i.id, j.id FROM item i LEFT JOIN item j ON j.id = i.a AND i.id IN (VALUES (4)) WHERE i.id BETWEEN 3 AND 5;
--> [id int4 | id int4]
--> 3 | NULL
--> 4 | 2
--> 5 | NULL
SELECT id FROM item WHERE code IS NOT DISTINCT FROM 'c4';
--> [id int4]
--> 4
SELECT id FROM item WHERE code IS NOT DISTINCT FROM NULL;
--> [id int4]
--> 9
SELECT id FROM item WHERE (code = 'c4' AND b = 0) OR (code = 'c5' AND b = 0) OR code = 'c' || 6;
--> [id int4]
--> 4
--> 6
SELECT amount FROM price WHERE amount = 2 OR amount = 2.500 OR amount = 1 + 2.0;
--> [amount numeric]
--> 2.0000000000000000
--> 2.5000000000000000
--> 3.0000000000000000
SELECT amount FROM price WHERE amount = ANY (ARRAY[]::numeric[]);
--> [amount numeric]
SELECT amount FROM price WHERE amount IN (VALUES (2), (4.50));
--> [amount numeric]
--> 2.0000000000000000
--> 4.5000000000000000
PREPARE by_id (int) AS SELECT count(*) FROM item WHERE $1 IS NULL OR id = $1;
--> PREPARE
EXECUTE by_id (5);
--> [count int8]
--> 1
EXECUTE by_id (NULL);
--> [count int8]
--> 16
PREPARE by_code (text, int) AS SELECT count(*) FROM item WHERE ($1 IS NULL OR code = $1) AND ($2 IS NULL OR b = $2);
--> PREPARE
EXECUTE by_code ('c5', NULL);
--> [count int8]
--> 1
EXECUTE by_code (NULL, 1);
--> [count int8]
--> 6
EXECUTE by_code (NULL, NULL);
--> [count int8]
--> 16
PREPARE by_pair (int, int) AS SELECT count(*) FROM item WHERE a = coalesce($1, a) AND CASE WHEN $2 >= 0 THEN b = $2 ELSE true END;
--> PREPARE
EXECUTE by_pair (2, 1);
--> [count int8]
--> 1
EXECUTE by_pair (2, -1);
--> [count int8]
--> 2
EXECUTE by_pair (NULL, 1);
--> [count int8]
--> 5
PREPARE same_code (text) AS SELECT id FROM item WHERE code IS NOT DISTINCT FROM $1;
--> PREPARE
EXECUTE same_code ('c5');
--> [id int4]
--> 5
EXECUTE same_code (NULL);
--> [id int4]
--> 9
PREPARE quotient (int) AS SELECT count(*) FROM item WHERE $1 = 0 OR id = 12 / nullif($1, 0);
--> PREPARE
EXECUTE quotient (0);
--> [count int8]
--> 16
EXECUTE quotient (4);
--> [count int8]
--> 1
PREPARE mark (text) AS UPDATE item SET serial = serial + 0 WHERE $1 IS NULL OR code = $1;
--> PREPARE
EXECUTE mark ('c5');
--> UPDATE 1
EXECUTE mark (NULL);
--> UPDATE 16
UPDATE item SET serial = serial + 0 WHERE a = 2 AND b > (SELECT 0) RETURNING id;
--> [id int4]
--> 5
--> UPDATE 1
SELECT id FROM item WHERE a = 2 AND b < (SELECT 1) FOR UPDATE;
--> [id int4]
--> 4
SELECT id FROM item WHERE id = (SELECT a * 2) AND code = (SELECT 'c' || id) AND a = (SELECT (SELECT max(a) FROM item));
--> [id int4]
--> 12
UPDATE item SET b = b WHERE code = (SELECT (SELECT max(code) FROM item)) OR code = (SELECT 'c1' WHERE false) RETURNING id;
--> [id int4]
--> 8
--> UPDATE 1
SELECT id FROM item WHERE id::text = '99999999999' OR id::text = '7' OR id::text = '-1' OR id::text = '08' OR id::text = 'x';
--> [id int4]
--> -1
--> 7
SELECT id FROM item WHERE serial::text IN ('9007199254740993', '99999999999999999999');
--> [id int4]
--> 3
SELECT id FROM item WHERE serial::text = '99999999999999999999';
--> [id int4]
DELETE FROM item WHERE (id, b) IN (VALUES (10, 0), (11, 0)) RETURNING id;
--> [id int4]
--> 10
--> DELETE 1
-- A partial index has only some of the rows.
SELECT id FROM account WHERE lower(email) = lower('M' || 2) AND closed IS NULL;
--> [id int4]
--> 4
SELECT id FROM account WHERE lower(email) = 'm2';
--> [id int4]
--> 4
--> 5
PREPARE by_state (text) AS SELECT id FROM account WHERE email = 'M2' AND state = $1;
--> PREPARE
EXECUTE by_state ('open');
--> [id int4]
--> 4
EXECUTE by_state ('gone');
--> [id int4]
--> 5
PREPARE by_email (text) AS SELECT count(*) FROM account WHERE ($1 IS NULL OR lower(email) = $1) AND closed IS NULL;
--> PREPARE
EXECUTE by_email ('m2');
--> [count int8]
--> 1
EXECUTE by_email (NULL);
--> [count int8]
--> 6
-- Trailing blanks count in a text that is compared with a padded key.
CREATE TABLE listed_codes (k char(4)) PARTITION BY LIST (k);
--> CREATE TABLE
CREATE TABLE listed_codes_ab PARTITION OF listed_codes FOR VALUES IN ('ab');
--> CREATE TABLE
CREATE TABLE listed_codes_rest PARTITION OF listed_codes DEFAULT;
--> CREATE TABLE
CREATE TABLE ranged_codes (k char(4)) PARTITION BY RANGE (k);
--> CREATE TABLE
CREATE TABLE ranged_codes_low PARTITION OF ranged_codes FOR VALUES FROM (MINVALUE) TO ('ab');
--> CREATE TABLE
CREATE TABLE ranged_codes_high PARTITION OF ranged_codes FOR VALUES FROM ('ab') TO (MAXVALUE);
--> CREATE TABLE
INSERT INTO listed_codes VALUES ('aa'), ('ab'), ('ac');
--> INSERT 0 3
INSERT INTO ranged_codes VALUES ('aa'), ('ab'), ('ac');
--> INSERT 0 3
SELECT count(*) FROM listed_codes WHERE k < 'ab '::text;
--> [count int8]
--> 2
SELECT count(*) FROM ranged_codes WHERE k < 'ab '::text;
--> [count int8]
--> 2
SELECT count(*) FROM ranged_codes WHERE k < 'ab ';
--> [count int8]
--> 1
SELECT count(*) FROM ranged_codes WHERE k >= 'ab '::text;
--> [count int8]
--> 1
SELECT count(*) FROM ranged_codes WHERE k BETWEEN 'aa '::varchar AND 'ab '::varchar;
--> [count int8]
--> 2
SELECT count(*) FROM listed_codes WHERE k = 'ab '::text;
--> [count int8]
--> 0
SELECT count(*) FROM listed_codes WHERE k LIKE 'ab %';
--> [count int8]
--> 1
SELECT count(*) FROM ranged_codes WHERE k LIKE 'ab %';
--> [count int8]
--> 1
