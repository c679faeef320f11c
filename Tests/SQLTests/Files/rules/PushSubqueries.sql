-- The shard runs the whole subquery, with its HAVING.
SELECT town FROM author JOIN (SELECT author FROM book GROUP BY 1 HAVING count(*) > 3) b ON b.author = id;
