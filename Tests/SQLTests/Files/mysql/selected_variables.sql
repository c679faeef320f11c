-- The WHERE of a SELECT sees a variable that a function or trigger sets.
-- The values are equal, so that the order of the scan does not matter.
CREATE TABLE item (id int PRIMARY KEY, v int);
INSERT INTO item VALUES (1, 5), (2, 5), (3, 5), (4, 5), (5, 5), (6, 5);
CREATE FUNCTION advance(x int) RETURNS int BEGIN SET @n = @n + 2; RETURN x; END;
CREATE TABLE chosen (id int);
CREATE TRIGGER added BEFORE INSERT ON chosen FOR EACH ROW SET @n = @n + 2;
SET @n = 1;
SELECT advance(v) FROM item WHERE v >= @n;
SET @n = 1;
SELECT advance(v) FROM item WHERE v BETWEEN @n AND 9;
SET @n = 1;
SELECT advance(v) FROM item WHERE id <= @n;
SET @n = 1;
SELECT advance(v) FROM item WHERE v > @n + 0;
SET @n = 1;
SELECT advance(v) FROM item WHERE @n < 4 OR v = 6;
SET @n = 1;
SELECT advance(v) FROM item WHERE v > @n ORDER BY v DESC;
SET @n = 1;
SELECT v FROM item WHERE advance(v) AND v + 4 > @n;
SET @n = 1;
INSERT INTO chosen SELECT v FROM item WHERE v >= @n;
SELECT * FROM chosen;
