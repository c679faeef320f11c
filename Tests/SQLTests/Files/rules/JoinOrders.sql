-- dialect: mysql
-- One shard joins in the order by which the rows of pieces would be sorted.
SELECT c.id FROM item c JOIN item p ON p.id = c.parent WHERE p.id = 5;
