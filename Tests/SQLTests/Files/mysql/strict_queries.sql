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
    SET @step = 'in', r = (SELECT count(*) FROM sale WHERE id IN (SELECT 2 / size FROM lot WHERE shelf = wanted));
    SET @step = 'exists', r = (SELECT count(*) FROM lot WHERE shelf = wanted AND EXISTS (SELECT 1 FROM sale WHERE amount / size));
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
--> on offset last
--> OK, 2 affected
CALL clauses(2);
--> [errors text]
--> where text order key sum having distinct union view in exists last into-group
--> OK, 1 affected

-- Writes.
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
    SET @step = 'deep', r = concat(a, concat(a, concat(a, concat(a, concat(a, concat(a, concat(a, concat(a, 1 / b))))))));
    SELECT rtrim(errors) AS errors;
  END;
--> OK
CALL skipped(NULL, 0);
--> [errors text]
--> ""
--> OK
CALL skipped('1', 0);
--> [errors text]
--> replace regexp format trim json deep
--> OK

-- A handler sees the warnings of a query.
BEGIN NOT ATOMIC
    DECLARE r, seen varchar(99) DEFAULT '';
    DECLARE CONTINUE HANDLER FOR SQLWARNING SET seen = concat(seen, @step, ' ');
    SET @step = 'sum'; SELECT sum(1 / size) INTO r FROM lot;
    SET @step = 'where'; SELECT id INTO r FROM lot WHERE code = 2;
    SET @step = 'key'; SELECT id INTO r FROM lot WHERE code = 2 AND id = 1;
    SET @step = 'set'; SET @r = (SELECT 1 / size FROM lot WHERE id = 2);
    SELECT rtrim(seen) AS seen;
  END;
--> [seen text]
--> sum where set
--> OK, 3 affected
