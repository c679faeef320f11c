-- The count moves into WITH, from where each branch reads it.
SELECT id FROM visit UNION ALL SELECT id FROM book ORDER BY 1 LIMIT (SELECT min(id) FROM author);
