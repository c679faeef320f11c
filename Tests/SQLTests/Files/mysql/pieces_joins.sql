-- unpartitioned: partitions are scanned one after another
CREATE TABLE node (id int PRIMARY KEY, parent int, KEY (parent));
INSERT INTO node VALUES (37, NULL), (74, 37), (111, 37), (148, 37), (185, 37), (222, 74), (259, 74), (296, 111), (333, 111);
-- A recursion finds children in the order of the index.
WITH RECURSIVE tree AS (SELECT id FROM node WHERE parent = 37 UNION ALL SELECT node.id FROM tree JOIN node ON parent = tree.id)
  SELECT GROUP_CONCAT(id) AS ids FROM tree;
-- Each list has its own order, also beside a window.
SELECT parent, GROUP_CONCAT(id) AS up, GROUP_CONCAT(id ORDER BY id DESC) AS down, RANK() OVER (ORDER BY parent) AS place
  FROM node GROUP BY parent;
-- unpartitioned: partitions are scanned one after another
CREATE TABLE leaf (id int PRIMARY KEY, node int, name varchar(9), KEY (node));
INSERT INTO leaf VALUES (37, 333, 'a'), (74, 111, 'b'), (111, 222, 'c');
-- A join scans by the primary key, although an index has the column of its condition.
SELECT name, parent FROM leaf LEFT JOIN node ON node.id = leaf.node LIMIT 1;
