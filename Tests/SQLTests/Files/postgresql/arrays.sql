-- Arrays as values, columns and rows; functions that give rows.
CREATE TABLE tagged (id int PRIMARY KEY, tags text[] NOT NULL DEFAULT '{}', scores int[], days date[]);
--> CREATE TABLE
INSERT INTO tagged VALUES (1, ARRAY['x', 'y'], '{3,4}', '{2024-02-29}'), (2, '{}', NULL, NULL), (3, '{"a b",NULL}', '{{1,2},{3,4}}', '{}');
--> INSERT 0 3
SELECT id FROM tagged WHERE 'x' = ANY (tags);
--> [id int4]
--> 1
SELECT id FROM tagged WHERE tags @> ARRAY['y'] OR scores && '{3}' ORDER BY id;
--> [id int4]
--> 1
--> 3
SELECT id, s FROM tagged, unnest(scores) s ORDER BY id, s;
--> [id int4 | s int4]
--> 1 | 3
--> 1 | 4
--> 3 | 1
--> 3 | 2
--> 3 | 3
--> 3 | 4
SELECT id, t, n FROM tagged, unnest(tags) WITH ORDINALITY AS u (t, n) ORDER BY id, n;
--> [id int4 | t text | n int8]
--> 1 | x | 1
--> 1 | y | 2
--> 3 | a b | 1
--> 3 | NULL | 2
UPDATE tagged SET tags = tags || ARRAY['z'] WHERE id = 2 RETURNING tags, tags[1], tags[2], array_length(tags, 1);
--> [tags text[] | tags text | tags text | array_length int4]
--> {z} | z | NULL | 1
--> UPDATE 1
SELECT id, scores[1], scores[2][1], days[1] FROM tagged ORDER BY id;
--> [id int4 | scores int4 | scores int4 | days date]
--> 1 | 3 | NULL | 2024-02-29
--> 2 | NULL | NULL | NULL
--> 3 | NULL | 3 | NULL
SELECT * FROM unnest(ARRAY[1, 2], ARRAY['a', 'b', 'c']);
--> [unnest int4 | unnest text]
--> 1 | a
--> 2 | b
--> NULL | c
SELECT * FROM unnest(ARRAY[1, 2], ARRAY['a', 'b']) WITH ORDINALITY AS t (x, y, n) ORDER BY x DESC;
--> [x int4 | y text | n int8]
--> 2 | b | 2
--> 1 | a | 1
SELECT * FROM ROWS FROM (generate_series(1, 3), unnest(ARRAY[1.50, 2]));
--> [generate_series int4 | unnest numeric]
--> 1 | 1.50
--> 2 | 2
--> 3 | NULL
INSERT INTO tagged (id, tags) SELECT i, ARRAY[t] FROM unnest(ARRAY[3, 4], ARRAY['new', 'newer']) u (i, t) ON CONFLICT (id) DO UPDATE SET tags = excluded.tags || tagged.tags RETURNING id, tags;
--> [id int4 | tags text[]]
--> 3 | {new,"a b",NULL}
--> 4 | {newer}
--> INSERT 0 2
SELECT ARRAY[['a', 'bc'], ['d', 'e']]::text[]::varchar[], (ARRAY[[1, 2], [3, 4]])[2][1], (ARRAY[[1, 2], [3, 4]])[3][1], ARRAY[ARRAY[1, 2], ARRAY[3, 4]];
--> [array varchar[] | array int4 | array int4 | array int4[]]
--> {{a,bc},{d,e}} | 3 | NULL | {{1,2},{3,4}}
SELECT ARRAY[[1, 2], [3]];
--> ERROR 2202E: multidimensional arrays must have array expressions with matching dimensions
SELECT 1 = ANY ('{}'::int[]), 1 = ANY (NULL::int[]), 1 <> ALL ('{}'::int[]), 2 > ALL ('{1,NULL}'::int[]), 2 > ANY ('{1,NULL}'::int[]), 'abc' LIKE ANY ('{x,a%}'::text[]), 3 = ANY (ARRAY[[1, 2], [3, 4]]);
--> [?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool | ?column? bool]
--> f | NULL | t | NULL | t | t | t
SELECT id FROM tagged WHERE id = ANY ((SELECT array_agg(g * 2) FROM generate_series(1, 10) g)::int[]) ORDER BY id;
--> [id int4]
--> 2
--> 4
SELECT count(*), generate_series(1, count(*)) FROM tagged GROUP BY id > 1 ORDER BY 1, 2;
--> [count int8 | generate_series int8]
--> 1 | 1
--> 3 | 1
--> 3 | 2
--> 3 | 3
SELECT id, row_number() OVER (ORDER BY id), unnest(ARRAY['a', 'b']) FROM tagged ORDER BY 1, 3;
--> [id int4 | row_number int8 | unnest text]
--> 1 | 1 | a
--> 1 | 1 | b
--> 2 | 2 | a
--> 2 | 2 | b
--> 3 | 3 | a
--> 3 | 3 | b
--> 4 | 4 | a
--> 4 | 4 | b
SELECT (jsonb '{"a": [1, {"b": 2}]}')['a'][1]['b'], (jsonb '{"a": 1}')['c'];
--> [jsonb jsonb | jsonb jsonb]
--> 2 | NULL
SELECT format('%s-%s', VARIADIC ARRAY['a', 'b']), concat(VARIADIC '{1,2}'::int[]);
--> [format text | concat text]
--> a-b | 12
DROP TABLE tagged;
--> DROP TABLE
-- Elements fit the type's length.
SELECT '{abcdef,xy}'::varchar(3)[], '{1.255}'::numeric(4, 2)[];
--> [varchar varchar(3)[] | numeric numeric(4,2)[]]
--> {abc,xy} | {1.26}
CREATE TABLE short_texts (id integer PRIMARY KEY, names varchar(3)[]);
--> CREATE TABLE
INSERT INTO short_texts VALUES (1, '{abc,de}');
--> INSERT 0 1
INSERT INTO short_texts VALUES (2, '{abcd}');
--> ERROR 22001: value too long for type character varying(3)
SELECT * FROM short_texts;
--> [id int4 | names varchar(3)[]]
--> 1 | {abc,de}
DROP TABLE short_texts;
--> DROP TABLE
-- Several arrays of a row side by side.
SELECT id, unnest(a), unnest(b) FROM (VALUES (1, '{1,2,3}'::integer[], '{x,NULL}'::text[]), (2, '{}', '{"y z"}')) v (id, a, b);
--> [id int4 | unnest int4 | unnest text]
--> 1 | 1 | x
--> 1 | 2 | NULL
--> 1 | 3 | NULL
--> 2 | NULL | y z
SELECT array_agg(DISTINCT a ORDER BY a DESC) FROM (SELECT ARRAY[i / 2] FROM generate_series(1, 5) i) s (a);
--> [array_agg int4[]]
--> {{2},{1},{0}}
SELECT ('{}'::integer[])[1][2][3][4][5][6][7];
--> ERROR 54000: number of array dimensions (7) exceeds the maximum allowed (6)
SELECT ('[1, "2", null]'::jsonb)[1.0];
--> ERROR 42804: subscript type numeric is not supported
SELECT 'xyz' ~ 'x(\w)(?=\1)';
--> ERROR 2201B: invalid regular expression: invalid backreference number
