-- The actions of foreign keys are steps of one statement: its checks and AFTER triggers wait for all of them.
CREATE TABLE tenant (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE person (id int PRIMARY KEY, tenant int REFERENCES tenant ON DELETE CASCADE ON UPDATE CASCADE);
--> CREATE TABLE
CREATE TABLE post (id int PRIMARY KEY, tenant int REFERENCES tenant ON DELETE CASCADE ON UPDATE CASCADE, author int REFERENCES person);
--> CREATE TABLE
INSERT INTO tenant SELECT generate_series(1, 260);
--> INSERT 0 260
INSERT INTO person SELECT id, id FROM tenant;
--> INSERT 0 260
INSERT INTO post SELECT id, id, id FROM tenant;
--> INSERT 0 260
DELETE FROM tenant WHERE id = 1;
--> DELETE 1
UPDATE post SET author = 3 WHERE id = 2;
--> UPDATE 1
DELETE FROM tenant WHERE id = 3;
--> ERROR 23503: update or delete on table "person" violates foreign key constraint "post_author_fkey" on table "post"
DELETE FROM tenant WHERE id IN (2, 3);
--> DELETE 2
CREATE TABLE trail (id int GENERATED ALWAYS AS IDENTITY, what text);
--> CREATE TABLE
CREATE FUNCTION noted() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (what) VALUES (concat_ws(' ', tg_when, tg_level, tg_op, split_part(tg_table_name, '_', 1), current_user = 'clerk')); RETURN old; END $$;
--> CREATE FUNCTION
CREATE FUNCTION counted() RETURNS trigger LANGUAGE plpgsql AS $$
  BEGIN INSERT INTO trail (what) SELECT concat_ws(' ', tg_op, tg_table_name, count(*)) FROM gone; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER begun BEFORE UPDATE OR DELETE ON post FOR EACH STATEMENT EXECUTE FUNCTION noted();
--> CREATE TRIGGER
CREATE TRIGGER deleted AFTER DELETE ON post REFERENCING OLD TABLE AS gone FOR EACH STATEMENT EXECUTE FUNCTION counted();
--> CREATE TRIGGER
CREATE TRIGGER updated AFTER UPDATE ON post REFERENCING OLD TABLE AS gone FOR EACH STATEMENT EXECUTE FUNCTION counted();
--> CREATE TRIGGER
UPDATE tenant SET id = id + 1000 WHERE id < 8;
--> UPDATE 4
DELETE FROM tenant WHERE id BETWEEN 10 AND 259;
--> DELETE 250
SELECT what FROM trail ORDER BY id;
--> [what text]
--> BEFORE STATEMENT UPDATE post f
--> UPDATE post 4
--> BEFORE STATEMENT DELETE post f
--> DELETE post 250
-- BEFORE triggers of an action run as the table's owner, AFTER triggers as the statement's role.
TRUNCATE trail;
--> TRUNCATE TABLE
CREATE ROLE clerk;
--> CREATE ROLE
GRANT SELECT, DELETE ON tenant TO clerk;
--> GRANT
GRANT INSERT ON trail TO clerk;
--> GRANT
CREATE TRIGGER first BEFORE DELETE ON person FOR EACH ROW EXECUTE FUNCTION noted();
--> CREATE TRIGGER
CREATE TRIGGER last AFTER DELETE ON person FOR EACH ROW EXECUTE FUNCTION noted();
--> CREATE TRIGGER
SET ROLE clerk;
--> SET
DELETE FROM tenant WHERE id = 8;
--> DELETE 1
SELECT current_user;
--> [current_user name]
--> clerk
RESET ROLE;
--> RESET
SELECT what FROM trail ORDER BY what;
--> [what text]
--> AFTER ROW DELETE person t
--> BEFORE ROW DELETE person f
--> BEFORE STATEMENT DELETE post f
--> DELETE post 1
DROP OWNED BY clerk;
--> DROP OWNED
DROP ROLE clerk;
--> DROP ROLE
-- Keys are compared by their types' own operators.
CREATE TABLE country (code varchar(5) PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE city (name text, code varchar(5) REFERENCES country ON DELETE CASCADE);
--> CREATE TABLE
INSERT INTO country VALUES ('a'), ('A'), ('b'), ('B'), ('c'), ('C');
--> INSERT 0 6
INSERT INTO city SELECT 'in ' || code, code FROM country;
--> INSERT 0 6
CREATE FUNCTION alike(varchar, varchar) RETURNS boolean LANGUAGE sql IMMUTABLE AS 'SELECT lower($1) = lower($2)';
--> CREATE FUNCTION
CREATE OPERATOR = (LEFTARG = varchar, RIGHTARG = varchar, FUNCTION = alike);
--> CREATE OPERATOR
DELETE FROM country WHERE ascii(code) = 97;
--> DELETE 1
DELETE FROM country WHERE ascii(code) > 97;
--> DELETE 2
SELECT name FROM city;
--> [name text]
--> in A
--> in B
--> in C
-- A large INSERT may refer to rows that it writes later. With small batches, these are large.
CREATE TABLE node (id int PRIMARY KEY, next int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE low_node PARTITION OF node FOR VALUES FROM (0) TO (100000);
--> CREATE TABLE
ALTER TABLE low_node ADD FOREIGN KEY (next) REFERENCES node;
--> ALTER TABLE
INSERT INTO node SELECT n, 122 - n FROM generate_series(1, 120) n;
--> ERROR 23503: insert or update on table "low_node" violates foreign key constraint "low_node_next_fkey"
INSERT INTO node SELECT n, 121 - n FROM generate_series(1, 120) n;
--> INSERT 0 120
-- Keys also shift under a publication of inserts only.
-- unpartitioned: a row that changes its partition is an insert in PostgreSQL too
CREATE TABLE queue_place (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO queue_place VALUES (2), (1);
--> INSERT 0 2
CREATE PUBLICATION arrivals FOR TABLE queue_place WITH (publish = 'insert');
--> CREATE PUBLICATION
UPDATE queue_place SET id = id + 1;
--> UPDATE 2
DROP PUBLICATION arrivals;
--> DROP PUBLICATION
-- A cascade counts as a trigger for BEFORE triggers, however deep it is.
CREATE TABLE shelf_tree (id int PRIMARY KEY, parent int REFERENCES shelf_tree ON DELETE CASCADE);
--> CREATE TABLE
CREATE TABLE seen_depth (id int, moment text, depth int);
--> CREATE TABLE
CREATE FUNCTION note_depth() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN INSERT INTO seen_depth VALUES (OLD.id, TG_WHEN, pg_trigger_depth()); RETURN OLD; END';
--> CREATE FUNCTION
CREATE TRIGGER early BEFORE DELETE ON shelf_tree FOR EACH ROW EXECUTE FUNCTION note_depth();
--> CREATE TRIGGER
CREATE TRIGGER late AFTER DELETE ON shelf_tree FOR EACH ROW EXECUTE FUNCTION note_depth();
--> CREATE TRIGGER
INSERT INTO shelf_tree VALUES (1, NULL), (2, 1), (3, 2);
--> INSERT 0 3
DELETE FROM shelf_tree WHERE id = 1;
--> DELETE 1
SELECT * FROM seen_depth;
--> [id int4 | moment text | depth int4]
--> 1 | AFTER | 1
--> 1 | BEFORE | 1
--> 2 | AFTER | 1
--> 2 | BEFORE | 2
--> 3 | AFTER | 1
--> 3 | BEFORE | 2
