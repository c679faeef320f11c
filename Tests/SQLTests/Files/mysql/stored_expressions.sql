-- A rename changes the column in checks and generated columns, but no function or constant of that name.
CREATE TABLE visit (id int PRIMARY KEY, year int, date date, tag varchar(20),
  age int AS (YEAR(Date) - Year) STORED,
  CONSTRAINT known CHECK (Tag NOT IN ('tag', 'year') AND year <= YEAR(date)));
ALTER TABLE visit RENAME COLUMN year TO born;
ALTER TABLE visit RENAME COLUMN date TO `order`;
ALTER TABLE visit RENAME COLUMN tag TO Label;
INSERT INTO visit (id, born, `order`, label) VALUES (1, 2000, '2020-01-01', 'Label');
INSERT INTO visit (id, born, `order`, label) VALUES (2, 2000, '2020-01-01', 'tag');
INSERT INTO visit (id, born, `order`, label) VALUES (3, 2021, '2020-01-01', 'x');
SELECT id, age FROM visit;
