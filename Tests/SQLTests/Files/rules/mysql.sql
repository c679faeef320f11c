-- The tables for the rules in MySQL's dialect.
CREATE TABLE visit (id int PRIMARY KEY, name varchar(20), page int);
INSERT INTO visit WITH RECURSIVE n (g) AS (SELECT 1 UNION ALL SELECT g + 1 FROM n WHERE g < 60) SELECT g, 'a', g % 7 FROM n;
-- The tables above are split.
CREATE TABLE item (id int PRIMARY KEY, parent int, kind int, name varchar(20), KEY by_parent (parent, kind));
