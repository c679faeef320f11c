-- A check or index with a constant of a domain goes on comparing values of the base type after ALTER TYPE.
CREATE DOMAIN amount AS bigint CHECK (VALUE <> 13);
--> CREATE DOMAIN
CREATE DOMAIN word AS text CHECK (VALUE <> '');
--> CREATE DOMAIN
CREATE TABLE entry (id int PRIMARY KEY, total amount CHECK (total <> '20'::amount), code word CHECK (code NOT IN ('1', '2'::word)));
--> CREATE TABLE
CREATE INDEX ON entry ((id::amount)) WHERE total > '5'::amount;
--> CREATE INDEX
CREATE INDEX ON entry (id) WHERE code = '7'::word;
--> CREATE INDEX
ALTER TABLE entry ALTER total TYPE text;
--> ALTER TABLE
ALTER TABLE entry ALTER code TYPE int USING code::int;
--> ALTER TABLE
INSERT INTO entry VALUES (1, '020', 3);
--> ERROR 23514: new row for relation "entry" violates check constraint "entry_total_check"
INSERT INTO entry VALUES (2, '21', 2);
--> ERROR 23514: new row for relation "entry" violates check constraint "entry_code_check"
INSERT INTO entry VALUES (3, '21', 3) RETURNING *;
--> [id int4 | total text | code int4]
--> 3 | 21 | 3
--> INSERT 0 1
