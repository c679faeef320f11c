-- The timestamp becomes a date, instead of each date a timestamp.
SELECT id FROM book WHERE sold > timestamp '2026-01-01 12:00';
--> without:
-->   one shard: SELECT r0.id FROM book AS r0 WHERE (pg_date_compared(r0.sold) > ?1)
--> with:
-->   one shard: SELECT r0.id FROM book AS r0 WHERE (r0.sold > pg_timestamp_to_date(?1))
