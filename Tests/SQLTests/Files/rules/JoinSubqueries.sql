-- On one shard, each group is aggregated once.
SELECT id FROM book b WHERE pages > (SELECT avg(pages) FROM book WHERE sold = b.sold);
-- Across shards, EXISTS fetches one row for each group.
SELECT id FROM author a WHERE NOT EXISTS (SELECT FROM book WHERE author = a.id AND pages > 3);
