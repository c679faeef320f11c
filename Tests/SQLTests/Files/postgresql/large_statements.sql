-- What is beyond SQLite's limits, but not beyond PostgreSQL's.
CREATE TABLE item (id int PRIMARY KEY, size int, price numeric, name text);
--> CREATE TABLE
INSERT INTO item VALUES (1, 1, 1.50, 'bolt'), (2, 2, 2, 'nut'), (3, NULL, NULL, NULL);
--> INSERT 0 3
-- Arguments.
SELECT id, md5(ARRAY[size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, id]::text) FROM item;
--> [id int4 | md5 text]
--> 1 | fae941b7e0a76a1797dc06609996846b
--> 2 | af01390e642e1fb4fc476f08f4a5ce4b
--> 3 | 00897ad35ced231d2c0b05329fbbb32a
SELECT id, md5(jsonb_build_object(0, price, 1, price, 2, price, 3, price, 4, price, 5, price, 6, price, 7, price, 8, price, 9,
  price, 10, price, 11, price, 12, price, 13, price, 14, price, 15, price, 16, price, 17, price, 18, price, 19, price, 20,
  price, 21, price, 22, price, 23, price, 24, price, 25, price, 26, price, 27, price, 28, price, 29, price, 30, price, 31,
  price, 32, price, 33, price, 34, price, 35, price, 36, price, 37, price, 38, price, 39, price)::text), concat(name, name,
  name, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id,
  id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id, id,
  id, id, id, id, id, id, id, id, id) FROM item;
--> [id int4 | md5 text | concat text]
--> 1 | 1afc39837e0d417dfea11b5b40881e4c | boltboltbolt1111111111111111111111111111111111111111111111111111111111111111111111
--> 2 | a8cb67846350bd76617491e946749db8 | nutnutnut2222222222222222222222222222222222222222222222222222222222222222222222
--> 3 | 6b259c3187103e3897d15f819bc148a2 | 3333333333333333333333333333333333333333333333333333333333333333333333
SELECT id, coalesce(size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, 7), greatest(size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size, size,
  size, size, size, size, size, size, size, size, size, size, size, size, size, id) FROM item;
--> [id int4 | coalesce int4 | greatest int4]
--> 1 | 1 | 1
--> 2 | 2 | 2
--> 3 | 7 | 3
-- Subqueries in each other.
SELECT id FROM item WHERE size = (SELECT id FROM item WHERE size = (SELECT id FROM item WHERE size = (SELECT id FROM item WHERE
  size = (SELECT id FROM item WHERE size = (SELECT id FROM item WHERE size = (SELECT id FROM item WHERE size = (SELECT id FROM
  item WHERE size = (SELECT id FROM item WHERE size = (SELECT id FROM item WHERE size = (SELECT id FROM item WHERE size =
  (SELECT id FROM item WHERE size = (SELECT id FROM item WHERE name = 'nut'))))))))))));
--> [id int4]
--> 2
SELECT id FROM item o WHERE EXISTS (SELECT FROM item t11 WHERE t11.id = o.id AND EXISTS (SELECT FROM item t10 WHERE t10.id =
  o.id AND EXISTS (SELECT FROM item t9 WHERE t9.id = o.id AND EXISTS (SELECT FROM item t8 WHERE t8.id = o.id AND EXISTS (SELECT
  FROM item t7 WHERE t7.id = o.id AND EXISTS (SELECT FROM item t6 WHERE t6.id = o.id AND EXISTS (SELECT FROM item t5 WHERE t5.id
  = o.id AND EXISTS (SELECT FROM item t4 WHERE t4.id = o.id AND EXISTS (SELECT FROM item t3 WHERE t3.id = o.id AND EXISTS
  (SELECT FROM item t2 WHERE t2.id = o.id AND EXISTS (SELECT FROM item t1 WHERE t1.id = o.id AND EXISTS (SELECT FROM item t0
  WHERE t0.id = o.id AND o.size > 1))))))))))));
--> [id int4]
--> 2
SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS
  size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id,
  size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM
  (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS
  size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id,
  size + 1 AS size FROM (SELECT id, size + 1 AS size FROM (SELECT id, size FROM item) s WHERE id > 0) s WHERE id > 0) s WHERE id
  > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE
  id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s WHERE id > 0) s
  WHERE id > 0) s WHERE id > 0;
--> [id int4 | size int4]
--> 1 | 21
--> 2 | 22
--> 3 | NULL
WITH w15 AS (WITH w14 AS (WITH w13 AS (WITH w12 AS (WITH w11 AS (WITH w10 AS (WITH w9 AS (WITH w8 AS (WITH w7 AS (WITH w6 AS
  (WITH w5 AS (WITH w4 AS (WITH w3 AS (WITH w2 AS (WITH w1 AS (WITH w0 AS (SELECT id FROM item) SELECT * FROM w0) SELECT * FROM
  w1) SELECT * FROM w2) SELECT * FROM w3) SELECT * FROM w4) SELECT * FROM w5) SELECT * FROM w6) SELECT * FROM w7) SELECT * FROM
  w8) SELECT * FROM w9) SELECT * FROM w10) SELECT * FROM w11) SELECT * FROM w12) SELECT * FROM w13) SELECT * FROM w14) SELECT *
  FROM w15;
--> [id int4]
--> 1
--> 2
--> 3
WITH first AS (SELECT 2 AS id) SELECT id FROM item WHERE id IN (SELECT id FROM item WHERE id IN (SELECT id FROM item WHERE id IN
  (SELECT id FROM item WHERE id IN (SELECT id FROM item WHERE id IN (SELECT id FROM item WHERE id IN (SELECT id FROM item WHERE
  id IN (SELECT id FROM item WHERE id IN (SELECT id FROM item WHERE id IN (SELECT id FROM item WHERE id IN (SELECT id FROM item
  WHERE id IN (SELECT id FROM item WHERE id IN (SELECT id FROM first))))))))))));
--> [id int4]
--> 2
WITH RECURSIVE up (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM up WHERE n < (SELECT max(id) FROM item WHERE id <= (SELECT
  max(id) FROM item WHERE id <= (SELECT max(id) FROM item WHERE id <= (SELECT max(id) FROM item WHERE id <= (SELECT max(id) FROM
  item WHERE id <= (SELECT max(id) FROM item WHERE id <= (SELECT max(id) FROM item WHERE id <= (SELECT max(id) FROM item WHERE
  id <= 3))))))))) SELECT * FROM up;
--> [n int4]
--> 1
--> 2
--> 3
SELECT price + 0 FROM item UNION SELECT price + 1 FROM item UNION SELECT price + 2 FROM item UNION SELECT price + 3 FROM item
  UNION SELECT price + 4 FROM item UNION SELECT price + 5 FROM item UNION SELECT price + 6 FROM item UNION SELECT price + 7 FROM
  item UNION SELECT price + 8 FROM item UNION SELECT price + 9 FROM item UNION SELECT price + 10 FROM item UNION SELECT price +
  11 FROM item UNION SELECT price + 12 FROM item UNION SELECT price + 13 FROM item UNION SELECT price + 14 FROM item UNION
  SELECT price + 15 FROM item UNION SELECT price + 16 FROM item UNION SELECT price + 17 FROM item UNION SELECT price + 18 FROM
  item UNION SELECT price + 19 FROM item;
--> [?column? numeric]
--> 1.50
--> 10
--> 10.50
--> 11
--> 11.50
--> 12
--> 12.50
--> 13
--> 13.50
--> 14
--> 14.50
--> 15
--> 15.50
--> 16
--> 16.50
--> 17
--> 17.50
--> 18
--> 18.50
--> 19
--> 19.50
--> 2
--> 2.50
--> 20
--> 20.50
--> 21
--> 3
--> 3.50
--> 4
--> 4.50
--> 5
--> 5.50
--> 6
--> 6.50
--> 7
--> 7.50
--> 8
--> 8.50
--> 9
--> 9.50
--> NULL
UPDATE item SET size = size WHERE id = (SELECT id FROM item WHERE id = (SELECT id FROM item WHERE id = (SELECT id FROM item
  WHERE id = (SELECT id FROM item WHERE id = (SELECT id FROM item WHERE id = (SELECT id FROM item WHERE id = (SELECT id FROM
  item WHERE id = (SELECT id FROM item WHERE id = (SELECT 1))))))))) RETURNING id;
--> [id int4]
--> 1
--> UPDATE 1
-- Long expressions over aggregates and windows.
SELECT id % 2, sum(id + 0) + sum(id + 1) + sum(id + 2) + sum(id + 3) + sum(id + 4) + sum(id + 5) + sum(id + 6) + sum(id + 7) +
  sum(id + 8) + sum(id + 9) + sum(id + 10) + sum(id + 11) + sum(id + 12) + sum(id + 13) + sum(id + 14) + sum(id + 15) + sum(id +
  16) + sum(id + 17) + sum(id + 18) + sum(id + 19) + sum(id + 20) + sum(id + 21) + sum(id + 22) + sum(id + 23) + sum(id + 24) +
  sum(id + 25) + sum(id + 26) + sum(id + 27) + sum(id + 28) + sum(id + 29) + sum(id + 30) + sum(id + 31) + sum(id + 32) + sum(id
  + 33) + sum(id + 34) + sum(id + 35) + sum(id + 36) + sum(id + 37) + sum(id + 38) + sum(id + 39) FROM item GROUP BY 1 HAVING
  count(*) > 1 ORDER BY 2;
--> [?column? int4 | ?column? int8]
--> 1 | 1720
SELECT id, count(*) OVER (ORDER BY id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id)
  + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) +
  max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) + max(id) FROM item GROUP BY id ORDER BY 1 LIMIT
  2;
--> [id int4 | ?column? int8]
--> 1 | 31
--> 2 | 62
-- More tables than a shard can read at once.
CREATE TABLE part0 AS SELECT 0 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part1 AS SELECT 1 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part2 AS SELECT 2 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part3 AS SELECT 3 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part4 AS SELECT 4 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part5 AS SELECT 5 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part6 AS SELECT 6 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part7 AS SELECT 7 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part8 AS SELECT 8 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part9 AS SELECT 9 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part10 AS SELECT 10 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part11 AS SELECT 11 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part12 AS SELECT 12 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part13 AS SELECT 13 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part14 AS SELECT 14 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part15 AS SELECT 15 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part16 AS SELECT 16 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part17 AS SELECT 17 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part18 AS SELECT 18 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part19 AS SELECT 19 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part20 AS SELECT 20 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part21 AS SELECT 21 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part22 AS SELECT 22 AS n, 1 AS id;
--> SELECT 1
CREATE TABLE part23 AS SELECT 23 AS n, 1 AS id;
--> SELECT 1
SELECT part0.n, part22.n FROM part0 JOIN part2 USING (id) JOIN part4 USING (id) JOIN part6 USING (id) JOIN part8 USING (id) JOIN
  part10 USING (id) JOIN part12 USING (id) JOIN part14 USING (id) JOIN part16 USING (id) JOIN part18 USING (id) JOIN part20
  USING (id) JOIN part22 USING (id);
--> [n int4 | n int4]
--> 0 | 22
-- Queries without columns.
SELECT FROM item WHERE id < 3;
--> []
--> ()
--> ()
SELECT FROM item WHERE id = 1 FOR UPDATE;
--> []
--> ()
SELECT;
--> []
--> ()
