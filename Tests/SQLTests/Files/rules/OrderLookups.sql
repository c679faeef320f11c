-- The join begins with the few invoices of the buyer, and not with all of the tenant.
SELECT sum(n.buyer) FROM invoice n, invoice i WHERE n.tenant = i.tenant AND n.id = i.id AND i.tenant = 1 AND i.buyer = 7;
