-- dialect: mysql
-- A first condition names all columns that are read, so that SQLite scans the primary key and no index.
SELECT c.name FROM item c LEFT JOIN item p ON p.name = c.name WHERE c.kind = 1;
