-- What runs on a shard, and what on the compute node.
CREATE TABLE near (id int PRIMARY KEY, name text) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE far (id int PRIMARY KEY, near int) WITH (shard = 2);
--> CREATE TABLE
CREATE TABLE split (id int PRIMARY KEY, amount int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE split_low PARTITION OF split FOR VALUES FROM (0) TO (10) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE split_high PARTITION OF split FOR VALUES FROM (10) TO (20) WITH (shard = 2);
--> CREATE TABLE
EXPLAIN SELECT name FROM near WHERE id = 1;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)  (cost=0.00..0.05 rows=1 width=32)
--> "  Remote SQL: SELECT r0.\"name\" AS c1 FROM \"t1\" AS r0 WHERE (r0.\"id\" = ?1)"
--> "  ->  Index Scan using near_pkey on near  (cost=0.00..0.05 rows=1 width=32)"
--> "        Index Cond: (id=?)"
--> EXPLAIN
EXPLAIN VERBOSE SELECT name FROM near WHERE id = 1;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)  (cost=0.00..0.05 rows=1 width=32)
--> "  Remote SQL: SELECT r0.\"name\" AS c1 FROM \"t1\" AS r0 WHERE (r0.\"id\" = ?1)"
--> "  ->  Index Scan using near_pkey on near  (cost=0.00..0.05 rows=1 width=32)"
--> "        Index Cond: (id=?)"
--> Tablet: SEARCH r0 USING PRIMARY KEY (id=?)
--> EXPLAIN
EXPLAIN SELECT * FROM split WHERE id > 12;
--> [QUERY PLAN text]
--> Remote Query on shard 2  (tier 1: whole statement)  (cost=0.00..13.33 rows=333 width=8)
--> "  Partitions: 1 of 2 of split"
--> "  Remote SQL: SELECT r0.\"id\" AS c1, r0.\"amount\" AS c2 FROM \"t4\" AS r0 WHERE (r0.\"id\" > ?1)"
--> "  ->  Index Scan using split_high_pkey on split_high  (cost=0.00..6.66 rows=167 width=8)"
--> "        Index Cond: (id>?)"
--> EXPLAIN
EXPLAIN SELECT * FROM split ORDER BY amount LIMIT 3;
--> [QUERY PLAN text]
--> Merge Append  (tier 2: merged on the compute node)  (cost=0.00..10.02 rows=3 width=8)
--> "  Limit: 3"
--> "  Partitions: 2 of 2 of split"
--> "  ->  Remote Scan on split_low  (shard 1)  (cost=0.00..5.01 rows=2 width=8)"
--> "        Remote SQL: SELECT r0.\"id\" AS c1, r0.\"amount\" AS c2 FROM \"t3\" AS r0 ORDER BY 2 NULLS LAST LIMIT ?1"
--> "        ->  Sort  (cost=0.00..5.01 rows=2 width=8)"
--> "              ->  Seq Scan on split_low  (cost=0.00..10.00 rows=500 width=8)"
--> "  ->  Remote Scan on split_high  (shard 2)  (cost=0.00..5.01 rows=2 width=8)"
--> "        Remote SQL: SELECT r0.\"id\" AS c1, r0.\"amount\" AS c2 FROM \"t4\" AS r0 ORDER BY 2 NULLS LAST LIMIT ?1"
--> EXPLAIN
EXPLAIN SELECT sum(amount) FROM split;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)  (cost=0.00..20.01 rows=1 width=8)
--> "  Local SQL: SELECT pg_sum_int(r1.c1) AS c1 FROM i0 AS r1"
--> "  ->  Aggregate  (cost=0.00..20.02 rows=1 width=8)"
--> "        ->  Remote Scan on split as i0  (cost=0.00..20.01 rows=1 width=8)"
--> "              Partitions: 2 of 2 of split"
--> "              ->  Remote Scan on split_low  (shard 1)  (cost=0.00..10.00 rows=1 width=8)"
--> "                    Remote SQL: SELECT pg_sum_int(r0.\"amount\") AS c1 FROM \"t3\" AS r0"
--> "                    ->  Seq Scan on split_low  (cost=0.00..10.00 rows=500 width=8)"
--> "              ->  Remote Scan on split_high  (shard 2)  (cost=0.00..10.00 rows=1 width=8)"
--> "                    Remote SQL: SELECT pg_sum_int(r0.\"amount\") AS c1 FROM \"t4\" AS r0"
--> EXPLAIN
EXPLAIN SELECT name FROM near JOIN far ON far.near = near.id;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)  (cost=0.00..30.00 rows=1000 width=32)
--> "  Local SQL: SELECT r0.\"name\" AS c1 FROM i0 AS r0 JOIN i1 AS r1 ON (r1.\"near\" = r0.\"id\")"
--> "  ->  Hash Join  (cost=0.00..30.00 rows=1000 width=32)"
--> "        ->  Remote Scan on near as i0  (cost=0.00..20.00 rows=1000 width=36)"
--> "              Keys: id from i1"
--> "              ->  Remote Scan on near  (shard 1)  (cost=0.00..20.00 rows=1000 width=36)"
--> "                    Remote SQL: SELECT r0.\"id\", r0.\"name\" FROM \"t1\" AS r0"
--> "        ->  Remote Scan on far as i1  (cost=0.00..20.00 rows=1000 width=4)"
--> "              Keys: near from i0"
--> "              ->  Remote Scan on far  (shard 2)  (cost=0.00..20.00 rows=1000 width=4)"
--> "                    Remote SQL: SELECT r1.\"near\" FROM \"t2\" AS r1"
--> EXPLAIN
EXPLAIN INSERT INTO split VALUES (1, 1), (11, 2);
--> [QUERY PLAN text]
--> Insert on split  (cost=0.00..0.02 rows=0 width=0)
--> "  Partitions: routed to 2 on shards 1, 2"
--> "  Remote SQL: INSERT INTO tablet (\"id\", \"amount\") VALUES (?1, ?2)"
--> "  ->  Values  (rows=2)  (cost=0.00..0.02 rows=2 width=0)"
--> EXPLAIN
EXPLAIN INSERT INTO far SELECT id, id FROM near;
--> [QUERY PLAN text]
--> Insert on far  (cost=0.00..20.00 rows=0 width=0)
--> "  Remote SQL: INSERT INTO tablet (\"id\", \"near\") VALUES (?1, ?2)"
--> "  ->  Remote Query on shard 1  (tier 1: whole statement)  (cost=0.00..20.00 rows=1000 width=8)"
--> "        Remote SQL: SELECT r0.\"id\" AS c1, r0.\"id\" AS c2 FROM \"t1\" AS r0"
--> EXPLAIN
EXPLAIN UPDATE split SET amount = 0 WHERE id = 3;
--> [QUERY PLAN text]
--> Update on split  (cost=0.00..0.05 rows=0 width=0)
--> "  Partitions: 1 of 2 of split"
--> "  ->  Remote Update on split_low  (shard 1)  (cost=0.00..0.05 rows=1 width=0)"
--> "        Remote SQL: UPDATE \"t3\" SET \"amount\" = ?1 WHERE (\"t3\".\"id\" = ?2)"
--> EXPLAIN
EXPLAIN DELETE FROM far USING near WHERE far.near = near.id;
--> [QUERY PLAN text]
--> Delete on far  (cost=0.00..30.00 rows=0 width=0)
--> "  Remote SQL: DELETE FROM tablet WHERE tablet.\"id\" = ?1"
--> "  ->  Local Query  (tier 3: on the compute node)  (cost=0.00..30.00 rows=1000 width=16)"
--> "        Local SQL: SELECT r0.\"_kunlog_tablet\" AS c1, r0.\"id\" AS c2, ?1 AS c3 FROM i0 AS r0, i1 AS r1 WHERE (r0.\"near\" = r1.\"id\") ORDER BY 2"
--> "        ->  Sort  (cost=0.00..30.00 rows=1000 width=16)"
--> "              ->  Hash Join  (cost=0.00..30.00 rows=1000 width=16)"
--> "                    ->  Remote Scan on far as i0  (cost=0.00..20.00 rows=1000 width=16)"
--> "                          Keys: near from i1"
--> "                          ->  Remote Scan on far  (shard 2)  (cost=0.00..20.00 rows=1000 width=16)"
--> "                                Remote SQL: SELECT r0.\"id\", r0.\"near\", 2 FROM \"t2\" AS r0"
--> "                    ->  Remote Scan on near as i1  (cost=0.00..20.00 rows=1000 width=4)"
--> "                          Keys: id from i0"
--> "                          ->  Remote Scan on near  (shard 1)  (cost=0.00..20.00 rows=1000 width=4)"
--> "                                Remote SQL: SELECT r1.\"id\" FROM \"t1\" AS r1"
--> EXPLAIN
EXPLAIN (FORMAT JSON) SELECT sum(amount) FROM split WHERE id = 1;
--> [QUERY PLAN json]
--> "[\n  {\n    \"Plan\": {\n      \"Node Type\": \"Remote Query\",\n      \"Shard\": 1,\n      \"Tier\": 1,\n      \"Startup Cost\": 0.00,\n      \"Total Cost\": 0.06,\n      \"Plan Rows\": 1,\n      \"Plan Width\": 8,\n      \"Partitions\": \"1 of 2 of split\",\n      \"Remote SQL\": \"SELECT pg_sum_int(r0.\\\"amount\\\") AS c1 FROM \\\"t3\\\" AS r0 WHERE (r0.\\\"id\\\" = ?1)\",\n      \"Plans\": [\n        {\n          \"Node Type\": \"Index Scan\",\n          \"Relation Name\": \"split_low\",\n          \"Index Name\": \"split_low_pkey\",\n          \"Startup Cost\": 0.00,\n          \"Total Cost\": 0.02,\n          \"Plan Rows\": 1,\n          \"Plan Width\": 8,\n          \"Index Cond\": \"(id=?)\"\n        }\n      ]\n    }\n  }\n]"
--> EXPLAIN
EXPLAIN (FORMAT YAML) SELECT * FROM split;
--> [QUERY PLAN text]
--> "- Plan: \n    Node Type: \"Append\"\n    Tier: 2\n    Startup Cost: 0.00\n    Total Cost: 20.00\n    Plan Rows: 1000\n    Plan Width: 8\n    Partitions: \"2 of 2 of split\"\n    Plans: \n      - Node Type: \"Remote Scan\"\n        Relation Name: \"split_low\"\n        Shard: 1\n        Startup Cost: 0.00\n        Total Cost: 10.00\n        Plan Rows: 500\n        Plan Width: 8\n        Remote SQL: \"SELECT r0.\\\"id\\\" AS c1, r0.\\\"amount\\\" AS c2 FROM \\\"t3\\\" AS r0\"\n        Plans: \n          - Node Type: \"Seq Scan\"\n            Relation Name: \"split_low\"\n            Startup Cost: 0.00\n            Total Cost: 10.00\n            Plan Rows: 500\n            Plan Width: 8\n      - Node Type: \"Remote Scan\"\n        Relation Name: \"split_high\"\n        Shard: 2\n        Startup Cost: 0.00\n        Total Cost: 10.00\n        Plan Rows: 500\n        Plan Width: 8\n        Remote SQL: \"SELECT r0.\\\"id\\\" AS c1, r0.\\\"amount\\\" AS c2 FROM \\\"t4\\\" AS r0\""
--> EXPLAIN
EXPLAIN (FORMAT XML) SELECT 1;
--> [QUERY PLAN text]
--> "<explain xmlns=\"http://www.postgresql.org/2009/explain\">\n  <Query>\n    <Plan>\n      <Node-Type>Local Query</Node-Type>\n      <Startup-Cost>0.00</Startup-Cost>\n      <Total-Cost>0.01</Total-Cost>\n      <Plan-Rows>1</Plan-Rows>\n      <Plan-Width>4</Plan-Width>\n      <Local-SQL>SELECT ?1 AS c1</Local-SQL>\n    </Plan>\n  </Query>\n</explain>"
--> EXPLAIN
