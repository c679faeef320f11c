-- MATCH … AGAINST with a FULLTEXT index.
-- unpartitioned: MariaDB has no FULLTEXT for partitions
CREATE TABLE post (id int PRIMARY KEY, title varchar(50), body text, FULLTEXT (body), FULLTEXT whole (title, body));
INSERT INTO post VALUES (1, 'Bread', 'the best bread in town'), (2, 'Cheese', 'The cheese is best with bread'),
  (3, 'Knives', 'a knife for Brötchen'), (4, 'Best', NULL);
SELECT id FROM post WHERE MATCH (body) AGAINST ('the cheese');
SELECT id FROM post WHERE MATCH (body) AGAINST ('in a');
SELECT id FROM post WHERE MATCH (body) AGAINST ('"best bread"');
SELECT id FROM post WHERE MATCH (body) AGAINST ('brotchen town') > 0;
SELECT id FROM post WHERE MATCH (body) AGAINST ('+best -cheese' IN BOOLEAN MODE);
SELECT id FROM post WHERE MATCH (body) AGAINST ('+br* +(knife cheese)' IN BOOLEAN MODE);
SELECT id FROM post WHERE MATCH (body) AGAINST ('"best with bread"' IN BOOLEAN MODE);
SELECT id FROM post WHERE MATCH (body) AGAINST ('-cheese' IN BOOLEAN MODE);
SELECT id FROM post WHERE MATCH (title, body) AGAINST ('+knives +knife' IN BOOLEAN MODE);
SELECT id FROM post WHERE MATCH (title, body) AGAINST ('best');
SELECT id FROM post WHERE NOT MATCH (body) AGAINST ('bread');
UPDATE post SET body = 'only butter' WHERE id = 1;
REPLACE INTO post VALUES (2, 'Butter', 'butter again');
SELECT id FROM post WHERE MATCH (body) AGAINST ('butter');
SELECT id FROM post WHERE MATCH (body) AGAINST ('bread');
ALTER TABLE post ADD FULLTEXT (id);
SHOW CREATE TABLE post;
