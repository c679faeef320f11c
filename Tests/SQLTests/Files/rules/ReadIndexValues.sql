-- Shards cannot run the function, but its index has stored the values.
SELECT id FROM note WHERE next_of(rank) = 5;
