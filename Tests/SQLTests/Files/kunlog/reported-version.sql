SHOW server_version_num;
--> [server_version_num text]
--> 150008
--> SHOW
SELECT count(*) FROM pg_attribute WHERE attrelid = 'pg_database'::regclass AND attname = 'datlocale';
--> [count int8]
--> 0
SELECT datlocale FROM pg_database;
--> ERROR 42703: column "datlocale" does not exist
CREATE TABLE box (id int PRIMARY KEY, side int CONSTRAINT sided NOT NULL);
--> CREATE TABLE
SELECT conname, contype FROM pg_constraint WHERE conrelid = 'box'::regclass;
--> [conname name | contype "char"]
--> box_pkey | p
ALTER ROLE ALL SET kunlog.postgresql_version = 18;
--> ALTER SYSTEM
-- session: new
SELECT current_setting('server_version_num'), version() LIKE 'PostgreSQL 18.%';
--> [current_setting text | ?column? bool]
--> 180006 | t
SELECT count(*) FROM pg_attribute WHERE attrelid = 'pg_database'::regclass AND attname = 'datlocale';
--> [count int8]
--> 1
SELECT DISTINCT datlocale FROM pg_database;
--> [datlocale text]
--> NULL
SELECT conname, contype, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'box'::regclass;
--> [conname name | contype "char" | pg_get_constraintdef text]
--> box_id_not_null | n | NOT NULL id
--> box_pkey | p | PRIMARY KEY (id)
--> sided | n | NOT NULL side
SET kunlog.postgresql_version = 19;
--> ERROR 22023: invalid value for parameter "kunlog.postgresql_version": "19"
CREATE TABLE square (side int, area int GENERATED ALWAYS AS (side * side) VIRTUAL);
--> CREATE TABLE
SELECT attgenerated FROM pg_attribute WHERE attrelid = 'square'::regclass AND attname = 'area';
--> [attgenerated "char"]
--> v
