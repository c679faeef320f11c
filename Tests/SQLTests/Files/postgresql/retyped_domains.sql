-- A check or index with a constant of a domain goes on comparing values of the base type after ALTER TYPE.
CREATE DOMAIN amount AS bigint CHECK (VALUE <> 13);
CREATE DOMAIN word AS text CHECK (VALUE <> '');
CREATE TABLE entry (id int PRIMARY KEY, total amount CHECK (total <> '20'::amount), code word CHECK (code NOT IN ('1', '2'::word)));
CREATE INDEX ON entry ((id::amount)) WHERE total > '5'::amount;
CREATE INDEX ON entry (id) WHERE code = '7'::word;
ALTER TABLE entry ALTER total TYPE text;
ALTER TABLE entry ALTER code TYPE int USING code::int;
INSERT INTO entry VALUES (1, '020', 3);
INSERT INTO entry VALUES (2, '21', 2);
INSERT INTO entry VALUES (3, '21', 3) RETURNING *;
