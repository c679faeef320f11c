-- The key makes the rows distinct, so the partitions can apply the LIMIT.
SELECT DISTINCT id, author FROM sale ORDER BY author LIMIT 5;
