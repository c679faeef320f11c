-- The first rows in the order of an index whose keys allow NULL.
CREATE TABLE task (id int PRIMARY KEY, rank int, due int, size numeric, note int);
--> CREATE TABLE
CREATE INDEX ON task (rank, due, size);
--> CREATE INDEX
INSERT INTO task SELECT g, nullif(g % 3, 2), CASE WHEN g % 7 > 0 THEN g / 6 END, nullif(g % 4, 0), g FROM generate_series(1, 90) g;
--> INSERT 0 90
SELECT id FROM task ORDER BY rank, due, size, id LIMIT 3;
--> [id int4]
--> 3
--> 9
--> 6
SELECT id FROM task ORDER BY rank, due, size, id LIMIT 7 OFFSET 24;
--> [id int4]
--> 87
--> 90
--> 21
--> 42
--> 63
--> 84
--> 1
SELECT id FROM task ORDER BY rank DESC, due DESC, size DESC, id DESC LIMIT 5 OFFSET 2;
--> [id int4]
--> 14
--> 77
--> 86
--> 89
--> 80
SELECT id FROM task ORDER BY rank, due, size, id LIMIT 5 OFFSET 87;
--> [id int4]
--> 14
--> 35
--> 56
SELECT id FROM task ORDER BY rank, due, size, id LIMIT 0;
--> [id int4]
SELECT rank, due FROM task WHERE note > 60 ORDER BY rank, due LIMIT 11;
--> [rank int4 | due int4]
--> 0 | 11
--> 0 | 11
--> 0 | 12
--> 0 | 12
--> 0 | 13
--> 0 | 13
--> 0 | 14
--> 0 | 15
--> 0 | NULL
--> 0 | NULL
--> 1 | 10
SELECT rank, due FROM task WHERE (rank, due) > (0, 13) ORDER BY rank, due LIMIT 4;
--> [rank int4 | due int4]
--> 0 | 14
--> 0 | 15
--> 1 | 0
--> 1 | 0
SELECT rank, due FROM task WHERE (rank, due) < (1, 1) ORDER BY rank DESC, due DESC LIMIT 7;
--> [rank int4 | due int4]
--> 1 | 0
--> 1 | 0
--> 0 | NULL
--> 0 | NULL
--> 0 | NULL
--> 0 | NULL
--> 0 | 15
PREPARE page (int, int) AS SELECT rank, due FROM task ORDER BY rank, due LIMIT $1 OFFSET $2;
--> PREPARE
EXECUTE page(2, NULL);
--> [rank int4 | due int4]
--> 0 | 0
--> 0 | 1
EXECUTE page(NULL, 88);
--> [rank int4 | due int4]
--> NULL | NULL
--> NULL | NULL
EXECUTE page(2, -1);
--> ERROR 2201X: OFFSET must not be negative
-- An integer key beside other numbers.
SELECT count(*) FILTER (WHERE id = 7) AS seven, count(*) FROM task WHERE id IN (7.0, 8.5);
--> [seven int8 | count int8]
--> 1 | 1
SELECT count(*) FROM task WHERE id < 7.5 AND id > -0.5;
--> [count int8]
--> 7
SELECT count(*) FROM task WHERE id < 'NaN'::numeric AND id > '-Infinity'::numeric;
--> [count int8]
--> 90
SELECT count(*) FROM task WHERE id < 'NaN'::float8 AND id > '-Infinity'::float8;
--> [count int8]
--> 90
SELECT count(*) FROM task WHERE id < 1e40 AND id >= 89.0::float8;
--> [count int8]
--> 2
-- Only the chosen branch of CASE bounds a key.
PREPARE chosen (int, int) AS SELECT count(*) FROM task WHERE CASE WHEN $1 = 0 THEN true WHEN $1 = 1 THEN id = 9 / $2 ELSE rank = $2 END;
--> PREPARE
EXECUTE chosen(0, 1);
--> [count int8]
--> 90
EXECUTE chosen(1, 3);
--> [count int8]
--> 1
EXECUTE chosen(NULL, 0);
--> [count int8]
--> 30
-- An aggregate belongs to the query whose columns order it.
SELECT (SELECT string_agg(o.id::text, ',' ORDER BY i.id) FROM task i WHERE i.id < 3) FROM task o WHERE o.id < 3;
--> [string_agg text]
--> 1,1
--> 2,2
SELECT (SELECT sum(o.id ORDER BY i.id) FROM task i WHERE i.id < 3) FROM task o WHERE o.id < 3;
--> [sum int8]
--> 2
--> 4
