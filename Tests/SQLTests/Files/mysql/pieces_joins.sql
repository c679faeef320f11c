-- unpartitioned: partitions are scanned one after another
CREATE TABLE node (id int PRIMARY KEY, parent int, KEY (parent));
--> OK
INSERT INTO node VALUES (37, NULL), (74, 37), (111, 37), (148, 37), (185, 37), (222, 74), (259, 74), (296, 111), (333, 111);
--> OK, 9 affected
-- A recursion finds children in the order of the index.
WITH RECURSIVE tree AS (SELECT id FROM node WHERE parent = 37 UNION ALL SELECT node.id FROM tree JOIN node ON parent = tree.id)
  SELECT GROUP_CONCAT(id) AS ids FROM tree;
--> [ids text]
--> 74,111,148,185,222,259,296,333
-- Each list has its own order, also beside a window.
SELECT parent, GROUP_CONCAT(id) AS up, GROUP_CONCAT(id ORDER BY id DESC) AS down, RANK() OVER (ORDER BY parent) AS place
  FROM node GROUP BY parent;
--> [parent int | up text | down text | place int]
--> NULL | 37 | 37 | 1
--> 37 | 74,111,148,185 | 185,148,111,74 | 2
--> 74 | 222,259 | 259,222 | 3
--> 111 | 296,333 | 333,296 | 4
-- unpartitioned: partitions are scanned one after another
CREATE TABLE leaf (id int PRIMARY KEY, node int, name varchar(9), KEY (node));
--> OK
INSERT INTO leaf VALUES (37, 333, 'a'), (74, 111, 'b'), (111, 222, 'c');
--> OK, 3 affected
-- A join scans by the primary key, although an index has the column of its condition.
SELECT name, parent FROM leaf LEFT JOIN node ON node.id = leaf.node LIMIT 1;
--> [name text | parent int]
--> a | 111
-- An inner join begins with the table from which an index leads to the other, also if only that other has a condition.
-- unpartitioned: partitions are scanned one after another
CREATE TABLE tag (id int PRIMARY KEY, leaf int);
--> OK
INSERT INTO leaf SELECT a.id * 1000 + b.id, NULL, 'd' FROM node a, node b;
--> OK, 81 affected
INSERT INTO tag VALUES (1, 111), (2, 37);
--> OK, 2 affected
SELECT tag.id, name FROM leaf JOIN tag ON tag.leaf = leaf.id WHERE name <> 'b' LIMIT 1;
--> [id int | name text]
--> 1 | c
SELECT GROUP_CONCAT(name) AS names FROM leaf JOIN tag ON tag.leaf = leaf.id LEFT JOIN node ON node.id = leaf.node WHERE name <> 'b';
--> [names text]
--> c,a
-- OFFSET counts the groups of a join in the order of their keys.
SELECT a.id, COUNT(*) AS n FROM leaf a JOIN leaf b ON b.name = a.name GROUP BY a.id LIMIT 3 OFFSET 4;
--> [id int | n int]
--> 37074 | 81
--> 37111 | 81
--> 37148 | 81
-- A join begins with a subquery under LIMIT if an index leads from there to the table.
SELECT node.id, parent FROM node JOIN (SELECT node FROM leaf ORDER BY name LIMIT 3) s ON s.node = node.id LIMIT 1;
--> [id int | parent int]
--> 333 | 111
SELECT GROUP_CONCAT(node.id, ':', parent) AS ids FROM node JOIN (SELECT node FROM leaf ORDER BY name LIMIT 3) s ON s.node = node.id;
--> [ids text]
--> 333:111,111:37,222:74
