-- A dump must be able to load the bounds that it prints.
CREATE TABLE fee (amount money) PARTITION BY LIST (amount);
--> CREATE TABLE
CREATE TABLE fee_small PARTITION OF fee FOR VALUES IN ('0', '-1000.5');
--> CREATE TABLE
CREATE TABLE thing (id oid) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE thing_first PARTITION OF thing FOR VALUES FROM (1) TO (10);
--> CREATE TABLE
SELECT relname, pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname IN ('fee_small', 'thing_first');
--> [relname name | pg_get_expr text]
--> fee_small | FOR VALUES IN ('$0.00', '-$1,000.50')
--> thing_first | FOR VALUES FROM ('1') TO ('10')
