-- MATCH … AGAINST with a FULLTEXT index.
-- unpartitioned: MariaDB has no FULLTEXT for partitions
CREATE TABLE post (id int PRIMARY KEY, title varchar(50), body text, FULLTEXT (body), FULLTEXT whole (title, body));
--> OK
INSERT INTO post VALUES (1, 'Bread', 'the best bread in town'), (2, 'Cheese', 'The cheese is best with bread'),
  (3, 'Knives', 'a knife for Brötchen'), (4, 'Best', NULL);
--> OK, 4 affected
SELECT id FROM post WHERE MATCH (body) AGAINST ('the cheese');
--> [id int]
--> 2
SELECT id FROM post WHERE MATCH (body) AGAINST ('in a');
--> [id]
SELECT id FROM post WHERE MATCH (body) AGAINST ('"best bread"');
--> [id int]
--> 1
SELECT id FROM post WHERE MATCH (body) AGAINST ('brotchen town') > 0;
--> [id int]
--> 1
--> 3
SELECT id FROM post WHERE MATCH (body) AGAINST ('+best -cheese' IN BOOLEAN MODE);
--> [id int]
--> 1
SELECT id FROM post WHERE MATCH (body) AGAINST ('+br* +(knife cheese)' IN BOOLEAN MODE);
--> [id int]
--> 2
--> 3
SELECT id FROM post WHERE MATCH (body) AGAINST ('"best with bread"' IN BOOLEAN MODE);
--> [id int]
--> 2
SELECT id FROM post WHERE MATCH (body) AGAINST ('-cheese' IN BOOLEAN MODE);
--> [id]
SELECT id FROM post WHERE MATCH (title, body) AGAINST ('+knives +knife' IN BOOLEAN MODE);
--> [id int]
--> 3
SELECT id FROM post WHERE MATCH (title, body) AGAINST ('best');
--> [id int]
--> 1
--> 2
--> 4
SELECT id FROM post WHERE NOT MATCH (body) AGAINST ('bread');
--> [id int]
--> 3
--> 4
UPDATE post SET body = 'only butter' WHERE id = 1;
--> OK, 1 affected
REPLACE INTO post VALUES (2, 'Butter', 'butter again');
--> OK, 2 affected
SELECT id FROM post WHERE MATCH (body) AGAINST ('butter');
--> [id int]
--> 1
--> 2
SELECT id FROM post WHERE MATCH (body) AGAINST ('bread');
--> [id]
ALTER TABLE post ADD FULLTEXT (id);
--> ERROR 1283 HY000: Column 'id' cannot be part of FULLTEXT index
SHOW CREATE TABLE post;
--> [Table text | Create Table text]
--> post | "CREATE TABLE `post` (\n  `id` int(11) NOT NULL,\n  `title` varchar(50) DEFAULT NULL,\n  `body` text DEFAULT NULL,\n  PRIMARY KEY (`id`),\n  FULLTEXT KEY `body` (`body`),\n  FULLTEXT KEY `whole` (`title`,`body`)\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_general_ci"
