-- Equal values with different spellings are peers in every order.
CREATE DOMAIN span AS numrange;
--> CREATE DOMAIN
CREATE TYPE priced AS (price numeric, during numrange);
--> CREATE TYPE
CREATE TABLE t (id int PRIMARY KEY, r numrange, n numeric, i interval, f float8, j jsonb, c bpchar, ns numeric[], ivs interval[], fs float8[], rs numrange[], d span, p priced);
--> CREATE TABLE
INSERT INTO t VALUES
  (1, '[1.0,2)', '1.0', '24 hours', '-0', '[1.0]', 'a ', '{1.0}', '{"24 hours"}', '{-0}', '{"[1.0,2)"}', '[1.0,2)', '(1.0,"[1.0,2)")'),
  (2, '[1,2.00)', '1.00', '1 day', '0', '[1.00]', 'a  ', '{1.00}', '{"1 day"}', '{0}', '{"[1,2.00)"}', '[1,2.00)', '(1.00,"[1,2.00)")'),
  (3, '[1,2)', '1', '1440 minutes', '0.0', '[1]', 'a', '{1}', '{"1440 minutes"}', '{0.0}', '{"[1,2)"}', '[1,2)', '(1,"[1,2)")'),
  (4, '[1,3)', '2', '2 days', '1', '[2]', 'b', '{2}', '{"2 days"}', '{1}', '{"[1,3)"}', '[1,3)', '(1,"[1,3)")');
--> INSERT 0 4
INSERT INTO t (id) VALUES (5);
--> INSERT 0 1
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY r FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY n FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY i FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY f FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY j FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY c FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY ns FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY ivs FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY fs FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY rs FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY d FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY p FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT id, rank() OVER (ORDER BY r) AS r,
  rank() OVER (ORDER BY n) AS n,
  rank() OVER (ORDER BY i) AS i,
  rank() OVER (ORDER BY f) AS f,
  rank() OVER (ORDER BY j) AS j,
  rank() OVER (ORDER BY c) AS c,
  rank() OVER (ORDER BY ns) AS ns,
  rank() OVER (ORDER BY ivs) AS ivs,
  rank() OVER (ORDER BY fs) AS fs,
  rank() OVER (ORDER BY rs) AS rs,
  rank() OVER (ORDER BY d) AS d,
  rank() OVER (ORDER BY p) AS p FROM t ORDER BY id;
--> [id int4 | r int8 | n int8 | i int8 | f int8 | j int8 | c int8 | ns int8 | ivs int8 | fs int8 | rs int8 | d int8 | p int8]
--> 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1
--> 2 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1
--> 3 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1 | 1
--> 4 | 4 | 4 | 4 | 4 | 4 | 4 | 4 | 4 | 4 | 4 | 4 | 4
--> 5 | 5 | 5 | 5 | 5 | 5 | 5 | 5 | 5 | 5 | 5 | 5 | 5
SELECT id FROM t ORDER BY r, id;
--> [id int4]
--> 1
--> 2
--> 3
--> 4
--> 5
SELECT id, r FROM t ORDER BY 2 DESC, 1 DESC LIMIT 4;
--> [id int4 | r numrange]
--> 5 | NULL
--> 4 | [1,3)
--> 3 | [1,2)
--> 2 | [1,2.00)
SELECT id, r FROM t UNION ALL SELECT id + 10, r FROM t WHERE id < 3 ORDER BY r, id;
--> [id int4 | r numrange]
--> 1 | [1.0,2)
--> 2 | [1,2.00)
--> 3 | [1,2)
--> 11 | [1.0,2)
--> 12 | [1,2.00)
--> 4 | [1,3)
--> 5 | NULL
VALUES (1, '[1.0,2)'::numrange), (2, '[1,2)') ORDER BY 2, 1;
--> [column1 int4 | column2 numrange]
--> 1 | [1.0,2)
--> 2 | [1,2)
SELECT DISTINCT ON (r) id FROM t ORDER BY r, id;
--> [id int4]
--> 1
--> 4
--> 5
SELECT array_agg(id ORDER BY r, id), array_agg(id ORDER BY d DESC, id) FROM t;
--> [array_agg int4[] | array_agg int4[]]
--> {1,2,3,4,5} | {5,4,1,2,3}
SELECT id, count(*) OVER (ORDER BY r), count(*) OVER (ORDER BY r GROUPS CURRENT ROW), dense_rank() OVER (ORDER BY d DESC) FROM t ORDER BY id;
--> [id int4 | count int8 | count int8 | dense_rank int8]
--> 1 | 3 | 3 | 3
--> 2 | 3 | 3 | 3
--> 3 | 3 | 3 | 3
--> 4 | 4 | 1 | 2
--> 5 | 5 | 1 | 1
SELECT rank('[1.000,2)'::numrange) WITHIN GROUP (ORDER BY r), mode() WITHIN GROUP (ORDER BY r DESC) = '[1,2)' AS common FROM t;
--> [rank int8 | common bool]
--> 1 | t
SELECT a.id FROM t a JOIN t b ON b.id = a.id + 1 ORDER BY a.r, a.id LIMIT 2;
--> [id int4]
--> 1
--> 2
SELECT count(*) FROM (SELECT r FROM t GROUP BY r ORDER BY r FETCH FIRST 2 ROWS WITH TIES) s;
--> [count int8]
--> 2
CREATE INDEX ON t (r);
--> CREATE INDEX
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY r FETCH FIRST 1 ROW WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3}
SELECT array_agg(id ORDER BY id) FROM (SELECT id FROM t ORDER BY r DESC NULLS LAST FETCH FIRST 2 ROWS WITH TIES) s;
--> [array_agg int4[]]
--> {1,2,3,4}
SELECT id FROM t ORDER BY r, id LIMIT 2;
--> [id int4]
--> 1
--> 2
