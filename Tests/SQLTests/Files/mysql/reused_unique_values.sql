-- A snapshot keeps the former owner of a unique value that its transaction has reused.
CREATE TABLE person (name varchar(9) PRIMARY KEY, mail varchar(9) UNIQUE);
--> OK
CREATE TABLE badge (number int NOT NULL UNIQUE, mail varchar(9) UNIQUE);
--> OK
INSERT INTO person VALUES ('ann', 'a'), ('bob', 'b'), ('cy', 'c'), ('di', 'd');
--> OK, 4 affected
INSERT INTO badge VALUES (1, 'a'), (2, 'b');
--> OK, 2 affected
START TRANSACTION WITH CONSISTENT SNAPSHOT;
--> OK
-- session: b
UPDATE person SET mail = 'new' WHERE name = 'ann';
--> OK, 1 affected
DELETE FROM person WHERE name > 'bob';
--> OK, 2 affected
DELETE FROM badge;
--> OK, 2 affected
-- session: main
UPDATE person SET mail = 'a' WHERE name = 'bob';
--> OK, 1 affected
SELECT * FROM person;
--> [name text | mail text]
--> ann | a
--> bob | a
--> cy | c
--> di | d
INSERT INTO person VALUES ('DI', 'c');
--> OK, 1 affected
SELECT * FROM person;
--> [name text | mail text]
--> DI | c
--> ann | a
--> bob | a
--> cy | c
INSERT INTO person VALUES ('ed', 'c');
--> ERROR 1062 23000: Duplicate entry 'c' for key 'mail'
INSERT INTO badge VALUES (1, 'b');
--> OK, 1 affected
SELECT * FROM badge;
--> [number int | mail text]
--> 1 | b
--> 2 | b
COMMIT;
--> OK
SELECT * FROM person;
--> [name text | mail text]
--> DI | c
--> ann | new
--> bob | a
