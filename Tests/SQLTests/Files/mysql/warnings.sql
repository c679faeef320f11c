-- What a statement has changed or skipped, and safe updates.
CREATE TABLE sale (id int PRIMARY KEY, amount decimal(4,2), name varchar(3), small tinyint);
--> OK
INSERT IGNORE INTO sale VALUES (1, 1000, 'abcd', 'x'), (1, 2, NULL, 1), (2, 1, 'a', '12x');
--> OK, 2 affected
SELECT @@warning_count;
--> [@@warning_count int]
--> 5
INSERT IGNORE INTO sale SELECT id + 1, amount, name, small FROM sale ORDER BY id;
--> OK, 1 affected
SELECT @@warning_count;
--> [@@warning_count int]
--> 1
INSERT INTO sale (id, small, amount) VALUES (4, id * 2, small + id);
--> OK, 1 affected
SELECT @@warning_count;
--> [@@warning_count int]
--> 0
SELECT * FROM sale ORDER BY id;
--> [id int | amount decimal | name text | small int]
--> 1 | 99.99 | abc | 0
--> 2 | 1.00 | a | 12
--> 3 | 1.00 | a | 12
--> 4 | 12.00 | NULL | 8
SET sql_safe_updates = 1;
--> OK
DELETE FROM sale;
--> ERROR 1175 HY000: You are using safe update mode and you tried to update a table without a WHERE that uses a KEY column
UPDATE sale SET small = 0 WHERE name = 'a';
--> ERROR 1175 HY000: You are using safe update mode and you tried to update a table without a WHERE that uses a KEY column
UPDATE sale SET small = 0 WHERE id = 1 AND name = 'a';
--> OK
DELETE FROM sale WHERE name = 'none' LIMIT 1;
--> OK
SET sql_safe_updates = 0;
--> OK
SELECT is_used_lock('tidy'), get_lock('tidy', 0), is_used_lock('tidy') = connection_id(), release_lock('tidy');
--> [is_used_lock('tidy') | get_lock('tidy', 0) int | is_used_lock('tidy') = connection_id() int | release_lock('tidy') int]
--> NULL | 1 | 1 | 1
CREATE TABLE note (id int PRIMARY KEY, made timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP);
--> OK
INSERT INTO note VALUES (1, NULL);
--> OK, 1 affected
SELECT made > '2020-01-01' FROM note;
--> [made > '2020-01-01' int]
--> 1
-- UPDATE, INSERT … SELECT and columns without a value.
SET sql_mode = '';
--> OK
CREATE TABLE lax (id int PRIMARY KEY, small tinyint NOT NULL, short varchar(3), wide int);
--> OK
INSERT INTO lax (id, wide) VALUES (1, 100), (2, 200), (3, 300);
--> OK, 3 affected
SELECT @@warning_count AS n;
--> [n int]
--> 1
UPDATE lax SET small = wide;
--> OK, 3 affected
SELECT @@warning_count AS n;
--> [n int]
--> 2
UPDATE lax SET small = 1, short = 'abc';
--> OK, 3 affected
SELECT @@warning_count AS n;
--> [n int]
--> 0
BEGIN;
--> OK
UPDATE lax SET wide = wide + 1;
--> OK, 3 affected
UPDATE lax SET short = concat('abc', id), wide = wide + 1 WHERE id < 3;
--> OK, 2 affected
SELECT @@warning_count AS n;
--> [n int]
--> 2
COMMIT;
--> OK
INSERT INTO lax SELECT id + 10, wide, NULL, 0 FROM lax;
--> OK, 3 affected
SELECT @@warning_count AS n;
--> [n int]
--> 2
SET sql_mode = 'STRICT_TRANS_TABLES';
--> OK
UPDATE IGNORE lax SET small = -wide WHERE id = 3;
--> OK, 1 affected
SELECT @@warning_count AS n;
--> [n int]
--> 1
SELECT * FROM lax;
--> [id int | small int | short text | wide int]
--> 1 | 1 | abc | 102
--> 11 | 102 | NULL | 0
--> 12 | 127 | NULL | 0
--> 13 | 127 | NULL | 0
--> 2 | 1 | abc | 202
--> 3 | -128 | abc | 301
SET sql_mode = '';
--> OK
ALTER TABLE lax MODIFY wide tinyint;
--> OK
SELECT @@warning_count AS n;
--> [n int]
--> 2
SELECT wide FROM lax;
--> [wide int]
--> 0
--> 0
--> 0
--> 102
--> 127
--> 127
