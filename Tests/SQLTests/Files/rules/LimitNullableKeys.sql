-- Two short searches find the keys of the first rows.
SELECT id FROM book ORDER BY sold, pages LIMIT 5;
-- For many rows, it is cheaper to read the index once.
SELECT id FROM book ORDER BY sold, pages LIMIT 5 OFFSET 1000;
