-- Foreign keys and views outlive the table that they name, and hold again whichever session creates it.
CREATE TABLE country (id int PRIMARY KEY, size int);
--> OK
-- unpartitioned: it gets another name
CREATE TABLE city (id int PRIMARY KEY, country int, FOREIGN KEY (country) REFERENCES country (id) ON DELETE CASCADE);
--> OK
CREATE VIEW countries AS SELECT * FROM country;
--> OK
CREATE VIEW total AS SELECT count(*) AS n FROM countries;
--> OK
CREATE VIEW unwanted AS SELECT id FROM country;
--> OK
INSERT INTO country VALUES (1, 10);
--> OK, 1 affected
INSERT INTO city VALUES (1, 1);
--> OK, 1 affected
SET foreign_key_checks = 0;
--> OK
DROP TABLE country;
--> OK
CREATE TABLE port (id int PRIMARY KEY, country int, owner int, FOREIGN KEY (country) REFERENCES country (id),
  CONSTRAINT owned FOREIGN KEY (owner) REFERENCES country (id));
--> OK
-- session: b
INSERT INTO city VALUES (2, 99);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`city`, CONSTRAINT `city_ibfk_1` FOREIGN KEY 
INSERT INTO city (id) VALUES (2);
--> OK, 1 affected
RENAME TABLE city TO town;
--> OK
ALTER TABLE port DROP FOREIGN KEY owned;
--> OK
DROP VIEW unwanted;
--> OK
CREATE TABLE country (size int, secret int, id int PRIMARY KEY);
--> OK
INSERT INTO country VALUES (10, 7, 1);
--> OK, 1 affected
INSERT INTO town VALUES (3, 99);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`town`, CONSTRAINT `town_ibfk_1` FOREIGN KEY 
INSERT INTO port VALUES (1, 99, NULL);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`port`, CONSTRAINT `port_ibfk_1` FOREIGN KEY 
INSERT INTO port VALUES (1, NULL, 99);
--> OK, 1 affected
SELECT * FROM countries;
--> [id int | size int]
--> 1 | 10
SELECT * FROM unwanted;
--> ERROR 1146 42S02: Table 'compat.unwanted' doesn't exist
DELETE FROM country;
--> OK, 1 affected
SELECT * FROM town;
--> [id int | country]
--> 2 | NULL
RENAME TABLE country TO former;
--> OK
-- session: main
RENAME TABLE former TO country;
--> OK
SELECT * FROM total;
--> [n int]
--> 0

-- While the table is missing, the foreign key is shown, and no write adds a reference.
SET foreign_key_checks = 0;
--> OK
-- unpartitioned: its definition is shown
CREATE TABLE dock (id int PRIMARY KEY, fleet int, CONSTRAINT serves FOREIGN KEY (fleet) REFERENCES fleet (id) ON DELETE CASCADE);
--> OK
CREATE TABLE ship (id int PRIMARY KEY, fleet int, crew int, FOREIGN KEY (fleet) REFERENCES fleet (id));
--> OK
INSERT INTO ship VALUES (1, 7, 0);
--> OK, 1 affected
SET foreign_key_checks = 1;
--> OK
SHOW CREATE TABLE dock;
--> [Table text | Create Table text]
--> dock | "CREATE TABLE `dock` (\n  `id` int(11) NOT NULL,\n  `fleet` int(11) DEFAULT NULL,\n  PRIMARY KEY (`id`),\n  KEY `serves` (`fleet`),\n  CONSTRAINT `serves` FOREIGN KEY (`fleet`) REFERENCES `fleet` (`id`) ON DELETE CASCADE\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
SELECT constraint_name AS name, referenced_table_name AS parent, delete_rule AS action, unique_constraint_name IS NULL AS missing
  FROM information_schema.referential_constraints WHERE constraint_schema = database() AND table_name = 'dock';
--> [name text | parent text | action text | missing int]
--> serves | fleet | CASCADE | 1
INSERT INTO ship VALUES (2, NULL, 0);
--> OK, 1 affected
UPDATE ship SET fleet = 7 WHERE id = 2;
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`ship`, CONSTRAINT `ship_ibfk_1` FOREIGN KEY 
UPDATE ship SET fleet = 7, crew = 1 WHERE id = 1;
--> OK, 1 affected
INSERT INTO ship (id) VALUES (1) ON DUPLICATE KEY UPDATE crew = 2;
--> OK, 2 affected
INSERT INTO ship (id) VALUES (1) ON DUPLICATE KEY UPDATE fleet = 8;
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`ship`, CONSTRAINT `ship_ibfk_1` FOREIGN KEY 
CREATE TABLE launch (id int PRIMARY KEY, fleet int);
--> OK
CREATE TRIGGER launched AFTER INSERT ON launch FOR EACH ROW INSERT INTO ship VALUES (NEW.id, NEW.fleet, 0);
--> OK
INSERT INTO launch VALUES (3, 7);
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`ship`, CONSTRAINT `ship_ibfk_1` FOREIGN KEY 
INSERT INTO launch VALUES (3, NULL);
--> OK, 1 affected
CREATE TRIGGER joins BEFORE UPDATE ON ship FOR EACH ROW SET NEW.fleet = 7;
--> OK
UPDATE ship SET crew = crew + 1 WHERE id = 1;
--> OK, 1 affected
UPDATE ship SET crew = crew + 1 WHERE id = 2;
--> ERROR 1452 23000: Cannot add or update a child row: a foreign key constraint fails (`compat`.`ship`, CONSTRAINT `ship_ibfk_1` FOREIGN KEY 
SELECT * FROM ship;
--> [id int | fleet int | crew int]
--> 1 | 7 | 3
--> 2 | NULL | 0
--> 3 | NULL | 0
-- A view stays listed without its table, so a dump reports it.
CREATE TABLE lost (a int);
--> OK
CREATE VIEW lost_view AS SELECT a FROM lost;
--> OK
DROP TABLE lost;
--> OK
SHOW FULL TABLES LIKE 'lost%';
--> [Tables_in_compat (lost%) text | Table_type text]
--> lost_view | VIEW
SELECT security_type FROM information_schema.views WHERE table_schema = database() AND table_name = 'lost_view';
--> [security_type text]
--> DEFINER
SELECT * FROM lost_view;
--> ERROR 1356 HY000: View 'compat.lost_view' references invalid table(s) or column(s) or function(s) or definer/invoker of view lack rights t
SHOW FIELDS FROM lost_view;
--> ERROR 1356 HY000: View 'compat.lost_view' references invalid table(s) or column(s) or function(s) or definer/invoker of view lack rights t
LOCK TABLES lost_view READ;
--> ERROR 1356 HY000: View 'compat.lost_view' references invalid table(s) or column(s) or function(s) or definer/invoker of view lack rights t
DROP VIEW lost_view;
--> OK
SHOW FULL TABLES LIKE 'lost%';
--> [Tables_in_compat (lost%) | Table_type]
