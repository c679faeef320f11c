-- Generated columns and defaults get the digits that a quotient does not show.
CREATE TABLE q (id int PRIMARY KEY, a int, f float AS (a / 3000) STORED, d double AS (a / 3 * 100 / 7.5) STORED,
  c decimal(20,12) AS (a / 3 + 1) STORED, t varchar(30) AS (a / 3) STORED, e double DEFAULT (2 / 3));
INSERT INTO q (id, a) VALUES (1, 2), (2, -200), (3, NULL);
SELECT f + 0e0 AS f, d, c, t, e FROM q ORDER BY id;
-- Definitions can hold zero bytes.
CREATE TABLE z (id int PRIMARY KEY, v varchar(5) DEFAULT 'a\0b', g varchar(9) AS (concat(v, '\0')) STORED, CHECK (v <> 'x\0y'));
INSERT INTO z (id) VALUES (1);
INSERT INTO z (id, v) VALUES (2, 'x\0y');
ALTER TABLE z ADD w char(3) NOT NULL DEFAULT '\0 ';
SELECT id, hex(v), hex(g), hex(w) FROM z;
