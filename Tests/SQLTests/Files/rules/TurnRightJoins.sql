-- The sides change places.
SELECT s.id FROM author a RIGHT JOIN shelf s ON s.author = a.id;
