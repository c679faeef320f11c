-- Each branch of the union gets a copy of the join, and with it the LIMIT.
SELECT u.id, town FROM (SELECT id, author FROM visit UNION ALL SELECT id, author FROM book) u JOIN author a ON a.id = u.author
  ORDER BY u.id LIMIT 5;
