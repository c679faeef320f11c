-- Each grouping set reads the table by itself, with the conditions that hold for it.
SELECT id, page, count(*) FROM visit GROUP BY GROUPING SETS ((id), (page)) HAVING id IS NULL OR id < 3 LIMIT 5;
