-- What volatile functions see of their statement, and when they run. No answer depends on which row comes first.
CREATE TABLE seat (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO seat VALUES (1, 0), (2, 0), (3, 0), (4, 0);
--> INSERT 0 4
CREATE FUNCTION taken(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM seat WHERE n > 0); END $$;
--> CREATE FUNCTION

-- Through a STABLE function, an operator and a default.
CREATE FUNCTION by_stable(int) RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN taken($1); END $$;
--> CREATE FUNCTION
UPDATE seat SET n = by_stable(id) + 1;
--> UPDATE 4
SELECT n FROM seat;
--> [n int4]
--> 1
--> 2
--> 3
--> 4
UPDATE seat SET n = 0;
--> UPDATE 4
CREATE OPERATOR ### (RIGHTARG = int, FUNCTION = taken);
--> CREATE OPERATOR
CREATE FUNCTION by_operator(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN ### $1; END $$;
--> CREATE FUNCTION
UPDATE seat SET n = by_operator(id) + 1;
--> UPDATE 4
SELECT n FROM seat;
--> [n int4]
--> 1
--> 2
--> 3
--> 4
UPDATE seat SET n = 0;
--> UPDATE 4
CREATE TABLE ticket (id int PRIMARY KEY, place int DEFAULT taken(0));
--> CREATE TABLE
CREATE FUNCTION by_default(int) RETURNS int LANGUAGE sql AS $$ INSERT INTO ticket (id) VALUES ($1) RETURNING place $$;
--> CREATE FUNCTION
UPDATE seat SET n = by_default(id) + 1;
--> UPDATE 4
SELECT n FROM seat;
--> [n int4]
--> 1
--> 2
--> 3
--> 4
UPDATE seat SET n = 0;
--> UPDATE 4

-- In a view and a policy. The hidden row meets none of the statement's expressions.
CREATE VIEW offered AS SELECT * FROM seat WHERE taken(id) < 2;
--> CREATE VIEW
UPDATE offered SET n = 1;
--> UPDATE 2
SELECT n FROM seat;
--> [n int4]
--> 0
--> 0
--> 1
--> 1
UPDATE seat SET n = 0;
--> UPDATE 4
CREATE ROLE usher;
--> CREATE ROLE
GRANT ALL ON seat TO usher;
--> GRANT
ALTER FUNCTION taken SECURITY DEFINER;
--> ALTER FUNCTION
ALTER TABLE seat ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY few ON seat USING (taken(id) + id / 4 * 9 < 2);
--> CREATE POLICY
SET ROLE usher;
--> SET
UPDATE seat SET n = (4 - id) / (4 - id) WHERE 9 / (4 - id) > 0;
--> UPDATE 2
RESET ROLE;
--> RESET
SELECT n FROM seat;
--> [n int4]
--> 0
--> 0
--> 1
--> 1
UPDATE seat SET n = 0;
--> UPDATE 4
DROP OWNED BY usher;
--> DROP OWNED
DROP ROLE usher;
--> DROP ROLE

-- In MERGE.
MERGE INTO seat USING (VALUES (1)) v (id) ON seat.id = v.id WHEN MATCHED AND taken(v.id) < 2 THEN UPDATE SET n = 1;
--> MERGE 1
MERGE INTO seat USING (VALUES (2), (3)) v (id) ON seat.id = v.id WHEN MATCHED AND taken(v.id) < 2 THEN UPDATE SET n = 1;
--> MERGE 1
-- differs: MERGE chooses all actions before it writes
--< ERROR 0A000: MERGE of several rows is not supported if a condition calls a volatile function that may read "seat"
UPDATE seat SET n = 0;
--> UPDATE 4

-- In WHEN of an AFTER trigger, a VOLATILE function sees the rows up to its own, and a STABLE one none.
CREATE TABLE fired (name text);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO fired VALUES (TG_NAME); RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE FUNCTION at_start() RETURNS bigint STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM seat WHERE n > 0); END $$;
--> CREATE FUNCTION
CREATE TRIGGER even AFTER INSERT OR UPDATE ON seat FOR EACH ROW WHEN (taken(0) % 2 = 0) EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER same AFTER INSERT OR UPDATE ON seat FOR EACH ROW WHEN (at_start() IN (0, 4)) EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE seat SET n = (id + 1) / 2;
--> UPDATE 4
INSERT INTO seat VALUES (5, 3), (6, 3), (7, 4);
--> INSERT 0 3
SELECT name, count(*) FROM fired GROUP BY name;
--> [name text | count int8]
--> even | 3
--> same | 7

-- After the sort.
CREATE SEQUENCE turn;
--> CREATE SEQUENCE
SELECT DISTINCT ON (n) n, id, nextval('turn') FROM seat ORDER BY n DESC, id LIMIT 2;
--> [n int4 | id int4 | nextval int8]
--> 4 | 7 | 1
--> 3 | 5 | 2
SELECT DISTINCT ON (n) nextval('turn') FROM seat ORDER BY n OFFSET 2;
--> [nextval int8]
--> 5
--> 6
SELECT id, nextval('turn') + CASE WHEN id = 7 THEN (SELECT s.id FROM seat s WHERE s.n = seat.n) ELSE 0 END AS x
  FROM seat ORDER BY id DESC LIMIT 2;
--> [id int4 | x int8]
--> 7 | 14
--> 6 | 8
SELECT id, nextval('turn') + (SELECT nextval('turn') + id) AS x FROM seat ORDER BY id DESC LIMIT 2;
--> [id int4 | x int8]
--> 7 | 26
--> 6 | 29
SELECT n, nextval('turn') FROM seat ORDER BY n DESC OFFSET 1 FETCH FIRST 1 ROW WITH TIES;
--> [n int4 | nextval int8]
--> 3 | 14
--> 3 | 15
