-- Several bounds of one column, columns that are computed after the LIMIT, and outer joins under operators that reject NULL.
CREATE TABLE node (id int PRIMARY KEY, path text COLLATE "C", price numeric, weight float8, tags text[], words tsvector);
--> CREATE TABLE
CREATE INDEX ON node (path);
--> CREATE INDEX
CREATE INDEX ON node (price);
--> CREATE INDEX
CREATE INDEX ON node (weight);
--> CREATE INDEX
INSERT INTO node VALUES (1, 'a', 9, 1, '{x}', 'a:1A b:2'), (2, 'ab', 10, 2.5, '{x,y}', 'b'), (3, 'abc', 10.0, 'NaN', NULL, ''),
  (4, 'b', 100, 'Infinity', '{}', $$'it''s':3,16383 'x\\y':1$$), (5, NULL, NULL, NULL, NULL, NULL);
--> INSERT 0 5
SELECT id FROM node WHERE path LIKE 'a%' AND path > 'a' AND path <= 'ab';
--> [id int4]
--> 2
SELECT id FROM node WHERE path LIKE 'a%' AND path LIKE 'ab%';
--> [id int4]
--> 2
--> 3
SELECT id FROM node WHERE path LIKE 'a%' AND path LIKE '%c' AND path >= '';
--> [id int4]
--> 3
SELECT id FROM node WHERE path LIKE 'a%' AND path LIKE 'b%';
--> [id int4]
SELECT id FROM node WHERE price > 9 AND price >= 10 AND price < 100 AND price <= 20;
--> [id int4]
--> 2
--> 3
SELECT id FROM node WHERE price > 10 AND price > 9;
--> [id int4]
--> 4
SELECT id FROM node WHERE price > 1 AND price > NULL;
--> [id int4]
SELECT id FROM node WHERE weight > 2 AND weight >= 'Infinity' AND weight <= 'NaN' AND weight <= 'NaN';
--> [id int4]
--> 3
--> 4
SELECT id FROM node WHERE id > 1.5 AND id >= 1 AND id < 4.0 AND id < 9;
--> [id int4]
--> 2
--> 3
SELECT id FROM node WHERE path >= 'a' AND (path, id) > ('ab', 1) ORDER BY path, id LIMIT 2;
--> [id int4]
--> 2
--> 3
SELECT id, upper(path), (SELECT count(*) FROM node o WHERE o.price < n.price), count(*) OVER () FROM node n ORDER BY id DESC LIMIT 2 OFFSET 1;
--> [id int4 | upper text | count int8 | count int8]
--> 4 | B | 3 | 5
--> 3 | ABC | 1 | 5
SELECT (SELECT count(*) OVER () FROM node o WHERE o.id <= n.id LIMIT 1), count(*) OVER () + id FROM node n ORDER BY -id LIMIT 2;
--> [count int8 | ?column? int8]
--> 5 | 10
--> 4 | 9
SELECT price * 2, n.id IN (SELECT o.id + 1 FROM node o WHERE o.path < n.path) FROM node n ORDER BY cardinality(tags), id LIMIT 4;
--> [?column? numeric | ?column? bool]
--> 200 | t
--> 18 | f
--> 20 | t
--> 20.0 | t
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE o.path || n.path LIKE 'b%';
--> [id int4]
--> 1
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE o.tags || n.tags @> '{x}';
--> [id int4]
--> 1
--> 2
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE concat(o.path, n.path) LIKE 'a%';
--> [id int4]
--> 2
--> 3
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE NOT o.words || n.words @@ 'z';
--> [id int4]
--> 1
SELECT n.id, v FROM node n JOIN (VALUES ('1'), ('01'), ('2x'), ('3'), (NULL)) t (v) ON v = n.id::varchar(50);
--> [id int4 | v text]
--> 1 | 1
--> 3 | 3
SELECT id FROM node WHERE id::text = '2' OR id::text = ' 3';
--> [id int4]
--> 2
SELECT a.id, b.id, a.words || b.words FROM node a, node b;
--> [id int4 | id int4 | ?column? type 3614]
--> 1 | 1 | 'a':1A,3A 'b':2,4
--> 1 | 2 | 'a':1A 'b':2
--> 1 | 3 | 'a':1A 'b':2
--> 1 | 4 | 'a':1A 'b':2 'it''s':5,16383 'x\\y':3
--> 1 | 5 | NULL
--> 2 | 1 | 'a':1A 'b':2
--> 2 | 2 | 'b'
--> 2 | 3 | 'b'
--> 2 | 4 | 'b' 'it''s':3,16383 'x\\y':1
--> 2 | 5 | NULL
--> 3 | 1 | 'a':1A 'b':2
--> 3 | 2 | 'b'
--> 3 | 3 | ""
--> 3 | 4 | 'it''s':3,16383 'x\\y':1
--> 3 | 5 | NULL
--> 4 | 1 | 'a':16383A 'b':16383 'it''s':3,16383 'x\\y':1
--> 4 | 2 | 'b' 'it''s':3,16383 'x\\y':1
--> 4 | 3 | 'it''s':3,16383 'x\\y':1
--> 4 | 4 | 'it''s':3,16383 'x\\y':1,16383
--> 4 | 5 | NULL
--> 5 | 1 | NULL
--> 5 | 2 | NULL
--> 5 | 3 | NULL
--> 5 | 4 | NULL
--> 5 | 5 | NULL
SELECT cardinality(positions) FROM (SELECT to_tsvector('simple', repeat('a ', 200)) v) s, unnest(v || v);
--> [cardinality int4]
--> 256
