-- WHERE drops the padded rows, so the join is an inner one.
SELECT a.id FROM author a LEFT JOIN shelf s ON s.author = a.id WHERE size > 3;
-- This condition keeps them.
SELECT a.id FROM author a LEFT JOIN shelf s ON s.author = a.id WHERE size IS NULL;
