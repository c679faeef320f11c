-- Generated columns and defaults get the digits that a quotient does not show.
CREATE TABLE q (id int PRIMARY KEY, a int, f float AS (a / 3000) STORED, d double AS (a / 3 * 100 / 7.5) STORED,
  c decimal(20,12) AS (a / 3 + 1) STORED, t varchar(30) AS (a / 3) STORED, e double DEFAULT (2 / 3));
--> OK
INSERT INTO q (id, a) VALUES (1, 2), (2, -200), (3, NULL);
--> OK, 3 affected
SELECT f + 0e0 AS f, d, c, t, e FROM q ORDER BY id;
--> [f double | d double | c decimal | t text | e double]
--> 0.0006666660192422569 | 8.88888888 | 1.666666666000 | 0.666666666 | 0.666666666
--> -0.06666666269302368 | -888.88888888 | -65.666666666000 | -66.666666666 | 0.666666666
--> NULL | NULL | NULL | NULL | 0.666666666
-- Definitions can hold zero bytes.
CREATE TABLE z (id int PRIMARY KEY, v varchar(5) DEFAULT 'a\0b', g varchar(9) AS (concat(v, '\0')) STORED, CHECK (v <> 'x\0y'));
--> OK
INSERT INTO z (id) VALUES (1);
--> OK, 1 affected
INSERT INTO z (id, v) VALUES (2, 'x\0y');
--> ERROR 4025 23000: CONSTRAINT `CONSTRAINT_1` failed for `compat`.`z`
ALTER TABLE z ADD w char(3) NOT NULL DEFAULT '\0 ';
--> OK
SELECT id, hex(v), hex(g), hex(w) FROM z;
--> [id int | hex(v) text | hex(g) text | hex(w) text]
--> 1 | 610062 | 61006200 | 00
