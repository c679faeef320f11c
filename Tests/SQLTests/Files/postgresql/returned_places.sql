-- RETURNING ctid names the row that was written, also if the table has no key and the compute node does the write.
CREATE TABLE log (n int, note text);
--> CREATE TABLE
CREATE TABLE pick (n int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE seen (place text, n int);
--> CREATE TABLE
INSERT INTO log SELECT n, 'old' FROM generate_series(1, 9) n;
--> INSERT 0 9
INSERT INTO pick VALUES (2), (5), (7);
--> INSERT 0 3
CREATE VIEW matches AS SELECT count(*) AS returned, count(log.n) AS found FROM seen LEFT JOIN log ON log.ctid::text = place AND log.n = seen.n;
--> CREATE VIEW
WITH w AS (UPDATE log SET note = 'joined' FROM pick WHERE pick.n = log.n RETURNING log.ctid, log.n) INSERT INTO seen TABLE w;
--> INSERT 0 3
TABLE matches;
--> [returned int8 | found int8]
--> 3 | 3
TRUNCATE seen;
--> TRUNCATE TABLE
INSERT INTO seen SELECT ctid, n FROM log;
--> INSERT 0 9
WITH w AS (DELETE FROM log USING pick WHERE pick.n = log.n RETURNING log.ctid, log.n)
  SELECT count(*) FROM w JOIN seen ON w.ctid::text = place AND w.n = seen.n;
--> [count int8]
--> 3
TRUNCATE seen;
--> TRUNCATE TABLE
CREATE FUNCTION loud() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN new.note = upper(new.note); RETURN new; END';
--> CREATE FUNCTION
CREATE TRIGGER loud BEFORE INSERT OR UPDATE ON log FOR EACH ROW EXECUTE FUNCTION loud();
--> CREATE TRIGGER
INSERT INTO log SELECT n, 'new' FROM generate_series(31, 36) n;
--> INSERT 0 6
WITH w AS (UPDATE log SET note = 'triggered' WHERE n > 20 RETURNING ctid, n) INSERT INTO seen TABLE w;
--> INSERT 0 6
TABLE matches;
--> [returned int8 | found int8]
--> 6 | 6
TRUNCATE seen;
--> TRUNCATE TABLE
-- Under row security.
CREATE ROLE tenant;
--> CREATE ROLE
GRANT ALL ON log, pick, seen TO tenant;
--> GRANT
ALTER TABLE log ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
ALTER TABLE pick ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY even ON log USING (n % 2 = 0);
--> CREATE POLICY
CREATE POLICY odd ON pick USING (n % 2 = 1);
--> CREATE POLICY
TRUNCATE seen;
--> TRUNCATE TABLE
INSERT INTO seen SELECT concat(ctid, xmin, tableoid), n FROM log UNION ALL SELECT concat(ctid, xmin, tableoid), n FROM pick;
--> INSERT 0 15
SET ROLE tenant;
--> SET
SELECT n FROM log JOIN seen USING (n) WHERE place = concat(log.ctid, log.xmin, log.tableoid);
--> [n int4]
--> 32
--> 34
--> 36
--> 4
--> 6
--> 8
SELECT n FROM pick JOIN seen USING (n) WHERE place = concat(pick.ctid, pick.xmin, pick.tableoid);
--> [n int4]
--> 5
--> 7
SELECT count(ctid), count(DISTINCT ctid), count(*) FROM log;
--> [count int8 | count int8 | count int8]
--> 6 | 6 | 6
SELECT *, ctid IS NULL AS lacks, p FROM pick p ORDER BY n;
--> [n int4 | lacks bool | p user-defined]
--> 5 | f | (5)
--> 7 | f | (7)
SELECT count(p.ctid), count(p.xmin), count(p.tableoid), count(*) FROM generate_series(1, 9) g LEFT JOIN pick p ON p.n = g;
--> [count int8 | count int8 | count int8 | count int8]
--> 2 | 2 | 2 | 9
SELECT n FROM pick WHERE ctid = (SELECT ctid FROM pick WHERE n = 5) FOR UPDATE;
--> [n int4]
--> 5
DELETE FROM log WHERE ctid IN (SELECT ctid FROM log ORDER BY n LIMIT 2 FOR UPDATE) RETURNING n;
--> [n int4]
--> 4
--> 6
--> DELETE 2
WITH first AS (SELECT ctid FROM pick ORDER BY n LIMIT 1) DELETE FROM pick WHERE ctid IN (TABLE first) RETURNING n;
--> [n int4]
--> 5
--> DELETE 1
TRUNCATE seen;
--> TRUNCATE TABLE
WITH w AS (UPDATE log SET note = 'own' RETURNING ctid, n) INSERT INTO seen TABLE w;
--> INSERT 0 4
SELECT log.n FROM log JOIN seen ON log.ctid::text = place AND log.n = seen.n;
--> [n int4]
--> 32
--> 34
--> 36
--> 8
RESET ROLE;
--> RESET
REVOKE ALL ON pick FROM tenant;
--> REVOKE
ALTER TABLE pick ADD note text;
--> ALTER TABLE
GRANT SELECT (note) ON pick TO tenant;
--> GRANT
SET ROLE tenant;
--> SET
SELECT note FROM pick;
--> [note text]
--> NULL
SELECT ctid FROM pick;
--> ERROR 42501: permission denied for table pick
SELECT xmin FROM pick;
--> ERROR 42501: permission denied for table pick
RESET ROLE;
--> RESET
DROP OWNED BY tenant;
--> DROP OWNED
DROP ROLE tenant;
--> DROP ROLE
