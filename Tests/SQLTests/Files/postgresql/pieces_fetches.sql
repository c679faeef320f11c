-- Each query fetches only a small part of its split tables.
CREATE TABLE post (id int PRIMARY KEY, topic int, author int, kind int, title varchar(9));
--> CREATE TABLE
CREATE INDEX ON post (topic);
--> CREATE INDEX
CREATE INDEX ON post (kind);
--> CREATE INDEX
CREATE INDEX ON post (title);
--> CREATE INDEX
CREATE INDEX ON post (lower(title));
--> CREATE INDEX
CREATE TABLE author (id int PRIMARY KEY, karma int);
--> CREATE TABLE
INSERT INTO post SELECT i, nullif(i / 3, 99), i * 7 % 1500, i % 2, 'T' || 1000 + i * 11 % 1500 FROM generate_series(1, 1500) i;
--> INSERT 0 1500
INSERT INTO author SELECT i, i % 40 FROM generate_series(1, 1500) i;
--> INSERT 0 1500
ANALYZE post, author;
--> ANALYZE
CREATE VIEW mixed AS SELECT id, author FROM post UNION ALL SELECT id, karma FROM author;
--> CREATE VIEW
-- The rows that shards return; 0 unless tables are split.
CREATE FUNCTION fetched(query text) RETURNS int LANGUAGE plpgsql AS $$ DECLARE line text; total int := 0; BEGIN IF to_regclass('kunlog.pieces') IS NULL THEN RETURN 0; END IF; IF NOT EXISTS (SELECT FROM kunlog.pieces) THEN RETURN 0; END IF; FOR line IN EXECUTE 'EXPLAIN ANALYZE ' || query LOOP total := total + coalesce(substring(line FROM '^Shard .* rows=([0-9]+)')::int, 0); END LOOP; RETURN total; END $$;
--> CREATE FUNCTION
CREATE FUNCTION short(query text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE result text := ''; item record; BEGIN
  IF fetched(query) > 400 THEN RETURN fetched(query) || ' rows fetched'; END IF;
  FOR item IN EXECUTE query LOOP result := result || item::text; END LOOP; RETURN result; END $$;
--> CREATE FUNCTION
-- Joined and filtered unions.
SELECT short('SELECT m.id, karma FROM mixed m JOIN author a ON a.id = m.author WHERE random() < 2 ORDER BY 1, 2 LIMIT 3');
--> [short text]
--> (1,1)(1,7)(2,2)
SELECT short('SELECT m.id, karma FROM mixed m JOIN author a ON a.id = m.author WHERE EXISTS (SELECT FROM post WHERE id = karma AND kind = 0) ORDER BY 1, 2 LIMIT 3');
--> [short text]
--> (2,2)(2,14)(4,4)
SELECT short('SELECT 1 FROM mixed m WHERE EXISTS (SELECT FROM author WHERE id = m.author) LIMIT 2');
--> [short text]
--> (1)(1)
SELECT short('SELECT m.id FROM author a, LATERAL (SELECT id FROM mixed WHERE id > karma ORDER BY id LIMIT 3) m WHERE a.id = 7');
--> [short text]
--> (8)(8)(9)
-- Orders that no prefix of a table gives.
SELECT short('SELECT p.id FROM post p JOIN author a ON a.id = p.author ORDER BY topic, karma DESC LIMIT 4');
--> [short text]
--> (2)(1)(5)(4)
SELECT short('SELECT p.id FROM post p JOIN author a ON a.id = p.author ORDER BY lower(title) LIMIT 3');
--> [short text]
--> (1091)(682)(273)
SELECT short('SELECT max(title) FROM post p JOIN author a ON a.id = p.author');
--> [short text]
--> (T2499)
SELECT short('SELECT p.id FROM author a JOIN post p ON p.id > a.id WHERE a.id = 9 ORDER BY p.id LIMIT 2');
--> [short text]
--> (10)(11)
SELECT short('SELECT a.id, p.id FROM author a LEFT JOIN post p ON kind = karma ORDER BY 1, 2 LIMIT 2 OFFSET 1');
--> [short text]
--> (1,3)(1,5)
SELECT short('SELECT * FROM (SELECT id, (SELECT karma FROM author WHERE id = author) FROM post ORDER BY topic) s WHERE karma > 9 ORDER BY id LIMIT 2');
--> [short text]
--> (2,14)(3,21)
-- Groups and DISTINCT.
SELECT short('SELECT topic, sum(karma) FROM post p JOIN author a ON a.id = p.author GROUP BY topic ORDER BY topic LIMIT 3');
--> [short text]
--> (0,21)(1,84)(2,27)
SELECT short('SELECT topic, count(*) FROM post GROUP BY topic ORDER BY topic DESC LIMIT 2 OFFSET 1');
--> [short text]
--> (500,1)(499,3)
SELECT short('SELECT topic FROM post GROUP BY topic HAVING sum(kind) = 2 ORDER BY topic LIMIT 2');
--> [short text]
--> (1)(3)
SELECT short('SELECT karma FROM post p JOIN author a ON a.id = p.author GROUP BY karma ORDER BY max(p.id) DESC LIMIT 3');
--> [short text]
--> (13)(6)(39)
SELECT short('SELECT count(*) FROM post GROUP BY author LIMIT 2');
--> [short text]
--> (1)(1)
SELECT short('SELECT DISTINCT * FROM post ORDER BY id LIMIT 2');
--> [short text]
--> (1,0,7,1,T1011)(2,0,14,0,T1022)
SELECT short('SELECT id, n FROM (SELECT *, count(*) OVER (PARTITION BY topic) AS n FROM post) s WHERE topic = 5 AND kind = 1 ORDER BY id');
--> [short text]
--> (15,3)(17,3)
-- NOT IN depends on a NULL in the column.
SELECT short('SELECT id, id NOT IN (SELECT topic FROM post), id NOT IN (SELECT kind FROM post) FROM author WHERE id IN (1, 99) ORDER BY id');
--> [short text]
--> (1,f,f)(99,,t)
-- Tables that the query does not reach.
SELECT short('SELECT count(*) FROM post p JOIN author a ON a.id = p.author WHERE 1 = 0');
--> [short text]
--> (0)
SELECT short('SELECT p.id FROM post p JOIN author a ON a.id = p.author ORDER BY topic + karma LIMIT 0');
--> [short text]
--> ""
SELECT short('SELECT coalesce(topic, (SELECT sum(karma) FROM post p JOIN author a ON a.id = p.author)) FROM post WHERE id = 9');
--> [short text]
--> (3)
SELECT coalesce(topic, (SELECT sum(karma) FROM post p JOIN author a ON a.id = p.author)) FROM post WHERE id = 297;
--> [coalesce int8]
--> 29050
SELECT count(*) FROM post p JOIN author a ON a.id = p.author WHERE 1 < 2;
--> [count int8]
--> 1499
SELECT short('SELECT p.id FROM post p JOIN author a ON karma = topic + 1 WHERE p.id = -1');
--> [short text]
--> ""
SELECT short('SELECT id FROM post WHERE id = -1 AND topic > (SELECT avg(karma) FROM post p JOIN author a ON a.id = p.author)');
--> [short text]
--> ""
SELECT count(*) FROM post p JOIN author a ON karma = topic + 1 WHERE p.id = 9;
--> [count int8]
--> 38
-- The branches of a union have pages of different lengths.
CREATE VIEW uneven AS SELECT topic AS n, author FROM post UNION ALL SELECT id, karma FROM author UNION ALL SELECT 900, 1;
--> CREATE VIEW
SELECT short('SELECT n, sum(author) OVER (ORDER BY n) FROM uneven ORDER BY n LIMIT 4');
--> [short text]
--> (0,21)(0,21)(1,106)(1,106)
SELECT short('SELECT m.id, row_number() OVER (ORDER BY m.id) FROM mixed m JOIN author a ON a.id = m.author ORDER BY 1 LIMIT 3');
--> [short text]
--> (1,1)(1,2)(2,3)
SELECT n, count(*) FROM uneven GROUP BY n HAVING n % 15 = 0 ORDER BY n LIMIT 3;
--> [n int4 | count int8]
--> 0 | 2
--> 15 | 4
--> 30 | 4
SELECT short('SELECT m.id, rank() OVER (ORDER BY m.id) FROM author a
  JOIN (SELECT p.id, karma FROM post p JOIN author b ON b.id = p.author UNION ALL TABLE author) m ON a.id = m.karma ORDER BY 1 LIMIT 3');
--> [short text]
--> (1,1)(1,1)(2,3)
-- A table in the middle of a join multiplies the rows.
SELECT short('SELECT 1 FROM author a JOIN post p ON kind = a.karma JOIN author b ON b.id = p.author WHERE a.id = 1 LIMIT 2');
--> [short text]
--> (1)(1)
SELECT short('SELECT a.id, p.id FROM post a JOIN post p USING (kind) JOIN author b ON b.id = p.author ORDER BY 1, 2 LIMIT 2');
--> [short text]
--> (1,1)(1,3)
SELECT a.id, p.id FROM author a LEFT JOIN post p ON kind = a.karma LEFT JOIN author b ON b.id = p.author
  WHERE coalesce(b.karma, 1) = 1 ORDER BY 1, 2 LIMIT 3;
--> [id int4 | id int4]
--> 1 | 23
--> 1 | 63
--> 1 | 103
SELECT short('SELECT EXISTS (SELECT FROM post a JOIN post p USING (kind) JOIN author b ON b.id = p.author)');
--> [short text]
--> (t)
-- FULL JOIN.
SELECT short('SELECT 1 FROM post p JOIN author b ON b.id = p.author FULL JOIN author a ON a.id = p.topic LIMIT 2');
--> [short text]
--> (1)(1)
SELECT short('SELECT 1 FROM post p FULL JOIN author a ON a.id = p.author LIMIT 2');
--> [short text]
--> (1)(1)
SELECT a.id FROM post p FULL JOIN author a ON a.id = p.author WHERE p.id IS NULL LIMIT 2;
--> [id int4]
--> 1500
-- A range for each row.
SELECT count(*), sum(a.id) FROM post p LEFT JOIN author a ON a.id > p.id * 2 AND a.id <= p.id * 2 + kind;
--> [count int8 | sum int8]
--> 1500 | 281625
-- FULL JOIN with a small left side, and with subqueries.
SELECT short('SELECT 1 FROM (VALUES (1), (-1)) v (n) FULL JOIN post p ON p.id = n LIMIT 4');
--> [short text]
--> (1)(1)(1)(1)
SELECT count(*), count(n) AS n, sum(id) FROM (SELECT * FROM (VALUES (1), (-1), (NULL)) v (n) FULL JOIN post p ON p.topic = n LIMIT 2000) j;
--> [count int8 | n int8 | sum int8]
--> 1502 | 4 | 1125750
SELECT short('SELECT row_number() OVER () FROM post p FULL JOIN (SELECT * FROM author WHERE karma > 3) a ON a.id = p.author LIMIT 2');
--> [short text]
--> (1)(2)
-- Frames that reach beyond the first page.
SELECT short('SELECT sum(id) OVER (ORDER BY id ROWS BETWEEN CURRENT ROW AND 40 FOLLOWING) FROM post ORDER BY id LIMIT 2');
--> [short text]
--> (861)(902)
SELECT short('SELECT lead(id, 40) OVER (ORDER BY id) FROM post ORDER BY id LIMIT 2');
--> [short text]
--> (41)(42)
SELECT short('SELECT count(*) OVER (ORDER BY topic RANGE BETWEEN 9 FOLLOWING AND 12 FOLLOWING) FROM post ORDER BY topic LIMIT 2');
--> [short text]
--> (12)(12)
-- A sorted window over many partners, a union beside a function, and grouping sets.
SELECT short('SELECT row_number() OVER (ORDER BY a.id) FROM author a JOIN post p ON p.kind = a.karma JOIN author b ON b.id = p.author WHERE a.id = 1 LIMIT 2');
--> [short text]
--> (1)(2)
SELECT short('SELECT m.id FROM mixed m, generate_series(1, 2) ORDER BY 1 LIMIT 5');
--> [short text]
--> (1)(1)(1)(1)(2)
SELECT short('SELECT count(*) > 0 FROM post p JOIN author a ON a.id = p.author GROUP BY ROLLUP (p.id) LIMIT 2');
--> [short text]
--> (t)(t)
SELECT short('SELECT id, count(*) FROM (SELECT p.id FROM post p JOIN author a ON a.id = p.author ORDER BY 1 LIMIT 2) j GROUP BY ROLLUP (id) ORDER BY 1');
--> [short text]
--> (1,1)(2,1)(,2)
SELECT count(*), max(n) FROM (SELECT count(*) AS n FROM post GROUP BY ROLLUP (id) LIMIT 2000) g;
--> [count int8 | max int8]
--> 1501 | 1500
CREATE VIEW cubed AS SELECT count(*) AS n FROM post WHERE id < 3 GROUP BY CUBE (id, topic, author, kind, title, -id);
--> CREATE VIEW
SELECT count(*), sum(n) FROM cubed;
--> [count int8 | sum numeric]
--> 126 | 128
-- Later parts of a FULL JOIN or a union are fetched only as far as they are read.
SELECT short('SELECT p.id FROM (SELECT * FROM post WHERE id < 9) p FULL JOIN author a ON a.id = p.author WHERE p.id IS NULL LIMIT 2');
--> [short text]
--> ()()
SELECT short('SELECT 1 FROM (SELECT * FROM post WHERE id < 9) p FULL JOIN author a ON a.id = p.author LIMIT 2 OFFSET 9');
--> [short text]
--> (1)(1)
SELECT short('SELECT 1 FROM post p JOIN author a ON a.id = p.author UNION ALL SELECT count(*) FROM post JOIN author ON karma = author LIMIT 2');
--> [short text]
--> (1)(1)
SELECT p.id FROM post p JOIN author a ON a.id = p.author WHERE p.id > 1498 UNION ALL SELECT count(*) FROM post JOIN author ON karma = author LIMIT 5;
--> [id int8]
--> 1499
--> 1500
-- Conditions exclude grouping sets and branches.
SELECT short('SELECT id, topic, count(*) FROM post GROUP BY GROUPING SETS (id, topic, ()) HAVING topic = 7');
--> [short text]
--> (,7,3)
SELECT short('SELECT id, count(*) > 0 FROM post GROUP BY ROLLUP (topic, id) HAVING grouping(id) = 1 LIMIT 2');
--> [short text]
--> (,t)(,t)
SELECT short('SELECT id, count(*) > 0 FROM post GROUP BY ROLLUP (topic, id) HAVING id IS NULL LIMIT 2');
--> [short text]
--> (,t)(,t)
SELECT topic, count(*) FROM post GROUP BY ROLLUP (topic) HAVING topic = 7 OR topic IS NULL;
--> [topic int4 | count int8]
--> 7 | 3
--> NULL | 1500
--> NULL | 3
SELECT short($$SELECT * FROM (SELECT 'post' AS t, id FROM post UNION ALL SELECT 'author', id FROM author WHERE id = 4) u WHERE t = 'author'$$);
--> [short text]
--> (author,4)
-- Pages end within a large partition.
SELECT short('SELECT sum(id) OVER (PARTITION BY kind ORDER BY id ROWS BETWEEN 1 PRECEDING AND 30 FOLLOWING) FROM post ORDER BY kind, id LIMIT 2');
--> [short text]
--> (992)(1056)
SELECT short('SELECT lead(id) OVER (PARTITION BY topic ORDER BY id) FROM post ORDER BY topic DESC NULLS LAST, id LIMIT 5');
--> [short text]
--> ()(1498)(1499)()(1495)
SELECT short('SELECT row_number() OVER (PARTITION BY kind) FROM post LIMIT 2');
--> [short text]
--> (1)(2)
-- Partners in a table without statistics.
CREATE TABLE vote (id int PRIMARY KEY, kind int, author int) WITH (autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX ON vote (kind);
--> CREATE INDEX
INSERT INTO vote SELECT id, kind, author FROM post;
--> INSERT 0 1500
SELECT short('SELECT a.id FROM author a JOIN vote v ON v.kind = a.karma JOIN author b ON b.id = v.author WHERE a.id = 1 LIMIT 2');
--> [short text]
--> (1)(1)
SELECT short('SELECT v.id, count(*) FROM vote v JOIN author a ON a.id = v.author GROUP BY 1 HAVING count(*) > 0 ORDER BY 1 LIMIT 2');
--> [short text]
--> (1,1)(2,1)
-- No column of the join is read.
SELECT count(*) FROM (SELECT 1 FROM post p FULL JOIN author a ON a.id = p.author WHERE a.id + random() < 52 LIMIT 3) j;
--> [count int8]
--> 3
