CREATE COLLATION by_number (provider = icu, locale = 'en@colNumeric=yes');
--> CREATE COLLATION
CREATE COLLATION upper_first (provider = icu, locale = 'und-u-kf-upper-kn');
--> CREATE COLLATION
CREATE TABLE track (id int PRIMARY KEY, name text COLLATE by_number);
--> CREATE TABLE
CREATE INDEX ON track (name);
--> CREATE INDEX
INSERT INTO track VALUES (1, 'track 10'), (2, 'track 2'), (3, 'Track 2'), (4, 'track 02');
--> INSERT 0 4
SELECT name FROM track ORDER BY name;
--> [name text]
--> track 02
--> track 2
--> Track 2
--> track 10
SELECT name FROM track ORDER BY name COLLATE upper_first;
--> [name text]
--> Track 2
--> track 02
--> track 2
--> track 10
SELECT id FROM track WHERE name > 'track 9';
--> [id int4]
--> 1
CREATE INDEX by_case ON track (name COLLATE upper_first);
--> CREATE INDEX
SELECT split_part(pg_get_indexdef('by_case'::regclass), 'USING', 2);
--> [split_part text]
--> " btree (name COLLATE upper_first)"
SELECT collname FROM pg_attribute JOIN pg_collation c ON c.oid = attcollation WHERE attrelid = 'track'::regclass AND attname = 'name';
--> [collname name]
--> by_number
