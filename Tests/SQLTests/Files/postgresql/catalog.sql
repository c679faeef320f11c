-- What dumps, drivers and inspectors read of the catalog. Oids differ, so that names stand for them.
-- unpartitioned: it gets unique keys over other columns
CREATE TABLE shop (id serial PRIMARY KEY, name varchar(20) NOT NULL, price numeric(8,2) CHECK (price >= 0), kind text DEFAULT 'new', CONSTRAINT known CHECK (kind IN ('new', 'old') AND id > -1));
--> CREATE TABLE
CREATE TABLE sale (shop integer REFERENCES shop ON DELETE CASCADE, day date, amount bigint, PRIMARY KEY (shop, day));
--> CREATE TABLE
CREATE UNIQUE INDEX shop_name ON shop (lower(name)) WHERE price > 10;
--> CREATE INDEX
CREATE INDEX sale_amount ON sale (amount DESC, day);
--> CREATE INDEX
CREATE VIEW best AS SELECT s.name, sum(amount) AS total, CASE WHEN count(*) > 2 THEN 'often' END AS often FROM shop s JOIN sale ON sale.shop = s.id WHERE s.kind <> 'old' AND name IN ('a', 'b') GROUP BY s.name HAVING sum(amount) > 10 ORDER BY 2 DESC LIMIT 3;
--> CREATE VIEW
CREATE VIEW either AS SELECT id, price * 2 AS double FROM shop UNION SELECT shop, amount::numeric FROM sale WHERE EXISTS (SELECT 1 FROM shop WHERE shop.id = sale.shop AND price BETWEEN 1 AND 5);
--> CREATE VIEW
SELECT pg_get_viewdef('best'::regclass), pg_get_viewdef('best'::regclass, true);
--> [pg_get_viewdef text | pg_get_viewdef text]
--> " SELECT s.name,\n    sum(sale.amount) AS total,\n        CASE\n            WHEN (count(*) > 2) THEN 'often'::text\n            ELSE NULL::text\n        END AS often\n   FROM (shop s\n     JOIN sale ON ((sale.shop = s.id)))\n  WHERE ((s.kind <> 'old'::text) AND ((s.name)::text = ANY ((ARRAY['a'::character varying, 'b'::character varying])::text[])))\n  GROUP BY s.name\n HAVING (sum(sale.amount) > (10)::numeric)\n  ORDER BY (sum(sale.amount)) DESC\n LIMIT 3;" | " SELECT s.name,\n    sum(sale.amount) AS total,\n        CASE\n            WHEN count(*) > 2 THEN 'often'::text\n            ELSE NULL::text\n        END AS often\n   FROM shop s\n     JOIN sale ON sale.shop = s.id\n  WHERE s.kind <> 'old'::text AND (s.name::text = ANY (ARRAY['a'::character varying, 'b'::character varying]::text[]))\n  GROUP BY s.name\n HAVING sum(sale.amount) > 10::numeric\n  ORDER BY (sum(sale.amount)) DESC\n LIMIT 3;"
-- differs: views with CASE are told as they were written
--< [pg_get_viewdef text | pg_get_viewdef text]
--< " SELECT s.name, sum(amount) AS total, CASE WHEN count(*) > 2 THEN 'often' END AS often FROM public.shop s JOIN public.sale ON sale.shop = s.id WHERE s.kind <> 'old' AND name IN ('a', 'b') GROUP BY s.name HAVING sum(amount) > 10 ORDER BY 2 DESC LIMIT 3;" | " SELECT s.name, sum(amount) AS total, CASE WHEN count(*) > 2 THEN 'often' END AS often FROM public.shop s JOIN public.sale ON sale.shop = s.id WHERE s.kind <> 'old' AND name IN ('a', 'b') GROUP BY s.name HAVING sum(amount) > 10 ORDER BY 2 DESC LIMIT 3;"
SELECT pg_get_viewdef('either'::regclass), pg_get_viewdef('either', true);
--> [pg_get_viewdef text | pg_get_viewdef text]
--> " SELECT shop.id,\n    (shop.price * (2)::numeric) AS double\n   FROM shop\nUNION\n SELECT sale.shop AS id,\n    (sale.amount)::numeric AS double\n   FROM sale\n  WHERE (EXISTS ( SELECT 1\n           FROM shop\n          WHERE ((shop.id = sale.shop) AND ((shop.price >= (1)::numeric) AND (shop.price <= (5)::numeric)))));" | " SELECT shop.id,\n    shop.price * 2::numeric AS double\n   FROM shop\nUNION\n SELECT sale.shop AS id,\n    sale.amount::numeric AS double\n   FROM sale\n  WHERE (EXISTS ( SELECT 1\n           FROM shop\n          WHERE shop.id = sale.shop AND shop.price >= 1::numeric AND shop.price <= 5::numeric));"
-- differs: the later parts of a UNION do not repeat the names of the first
--< [pg_get_viewdef text | pg_get_viewdef text]
--< " SELECT shop.id,\n    (shop.price * (2)::numeric) AS double\n   FROM shop\nUNION\n SELECT sale.shop,\n    (sale.amount)::numeric AS amount\n   FROM sale\n  WHERE (EXISTS ( SELECT 1\n           FROM shop\n          WHERE ((shop.id = sale.shop) AND ((shop.price >= (1)::numeric) AND (shop.price <= (5)::numeric)))));" | " SELECT shop.id,\n    shop.price * 2::numeric AS double\n   FROM shop\nUNION\n SELECT sale.shop,\n    sale.amount::numeric AS amount\n   FROM sale\n  WHERE (EXISTS ( SELECT 1\n           FROM shop\n          WHERE shop.id = sale.shop AND shop.price >= 1::numeric AND shop.price <= 5::numeric));"
SELECT conname, contype, conkey, confkey, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid IN ('shop'::regclass, 'sale'::regclass) ORDER BY 1;
--> [conname name | contype "char" | conkey int2[] | confkey int2[] | pg_get_constraintdef text | pg_get_constraintdef text]
--> known | c | {4,1} | NULL | CHECK (((kind = ANY (ARRAY['new'::text, 'old'::text])) AND (id > '-1'::integer))) | CHECK ((kind = ANY (ARRAY['new'::text, 'old'::text])) AND id > '-1'::integer)
--> sale_pkey | p | {1,2} | NULL | PRIMARY KEY (shop, day) | PRIMARY KEY (shop, day)
--> sale_shop_fkey | f | {1} | {1} | FOREIGN KEY (shop) REFERENCES shop(id) ON DELETE CASCADE | FOREIGN KEY (shop) REFERENCES shop(id) ON DELETE CASCADE
--> shop_pkey | p | {1} | NULL | PRIMARY KEY (id) | PRIMARY KEY (id)
--> shop_price_check | c | {3} | NULL | CHECK ((price >= (0)::numeric)) | CHECK (price >= 0::numeric)
SELECT c.relname, indkey, indkey::int2[], indkey[0], indoption, indisprimary, pg_get_indexdef(indexrelid), pg_get_indexdef(indexrelid, 1, true) FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid IN ('shop'::regclass, 'sale'::regclass) ORDER BY 1;
--> [relname name | indkey int2vector | indkey int2[] | indkey int2 | indoption int2vector | indisprimary bool | pg_get_indexdef text | pg_get_indexdef text]
--> sale_amount | 3 2 | [0:1]={3,2} | 3 | 3 0 | f | CREATE INDEX sale_amount ON public.sale USING btree (amount DESC, day) | amount
--> sale_pkey | 1 2 | [0:1]={1,2} | 1 | 0 0 | t | CREATE UNIQUE INDEX sale_pkey ON public.sale USING btree (shop, day) | shop
--> shop_name | 0 | [0:0]={0} | 0 | 0 | f | CREATE UNIQUE INDEX shop_name ON public.shop USING btree (lower((name)::text)) WHERE (price > (10)::numeric) | lower(name::text)
--> shop_pkey | 1 | [0:0]={1} | 1 | 0 | t | CREATE UNIQUE INDEX shop_pkey ON public.shop USING btree (id) | id
-- differs in partitions: definitions name partitions as PostgreSQL does
--< [relname name | indkey int2vector | indkey int2[] | indkey int2 | indoption int2vector | indisprimary bool | pg_get_indexdef text | pg_get_indexdef text]
--< sale_amount | 3 2 | [0:1]={3,2} | 3 | 3 0 | f | CREATE INDEX sale_amount ON ONLY public.sale USING btree (amount DESC, day) | amount
--< sale_pkey | 1 2 | [0:1]={1,2} | 1 | 0 0 | t | CREATE UNIQUE INDEX sale_pkey ON ONLY public.sale USING btree (shop, day) | shop
--< shop_name | 0 | [0:0]={0} | 0 | 0 | f | CREATE UNIQUE INDEX shop_name ON public.shop USING btree (lower((name)::text)) WHERE (price > (10)::numeric) | lower(name::text)
--< shop_pkey | 1 | [0:0]={1} | 1 | 0 | t | CREATE UNIQUE INDEX shop_pkey ON public.shop USING btree (id) | id
SELECT c.relname, o.opcname FROM pg_index JOIN pg_class c ON c.oid = indexrelid JOIN pg_opclass o ON o.oid = ANY (indclass) WHERE indrelid = 'shop'::regclass ORDER BY 1, 2;
--> [relname name | opcname name]
--> shop_name | text_ops
--> shop_pkey | int4_ops
SELECT ct.relname, (i.keys).n, (i.keys).x FROM (SELECT indrelid, information_schema._pg_expandarray(indkey) AS keys FROM pg_index WHERE indisprimary) i JOIN pg_class ct ON ct.oid = i.indrelid WHERE ct.relname = 'sale' ORDER BY 2;
--> [relname name | n int4 | x int2]
--> sale | 1 | 1
--> sale | 2 | 2
SELECT attname, format_type(atttypid, atttypmod), attnotnull, pg_get_expr(adbin, adrelid) FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum WHERE attrelid = 'shop'::regclass AND attnum > 0 ORDER BY attnum;
--> [attname name | format_type text | attnotnull bool | pg_get_expr text]
--> id | integer | t | nextval('shop_id_seq'::regclass)
--> name | character varying(20) | t | NULL
--> price | numeric(8,2) | f | NULL
--> kind | text | f | 'new'::text
SELECT t.typname, t.typtype, t.typinput, t.typoutput, t.typsend FROM pg_type t WHERE typname IN ('int4', '_int4', 'varchar', 'jsonb', 'shop') ORDER BY 1;
--> [typname name | typtype "char" | typinput type 24 | typoutput type 24 | typsend type 24]
--> _int4 | b | array_in | array_out | array_send
--> int4 | b | int4in | int4out | int4send
--> jsonb | b | jsonb_in | jsonb_out | jsonb_send
--> shop | c | record_in | record_out | record_send
--> varchar | b | varcharin | varcharout | varcharsend
SELECT 'array_in'::regproc, 'array_in(cstring,oid,integer)'::regprocedure, 'int4in'::regproc::oid;
--> [regproc type 24 | regprocedure type 2202 | oid oid]
--> array_in | array_in(cstring,oid,integer) | 42
SELECT grantee, privilege_type, is_grantable FROM aclexplode('{=U/postgres}'::aclitem[]);
--> ERROR 42704: role "postgres" does not exist
SELECT option_name, option_value FROM pg_options_to_table('{fillfactor=70,user_catalog_table=true}');
--> [option_name text | option_value text]
--> fillfactor | 70
--> user_catalog_table | true
SELECT d.deptype, pg_get_expr(a.adbin, a.adrelid) FROM pg_depend d JOIN pg_attrdef a ON a.oid = d.objid WHERE d.classid = 'pg_attrdef'::regclass AND d.refobjid = 'shop_id_seq'::regclass;
--> [deptype "char" | pg_get_expr text]
--> n | nextval('shop_id_seq'::regclass)
SELECT nspname, nspowner::regrole, nspacl FROM pg_namespace WHERE nspname = 'public';
--> [nspname name | nspowner type 4096 | nspacl type 1034]
--> public | pg_database_owner | {pg_database_owner=UC/pg_database_owner,=U/pg_database_owner}
SELECT nspname FROM pg_namespace WHERE nspname !~ '^pg_' ORDER BY 1;
--> [nspname name]
--> information_schema
--> public
SET search_path = '';
--> SET
SELECT pg_get_viewdef('public.best'::regclass), pg_get_constraintdef(oid) FROM pg_catalog.pg_constraint WHERE conname = 'sale_shop_fkey';
--> [pg_get_viewdef text | pg_get_constraintdef text]
--> " SELECT s.name,\n    sum(sale.amount) AS total,\n        CASE\n            WHEN (count(*) > 2) THEN 'often'::text\n            ELSE NULL::text\n        END AS often\n   FROM (public.shop s\n     JOIN public.sale ON ((sale.shop = s.id)))\n  WHERE ((s.kind <> 'old'::text) AND ((s.name)::text = ANY ((ARRAY['a'::character varying, 'b'::character varying])::text[])))\n  GROUP BY s.name\n HAVING (sum(sale.amount) > (10)::numeric)\n  ORDER BY (sum(sale.amount)) DESC\n LIMIT 3;" | FOREIGN KEY (shop) REFERENCES public.shop(id) ON DELETE CASCADE
-- differs: views with CASE are told as they were written
--< [pg_get_viewdef text | pg_get_constraintdef text]
--< " SELECT s.name, sum(amount) AS total, CASE WHEN count(*) > 2 THEN 'often' END AS often FROM public.shop s JOIN public.sale ON sale.shop = s.id WHERE s.kind <> 'old' AND name IN ('a', 'b') GROUP BY s.name HAVING sum(amount) > 10 ORDER BY 2 DESC LIMIT 3;" | FOREIGN KEY (shop) REFERENCES public.shop(id) ON DELETE CASCADE
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'public.shop'::regclass ORDER BY adnum;
--> [pg_get_expr text]
--> nextval('public.shop_id_seq'::regclass)
--> 'new'::text
SELECT count(*) FROM public.best;
--> [count int8]
--> 0
RESET search_path;
--> RESET
SELECT 'xx'::regproc;
--> ERROR 42883: function "xx" does not exist
SELECT 'abs'::regproc;
--> ERROR 42725: more than one function named "abs"
SELECT 'abs(boolean)'::regprocedure;
--> ERROR 42883: function "abs(boolean)" does not exist
SELECT row_to_json(s) FROM (SELECT 1 AS a, 'x' AS b) s;
--> [row_to_json json]
--> {"a":1,"b":"x"}
SELECT json_agg(s), jsonb_agg(s) FROM (SELECT 1 AS a UNION ALL SELECT 2) s;
--> [json_agg json | jsonb_agg jsonb]
--> "[{\"a\":1}, \n {\"a\":2}]" | [{"a": 1}, {"a": 2}]
DROP VIEW best, either;
--> DROP VIEW
DROP TABLE sale, shop;
--> DROP TABLE
CREATE TABLE like_a (id int PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE likexa (name text);
--> CREATE TABLE
SELECT relname, attname FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid WHERE relname LIKE 'like_a' AND attnum > 0 ORDER BY 1;
--> [relname name | attname name]
--> like_a | id
--> likexa | name
SELECT relname FROM pg_class WHERE relname LIKE 'pg\_clas_';
--> [relname name]
--> pg_class
DROP TABLE like_a, likexa;
--> DROP TABLE
CREATE TABLE stay (nights int4range);
--> CREATE TABLE
CREATE INDEX ON stay USING gist (nights);
--> CREATE INDEX
CREATE INDEX ON stay (nights);
--> CREATE INDEX
SELECT a.amname, o.opcname FROM pg_index JOIN pg_opclass o ON o.oid = ANY (indclass) JOIN pg_am a ON a.oid = opcmethod WHERE indrelid = 'stay'::regclass ORDER BY 1;
--> [amname name | opcname name]
--> btree | range_ops
--> gist | range_ops
-- Lookups by the referenced table, by the oid 0 and by a type's name.
CREATE DOMAIN nights AS int CONSTRAINT some_nights CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE TABLE room (id int PRIMARY KEY, next_to int REFERENCES room);
--> CREATE TABLE
CREATE TABLE guest (id int PRIMARY KEY, room int REFERENCES room, friend int REFERENCES guest);
--> CREATE TABLE
SELECT conname FROM pg_constraint WHERE confrelid = 'room'::regclass ORDER BY 1;
--> [conname name]
--> guest_room_fkey
--> room_next_to_fkey
SELECT conname FROM pg_constraint k JOIN pg_class c ON k.confrelid = c.oid WHERE relname = 'guest';
--> [conname name]
--> guest_friend_fkey
SELECT conname FROM pg_constraint WHERE confrelid IN (0, 'guest'::regclass) AND conname ~ '^(room|guest|some)_(pkey|friend|nights)' ORDER BY 1;
--> [conname name]
--> guest_friend_fkey
--> guest_pkey
--> room_pkey
--> some_nights
SELECT conname FROM pg_constraint WHERE conrelid = 0 AND contypid = 'nights'::regtype;
--> [conname name]
--> some_nights
SELECT typname, typtype FROM pg_type WHERE typname IN ('room', 'nights', '_nights', 'int4') ORDER BY typtype, length(typname);
--> [typname name | typtype "char"]
--> int4 | b
--> _nights | b
--> room | c
--> nights | d
SELECT typname FROM pg_type WHERE typname LIKE 'gues_';
--> [typname name]
--> guest
SELECT typname FROM pg_type WHERE typname LIKE 'nigh%';
--> [typname name]
--> nights
