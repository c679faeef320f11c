-- A rename changes the column in checks and generated columns, but no function or constant of that name.
CREATE TABLE visit (id int PRIMARY KEY, year int, date date, tag varchar(20),
  age int AS (YEAR(Date) - Year) STORED,
  CONSTRAINT known CHECK (Tag NOT IN ('tag', 'year') AND year <= YEAR(date)));
--> OK
ALTER TABLE visit RENAME COLUMN year TO born;
--> OK
ALTER TABLE visit RENAME COLUMN date TO `order`;
--> OK
ALTER TABLE visit RENAME COLUMN tag TO Label;
--> OK
INSERT INTO visit (id, born, `order`, label) VALUES (1, 2000, '2020-01-01', 'Label');
--> OK, 1 affected
INSERT INTO visit (id, born, `order`, label) VALUES (2, 2000, '2020-01-01', 'tag');
--> ERROR 4025 23000: CONSTRAINT `known` failed for `compat`.`visit`
INSERT INTO visit (id, born, `order`, label) VALUES (3, 2021, '2020-01-01', 'x');
--> ERROR 4025 23000: CONSTRAINT `known` failed for `compat`.`visit`
SELECT id, age FROM visit;
--> [id int | age int]
--> 1 | 20
