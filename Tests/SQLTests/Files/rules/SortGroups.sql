-- dialect: mysql
-- The index would give the groups in another order than GROUP BY.
SELECT kind, parent, count(*) FROM item GROUP BY kind, parent;
