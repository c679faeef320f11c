-- dialect: mysql
-- Shards cannot compute a part of this aggregate. The sort decides which spelling of a name each group shows.
SELECT name, group_concat(page) FROM visit GROUP BY name;
SELECT name, count(*) FROM visit WHERE rand() < 2 GROUP BY name;
SELECT name, std(page) FROM visit GROUP BY name;
