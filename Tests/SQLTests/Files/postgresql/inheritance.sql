-- INHERITS.
-- unpartitioned: partitioned tables have no heirs
CREATE TABLE city (id serial PRIMARY KEY, name text NOT NULL, people int DEFAULT 0 CHECK (people >= 0), CONSTRAINT own CHECK (id < 100) NO INHERIT);
--> CREATE TABLE
-- unpartitioned: as above
CREATE TABLE rated (stars int, name text);
--> CREATE TABLE
-- unpartitioned: as above
CREATE TABLE capital (state char(2)) INHERITS (city);
--> CREATE TABLE
-- unpartitioned: as above
CREATE TABLE resort (beach bool, people int DEFAULT 7) INHERITS (rated, city);
--> CREATE TABLE
-- unpartitioned: as above
CREATE TABLE island () INHERITS (capital, resort);
--> ERROR 42611: column "people" inherits conflicting default values
-- unpartitioned: as above
CREATE TABLE wrong (name int) INHERITS (city);
--> ERROR 42804: column "name" has a type conflict
-- unpartitioned: as above
CREATE TABLE wrong () INHERITS (city, city);
--> ERROR 42P07: relation "city" would be inherited from more than once
-- unpartitioned: as above
CREATE TABLE spa (people int DEFAULT 1, stars int, CHECK (stars > 0)) INHERITS (city);
--> CREATE TABLE
INSERT INTO city (name, people) VALUES ('Ulm', 120), ('Jena', 110);
--> INSERT 0 2
INSERT INTO capital (name, people, state) VALUES ('Kiel', 240, 'SH');
--> INSERT 0 1
INSERT INTO resort (name, stars, beach) VALUES ('Binz', 4, true);
--> INSERT 0 1
INSERT INTO spa (id, name, stars) VALUES (200, 'Aue', 2), (1, 'Ems', 3);
--> INSERT 0 2
INSERT INTO capital (name, people) VALUES ('Nix', -1);
--> ERROR 23514: new row for relation "capital" violates check constraint "city_people_check"
INSERT INTO capital (people) VALUES (1);
--> ERROR 23502: null value in column "name" of relation "capital" violates not-null constraint
SELECT * FROM resort;
--> [stars int4 | name text | id int4 | people int4 | beach bool]
--> 4 | Binz | 4 | 7 | t
SELECT tableoid::regclass, * FROM city;
--> [tableoid regclass | id int4 | name text | people int4]
--> capital | 3 | Kiel | 240
--> city | 1 | Ulm | 120
--> city | 2 | Jena | 110
--> resort | 4 | Binz | 7
--> spa | 1 | Ems | 1
--> spa | 200 | Aue | 1
SELECT * FROM ONLY city;
--> [id int4 | name text | people int4]
--> 1 | Ulm | 120
--> 2 | Jena | 110
SELECT c::text, r.stars FROM city AS c JOIN rated AS r USING (name);
--> [c text | stars int4]
--> (4,Binz,7) | 4
SELECT name FROM city WHERE id = 1 ORDER BY name LIMIT 5;
--> [name text]
--> Ems
--> Ulm
SELECT count(*), sum(people) FROM city* WHERE people > 5;
--> [count int8 | sum int8]
--> 4 | 477
COPY city TO STDOUT;
--> "1\x09Ulm\x09120"
--> "2\x09Jena\x09110"
--> COPY 2
UPDATE city SET people = people + (SELECT max(people) FROM city) WHERE name <> 'Jena' RETURNING *;
--> [id int4 | name text | people int4]
--> 1 | Ems | 241
--> 1 | Ulm | 360
--> 200 | Aue | 241
--> 3 | Kiel | 480
--> 4 | Binz | 247
--> UPDATE 5
UPDATE ONLY city SET people = 5;
--> UPDATE 2
UPDATE city AS c SET people = r.stars FROM rated AS r WHERE r.name = c.name RETURNING c.id, c.tableoid::regclass, r.stars;
--> [id int4 | tableoid regclass | stars int4]
--> 4 | resort | 4
--> UPDATE 1
UPDATE city SET people = -1 WHERE name = 'Kiel';
--> ERROR 23514: new row for relation "capital" violates check constraint "city_people_check"
UPDATE city SET state = 'XX';
--> ERROR 42703: column "state" of relation "city" does not exist
DELETE FROM city WHERE id = 1 RETURNING name;
--> [name text]
--> Ems
--> Ulm
--> DELETE 2
WITH gone AS (DELETE FROM city WHERE id = 200 RETURNING name) SELECT * FROM gone;
--> [name text]
--> Aue
CREATE VIEW all_cities AS SELECT name, people FROM city;
--> CREATE VIEW
SELECT * FROM all_cities;
--> [name text | people int4]
--> Binz | 4
--> Jena | 5
--> Kiel | 480
-- Keys and references concern one table.
CREATE TABLE visit (id int PRIMARY KEY, city int REFERENCES city);
--> CREATE TABLE
INSERT INTO visit VALUES (1, 2);
--> INSERT 0 1
INSERT INTO visit VALUES (2, 3);
--> ERROR 23503: insert or update on table "visit" violates foreign key constraint "visit_city_fkey"
-- Triggers of rows fire for each table, those of statements for the named one.
CREATE TABLE fired (what text);
--> CREATE TABLE
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO fired VALUES (tg_table_name || ' ' || tg_level); RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER r BEFORE UPDATE ON capital FOR EACH ROW EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER s AFTER UPDATE ON capital EXECUTE FUNCTION note();
--> CREATE TRIGGER
CREATE TRIGGER s AFTER UPDATE ON city EXECUTE FUNCTION note();
--> CREATE TRIGGER
UPDATE city SET people = people + 1;
--> UPDATE 3
SELECT * FROM fired;
--> [what text]
--> capital ROW
--> city STATEMENT
-- Changes of a parent reach its heirs.
ALTER TABLE city ADD COLUMN stars int DEFAULT 1 CHECK (stars < 9), ADD COLUMN area numeric NOT NULL DEFAULT 1.5;
--> ALTER TABLE
SELECT tableoid::regclass, stars, area FROM city;
--> [tableoid regclass | stars int4 | area numeric]
--> capital | 1 | 1.5
--> city | 1 | 1.5
--> resort | 4 | 1.5
UPDATE capital SET stars = 9;
--> ERROR 23514: new row for relation "capital" violates check constraint "city_stars_check"
ALTER TABLE ONLY city ADD COLUMN x int;
--> ERROR 42P16: column must be added to child tables too
ALTER TABLE capital DROP COLUMN area;
--> ERROR 42P16: cannot drop inherited column "area"
ALTER TABLE capital RENAME area TO size;
--> ERROR 42P16: cannot rename inherited column "area"
ALTER TABLE capital ALTER area TYPE float8;
--> ERROR 42P16: cannot alter inherited column "area"
ALTER TABLE capital DROP CONSTRAINT city_people_check;
--> ERROR 42P16: cannot drop inherited constraint "city_people_check" of relation "capital"
ALTER TABLE city RENAME name TO title;
--> ERROR 42P16: cannot rename inherited column "name"
ALTER TABLE city RENAME area TO size;
--> ALTER TABLE
ALTER TABLE city ALTER size TYPE float8, ALTER size SET DEFAULT 2;
--> ALTER TABLE
ALTER TABLE city ADD CONSTRAINT small CHECK (people < 300);
--> ERROR 23514: check constraint "small" of relation "capital" is violated by some row
ALTER TABLE city ADD CONSTRAINT small CHECK (people < 3000);
--> ALTER TABLE
ALTER TABLE city RENAME CONSTRAINT small TO modest;
--> ALTER TABLE
ALTER TABLE city DROP COLUMN stars, DROP CONSTRAINT city_people_check;
--> ALTER TABLE
SELECT attrelid::regclass, attname, attislocal, attinhcount, format_type(atttypid, atttypmod) FROM pg_attribute
  WHERE attrelid IN ('capital'::regclass, 'resort'::regclass, 'spa'::regclass) AND attnum > 0 AND NOT attisdropped;
--> [attrelid regclass | attname name | attislocal bool | attinhcount int4 | format_type text]
--> capital | id | f | 1 | integer
--> capital | name | f | 1 | text
--> capital | people | f | 1 | integer
--> capital | size | f | 1 | double precision
--> capital | state | t | 0 | character(2)
--> resort | beach | t | 0 | boolean
--> resort | id | f | 1 | integer
--> resort | name | f | 2 | text
--> resort | people | t | 1 | integer
--> resort | size | f | 1 | double precision
--> resort | stars | f | 1 | integer
--> spa | id | f | 1 | integer
--> spa | name | f | 1 | text
--> spa | people | t | 1 | integer
--> spa | size | f | 1 | double precision
--> spa | stars | t | 0 | integer
SELECT conrelid::regclass, conname, conislocal, coninhcount, connoinherit, pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'c' AND conrelid <> 0 AND conname <> 'city_stars_check';
--> [conrelid regclass | conname name | conislocal bool | coninhcount int4 | connoinherit bool | pg_get_constraintdef text]
--> capital | modest | f | 1 | f | CHECK ((people < 3000))
--> city | modest | t | 0 | f | CHECK ((people < 3000))
--> city | own | t | 0 | t | CHECK ((id < 100)) NO INHERIT
--> resort | modest | f | 1 | f | CHECK ((people < 3000))
--> spa | modest | f | 1 | f | CHECK ((people < 3000))
--> spa | spa_stars_check | t | 0 | f | CHECK ((stars > 0))
SELECT inhrelid::regclass, inhparent::regclass, inhseqno FROM pg_inherits WHERE inhrelid::regclass::text !~ '_part';
--> [inhrelid regclass | inhparent regclass | inhseqno int4]
--> capital | city | 1
--> resort | city | 2
--> resort | rated | 1
--> spa | city | 1
SELECT relname FROM pg_class WHERE relhassubclass AND relname IN ('city', 'rated', 'spa');
--> [relname name]
--> city
--> rated
-- Plans follow.
PREPARE total AS SELECT count(*) FROM city;
--> PREPARE
EXECUTE total;
--> [count int8]
--> 3
ALTER TABLE capital NO INHERIT city;
--> ALTER TABLE
EXECUTE total;
--> [count int8]
--> 2
ALTER TABLE capital NO INHERIT city;
--> ERROR 42P01: relation "city" is not a parent of relation "capital"
ALTER TABLE rated INHERIT city;
--> ERROR 42804: child table is missing column "id"
ALTER TABLE city INHERIT spa;
--> ERROR 42P07: circular inheritance not allowed
-- session: b
ALTER TABLE capital INHERIT city;
--> ALTER TABLE
-- session: main
EXECUTE total;
--> [count int8]
--> 3
BEGIN;
--> BEGIN
TRUNCATE rated;
--> TRUNCATE TABLE
EXECUTE total;
--> [count int8]
--> 2
DROP TABLE capital;
--> DROP TABLE
EXECUTE total;
--> [count int8]
--> 1
ROLLBACK;
--> ROLLBACK
-- Privileges and policies are those of the named table.
CREATE USER guest PASSWORD 'abc';
--> CREATE ROLE
GRANT SELECT, UPDATE ON city TO guest;
--> GRANT
ALTER TABLE city ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY few ON city USING (name <> 'Binz');
--> CREATE POLICY
-- session: g as guest
SELECT name FROM city;
--> [name text]
--> Jena
--> Kiel
UPDATE city SET size = 3 RETURNING name;
--> ERROR 42501: permission denied for table fired
SELECT name FROM capital;
--> ERROR 42501: permission denied for table capital
-- session: main
DROP TABLE rated;
--> ERROR 2BP01: cannot drop table rated because other objects depend on it
DROP TABLE rated CASCADE;
--> DROP TABLE
SELECT name FROM city;
--> [name text]
--> Jena
--> Kiel
DROP TABLE city CASCADE;
--> DROP TABLE
SELECT count(*) FROM pg_inherits WHERE inhrelid::regclass::text !~ '_part';
--> [count int8]
--> 0
DROP USER guest;
--> DROP ROLE
