-- Functions that return rows, with an omitted argument, a NULL step or an empty range.
SELECT alias, token, lexemes FROM ts_debug('The foxes');
--> [alias text | token text | lexemes text[]]
--> asciiword | The | {}
--> asciiword | foxes | {fox}
--> blank | " " | NULL
SELECT * FROM generate_series(2, 1, NULL);
--> [generate_series int4]
SELECT a, b, step, (SELECT count(*) FROM generate_series(a, b, step))
  FROM (VALUES (2, 1, 2), (1, 2, -2), (1, 5, 2), (5, 2, -2), (1, 1, NULL)) t (a, b, step);
--> [a int4 | b int4 | step int4 | count int8]
--> 1 | 1 | NULL | 0
--> 1 | 2 | -2 | 0
--> 1 | 5 | 2 | 3
--> 2 | 1 | 2 | 0
--> 5 | 2 | -2 | 2
SELECT a, n FROM (VALUES (2, 1), (3, 6)) t (a, b), generate_series(a, b, 2) n;
--> [a int4 | n int4]
--> 3 | 3
--> 3 | 5
