-- The outer condition lets the subquery search an index.
SELECT n FROM (SELECT author, count(*) AS n FROM shelf GROUP BY 1) s WHERE author = 3;
-- The branches of a union get the keys of the few rows that it is joined with.
SELECT u.id FROM (SELECT id FROM shelf UNION SELECT id FROM note) u JOIN author a ON a.born = u.id WHERE a.id = 3;
