-- GIN and GiST indexes that are partial, cover ranges, or are searched by the values of other tables.
CREATE TABLE doc (id int PRIMARY KEY, tags text[], data jsonb, title text, state text, gone date, n int);
--> CREATE TABLE
INSERT INTO doc SELECT g, ARRAY['t' || g, 'all'], jsonb_build_object('u', g), 'w' || g, CASE WHEN g % 2 = 0 THEN 'live' ELSE 'dead' END,
  CASE WHEN g % 3 = 0 THEN date '2020-01-01' END, g % 5 FROM generate_series(1, 100) g;
--> INSERT 0 100
CREATE INDEX ON doc USING gin (tags) WHERE gone IS NULL;
--> CREATE INDEX
CREATE INDEX ON doc USING gin (tags) WHERE state = 'live';
--> CREATE INDEX
CREATE INDEX ON doc USING gin ((ARRAY[1000 / n + id])) WHERE n > 0;
--> CREATE INDEX
CREATE INDEX ON doc USING gin (data);
--> CREATE INDEX
CREATE INDEX ON doc USING gin (to_tsvector('simple', title));
--> CREATE INDEX
CREATE TABLE wish (id int PRIMARY KEY, tag text);
--> CREATE TABLE
INSERT INTO wish VALUES (5, 't5'), (6, 't6'), (7, NULL), (200, 'none');
--> INSERT 0 4
-- Partial indexes.
SELECT id FROM doc WHERE gone IS NULL AND tags && '{t5,t6}';
--> [id int4]
--> 5
SELECT id FROM doc WHERE tags && '{t5,t6,t9}';
--> [id int4]
--> 5
--> 6
--> 9
PREPARE by_state (text) AS SELECT w.id, d.id FROM wish w JOIN doc d ON d.tags @> ARRAY[w.tag] WHERE d.state = $1;
--> PREPARE
EXECUTE by_state('live');
--> [id int4 | id int4]
--> 6 | 6
EXECUTE by_state('dead');
--> [id int4 | id int4]
--> 5 | 5
SELECT id FROM doc WHERE n > 2 AND ARRAY[1000 / n + id] && '{254}';
--> [id int4]
--> 4
BEGIN;
--> BEGIN
UPDATE doc SET gone = CASE WHEN gone IS NULL THEN date '2021-01-01' END WHERE id IN (5, 6);
--> UPDATE 2
SELECT id FROM doc WHERE gone IS NULL AND tags && '{t5,t6}';
--> [id int4]
--> 6
ROLLBACK;
--> ROLLBACK
ALTER TABLE doc RENAME gone TO left_at;
--> ALTER TABLE
UPDATE doc SET left_at = NULL WHERE id = 9;
--> UPDATE 1
SELECT id FROM doc WHERE left_at IS NULL AND tags && '{t5,t6,t9}';
--> [id int4]
--> 5
--> 9
-- Values of functions, joins and outer queries.
SELECT d.id FROM unnest(ARRAY['t5', 't7', NULL]) t JOIN doc d ON d.tags @> ARRAY[t] WHERE left_at IS NULL;
--> [id int4]
--> 5
--> 7
SELECT t::text, count(d.id) FROM (VALUES ('{}'::text[]), ('{t2,NULL}'), (NULL)) v (t) LEFT JOIN doc d ON d.tags @> t AND state = 'live' GROUP BY 1;
--> [t text | count int8]
--> NULL | 0
--> {t2,NULL} | 0
--> {} | 50
SELECT w.id, d.id FROM wish w LEFT JOIN doc d ON w.tag = ANY (d.tags) AND state = 'dead';
--> [id int4 | id int4]
--> 200 | NULL
--> 5 | 5
--> 6 | NULL
--> 7 | NULL
SELECT w.id, d.id FROM doc d JOIN wish w ON to_tsvector('simple', title) @@ to_tsquery('simple', 'w' || w.id);
--> [id int4 | id int4]
--> 5 | 5
--> 6 | 6
--> 7 | 7
SELECT id FROM wish w WHERE NOT EXISTS (SELECT FROM doc WHERE data @> jsonb_build_object('u', w.id));
--> [id int4]
--> 200
SELECT b.id FROM doc b, doc a, unnest(a.tags) t WHERE a.id = 8 AND b.tags @> ARRAY[t] AND t <> 'all' AND b.state = 'live';
--> [id int4]
--> 8
SELECT id FROM doc WHERE data @> (SELECT data FROM doc WHERE id = 9);
--> [id int4]
--> 9
UPDATE doc SET n = 1 WHERE id < 4 AND EXISTS (SELECT FROM doc b WHERE b.data @> doc.data AND b.state = 'live');
--> UPDATE 1
-- Ranges.
CREATE TABLE span (id int PRIMARY KEY, whole int8range, exact numrange, days datemultirange);
--> CREATE TABLE
CREATE INDEX ON span USING gist (whole, exact, days);
--> CREATE INDEX
INSERT INTO span VALUES (1, 'empty', 'empty', '{}'), (2, '(,)', '(,)', '{(,)}'), (3, NULL, NULL, NULL),
  (4, '[-9223372036854775808,0)', '[-Infinity,-1e-400]', '{[-infinity,2000-01-01)}'),
  (5, '[0,8)', '[1,1.0000000000000000000001)', '{[2000-01-01,2000-01-03),[2000-03-01,2000-03-02)}'),
  (6, '[8,)', '[1.00,NaN]', '{[2000-02-01,infinity]}'), (7, '[7,7]', '(-2.5,1)', '{[2000-01-02,2000-01-02]}');
--> INSERT 0 7
SELECT x, array_agg(id ORDER BY id)::text FROM unnest('{-9223372036854775808,-1,0,7,8,9223372036854775807,NULL}'::int8[]) x
  LEFT JOIN span ON whole @> x GROUP BY x ORDER BY 1;
--> [x int8 | array_agg text]
--> -9223372036854775808 | {2,4}
--> -1 | {2,4}
--> 0 | {2,5}
--> 7 | {2,5,7}
--> 8 | {2,6}
--> 9223372036854775807 | {2,6}
--> NULL | {NULL}
SELECT x::text AS bound, array_agg(id ORDER BY id)::text FROM unnest('{-Infinity,-2.5,0,1.0,1.0000000000000000000001,NaN}'::numeric[]) x
  JOIN span ON x <@ exact GROUP BY x ORDER BY x;
--> [bound text | array_agg text]
--> -Infinity | {2,4}
--> -2.5 | {2,4}
--> 0 | {2,7}
--> 1.0 | {2,5,6}
--> 1.0000000000000000000001 | {2,6}
--> NaN | {2,6}
SELECT a.id, array_agg(b.id ORDER BY b.id)::text FROM span a LEFT JOIN span b ON b.whole @> a.whole GROUP BY 1 ORDER BY 1;
--> [id int4 | array_agg text]
--> 1 | {1,2,4,5,6,7}
--> 2 | {2}
--> 3 | {NULL}
--> 4 | {2,4}
--> 5 | {2,5}
--> 6 | {2,6}
--> 7 | {2,5,7}
SELECT a.id, array_agg(b.id ORDER BY b.id)::text FROM span a LEFT JOIN span b ON b.exact && a.exact GROUP BY 1 ORDER BY 1;
--> [id int4 | array_agg text]
--> 1 | {NULL}
--> 2 | {2,4,5,6,7}
--> 3 | {NULL}
--> 4 | {2,4,7}
--> 5 | {2,5,6}
--> 6 | {2,5,6}
--> 7 | {2,4,7}
SELECT a.id, array_agg(b.id ORDER BY b.id)::text FROM span a LEFT JOIN span b ON b.days <@ range_merge(a.days) GROUP BY 1 ORDER BY 1;
--> [id int4 | array_agg text]
--> 1 | {1}
--> 2 | {1,2,4,5,6,7}
--> 3 | {NULL}
--> 4 | {1,4}
--> 5 | {1,5,7}
--> 6 | {1,6}
--> 7 | {1,7}
SELECT id FROM span WHERE days && daterange('2000-01-10', '2000-02-01');
--> [id int4]
--> 2
UPDATE span SET whole = '[100,200)' WHERE whole <@ int8range(0, 8) AND id > 1;
--> UPDATE 2
SELECT id FROM span WHERE whole && '{[1,3),[150,160)}'::int8multirange;
--> [id int4]
--> 2
--> 5
--> 6
--> 7
