-- Constraints and savepoints keep names of 64 characters.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, parent int,
  CONSTRAINT a_constraint_whose_name_has_sixty_four_characters_as_in_django_1 FOREIGN KEY (parent) REFERENCES parent (id),
  CONSTRAINT b_constraint_whose_name_has_sixty_four_characters_as_in_django_1 CHECK (id > 0));
SELECT constraint_name AS name FROM information_schema.table_constraints WHERE table_schema = database() AND table_name = 'child';
ALTER TABLE child DROP FOREIGN KEY a_constraint_whose_name_has_sixty_four_characters_as_in_django_2;
ALTER TABLE child DROP FOREIGN KEY a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
ALTER TABLE child DROP INDEX a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
ALTER TABLE child DROP CONSTRAINT b_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
BEGIN;
SAVEPOINT a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
INSERT INTO child VALUES (0, 9);
SAVEPOINT a_constraint_whose_name_has_sixty_four_characters_as_in_django_2;
ROLLBACK TO a_constraint_whose_name_has_sixty_four_characters_as_in_django_1;
COMMIT;
SELECT count(*) FROM child;
