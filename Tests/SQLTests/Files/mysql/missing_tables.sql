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
