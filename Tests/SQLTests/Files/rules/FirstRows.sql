-- dialect: mysql
-- A further MIN makes SQLite take `name` from the group's first row, instead of the row with the greatest `kind`.
SELECT name, max(kind) FROM item;
