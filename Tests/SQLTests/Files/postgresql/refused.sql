-- What PostgreSQL does and Kunlog refuses, each with a word that says so. known.toml has the reasons, docs/reference/sql.md the overview.
CREATE TABLE t (id int PRIMARY KEY, a int, b text);
--> CREATE TABLE
INSERT INTO t VALUES (1, 1, 'one'), (2, 1, 'two');
--> INSERT 0 2
CREATE VIEW v AS SELECT id, a FROM t;
--> CREATE VIEW
CREATE TABLE x21 (a polygon);
--> CREATE TABLE
-- differs: columns of these types are not built yet
--< ERROR 42704: type "polygon" does not exist
SELECT count(*) FROM t TABLESAMPLE bernoulli (100) REPEATABLE (1);
--> [count int8]
--> 2
-- differs: REPEATABLE of TABLESAMPLE is not built yet
--< ERROR 0A000: this form of TABLESAMPLE is not supported
SELECT id FROM t ORDER BY id FOR UPDATE SKIP LOCKED;
--> [id int4]
--> 1
--> 2
SELECT to_json(t) FROM t;
--> [to_json json]
--> {"id":1,"a":1,"b":"one"}
--> {"id":2,"a":1,"b":"two"}
SELECT interval '1 day' UNION SELECT interval '24:00';
--> [interval interval]
--> 1 day
-- differs: functions and operators that are not built yet
--< ERROR 0A000: UNION over type interval is not supported
SELECT (ARRAY[1, 2, 3])[2:3];
--> [array int4[]]
--> {2,3}
SELECT xmlelement(name a);
--> [xmlelement type 142]
--> <a/>
-- differs: functions and operators that are not built yet
--< ERROR 0A000: XML is not supported
CREATE TYPE x28 AS (a int);
--> CREATE TYPE
CREATE TABLE x29 (id int, p x28 CHECK ((p).a > 0), UNIQUE (id, p));
--> CREATE TABLE
ALTER TYPE x28 RENAME ATTRIBUTE a TO b;
--> ALTER TYPE
-- differs: stored definitions select fields by their names
--< ERROR 2BP01: cannot rename attribute a of type x28 because table x29 selects it
ALTER TYPE x28 ADD ATTRIBUTE c int;
--> ALTER TYPE
-- differs: keys compare the bytes of composite values
--< ERROR 0A000: cannot alter type "x28" because column "x29.p" uses it
DROP TABLE x29;
--> DROP TABLE
DROP TYPE x28;
--> DROP TYPE
DROP VIEW v;
--> DROP VIEW
DROP TABLE t;
--> DROP TABLE
CREATE TABLE price (amount numeric PRIMARY KEY);
--> CREATE TABLE
CREATE TABLE priced (id int PRIMARY KEY, amount numeric REFERENCES price ON UPDATE CASCADE);
--> CREATE TABLE
INSERT INTO price VALUES (1.0);
--> INSERT 0 1
INSERT INTO price VALUES (1.0) ON CONFLICT (amount) DO UPDATE SET amount = excluded.amount;
--> INSERT 0 1
INSERT INTO price VALUES (1.00) ON CONFLICT (amount) DO UPDATE SET amount = excluded.amount;
--> INSERT 0 1
-- differs: an upsert does not change a referenced key, not even to an equal one
--< ERROR 0A000: ON CONFLICT that changes column "amount", to which a foreign key refers is not supported
