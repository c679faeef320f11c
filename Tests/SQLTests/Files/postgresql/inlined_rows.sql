-- Set-returning SQL functions whose bodies become subqueries.
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE TYPE pair AS (id bigint, label text);
--> CREATE TYPE
CREATE TABLE item (id int PRIMARY KEY, kind int, name varchar(10), title text COLLATE "en-x-icu", stock positive, price numeric(6, 2));
--> CREATE TABLE
CREATE TABLE kind (id int PRIMARY KEY, n int);
--> CREATE TABLE
INSERT INTO item SELECT g, g % 3, 'n' || g, (ARRAY['a', 'B', 'c'])[g % 3 + 1], g, g * 1.25 FROM generate_series(1, 9) g;
--> INSERT 0 9
INSERT INTO kind VALUES (0, 1), (1, 2), (5, 1), (2, NULL);
--> INSERT 0 4
CREATE FUNCTION items() RETURNS SETOF item STABLE LANGUAGE sql AS 'SELECT * FROM item';
--> CREATE FUNCTION
CREATE FUNCTION of_kind(kind int, n int DEFAULT 9) RETURNS SETOF item STABLE LANGUAGE sql AS
  'SELECT * FROM item WHERE kind = of_kind.kind ORDER BY id DESC LIMIT n';
--> CREATE FUNCTION
CREATE FUNCTION ids(above int) RETURNS SETOF bigint STABLE LANGUAGE sql AS 'SELECT id FROM item WHERE id > $1 ORDER BY id DESC';
--> CREATE FUNCTION
CREATE FUNCTION kinds(OUT number numeric) RETURNS SETOF numeric STABLE LANGUAGE sql AS 'SELECT DISTINCT kind FROM item ORDER BY kind DESC';
--> CREATE FUNCTION
CREATE FUNCTION pairs() RETURNS SETOF pair STABLE LANGUAGE sql AS 'SELECT id, name FROM item UNION ALL SELECT id, NULL FROM kind';
--> CREATE FUNCTION
CREATE FUNCTION records() RETURNS SETOF record STABLE LANGUAGE sql AS 'SELECT id, price FROM item';
--> CREATE FUNCTION
CREATE FUNCTION whole() RETURNS SETOF item STABLE LANGUAGE sql AS 'SELECT i FROM item i';
--> CREATE FUNCTION
CREATE FUNCTION sums(x int) RETURNS TABLE (k int, total bigint) STABLE LANGUAGE sql AS 'SELECT x, sum(x) FROM item GROUP BY x ORDER BY x';
--> CREATE FUNCTION
CREATE FUNCTION repeated(x int) RETURNS SETOF text STABLE LANGUAGE sql AS $$SELECT string_agg(x::text, '' ORDER BY id) FROM item$$;
--> CREATE FUNCTION
CREATE FUNCTION endless(n int) RETURNS SETOF int STABLE LANGUAGE sql AS 'SELECT * FROM endless (n + 1)';
--> CREATE FUNCTION
CREATE FUNCTION stocks(less int) RETURNS SETOF positive STABLE LANGUAGE sql AS 'SELECT (stock - less)::positive FROM item';
--> CREATE FUNCTION
CREATE FUNCTION twice(x anyelement) RETURNS SETOF anyelement IMMUTABLE LANGUAGE sql AS 'VALUES (x), (x)';
--> CREATE FUNCTION
CREATE FUNCTION nested(k int) RETURNS SETOF varchar STABLE LANGUAGE sql BEGIN ATOMIC SELECT name FROM items() WHERE kind = k; END;
--> CREATE FUNCTION
CREATE FUNCTION strictly(k int) RETURNS SETOF int STRICT STABLE LANGUAGE sql AS 'SELECT id FROM item';
--> CREATE FUNCTION
CREATE FUNCTION chain(start int) RETURNS SETOF int STABLE LANGUAGE sql AS
  'WITH RECURSIVE r (n) AS (SELECT start UNION ALL SELECT n + 1 FROM r WHERE n < 2) SELECT n FROM r';
--> CREATE FUNCTION
CREATE FUNCTION locking() RETURNS SETOF item STABLE LANGUAGE sql AS 'SELECT * FROM item FOR UPDATE';
--> CREATE FUNCTION
SELECT * FROM items() WHERE id = 5;
--> [id int4 | kind int4 | name varchar(10) | title text | stock int4 | price numeric(6,2)]
--> 5 | 2 | n5 | c | 5 | 6.25
SELECT i::text, to_jsonb(i), pg_typeof(stock)::text FROM items() i WHERE id = 5;
--> [i text | to_jsonb jsonb | pg_typeof text]
--> (5,2,n5,c,5,6.25) | {"id": 5, "kind": 2, "name": "n5", "price": 6.25, "stock": 5, "title": "c"} | positive
SELECT a, b, to_jsonb(i) FROM items() i (a, b) WHERE a = 5;
--> [a int4 | b int4 | to_jsonb jsonb]
--> 5 | 2 | {"id": 5, "kind": 2, "name": "n5", "price": 6.25, "stock": 5, "title": "c"}
SELECT string_agg(name, ',') FROM of_kind(1);
--> [string_agg text]
--> n7,n4,n1
SELECT id FROM of_kind(n => 1, kind => 2);
--> [id int4]
--> 8
SELECT id FROM of_kind(1, -1);
--> ERROR 2201W: LIMIT must not be negative
SELECT k.id, i.id FROM kind k LEFT JOIN of_kind(k.id, k.n) i ON true;
--> [id int4 | id int4]
--> 0 | 9
--> 1 | 4
--> 1 | 7
--> 2 | 2
--> 2 | 5
--> 2 | 8
--> 5 | NULL
SELECT k.id, (SELECT count(*) FROM of_kind(k.id)) FROM kind k;
--> [id int4 | count int8]
--> 0 | 3
--> 1 | 3
--> 2 | 3
--> 5 | 0
SELECT * FROM ids(7);
--> [ids int8]
--> 8
--> 9
SELECT x, x.x FROM ids(8) x;
--> [x int8 | x int8]
--> 9 | 9
SELECT array_agg(ids), (SELECT array_agg(number) FROM kinds()) FROM ids(5);
--> [array_agg int8[] | array_agg numeric[]]
--> {9,8,7,6} | {2,1,0}
SELECT * FROM ids(7) WITH ORDINALITY;
--> [ids int8 | ordinality int8]
--> 8 | 2
--> 9 | 1
SELECT count(*) FROM ids((random() * 0)::int), ids((SELECT 7)) x;
--> [count int8]
--> 18
SELECT title FROM items() WHERE id < 4 ORDER BY title;
--> [title text]
--> a
--> B
--> c
SELECT * FROM kinds() k WHERE k > 0;
--> [number numeric]
--> 1
--> 2
SELECT p::text, p::pair, p.* FROM pairs() p WHERE id = 1;
--> [p text | p user-defined | id int8 | label text]
--> (1,) | (1,) | 1 | NULL
--> (1,n1) | (1,n1) | 1 | n1
SELECT * FROM records() AS r (a int, b numeric) WHERE a = 2;
--> [a int4 | b numeric]
--> 2 | 2.50
SELECT * FROM records();
--> ERROR 42601: a column definition list is required for functions returning "record"
SELECT id, name FROM whole() WHERE id = 2;
--> [id int4 | name varchar(10)]
--> 2 | n2
SELECT * FROM sums(2);
--> [k int4 | total int8]
--> 2 | 18
SELECT s.* FROM kind, sums(id) s;
--> [k int4 | total int8]
--> 0 | 0
--> 1 | 9
--> 2 | 18
--> 5 | 45
SELECT id, (SELECT * FROM repeated(id)) AS digits FROM kind;
--> [id int4 | digits text]
--> 0 | 000000000
--> 1 | 111111111
--> 2 | 222222222
--> 5 | 555555555
SELECT min(s), pg_typeof(min(s))::text FROM stocks(0) s;
--> [min int4 | pg_typeof text]
--> 1 | integer
SELECT * FROM stocks(1);
--> ERROR 23514: value for domain positive violates check constraint "positive_check"
SELECT * FROM twice('a'::text) a, twice(1.5) b;
--> [a text | b numeric]
--> a | 1.5
--> a | 1.5
--> a | 1.5
--> a | 1.5
SELECT * FROM nested(1);
--> [nested varchar]
--> n1
--> n4
--> n7
SELECT * FROM strictly(NULL);
--> [strictly int4]
SELECT id, c FROM kind, chain(id) c;
--> [id int4 | c int4]
--> 0 | 0
--> 0 | 1
--> 0 | 2
--> 1 | 1
--> 1 | 2
--> 2 | 2
--> 5 | 5
SELECT * FROM locking();
--> [id int4 | kind int4 | name varchar(10) | title text | stock int4 | price numeric(6,2)]
--> 1 | 1 | n1 | B | 1 | 1.25
--> 2 | 2 | n2 | c | 2 | 2.50
--> 3 | 0 | n3 | a | 3 | 3.75
--> 4 | 1 | n4 | B | 4 | 5.00
--> 5 | 2 | n5 | c | 5 | 6.25
--> 6 | 0 | n6 | a | 6 | 7.50
--> 7 | 1 | n7 | B | 7 | 8.75
--> 8 | 2 | n8 | c | 8 | 10.00
--> 9 | 0 | n9 | a | 9 | 11.25
SELECT * FROM endless(1);
--> ERROR 54001: stack depth limit exceeded
SELECT i.id, k.id FROM items() i FULL JOIN kind k ON k.id = i.id WHERE coalesce(i.id, 0) < 3;
--> [id int4 | id int4]
--> 1 | 1
--> 2 | 2
--> NULL | 0
SELECT ctid FROM items();
--> ERROR 42703: column "ctid" does not exist
WITH item AS (SELECT 1) SELECT count(*) FROM items();
--> [count int8]
--> 9
-- Its rows are not locked.
SELECT i.id FROM items() i JOIN kind k USING (id) FOR UPDATE;
--> [id int4]
--> 1
--> 2
--> 5
SELECT i.id FROM items() i FOR UPDATE OF i;
--> ERROR 0A000: FOR UPDATE cannot be applied to a function
-- Writes, whose changes it does not see.
UPDATE kind SET n = i.stock FROM items() i WHERE i.id = kind.id RETURNING kind.*;
--> [id int4 | n int4]
--> 1 | 1
--> 2 | 2
--> 5 | 5
--> UPDATE 3
WITH w AS (UPDATE item SET price = 0 WHERE id = 1 RETURNING id) SELECT price FROM items() JOIN w USING (id);
--> [price numeric(6,2)]
--> 1.25
INSERT INTO item SELECT id + 10, kind FROM of_kind(0) RETURNING id, (SELECT count(*) FROM items());
--> [id int4 | count int8]
--> 13 | 9
--> 16 | 9
--> 19 | 9
--> INSERT 0 3
-- A plan follows the function.
PREPARE few (int) AS SELECT count(*) FROM ids($1);
--> PREPARE
EXECUTE few(7);
--> [count int8]
--> 5
CREATE OR REPLACE FUNCTION ids(above int) RETURNS SETOF bigint STABLE LANGUAGE sql AS 'SELECT id FROM kind WHERE id < $1';
--> CREATE FUNCTION
EXECUTE few(7);
--> [count int8]
--> 4
-- A view does not depend on the body, and lends it no privileges.
CREATE VIEW kind_ids AS SELECT * FROM ids(9);
--> CREATE VIEW
ALTER TABLE kind RENAME TO former_kind;
--> ALTER TABLE
SELECT * FROM kind_ids;
--> ERROR 42P01: relation "kind" does not exist
ALTER TABLE former_kind RENAME TO kind;
--> ALTER TABLE
CREATE ROLE reader;
--> CREATE ROLE
GRANT SELECT ON kind_ids, item TO reader;
--> GRANT
ALTER TABLE item ENABLE ROW LEVEL SECURITY;
--> ALTER TABLE
CREATE POLICY small ON item USING (id < 3);
--> CREATE POLICY
CREATE VIEW all_items AS SELECT id FROM items();
--> CREATE VIEW
GRANT SELECT ON all_items TO reader;
--> GRANT
PREPARE counted AS SELECT count(*) FROM items();
--> PREPARE
EXECUTE counted;
--> [count int8]
--> 12
SET ROLE reader;
--> SET
SELECT * FROM kind_ids;
--> ERROR 42501: permission denied for table kind
SELECT * FROM all_items;
--> [id int4]
--> 1
--> 2
SELECT id FROM items() WHERE 1 / (id - 3) < 5;
--> [id int4]
--> 1
--> 2
SELECT id FROM items() FOR UPDATE;
--> [id int4]
--> 1
--> 2
EXECUTE counted;
--> [count int8]
--> 2
RESET ROLE;
--> RESET
REVOKE EXECUTE ON FUNCTION items FROM PUBLIC;
--> REVOKE
EXECUTE counted;
--> [count int8]
--> 12
SET ROLE reader;
--> SET
EXECUTE counted;
--> ERROR 42501: permission denied for function items
RESET ROLE;
--> RESET
GRANT EXECUTE ON FUNCTION items TO reader;
--> GRANT
SET ROLE reader;
--> SET
EXECUTE counted;
--> [count int8]
--> 2
RESET ROLE;
--> RESET
ALTER FUNCTION items SECURITY DEFINER;
--> ALTER FUNCTION
SET ROLE reader;
--> SET
EXECUTE counted;
--> [count int8]
--> 12
RESET ROLE;
--> RESET
-- Aggregates that name an argument belong to the body, wherever they name its own columns.
CREATE TABLE weight (id int PRIMARY KEY);
--> CREATE TABLE
INSERT INTO weight VALUES (1), (2), (3);
--> INSERT 0 3
CREATE FUNCTION scaled(x int) RETURNS TABLE (a bigint, b bigint, c bigint) STABLE LANGUAGE sql AS
  'SELECT sum(x * id), sum(x) FILTER (WHERE id > 1), sum((SELECT x + id)) FROM weight';
--> CREATE FUNCTION
CREATE FUNCTION shifted(x int) RETURNS SETOF bigint STABLE LANGUAGE sql AS 'SELECT sum(x + one) FROM (SELECT 1 AS one FROM weight) s';
--> CREATE FUNCTION
CREATE FUNCTION folded(x int) RETURNS SETOF bigint STABLE LANGUAGE sql AS 'SELECT sum(CASE WHEN 1 = 0 THEN id ELSE x END) FROM weight';
--> CREATE FUNCTION
SELECT * FROM weight, scaled(id), shifted(id), folded(id);
--> [id int4 | a int8 | b int8 | c int8 | shifted int8 | folded int8]
--> 1 | 6 | 2 | 9 | 6 | 3
--> 2 | 12 | 4 | 12 | 9 | 6
--> 3 | 18 | 6 | 15 | 12 | 9
SELECT id, (SELECT a + b + c FROM scaled(id)) AS scaled, (SELECT * FROM shifted(id)) AS shifted, (SELECT * FROM folded(id)) AS folded
  FROM weight;
--> [id int4 | scaled int8 | shifted int8 | folded int8]
--> 1 | 17 | 6 | 3
--> 2 | 28 | 9 | 6
--> 3 | 39 | 12 | 9
SELECT w.id, (SELECT sum(x) FROM (SELECT w.id AS x FROM weight) s), (SELECT sum(w.id + a) FROM weight, abs(-1) a) FROM weight w;
--> [id int4 | sum int8 | sum int8]
--> 1 | 3 | 6
--> 2 | 6 | 9
--> 3 | 9 | 12
SELECT w.id, (SELECT sum(w.id + one) FROM (SELECT 1 AS one FROM weight) s),
  (SELECT sum(CASE WHEN 1 = 0 THEN id ELSE w.id END) FROM weight) FROM weight w;
--> [id int4 | sum int8 | sum int8]
--> 1 | 6 | 3
--> 2 | 9 | 6
--> 3 | 12 | 9
