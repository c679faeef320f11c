-- The subquery becomes a part of the query, so that the partitions can aggregate.
SELECT sum(twice) FROM (SELECT author * 2 AS twice FROM sale WHERE author > 1) s;
-- So does an entry of WITH that is named once, also on one shard.
WITH large AS (SELECT id FROM shelf WHERE size > 5) SELECT id FROM large WHERE id = 7;
