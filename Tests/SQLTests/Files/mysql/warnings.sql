-- What a statement has changed or skipped, and safe updates.
CREATE TABLE sale (id int PRIMARY KEY, amount decimal(4,2), name varchar(3), small tinyint);
INSERT IGNORE INTO sale VALUES (1, 1000, 'abcd', 'x'), (1, 2, NULL, 1), (2, 1, 'a', '12x');
SELECT @@warning_count;
INSERT IGNORE INTO sale SELECT id + 1, amount, name, small FROM sale ORDER BY id;
SELECT @@warning_count;
INSERT INTO sale (id, small, amount) VALUES (4, id * 2, small + id);
SELECT @@warning_count;
SELECT * FROM sale ORDER BY id;
SET sql_safe_updates = 1;
DELETE FROM sale;
UPDATE sale SET small = 0 WHERE name = 'a';
UPDATE sale SET small = 0 WHERE id = 1 AND name = 'a';
DELETE FROM sale WHERE name = 'none' LIMIT 1;
SET sql_safe_updates = 0;
SELECT is_used_lock('tidy'), get_lock('tidy', 0), is_used_lock('tidy') = connection_id(), release_lock('tidy');
CREATE TABLE note (id int PRIMARY KEY, made timestamp NOT NULL DEFAULT CURRENT_TIMESTAMP);
INSERT INTO note VALUES (1, NULL);
SELECT made > '2020-01-01' FROM note;
