-- Shards cannot run the function, but its index has stored the values.
SELECT id FROM note WHERE next_of(rank) = 5;
--> without:
-->   compute node: SELECT r0.id FROM i0 AS r0 WHERE (pg_routine(16407, 0, x'7b323234392c323234392c323238372c7265636f72642c7265636f72642c432c22222c32332f2d312c22222c32332f2d317d', 0, r0.rank) = ?1)
-->   input i0: SELECT r0.id, r0.rank FROM note AS r0
--> with:
-->   one shard: SELECT r0.id FROM note AS r0 WHERE ((+r0._kunlog_value_1) = ?1)
