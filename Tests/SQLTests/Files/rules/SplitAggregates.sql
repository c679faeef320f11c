-- Each partition computes a part of the aggregate.
SELECT author, count(*) FROM sale GROUP BY 1;
-- One table is grouped below the join.
SELECT town, sum(pages) FROM author a JOIN book b ON a.id = b.author GROUP BY 1;
