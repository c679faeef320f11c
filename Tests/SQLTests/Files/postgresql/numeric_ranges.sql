-- The scales of a range's bounds do not matter, also within arrays.
CREATE TABLE span (id int PRIMARY KEY, ones numrange[], many nummultirange[]);
--> CREATE TABLE
INSERT INTO span VALUES (1, '{"[1.0,2)"}', '{"{[1.0,2)}"}'), (2, '{"[1.00,2)"}', '{"{[1.00,2)}"}'), (3, '{"[1,3)"}', '{"{[1,3)}"}');
--> INSERT 0 3
SELECT id, ones = ARRAY[numrange(1, 2)], ones @> ARRAY[numrange(1, 2)], numrange(1, 2) = ANY (ones),
  array_position(ones, numrange(1, 2)), many = '{"{[1,2)}"}' FROM span;
--> [id int4 | ?column? bool | ?column? bool | ?column? bool | array_position int4 | ?column? bool]
--> 1 | t | t | t | 1 | t
--> 2 | t | t | t | 1 | t
--> 3 | f | f | f | NULL | f
SELECT count(*) FROM span GROUP BY ones;
--> [count int8]
--> 1
--> 2
SELECT count(DISTINCT many) FROM span;
--> [count int8]
--> 2
SELECT id FROM span ORDER BY ones, id DESC;
--> [id int4]
--> 2
--> 1
--> 3
WITH RECURSIVE r (v) AS (SELECT numrange(1.0, 2) UNION SELECT numrange(1.00, 2) FROM r) SELECT count(*) FROM r;
--> [count int8]
--> 1
-- differs: it is refused, like a plain UNION
--< ERROR 0A000: UNION over type numrange is not supported
