-- dialect: mysql
-- The pieces are merged in the order in which one table would be scanned.
SELECT name FROM visit;
-- The keys of the tables complete the order, so that all pages agree on it.
SELECT v.id, i.id FROM visit v JOIN item i ON i.parent = v.page ORDER BY v.id LIMIT 5 OFFSET 5;
