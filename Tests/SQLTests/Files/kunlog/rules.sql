-- What each rule of the planner does to a plan. tools/compat --joins compares the answers.
CREATE TABLE author (id int PRIMARY KEY, town text, bio text) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE shelf (id int PRIMARY KEY, author int, size int) WITH (shard = 1);
--> CREATE TABLE
CREATE TABLE book (id int PRIMARY KEY, author int, pages int, sold date) WITH (shard = 2);
--> CREATE TABLE
CREATE TABLE sale (id int PRIMARY KEY, kind int) PARTITION BY HASH (id) WITH (tablegroup = sales);
--> CREATE TABLE
CREATE TABLE line (sale int, amount int) PARTITION BY HASH (sale) WITH (tablegroup = sales);
--> CREATE TABLE
CREATE TABLE sale_0 PARTITION OF sale FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE sale_1 PARTITION OF sale FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
CREATE TABLE line_0 PARTITION OF line FOR VALUES WITH (MODULUS 2, REMAINDER 0);
--> CREATE TABLE
CREATE TABLE line_1 PARTITION OF line FOR VALUES WITH (MODULUS 2, REMAINDER 1);
--> CREATE TABLE
CREATE TABLE kind (id int PRIMARY KEY, name text) WITH (shard = all);
--> CREATE TABLE
CREATE INDEX ON book (author);
--> CREATE INDEX
CREATE INDEX ON book (sold);
--> CREATE INDEX
CREATE INDEX ON shelf (author);
--> CREATE INDEX
INSERT INTO author SELECT g, 'town' || g % 5, 'bio' FROM generate_series(1, 200) g;
--> INSERT 0 200
INSERT INTO shelf SELECT g, 1 + g % 200, g FROM generate_series(1, 2000) g;
--> INSERT 0 2000
INSERT INTO book SELECT g, 1 + g % 200, g % 9, date '2026-01-01' + g % 2 FROM generate_series(1, 2000) g;
--> INSERT 0 2000
-- trim_columns; fetch_by_keys brings ten of the books.
EXPLAIN (ANALYZE, COSTS off, TIMING off, SUMMARY off) SELECT a.town FROM (SELECT * FROM author) a
  WHERE a.id BETWEEN 7 AND 7 AND EXISTS (SELECT * FROM book WHERE author = a.id);
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node) (actual rows=1 loops=1)
--> "  Local SQL: SELECT r0.\"town\" AS c1 FROM i1 AS r0 WHERE EXISTS (SELECT NULL AS c1, NULL AS c2, NULL AS c3, NULL AS c4 FROM i0 AS r2 WHERE (r2.\"author\" = r0.\"id\"))"
--> "  ->  Remote Scan on book as i0 (actual rows=10 loops=1)"
--> "        Keys: author from i1"
--> "        Received: 90 bytes"
--> "        ->  Remote Scan on book  (shard 2) (actual rows=10 loops=1)"
--> "              Remote SQL: SELECT r2.\"author\" FROM \"t3\" AS r2"
--> "              Received: 90 bytes"
--> "              ->  Index Only Scan using book_author_idx on book (actual rows=10 loops=1)"
--> "                    Index Cond: (author=?)"
--> "                    Rows Read: 10"
--> "  ->  Remote Scan on author as i1 (actual rows=1 loops=1)"
--> "        Keys: id from i0"
--> "        Received: 19 bytes"
--> "        ->  Remote Scan on author  (shard 1) (actual rows=1 loops=1)"
--> "              Remote SQL: SELECT r0.\"id\", r0.\"town\" FROM \"t1\" AS r0 WHERE (r0.\"id\" >= ?1) AND (r0.\"id\" <= ?1)"
--> "              Received: 19 bytes"
--> "              ->  Index Scan using author_pkey on author (actual rows=1 loops=1)"
--> "                    Index Cond: (id>? AND id<?)"
--> "                    Rows Read: 1"
--> EXPLAIN
-- factor_or, imply_from_or.
EXPLAIN (COSTS off) SELECT 1 FROM author a, book b
  WHERE a.id = b.author AND town = 'town1' AND pages = 1 OR a.id = b.author AND town = 'town2' AND pages = 2;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT ?1 AS c1 FROM i0 AS r0, i1 AS r1 WHERE ((r0.\"id\" = r1.\"author\") AND (((r0.\"town\" = ?2) AND (r1.\"pages\" = ?1)) OR ((r0.\"town\" = ?3) AND (r1.\"pages\" = ?4))))"
--> "  ->  Hash Join"
--> "        ->  Remote Scan on author as i0"
--> "              Keys: id from i1"
--> "              ->  Remote Scan on author  (shard 1)"
--> "                    Remote SQL: SELECT r0.\"id\", r0.\"town\" FROM \"t1\" AS r0 WHERE ((r0.\"town\" = ?1) OR (r0.\"town\" = ?2))"
--> "        ->  Remote Scan on book as i1"
--> "              Keys: author from i0"
--> "              ->  Remote Scan on book  (shard 2)"
--> "                    Remote SQL: SELECT r1.\"author\", r1.\"pages\" FROM \"t3\" AS r1 WHERE ((r1.\"pages\" = ?1) OR (r1.\"pages\" = ?2))"
--> EXPLAIN
-- reduce_outer_joins, compare_dates.
EXPLAIN (COSTS off) SELECT 1 FROM author a LEFT JOIN book b ON a.id = b.author WHERE sold > timestamp '2026-01-01 12:00';
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT ?1 AS c1 FROM i0 AS r0 JOIN i1 AS r1 ON (r0.\"id\" = r1.\"author\")"
--> "  ->  Hash Join"
--> "        ->  Remote Scan on author as i0"
--> "              Keys: id from i1"
--> "              ->  Remote Scan on author  (shard 1)"
--> "                    Remote SQL: SELECT r0.\"id\" FROM \"t1\" AS r0"
--> "        ->  Remote Scan on book as i1"
--> "              Keys: author from i0"
--> "              ->  Remote Scan on book  (shard 2)"
--> "                    Remote SQL: SELECT r1.\"author\" FROM \"t3\" AS r1 WHERE (r1.\"sold\" > pg_timestamp_to_date(?1))"
--> "                    Plans Compared: 2"
--> EXPLAIN
-- push_conditions through groups and UNION; push_subqueries.
EXPLAIN (COSTS off) SELECT * FROM (SELECT author, count(*) FROM book GROUP BY 1 UNION SELECT id, 0 FROM author) u WHERE author = 3;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT r3.c1 AS c1, r3.c2 AS c2 FROM (SELECT r4.c1 AS c1, r4.c2 AS c2 FROM i1 AS r4 UNION SELECT r1.\"id\" AS c1, ?1 AS c2 FROM i0 AS r1) AS r3 WHERE (r3.c1 = ?2)"
--> "  ->  Remote Scan on author as i0"
--> "        ->  Remote Scan on author  (shard 1)"
--> "              Remote SQL: SELECT r1.\"id\" FROM \"t1\" AS r1 WHERE (r1.\"id\" = ?1)"
--> "              ->  Index Scan using author_pkey on author"
--> "                    Index Cond: (id=?)"
--> "  ->  Remote Scan on book as i1"
--> "        ->  Remote Scan on book  (shard 2)"
--> "              Remote SQL: SELECT r0.\"author\" AS c1, count(*) AS c2 FROM \"t3\" AS r0 WHERE (r0.\"author\" = ?1) GROUP BY r0.\"author\""
--> "              ->  Index Only Scan using book_author_idx on book"
--> "                    Index Cond: (author=?)"
--> EXPLAIN
-- split_aggregates below a join.
EXPLAIN (COSTS off) SELECT town, sum(pages) FROM author a JOIN book b ON a.id = b.author GROUP BY 1;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT r0.\"town\" AS c1, pg_sum_int(r3.c2) AS c2 FROM i0 AS r0 JOIN i1 AS r3 ON (r0.\"id\" = r3.c1) GROUP BY r0.\"town\""
--> "  ->  GroupAggregate"
--> "        ->  Hash Join"
--> "              ->  Remote Scan on author as i0"
--> "                    Keys: id from i1"
--> "                    ->  Remote Scan on author  (shard 1)"
--> "                          Remote SQL: SELECT r0.\"id\", r0.\"town\" FROM \"t1\" AS r0"
--> "              ->  Remote Scan on book as i1"
--> "                    Keys: author from i0"
--> "                    ->  Remote Scan on book  (shard 2)"
--> "                          Remote SQL: SELECT r1.\"author\" AS c1, pg_sum_int(r1.\"pages\") AS c2 FROM \"t3\" AS r1 GROUP BY r1.\"author\""
--> EXPLAIN
-- colocate_joins, with a mirror table; not by other columns than the partition keys.
EXPLAIN (COSTS off) SELECT name, sum(amount) FROM sale JOIN line ON sale.id = line.sale JOIN kind ON kind.id = sale.kind GROUP BY 1;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT r3.c1 AS c1, pg_sum_int(r3.c2) AS c2 FROM i0 AS r3 GROUP BY r3.c1"
--> "  ->  GroupAggregate"
--> "        ->  Remote Scan on sale, line, kind as i0"
--> "              Partitions: 2 of 2 of sale"
--> "              Partitions: 2 of 2 of line"
--> "              ->  Remote Scan on sale_0, line_0, kind  (shard 2)"
--> "                    Remote SQL: SELECT r2.\"name\" AS c1, pg_sum_int(r1.\"amount\") AS c2 FROM \"t4\" AS r0 JOIN \"t6\" AS r1 ON (r0.\"id\" = r1.\"sale\") JOIN \"t8\" AS r2 ON (r2.\"id\" = r0.\"kind\") GROUP BY r2.\"name\""
--> "                    ->  Group"
--> "                          ->  Sort"
--> "                                ->  Nested Loop"
--> "                                      ->  Seq Scan on line_0"
--> "                                      ->  Index Scan using sale_0_pkey on sale_0"
--> "                                            Index Cond: (id=?)"
--> "                                      ->  Index Scan using kind_pkey on kind"
--> "                                            Index Cond: (id=?)"
--> "              ->  Remote Scan on sale_1, line_1, kind  (shard 1)"
--> "                    Remote SQL: SELECT r2.\"name\" AS c1, pg_sum_int(r1.\"amount\") AS c2 FROM \"t5\" AS r0 JOIN \"t7\" AS r1 ON (r0.\"id\" = r1.\"sale\") JOIN \"t8\" AS r2 ON (r2.\"id\" = r0.\"kind\") GROUP BY r2.\"name\""
--> EXPLAIN
EXPLAIN (COSTS off) SELECT amount FROM sale JOIN line ON sale.id = line.amount;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT r1.\"amount\" AS c1 FROM i0 AS r0 JOIN i1 AS r1 ON (r0.\"id\" = r1.\"amount\")"
--> "  ->  Hash Join"
--> "        ->  Remote Scan on sale as i0"
--> "              Partitions: 2 of 2 of sale"
--> "              Keys: id from i1"
--> "              ->  Remote Scan on sale_0  (shard 2)"
--> "                    Remote SQL: SELECT r0.\"id\" FROM \"t4\" AS r0"
--> "              ->  Remote Scan on sale_1  (shard 1)"
--> "                    Remote SQL: SELECT r0.\"id\" FROM \"t5\" AS r0"
--> "        ->  Remote Scan on line as i1"
--> "              Partitions: 2 of 2 of line"
--> "              Keys: amount from i0"
--> "              ->  Remote Scan on line_0  (shard 2)"
--> "                    Remote SQL: SELECT r1.\"amount\" FROM \"t6\" AS r1"
--> "              ->  Remote Scan on line_1  (shard 1)"
--> "                    Remote SQL: SELECT r1.\"amount\" FROM \"t7\" AS r1"
--> EXPLAIN
-- merge_subqueries.
EXPLAIN (COSTS off) SELECT sum(twice) FROM (SELECT kind * 2 AS twice FROM sale WHERE kind > 1) s;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT pg_sum_int(r2.c1) AS c1 FROM i0 AS r2"
--> "  ->  Aggregate"
--> "        ->  Remote Scan on sale as i0"
--> "              Partitions: 2 of 2 of sale"
--> "              ->  Remote Scan on sale_0  (shard 2)"
--> "                    Remote SQL: SELECT pg_sum_int(pg_int4_mul(r0.\"kind\", ?1)) AS c1 FROM \"t4\" AS r0 WHERE (r0.\"kind\" > ?2)"
--> "                    ->  Seq Scan on sale_0"
--> "              ->  Remote Scan on sale_1  (shard 1)"
--> "                    Remote SQL: SELECT pg_sum_int(pg_int4_mul(r0.\"kind\", ?1)) AS c1 FROM \"t5\" AS r0 WHERE (r0.\"kind\" > ?2)"
--> EXPLAIN
-- split_limit.
EXPLAIN (COSTS off) SELECT count(*) FROM (SELECT id FROM sale ORDER BY kind LIMIT 5) s;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT count(*) AS c1 FROM (SELECT r2.c1 AS c1 FROM i0 AS r2 ORDER BY r2.c2 NULLS LAST, r2.c3 LIMIT ?1) AS r1"
--> "  ->  Aggregate"
--> "        ->  Remote Scan on sale as i0"
--> "              Partitions: 2 of 2 of sale"
--> "              ->  Remote Scan on sale_0  (shard 2)"
--> "                    Remote SQL: SELECT NULL AS c1, r0.\"kind\" AS c2, r0.\"id\" AS c3 FROM \"t4\" AS r0 ORDER BY 2 NULLS LAST, 3 LIMIT ?1"
--> "                    ->  Sort"
--> "                          ->  Seq Scan on sale_0"
--> "              ->  Remote Scan on sale_1  (shard 1)"
--> "                    Remote SQL: SELECT NULL AS c1, r0.\"kind\" AS c2, r0.\"id\" AS c3 FROM \"t5\" AS r0 ORDER BY 2 NULLS LAST, 3 LIMIT ?1"
--> EXPLAIN
-- fetch_first_rows: the first rows are too few, so more are fetched.
EXPLAIN (ANALYZE, COSTS off, TIMING off, SUMMARY off) SELECT b.id FROM book b JOIN author a ON a.id = b.author
  WHERE b.id + a.id > 60 ORDER BY b.id LIMIT 3;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node) (actual rows=3 loops=1)
--> "  Local SQL: SELECT r0.\"id\" AS c1 FROM i0 AS r0 JOIN i1 AS r1 ON (r1.\"id\" = r0.\"author\") WHERE (pg_int4_add(r0.\"id\", r1.\"id\") > ?1) ORDER BY 1 LIMIT ?2"
--> "  ->  Limit"
--> "        ->  Sort"
--> "              ->  Hash Join"
--> "                    ->  Remote Scan on book as i0 (actual rows=58 loops=2)"
--> "                          Keys: author from i1"
--> "                          First Rows For Limit: 3"
--> "                          Received: 2106 bytes"
--> "                          ->  Remote Scan on book  (shard 2) (actual rows=58 loops=2)"
--> "                                Remote SQL: SELECT r0.\"id\", r0.\"author\" FROM \"t3\" AS r0"
--> "                                Received: 2106 bytes"
--> "                                Shard Runs: 2"
--> "                                ->  Seq Scan on book (actual rows=117 loops=1)"
--> "                                      Rows Read: 117"
--> "                    ->  Remote Scan on author as i1 (actual rows=58 loops=2)"
--> "                          Keys: id from i0"
--> "                          Received: 1053 bytes"
--> "                          ->  Remote Scan on author  (shard 1) (actual rows=58 loops=2)"
--> "                                Remote SQL: SELECT r1.\"id\" FROM \"t1\" AS r1"
--> "                                Received: 1053 bytes"
--> "                                Shard Runs: 2"
--> "                                ->  Index Scan using author_pkey on author (actual rows=117 loops=1)"
--> "                                      Index Cond: (id=?)"
--> "                                      Rows Read: 117"
--> EXPLAIN
ANALYZE author, shelf, book;
--> ANALYZE
-- order_joins; the likelihood of each condition chooses the index.
EXPLAIN SELECT size FROM shelf s JOIN author a ON a.id = s.author WHERE town = 'town1';
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)  (cost=0.00..26.00 rows=400 width=4)
--> "  Remote SQL: SELECT r0.\"size\" AS c1 FROM \"t1\" AS r1 CROSS JOIN \"t2\" AS r0 WHERE (r1.\"id\" = r0.\"author\") AND (r1.\"town\" = ?1)"
--> "  ->  Nested Loop  (cost=0.00..26.00 rows=400 width=4)"
--> "        ->  Seq Scan on author  (cost=0.00..2.40 rows=40 width=4)"
--> "        ->  Index Scan using shelf_author_idx on shelf  (cost=0.00..0.50 rows=10 width=4)"
--> "              Index Cond: (author=?)"
--> EXPLAIN
EXPLAIN SELECT id FROM book WHERE author = 3 AND sold = '2026-01-01';
--> [QUERY PLAN text]
--> Remote Query on shard 2  (tier 1: whole statement)  (cost=0.00..0.45 rows=5 width=4)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t3\" AS r0 WHERE likelihood((r0.\"author\" = ?1), 0.004) AND likelihood((r0.\"sold\" = ?2), 0.019230769230769232)"
--> "  Plans Compared: 2"
--> "  ->  Index Scan using book_author_idx on book  (cost=0.00..0.45 rows=5 width=4)"
--> "        Index Cond: (author=?)"
--> EXPLAIN
SET kunlog.enable_order_joins = off;
--> SET
EXPLAIN (COSTS off) SELECT size FROM shelf s JOIN author a ON a.id = s.author WHERE town = 'town1';
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"size\" AS c1 FROM \"t2\" AS r0 JOIN \"t1\" AS r1 ON (r1.\"id\" = r0.\"author\") WHERE (r1.\"town\" = ?1)"
--> "  ->  Nested Loop"
--> "        ->  Seq Scan on author"
--> "        ->  Index Scan using shelf_author_idx on shelf"
--> "              Index Cond: (author=?)"
--> EXPLAIN
-- join_subqueries: on a shard for an aggregate, on the compute node for EXISTS.
ANALYZE;
--> ANALYZE
EXPLAIN (COSTS off) SELECT id FROM book b WHERE pages > (SELECT avg(pages) FROM book WHERE sold = b.sold);
--> [QUERY PLAN text]
--> Remote Query on shard 2  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t3\" AS r0 JOIN (SELECT r1.\"sold\" AS c1, pg_avg_numeric(r1.\"pages\") AS c2 FROM \"t3\" AS r1 GROUP BY r1.\"sold\") AS r2 ON (r2.c1 = r0.\"sold\") WHERE (pg_int_to_numeric(r0.\"pages\") COLLATE PG_NUMERIC > r2.c2)"
--> "  ->  Index Scan using book_sold_idx on book"
--> "        Index Cond: (sold=?)"
--> "  ->  Index Scan using book_sold_idx on book"
--> EXPLAIN
EXPLAIN (COSTS off) SELECT id FROM author a WHERE NOT EXISTS (SELECT FROM book WHERE author = a.id AND pages > 3);
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT r0.\"id\" AS c1 FROM i0 AS r0 LEFT JOIN (SELECT r3.c1 AS c1 FROM i1 AS r3) AS r2 ON (r2.c1 = r0.\"id\") WHERE (NOT (r2.c1 IS NOT NULL))"
--> "  ->  Hash Left Join"
--> "        ->  Remote Scan on author as i0"
--> "              ->  Remote Scan on author  (shard 1)"
--> "                    Remote SQL: SELECT r0.\"id\" FROM \"t1\" AS r0"
--> "                    ->  Seq Scan on author"
--> "        ->  Remote Scan on book as i1"
--> "              Keys: author from i0"
--> "              ->  Remote Scan on book  (shard 2)"
--> "                    Remote SQL: SELECT r1.\"author\" AS c1 FROM \"t3\" AS r1 WHERE (r1.\"pages\" > ?1) GROUP BY r1.\"author\""
--> EXPLAIN
-- group_joins, fuse_arithmetic.
EXPLAIN (COSTS off) SELECT town, amount * 1.5 + sale.kind FROM sale JOIN line ON sale.id = line.sale JOIN author a ON a.id = sale.kind;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT r2.\"town\" AS c1, pg_numeric_formula(8969, r3.c1, ?1, r3.c2) AS c2 FROM i1 AS r3, i0 AS r2 WHERE (r2.\"id\" = r3.c2)"
--> "  ->  Hash Join"
--> "        ->  Remote Scan on author as i0"
--> "              Keys: id from i1"
--> "              ->  Remote Scan on author  (shard 1)"
--> "                    Remote SQL: SELECT r2.\"id\", r2.\"town\" FROM \"t1\" AS r2"
--> "        ->  Remote Scan on line, sale as i1"
--> "              Partitions: 2 of 2 of line"
--> "              Partitions: 2 of 2 of sale"
--> "              Keys: kind from i0"
--> "              ->  Remote Scan on line_0, sale_0  (shard 2)"
--> "                    Remote SQL: SELECT r1.\"amount\" AS c1, r0.\"kind\" AS c2 FROM \"t6\" AS r1, \"t4\" AS r0 WHERE (r0.\"id\" = r1.\"sale\")"
--> "              ->  Remote Scan on line_1, sale_1  (shard 1)"
--> "                    Remote SQL: SELECT r1.\"amount\" AS c1, r0.\"kind\" AS c2 FROM \"t7\" AS r1, \"t5\" AS r0 WHERE (r0.\"id\" = r1.\"sale\")"
--> EXPLAIN
-- turn_right_joins, split_full_joins.
EXPLAIN (COSTS off) SELECT s.id FROM author a RIGHT JOIN shelf s ON s.size = a.id;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r1.\"id\" AS c1 FROM \"t2\" AS r1 LEFT JOIN \"t1\" AS r0 ON (r1.\"size\" = r0.\"id\")"
--> "  ->  Seq Scan on shelf"
--> EXPLAIN
EXPLAIN (COSTS off) SELECT s.id FROM author a FULL JOIN shelf s ON s.size = a.id;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r2.c2 AS c1 FROM (SELECT r0.\"id\" AS c1, r1.\"id\" AS c2, r1.\"size\" AS c3 FROM \"t1\" AS r0 LEFT JOIN (SELECT r1.\"id\" AS \"id\", r1.\"size\" AS \"size\" FROM \"t2\" AS r1 LIMIT -1) AS r1 ON (r1.\"size\" = r0.\"id\") UNION ALL SELECT NULL AS c1, r1.\"id\" AS c2, r1.\"size\" AS c3 FROM (SELECT r1.\"id\" AS \"id\", r1.\"size\" AS \"size\" FROM \"t2\" AS r1 LIMIT -1) AS r1 WHERE (CASE WHEN (r1.\"size\" IN (SELECT r0.\"id\" AS c1 FROM \"t1\" AS r0)) THEN ?1 ELSE ?2 END)) AS r2"
--> "  ->  Seq Scan on shelf"
--> "  ->  Seq Scan on author"
--> "  ->  Seq Scan on shelf"
--> "  ->  Seq Scan on shelf"
--> "  ->  Seq Scan on shelf"
--> EXPLAIN
-- A join on a computed column gets a temporary index.
EXPLAIN (VERBOSE, COSTS off) SELECT s.id FROM shelf s LEFT JOIN (SELECT max(size) m FROM shelf GROUP BY author) g ON g.m = s.size;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t2\" AS r0 LEFT JOIN (SELECT CAST(c1 AS INTEGER) AS c1 FROM (SELECT max(r1.\"size\") AS c1 FROM \"t2\" AS r1 GROUP BY r1.\"author\") LIMIT -1) AS r2 ON (r2.c1 = r0.\"size\")"
--> "  ->  Seq Scan on shelf"
--> "  ->  Index Scan using shelf_author_idx on shelf"
--> Tablet: MATERIALIZE r2
--> Tablet: CO-ROUTINE (subquery-1)
--> Tablet: SCAN r1 USING INDEX shelf_author_idx
--> Tablet: SCAN (subquery-1)
--> Tablet: SCAN r0
--> Tablet: SEARCH r2 USING AUTOMATIC COVERING INDEX (c1=?) LEFT-JOIN
--> EXPLAIN
EXPLAIN (VERBOSE, COSTS off) SELECT a.id FROM author a LEFT JOIN author b ON upper(b.town) = a.bio;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"id\" AS c1 FROM \"t1\" AS r0 LEFT JOIN (SELECT r1.\"town\" AS \"town\", CAST(pg_upper(r1.\"town\") AS TEXT) AS e1 FROM \"t1\" AS r1 LIMIT -1) AS r1 ON (r1.e1 = r0.\"bio\")"
--> "  ->  Nested Loop"
--> "        ->  Seq Scan on author"
--> "        ->  Seq Scan on author"
--> "  ->  Seq Scan on author"
--> Tablet: MATERIALIZE r1
--> Tablet: SCAN r1
--> Tablet: SCAN r0
--> Tablet: SEARCH r1 USING AUTOMATIC COVERING INDEX (e1=?) LEFT-JOIN
--> EXPLAIN
-- hash_large_joins: not if a condition can use an index.
RESET kunlog.enable_order_joins;
--> RESET
CREATE TABLE visit (id int PRIMARY KEY, author int) WITH (shard = 1);
--> CREATE TABLE
INSERT INTO visit SELECT g, g % 40 FROM generate_series(1, 50000) g;
--> INSERT 0 50000
ANALYZE visit;
--> ANALYZE
EXPLAIN (COSTS off) SELECT town, count(*) FROM visit v JOIN author a ON a.id = v.author GROUP BY 1;
--> [QUERY PLAN text]
--> Local Query  (tier 3: on the compute node)
--> "  Local SQL: SELECT r1.\"town\" AS c1, pg_combine_count(r3.c2) AS c2 FROM i1 AS r3 JOIN i0 AS r1 ON (r1.\"id\" = r3.c1) GROUP BY r1.\"town\""
--> "  ->  GroupAggregate"
--> "        ->  Hash Join"
--> "              ->  Remote Scan on author as i0"
--> "                    Keys: id from i1"
--> "                    ->  Remote Scan on author  (shard 1)"
--> "                          Remote SQL: SELECT r1.\"id\", r1.\"town\" FROM \"t1\" AS r1"
--> "              ->  Remote Scan on visit as i1"
--> "                    Keys: author from i0"
--> "                    ->  Remote Scan on visit  (shard 1)"
--> "                          Remote SQL: SELECT r0.\"author\" AS c1, count(*) AS c2 FROM \"t9\" AS r0 GROUP BY r0.\"author\""
--> EXPLAIN
CREATE FUNCTION tier(query text) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE line text;
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN ' || query LOOP RETURN substring(line FROM 'tier (\d)'); END LOOP;
  END $$;
--> CREATE FUNCTION
-- Also in WITH, but not for each row of a page.
SELECT tier('WITH t AS (SELECT town, count(*) n FROM visit v JOIN author a ON a.id = v.author GROUP BY 1) SELECT * FROM t ORDER BY n LIMIT 1'),
  tier('SELECT (SELECT count(*) FROM visit v JOIN author a ON a.id = v.author WHERE v.id = s.id) FROM shelf s LIMIT 1');
--> [tier text | tier text]
--> 3 | 1
EXPLAIN (COSTS off) SELECT town, count(*) FROM visit v JOIN author a ON a.id = v.author WHERE v.id < 9 GROUP BY 1;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r1.\"town\" AS c1, count(*) AS c2 FROM \"t9\" AS r0 JOIN \"t1\" AS r1 ON (r1.\"id\" = r0.\"author\") WHERE (r0.\"id\" < ?1) GROUP BY r1.\"town\""
--> "  ->  Group"
--> "        ->  Sort"
--> "              ->  Nested Loop"
--> "                    ->  Index Scan using visit_pkey on visit"
--> "                          Index Cond: (id<?)"
--> "                    ->  Index Scan using author_pkey on author"
--> "                          Index Cond: (id=?)"
--> EXPLAIN

-- order_joins: if keys begin with a tenant, a join does not begin with all rows of that tenant.
CREATE TABLE invoice (tenant int, id int, buyer int, PRIMARY KEY (tenant, id)) WITH (shard = 1);
--> CREATE TABLE
CREATE INDEX ON invoice (tenant, buyer, id);
--> CREATE INDEX
CREATE TABLE invoice_line (tenant int, invoice int, number int, price int, PRIMARY KEY (tenant, invoice, number)) WITH (shard = 1);
--> CREATE TABLE
INSERT INTO invoice SELECT g % 2, g, g / 4 FROM generate_series(1, 4000) g;
--> INSERT 0 4000
INSERT INTO invoice_line SELECT g % 2, g, n, g + n FROM generate_series(1, 4000) g, generate_series(1, 2) n;
--> INSERT 0 8000
ANALYZE invoice, invoice_line;
--> ANALYZE
EXPLAIN (COSTS off) SELECT sum(price) FROM invoice_line l, invoice i WHERE l.tenant = i.tenant AND l.invoice = i.id AND i.tenant = 1 AND buyer = 7;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT pg_sum_int(r0.\"price\") AS c1 FROM \"t10\" AS r1 CROSS JOIN \"t11\" AS r0 WHERE (r0.\"tenant\" = r1.\"tenant\") AND (r0.\"invoice\" = r1.\"id\") AND (r1.\"tenant\" = ?1) AND (r1.\"buyer\" = ?2) AND (r0.\"tenant\" = ?1)"
--> "  ->  Nested Loop"
--> "        ->  Index Only Scan using invoice_tenant_buyer_id_idx on invoice"
--> "              Index Cond: (tenant=? AND buyer=?)"
--> "        ->  Index Scan using invoice_line_pkey on invoice_line"
--> "              Index Cond: (tenant=? AND invoice=?)"
--> EXPLAIN
SELECT sum(price) FROM invoice_line l, invoice i WHERE l.tenant = i.tenant AND l.invoice = i.id AND i.tenant = 1 AND buyer = 7;
--> [sum int8]
--> 126
EXPLAIN (COSTS off) SELECT (SELECT sum(price) FROM invoice_line l JOIN invoice i ON l.tenant = i.tenant AND l.invoice = i.id
  WHERE i.tenant = a.id AND buyer = a.id + 6) FROM author a WHERE a.id = 1;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT (SELECT pg_sum_int(r1.\"price\") AS c1 FROM \"t10\" AS r2 CROSS JOIN \"t11\" AS r1 WHERE (r1.\"tenant\" = r2.\"tenant\") AND (r1.\"invoice\" = r2.\"id\") AND (r2.\"tenant\" = r0.\"id\") AND (r1.\"tenant\" = r0.\"id\") AND (r2.\"buyer\" = pg_int4_add(r0.\"id\", ?1))) AS c1 FROM \"t1\" AS r0 WHERE (r0.\"id\" = ?2)"
--> "  ->  Index Scan using author_pkey on author"
--> "        Index Cond: (id=?)"
--> "  ->  Index Only Scan using invoice_tenant_buyer_id_idx on invoice"
--> "        Index Cond: (tenant=? AND buyer=?)"
--> "  ->  Index Scan using invoice_line_pkey on invoice_line"
--> "        Index Cond: (tenant=? AND invoice=?)"
--> EXPLAIN
SELECT (SELECT sum(price) FROM invoice_line l JOIN invoice i ON l.tenant = i.tenant AND l.invoice = i.id
  WHERE i.tenant = a.id AND buyer = a.id + 6) FROM author a WHERE a.id = 1;
--> [sum int8]
--> 126
-- No order reads few rows here, so SQLite chooses.
EXPLAIN (COSTS off) SELECT price FROM invoice_line l, invoice i WHERE l.tenant = i.tenant AND l.invoice = i.id AND i.tenant = 1 LIMIT 1;
--> [QUERY PLAN text]
--> Remote Query on shard 1  (tier 1: whole statement)
--> "  Remote SQL: SELECT r0.\"price\" AS c1 FROM \"t11\" AS r0 JOIN \"t10\" AS r1 WHERE (r0.\"tenant\" = r1.\"tenant\") AND (r0.\"invoice\" = r1.\"id\") AND (r1.\"tenant\" = ?1) AND (r0.\"tenant\" = ?1) LIMIT ?1"
--> "  Plans Compared: 3"
--> "  ->  Nested Loop"
--> "        ->  Index Scan using invoice_line_pkey on invoice_line"
--> "              Index Cond: (tenant=?)"
--> "        ->  Index Scan using invoice_pkey on invoice"
--> "              Index Cond: (tenant=? AND id=?)"
--> EXPLAIN
