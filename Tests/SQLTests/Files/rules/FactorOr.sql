-- The equality that both branches have leaves the OR, and can then join the tables.
SELECT a.id FROM author a, book b WHERE a.id = b.author AND born = 1 OR a.id = b.author AND pages = 2;
