-- The views of information_schema and pg_catalog that describe types, parameters, roles, uses and statistics.
CREATE ROLE view_readers;
--> CREATE ROLE
CREATE ROLE view_user LOGIN PASSWORD 'abc';
--> CREATE ROLE
GRANT view_readers TO view_user WITH ADMIN OPTION;
--> GRANT ROLE
CREATE TYPE pair AS (n float8, t varchar(5)[]);
--> CREATE TYPE
CREATE FUNCTION twice(n int) RETURNS int IMMUTABLE RETURN n * 2;
--> CREATE FUNCTION
CREATE DOMAIN amount AS numeric(8, 2) DEFAULT 1 CHECK (VALUE IS NOT NULL);
--> CREATE DOMAIN
CREATE SEQUENCE counter AS int;
--> CREATE SEQUENCE
-- unpartitioned: the views would list the partitions
CREATE TABLE item (id int PRIMARY KEY, gone int, price amount, parts pair[], n int CHECK (twice(n) > 0),
  m int GENERATED ALWAYS AS (n + id) STORED);
--> CREATE TABLE
ALTER TABLE item DROP gone;
--> ALTER TABLE
-- unpartitioned: the views would list the partitions
CREATE TABLE sale (id int REFERENCES item, day date);
--> CREATE TABLE
CREATE VIEW doubled AS SELECT twice(n), day FROM item JOIN sale USING (id);
--> CREATE VIEW
CREATE VIEW days AS SELECT day FROM doubled;
--> CREATE VIEW
CREATE FUNCTION total() RETURNS bigint RETURN (SELECT sum(twice(n)) + nextval('counter') FROM item);
--> CREATE FUNCTION
CREATE FUNCTION mixed(item, INOUT a amount, OUT b text[], c int DEFAULT 3) LANGUAGE plpgsql AS 'BEGIN END';
--> CREATE FUNCTION
CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
--> CREATE FUNCTION
CREATE TRIGGER pass BEFORE UPDATE OF n, price ON item FOR EACH ROW EXECUTE FUNCTION pass();
--> CREATE TRIGGER
CREATE POLICY positive ON item TO view_readers USING (n > 0);
--> CREATE POLICY
GRANT UPDATE (n) ON item TO view_readers;
--> GRANT
GRANT USAGE ON SEQUENCE counter TO view_readers;
--> GRANT
ALTER TABLE sale OWNER TO view_user;
--> ALTER TABLE
SELECT table_name, column_name, data_type, udt_name, domain_name, numeric_precision, numeric_scale FROM information_schema.columns WHERE table_schema = 'public';
--> [table_name name | column_name name | data_type varchar | udt_name name | domain_name name | numeric_precision int4 | numeric_scale int4]
--> days | day | date | date | NULL | NULL | NULL
--> doubled | day | date | date | NULL | NULL | NULL
--> doubled | twice | integer | int4 | NULL | 32 | 0
--> item | id | integer | int4 | NULL | 32 | 0
--> item | m | integer | int4 | NULL | 32 | 0
--> item | n | integer | int4 | NULL | 32 | 0
--> item | parts | ARRAY | _pair | NULL | NULL | NULL
--> item | price | numeric | numeric | amount | 8 | 2
--> sale | day | date | date | NULL | NULL | NULL
--> sale | id | integer | int4 | NULL | 32 | 0
SELECT domain_name, data_type, udt_schema, numeric_precision, datetime_precision, domain_default FROM information_schema.domains WHERE domain_schema = 'public';
--> [domain_name name | data_type varchar | udt_schema name | numeric_precision int4 | datetime_precision int4 | domain_default varchar]
--> amount | numeric | pg_catalog | 8 | NULL | 1
SELECT constraint_name, domain_name, is_deferrable::text FROM information_schema.domain_constraints WHERE domain_schema = 'public';
--> [constraint_name name | domain_name name | is_deferrable text]
--> amount_check | amount | NO
SELECT btrim(check_clause, '()') FROM information_schema.check_constraints WHERE constraint_name = 'amount_check';
--> [btrim text]
--> VALUE IS NOT NULL
SELECT user_defined_type_name, user_defined_type_category FROM information_schema.user_defined_types WHERE user_defined_type_schema = 'public';
--> [user_defined_type_name name | user_defined_type_category varchar]
--> pair | STRUCTURED
SELECT udt_name, attribute_name, ordinal_position, data_type, attribute_udt_name, numeric_precision FROM information_schema.attributes WHERE udt_schema = 'public';
--> [udt_name name | attribute_name name | ordinal_position int4 | data_type varchar | attribute_udt_name name | numeric_precision int4]
--> pair | n | 1 | double precision | float8 | 53
--> pair | t | 2 | ARRAY | _varchar | NULL
SELECT object_type, collection_type_identifier, data_type, udt_name, dtd_identifier FROM information_schema.element_types WHERE object_schema = 'public';
--> [object_type varchar | collection_type_identifier name | data_type varchar | udt_name name | dtd_identifier name]
--> ROUTINE | 3 | text | text | a3
--> TABLE | 4 | USER-DEFINED | pair | a4
--> USER-DEFINED TYPE | 2 | character varying | varchar | a2
SELECT count(*) FROM information_schema.data_type_privileges WHERE object_schema = 'public';
--> [count int8]
--> 22
SELECT sequence_name, numeric_precision, numeric_scale FROM information_schema.sequences WHERE sequence_schema = 'public';
--> [sequence_name name | numeric_precision int4 | numeric_scale int4]
--> counter | 32 | 0
SELECT routine_name, data_type, type_udt_name, numeric_precision FROM information_schema.routines WHERE routine_schema = 'public';
--> [routine_name name | data_type varchar | type_udt_name name | numeric_precision int4]
--> mixed | record | record | NULL
--> pass | trigger | trigger | NULL
--> total | bigint | int8 | NULL
--> twice | integer | int4 | NULL
SELECT ordinal_position, parameter_mode, parameter_name, data_type, udt_name, parameter_default FROM information_schema.parameters WHERE specific_schema = 'public';
--> [ordinal_position int4 | parameter_mode varchar | parameter_name name | data_type varchar | udt_name name | parameter_default varchar]
--> 1 | IN | NULL | USER-DEFINED | item | NULL
--> 1 | IN | n | integer | int4 | NULL
--> 2 | INOUT | a | USER-DEFINED | amount | NULL
--> 3 | OUT | b | ARRAY | _text | NULL
--> 4 | IN | c | integer | int4 | 3
SELECT trigger_name, event_object_table, event_object_column FROM information_schema.triggered_update_columns WHERE trigger_schema = 'public';
--> [trigger_name name | event_object_table name | event_object_column name]
--> pass | item | n
--> pass | item | price
SELECT view_name, table_name FROM information_schema.view_table_usage WHERE view_schema = 'public';
--> [view_name name | table_name name]
--> days | doubled
--> doubled | item
--> doubled | sale
SELECT view_name, table_name, column_name FROM information_schema.view_column_usage WHERE view_schema = 'public';
--> [view_name name | table_name name | column_name name]
--> days | doubled | day
--> doubled | item | id
--> doubled | item | n
--> doubled | sale | day
--> doubled | sale | id
SELECT table_name, rtrim(specific_name, '_0123456789') FROM information_schema.view_routine_usage WHERE table_schema = 'public';
--> [table_name name | rtrim text]
--> doubled | twice
SELECT routine_name, table_name FROM information_schema.routine_table_usage WHERE routine_schema = 'public';
--> [routine_name name | table_name name]
--> total | item
SELECT routine_name, table_name, column_name FROM information_schema.routine_column_usage WHERE routine_schema = 'public';
--> [routine_name name | table_name name | column_name name]
--> total | item | n
SELECT routine_name, sequence_name FROM information_schema.routine_sequence_usage WHERE routine_schema = 'public';
--> [routine_name name | sequence_name name]
--> total | counter
SELECT rtrim(specific_name, '_0123456789'), left(routine_name, 5) FROM information_schema.routine_routine_usage WHERE specific_schema = 'public';
--> [rtrim text | left text]
--> total | twice
SELECT constraint_name, rtrim(specific_name, '_0123456789') FROM information_schema.check_constraint_routine_usage WHERE constraint_schema = 'public';
--> [constraint_name name | rtrim text]
--> item_n_check | twice
SELECT constraint_name, table_name FROM information_schema.constraint_table_usage WHERE table_schema = 'public';
--> [constraint_name name | table_name name]
--> item_pkey | item
--> sale_id_fkey | item
SELECT column_name, dependent_column FROM information_schema.column_column_usage WHERE table_schema = 'public';
--> [column_name name | dependent_column name]
--> id | m
--> n | m
SELECT column_name, domain_name FROM information_schema.column_domain_usage WHERE table_schema = 'public';
--> [column_name name | domain_name name]
--> price | amount
SELECT DISTINCT udt_name FROM information_schema.column_udt_usage WHERE table_schema = 'public';
--> [udt_name name]
--> _pair
--> date
--> int4
--> numeric
SELECT domain_name, udt_name FROM information_schema.domain_udt_usage WHERE domain_schema = 'public';
--> [domain_name name | udt_name name]
--> amount | numeric
SELECT grantee, object_name, object_type, is_grantable::text FROM information_schema.usage_privileges WHERE object_schema = 'public';
--> [grantee name | object_name name | object_type varchar | is_grantable text]
--> PUBLIC | amount | DOMAIN | NO
--> abc | amount | DOMAIN | YES
--> abc | counter | SEQUENCE | YES
--> view_readers | counter | SEQUENCE | NO
SELECT grantee, object_name FROM information_schema.role_usage_grants WHERE object_schema = 'public';
--> [grantee name | object_name name]
--> PUBLIC | amount
--> abc | amount
--> abc | counter
--> view_readers | counter
SELECT grantee, udt_name, privilege_type FROM information_schema.udt_privileges WHERE udt_schema = 'public';
--> [grantee name | udt_name name | privilege_type varchar]
--> PUBLIC | days | TYPE USAGE
--> PUBLIC | doubled | TYPE USAGE
--> PUBLIC | item | TYPE USAGE
--> PUBLIC | pair | TYPE USAGE
--> PUBLIC | sale | TYPE USAGE
--> abc | days | TYPE USAGE
--> abc | doubled | TYPE USAGE
--> abc | item | TYPE USAGE
--> abc | pair | TYPE USAGE
--> view_user | sale | TYPE USAGE
SELECT character_set_name, character_repertoire FROM information_schema.character_sets;
--> [character_set_name name | character_repertoire name]
--> UTF8 | UCS
SELECT catalog_name = current_database() FROM information_schema.information_schema_catalog_name;
--> [?column? bool]
--> t
SELECT collation_schema, pad_attribute FROM information_schema.collations WHERE collation_name = 'C';
--> [collation_schema name | pad_attribute varchar]
--> pg_catalog | NO PAD
SELECT grolist[1]::regrole::text FROM pg_group WHERE groname = 'view_readers';
--> [grolist text]
--> view_user
SELECT rolname, classid::regclass::text, objsubid, deptype FROM pg_shdepend JOIN pg_roles r ON r.oid = refobjid WHERE rolname LIKE 'view%';
--> [rolname name | classid text | objsubid int4 | deptype "char"]
--> view_readers | pg_class | 0 | a
--> view_readers | pg_class | 5 | a
--> view_readers | pg_policy | 0 | r
--> view_user | pg_class | 0 | o
SELECT DISTINCT opfname FROM pg_opclass JOIN pg_opfamily f ON f.oid = opcfamily WHERE opcname = 'int4_ops';
--> [opfname name]
--> integer_ops
SELECT relname, indexrelname FROM pg_stat_user_indexes;
--> [relname name | indexrelname name]
--> item | item_pkey
SELECT relname FROM pg_statio_user_tables UNION ALL SELECT relname FROM pg_statio_user_sequences;
--> [relname name]
--> counter
--> item
--> sale
SELECT confl_lock FROM pg_stat_database_conflicts WHERE datname = current_database();
--> [confl_lock int8]
--> 0
SELECT ssl, encrypted FROM pg_stat_ssl JOIN pg_stat_gssapi USING (pid) WHERE pid = pg_backend_pid();
--> [ssl bool | encrypted bool]
--> f | f
SELECT stats_reset < now(), buffers_clean >= 0 FROM pg_stat_bgwriter;
--> [?column? bool | ?column? bool]
--> t | t
-- session: b as view_user
SELECT * FROM information_schema.enabled_roles;
--> [role_name name]
--> view_readers
--> view_user
SELECT grantee, role_name, is_grantable::text FROM information_schema.administrable_role_authorizations;
--> [grantee name | role_name name | is_grantable text]
--> view_user | view_readers | YES
SELECT view_name, table_name, column_name FROM information_schema.view_column_usage WHERE view_schema = 'public';
--> [view_name name | table_name name | column_name name]
--> doubled | sale | day
--> doubled | sale | id
SELECT count(*) FROM information_schema.column_domain_usage WHERE table_schema = 'public';
--> [count int8]
--> 0
SELECT count(*), count(parameter_default) FROM information_schema.parameters WHERE specific_schema = 'public';
--> [count int8 | count int8]
--> 5 | 0
