-- Joins, aggregates, subqueries, sets, windows and orders over small tables.
CREATE TABLE authors (id int PRIMARY KEY, name text NOT NULL, country char(2), born int);
--> CREATE TABLE
CREATE TABLE books (id int PRIMARY KEY, author int, title text, price numeric(6,2), published date, genre varchar(10));
--> CREATE TABLE
CREATE TABLE sales (id int PRIMARY KEY, book int, quantity int, day date);
--> CREATE TABLE
INSERT INTO authors VALUES (1, 'Le Guin', 'US', 1929), (2, 'Lem', 'PL', 1921), (3, 'Strugatsky', 'RU', 1925), (4, 'Butler', 'US', 1947), (5, 'Nobody', NULL, NULL);
--> INSERT 0 5
INSERT INTO books VALUES (1, 1, 'The Dispossessed', 9.99, '1974-05-01', 'novel'), (2, 1, 'Earthsea', 12.50, '1968-11-01', 'fantasy'), (3, 2, 'Solaris', 8.00, '1961-06-01', 'novel'),
  (4, 2, 'Cyberiad', 7.25, '1965-01-01', 'stories'), (5, 3, 'Roadside Picnic', 10.00, '1972-01-01', 'novel'), (6, 4, 'Kindred', NULL, '1979-06-01', 'novel'), (7, NULL, 'Beowulf', 5.00, NULL, NULL);
--> INSERT 0 7
INSERT INTO sales SELECT n, n % 8, n % 5, date '2024-01-01' + n FROM generate_series(1, 40) n;
--> INSERT 0 40
SELECT a.name, b.title FROM authors a JOIN books b ON b.author = a.id ORDER BY 1, 2;
--> [name text | title text]
--> Butler | Kindred
--> Le Guin | Earthsea
--> Le Guin | The Dispossessed
--> Lem | Cyberiad
--> Lem | Solaris
--> Strugatsky | Roadside Picnic
SELECT a.name, b.title FROM authors a LEFT JOIN books b ON b.author = a.id AND b.price > 9 ORDER BY 1, 2;
--> [name text | title text]
--> Butler | NULL
--> Le Guin | Earthsea
--> Le Guin | The Dispossessed
--> Lem | NULL
--> Nobody | NULL
--> Strugatsky | Roadside Picnic
SELECT a.name, b.title FROM authors a RIGHT JOIN books b ON b.author = a.id ORDER BY 2;
--> [name text | title text]
--> NULL | Beowulf
--> Lem | Cyberiad
--> Le Guin | Earthsea
--> Butler | Kindred
--> Strugatsky | Roadside Picnic
--> Lem | Solaris
--> Le Guin | The Dispossessed
SELECT a.name, b.title FROM authors a FULL JOIN books b ON b.author = a.id WHERE a.id IS NULL OR b.id IS NULL ORDER BY 1, 2;
--> [name text | title text]
--> Nobody | NULL
--> NULL | Beowulf
SELECT count(*) FROM authors CROSS JOIN books, sales WHERE sales.book = books.id;
--> [count int8]
--> 175
SELECT * FROM authors NATURAL JOIN (SELECT id, title FROM books) b ORDER BY id;
--> [id int4 | name text | country char(2) | born int4 | title text]
--> 1 | Le Guin | US | 1929 | The Dispossessed
--> 2 | Lem | PL | 1921 | Earthsea
--> 3 | Strugatsky | RU | 1925 | Solaris
--> 4 | Butler | US | 1947 | Cyberiad
--> 5 | Nobody | NULL | NULL | Roadside Picnic
SELECT id, name, title FROM authors JOIN books USING (id) ORDER BY id;
--> [id int4 | name text | title text]
--> 1 | Le Guin | The Dispossessed
--> 2 | Lem | Earthsea
--> 3 | Strugatsky | Solaris
--> 4 | Butler | Cyberiad
--> 5 | Nobody | Roadside Picnic
SELECT x.name, y.name FROM authors x JOIN authors y ON x.country = y.country AND x.id < y.id;
--> [name text | name text]
--> Le Guin | Butler
SELECT a.name, b.title, sum(s.quantity) FROM authors a JOIN books b ON a.id = b.author LEFT JOIN sales s ON s.book = b.id GROUP BY a.name, b.title ORDER BY 3 DESC, 2;
--> [name text | title text | sum int8]
--> Lem | Cyberiad | 10
--> Le Guin | Earthsea | 10
--> Butler | Kindred | 10
--> Strugatsky | Roadside Picnic | 10
--> Lem | Solaris | 10
--> Le Guin | The Dispossessed | 10
SELECT count(*), count(price), sum(price), avg(price), min(title), max(published) FROM books;
--> [count int8 | count int8 | sum numeric | avg numeric | min text | max date]
--> 7 | 6 | 52.74 | 8.7900000000000000 | Beowulf | 1979-06-01
SELECT count(*), sum(price), max(title), array_agg(id), string_agg(title, ',') FROM books WHERE false;
--> [count int8 | sum numeric | max text | array_agg int4[] | string_agg text]
--> 0 | NULL | NULL | NULL | NULL
SELECT genre, count(*), avg(price) FROM books GROUP BY genre ORDER BY genre NULLS FIRST;
--> [genre varchar(10) | count int8 | avg numeric]
--> NULL | 1 | 5.0000000000000000
--> fantasy | 1 | 12.5000000000000000
--> novel | 4 | 9.3300000000000000
--> stories | 1 | 7.2500000000000000
SELECT extract(year from published)::int / 10 * 10 AS decade, count(*) FROM books GROUP BY decade ORDER BY decade;
--> [decade int4 | count int8]
--> 1960 | 3
--> 1970 | 3
--> NULL | 1
SELECT author, count(*) FROM books GROUP BY author HAVING count(*) > 1 ORDER BY author;
--> [author int4 | count int8]
--> 1 | 2
--> 2 | 2
SELECT count(DISTINCT genre), sum(DISTINCT quantity) FROM books JOIN sales ON books.id = sales.book;
--> [count int8 | sum int8]
--> 3 | 10
SELECT string_agg(title, '; ' ORDER BY price DESC NULLS LAST, id) FROM books;
--> [string_agg text]
--> Earthsea; Roadside Picnic; The Dispossessed; Solaris; Cyberiad; Beowulf; Kindred
SELECT array_agg(genre ORDER BY id), jsonb_agg(id ORDER BY id DESC) FROM books;
--> [array_agg varchar[] | jsonb_agg jsonb]
--> {novel,fantasy,novel,stories,novel,novel,NULL} | [7, 6, 5, 4, 3, 2, 1]
SELECT count(*) FILTER (WHERE price > 8), bool_and(price > 1), bool_or(price > 10), every(id > 0), stddev(price), variance(id) FROM books;
--> [count int8 | bool_and bool | bool_or bool | every bool | stddev numeric | variance numeric]
--> 3 | t | t | t | 2.6087544920900472 | 4.6666666666666667
SELECT title FROM books WHERE author IN (SELECT id FROM authors WHERE country = 'US') ORDER BY title;
--> [title text]
--> Earthsea
--> Kindred
--> The Dispossessed
SELECT name FROM authors a WHERE NOT EXISTS (SELECT 1 FROM books WHERE author = a.id);
--> [name text]
--> Nobody
SELECT name, (SELECT max(price) FROM books WHERE author = a.id) AS dearest FROM authors a ORDER BY name;
--> [name text | dearest numeric]
--> Butler | NULL
--> Le Guin | 12.50
--> Lem | 8.00
--> Nobody | NULL
--> Strugatsky | 10.00
SELECT title FROM books WHERE price > ALL (SELECT price FROM books WHERE genre = 'novel' AND price IS NOT NULL);
--> [title text]
--> Earthsea
SELECT title FROM books WHERE author NOT IN (SELECT author FROM books WHERE price > 9) ORDER BY 1;
--> [title text]
--> Cyberiad
--> Kindred
--> Solaris
SELECT title FROM books WHERE (author, genre) IN (SELECT author, genre FROM books WHERE price < 9) ORDER BY 1;
--> [title text]
--> Cyberiad
--> Solaris
SELECT name FROM authors WHERE id = (SELECT author FROM books);
--> ERROR 21000: more than one row returned by a subquery used as an expression
SELECT (SELECT title FROM books WHERE id = 99), ARRAY(SELECT id FROM books ORDER BY id DESC);
--> [title text | array int4[]]
--> NULL | {7,6,5,4,3,2,1}
SELECT a.name, total FROM authors a JOIN (SELECT author, sum(price) AS total FROM books GROUP BY author) t ON t.author = a.id ORDER BY total DESC;
--> [name text | total numeric]
--> Butler | NULL
--> Le Guin | 22.49
--> Lem | 15.25
--> Strugatsky | 10.00
WITH dear AS (SELECT * FROM books WHERE price >= 8), names AS (SELECT id, name FROM authors) SELECT title, name FROM dear JOIN names ON names.id = dear.author ORDER BY title;
--> [title text | name text]
--> Earthsea | Le Guin
--> Roadside Picnic | Strugatsky
--> Solaris | Lem
--> The Dispossessed | Le Guin
WITH RECURSIVE tree (n, path) AS (VALUES (1, '1') UNION ALL SELECT n + 1, path || '.' || n + 1 FROM tree WHERE n < 5) SELECT * FROM tree ORDER BY n;
--> [n int4 | path text]
--> 1 | 1
--> 2 | 1.2
--> 3 | 1.2.3
--> 4 | 1.2.3.4
--> 5 | 1.2.3.4.5
SELECT genre FROM books WHERE id < 5 UNION SELECT country FROM authors ORDER BY 1;
--> [genre varchar]
--> PL
--> RU
--> US
--> fantasy
--> novel
--> stories
--> NULL
SELECT id FROM authors UNION ALL SELECT id FROM books ORDER BY 1 LIMIT 5 OFFSET 3;
--> [id int4]
--> 2
--> 3
--> 3
--> 4
--> 4
SELECT id FROM books INTERSECT SELECT id FROM authors EXCEPT SELECT 3 ORDER BY 1;
--> [id int4]
--> 1
--> 2
--> 4
--> 5
SELECT 1 UNION SELECT 2.5 UNION SELECT NULL ORDER BY 1;
--> [?column? numeric]
--> 1
--> 2.5
--> NULL
SELECT DISTINCT genre FROM books ORDER BY genre;
--> [genre varchar(10)]
--> fantasy
--> novel
--> stories
--> NULL
SELECT DISTINCT ON (author) author, title FROM books ORDER BY author, price DESC;
--> [author int4 | title text]
--> 1 | Earthsea
--> 2 | Solaris
--> 3 | Roadside Picnic
--> 4 | Kindred
--> NULL | Beowulf
SELECT title, price FROM books ORDER BY price DESC NULLS LAST, title LIMIT 3;
--> [title text | price numeric(6,2)]
--> Earthsea | 12.50
--> Roadside Picnic | 10.00
--> The Dispossessed | 9.99
SELECT title FROM books ORDER BY lower(title) DESC OFFSET 2 ROWS FETCH NEXT 2 ROWS ONLY;
--> [title text]
--> Roadside Picnic
--> Kindred
SELECT title, length(title) AS size FROM books ORDER BY size, title;
--> [title text | size int4]
--> Beowulf | 7
--> Kindred | 7
--> Solaris | 7
--> Cyberiad | 8
--> Earthsea | 8
--> Roadside Picnic | 15
--> The Dispossessed | 16
SELECT title, price, rank() OVER (ORDER BY price), sum(price) OVER (PARTITION BY author ORDER BY id), row_number() OVER w FROM books WINDOW w AS (ORDER BY title) ORDER BY id;
--> [title text | price numeric(6,2) | rank int8 | sum numeric | row_number int8]
--> The Dispossessed | 9.99 | 4 | 9.99 | 7
--> Earthsea | 12.50 | 6 | 22.49 | 3
--> Solaris | 8.00 | 3 | 8.00 | 6
--> Cyberiad | 7.25 | 2 | 15.25 | 2
--> Roadside Picnic | 10.00 | 5 | 10.00 | 5
--> Kindred | NULL | 7 | NULL | 4
--> Beowulf | 5.00 | 1 | 5.00 | 1
SELECT id, lag(title) OVER (ORDER BY id), lead(id, 2, 0) OVER (ORDER BY id), first_value(title) OVER (ORDER BY id DESC), ntile(3) OVER (ORDER BY id) FROM books ORDER BY id;
--> [id int4 | lag text | lead int4 | first_value text | ntile int4]
--> 1 | NULL | 3 | Beowulf | 1
--> 2 | The Dispossessed | 4 | Beowulf | 1
--> 3 | Earthsea | 5 | Beowulf | 1
--> 4 | Solaris | 6 | Beowulf | 2
--> 5 | Cyberiad | 7 | Beowulf | 2
--> 6 | Roadside Picnic | 0 | Beowulf | 3
--> 7 | Kindred | 0 | Beowulf | 3
SELECT id, avg(quantity) OVER (ORDER BY id ROWS BETWEEN 2 PRECEDING AND CURRENT ROW), count(*) OVER () FROM sales ORDER BY id LIMIT 6;
--> [id int4 | avg numeric | count int8]
--> 1 | 1.00000000000000000000 | 40
--> 2 | 1.5000000000000000 | 40
--> 3 | 2.0000000000000000 | 40
--> 4 | 3.0000000000000000 | 40
--> 5 | 2.3333333333333333 | 40
--> 6 | 1.6666666666666667 | 40
SELECT s.day, b.title FROM sales s JOIN books b ON b.id = s.book WHERE s.day BETWEEN '2024-01-05' AND '2024-01-12' AND s.quantity > 1 ORDER BY s.day;
--> [day date | title text]
--> 2024-01-05 | Cyberiad
--> 2024-01-08 | Beowulf
--> 2024-01-10 | The Dispossessed
SELECT b.* FROM books b WHERE b.title LIKE '%e%' AND b.published < '1970-01-01' ORDER BY b.id;
--> [id int4 | author int4 | title text | price numeric(6,2) | published date | genre varchar(10)]
--> 2 | 1 | Earthsea | 12.50 | 1968-11-01 | fantasy
--> 4 | 2 | Cyberiad | 7.25 | 1965-01-01 | stories
SELECT count(*) FROM sales WHERE book = ANY (ARRAY[1, 2, 3]) AND quantity <> ALL ('{0,1}');
--> [count int8]
--> 9
SELECT greatest(min(id), 3), least(max(price), 9.5), greatest(max(price), 1), CASE WHEN count(*) > 2 THEN 'many' END FROM books;
--> [greatest int4 | least numeric | greatest numeric | case text]
--> 3 | 9.5 | 12.50 | many
SELECT string_agg(title, ',' ORDER BY id DESC), array_agg(id ORDER BY title) FROM books;
--> [string_agg text | array_agg int4[]]
--> Beowulf,Kindred,Roadside Picnic,Cyberiad,Solaris,Earthsea,The Dispossessed | {7,4,2,6,5,3,1}
SELECT author, array_agg(id ORDER BY id), array_agg(id ORDER BY id DESC) FROM books GROUP BY author ORDER BY author;
--> [author int4 | array_agg int4[] | array_agg int4[]]
--> 1 | {1,2} | {2,1}
--> 2 | {3,4} | {4,3}
--> 3 | {5} | {5}
--> 4 | {6} | {6}
--> NULL | {7} | {7}
SELECT count(*) FROM sales s WHERE EXISTS (SELECT 1 FROM books b WHERE lower(b.title) = lower(b.title) AND b.author = s.quantity AND s.id > 3);
--> [count int8]
--> 29
SELECT s.id, (SELECT max(b.title) FROM books b WHERE b.author = s.quantity) FROM sales s WHERE s.id < 6 ORDER BY 1;
--> [id int4 | max text]
--> 1 | The Dispossessed
--> 2 | Solaris
--> 3 | Roadside Picnic
--> 4 | Kindred
--> 5 | NULL
SELECT count(*) FROM books b FULL JOIN sales s ON s.quantity = b.author;
--> [count int8]
--> 57
SELECT count(*) FROM books b RIGHT JOIN sales s ON s.quantity = b.author AND b.price > 8;
--> [count int8]
--> 48
SELECT (date '2024-01-01', interval '3 days') OVERLAPS (date '2024-01-03', date '2024-02-01'), interval '3' month, interval '10:20' minute to second, make_interval(days => 1);
--> [overlaps bool | interval interval(196607) | interval interval(402718719) | make_interval interval]
--> t | 3 mons | 00:10:20 | 1 day
SELECT count(*) FROM books GROUP BY ();
--> [count int8]
--> 7
CREATE VIEW catalogue AS SELECT b.title, a.name AS author FROM books b LEFT JOIN authors a ON a.id = b.author;
--> CREATE VIEW
SELECT * FROM catalogue WHERE author LIKE 'L%' ORDER BY title;
--> [title text | author text]
--> Cyberiad | Lem
--> Earthsea | Le Guin
--> Solaris | Lem
--> The Dispossessed | Le Guin
SELECT * FROM authors FOR UPDATE;
--> [id int4 | name text | country char(2) | born int4]
--> 1 | Le Guin | US | 1929
--> 2 | Lem | PL | 1921
--> 3 | Strugatsky | RU | 1925
--> 4 | Butler | US | 1947
--> 5 | Nobody | NULL | NULL
TABLE authors ORDER BY id DESC LIMIT 2;
--> [id int4 | name text | country char(2) | born int4]
--> 5 | Nobody | NULL | NULL
--> 4 | Butler | US | 1947
DROP VIEW catalogue;
--> DROP VIEW
DROP TABLE authors, books, sales;
--> DROP TABLE
CREATE TABLE sales (id int PRIMARY KEY, region text, kind int, amount numeric);
--> CREATE TABLE
INSERT INTO sales VALUES (1, 'n', 1, 5), (2, 'n', 2, 5.5), (3, 's', 1, 7), (4, NULL, 2, 7), (5, 's', 1, 9);
--> INSERT 0 5
SELECT a.id, b.id FROM sales a LEFT JOIN LATERAL (SELECT id FROM sales WHERE id > a.id ORDER BY id LIMIT 2) b ON true ORDER BY 1, 2;
--> [id int4 | id int4]
--> 1 | 2
--> 1 | 3
--> 2 | 3
--> 2 | 4
--> 3 | 4
--> 3 | 5
--> 4 | 5
--> 5 | NULL
SELECT a.id, s.n, u.m FROM sales a, LATERAL (SELECT a.id + 1 AS n) s, abs(a.id - 3) u(m) WHERE s.n > 3 ORDER BY 1;
--> [id int4 | n int4 | m int4]
--> 3 | 4 | 0
--> 4 | 5 | 1
--> 5 | 6 | 2
SELECT * FROM sales a RIGHT JOIN LATERAL (SELECT a.id) s ON true;
--> ERROR 42P10: invalid reference to FROM-clause entry for table "a"
SELECT region, kind, sum(amount), grouping(region, kind) FROM sales GROUP BY CUBE (region, kind) ORDER BY 4, 1, 2;
--> [region text | kind int4 | sum numeric | grouping int4]
--> n | 1 | 5 | 0
--> n | 2 | 5.5 | 0
--> s | 1 | 16 | 0
--> NULL | 2 | 7 | 0
--> n | NULL | 10.5 | 1
--> s | NULL | 16 | 1
--> NULL | NULL | 7 | 1
--> NULL | 1 | 21 | 2
--> NULL | 2 | 12.5 | 2
--> NULL | NULL | 33.5 | 3
SELECT coalesce(region, 'all'), count(*) FROM sales GROUP BY ROLLUP (region) HAVING count(*) > 1 ORDER BY 2, 1;
--> [coalesce text | count int8]
--> n | 2
--> s | 2
--> all | 5
SELECT region, kind, count(*), rank() OVER (ORDER BY count(*) DESC) FROM sales GROUP BY GROUPING SETS ((region), (kind), ()) ORDER BY 4, 1, 2;
--> [region text | kind int4 | count int8 | rank int8]
--> NULL | NULL | 5 | 1
--> NULL | 1 | 3 | 2
--> n | NULL | 2 | 3
--> s | NULL | 2 | 3
--> NULL | 2 | 2 | 3
--> NULL | NULL | 1 | 6
SELECT region, amount FROM sales GROUP BY ROLLUP (region);
--> ERROR 42803: column "sales.amount" must appear in the GROUP BY clause or be used in an aggregate function
SELECT amount FROM sales ORDER BY amount OFFSET 1 FETCH FIRST 2 ROWS WITH TIES;
--> [amount numeric]
--> 5.5
--> 7
--> 7
SELECT percentile_cont(0.25) WITHIN GROUP (ORDER BY id), percentile_disc(ARRAY[0.5, 1]) WITHIN GROUP (ORDER BY amount DESC) FROM sales;
--> [percentile_cont float8 | percentile_disc numeric[]]
--> 2 | {7,5}
SELECT region, mode() WITHIN GROUP (ORDER BY kind) FILTER (WHERE id > 1) FROM sales GROUP BY region ORDER BY 1;
--> [region text | mode int4]
--> n | 2
--> s | 1
--> NULL | 2
SELECT percentile_cont(2) WITHIN GROUP (ORDER BY id) FROM sales;
--> ERROR 22003: percentile value 2 is not between 0 and 1
SELECT s.id, e.* FROM sales s, jsonb_each(jsonb_build_object('r', s.region, 'k', s.kind)) e WHERE s.id < 3 ORDER BY 1, 2;
--> [id int4 | key text | value jsonb]
--> 1 | k | 1
--> 1 | r | "\"n\""
--> 2 | k | 2
--> 2 | r | "\"n\""
SELECT * FROM jsonb_each_text('{"a": null, "b": "x"}') WITH ORDINALITY;
--> [key text | value text | ordinality int8]
--> a | NULL | 1
--> b | x | 2
SELECT jsonb_object_keys('[1]');
--> ERROR 22023: cannot call jsonb_object_keys on an array
SELECT * FROM json_to_recordset('[{"a": 1, "b": {"c": 2}}, {"a": 3}]') AS x (a int, b json);
--> [a int4 | b json]
--> 1 | {"c": 2}
--> 3 | NULL
SELECT regexp_matches('a1b2', '([a-z])([0-9])', 'g'), string_to_table('x,y', ',');
--> [regexp_matches text[] | string_to_table text]
--> {a,1} | x
--> {b,2} | y
SELECT regexp_split_to_table('a  b', ' +');
--> [regexp_split_to_table text]
--> a
--> b
DROP TABLE sales;
--> DROP TABLE
WITH RECURSIVE walk (n) AS (SELECT 1 UNION ALL SELECT b FROM walk JOIN edge ON a = n) SEARCH BREADTH FIRST BY n SET place CYCLE n SET again USING path,
  edge (a, b) AS (VALUES (1, 2), (1, 10), (2, 1)) SELECT n, again, path::text FROM walk ORDER BY place;
--> [n int4 | again bool | path text]
--> 1 | f | {(1)}
--> 2 | f | {(1),(2)}
--> 10 | f | {(1),(10)}
--> 1 | t | {(1),(2),(1)}
SELECT rank(3) WITHIN GROUP (ORDER BY x), dense_rank(3) WITHIN GROUP (ORDER BY x NULLS FIRST), cume_dist(3) WITHIN GROUP (ORDER BY x DESC)
  FROM (VALUES (1), (1), (3), (NULL), (7)) v (x);
--> [rank int8 | dense_rank int8 | cume_dist float8]
--> 3 | 3 | 0.6666666666666666
-- More grouping sets than SQLite takes in one UNION.
SELECT count(*) FROM (SELECT 1 FROM (VALUES (1)) v (a) GROUP BY CUBE (a, a, a, a, a, a, a, a, a)) sets;
--> [count int8]
--> 512
