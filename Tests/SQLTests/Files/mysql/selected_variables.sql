-- The WHERE of a SELECT sees a variable that a function or trigger sets.
-- The values are equal, so that the order of the scan does not matter.
CREATE TABLE item (id int PRIMARY KEY, v int);
--> OK
INSERT INTO item VALUES (1, 5), (2, 5), (3, 5), (4, 5), (5, 5), (6, 5);
--> OK, 6 affected
CREATE FUNCTION advance(x int) RETURNS int BEGIN SET @n = @n + 2; RETURN x; END;
--> OK
CREATE TABLE chosen (id int);
--> OK
CREATE TRIGGER added BEFORE INSERT ON chosen FOR EACH ROW SET @n = @n + 2;
--> OK
SET @n = 1;
--> OK
SELECT advance(v) FROM item WHERE v >= @n;
--> [advance(v) int]
--> 5
--> 5
--> 5
SET @n = 1;
--> OK
SELECT advance(v) FROM item WHERE v BETWEEN @n AND 9;
--> [advance(v) int]
--> 5
--> 5
--> 5
SET @n = 1;
--> OK
SELECT advance(v) FROM item WHERE id <= @n;
--> [advance(v) int]
--> 5
SET @n = 1;
--> OK
SELECT advance(v) FROM item WHERE v > @n + 0;
--> [advance(v) int]
--> 5
--> 5
--> 5
--> 5
--> 5
--> 5
SET @n = 1;
--> OK
SELECT advance(v) FROM item WHERE @n < 4 OR v = 6;
--> [advance(v) int]
--> 5
--> 5
--> 5
--> 5
--> 5
--> 5
SET @n = 1;
--> OK
SELECT advance(v) FROM item WHERE v > @n ORDER BY v DESC;
--> [advance(v) int]
--> 5
--> 5
--> 5
--> 5
--> 5
--> 5
SET @n = 1;
--> OK
SELECT v FROM item WHERE advance(v) AND v + 4 > @n;
--> [v int]
--> 5
--> 5
--> 5
SET @n = 1;
--> OK
INSERT INTO chosen SELECT v FROM item WHERE v >= @n;
--> OK, 3 affected
SELECT * FROM chosen;
--> [id int]
--> 5
--> 5
--> 5
