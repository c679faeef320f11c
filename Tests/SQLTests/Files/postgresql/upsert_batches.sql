-- An upsert of many rows with triggers gives what it would give row by row.
CREATE TABLE stock (id int PRIMARY KEY, n int CHECK (n >= 0), version int NOT NULL DEFAULT 0);
--> CREATE TABLE
CREATE TABLE history (place serial PRIMARY KEY, what text, id int);
--> CREATE TABLE
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN
    IF new.n = 13 THEN RETURN NULL; END IF;
    new.version := CASE tg_op WHEN 'INSERT' THEN 1 ELSE old.version + 1 END;
    RETURN new;
  END $$;
--> CREATE FUNCTION
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO history (what, id) VALUES (tg_op, new.id); RETURN NULL; END $$;
--> CREATE FUNCTION
INSERT INTO stock SELECT g, g FROM unnest('{2,3,4,7,9,10,11,12}'::int[]) g;
--> INSERT 0 8
CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION stamp();
--> CREATE TRIGGER
CREATE TRIGGER note AFTER INSERT OR UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
-- The condition skips row 9, and the trigger skips the update of row 11 and the insert of row 14.
WITH written AS (
  INSERT INTO stock (id, n) VALUES (12, 2), (1, 1), (5, 5), (2, 1), (3, 1), (6, 6), (9, 1), (11, 2), (14, 13), (4, 1), (8, 8)
  ON CONFLICT (id) DO UPDATE SET n = stock.n + excluded.n WHERE stock.id <> 9 RETURNING id, n, version)
  SELECT string_agg(concat_ws(':', id, n, version), ' ') FROM written;
--> [string_agg text]
--> 12:14:1 1:1:1 5:5:1 2:3:1 3:4:1 6:6:1 4:5:1 8:8:1
SELECT string_agg(left(what, 1) || id, ' ' ORDER BY place) FROM history;
--> [string_agg text]
--> U12 I1 I5 U2 U3 I6 U4 I8
-- Two proposals for one row: an existing one, a new one, and one that the condition skips.
INSERT INTO stock (id, n) SELECT unnest('{1,2,3,4,5,6,7,8,2}'::int[]), 1 ON CONFLICT (id) DO UPDATE SET n = 1;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO stock (id, n) SELECT unnest('{21,22,3,4,5,6,7,8,22}'::int[]), 1 ON CONFLICT (id) DO UPDATE SET n = 1;
--> ERROR 21000: ON CONFLICT DO UPDATE command cannot affect row a second time
INSERT INTO stock (id, n) SELECT unnest('{9,9,3,4,5,6,7,8,9}'::int[]), 1 ON CONFLICT (id) DO UPDATE SET n = 1 WHERE stock.id <> 9;
--> INSERT 0 6
-- The first row that fails gives the error, and nothing stays.
INSERT INTO stock (id, n) SELECT unnest('{1,2,3,4,5,6,7,8,30}'::int[]), unnest('{1,0,1,1,1,1,1,1,-1}'::int[])
  ON CONFLICT (id) DO UPDATE SET n = 6 / excluded.n;
--> ERROR 22012: division by zero
SELECT count(*), sum(n), sum(version) FROM stock;
--> [count int8 | sum int8 | sum int8]
--> 12 | 54 | 14
-- An update frees a unique value for a later insert.
CREATE TABLE seats (id int PRIMARY KEY, seat int UNIQUE, n int, version int NOT NULL DEFAULT 0);
--> CREATE TABLE
INSERT INTO seats SELECT g, g FROM generate_series(1, 5) g;
--> INSERT 0 5
CREATE TRIGGER stamp BEFORE UPDATE ON seats FOR EACH ROW EXECUTE FUNCTION stamp();
--> CREATE TRIGGER
INSERT INTO seats SELECT g, CASE WHEN g <= 5 THEN g + 100 ELSE g - 5 END FROM generate_series(1, 10) g
  ON CONFLICT (id) DO UPDATE SET seat = excluded.seat;
--> INSERT 0 10
SELECT string_agg(concat_ws(':', id, seat, version), ' ' ORDER BY id) FROM seats;
--> [string_agg text]
--> 1:101:1 2:102:1 3:103:1 4:104:1 5:105:1 6:1:0 7:2:0 8:3:0 9:4:0 10:5:0
-- Triggers that draw from a sequence alternate.
CREATE SEQUENCE turns;
--> CREATE SEQUENCE
CREATE FUNCTION take_turn() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.n := nextval('turns'); RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER turn BEFORE INSERT OR UPDATE ON seats FOR EACH ROW EXECUTE FUNCTION take_turn();
--> CREATE TRIGGER
INSERT INTO seats SELECT g, g + 200 FROM generate_series(7, 14) g ON CONFLICT (id) DO UPDATE SET version = 0;
--> INSERT 0 8
SELECT string_agg(concat_ws(':', id, n), ' ' ORDER BY id) FROM seats WHERE id > 6;
--> [string_agg text]
--> 7:2 8:4 9:6 10:8 11:9 12:10 13:11 14:12
