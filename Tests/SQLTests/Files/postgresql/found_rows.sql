-- Changes of rows that a query finds, in combination with moves, triggers, foreign keys and many rows.
CREATE TABLE team (id int PRIMARY KEY, name text, size int, twice int GENERATED ALWAYS AS (size * 2 + id) STORED);
--> CREATE TABLE
CREATE TABLE player (id int PRIMARY KEY, team int, goals int);
--> CREATE TABLE
INSERT INTO team VALUES (1, 'red', 0), (2, 'blue', 0), (3, 'green', 0);
--> INSERT 0 3
INSERT INTO player VALUES (1, 1, 5), (2, 1, 5), (3, 2, 7), (4, NULL, 1);
--> INSERT 0 4
UPDATE team t SET size = p.goals FROM player p WHERE p.team = t.id RETURNING t.id, name, twice, p.goals, 'x', t.tableoid > 0;
--> [id int4 | name text | twice int4 | goals int4 | ?column? text | ?column? bool]
--> 1 | red | 11 | 5 | x | t
--> 2 | blue | 16 | 7 | x | t
--> UPDATE 2
UPDATE team t SET (size, name) = (SELECT count(*), max(goals)::text FROM player p WHERE p.team = t.id) WHERE id < 3
  RETURNING t::text, (SELECT count(*) FROM player WHERE team = t.id);
--> [t text | count int8]
--> (1,5,2,5) | 2
--> (2,7,1,4) | 1
--> UPDATE 2
UPDATE player p SET goals = 0 FROM team t WHERE t.id = p.team AND t.id = 2
  RETURNING p.id, (SELECT max(o.id) FROM team o WHERE o.id < t.id);
--> [id int4 | max int4]
--> 3 | 1
--> UPDATE 1
DELETE FROM team USING player WHERE player.team = team.id AND goals = 5 RETURNING team.*;
--> [id int4 | name text | size int4 | twice int4]
--> 1 | 5 | 2 | 5
--> DELETE 1
DELETE FROM player WHERE team IN (SELECT id FROM team) RETURNING id;
--> [id int4]
--> 3
--> DELETE 1
SELECT * FROM team;
--> [id int4 | name text | size int4 | twice int4]
--> 2 | 7 | 1 | 4
--> 3 | green | 0 | 3
-- A row moves although foreign keys refer to it and triggers watch.
CREATE TABLE shop (id int PRIMARY KEY, name text) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE shop_low PARTITION OF shop FOR VALUES FROM (0) TO (10);
--> CREATE TABLE
CREATE TABLE shop_high PARTITION OF shop FOR VALUES FROM (10) TO (100);
--> CREATE TABLE
CREATE TABLE sale (id int PRIMARY KEY, shop int REFERENCES shop ON UPDATE CASCADE ON DELETE SET NULL);
--> CREATE TABLE
CREATE TABLE seen (id serial PRIMARY KEY, what text);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO seen (what) VALUES (TG_WHEN || ' ' || TG_OP || ' ' || TG_TABLE_NAME || ' ' || coalesce(new.id, old.id));
  IF TG_OP = 'INSERT' AND TG_WHEN = 'BEFORE' THEN new.name := upper(new.name); END IF;
  RETURN coalesce(new, old); END $$;
--> CREATE FUNCTION
INSERT INTO shop VALUES (1, 'a'), (2, 'b'), (3, 'c');
--> INSERT 0 3
INSERT INTO sale VALUES (1, 1), (2, 2), (3, 3);
--> INSERT 0 3
CREATE TRIGGER late AFTER INSERT OR UPDATE OR DELETE ON shop FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE shop SET id = 11 WHERE id = 1 RETURNING *, tableoid::regclass;
--> [id int4 | name text | tableoid regclass]
--> 11 | a | shop_high
--> UPDATE 1
CREATE TRIGGER early BEFORE INSERT OR DELETE ON shop FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE shop SET id = id + 10 WHERE name = 'b' RETURNING *, tableoid::regclass;
--> [id int4 | name text | tableoid regclass]
--> 12 | B | shop_high
--> UPDATE 1
UPDATE shop SET id = id + 1 WHERE name = 'c' RETURNING *, tableoid::regclass;
--> [id int4 | name text | tableoid regclass]
--> 4 | c | shop_low
--> UPDATE 1
SELECT what FROM seen ORDER BY id;
--> [what text]
--> AFTER DELETE shop_low 1
--> AFTER INSERT shop_high 11
--> BEFORE DELETE shop_low 2
--> BEFORE INSERT shop_high 12
--> AFTER DELETE shop_low 2
--> AFTER INSERT shop_high 12
--> AFTER UPDATE shop_low 4
SELECT * FROM sale;
--> [id int4 | shop int4]
--> 1 | 11
--> 2 | 12
--> 3 | 4
-- More rows than work_mem holds.
CREATE TABLE ticket (id int PRIMARY KEY, note text, price int);
--> CREATE TABLE
CREATE TABLE offer (id int PRIMARY KEY, price int);
--> CREATE TABLE
CREATE TABLE sold (id int PRIMARY KEY, note text);
--> CREATE TABLE
INSERT INTO ticket SELECT g, repeat('n', 100) || g, 0 FROM generate_series(1, 6000) g;
--> INSERT 0 6000
INSERT INTO offer SELECT g, g % 7 FROM generate_series(1, 7000) g;
--> INSERT 0 7000
SET work_mem = '64kB';
--> SET
UPDATE ticket t SET price = o.price, note = note || '!' FROM offer o WHERE o.id = t.id RETURNING t.id, note, t.price;
--> [id int4 | note text | price int4]
--> (6000 rows, SHA-256 bb3cb4a87fc4b7bb)
--> UPDATE 6000
UPDATE ticket SET id = id + 10000 WHERE price IN (SELECT price FROM offer) RETURNING id, price;
--> [id int4 | price int4]
--> (6000 rows, SHA-256 3f2aece620acf520)
--> UPDATE 6000
SELECT t.id, note FROM ticket t JOIN offer o ON o.id = t.id - 10000 FOR UPDATE;
--> [id int4 | note text]
--> (6000 rows, SHA-256 405b64d03bb7c7ca)
MERGE INTO ticket t USING offer o ON t.id = o.id + 10000 WHEN MATCHED AND o.price = 0 THEN DELETE
  WHEN MATCHED THEN UPDATE SET price = -o.price WHEN NOT MATCHED THEN INSERT VALUES (o.id, 'new', o.price);
--> MERGE 7000
MERGE INTO ticket t USING offer o ON t.id = o.id % 5000 + 10000 WHEN MATCHED THEN UPDATE SET price = 0;
--> ERROR 21000: MERGE command cannot affect row a second time
WITH gone AS (DELETE FROM ticket RETURNING id, note, price), kept AS (INSERT INTO sold SELECT id, note FROM gone RETURNING id)
  SELECT count(*), sum(price), (SELECT max(id) FROM kept) FROM gone;
--> [count int8 | sum int8 | max int4]
--> 6143 | -14996 | 16000
SELECT count(*), sum(length(note)) FROM sold;
--> [count int8 | sum int8]
--> 6143 | 542065
RESET work_mem;
--> RESET
-- A statement that has waited for a row uses its new values, also if keys have shifted meanwhile.
CREATE TABLE queue (id int PRIMARY KEY, place int, n int CHECK (n >= 0), UNIQUE (id, place));
--> CREATE TABLE
INSERT INTO queue VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0);
--> INSERT 0 3
BEGIN;
--> BEGIN
UPDATE queue SET place = place + 10, n = n + 5 WHERE id IN (SELECT id FROM offer);
--> UPDATE 3
DELETE FROM queue WHERE id = 3;
--> DELETE 1
-- session: b
UPDATE queue q SET n = q.n + o.price FROM offer o WHERE o.id = q.id RETURNING q.id, n;
--> waits
-- session: main
COMMIT;
--> COMMIT
-- session: b
\answer
--> [id int4 | n int4]
--> 1 | 6
--> 2 | 7
--> UPDATE 2
UPDATE queue q SET n = q.n - 7 FROM offer o WHERE o.id = q.id;
--> ERROR 23514: new row for relation "queue" violates check constraint "queue_n_check"
SELECT * FROM queue;
--> [id int4 | place int4 | n int4]
--> 1 | 11 | 6
--> 2 | 12 | 7
