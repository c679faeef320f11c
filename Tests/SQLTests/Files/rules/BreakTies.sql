-- The keys of the tables complete the order, so that all pages agree on it.
SELECT s.id, b.id FROM shelf s JOIN book b ON b.author = s.author ORDER BY s.author LIMIT 5 OFFSET 5;
