-- Rarely changed settings that affect results.
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE item (id int PRIMARY KEY, name text CONSTRAINT short CHECK (length(name) < 9), felt mood DEFAULT 'sad',
  price double precision, code varchar(3)[], made timestamp(2), quoted text GENERATED ALWAYS AS (quote_ident(name)) STORED);
INSERT INTO item (id, name) VALUES (1, 'bolt'), (2, 'a"b');
PREPARE names AS SELECT quote_ident(name), format('%I', name) FROM item;
EXECUTE names;
SET quote_all_identifiers = on;
EXECUTE names;
SELECT 'item'::regclass, 'mood'::regtype, 'public'::regnamespace::text, pg_typeof(1), pg_typeof('a'::text);
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'item'::regclass AND attnum > 0;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'item'::regclass;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'item'::regclass;
RESET quote_all_identifiers;
EXECUTE names;
SET xmloption = document;
SELECT name::xml FROM item;
SELECT '<a/><b/>'::xml;
SELECT '<a/>b'::xml;
SELECT '<!-- c --> <a>b<c/></a> '::xml;
SET XML OPTION CONTENT;
SELECT name::xml FROM item;
SET backslash_quote = off;
SELECT E'\'';
SELECT E'\\', '\';
RESET backslash_quote;
CREATE FUNCTION greatest_id(id int) RETURNS int LANGUAGE plpgsql SET plpgsql.variable_conflict = use_column
  AS 'BEGIN RETURN (SELECT max(id) FROM item); END';
SELECT greatest_id(7);
SET plpgsql.variable_conflict = use_variable;
DO 'DECLARE id int = 0; BEGIN PERFORM 1 / id FROM item; END';
DO '#variable_conflict error
  DECLARE id int = 0; BEGIN PERFORM 1 / id FROM item; END';
SET plpgsql.check_asserts = false;
DO 'BEGIN ASSERT false; END';
SET default_with_oids = false;
SET default_with_oids = true;
SET synchronous_commit = never;
SET client_encoding = latin1;
SELECT pg_client_encoding();
SET synchronous_commit = 0;
SET constraint_exclusion = true;
SET backslash_quote = yes;
