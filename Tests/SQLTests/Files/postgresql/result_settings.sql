-- Rarely changed settings that affect results.
CREATE TYPE mood AS ENUM ('sad', 'glad');
--> CREATE TYPE
CREATE TABLE item (id int PRIMARY KEY, name text CONSTRAINT short CHECK (length(name) < 9), felt mood DEFAULT 'sad',
  price double precision, code varchar(3)[], made timestamp(2), quoted text GENERATED ALWAYS AS (quote_ident(name)) STORED);
--> CREATE TABLE
INSERT INTO item (id, name) VALUES (1, 'bolt'), (2, 'a"b');
--> INSERT 0 2
PREPARE names AS SELECT quote_ident(name), format('%I', name) FROM item;
--> PREPARE
EXECUTE names;
--> [quote_ident text | format text]
--> "\"a\"\"b\"" | "\"a\"\"b\""
--> bolt | bolt
SET quote_all_identifiers = on;
--> SET
EXECUTE names;
--> [quote_ident text | format text]
--> "\"a\"\"b\"" | "\"a\"\"b\""
--> "\"bolt\"" | "\"bolt\""
SELECT 'item'::regclass, 'mood'::regtype, 'public'::regnamespace::text, pg_typeof(1), pg_typeof('a'::text);
--> [regclass regclass | regtype regtype | text text | pg_typeof regtype | pg_typeof regtype]
--> "\"item\"" | "\"mood\"" | "\"public\"" | integer | "\"text\""
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'item'::regclass AND attnum > 0;
--> [format_type text]
--> "\"mood\""
--> "\"text\""
--> "\"text\""
--> character varying(3)[]
--> double precision
--> integer
--> timestamp(2) without time zone
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'item'::regclass;
--> [pg_get_constraintdef text]
--> CHECK (("length"("name") < 9))
--> PRIMARY KEY ("id")
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'item'::regclass;
--> [pg_get_expr text]
--> "\"quote_ident\"(\"name\")"
--> 'sad'::"mood"
RESET quote_all_identifiers;
--> RESET
EXECUTE names;
--> [quote_ident text | format text]
--> "\"a\"\"b\"" | "\"a\"\"b\""
--> bolt | bolt
SET xmloption = document;
--> SET
SELECT name::xml FROM item;
--> ERROR 2200M: invalid XML document
SELECT '<a/><b/>'::xml;
--> ERROR 2200M: invalid XML document
SELECT '<a/>b'::xml;
--> ERROR 2200M: invalid XML document
SELECT '<!-- c --> <a>b<c/></a> '::xml;
--> [xml type 142]
--> "<!-- c --> <a>b<c/></a> "
SET XML OPTION CONTENT;
--> SET
SELECT name::xml FROM item;
--> [name type 142]
--> a"b
--> bolt
SET backslash_quote = off;
--> SET
SELECT E'\'';
--> ERROR 22P06: unsafe use of \' in a string literal
SELECT E'\\', '\';
--> [?column? text | ?column? text]
--> \ | \
RESET backslash_quote;
--> RESET
CREATE FUNCTION greatest_id(id int) RETURNS int LANGUAGE plpgsql SET plpgsql.variable_conflict = use_column
  AS 'BEGIN RETURN (SELECT max(id) FROM item); END';
--> CREATE FUNCTION
SELECT greatest_id(7);
--> [greatest_id int4]
--> 2
SET plpgsql.variable_conflict = use_variable;
--> SET
DO 'DECLARE id int = 0; BEGIN PERFORM 1 / id FROM item; END';
--> ERROR 22012: division by zero
DO '#variable_conflict error
  DECLARE id int = 0; BEGIN PERFORM 1 / id FROM item; END';
--> ERROR 42702: column reference "id" is ambiguous
SET plpgsql.check_asserts = false;
--> SET
DO 'BEGIN ASSERT false; END';
--> DO
SET default_with_oids = false;
--> SET
SET default_with_oids = true;
--> ERROR 0A000: tables declared WITH OIDS are not supported
SET synchronous_commit = never;
--> ERROR 22023: invalid value for parameter "synchronous_commit": "never"
SET client_encoding = latin1;
--> SET
SELECT pg_client_encoding();
--> [pg_client_encoding name]
--> LATIN1
SET synchronous_commit = 0;
--> SET
SET constraint_exclusion = true;
--> SET
SET backslash_quote = yes;
--> SET
