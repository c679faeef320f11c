-- A table whose columns have another order becomes a partition, and keeps its order.
CREATE TABLE shop (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO shop VALUES (7), (8);
--> INSERT 0 2
CREATE TABLE sale (id int, part int, shop int REFERENCES shop ON DELETE CASCADE, note text, tags int[], PRIMARY KEY (id, part),
  CONSTRAINT positive CHECK (id > 0)) PARTITION BY LIST (part);
--> CREATE TABLE
CREATE INDEX ON sale (note) INCLUDE (shop);
--> CREATE INDEX
CREATE TABLE sale_1 PARTITION OF sale FOR VALUES IN (1);
--> CREATE TABLE
-- unpartitioned: it is attached
CREATE TABLE sale_2 (note text UNIQUE, gone int, tags int[], part int NOT NULL, shop int REFERENCES shop ON DELETE CASCADE, id serial,
  CONSTRAINT positive CHECK (id > 0));
--> CREATE TABLE
ALTER TABLE sale_2 DROP gone;
--> ALTER TABLE
CREATE TABLE remark (id int PRIMARY KEY, note text REFERENCES sale_2 (note) ON UPDATE CASCADE);
--> CREATE TABLE
CREATE VIEW second AS SELECT * FROM sale_2;
--> CREATE VIEW
INSERT INTO sale_2 VALUES ('a', '{1}', 2, 7), ('b', '{2}', 2, 8);
--> INSERT 0 2
INSERT INTO remark VALUES (1, 'a');
--> INSERT 0 1
ALTER TABLE sale ATTACH PARTITION sale_2 FOR VALUES IN (3);
--> ERROR 23514: partition constraint of relation "sale_2" is violated by some row
ALTER TABLE sale ATTACH PARTITION sale_2 FOR VALUES IN (2);
--> ALTER TABLE
INSERT INTO sale VALUES (10, 1, 7, 'c'), (11, 2, 7, 'd') RETURNING *;
--> [id int4 | part int4 | shop int4 | note text | tags int4[]]
--> 10 | 1 | 7 | c | NULL
--> 11 | 2 | 7 | d | NULL
--> INSERT 0 2
INSERT INTO sale_2 VALUES ('e', '{}', 2, 7) RETURNING *, sale_2::text;
--> [note text | tags int4[] | part int4 | shop int4 | id int4 | sale_2 text]
--> e | {} | 2 | 7 | 3 | (e,{},2,7,3)
--> INSERT 0 1
INSERT INTO second VALUES ('f', '{}', 2, 7, 12) RETURNING *;
--> [note text | tags int4[] | part int4 | shop int4 | id int4]
--> f | {} | 2 | 7 | 12
--> INSERT 0 1
COPY sale_2 FROM STDIN;
g	{3}	2	8	13
\.
--> COPY 1
INSERT INTO sale_2 VALUES ('h', '{}', 1, 7, 14);
--> ERROR 23514: new row for relation "sale_2" violates partition constraint
INSERT INTO sale_2 VALUES ('h', '{}', 2, 9, 14);
--> ERROR 23503: insert or update on table "sale_2" violates foreign key constraint "sale_2_shop_fkey"
INSERT INTO sale_2 VALUES ('h', '{}', 2, 7, 12) ON CONFLICT (id, part) DO UPDATE SET note = excluded::text;
--> INSERT 0 1
UPDATE sale_2 SET tags[2] = id, note = 'z' WHERE id = 1 RETURNING *;
--> [note text | tags int4[] | part int4 | shop int4 | id int4]
--> z | {1,1} | 2 | 7 | 1
--> UPDATE 1
UPDATE sale SET part = 3 - part WHERE id IN (10, 11);
--> UPDATE 2
DELETE FROM shop WHERE id = 8;
--> DELETE 1
SELECT * FROM sale;
--> [id int4 | part int4 | shop int4 | note text | tags int4[]]
--> 1 | 2 | 7 | z | {1,1}
--> 10 | 2 | 7 | c | NULL
--> 11 | 1 | 7 | d | NULL
--> 12 | 2 | 7 | (h,{},2,7,12) | {}
--> 3 | 2 | 7 | e | {}
SELECT * FROM second;
--> [note text | tags int4[] | part int4 | shop int4 | id int4]
--> (h,{},2,7,12) | {} | 2 | 7 | 12
--> c | NULL | 2 | 7 | 10
--> e | {} | 2 | 7 | 3
--> z | {1,1} | 2 | 7 | 1
SELECT * FROM remark;
--> [id int4 | note text]
--> 1 | z
SELECT a, s::text, ('(n,{},2,7,5)'::sale_2).id FROM sale_2 s (a) WHERE id = 1;
--> [a text | s text | id int4]
--> z | (z,"{1,1}",2,7,1) | 5
CREATE FUNCTION shop_of(s sale) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN s.shop; END $$;
--> CREATE FUNCTION
SELECT s::sale::text, shop_of(s) FROM sale_2 s WHERE id = 1;
--> [s text | shop_of int4]
--> (1,2,7,z,"{1,1}") | 7
MERGE INTO sale_2 USING (VALUES (1), (15)) v (n) ON id = n WHEN MATCHED THEN UPDATE SET tags = '{}'
  WHEN NOT MATCHED THEN INSERT VALUES ('merged', '{}', 2, 7, n);
--> MERGE 2
SELECT attname, attnum FROM pg_attribute WHERE attrelid = 'sale_2'::regclass AND attnum > 0 AND NOT attisdropped;
--> [attname name | attnum int2]
--> id | 6
--> note | 1
--> part | 4
--> shop | 5
--> tags | 3
SELECT indkey::text, pg_get_indexdef(indexrelid), pg_get_serial_sequence('sale_2', 'id') FROM pg_index WHERE indrelid = 'sale_2'::regclass;
--> [indkey text | pg_get_indexdef text | pg_get_serial_sequence text]
--> 1 5 | CREATE INDEX sale_2_note_shop_idx ON public.sale_2 USING btree (note) INCLUDE (shop) | public.sale_2_id_seq
--> 1 | CREATE UNIQUE INDEX sale_2_note_key ON public.sale_2 USING btree (note) | public.sale_2_id_seq
--> 6 4 | CREATE UNIQUE INDEX sale_2_pkey ON public.sale_2 USING btree (id, part) | public.sale_2_id_seq
-- Triggers and rules see the partition's order.
-- unpartitioned: it has no key
CREATE TABLE copied (LIKE sale_2);
--> CREATE TABLE
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.note := new::text; RETURN new; END $$;
--> CREATE FUNCTION
CREATE TRIGGER stamp BEFORE INSERT ON sale FOR EACH ROW WHEN (new.id >= 20) EXECUTE FUNCTION stamp();
--> CREATE TRIGGER
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO copied SELECT * FROM added; RETURN NULL; END $$;
--> CREATE FUNCTION
CREATE TRIGGER keep AFTER INSERT ON sale_2 REFERENCING NEW TABLE AS added EXECUTE FUNCTION keep();
--> CREATE TRIGGER
CREATE RULE kept AS ON DELETE TO sale_2 DO INSERT INTO copied VALUES (old.*);
--> CREATE RULE
INSERT INTO sale VALUES (20, 1, 7, 'i'), (21, 2, 7, 'j') RETURNING *;
--> [id int4 | part int4 | shop int4 | note text | tags int4[]]
--> 20 | 1 | 7 | (20,1,7,i,) | NULL
--> 21 | 2 | 7 | (j,,2,7,21) | NULL
--> INSERT 0 2
INSERT INTO sale_2 VALUES ('k', '{}', 2, 7, 22);
--> INSERT 0 1
DELETE FROM sale_2 WHERE id > 20;
--> DELETE 2
SELECT * FROM copied;
--> [note text | tags int4[] | part int4 | shop int4 | id int4]
--> (j,,2,7,21) | NULL | 2 | 7 | 21
--> (k,{},2,7,22) | {} | 2 | 7 | 22
--> (k,{},2,7,22) | {} | 2 | 7 | 22
-- A partition has its own state of its parent's trigger.
ALTER TABLE sale_1 DISABLE TRIGGER USER;
--> ALTER TABLE
INSERT INTO sale VALUES (23, 1, 7, 'p'), (23, 2, 7, 'p') RETURNING part, note;
--> [part int4 | note text]
--> 1 | p
--> 2 | (p,,2,7,23)
--> INSERT 0 2
ALTER TABLE ONLY sale DISABLE TRIGGER stamp;
--> ALTER TABLE
INSERT INTO sale VALUES (24, 1, 7, 'q'), (24, 2, 7, 'q') RETURNING part, note;
--> [part int4 | note text]
--> 1 | q
--> 2 | (q,,2,7,24)
--> INSERT 0 2
SELECT t.tgrelid::regclass, t.tgenabled FROM pg_trigger t JOIN pg_trigger u ON u.oid = t.tgparentid AND u.tgenabled <> t.tgenabled;
--> [tgrelid regclass | tgenabled "char"]
--> sale_2 | O
ALTER TABLE sale DISABLE TRIGGER stamp;
--> ALTER TABLE
ALTER TABLE sale_1 ENABLE TRIGGER stamp;
--> ALTER TABLE
INSERT INTO sale VALUES (25, 1, 7, 'r'), (25, 2, 7, 'r') RETURNING part, note;
--> [part int4 | note text]
--> 1 | (25,1,7,r,)
--> 2 | r
--> INSERT 0 2
ALTER TABLE sale DETACH PARTITION sale_1;
--> ALTER TABLE
ALTER TABLE sale ATTACH PARTITION sale_1 FOR VALUES IN (1);
--> ALTER TABLE
INSERT INTO sale VALUES (26, 1, 7, 's') RETURNING part, note;
--> [part int4 | note text]
--> 1 | s
--> INSERT 0 1
DELETE FROM sale WHERE id > 22;
--> DELETE 7
DROP TRIGGER stamp ON sale;
--> DROP TRIGGER
DROP RULE kept ON sale_2;
--> DROP RULE
DROP VIEW second;
--> DROP VIEW
-- Partitions of partitions, and later changes of columns.
CREATE TABLE sale_3 (tags int[], note text, shop int, id int NOT NULL, part int NOT NULL, CONSTRAINT positive CHECK (id > 0))
  PARTITION BY RANGE (id);
--> CREATE TABLE
CREATE TABLE sale_3_low PARTITION OF sale_3 FOR VALUES FROM (0) TO (40);
--> CREATE TABLE
INSERT INTO sale_3 VALUES ('{4}', 'l', 7, 30, 3);
--> INSERT 0 1
ALTER TABLE sale ATTACH PARTITION sale_3 FOR VALUES IN (3);
--> ALTER TABLE
CREATE TABLE sale_3_high PARTITION OF sale_3 DEFAULT;
--> CREATE TABLE
ALTER TABLE sale ADD price int DEFAULT 5, DROP tags;
--> ALTER TABLE
INSERT INTO sale VALUES (50, 3, 7, 'm', 6);
--> INSERT 0 1
ALTER TABLE sale ALTER price TYPE text USING price || '/' || id;
--> ALTER TABLE
SELECT * FROM sale;
--> [id int4 | part int4 | shop int4 | note text | price text]
--> 1 | 2 | 7 | z | 5/1
--> 10 | 2 | 7 | c | 5/10
--> 11 | 1 | 7 | d | 5/11
--> 12 | 2 | 7 | (h,{},2,7,12) | 5/12
--> 15 | 2 | 7 | merged | 5/15
--> 20 | 1 | 7 | (20,1,7,i,) | 5/20
--> 3 | 2 | 7 | e | 5/3
--> 30 | 3 | 7 | l | 5/30
--> 50 | 3 | 7 | m | 6/50
SELECT * FROM sale_3_high;
--> [note text | shop int4 | id int4 | part int4 | price text]
--> m | 7 | 50 | 3 | 6/50
ALTER TABLE sale DETACH PARTITION sale_2;
--> ALTER TABLE
ALTER TABLE sale DETACH PARTITION sale_3;
--> ALTER TABLE
INSERT INTO sale_3 VALUES ('n', 7, 31, 4, 'x');
--> INSERT 0 1
INSERT INTO sale_3 VALUES ('n', 9, 32, 4, 'x');
--> ERROR 23503: insert or update on table "sale_3_low" violates foreign key constraint "sale_shop_fkey"
INSERT INTO sale_3 VALUES ('o', 7, 31, 4, 'x');
--> ERROR 23505: duplicate key value violates unique constraint "sale_3_low_pkey"
SELECT * FROM sale_3_low;
--> [note text | shop int4 | id int4 | part int4 | price text]
--> l | 7 | 30 | 3 | 5/30
--> n | 7 | 31 | 4 | x
SELECT * FROM sale_2;
--> [note text | part int4 | shop int4 | id int4 | price text]
--> (h,{},2,7,12) | 2 | 7 | 12 | 5/12
--> c | 2 | 7 | 10 | 5/10
--> e | 2 | 7 | 3 | 5/3
--> merged | 2 | 7 | 15 | 5/15
--> z | 2 | 7 | 1 | 5/1
