-- CREATE RULE.
CREATE TABLE item (id int PRIMARY KEY, name text, amount int, gone bool DEFAULT false);
--> CREATE TABLE
CREATE TABLE large (id int PRIMARY KEY, name text, amount int);
--> CREATE TABLE
CREATE TABLE log (what text, who name);
--> CREATE TABLE
CREATE RULE to_large AS ON INSERT TO item WHERE new.amount >= 100 DO INSTEAD INSERT INTO large VALUES (new.id, new.name, new.amount);
--> CREATE RULE
CREATE RULE to_large AS ON INSERT TO item DO INSTEAD NOTHING;
--> ERROR 42710: rule "to_large" for relation "item" already exists
INSERT INTO item VALUES (1, 'a', 1), (2, 'b', 200), (3, 'c', NULL);
--> INSERT 0 2
COPY item (id, amount) FROM STDIN;
4	400
\.
--> COPY 1
SELECT * FROM item;
--> [id int4 | name text | amount int4 | gone bool]
--> 1 | a | 1 | f
--> 3 | c | NULL | f
--> 4 | NULL | 400 | f
SELECT * FROM large;
--> [id int4 | name text | amount int4]
--> 2 | b | 200
INSERT INTO item VALUES (1, 'a', 1) ON CONFLICT DO NOTHING;
--> ERROR 0A000: INSERT with ON CONFLICT clause cannot be used with table that has INSERT or UPDATE rules
CREATE RULE changed AS ON UPDATE TO item WHERE new.amount <> old.amount DO ALSO
  (INSERT INTO log VALUES (old.amount || ' to ' || new.amount, current_user); UPDATE large SET amount = amount + 1 WHERE id = new.id + 1);
--> CREATE RULE
CREATE RULE soft AS ON DELETE TO item DO INSTEAD UPDATE item SET gone = true WHERE id = old.id;
--> CREATE RULE
UPDATE item SET amount = amount + 1 RETURNING id;
--> [id int4]
--> 1
--> 3
--> 4
--> UPDATE 3
DELETE FROM item WHERE id = 1;
--> DELETE 0
DELETE FROM item RETURNING id;
--> ERROR 0A000: cannot perform DELETE RETURNING on relation "item"
SELECT id, amount, gone FROM item;
--> [id int4 | amount int4 | gone bool]
--> 1 | 2 | t
--> 3 | NULL | f
--> 4 | 401 | f
SELECT what FROM log;
--> [what text]
--> 1 to 2
--> 400 to 401
SELECT * FROM large;
--> [id int4 | name text | amount int4]
--> 2 | b | 201
-- The statements have the privileges of the table's owner.
CREATE USER clerk PASSWORD 'abc';
--> CREATE ROLE
GRANT SELECT, UPDATE ON item TO clerk;
--> GRANT
-- session: c as clerk
SET search_path = pg_catalog;
--> SET
UPDATE public.item SET amount = 9 WHERE id = 1;
--> UPDATE 1
SELECT * FROM public.log;
--> ERROR 42501: permission denied for table log
DROP RULE soft ON public.item;
--> ERROR 42501: must be owner of relation item
-- session: main
SELECT who FROM log WHERE what = '2 to 9';
--> [who name]
--> clerk
ALTER TABLE item DISABLE RULE soft;
--> ALTER TABLE
DELETE FROM item WHERE id = 3;
--> DELETE 1
ALTER TABLE item ENABLE RULE soft;
--> ALTER TABLE
CREATE OR REPLACE RULE soft AS ON DELETE TO item DO INSTEAD NOTHING;
--> CREATE RULE
DELETE FROM item;
--> DELETE 0
ALTER RULE soft ON item RENAME TO never;
--> ALTER RULE
COMMENT ON RULE never ON item IS 'keeps all';
--> COMMENT
SELECT rulename, ev_type, ev_enabled, is_instead, obj_description(oid, 'pg_rewrite') FROM pg_rewrite WHERE ev_class = 'item'::regclass;
--> [rulename name | ev_type "char" | ev_enabled "char" | is_instead bool | obj_description text]
--> changed | 2 | O | f | NULL
--> never | 4 | O | t | keeps all
--> to_large | 3 | O | t | NULL
SELECT tablename, rulename FROM pg_rules WHERE schemaname = 'public';
--> [tablename name | rulename name]
--> item | changed
--> item | never
--> item | to_large
SELECT relhasrules, relhastriggers, (SELECT count(*) FROM pg_trigger) FROM pg_class WHERE relname = 'item';
--> [relhasrules bool | relhastriggers bool | count int8]
--> t | f | 0
DROP TABLE log;
--> ERROR 2BP01: cannot drop table log because other objects depend on it
ALTER TABLE item DROP COLUMN amount;
--> ERROR 2BP01: cannot drop column amount of table item because other objects depend on it
DROP TABLE log CASCADE;
--> DROP TABLE
DROP RULE never ON item;
--> DROP RULE
DROP RULE IF EXISTS never ON item;
--> DROP RULE
CREATE RULE wrong AS ON UPDATE TO item DO ALSO INSERT INTO nowhere VALUES (1);
--> ERROR 42P01: relation "nowhere" does not exist
CREATE RULE wrong AS ON UPDATE TO item DO ALSO SELECT new.nothing;
--> ERROR 42703: column new.nothing does not exist
-- Rules that add to an INSERT see its rows.
CREATE TABLE tag (id int REFERENCES large);
--> CREATE TABLE
CREATE RULE tagged AS ON INSERT TO large DO INSERT INTO tag VALUES (new.id);
--> CREATE RULE
INSERT INTO large SELECT g, 'x', g FROM generate_series(10, 12) AS g;
--> INSERT 0 3
SELECT * FROM tag;
--> [id int4]
--> 10
--> 11
--> 12
-- Views.
CREATE VIEW pair AS SELECT large.id, large.name FROM large JOIN tag USING (id);
--> CREATE VIEW
CREATE RULE ins AS ON INSERT TO pair DO INSTEAD INSERT INTO large VALUES (new.id, new.name, 0);
--> CREATE RULE
CREATE RULE upd AS ON UPDATE TO pair DO INSTEAD UPDATE large SET name = new.name WHERE id = old.id;
--> CREATE RULE
CREATE RULE del AS ON DELETE TO pair DO INSTEAD (DELETE FROM tag WHERE id = old.id; DELETE FROM large WHERE id = old.id);
--> CREATE RULE
INSERT INTO pair VALUES (20, 'new'), (21, 'newer');
--> INSERT 0 2
UPDATE pair SET name = name || '!' WHERE id > 11;
--> UPDATE 3
DELETE FROM pair WHERE id = 10;
--> DELETE 0
SELECT * FROM pair;
--> [id int4 | name text]
--> 11 | x
--> 12 | x!
--> 20 | new!
--> 21 | newer!
DROP OWNED BY clerk;
--> DROP OWNED
DROP USER clerk;
--> DROP ROLE
