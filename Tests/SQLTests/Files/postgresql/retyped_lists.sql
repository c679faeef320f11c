-- IN keeps its meaning in ALTER TYPE if its column has the operators of another type, or is an array.
CREATE TABLE route (id int PRIMARY KEY,
  source cidr CHECK (source NOT IN ('10.0.0.0/8', '10.0.0.1/32')),
  target cidr CHECK (target IN ('10.0.0.1/32')),
  code varchar(5) CHECK (code NOT IN ('01')),
  hops int[] CHECK (hops NOT IN ('{1}', '{2,3}')),
  ports int[] CHECK (ports IN ('{80}')));
SELECT pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'route'::regclass AND contype = 'c';
ALTER TABLE route ALTER source TYPE text, ALTER target TYPE text;
INSERT INTO route (id, source) VALUES (1, '10.0.0.1');
INSERT INTO route (id, target) VALUES (2, '10.0.0.1');
ALTER TABLE route ALTER code TYPE int USING code::int;
INSERT INTO route (id, code) VALUES (3, 1);
ALTER TABLE route ALTER hops TYPE text;
ALTER TABLE route ALTER ports TYPE text;
SELECT * FROM route;
