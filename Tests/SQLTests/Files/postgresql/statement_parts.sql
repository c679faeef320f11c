-- Statements with writes in WITH: all parts see the rows from before the statement, and it has one end.
CREATE TABLE cart (id int PRIMARY KEY, total int);
--> CREATE TABLE
CREATE TABLE item (id int PRIMARY KEY, cart int REFERENCES cart ON DELETE CASCADE, price int);
--> CREATE TABLE
CREATE TABLE old_item (id int, cart int, price int);
--> CREATE TABLE
INSERT INTO cart VALUES (1, 0), (2, 0), (3, 0), (4, 0);
--> INSERT 0 4
INSERT INTO item VALUES (10, 1, 5), (11, 1, 6), (20, 2, 7), (30, 3, 8), (40, 4, 9);
--> INSERT 0 5
-- Cascades wait for the end.
WITH gone AS (DELETE FROM cart WHERE id = 1 RETURNING id)
  INSERT INTO old_item SELECT item.* FROM item JOIN gone ON gone.id = item.cart;
--> INSERT 0 2
SELECT * FROM old_item;
--> [id int4 | cart int4 | price int4]
--> 10 | 1 | 5
--> 11 | 1 | 6
WITH gone AS (DELETE FROM cart WHERE id = 2 RETURNING id) SELECT item.* FROM gone JOIN item ON item.cart = gone.id;
--> [id int4 | cart int4 | price int4]
--> 20 | 2 | 7
SELECT * FROM item;
--> [id int4 | cart int4 | price int4]
--> 30 | 3 | 8
--> 40 | 4 | 9
-- A changed table, joined with the rows that the change returns.
WITH raised AS (UPDATE item SET price = price * 10 RETURNING id, price)
  SELECT id, item.price AS before, raised.price AS after FROM raised JOIN item USING (id);
--> [id int4 | before int4 | after int4]
--> 30 | 8 | 80
--> 40 | 9 | 90
WITH raised AS (UPDATE item SET price = price + 1 WHERE id = 30 RETURNING id)
  SELECT id, (SELECT price FROM item WHERE item.id = raised.id) AS own, (SELECT sum(price) FROM item) AS total FROM raised;
--> [id int4 | own int4 | total int8]
--> 30 | 80 | 170
WITH gone AS (DELETE FROM old_item RETURNING id) SELECT count(*), (SELECT count(*) FROM gone) AS deleted FROM old_item;
--> [count int8 | deleted int8]
--> 2 | 2
WITH added AS (INSERT INTO item VALUES (31, 3, 1) RETURNING cart)
  UPDATE cart SET total = (SELECT count(*) FROM item WHERE item.cart = cart.id) FROM added WHERE cart.id = added.cart RETURNING cart.*;
--> [id int4 | total int4]
--> 3 | 1
--> UPDATE 1
WITH added AS (INSERT INTO item VALUES (32, 3, 1) RETURNING cart)
  INSERT INTO old_item SELECT * FROM item WHERE cart IN (SELECT cart FROM added) RETURNING *;
--> [id int4 | cart int4 | price int4]
--> 30 | 3 | 81
--> 31 | 3 | 1
--> INSERT 0 2
WITH added AS (INSERT INTO item VALUES (33, 3, 1)) SELECT id FROM item ORDER BY id DESC;
--> [id int4]
--> 40
--> 32
--> 31
--> 30
WITH added AS (INSERT INTO item VALUES (34, 3, 1) RETURNING id) SELECT EXISTS (SELECT FROM item WHERE id = 34) FROM added;
--> [exists bool]
--> f
WITH added AS (INSERT INTO cart VALUES (3, 0) ON CONFLICT DO NOTHING RETURNING id)
  SELECT id FROM added UNION ALL SELECT id FROM cart WHERE id = 3;
--> [id int4]
--> 3
WITH added AS (INSERT INTO cart VALUES (5, 0) ON CONFLICT DO NOTHING RETURNING id)
  SELECT id FROM added UNION ALL SELECT id FROM cart WHERE id = 5;
--> [id int4]
--> 5
WITH gone AS (DELETE FROM item WHERE id = 34 RETURNING cart)
  INSERT INTO cart SELECT cart, 0 FROM gone ON CONFLICT (id) DO UPDATE SET total = (SELECT count(*) FROM item WHERE cart = excluded.id)
  RETURNING *;
--> [id int4 | total int4]
--> 3 | 5
--> INSERT 0 1
WITH gone AS (DELETE FROM item WHERE id = 33 RETURNING id)
  INSERT INTO old_item SELECT id FROM gone RETURNING id, (SELECT price FROM item WHERE item.id = old_item.id);
--> [id int4 | price int4]
--> 33 | 1
--> INSERT 0 1
CREATE VIEW dear AS SELECT * FROM item WHERE price > 50;
--> CREATE VIEW
WITH cut AS (UPDATE item SET price = 2 WHERE price > 50 RETURNING id) SELECT dear.* FROM cut JOIN dear USING (id);
--> [id int4 | cart int4 | price int4]
--> 30 | 3 | 81
--> 40 | 4 | 90
-- The same after earlier writes of the transaction.
BEGIN;
--> BEGIN
INSERT INTO item VALUES (41, 4, 100);
--> INSERT 0 1
WITH cut AS (UPDATE item SET price = 3 WHERE cart = 4 RETURNING id) SELECT item.* FROM cut JOIN item USING (id);
--> [id int4 | cart int4 | price int4]
--> 40 | 4 | 2
--> 41 | 4 | 100
COMMIT;
--> COMMIT
-- A later write leaves the rows alone that an earlier one has written, with and without a key.
WITH first AS (UPDATE item SET price = 77 WHERE id = 40 RETURNING cart)
  UPDATE item SET price = price + 1000 WHERE cart IN (SELECT cart FROM first) RETURNING *;
--> [id int4 | cart int4 | price int4]
--> 41 | 4 | 1003
--> UPDATE 1
WITH added AS (INSERT INTO item VALUES (42, 4, 0) RETURNING cart) DELETE FROM item WHERE cart IN (SELECT cart FROM added) RETURNING id;
--> [id int4]
--> 40
--> 41
--> DELETE 2
SELECT * FROM item;
--> [id int4 | cart int4 | price int4]
--> 30 | 3 | 2
--> 31 | 3 | 1
--> 32 | 3 | 1
--> 42 | 4 | 0
-- unpartitioned: the table has no key
CREATE TABLE mark (n int);
--> CREATE TABLE
INSERT INTO mark VALUES (1), (1), (2);
--> INSERT 0 3
WITH added AS (INSERT INTO mark VALUES (1) RETURNING n) DELETE FROM mark WHERE n IN (SELECT n FROM added) RETURNING n;
--> [n int4]
--> 1
--> 1
--> DELETE 2
WITH moved AS (UPDATE mark SET n = 2 WHERE n = 1 RETURNING n) UPDATE mark SET n = 9 WHERE n IN (SELECT n FROM moved);
--> UPDATE 1
SELECT * FROM mark;
--> [n int4]
--> 2
--> 9
WITH added AS (INSERT INTO cart VALUES (6, 0) RETURNING id)
  INSERT INTO cart SELECT id, 1 FROM added ON CONFLICT (id) DO UPDATE SET total = 2;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
-- Keys are checked at the end, and AFTER triggers see all parts.
CREATE TABLE bill (id int PRIMARY KEY, total int);
--> CREATE TABLE
CREATE TABLE line (id int PRIMARY KEY, bill int REFERENCES bill, amount int);
--> CREATE TABLE
WITH added AS (INSERT INTO line VALUES (1, 1, 5) RETURNING bill) INSERT INTO bill SELECT bill FROM added;
--> INSERT 0 1
WITH added AS (INSERT INTO line VALUES (2, 9, 5) RETURNING bill) INSERT INTO bill SELECT 8 FROM added;
--> ERROR 23503: insert or update on table "line" violates foreign key constraint "line_bill_fkey"
WITH gone AS (DELETE FROM bill RETURNING id) DELETE FROM line USING gone WHERE line.bill = gone.id;
--> DELETE 1
CREATE FUNCTION add_up() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN UPDATE bill SET total = (SELECT sum(amount) FROM line WHERE bill = new.id) WHERE id = new.id; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER add_up AFTER INSERT ON bill FOR EACH ROW EXECUTE FUNCTION add_up();
--> CREATE TRIGGER
WITH made AS (INSERT INTO bill VALUES (2) RETURNING id) INSERT INTO line SELECT n, id, n FROM made, generate_series(3, 4) n;
--> INSERT 0 2
WITH made AS (INSERT INTO bill VALUES (3) RETURNING *) SELECT * FROM made UNION ALL SELECT * FROM bill;
--> [id int4 | total int4]
--> 2 | 7
--> 3 | NULL
SELECT * FROM bill;
--> [id int4 | total int4]
--> 2 | 7
--> 3 | NULL
-- Statement triggers fire once, with the rows of all parts.
CREATE TABLE trail (id int GENERATED ALWAYS AS IDENTITY, what text);
--> CREATE TABLE
CREATE FUNCTION begun() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO trail (what) VALUES ('before'); RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE FUNCTION counted() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (what) SELECT 'after ' || count(*) FROM fresh; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER begun BEFORE INSERT ON line FOR EACH STATEMENT EXECUTE FUNCTION begun();
--> CREATE TRIGGER
CREATE TRIGGER counted AFTER INSERT ON line REFERENCING NEW TABLE AS fresh FOR EACH STATEMENT EXECUTE FUNCTION counted();
--> CREATE TRIGGER
WITH one AS (INSERT INTO line VALUES (5, 2, 0) RETURNING id) INSERT INTO line SELECT id + 1, 2, 0 FROM one;
--> INSERT 0 1
SELECT what FROM trail ORDER BY id;
--> [what text]
--> before
--> after 2
WITH one AS (INSERT INTO line VALUES (7, 2, 0) RETURNING id) SELECT count(*) FROM one, trail;
--> [count int8]
--> 2
WITH one AS (INSERT INTO line VALUES (8, 2, 0) RETURNING id) DELETE FROM trail USING one;
--> DELETE 4
-- differs: the planner cannot know what a BEFORE trigger changes, so the statement is refused
--< ERROR 0A000: searching table "trail", which a trigger or function in WITH has changed, is not supported
-- A query in WITH runs once, and only if it is read.
CREATE SEQUENCE draw;
--> CREATE SEQUENCE
WITH unread AS (SELECT nextval('draw')), added AS (INSERT INTO mark VALUES (3)) SELECT 1;
--> [?column? int4]
--> 1
WITH drawn AS (SELECT nextval('draw')::int AS n), added AS (INSERT INTO mark SELECT n FROM drawn RETURNING n) SELECT * FROM drawn, added;
--> [n int4 | n int4]
--> 1 | 1
WITH gone AS (DELETE FROM mark WHERE n = 3) SELECT * FROM gone;
--> ERROR 0A000: WITH query "gone" does not have a RETURNING clause
WITH gone AS (DELETE FROM mark WHERE n = 3) INSERT INTO mark VALUES (3);
--> INSERT 0 1
WITH one AS (INSERT INTO mark VALUES (4)), two AS (INSERT INTO mark VALUES (5)) SELECT 1;
--> [?column? int4]
--> 1
-- Parameters whose types only a later part tells.
PREPARE swap AS WITH gone AS (DELETE FROM mark WHERE n = $2 RETURNING n) INSERT INTO mark SELECT n + $1 FROM gone RETURNING n;
--> PREPARE
EXECUTE swap (10, 9);
--> [n int4]
--> 19
--> INSERT 0 1
-- Other commands around the statement.
COPY (WITH gone AS (DELETE FROM mark WHERE n = 19 RETURNING n) SELECT n FROM gone) TO STDOUT;
--> 19
--> COPY 1
CREATE TABLE old_mark AS WITH gone AS (DELETE FROM mark WHERE n = 2 RETURNING n) SELECT n FROM gone;
--> SELECT 1
DO $$ BEGIN EXECUTE 'EXPLAIN ANALYZE WITH gone AS (DELETE FROM old_mark RETURNING n) INSERT INTO mark SELECT n * 4 FROM gone'; END $$;
--> DO
DO $$ BEGIN EXECUTE 'EXPLAIN WITH gone AS (DELETE FROM mark RETURNING n) SELECT n FROM gone'; END $$;
--> DO
DO $$ BEGIN EXECUTE 'EXPLAIN ANALYZE CREATE TABLE copy_of_mark AS SELECT * FROM mark'; END $$;
--> DO
SELECT * FROM copy_of_mark;
--> [n int4]
--> 1
--> 3
--> 4
--> 5
--> 8
CREATE MATERIALIZED VIEW emptied AS WITH gone AS (DELETE FROM mark RETURNING n) SELECT n FROM gone;
--> ERROR 0A000: materialized views must not use data-modifying statements in WITH
BEGIN;
--> BEGIN
DECLARE emptying CURSOR FOR WITH gone AS (DELETE FROM mark RETURNING n) SELECT n FROM gone;
--> ERROR 0A000: DECLARE CURSOR must not contain data-modifying statements in WITH
ROLLBACK;
--> ROLLBACK
BEGIN READ ONLY;
--> BEGIN
WITH gone AS (DELETE FROM mark RETURNING n) SELECT n FROM gone;
--> ERROR 25006: cannot execute SELECT in a read-only transaction
ROLLBACK;
--> ROLLBACK
-- All parts read one moment, also if one of them waits.
CREATE TABLE checking (id int PRIMARY KEY, n int);
--> CREATE TABLE
CREATE TABLE savings (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO checking VALUES (1, 100);
--> INSERT 0 1
INSERT INTO savings VALUES (1, 0);
--> INSERT 0 1
-- session: holder
BEGIN;
--> BEGIN
INSERT INTO cart VALUES (50, 0);
--> INSERT 0 1
-- session: main
WITH noted AS (INSERT INTO cart SELECT 50, n FROM checking RETURNING total) SELECT total + n AS sum FROM noted, savings;
--> waits
-- session: mover
WITH taken AS (UPDATE checking SET n = n - 40) UPDATE savings SET n = n + 40;
--> UPDATE 1
-- session: holder
ROLLBACK;
--> ROLLBACK
-- session: main
\answer
--> [sum int4]
--> 100
-- A queue takes one job of each kind, with a lock in a lateral subquery, and logs them.
CREATE TABLE errand (id int PRIMARY KEY, kind text, state text);
--> CREATE TABLE
CREATE TABLE errand_log (id int);
--> CREATE TABLE
INSERT INTO errand VALUES (1, 'a', 'new'), (2, 'a', 'new'), (3, 'b', 'new');
--> INSERT 0 3
WITH picked AS (SELECT job.id FROM (VALUES ('a'), ('b')) kinds (kind) CROSS JOIN LATERAL
    (SELECT id FROM errand WHERE kind = kinds.kind AND state = 'new' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) job),
  taken AS (UPDATE errand SET state = 'taken' WHERE id IN (SELECT id FROM picked) RETURNING id),
  logged AS (INSERT INTO errand_log SELECT id FROM taken)
  SELECT * FROM taken;
--> [id int4]
--> 1
--> 3
SELECT * FROM errand LEFT JOIN errand_log USING (id);
--> [id int4 | kind text | state text]
--> 1 | a | taken
--> 2 | a | new
--> 3 | b | taken
