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
