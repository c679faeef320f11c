-- What dumps read: these come back as PostgreSQL prints them.
CREATE SCHEMA rules;
--> CREATE SCHEMA
CREATE FUNCTION rules.is_trimmed(text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$SELECT $1 = btrim($1)$$;
--> CREATE FUNCTION
CREATE FUNCTION folded(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT lower($1)$$;
--> CREATE FUNCTION
CREATE FUNCTION greeting(name text DEFAULT NULL::text) RETURNS text LANGUAGE sql AS $$SELECT 'hello ' || name$$;
--> CREATE FUNCTION
SELECT pg_get_function_arguments('greeting'::regproc);
--> [pg_get_function_arguments text]
--> name text DEFAULT NULL::text
-- unpartitioned: a partitioned table has no storage options
CREATE TABLE artist (id int PRIMARY KEY, name varchar(50) CONSTRAINT trimmed CHECK (rules.is_trimmed(name)), rank int,
  kind varchar(9) CONSTRAINT known CHECK (((kind)::text = ANY ((ARRAY['band'::character varying, 'solo'::character varying])::text[]))))
  WITH (fillfactor = 80, autovacuum_vacuum_threshold = 25, autovacuum_analyze_threshold = 20);
--> CREATE TABLE
CREATE INDEX by_name ON artist (folded(name));
--> CREATE INDEX
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'trimmed';
--> [pg_get_constraintdef text]
--> CHECK (rules.is_trimmed((name)::text))
SELECT pg_get_indexdef('by_name'::regclass), pg_get_indexdef('by_name'::regclass, 1, true);
--> [pg_get_indexdef text | pg_get_indexdef text]
--> CREATE INDEX by_name ON public.artist USING btree (folded((name)::text)) | folded(name::text)
SELECT reloptions FROM pg_class WHERE oid = 'artist'::regclass;
--> [reloptions text[]]
--> {fillfactor=80,autovacuum_vacuum_threshold=25,autovacuum_analyze_threshold=20}
ALTER TABLE artist SET (fillfactor = 70), RESET (autovacuum_vacuum_threshold);
--> ALTER TABLE
ALTER TABLE artist SET (autovacuum_enabled = false);
--> ALTER TABLE
SELECT reloptions FROM pg_class WHERE oid = 'artist'::regclass;
--> [reloptions text[]]
--> {autovacuum_analyze_threshold=20,fillfactor=70,autovacuum_enabled=false}
ALTER TABLE artist SET ("order" = 1);
--> ERROR 22023: unrecognized parameter "order"
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NEW; END$$;
--> CREATE FUNCTION
CREATE TRIGGER changed BEFORE UPDATE ON artist FOR EACH ROW WHEN (OLD.name IS DISTINCT FROM NEW.name OR NEW.rank > 3) EXECUTE FUNCTION keep();
--> CREATE TRIGGER
SELECT pg_get_triggerdef(oid), pg_get_triggerdef(oid, true) FROM pg_trigger WHERE tgname = 'changed';
--> [pg_get_triggerdef text | pg_get_triggerdef text]
--> CREATE TRIGGER changed BEFORE UPDATE ON public.artist FOR EACH ROW WHEN ((((old.name)::text IS DISTINCT FROM (new.name)::text) OR (new.rank > 3))) EXECUTE FUNCTION keep() | CREATE TRIGGER changed BEFORE UPDATE ON artist FOR EACH ROW WHEN (old.name::text IS DISTINCT FROM new.name::text OR new.rank > 3) EXECUTE FUNCTION keep()
CREATE EXTENSION IF NOT EXISTS unaccent;
--> CREATE EXTENSION
CREATE FUNCTION plain(regdictionary, text) RETURNS text LANGUAGE c IMMUTABLE STRICT AS '$libdir/unaccent', 'unaccent_dict';
--> CREATE FUNCTION
SELECT plain('unaccent', 'Björk'), pg_get_functiondef('plain'::regproc);
--> [plain text | pg_get_functiondef text]
--> Bjork | "CREATE OR REPLACE FUNCTION public.plain(regdictionary, text)\n RETURNS text\n LANGUAGE c\n IMMUTABLE STRICT\nAS '$libdir/unaccent', $function$unaccent_dict$function$\n"
CREATE TABLE sale (day date PRIMARY KEY) PARTITION BY RANGE (day);
--> CREATE TABLE
CREATE TABLE sale_old PARTITION OF sale FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
--> CREATE TABLE
CREATE TABLE sale_new PARTITION OF sale DEFAULT;
--> CREATE TABLE
SELECT relid::text, parentrelid::text, isleaf, level FROM pg_partition_tree('sale_pkey') ORDER BY 1;
--> [relid text | parentrelid text | isleaf bool | level int4]
--> sale_new_pkey | sale_pkey | t | 1
--> sale_old_pkey | sale_pkey | t | 1
--> sale_pkey | NULL | f | 0
SELECT pg_partition_root('sale_old_pkey')::text, pg_partition_root('by_name');
--> [pg_partition_root text | pg_partition_root regclass]
--> sale_pkey | NULL
SELECT relid::text FROM pg_partition_ancestors('sale_old_pkey');
--> [relid text]
--> sale_old_pkey
--> sale_pkey
CREATE TYPE span AS RANGE (subtype = float8);
--> CREATE TYPE
CREATE TABLE gauge (id int PRIMARY KEY, allowed span CONSTRAINT within CHECK (allowed <@ span(id::float8, NULL::float8)));
--> CREATE TABLE
SET search_path = pg_catalog;
--> SET
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'within';
--> [pg_get_constraintdef text]
--> CHECK ((allowed <@ public.span((id)::double precision, NULL::double precision)))
INSERT INTO public.gauge VALUES (1, '[2,3)');
--> INSERT 0 1
RESET search_path;
--> RESET
