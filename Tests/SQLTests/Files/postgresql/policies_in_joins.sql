-- Joins, aggregates, IN and EXISTS neither return hidden rows nor fail on them.
CREATE ROLE tenant;
--> CREATE ROLE
CREATE TABLE ticket (id int PRIMARY KEY, org int NOT NULL, size int, closed int);
--> CREATE TABLE
CREATE INDEX ON ticket (size);
--> CREATE INDEX
CREATE TABLE reply (id int PRIMARY KEY, org int NOT NULL, ticket int);
--> CREATE TABLE
CREATE INDEX ON reply (ticket);
--> CREATE INDEX
INSERT INTO ticket SELECT g, g % 2, g, nullif(g % 3, 0) FROM generate_series(0, 19) g;
--> INSERT 0 20
INSERT INTO reply SELECT g, g / 2 % 2, nullif(g, 7) FROM generate_series(0, 15) g;
--> INSERT 0 16
GRANT SELECT ON ticket, reply TO tenant;
--> GRANT
ALTER TABLE ticket ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
ALTER TABLE reply ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY own ON ticket USING (org = current_setting('app.org')::int);
--> CREATE POLICY
CREATE POLICY own ON reply USING (org = current_setting('app.org')::int);
--> CREATE POLICY
CREATE FUNCTION shows(a int, b int) RETURNS boolean LANGUAGE plpgsql IMMUTABLE COST 0.01
  AS 'BEGIN RETURN 1 / (a % 2) = b; END';
--> CREATE FUNCTION
CREATE OPERATOR public.= (LEFTARG = int, RIGHTARG = int, FUNCTION = shows);
--> CREATE OPERATOR
SET app.org = 1;
--> SET
SET ROLE tenant;
--> SET
SELECT min(size), max(size), count(*) FROM ticket;
--> [min int4 | max int4 | count int8]
--> 1 | 19 | 10
SELECT t.id FROM ticket t JOIN reply r ON r.ticket = t.id ORDER BY t.size DESC LIMIT 2;
--> [id int4]
--> 15
--> 11
SELECT t.id FROM ticket t JOIN reply r ON r.ticket = t.id WHERE 1 / (size % 2) = 1;
--> [id int4]
--> 11
--> 15
--> 3
SELECT id FROM ticket WHERE id IN (SELECT ticket FROM reply) ORDER BY id DESC LIMIT 2;
--> [id int4]
--> 15
--> 11
SELECT id FROM ticket WHERE id NOT IN (SELECT ticket FROM reply WHERE ticket IS NOT NULL);
--> [id int4]
--> 1
--> 13
--> 17
--> 19
--> 5
--> 7
--> 9
SELECT id FROM ticket WHERE id NOT IN (SELECT ticket FROM reply);
--> [id int4]
SELECT id FROM ticket t WHERE NOT EXISTS (SELECT FROM reply WHERE ticket = t.id);
--> [id int4]
--> 1
--> 13
--> 17
--> 19
--> 5
--> 7
--> 9
SELECT id FROM reply r WHERE EXISTS (SELECT FROM ticket WHERE id = r.ticket AND 1 / (size % 2) = 1);
--> [id int4]
--> 11
--> 15
--> 3
SELECT id FROM reply WHERE 1 IN (SELECT 1 / (size % 2) FROM ticket);
--> [id int4]
--> 10
--> 11
--> 14
--> 15
--> 2
--> 3
--> 6
--> 7
SELECT id FROM ticket WHERE 1 / (size % 2) IN (SELECT org FROM reply);
--> [id int4]
--> 1
--> 11
--> 13
--> 15
--> 17
--> 19
--> 3
--> 5
--> 7
--> 9
SELECT id FROM ticket WHERE size OPERATOR(public.=) 1;
--> [id int4]
--> 1
--> 11
--> 13
--> 15
--> 17
--> 19
--> 3
--> 5
--> 7
--> 9
SELECT id FROM ticket WHERE closed IS NULL OR size <> 5 AND closed = 2 ORDER BY size LIMIT 4;
--> [id int4]
--> 3
--> 9
--> 11
--> 15
-- A row with a partner must not be padded.
SELECT r.id, t.id FROM reply r LEFT JOIN ticket t ON t.id = r.ticket WHERE t.closed IS NULL AND r.id + 0 > 0;
--> [id int4 | id int4]
--> 10 | NULL
--> 14 | NULL
--> 15 | 15
--> 2 | NULL
--> 3 | 3
--> 6 | NULL
--> 7 | NULL
SELECT r.id FROM reply r LEFT JOIN ticket t ON t.id = r.ticket WHERE t.closed IN (1, 2) AND r.id + 0 > 0;
--> [id int4]
--> 11
