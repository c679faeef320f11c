-- Each partition applies the LIMIT of the subquery.
SELECT count(*) FROM (SELECT id FROM sale ORDER BY author LIMIT 5) s;
