-- Operator classes, expressions, conditions, INCLUDE; how they are shown; upserts over them.
-- unpartitioned: it gets unique keys over other columns
CREATE TABLE people (id int PRIMARY KEY, name varchar(40), mail text, born date, state text, data jsonb, seen timestamptz);
--> CREATE TABLE
CREATE INDEX people_name_like ON people (name varchar_pattern_ops);
--> CREATE INDEX
CREATE INDEX people_mail_like ON people (mail text_pattern_ops);
--> CREATE INDEX
CREATE INDEX IF NOT EXISTS people_mail_like ON people (mail);
--> CREATE INDEX
CREATE INDEX people_mail_like ON people (mail);
--> ERROR 42P07: relation "people_mail_like" already exists
CREATE INDEX ON people (born DESC, mail NULLS FIRST);
--> CREATE INDEX
CREATE INDEX ON people (lower(mail));
--> CREATE INDEX
CREATE INDEX ON people ((id + 1), (id * 2));
--> CREATE INDEX
CREATE INDEX ON people (born) INCLUDE (mail);
--> CREATE INDEX
CREATE INDEX open_people ON people (id) WHERE state IS NOT NULL;
--> CREATE INDEX
CREATE INDEX CONCURRENTLY later ON people (state);
--> CREATE INDEX
CREATE INDEX people_hash ON people USING hash (mail);
--> CREATE INDEX
CREATE INDEX people_brin ON people USING brin (born);
--> CREATE INDEX
SELECT indexname, indexdef FROM pg_indexes WHERE tablename = 'people' ORDER BY 1;
--> [indexname name | indexdef text]
--> later | CREATE INDEX later ON public.people USING btree (state)
--> open_people | CREATE INDEX open_people ON public.people USING btree (id) WHERE (state IS NOT NULL)
--> people_born_mail_idx | CREATE INDEX people_born_mail_idx ON public.people USING btree (born DESC, mail NULLS FIRST)
--> people_born_mail_idx1 | CREATE INDEX people_born_mail_idx1 ON public.people USING btree (born) INCLUDE (mail)
--> people_brin | CREATE INDEX people_brin ON public.people USING brin (born)
--> people_expr_expr1_idx | CREATE INDEX people_expr_expr1_idx ON public.people USING btree (((id + 1)), ((id * 2)))
--> people_hash | CREATE INDEX people_hash ON public.people USING hash (mail)
--> people_lower_idx | CREATE INDEX people_lower_idx ON public.people USING btree (lower(mail))
--> people_mail_like | CREATE INDEX people_mail_like ON public.people USING btree (mail text_pattern_ops)
--> people_name_like | CREATE INDEX people_name_like ON public.people USING btree (name varchar_pattern_ops)
--> people_pkey | CREATE UNIQUE INDEX people_pkey ON public.people USING btree (id)
SELECT c.relname, i.indnatts, i.indnkeyatts, i.indkey, i.indoption, i.indisunique, i.indexprs IS NULL, i.indpred IS NULL, a.amname FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_am a ON a.oid = c.relam WHERE i.indrelid = 'people'::regclass ORDER BY 1;
--> [relname name | indnatts int2 | indnkeyatts int2 | indkey int2vector | indoption int2vector | indisunique bool | ?column? bool | ?column? bool | amname name]
--> later | 1 | 1 | 5 | 0 | f | t | t | btree
--> open_people | 1 | 1 | 1 | 0 | f | t | f | btree
--> people_born_mail_idx | 2 | 2 | 4 3 | 3 2 | f | t | t | btree
--> people_born_mail_idx1 | 2 | 1 | 4 3 | 0 | f | t | t | btree
--> people_brin | 1 | 1 | 4 | 0 | f | t | t | brin
--> people_expr_expr1_idx | 2 | 2 | 0 0 | 0 0 | f | f | t | btree
--> people_hash | 1 | 1 | 3 | 0 | f | t | t | hash
--> people_lower_idx | 1 | 1 | 0 | 0 | f | f | t | btree
--> people_mail_like | 1 | 1 | 3 | 0 | f | t | t | btree
--> people_name_like | 1 | 1 | 2 | 0 | f | t | t | btree
--> people_pkey | 1 | 1 | 1 | 0 | t | t | t | btree
SELECT a.attname, a.attnum, format_type(a.atttypid, a.atttypmod) FROM pg_attribute a WHERE attrelid = 'people_expr_expr1_idx'::regclass ORDER BY 2;
--> [attname name | attnum int2 | format_type text]
--> expr | 1 | integer
--> expr1 | 2 | integer
CREATE UNIQUE INDEX people_mail ON people (lower(mail));
--> CREATE INDEX
CREATE UNIQUE INDEX one_open ON people (born) WHERE state IS NOT NULL;
--> CREATE INDEX
INSERT INTO people (id, mail, born) VALUES (1, 'Ann@example.org', '2000-01-01'), (2, 'bob@example.org', '2000-01-01');
--> INSERT 0 2
INSERT INTO people (id, mail) VALUES (3, 'ANN@example.org');
--> ERROR 23505: duplicate key value violates unique constraint "people_mail"
INSERT INTO people (id, mail) VALUES (3, 'ANN@example.org') ON CONFLICT (lower(mail)) DO NOTHING;
--> INSERT 0 0
INSERT INTO people (id, mail) VALUES (3, 'ANN@example.org') ON CONFLICT (lower(mail)) DO UPDATE SET name = 'again' RETURNING id, name;
--> [id int4 | name varchar(40)]
--> 1 | again
--> INSERT 0 1
INSERT INTO people (id, mail) VALUES (3, 'x') ON CONFLICT (upper(mail)) DO NOTHING;
--> ERROR 42P10: there is no unique or exclusion constraint matching the ON CONFLICT specification
INSERT INTO people (id, mail, born, state) VALUES (4, 'c', '2000-01-01', 'open');
--> INSERT 0 1
INSERT INTO people (id, mail, born, state) VALUES (5, 'd', '2000-01-01', 'open');
--> ERROR 23505: duplicate key value violates unique constraint "one_open"
INSERT INTO people (id, mail, born, state) VALUES (5, 'd', '2000-01-01', 'open') ON CONFLICT (born) WHERE state IS NOT NULL DO UPDATE SET state = 'twice' RETURNING id, state;
--> [id int4 | state text]
--> 4 | twice
--> INSERT 0 1
INSERT INTO people (id, mail, born, state) VALUES (5, 'd', '2000-01-01', 'open') ON CONFLICT (born) DO NOTHING;
--> ERROR 42P10: there is no unique or exclusion constraint matching the ON CONFLICT specification
SELECT id FROM people WHERE lower(mail) = 'ann@example.org';
--> [id int4]
--> 1
SELECT id FROM people WHERE mail LIKE 'bob%';
--> [id int4]
--> 2
SELECT id FROM people WHERE state IS NOT NULL AND id > 1;
--> [id int4]
--> 4
CREATE INDEX ON people ((seen::date));
--> ERROR 42P17: functions in index expression must be marked IMMUTABLE
CREATE INDEX ON people (id) WHERE seen < now();
--> ERROR 42P17: functions in index predicate must be marked IMMUTABLE
CREATE INDEX ON people (id text_pattern_ops);
--> ERROR 42804: operator class "text_pattern_ops" does not accept data type integer
CREATE INDEX ON people (id no_ops);
--> ERROR 42704: operator class "no_ops" does not exist for access method "btree"
CREATE INDEX ON people USING nothing (id);
--> ERROR 42704: access method "nothing" does not exist
CREATE UNIQUE INDEX ON people USING hash (id);
--> ERROR 0A000: access method "hash" does not support unique indexes
CREATE INDEX ON people USING gin (id);
--> ERROR 42704: data type integer has no default operator class for access method "gin"
CREATE INDEX ON people (((SELECT 1)));
--> ERROR 0A000: cannot use subquery in index expression
CREATE INDEX ON people (count(id));
--> ERROR 42803: aggregate functions are not allowed in index expressions
BEGIN;
--> BEGIN
CREATE INDEX CONCURRENTLY never ON people (id);
--> ERROR 25001: CREATE INDEX CONCURRENTLY cannot run inside a transaction block
ROLLBACK;
--> ROLLBACK
DROP INDEX open_people, later;
--> DROP INDEX
DROP TABLE people;
--> DROP TABLE
-- A dump may make the indexes of a partition first: those of the partitioned table take them over.
CREATE TABLE whole (id int NOT NULL, n int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE whole1 PARTITION OF whole FOR VALUES FROM (0) TO (10);
--> CREATE TABLE
INSERT INTO whole VALUES (1, 1), (2, 1);
--> INSERT 0 2
ALTER TABLE ONLY whole1 ADD CONSTRAINT whole1_pkey PRIMARY KEY (id);
--> ALTER TABLE
ALTER TABLE whole ADD PRIMARY KEY (id, n);
--> ERROR 42P16: multiple primary keys for table "whole1" are not allowed
ALTER TABLE ONLY whole ADD CONSTRAINT whole_pkey PRIMARY KEY (id);
--> ALTER TABLE
CREATE INDEX whole1_by_n ON whole1 (n);
--> CREATE INDEX
CREATE INDEX whole_by_n ON ONLY whole (n);
--> CREATE INDEX
ALTER INDEX whole_pkey ATTACH PARTITION whole1_pkey;
--> ALTER INDEX
ALTER INDEX whole_by_n ATTACH PARTITION whole1_by_n;
--> ALTER INDEX
SELECT indexname FROM pg_indexes WHERE tablename LIKE 'whole%' ORDER BY indexname COLLATE "C";
--> [indexname name]
--> whole1_by_n
--> whole1_pkey
--> whole_by_n
--> whole_pkey
INSERT INTO whole VALUES (1, 2);
--> ERROR 23505: duplicate key value violates unique constraint "whole1_pkey"
SELECT id FROM whole WHERE n = 1 ORDER BY id;
--> [id int4]
--> 1
--> 2
DROP TABLE whole;
--> DROP TABLE
-- A dump names a partition's indexes as they were called before a column's rename.
CREATE TABLE reading (id int, taken int) PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE reading_1 PARTITION OF reading DEFAULT;
--> CREATE TABLE
CREATE INDEX reading_taken ON ONLY reading (taken);
--> CREATE INDEX
CREATE INDEX reading_1_seen_idx ON reading_1 (taken);
--> CREATE INDEX
CREATE INDEX reading_1_other ON reading_1 (id, taken);
--> CREATE INDEX
ALTER INDEX reading_taken ATTACH PARTITION reading_1_other;
--> ERROR 42P17: cannot attach index "reading_1_other" as a partition of index "reading_taken"
ALTER INDEX reading_taken ATTACH PARTITION reading_1_seen_idx;
--> ALTER INDEX
SELECT indexname FROM pg_indexes WHERE tablename = 'reading_1' ORDER BY 1;
--> [indexname name]
--> reading_1_other
--> reading_1_seen_idx
DROP TABLE reading;
--> DROP TABLE
