-- ORDER BY and LIMIT pass into a subquery that is computed by itself.
SELECT id FROM (SELECT id FROM shelf WHERE size > 5 OFFSET 0) s ORDER BY id LIMIT 5;
-- Not if the outer query drops rows by a condition that may fail.
SELECT id FROM guarded WHERE 100 / size > 1 ORDER BY id LIMIT 5;
