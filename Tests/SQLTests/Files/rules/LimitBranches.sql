-- Each branch returns only its first rows.
SELECT id FROM shelf UNION ALL SELECT id FROM book ORDER BY 1 LIMIT 5;
