-- Strict mode checks all clauses of a query whose result is assigned or stored, but only the rows that reach them.
CREATE TABLE lot (id int PRIMARY KEY, size int, code varchar(9), shelf int);
--> OK
INSERT INTO lot VALUES (1, 2, '2', 1), (2, 0, 'x', 2), (3, 5, '3', 1);
--> OK, 3 affected
CREATE TABLE sale (id int PRIMARY KEY, amount int);
--> OK
INSERT INTO sale VALUES (1, 1), (3, 0);
--> OK, 2 affected
CREATE VIEW ratio AS SELECT id, size, 10 / size AS part FROM lot;
--> OK
CREATE FUNCTION one() RETURNS int RETURN 1;
--> OK
CREATE PROCEDURE clauses(wanted int) BEGIN
    DECLARE r, errors varchar(199) DEFAULT '';
    DECLARE CONTINUE HANDLER FOR SQLEXCEPTION SET errors = concat(errors, @step, ' ');
    SET @step = 'where', r = (SELECT count(*) FROM lot WHERE 1 / size > 0 AND shelf = wanted);
    SET @step = 'text', r = (SELECT count(*) FROM lot WHERE shelf = wanted AND code = 7);
    SET @step = 'or', r = (SELECT count(*) FROM lot WHERE size = 0 OR 1 / size > 0);
    SET @step = 'on', r = (SELECT count(*) FROM lot JOIN sale ON sale.id = lot.id AND size / amount WHERE shelf = wanted);
    SET @step = 'order', r = (SELECT id FROM lot WHERE shelf = wanted ORDER BY 1 / size LIMIT 1);
    SET @step = 'key', r = (SELECT count(*) FROM lot WHERE shelf = wanted GROUP BY 0 / size);
    SET @step = 'sum', r = (SELECT sum(1 / size) FROM lot WHERE shelf = wanted GROUP BY shelf);
    SET @step = 'having', r = (SELECT shelf FROM lot WHERE shelf = wanted GROUP BY shelf HAVING 1 / sum(size));
    SET @step = 'rejected', r = (SELECT 1 / sum(size) FROM lot GROUP BY shelf HAVING sum(size) > 0);
    SET @step = 'distinct', r = (SELECT DISTINCT 0 / size FROM lot WHERE shelf = wanted);
    SET @step = 'offset', r = (SELECT 1 / size FROM lot ORDER BY id LIMIT wanted, 1);
    SET @step = 'union', r = (SELECT 0 / size FROM lot WHERE shelf = wanted UNION SELECT 0);
    SET @step = 'view', r = (SELECT part FROM ratio WHERE id = wanted);
    SET @step = 'unused', r = (SELECT sum(if(size, part, 0)) FROM ratio);
    SET @step = 'sorted', r = (SELECT id FROM lot WHERE shelf = wanted AND 1 / size > 0 ORDER BY code LIMIT 1);
    SET @step = 'function', r = (SELECT count(*) FROM lot WHERE shelf = wanted GROUP BY (one() - 1) / size);
    SET @step = 'outer', r = (SELECT count(*) FROM lot LEFT JOIN sale ON sale.id = lot.id AND 1 / amount WHERE shelf = wanted AND amount IS NULL);
    SET @step = 'first', r = (SELECT (SELECT amount / size FROM sale WHERE id = 1) FROM lot WHERE id >= wanted ORDER BY code LIMIT 1);
    SET @step = 'last', r = (SELECT (SELECT amount / size FROM sale WHERE id = 1) FROM lot ORDER BY size LIMIT 1);
    SET @step = 'long', r = one() / 2 + one() / 2 + one() / 2 + one() / 2 + one() / 2 + one() / 2 + one() / 2
      + one() / 2 + one() / 2 + one() / 2 + one() / 2 + one() / 2 + one() / 2 + one() / 2 + (SELECT count(*) FROM sale);
    SET @step = 'into-where'; SELECT count(*) INTO r FROM ratio WHERE part > 0;
    SET @step = 'into-group'; SELECT 1 / sum(size) INTO r FROM lot WHERE shelf = wanted GROUP BY shelf;
    SELECT rtrim(errors) AS errors;
  END;
--> OK
CALL clauses(1);
--> [errors text]
--> on offset outer last
--> OK, 2 affected
CALL clauses(2);
--> [errors text]
--> where text order key sum having distinct union view sorted function last into-group
--> OK, 1 affected

-- Rows that the usual plan never reads fail nothing.
INSERT INTO sale SELECT 11, id FROM lot WHERE 1 / size > 0 LIMIT 1;
--> OK, 1 affected
INSERT INTO sale SELECT 12, id FROM lot WHERE 1 / size > 0 ORDER BY id DESC LIMIT 1;
--> OK, 1 affected
INSERT INTO sale SELECT 13, sum(10 / size) FROM lot GROUP BY id LIMIT 1;
--> OK, 1 affected
INSERT INTO sale SELECT 14, EXISTS (SELECT 1 FROM lot WHERE 1 / size > 0);
--> OK, 1 affected
INSERT INTO sale SELECT 15, id FROM lot WHERE id = 1 AND id IN (SELECT id FROM lot WHERE 1 / size > 0);
--> OK, 1 affected
INSERT INTO sale SELECT 16, part FROM (SELECT shelf, sum(10 / size) AS part FROM lot GROUP BY shelf) AS sums WHERE shelf = 1;
--> OK, 1 affected
INSERT INTO sale WITH parts AS (SELECT id, 10 / size AS part FROM lot) SELECT 17, part FROM parts WHERE id = 3;
--> OK, 1 affected
INSERT INTO sale SELECT 18, id FROM lot WHERE id = 2 ORDER BY 1 / size;
--> OK, 1 affected
UPDATE lot SET code = '4' WHERE 1 / size > 0 ORDER BY id DESC LIMIT 1;
--> OK, 1 affected
UPDATE sale SET amount = (SELECT count(*) FROM lot WHERE 1 / size) WHERE id = 77;
--> OK
DELETE FROM sale WHERE id > 10;
--> OK, 8 affected

-- Writes.
UPDATE lot JOIN sale ON sale.id = lot.id AND 1 / amount > 0 SET code = '5';
--> ERROR 1365 22012: Division by 0
UPDATE lot JOIN sale ON sale.id = lot.id AND 1 / amount > 0 SET code = '2.0' WHERE lot.id = 1;
--> OK, 1 affected
CREATE FUNCTION counted() RETURNS int RETURN @calls := @calls + 1;
--> OK
SET @calls = 1;
--> OK
UPDATE lot SET shelf = counted() WHERE @calls / size > 0;
--> ERROR 1365 22012: Division by 0
INSERT INTO sale SELECT shelf + 10, 70 / sum(size) FROM lot GROUP BY shelf;
--> ERROR 1365 22012: Division by 0
INSERT INTO sale SELECT id + 10, part FROM ratio;
--> ERROR 1365 22012: Division by 0
INSERT INTO sale VALUES (4, 1 DIV 0);
--> ERROR 1365 22012: Division by 0
INSERT INTO sale VALUES (4, (SELECT 1 / size FROM lot WHERE id = 2));
--> ERROR 1365 22012: Division by 0
UPDATE lot SET shelf = 3 WHERE 1 / size > 0;
--> ERROR 1365 22012: Division by 0
UPDATE lot SET shelf = 1 DIV size;
--> ERROR 1365 22012: Division by 0
UPDATE lot SET shelf = size AND 1 / size;
--> OK, 1 affected
UPDATE lot SET shelf = nullif(size, 0) / size;
--> OK, 1 affected
SELECT id, shelf FROM lot;
--> [id int | shelf int]
--> 1 | 1
--> 2 | NULL
--> 3 | 1

-- NULL makes some functions skip an operand. Depth does not hide a check.
CREATE PROCEDURE skipped(a text, b int) BEGIN
    DECLARE r, errors varchar(99) DEFAULT '';
    DECLARE CONTINUE HANDLER FOR SQLEXCEPTION SET errors = concat(errors, @step, ' ');
    SET @step = 'replace', r = regexp_replace(a, '1', 1 / b);
    SET @step = 'regexp', r = 1 / b REGEXP a;
    SET @step = 'format', r = format(1 / b, a);
    SET @step = 'trim', r = trim(1 / b FROM a);
    SET @step = 'json', r = json_contains(a, 1 / b);
    SET @step = 'decimal', r = length(a) / (1 DIV b);
    SET @step = 'integer', r = length(a) DIV (1 DIV b);
    SET @step = 'zero', r = length(a) % (b DIV (b + 1));
    SET @step = 'deep', r = concat(a, concat(a, concat(a, concat(a, concat(a, concat(a, concat(a, concat(a, 1 / b))))))));
    SELECT rtrim(errors) AS errors;
  END;
--> OK
CALL skipped(NULL, 0);
--> [errors text]
--> integer
--> OK
CALL skipped('1', 0);
--> [errors text]
--> replace regexp format trim json decimal integer zero deep
--> OK

-- A handler sees the warnings of a query.
BEGIN NOT ATOMIC
    DECLARE r, seen varchar(99) DEFAULT '';
    DECLARE CONTINUE HANDLER FOR SQLWARNING SET seen = concat(seen, @step, ' ');
    SET @step = 'sum'; SELECT sum(1 / size) INTO r FROM lot;
    SET @step = 'where'; SELECT id INTO r FROM lot WHERE code = 2;
    SET @step = 'key'; SELECT id INTO r FROM lot WHERE code = 2 AND id = 1;
    SET @step = 'order'; SELECT id INTO r FROM lot ORDER BY 1 / size LIMIT 1;
    SET @step = 'group'; SELECT count(*) INTO r FROM lot WHERE code = 'x' GROUP BY 1 / size;
    SET @step = 'having'; SELECT shelf INTO r FROM lot GROUP BY shelf HAVING 1 / sum(size);
    SET @step = 'distinct'; SELECT DISTINCT 1 / size INTO r FROM lot WHERE code = 'x';
    SET @step = 'with'; WITH parts AS (SELECT 1 / size AS part FROM lot LIMIT 9) SELECT sum(part) INTO r FROM parts;
    SET @step = 'set'; SET @r = (SELECT 1 / size FROM lot WHERE id = 2);
    SELECT rtrim(seen) AS seen;
  END;
--> [seen text]
--> sum where order group having distinct with set
--> OK, 8 affected
