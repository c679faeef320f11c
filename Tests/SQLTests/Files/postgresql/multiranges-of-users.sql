CREATE TYPE span AS RANGE (subtype = float8);
--> CREATE TYPE
CREATE TYPE idrange AS RANGE (subtype = uuid);
--> CREATE TYPE
CREATE TYPE hours AS RANGE (subtype = time, multirange_type_name = shifts);
--> CREATE TYPE
SELECT rngtypid::regtype, rngmultitypid::regtype FROM pg_range WHERE rngtypid::regtype::text IN ('span', 'idrange', 'hours') ORDER BY rngtypid;
--> [rngtypid regtype | rngmultitypid regtype]
--> span | span_multirange
--> idrange | idmultirange
--> hours | shifts
CREATE TABLE roster (id int PRIMARY KEY, open shifts);
--> CREATE TABLE
INSERT INTO roster VALUES (1, '{[08:00,12:00), [11:00,13:00), [14:00,18:00)}'), (2, shifts(hours('22:00', '23:00'), hours('06:00', '07:00'))), (3, shifts());
--> INSERT 0 3
SELECT id, open, lower(open), isempty(open), range_merge(open), open @> '08:30'::time, open && hours('06:30', '08:00') FROM roster ORDER BY id;
--> [id int4 | open user-defined | lower time | isempty bool | range_merge user-defined | ?column? bool | ?column? bool]
--> 1 | {[08:00:00,13:00:00),[14:00:00,18:00:00)} | 08:00:00 | f | [08:00:00,18:00:00) | t | f
--> 2 | {[06:00:00,07:00:00),[22:00:00,23:00:00)} | 06:00:00 | f | [06:00:00,23:00:00) | f | t
--> 3 | {} | NULL | t | empty | f | f
SELECT open - multirange(hours('09:00', '10:00')), open + '{[13:00,14:00)}' FROM roster WHERE id = 1;
--> [?column? user-defined | ?column? user-defined]
--> {[08:00:00,09:00:00),[10:00:00,13:00:00),[14:00:00,18:00:00)} | {[08:00:00,18:00:00)}
SELECT id, unnest(open) FROM roster ORDER BY 1, 2;
--> [id int4 | unnest user-defined]
--> 1 | [08:00:00,13:00:00)
--> 1 | [14:00:00,18:00:00)
--> 2 | [06:00:00,07:00:00)
--> 2 | [22:00:00,23:00:00)
SELECT range_agg(h) FROM roster, unnest(open) h;
--> [range_agg user-defined]
--> {[06:00:00,07:00:00),[08:00:00,13:00:00),[14:00:00,18:00:00),[22:00:00,23:00:00)}
DROP TYPE shifts;
--> ERROR 2BP01: cannot drop type shifts because type hours requires it
DROP TYPE hours;
--> ERROR 2BP01: cannot drop type hours because other objects depend on it
DROP TYPE span, idrange;
--> DROP TYPE
SELECT to_regtype('span_multirange'), to_regtype('idmultirange');
--> [to_regtype regtype | to_regtype regtype]
--> NULL | NULL
DROP TYPE hours CASCADE;
--> DROP TYPE
SELECT * FROM roster ORDER BY id;
--> [id int4]
--> 1
--> 2
--> 3
