-- MATCH as a number: a rare word counts more, and the best row comes first.
CREATE TABLE page (id int PRIMARY KEY, body text, FULLTEXT (body));
--> OK
INSERT INTO page VALUES (1, 'garden tools all'), (2, 'garden chair for the garden all'), (3, 'garden hose all'), (4, 'orchid all'),
  (5, 'garden shed gardens gardens all'), (6, 'kitchen all');
--> OK, 6 affected
SELECT id FROM page WHERE MATCH (body) AGAINST ('garden hose') LIMIT 1;
--> [id int]
--> 3
SELECT DISTINCT id FROM page WHERE MATCH (body) AGAINST ('garden hose') > 0 LIMIT 2;
--> [id int]
--> 2
--> 3
SELECT id FROM page ORDER BY MATCH (body) AGAINST ('garden orchid') DESC LIMIT 1;
--> [id int]
--> 4
SELECT id FROM page WHERE MATCH (body) AGAINST ('garden hose') > 0.05;
--> [id int]
--> 2
--> 3
SELECT id, MATCH (body) AGAINST ('all') AS common, MATCH (body) AGAINST ('hose hose') AS twice,
  MATCH (body) AGAINST ('"garden chair"') AS phrase FROM page;
--> [id int | common double | twice double | phrase double]
--> 1 | 0.000000001885928302414186 | 0 | 0
--> 2 | 0.000000001885928302414186 | 0 | 0.6675356030464172
--> 3 | 0.000000001885928302414186 | 0.22764469683170319 | 0
--> 4 | 0.000000001885928302414186 | 0 | 0
--> 5 | 0.000000001885928302414186 | 0 | 0
--> 6 | 0.000000001885928302414186 | 0 | 0
SELECT id, MATCH (body) AGAINST ('gard*' IN BOOLEAN MODE) AS prefix, MATCH (body) AGAINST ('garden >hose <shed' IN BOOLEAN MODE) AS weighted,
  MATCH (body) AGAINST ('orchid (+garden +hose)' IN BOOLEAN MODE) AS grouped FROM page;
--> [id int | prefix double | weighted double | grouped double]
--> 1 | 0.006269669625908136 | 0.031008131802082062 | 0
--> 2 | 0.012539339251816273 | 0.062016263604164124 | 0
--> 3 | 0.006269669625908136 | 1.6365275382995605 | 0.6365274786949158
--> 4 | 0 | 0 | 0.6055193543434143
--> 5 | 0.006269669625908136 | -0.36347252130508423 | 0
--> 6 | 0 | 0 | 0
CREATE VIEW later AS SELECT * FROM page WHERE id > 1;
--> OK
SELECT id, MATCH (body) AGAINST ('garden') AS score FROM later HAVING score > 0;
--> [id int | score double]
--> 2 | 0.062016263604164124
--> 3 | 0.031008131802082062
--> 5 | 0.031008131802082062
WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r, page WHERE id = i AND MATCH (body) AGAINST ('garden')) SELECT max(i) AS i FROM r;
--> [i int]
--> 4
