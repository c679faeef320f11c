-- 5,000 zones. The first has a third of the hosts, and the others follow a power law.
INSERT INTO domains (name, type) SELECT 'zone' || n || '.test', 'NATIVE' FROM generate_series(1, 5000) n;

INSERT INTO records (domain_id, name, type, content, ttl, prio, ordername)
SELECT id, name, apex.type, content, 3600, 0, ''
FROM domains, (VALUES ('SOA', 'ns1.provider.test admin.provider.test 1 3600 600 86400 60'), ('NS', 'ns1.provider.test'),
  ('NS', 'ns2.provider.test'), ('TXT', '"v=spf1 -all"')) apex (type, content);

INSERT INTO records (domain_id, name, type, content, ttl, prio, ordername, disabled)
SELECT id, 'host' || n || '.' || name, CASE WHEN n % 10 = 0 THEN 'AAAA' ELSE 'A' END,
  CASE WHEN n % 10 = 0 THEN '::1' ELSE '127.0.0.' || 1 + n % 250 END, 3600, 0, 'host' || n, n % 100 = 99
FROM domains, generate_series(1, ceil(:rows / 3 / id ^ 1.4)::int) n
ORDER BY md5(id || ' ' || n);
