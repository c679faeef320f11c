-- Constraints and savepoints keep names of 64 characters.
CREATE TABLE parent (id int PRIMARY KEY);
--> OK
CREATE TABLE child (id int PRIMARY KEY, parent int,
  CONSTRAINT a_constraint_whose_name_has_sixty_four_characters_as_in_django_1 FOREIGN KEY (parent) REFERENCES parent (id),
  CONSTRAINT b_constraint_whose_name_has_sixty_four_characters_as_in_django_1 CHECK (id > 0));
--> OK
SELECT constraint_name AS name FROM information_schema.table_constraints WHERE table_schema = database() AND table_name = 'child';
--> [name text]
--> PRIMARY
--> a_constraint_whose_name_has_sixty_four_characters_as_in_django_1
--> b_constraint_whose_name_has_sixty_four_characters_as_in_django_1
ALTER TABLE child DROP FOREIGN KEY a_constraint_whose_name_has_sixty_four_characters_as_in_django_2;
--> ERROR 1091 42000: Can't DROP FOREIGN KEY `a_constraint_whose_name_has_sixty_four_characters_as_in_django_2`; check that it exists
ALTER TABLE child DROP FOREIGN KEY a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
--> OK
ALTER TABLE child DROP INDEX a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
--> OK
ALTER TABLE child DROP CONSTRAINT b_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
--> OK
BEGIN;
--> OK
SAVEPOINT a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
--> OK
INSERT INTO child VALUES (0, 9);
--> OK, 1 affected
SAVEPOINT a_constraint_whose_name_has_sixty_four_characters_as_in_django_2;
--> OK
ROLLBACK TO a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
--> OK
COMMIT;
--> OK
SELECT count(*) FROM child;
--> [count(*) int]
--> 0
