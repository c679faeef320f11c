-- dialect: mysql
-- The pieces are merged in the order in which one table would be scanned.
SELECT name FROM visit;
