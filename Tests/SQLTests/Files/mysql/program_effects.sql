-- What a program changes is read from its statements, whatever its strings and comments say.
CREATE TABLE item (id int PRIMARY KEY, v int);
--> OK
INSERT INTO item VALUES (1, 0), (2, 0), (3, 0);
--> OK, 3 affected
CREATE FUNCTION advance() RETURNS int BEGIN SET @a = ';', @b = @b + 1; RETURN 0; END;
--> OK
SET @b = 0;
--> OK
SELECT sum(x) AS total FROM (SELECT advance() + @b AS x FROM item LIMIT 5) s;
--> [total decimal]
--> 6
CREATE PROCEDURE inner_step() SELECT ';', @b + 10 INTO @a, @b;
--> OK
CREATE FUNCTION outer_step() RETURNS int BEGIN CALL inner_step(); RETURN 0; END;
--> OK
SET @b = 0;
--> OK
INSERT INTO item SELECT id + 10, outer_step() + @b FROM item;
--> OK, 3 affected
SELECT v FROM item WHERE id > 10 ORDER BY v;
--> [v int]
--> 10
--> 20
--> 30
