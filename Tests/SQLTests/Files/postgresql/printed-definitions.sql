-- What dumps read: these come back as PostgreSQL prints them.
CREATE SCHEMA rules;
CREATE FUNCTION rules.is_trimmed(text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$SELECT $1 = btrim($1)$$;
CREATE FUNCTION folded(text) RETURNS text LANGUAGE sql IMMUTABLE AS $$SELECT lower($1)$$;
CREATE FUNCTION greeting(name text DEFAULT NULL::text) RETURNS text LANGUAGE sql AS $$SELECT 'hello ' || name$$;
SELECT pg_get_function_arguments('greeting'::regproc);
-- unpartitioned: a partitioned table has no storage options
CREATE TABLE artist (id int PRIMARY KEY, name varchar(50) CONSTRAINT trimmed CHECK (rules.is_trimmed(name)), rank int,
  kind varchar(9) CONSTRAINT known CHECK (((kind)::text = ANY ((ARRAY['band'::character varying, 'solo'::character varying])::text[]))))
  WITH (fillfactor = 80, autovacuum_vacuum_threshold = 25, autovacuum_analyze_threshold = 20);
CREATE INDEX by_name ON artist (folded(name));
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'trimmed';
SELECT pg_get_indexdef('by_name'::regclass), pg_get_indexdef('by_name'::regclass, 1, true);
SELECT reloptions FROM pg_class WHERE oid = 'artist'::regclass;
ALTER TABLE artist SET (fillfactor = 70), RESET (autovacuum_vacuum_threshold);
ALTER TABLE artist SET (autovacuum_enabled = false);
SELECT reloptions FROM pg_class WHERE oid = 'artist'::regclass;
ALTER TABLE artist SET ("order" = 1);
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RETURN NEW; END$$;
CREATE TRIGGER changed BEFORE UPDATE ON artist FOR EACH ROW WHEN (OLD.name IS DISTINCT FROM NEW.name OR NEW.rank > 3) EXECUTE FUNCTION keep();
SELECT pg_get_triggerdef(oid), pg_get_triggerdef(oid, true) FROM pg_trigger WHERE tgname = 'changed';
CREATE EXTENSION IF NOT EXISTS unaccent;
CREATE FUNCTION plain(regdictionary, text) RETURNS text LANGUAGE c IMMUTABLE STRICT AS '$libdir/unaccent', 'unaccent_dict';
SELECT plain('unaccent', 'Björk'), pg_get_functiondef('plain'::regproc);
CREATE TABLE sale (day date PRIMARY KEY) PARTITION BY RANGE (day);
CREATE TABLE sale_old PARTITION OF sale FOR VALUES FROM (MINVALUE) TO ('2020-01-01');
CREATE TABLE sale_new PARTITION OF sale DEFAULT;
SELECT relid::text, parentrelid::text, isleaf, level FROM pg_partition_tree('sale_pkey') ORDER BY 1;
SELECT pg_partition_root('sale_old_pkey')::text, pg_partition_root('by_name');
