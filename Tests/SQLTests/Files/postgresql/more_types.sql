CREATE TABLE nets (id int PRIMARY KEY, a inet, c cidr, m macaddr);
--> CREATE TABLE
INSERT INTO nets VALUES (1, '192.168.1.5/24', '10.1/16', '08:00:2b:01:02:03'), (2, '::1', '192.168.0.0/24', '08002b-010204'), (3, '10.0.0.1', NULL, NULL);
--> INSERT 0 3
INSERT INTO nets VALUES (4, '300.1.1.1', NULL, NULL);
--> ERROR 22P02: invalid input syntax for type inet: "300.1.1.1"
INSERT INTO nets VALUES (4, NULL, '10.0.0.1/8', NULL);
--> ERROR 22P02: invalid cidr value: "10.0.0.1/8"
SELECT * FROM nets ORDER BY a;
--> [id int4 | a inet | c cidr | m macaddr]
--> 3 | 10.0.0.1 | NULL | NULL
--> 1 | 192.168.1.5/24 | 10.1.0.0/16 | 08:00:2b:01:02:03
--> 2 | ::1 | 192.168.0.0/24 | 08:00:2b:01:02:04
SELECT host(a), masklen(a), network(a), broadcast(a), netmask(a), family(a), a::text FROM nets ORDER BY id;
--> [host text | masklen int4 | network cidr | broadcast inet | netmask inet | family int4 | a text]
--> 192.168.1.5 | 24 | 192.168.1.0/24 | 192.168.1.255/24 | 255.255.255.0 | 4 | 192.168.1.5/24
--> ::1 | 128 | ::1/128 | ::1 | ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff | 6 | ::1/128
--> 10.0.0.1 | 32 | 10.0.0.1/32 | 10.0.0.1 | 255.255.255.255 | 4 | 10.0.0.1/32
SELECT id FROM nets WHERE a << '192.168.0.0/16' ORDER BY id;
--> [id int4]
--> 1
SELECT '192.168.1.5'::inet + 300, '192.168.1.5'::inet - '192.168.1.1'::inet, '::ffff:1.2.3.4'::inet;
--> [?column? inet | ?column? int8 | inet inet]
--> 192.168.2.49 | 4 | ::ffff:1.2.3.4
CREATE TABLE docs (id int PRIMARY KEY, j json);
--> CREATE TABLE
INSERT INTO docs VALUES (1, '{"b": 1,  "a": [1, 2]}'), (2, '3');
--> INSERT 0 2
INSERT INTO docs VALUES (3, '{x}');
--> ERROR 22P02: invalid input syntax for type json
SELECT id, j, j->'a' FROM docs ORDER BY id;
--> [id int4 | j json | ?column? json]
--> 1 | {"b": 1,  "a": [1, 2]} | [1, 2]
--> 2 | 3 | NULL
CREATE TABLE periods (id int PRIMARY KEY, r int4range, t tsrange, n numrange);
--> CREATE TABLE
INSERT INTO periods VALUES (1, '[1,5]', '[2020-01-01,2020-02-01)', '[1.5,2.50]'), (2, 'empty', '(,2020-01-01)', '(,)'), (3, '(3,9)', NULL, NULL);
--> INSERT 0 3
INSERT INTO periods VALUES (4, '[5,1]', NULL, NULL);
--> ERROR 22000: range lower bound must be less than or equal to range upper bound
INSERT INTO periods VALUES (4, '[5', NULL, NULL);
--> ERROR 22P02: malformed range literal: "[5"
SELECT * FROM periods ORDER BY r;
--> [id int4 | r int4range | t tsrange | n numrange]
--> 2 | empty | (,"2020-01-01 00:00:00") | (,)
--> 1 | [1,6) | ["2020-01-01 00:00:00","2020-02-01 00:00:00") | [1.5,2.50]
--> 3 | [4,9) | NULL | NULL
SELECT id FROM periods WHERE r @> 4 ORDER BY id;
--> [id int4]
--> 1
--> 3
SELECT id, lower(r), upper(r), isempty(r), lower_inc(r), upper_inf(n) FROM periods ORDER BY id;
--> [id int4 | lower int4 | upper int4 | isempty bool | lower_inc bool | upper_inf bool]
--> 1 | 1 | 6 | f | t | f
--> 2 | NULL | NULL | t | f | t
--> 3 | 4 | 9 | f | t | NULL
SELECT int4range(1, 5) * int4range(3, 9), int4range(1, 5) + int4range(5, 9), int4range(1, 9) - int4range(5, 20), int4range(1, 5) && '[4,6]';
--> [?column? int4range | ?column? int4range | ?column? int4range | ?column? bool]
--> [3,5) | [1,9) | [1,5) | t
SELECT numrange(1.0, 2.00) = numrange(1, 2), int8range(1, 5, '[]'), daterange('2020-01-01', NULL);
--> [?column? bool | int8range int8range | daterange daterange]
--> t | [1,6) | [2020-01-01,)
SELECT int4range(1, 3) + int4range(5, 9);
--> ERROR 22000: result of range union would not be contiguous
CREATE DOMAIN posint AS int NOT NULL CHECK (VALUE > 0);
--> CREATE DOMAIN
CREATE TABLE amounts (id int PRIMARY KEY, n posint);
--> CREATE TABLE
INSERT INTO amounts VALUES (1, 5);
--> INSERT 0 1
INSERT INTO amounts VALUES (2, 0);
--> ERROR 23514: value for domain posint violates check constraint "posint_check"
INSERT INTO amounts VALUES (2, NULL);
--> ERROR 23502: domain posint does not allow null values
INSERT INTO amounts VALUES (2);
--> ERROR 23502: domain posint does not allow null values
UPDATE amounts SET n = n - 5;
--> ERROR 23514: value for domain posint violates check constraint "posint_check"
SELECT id, n + 1 FROM amounts;
--> [id int4 | ?column? int4]
--> 1 | 6
SELECT 7::posint, (-1)::posint;
--> ERROR 23514: value for domain posint violates check constraint "posint_check"
ALTER DOMAIN posint ADD CONSTRAINT small CHECK (VALUE < 5);
--> ERROR 23514: column "n" of table "amounts" contains values that violate the new constraint
ALTER DOMAIN posint ADD CONSTRAINT small CHECK (VALUE < 50);
--> ALTER DOMAIN
INSERT INTO amounts VALUES (3, 60);
--> ERROR 23514: value for domain posint violates check constraint "small"
ALTER DOMAIN posint DROP CONSTRAINT small;
--> ALTER DOMAIN
INSERT INTO amounts VALUES (3, 60);
--> INSERT 0 1
DROP DOMAIN posint;
--> ERROR 2BP01: cannot drop type posint because other objects depend on it
CREATE TYPE place AS (x int, y numeric, name text);
--> CREATE TYPE
CREATE TABLE places (id int PRIMARY KEY, p place);
--> CREATE TABLE
INSERT INTO places VALUES (1, ROW(1, 2.50, 'a b')), (2, '(3,,"q""r")'), (3, NULL);
--> INSERT 0 3
INSERT INTO places VALUES (4, '(1,2)');
--> ERROR 22P02: malformed record literal: "(1,2)"
SELECT id, p, (p).x, (p).name FROM places ORDER BY id;
--> [id int4 | p user-defined | x int4 | name text]
--> 1 | (1,2.50,"a b") | 1 | a b
--> 2 | (3,,"q""r") | 3 | q"r
--> 3 | NULL | NULL | NULL
SELECT id FROM places WHERE (p).x = 3;
--> [id int4]
--> 2
SELECT id FROM places WHERE p = ROW(1, 2.5, 'a b')::place;
--> [id int4]
--> 1
UPDATE places SET p.x = 9 WHERE id = 1;
--> UPDATE 1
SELECT p FROM places WHERE id = 1;
--> [p user-defined]
--> (9,2.50,"a b")
CREATE TABLE lists (id int PRIMARY KEY, a int[], t text[]);
--> CREATE TABLE
INSERT INTO lists VALUES (1, '{1,2,3}', '{a,b}'), (2, NULL, '{}');
--> INSERT 0 2
UPDATE lists SET a[2] = 20, t[4] = 'z' WHERE id = 1;
--> UPDATE 1
UPDATE lists SET a[1:2] = '{7,8}';
--> UPDATE 2
SELECT id, a, t, a[2:3], a[:1], t[2:] FROM lists ORDER BY id;
--> [id int4 | a int4[] | t text[] | a int4[] | a int4[] | t text[]]
--> 1 | {7,8,3} | {a,b,NULL,z} | {8,3} | {7} | {b,NULL,z}
--> 2 | {7,8} | {} | {8} | {7} | {}
SELECT a || '{4}', a || 4, '{0}' || a, a || NULL FROM lists ORDER BY id;
--> [?column? int4[] | ?column? int4[] | ?column? int4[] | ?column? int4[]]
--> {7,8,3,4} | {7,8,3,4} | {0,7,8,3} | {7,8,3}
--> {7,8,4} | {7,8,4} | {0,7,8} | {7,8}
CREATE EXTENSION IF NOT EXISTS plpgsql;
--> CREATE EXTENSION
CREATE EXTENSION nonsense;
--> ERROR 0A000: extension "nonsense" is not available
