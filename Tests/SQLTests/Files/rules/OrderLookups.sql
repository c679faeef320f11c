-- The join begins with the few invoices of the buyer, and not with all of the tenant.
SELECT sum(n.buyer) FROM invoice n, invoice i WHERE n.tenant = i.tenant AND n.id = i.id AND i.tenant = 1 AND i.buyer = 7;
--> without:
-->   one shard: SELECT pg_sum_int(r0.buyer) FROM invoice AS r0 JOIN invoice AS r1 WHERE (r0.tenant = r1.tenant) AND (r0.id = r1.id) AND (r1.tenant = ?1) AND (r1.buyer = ?2) AND (r0.tenant = ?1)
--> with:
-->   one shard: SELECT pg_sum_int(r0.buyer) FROM invoice AS r1 CROSS JOIN invoice AS r0 WHERE (r0.tenant = r1.tenant) AND (r0.id = r1.id) AND (r1.tenant = ?1) AND (r1.buyer = ?2) AND (r0.tenant = ?1)
