-- IN keeps its meaning in ALTER TYPE if its column has the operators of another type, or is an array.
CREATE TABLE route (id int PRIMARY KEY,
  source cidr CHECK (source NOT IN ('10.0.0.0/8', '10.0.0.1/32')),
  target cidr CHECK (target IN ('10.0.0.1/32')),
  code varchar(5) CHECK (code NOT IN ('01')),
  hops int[] CHECK (hops NOT IN ('{1}', '{2,3}')),
  ports int[] CHECK (ports IN ('{80}')));
--> CREATE TABLE
SELECT pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'route'::regclass AND contype = 'c';
--> [pg_get_constraintdef text | pg_get_constraintdef text]
--> CHECK (((code)::text <> '01'::text)) | CHECK (code::text <> '01'::text)
--> CHECK (((hops <> '{1}'::integer[]) AND (hops <> '{2,3}'::integer[]))) | CHECK (hops <> '{1}'::integer[] AND hops <> '{2,3}'::integer[])
--> CHECK (((source)::inet <> ALL ((ARRAY['10.0.0.0/8'::cidr, '10.0.0.1/32'::cidr])::inet[]))) | CHECK (source::inet <> ALL (ARRAY['10.0.0.0/8'::cidr, '10.0.0.1/32'::cidr]::inet[]))
--> CHECK (((target)::inet = '10.0.0.1'::inet)) | CHECK (target::inet = '10.0.0.1'::inet)
--> CHECK ((ports = '{80}'::integer[])) | CHECK (ports = '{80}'::integer[])
ALTER TABLE route ALTER source TYPE text, ALTER target TYPE text;
--> ALTER TABLE
INSERT INTO route (id, source) VALUES (1, '10.0.0.1');
--> ERROR 23514: new row for relation "route" violates check constraint "route_source_check"
INSERT INTO route (id, target) VALUES (2, '10.0.0.1');
--> INSERT 0 1
ALTER TABLE route ALTER code TYPE int USING code::int;
--> ALTER TABLE
INSERT INTO route (id, code) VALUES (3, 1);
--> INSERT 0 1
ALTER TABLE route ALTER hops TYPE text;
--> ERROR 42883: operator does not exist: text <> integer[]
ALTER TABLE route ALTER ports TYPE text;
--> ERROR 42883: operator does not exist: text = integer[]
SELECT * FROM route;
--> [id int4 | source text | target text | code int4 | hops int4[] | ports int4[]]
--> 2 | NULL | 10.0.0.1 | NULL | NULL | NULL
--> 3 | NULL | NULL | 1 | NULL | NULL
