CREATE TABLE person (id int PRIMARY KEY, given varchar(9), name varchar(9));
--> OK
INSERT INTO person VALUES (1, 'Zoe', 'Abel'), (2, 'Al', 'Young');
--> OK, 2 affected
SELECT *, CONCAT(given, ' ', name) AS name FROM person ORDER BY name;
--> [id int | given text | name text | name text]
--> 2 | Al | Young | Al Young
--> 1 | Zoe | Abel | Zoe Abel
SELECT table_type FROM information_schema.tables WHERE table_schema = 'information_schema' AND table_name = 'COLUMNS';
--> [table_type text]
--> SYSTEM VIEW
