-- What volatile functions see of their statement, and when they run. No answer depends on which row comes first.
CREATE TABLE seat (id int PRIMARY KEY, n int);
INSERT INTO seat VALUES (1, 0), (2, 0), (3, 0), (4, 0);
CREATE FUNCTION taken(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM seat WHERE n > 0); END $$;

-- Through a STABLE function, an operator and a default.
CREATE FUNCTION by_stable(int) RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN taken($1); END $$;
UPDATE seat SET n = by_stable(id) + 1;
SELECT n FROM seat;
UPDATE seat SET n = 0;
CREATE OPERATOR ### (RIGHTARG = int, FUNCTION = taken);
CREATE FUNCTION by_operator(int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN ### $1; END $$;
UPDATE seat SET n = by_operator(id) + 1;
SELECT n FROM seat;
UPDATE seat SET n = 0;
CREATE TABLE ticket (id int PRIMARY KEY, place int DEFAULT taken(0));
CREATE FUNCTION by_default(int) RETURNS int LANGUAGE sql AS $$ INSERT INTO ticket (id) VALUES ($1) RETURNING place $$;
UPDATE seat SET n = by_default(id) + 1;
SELECT n FROM seat;
UPDATE seat SET n = 0;

-- In a view and a policy. The hidden row meets none of the statement's expressions.
CREATE VIEW offered AS SELECT * FROM seat WHERE taken(id) < 2;
UPDATE offered SET n = 1;
SELECT n FROM seat;
UPDATE seat SET n = 0;
CREATE ROLE usher;
GRANT ALL ON seat TO usher;
ALTER FUNCTION taken SECURITY DEFINER;
ALTER TABLE seat ENABLE ROW LEVEL SECURITY;
CREATE POLICY few ON seat USING (taken(id) + id / 4 * 9 < 2);
SET ROLE usher;
UPDATE seat SET n = (4 - id) / (4 - id) WHERE 9 / (4 - id) > 0;
RESET ROLE;
SELECT n FROM seat;
UPDATE seat SET n = 0;
DROP OWNED BY usher;
DROP ROLE usher;

-- In MERGE.
MERGE INTO seat USING (VALUES (1)) v (id) ON seat.id = v.id WHEN MATCHED AND taken(v.id) < 2 THEN UPDATE SET n = 1;
MERGE INTO seat USING (VALUES (2), (3)) v (id) ON seat.id = v.id WHEN MATCHED AND taken(v.id) < 2 THEN UPDATE SET n = 1;
-- differs: MERGE chooses all actions before it writes
UPDATE seat SET n = 0;

-- In WHEN of an AFTER trigger, a VOLATILE function sees the rows up to its own, and a STABLE one none.
CREATE TABLE fired (name text);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO fired VALUES (TG_NAME); RETURN NULL; END $$;
CREATE FUNCTION at_start() RETURNS bigint STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM seat WHERE n > 0); END $$;
CREATE TRIGGER even AFTER INSERT OR UPDATE ON seat FOR EACH ROW WHEN (taken(0) % 2 = 0) EXECUTE FUNCTION note();
CREATE TRIGGER same AFTER INSERT OR UPDATE ON seat FOR EACH ROW WHEN (at_start() IN (0, 4)) EXECUTE FUNCTION note();
UPDATE seat SET n = (id + 1) / 2;
INSERT INTO seat VALUES (5, 3), (6, 3), (7, 4);
SELECT name, count(*) FROM fired GROUP BY name;

-- After the sort.
CREATE SEQUENCE turn;
SELECT DISTINCT ON (n) n, id, nextval('turn') FROM seat ORDER BY n DESC, id LIMIT 2;
SELECT DISTINCT ON (n) nextval('turn') FROM seat ORDER BY n OFFSET 2;
SELECT id, nextval('turn') + CASE WHEN id = 7 THEN (SELECT s.id FROM seat s WHERE s.n = seat.n) ELSE 0 END AS x
  FROM seat ORDER BY id DESC LIMIT 2;
SELECT id, nextval('turn') + (SELECT nextval('turn') + id) AS x FROM seat ORDER BY id DESC LIMIT 2;
SELECT n, nextval('turn') FROM seat ORDER BY n DESC OFFSET 1 FETCH FIRST 1 ROW WITH TIES;
