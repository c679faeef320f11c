-- Users' functions that take any range or multirange.
CREATE FUNCTION width(anyrange) RETURNS anyelement LANGUAGE sql AS 'SELECT upper($1) - lower($1)';
--> CREATE FUNCTION
CREATE FUNCTION width(anymultirange) RETURNS anyelement LANGUAGE sql AS 'SELECT lower($1) - upper($1)';
--> CREATE FUNCTION
SELECT width(int4range(1, 5)), width(numrange(1.5, 4)), width('{[1,3),[7,9)}'::int8multirange);
--> [width int4 | width numeric | width int8]
--> 4 | 2.5 | -8
SELECT width(1);
--> ERROR 42883: function width(integer) does not exist
SELECT width('[1,2)');
--> ERROR 42725: function width(unknown) is not unique
CREATE FUNCTION bounds(r anyrange, extra anyelement) RETURNS anyarray LANGUAGE plpgsql AS
  'BEGIN RETURN ARRAY[lower(r), upper(r), extra]; END';
--> CREATE FUNCTION
SELECT bounds(daterange('2025-01-01', '2025-02-01'), '2025-03-01'), bounds(int4range(1, 2), 3);
--> [bounds date[] | bounds int4[]]
--> {2025-01-01,2025-02-01,2025-03-01} | {1,2,3}
SELECT bounds(int4range(1, 2), 3.5);
--> ERROR 42883: function bounds(int4range, numeric) does not exist
SELECT bounds(numrange(1, 2), 3);
--> ERROR 42883: function bounds(numrange, integer) does not exist
SELECT bounds('[1,2)', 3);
--> ERROR 42804: could not determine polymorphic type anyrange because input has type unknown
CREATE FUNCTION holds(anycompatiblerange, anycompatible) RETURNS anycompatible LANGUAGE sql AS 'SELECT $2 WHERE $1 @> $2';
--> CREATE FUNCTION
SELECT holds(numrange(1, 5), 3), holds(int8range(1, 2), 3);
--> [holds numeric | holds int8]
--> 3 | NULL
SELECT holds(int4range(1, 5), 3.5);
--> ERROR 42883: function holds(int4range, numeric) does not exist
CREATE FUNCTION several(anyrange) RETURNS anymultirange LANGUAGE sql AS 'SELECT multirange($1)';
--> CREATE FUNCTION
CREATE FUNCTION span(m anycompatiblemultirange, OUT whole anycompatiblerange, OUT low anycompatible) LANGUAGE sql AS
  'SELECT range_merge(m), lower(m)';
--> CREATE FUNCTION
SELECT several(int4range(1, 3))::text, pg_typeof(several(numrange(1, 3)))::text;
--> [several text | pg_typeof text]
--> {[1,3)} | nummultirange
SELECT * FROM span('{[1,3),[7,9)}'::int4multirange);
--> [whole int4range | low int4]
--> [1,9) | 1
CREATE FUNCTION joined(anyrange, anyrange) RETURNS anyrange LANGUAGE sql STRICT AS 'SELECT range_merge($1, $2)';
--> CREATE FUNCTION
SELECT joined('[7,9)', int4range(1, 3));
--> [joined int4range]
--> [1,9)
SELECT joined(int8range(7, 9), int4range(1, 3));
--> ERROR 42883: function joined(int8range, int4range) does not exist
CREATE AGGREGATE hull(anyrange) (sfunc = joined, stype = anyrange);
--> CREATE AGGREGATE
CREATE AGGREGATE extent(int4range) (sfunc = joined, stype = int4range, finalfunc = width);
--> CREATE AGGREGATE
CREATE TABLE stay (id int PRIMARY KEY, nights int4range CHECK (width(nights) < 10));
--> CREATE TABLE
INSERT INTO stay VALUES (1, '[1,3)'), (2, '[8,12)'), (3, NULL);
--> INSERT 0 3
INSERT INTO stay VALUES (4, '[1,30)');
--> ERROR 23514: new row for relation "stay" violates check constraint "stay_nights_check"
SELECT hull(nights), extent(nights), sum(width(nights)) FROM stay;
--> [hull int4range | extent int4 | sum int8]
--> [1,12) | 11 | 6
CREATE FUNCTION open(anyelement) RETURNS anyrange LANGUAGE sql AS 'SELECT NULL';
--> ERROR 42P13: cannot determine result data type
CREATE TABLE never (r anyrange);
--> ERROR 42P16: column "r" has pseudo-type anyrange
-- differs: no pseudo-type is looked up for a column
--< ERROR 42704: type "anyrange" cannot be used here
SELECT pg_get_function_arguments('bounds'::regproc), pg_get_function_result('several'::regproc);
--> [pg_get_function_arguments text | pg_get_function_result text]
--> r anyrange, extra anyelement | anymultirange
DROP FUNCTION width(anymultirange);
--> DROP FUNCTION
