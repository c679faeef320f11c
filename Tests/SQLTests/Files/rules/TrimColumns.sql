-- The unused columns of a subquery become NULL.
SELECT town FROM (SELECT town, max(born) FROM author GROUP BY town) t;
SELECT id FROM author a WHERE EXISTS (SELECT * FROM book WHERE author = a.id);
