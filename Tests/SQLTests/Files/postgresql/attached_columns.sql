-- A table whose columns have another order becomes a partition, and keeps its order.
CREATE TABLE shop (id int PRIMARY KEY);
INSERT INTO shop VALUES (7), (8);
CREATE TABLE sale (id int, part int, shop int REFERENCES shop ON DELETE CASCADE, note text, tags int[], PRIMARY KEY (id, part),
  CONSTRAINT positive CHECK (id > 0)) PARTITION BY LIST (part);
CREATE INDEX ON sale (note) INCLUDE (shop);
CREATE TABLE sale_1 PARTITION OF sale FOR VALUES IN (1);
-- unpartitioned: it is attached
CREATE TABLE sale_2 (note text UNIQUE, gone int, tags int[], part int NOT NULL, shop int REFERENCES shop ON DELETE CASCADE, id serial,
  CONSTRAINT positive CHECK (id > 0));
ALTER TABLE sale_2 DROP gone;
CREATE TABLE remark (id int PRIMARY KEY, note text REFERENCES sale_2 (note) ON UPDATE CASCADE);
CREATE VIEW second AS SELECT * FROM sale_2;
INSERT INTO sale_2 VALUES ('a', '{1}', 2, 7), ('b', '{2}', 2, 8);
INSERT INTO remark VALUES (1, 'a');
ALTER TABLE sale ATTACH PARTITION sale_2 FOR VALUES IN (3);
ALTER TABLE sale ATTACH PARTITION sale_2 FOR VALUES IN (2);
INSERT INTO sale VALUES (10, 1, 7, 'c'), (11, 2, 7, 'd') RETURNING *;
INSERT INTO sale_2 VALUES ('e', '{}', 2, 7) RETURNING *, sale_2::text;
INSERT INTO second VALUES ('f', '{}', 2, 7, 12) RETURNING *;
COPY sale_2 FROM STDIN;
g	{3}	2	8	13
\.
INSERT INTO sale_2 VALUES ('h', '{}', 1, 7, 14);
INSERT INTO sale_2 VALUES ('h', '{}', 2, 9, 14);
INSERT INTO sale_2 VALUES ('h', '{}', 2, 7, 12) ON CONFLICT (id, part) DO UPDATE SET note = excluded::text;
UPDATE sale_2 SET tags[2] = id, note = 'z' WHERE id = 1 RETURNING *;
UPDATE sale SET part = 3 - part WHERE id IN (10, 11);
DELETE FROM shop WHERE id = 8;
SELECT * FROM sale;
SELECT * FROM second;
SELECT * FROM remark;
SELECT a, to_json(s)::text, ('(n,{},2,7,5)'::sale_2).id FROM sale_2 s (a) WHERE id = 1;
SELECT attname, attnum FROM pg_attribute WHERE attrelid = 'sale_2'::regclass AND attnum > 0 AND NOT attisdropped;
SELECT indkey::text, pg_get_indexdef(indexrelid), pg_get_serial_sequence('sale_2', 'id') FROM pg_index WHERE indrelid = 'sale_2'::regclass;
-- Triggers and rules see the partition's order.
-- unpartitioned: it has no key
CREATE TABLE copied (LIKE sale_2);
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.note := new::text; RETURN new; END $$;
CREATE TRIGGER stamp BEFORE INSERT ON sale FOR EACH ROW WHEN (new.id >= 20) EXECUTE FUNCTION stamp();
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO copied SELECT * FROM added; RETURN NULL; END $$;
CREATE TRIGGER keep AFTER INSERT ON sale_2 REFERENCING NEW TABLE AS added EXECUTE FUNCTION keep();
CREATE RULE kept AS ON DELETE TO sale_2 DO INSERT INTO copied VALUES (old.*);
INSERT INTO sale VALUES (20, 1, 7, 'i'), (21, 2, 7, 'j') RETURNING *;
INSERT INTO sale_2 VALUES ('k', '{}', 2, 7, 22);
DELETE FROM sale_2 WHERE id > 20;
SELECT * FROM copied;
ALTER TABLE sale_1 DISABLE TRIGGER USER;
-- differs: a trigger has one state for all partitions
DROP TRIGGER stamp ON sale;
DROP RULE kept ON sale_2;
DROP VIEW second;
-- Partitions of partitions, and later changes of columns.
CREATE TABLE sale_3 (tags int[], note text, shop int, id int NOT NULL, part int NOT NULL, CONSTRAINT positive CHECK (id > 0))
  PARTITION BY RANGE (id);
CREATE TABLE sale_3_low PARTITION OF sale_3 FOR VALUES FROM (0) TO (40);
INSERT INTO sale_3 VALUES ('{4}', 'l', 7, 30, 3);
ALTER TABLE sale ATTACH PARTITION sale_3 FOR VALUES IN (3);
CREATE TABLE sale_3_high PARTITION OF sale_3 DEFAULT;
ALTER TABLE sale ADD price int DEFAULT 5, DROP tags;
INSERT INTO sale VALUES (50, 3, 7, 'm', 6);
ALTER TABLE sale ALTER price TYPE text USING price || '/' || id;
SELECT * FROM sale;
SELECT * FROM sale_3_high;
ALTER TABLE sale DETACH PARTITION sale_2;
ALTER TABLE sale DETACH PARTITION sale_3;
INSERT INTO sale_3 VALUES ('n', 7, 31, 4, 'x');
INSERT INTO sale_3 VALUES ('n', 9, 32, 4, 'x');
INSERT INTO sale_3 VALUES ('o', 7, 31, 4, 'x');
SELECT * FROM sale_3_low;
SELECT * FROM sale_2;
