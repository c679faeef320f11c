-- The indexes that a shard takes for skewed values. `tools/compat --paths` compares the rows of all paths with PostgreSQL's.
CREATE TABLE job (id int PRIMARY KEY, team int NOT NULL, state text NOT NULL, made int NOT NULL, gone date, is_late boolean NOT NULL,
  name text, tries int NOT NULL, tags int[], data jsonb) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE TABLE step (job int, number int, tool int NOT NULL, PRIMARY KEY (job, number)) WITH (shard = 1, autovacuum_enabled = off);
--> CREATE TABLE
CREATE INDEX by_team ON job (team);
--> CREATE INDEX
CREATE INDEX by_state ON job (state);
--> CREATE INDEX
CREATE INDEX by_made ON job (made);
--> CREATE INDEX
CREATE INDEX by_gone ON job (gone);
--> CREATE INDEX
CREATE INDEX by_lateness ON job (is_late);
--> CREATE INDEX
CREATE INDEX by_name ON job (lower(name));
--> CREATE INDEX
CREATE INDEX by_code ON job ((data ->> 'code'));
--> CREATE INDEX
CREATE INDEX retried ON job (id) WHERE tries > 3;
--> CREATE INDEX
CREATE INDEX by_tags ON job USING gin (tags);
--> CREATE INDEX
CREATE INDEX by_tool ON step (tool);
--> CREATE INDEX
INSERT INTO job SELECT g, g / 10, CASE WHEN g % 500 = 0 THEN 'open' ELSE 'done' END, g, NULL, g < 5, 'Job' || g,
  CASE WHEN g < 9 THEN g ELSE 0 END, ARRAY[0, g], jsonb_build_object('code', 'c' || g) FROM generate_series(1, 2000) g;
--> INSERT 0 2000
INSERT INTO step SELECT g / 2, g % 2, g % 700 FROM generate_series(2, 4001) g;
--> INSERT 0 4000
CREATE FUNCTION scans(query text) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE line text; found text[];
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN (COSTS OFF) ' || query LOOP
      found := found || substring(line FROM '(?:Scan using|Bitmap Index Scan on|Seq Scan on) (\w+)');
    END LOOP;
    RETURN array_to_string(found, ', ');
  END $$;
--> CREATE FUNCTION
-- Without statistics. A name of a table stands for its scan.
SELECT scans($$SELECT * FROM job WHERE state = 'done' ORDER BY made DESC LIMIT 5$$);
--> [scans text]
--> by_made
SELECT scans($$SELECT * FROM job WHERE state = 'open' ORDER BY made DESC LIMIT 5$$);
--> [scans text]
--> by_state
SELECT scans($$SELECT * FROM job WHERE state = 'done' AND team = 7$$);
--> [scans text]
--> by_team
SELECT scans($$SELECT * FROM job WHERE state = 'open' AND team > 7$$);
--> [scans text]
--> by_state
SELECT scans($$SELECT * FROM job WHERE gone IS NULL AND team = 7$$);
--> [scans text]
--> by_team
SELECT scans('SELECT * FROM job WHERE is_late'), scans('SELECT * FROM job WHERE NOT is_late');
--> [scans text | scans text]
--> by_lateness | job
ANALYZE job, step;
--> ANALYZE
-- One plan serves a rare value and a common one.
PREPARE newest (text) AS SELECT * FROM job WHERE state = $1 ORDER BY made DESC LIMIT 5;
--> PREPARE
SELECT scans($$EXECUTE newest('done')$$), scans($$EXECUTE newest('open')$$);
--> [scans text | scans text]
--> by_made | by_state
-- A transaction's own rows count.
BEGIN;
--> BEGIN
UPDATE job SET state = 'open' WHERE id > 100;
--> UPDATE 1900
SELECT scans($$EXECUTE newest('done')$$), scans($$EXECUTE newest('open')$$);
--> [scans text | scans text]
--> by_state | by_made
ROLLBACK;
--> ROLLBACK
-- Paths that depend on the values of parameters.
PREPARE optional (text, int) AS SELECT * FROM job WHERE ($1 IS NULL OR state = $1) AND team = coalesce($2, team);
--> PREPARE
SELECT scans($$EXECUTE optional('open', NULL)$$), scans($$EXECUTE optional('done', 7)$$), scans('EXECUTE optional(NULL, NULL)');
--> [scans text | scans text | scans text]
--> by_state | by_team | job
PREPARE named (text) AS SELECT * FROM job WHERE lower(name) LIKE $1 || '%';
--> PREPARE
SELECT scans($$EXECUTE named('job77')$$), scans($$EXECUTE named('%77')$$);
--> [scans text | scans text]
--> by_name | job
PREPARE tried (int) AS SELECT * FROM job WHERE tries > $1;
--> PREPARE
SELECT scans('EXECUTE tried(5)'), scans('EXECUTE tried(3)'), scans('EXECUTE tried(2)');
--> [scans text | scans text | scans text]
--> retried | retried | job
PREPARE field (text) AS SELECT * FROM job WHERE data ->> $1 = 'c7';
--> PREPARE
SELECT scans($$EXECUTE field('code')$$), scans($$EXECUTE field('other')$$);
--> [scans text | scans text]
--> by_code | job
-- GIN indexes and unions compete too.
SELECT scans($$SELECT * FROM job WHERE tags @> '{7}' AND state = 'done'$$);
--> [scans text]
--> by_tags
SELECT scans($$SELECT * FROM job WHERE tags @> '{0}' AND team = 7$$);
--> [scans text]
--> by_team
SELECT scans($$SELECT * FROM job WHERE (team = 7 OR made = 900) AND state = 'done'$$);
--> [scans text]
--> job_pkey, by_team, by_made
-- Partial GIN indexes, indexes of ranges, and the values of joins.
CREATE INDEX open_tags ON job USING gin ((tags || team)) WHERE state = 'open';
--> CREATE INDEX
CREATE INDEX by_span ON job USING gist (int4range(id, id + 5));
--> CREATE INDEX
SELECT scans($$SELECT * FROM job WHERE tags || team @> '{500}' AND state = 'open'$$), scans($$SELECT * FROM job WHERE tags || team @> '{500}'$$);
--> [scans text | scans text]
--> open_tags | job
SELECT scans('SELECT * FROM job WHERE int4range(id, id + 5) @> 7');
--> [scans text]
--> by_span
SELECT scans('SELECT * FROM unnest(ARRAY[5, 7]) tag JOIN job ON tags @> ARRAY[tag]');
--> [scans text]
--> by_tags
SELECT scans('SELECT * FROM step s LEFT JOIN job j ON int4range(id, id + 5) @> s.job WHERE s.tool = 7');
--> [scans text]
--> by_tool, by_span
DROP INDEX open_tags, by_span;
--> DROP INDEX
-- Either table of a join or a semi-join may come first.
SELECT scans('SELECT * FROM step s JOIN job j ON j.id = s.job WHERE s.tool > 0 ORDER BY j.made DESC LIMIT 5');
--> [scans text]
--> by_made, step_pkey
SELECT scans('SELECT * FROM step s JOIN job j ON j.id = s.job WHERE s.tool = 7 ORDER BY j.made DESC LIMIT 5');
--> [scans text]
--> by_tool, job_pkey
SELECT scans('SELECT * FROM job WHERE EXISTS (SELECT FROM step WHERE job = id AND tool = 7)');
--> [scans text]
--> job_pkey, by_tool, by_tool
SELECT scans('SELECT * FROM job WHERE team = 7 AND id IN (SELECT job FROM step WHERE tool > 7)');
--> [scans text]
--> by_team, step_pkey
SELECT scans('SELECT min(made), max(team) FROM job');
--> [scans text]
--> by_made, by_team
-- An OR over an outer row is left to SQLite, which searches an index for each branch.
SELECT scans('SELECT (SELECT count(*) FROM job WHERE (team = s.tool OR made = s.tool) AND is_late) FROM step s');
--> [scans text]
--> by_tool, by_team, by_made
-- A value passes through a join, and into the branches of a union.
SELECT scans($$SELECT * FROM step s JOIN job j ON j.team = s.job WHERE s.job = 7 AND j.state = 'done'$$);
--> [scans text]
--> by_team, step_pkey
SELECT scans('SELECT u.* FROM step s JOIN (SELECT id, name FROM job UNION ALL SELECT team, made::text FROM job) u ON u.id = s.job WHERE tool = 7');
--> [scans text]
--> by_tool, job_pkey, by_tool, by_team, by_tool
-- The expression of a partial index is not computed for other rows.
CREATE INDEX ON job (made, (name::int)) WHERE state = 'numbered';
--> CREATE INDEX
SELECT made FROM job WHERE state = 'open' ORDER BY made LIMIT 2;
--> [made int4]
--> 500
--> 1000
-- Pages that take different paths put their ties in one order.
UPDATE job SET made = id / 400;
--> UPDATE 2000
CREATE FUNCTION paged() RETURNS bigint LANGUAGE plpgsql AS $$
  DECLARE ids int[];
  BEGIN
    FOR page IN 0..39 LOOP
      ids := ids || ARRAY(SELECT id FROM job WHERE team > 160 ORDER BY made DESC LIMIT 10 OFFSET page * 10);
    END LOOP;
    RETURN (SELECT count(DISTINCT id) FROM unnest(ids) id);
  END $$;
--> CREATE FUNCTION
SELECT paged(), count(*) FROM job WHERE team > 160;
--> [paged int8 | count int8]
--> 391 | 391
SET kunlog.enable_choose_paths = off;
--> SET
SELECT scans($$SELECT * FROM job WHERE state = 'done' ORDER BY made DESC LIMIT 5$$);
--> [scans text]
--> by_state
-- A decimal beside an integer key, and a filter that CASE switches on.
SELECT scans('SELECT * FROM job WHERE team = 7.0');
--> [scans text]
--> by_team
PREPARE switched (boolean) AS SELECT * FROM job WHERE CASE WHEN $1 THEN team = 7 ELSE true END;
--> PREPARE
SELECT scans('EXECUTE switched(true)'), scans('EXECUTE switched(false)');
--> [scans text | scans text]
--> by_team | job
-- Joined subqueries get temporary indexes on the columns that join them.
CREATE FUNCTION temporary_indexes(query text) RETURNS text LANGUAGE plpgsql AS $$
  DECLARE line text; found text[];
  BEGIN
    FOR line IN EXECUTE 'EXPLAIN (VERBOSE, COSTS OFF) ' || query LOOP
      found := found || substring(line FROM 'AUTOMATIC .*INDEX \((.*)\)');
    END LOOP;
    RETURN array_to_string(found, ', ');
  END $$;
--> CREATE FUNCTION
SELECT temporary_indexes('WITH g AS (SELECT tool, sum(count(*)) OVER (ORDER BY tool) FROM step GROUP BY 1) SELECT * FROM g LEFT JOIN g h USING (tool)');
--> [temporary_indexes text]
--> c1=?
SELECT temporary_indexes('WITH g AS (SELECT tool, number FROM step GROUP BY 1, 2) SELECT * FROM g a, g b, g c
  WHERE b.number = 1 AND a.tool = c.tool AND b.tool = c.number') ~ '^c1=\?, .*c1=\?' AS by_tool;
--> [by_tool bool]
--> t
