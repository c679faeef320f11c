-- Several bounds of one column, columns that are computed after the LIMIT, and outer joins under operators that reject NULL.
CREATE TABLE node (id int PRIMARY KEY, path text COLLATE "C", price numeric, weight float8, tags text[], words tsvector);
CREATE INDEX ON node (path);
CREATE INDEX ON node (price);
CREATE INDEX ON node (weight);
INSERT INTO node VALUES (1, 'a', 9, 1, '{x}', 'a:1A b:2'), (2, 'ab', 10, 2.5, '{x,y}', 'b'), (3, 'abc', 10.0, 'NaN', NULL, ''),
  (4, 'b', 100, 'Infinity', '{}', $$'it''s':3,16383 'x\\y':1$$), (5, NULL, NULL, NULL, NULL, NULL);
SELECT id FROM node WHERE path LIKE 'a%' AND path > 'a' AND path <= 'ab';
SELECT id FROM node WHERE path LIKE 'a%' AND path LIKE 'ab%';
SELECT id FROM node WHERE path LIKE 'a%' AND path LIKE '%c' AND path >= '';
SELECT id FROM node WHERE path LIKE 'a%' AND path LIKE 'b%';
SELECT id FROM node WHERE price > 9 AND price >= 10 AND price < 100 AND price <= 20;
SELECT id FROM node WHERE price > 10 AND price > 9;
SELECT id FROM node WHERE price > 1 AND price > NULL;
SELECT id FROM node WHERE weight > 2 AND weight >= 'Infinity' AND weight <= 'NaN' AND weight <= 'NaN';
SELECT id FROM node WHERE id > 1.5 AND id >= 1 AND id < 4.0 AND id < 9;
SELECT id FROM node WHERE path >= 'a' AND (path, id) > ('ab', 1) ORDER BY path, id LIMIT 2;
SELECT id, upper(path), (SELECT count(*) FROM node o WHERE o.price < n.price), count(*) OVER () FROM node n ORDER BY id DESC LIMIT 2 OFFSET 1;
SELECT (SELECT count(*) OVER () FROM node o WHERE o.id <= n.id LIMIT 1), count(*) OVER () + id FROM node n ORDER BY -id LIMIT 2;
SELECT price * 2, n.id IN (SELECT o.id + 1 FROM node o WHERE o.path < n.path) FROM node n ORDER BY cardinality(tags), id LIMIT 4;
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE o.path || n.path LIKE 'b%';
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE o.tags || n.tags @> '{x}';
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE concat(o.path, n.path) LIKE 'a%';
SELECT n.id FROM node n LEFT JOIN node o ON o.id = n.id + 3 WHERE NOT o.words || n.words @@ 'z';
SELECT a.id, b.id, a.words || b.words FROM node a, node b;
SELECT cardinality(positions) FROM (SELECT to_tsvector('simple', repeat('a ', 200)) v) s, unnest(v || v);
