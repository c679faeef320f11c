CREATE TABLE item (id int PRIMARY KEY, shelf int, stock tinyint unsigned NOT NULL DEFAULT 7, size enum('small','large'),
  changed datetime ON UPDATE CURRENT_TIMESTAMP);
--> OK
CREATE TABLE shelf (id int PRIMARY KEY, room int);
--> OK
INSERT INTO item (id, shelf, stock) VALUES (1, 10, 5), (2, 20, 6), (3, 30, 7);
--> OK, 3 affected
INSERT INTO shelf VALUES (10, 1), (20, 2);
--> OK, 2 affected
-- A view's columns have other places and names than those of its table.
CREATE VIEW turned AS SELECT stock * 2 AS twice, stock AS amount, size, shelf, id FROM item;
--> OK
UPDATE turned SET amount = 9, shelf = shelf + twice - 18, size = 2 WHERE id = 1;
--> OK, 1 affected
UPDATE turned SET amount = 300 WHERE id = 2;
--> ERROR 1264 22003: Out of range value for column 'stock' at row 1
SELECT id, shelf, stock, size, changed IS NULL AS same FROM item;
--> [id int | shelf int | stock int | size text | same int]
--> 1 | 10 | 9 | large | 0
--> 2 | 20 | 6 | NULL | 1
--> 3 | 30 | 7 | NULL | 1
CREATE VIEW narrow AS SELECT id, stock FROM item WHERE id > 1;
--> OK
REPLACE INTO narrow VALUES (3, 1);
--> OK, 2 affected
-- Joins in and around views.
CREATE VIEW placed AS SELECT i.id, amount, twice, room FROM turned i JOIN shelf s ON s.id = i.shelf WHERE room < 2 AND twice > 0;
--> OK
UPDATE placed SET amount = amount + room;
--> OK, 1 affected
UPDATE placed SET twice = 1;
--> ERROR 1348 HY000: Column 'twice' is not updatable
UPDATE narrow JOIN shelf ON room = narrow.id SET stock = shelf.id;
--> OK, 1 affected
CREATE VIEW pairs AS SELECT i.id, stock, s.id AS shelf, room FROM item i, shelf s WHERE s.id = i.shelf;
--> OK
INSERT INTO pairs (room, shelf) VALUES (3, 30);
--> OK, 1 affected
UPDATE pairs SET room = 4 WHERE stock = 20;
--> OK, 1 affected
SELECT id, shelf, stock FROM item;
--> [id int | shelf int | stock int]
--> 1 | 10 | 10
--> 2 | 20 | 20
--> 3 | NULL | 1
DELETE narrow FROM narrow JOIN shelf ON room = narrow.id;
--> OK, 1 affected
SELECT id FROM item;
--> [id int]
--> 1
--> 2
SELECT * FROM shelf;
--> [id int | room int]
--> 10 | 1
--> 20 | 4
--> 30 | 3
CREATE VIEW totals AS SELECT shelf, count(*), 1, 1, 'shelf' FROM item GROUP BY shelf HAVING NOT (count(*) > 2 OR shelf IS NULL);
--> OK
UPDATE totals SET shelf = 1;
--> ERROR 1288 HY000: The target table totals of the UPDATE is not updatable
SELECT * FROM totals;
--> [shelf int | count(*) int | 1 int | My_exp_1 int | My_exp_shelf text]
--> 10 | 1 | 1 | 1 | shelf
--> 20 | 1 | 1 | 1 | shelf
-- The catalog.
SELECT column_name, column_type, is_nullable, column_default FROM information_schema.columns
  WHERE table_schema = 'compat' AND table_name = 'pairs';
--> [column_name text | column_type text | is_nullable text | column_default text]
--> id | int(11) | NO | NULL
--> room | int(11) | YES | "NULL"
--> shelf | int(11) | NO | NULL
--> stock | tinyint(3) unsigned | NO | 7
CREATE VIEW forms AS SELECT (1 + 2) * 3 % 2 AS a, 1 - (2 - 3) AS b, NOT 1 IN (2, 3) AS c, BINARY 'a' LIKE ('b' = 'c') AS d,
  '2020-01-01' + INTERVAL 1 DAY AS e, CASE 1 WHEN 2 THEN 'x' END AS f, s.* FROM shelf s WHERE id IN (SELECT shelf FROM item) LIMIT 1, 2;
--> OK
SELECT table_name, is_updatable, view_definition FROM information_schema.views
  WHERE table_schema = 'compat' AND table_name IN ('turned', 'placed', 'forms');
--> [table_name text | is_updatable text | view_definition text]
--> forms | NO | select (1 + 2) * 3 MOD 2 AS `a`,1 - (2 - 3) AS `b`,1 not in (2,3) AS `c`,cast('a' as char charset binary) like ('b' = 'c') AS `d`,'2020-01-01' + interval 1 day AS `e`,case 1 when 2 then 'x' end AS `f`,`s`.`id` AS `id`,`s`.`room` AS `room` from `compat`.`shelf` `s` where `s`.`id` in (select `compat`.`item`.`shelf` from `compat`.`item`) limit 1,2
--> placed | YES | select `i`.`id` AS `id`,`i`.`amount` AS `amount`,`i`.`twice` AS `twice`,`s`.`room` AS `room` from (`compat`.`turned` `i` join `compat`.`shelf` `s` on(`s`.`id` = `i`.`shelf`)) where `s`.`room` < 2 and `i`.`twice` > 0
--> turned | YES | select `compat`.`item`.`stock` * 2 AS `twice`,`compat`.`item`.`stock` AS `amount`,`compat`.`item`.`size` AS `size`,`compat`.`item`.`shelf` AS `shelf`,`compat`.`item`.`id` AS `id` from `compat`.`item`
