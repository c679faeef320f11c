-- An equality leads to each subquery from an earlier one.
WITH n AS (SELECT author, count(*) AS n FROM shelf GROUP BY 1)
  SELECT a.n FROM n a, n b, n c WHERE a.author = c.n AND c.author = b.n;
