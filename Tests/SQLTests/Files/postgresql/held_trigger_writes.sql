-- The writes of a row trigger travel together across its firings, and nobody can tell.
CREATE TABLE item (id int PRIMARY KEY, amount int);
--> CREATE TABLE
CREATE TABLE journal (id serial PRIMARY KEY, item int, amount int CHECK (amount < 100));
--> CREATE TABLE
CREATE TABLE total (id int PRIMARY KEY, amount int);
--> CREATE TABLE
INSERT INTO total VALUES (0, 0), (1, 0);
--> INSERT 0 2
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN
    IF NEW.amount < 0 THEN RAISE EXCEPTION 'negative after % notes', (SELECT count(*) FROM journal) USING ERRCODE = '22023'; END IF;
    IF NEW.amount = 13 THEN RAISE EXCEPTION 'unlucky' USING ERRCODE = '22012'; END IF;
    INSERT INTO journal (item, amount) VALUES (NEW.id, NEW.amount);
    RETURN NULL;
  END $$;
--> CREATE FUNCTION
CREATE TRIGGER note AFTER INSERT ON item FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
INSERT INTO item SELECT g, g FROM generate_series(1, 6) g;
--> INSERT 0 6
SELECT count(*), sum(amount), max(id) FROM journal;
--> [count int8 | sum int8 | max int4]
--> 6 | 21 | 6
-- The error of an earlier row comes first.
INSERT INTO item VALUES (11, 1), (12, 2), (13, 3), (14, 100), (15, 13);
--> ERROR 23514: new row for relation "journal" violates check constraint "journal_amount_check"
CREATE FUNCTION tried(third int) RETURNS text LANGUAGE plpgsql AS $$
  BEGIN
    INSERT INTO item VALUES (21, 1), (22, 2), (23, third), (24, -1);
  EXCEPTION WHEN others THEN RETURN CASE SQLSTATE WHEN '22023' THEN SQLERRM ELSE SQLSTATE END;
  END $$;
--> CREATE FUNCTION
SELECT tried(3), tried(100);
--> [tried text | tried text]
--> negative after 9 notes | 23514
-- A second trigger sees the writes of the first. Some of its updates find no row.
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN UPDATE total SET amount = amount * 2 + NEW.amount WHERE id = NEW.id % 3; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER book AFTER UPDATE ON item FOR EACH ROW EXECUTE FUNCTION book();
--> CREATE TRIGGER
UPDATE item SET amount = 1;
--> UPDATE 6
SELECT * FROM total;
--> [id int4 | amount int4]
--> 0 | 3
--> 1 | 3
CREATE FUNCTION look() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO total SELECT NEW.id, count(*) FROM journal; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER then_look AFTER INSERT ON item FOR EACH ROW WHEN (NEW.amount = 4) EXECUTE FUNCTION look();
--> CREATE TRIGGER
INSERT INTO item SELECT 30 + g, g FROM generate_series(1, 6) g;
--> INSERT 0 6
SELECT * FROM total;
--> [id int4 | amount int4]
--> 0 | 3
--> 1 | 3
--> 34 | 10
