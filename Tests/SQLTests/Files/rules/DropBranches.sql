-- The second branch cannot pass the condition, so its table is not fetched.
SELECT id FROM (SELECT id, size FROM shelf UNION ALL SELECT id, NULL::int FROM book) u WHERE size = 3;
