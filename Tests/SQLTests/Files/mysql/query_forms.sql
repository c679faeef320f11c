CREATE TABLE item (id int PRIMARY KEY, shelf int DEFAULT 7, name varchar(9) DEFAULT 'none', price decimal(5,2) NOT NULL);
--> OK
INSERT INTO item VALUES (1, 1, 'awl', 1.5), (2, 1, 'Bolt', 2.25), (3, 5, 'clip', 4), (4, NULL, NULL, 9);
--> OK, 4 affected
-- HAVING prefers a grouped column to an alias, and a computed value to another column.
SELECT id * 0 AS id FROM item GROUP BY id HAVING id > 2;
--> [id int]
--> 0
--> 0
SELECT count(*) AS shelf FROM item GROUP BY item.shelf HAVING shelf = 1;
--> [shelf int]
--> 2
SELECT shelf + 1 AS next FROM item GROUP BY next HAVING next = 2;
--> [next int]
--> 2
SELECT id, 2 AS id FROM item HAVING id = 2;
--> [id int | id int]
--> 1 | 2
--> 2 | 2
--> 3 | 2
--> 4 | 2
-- A subquery sees the earlier aliases of the select list.
SELECT id + 1 AS next, (SELECT name FROM item other WHERE other.id = next) AS name FROM item;
--> [next int | name text]
--> 2 | Bolt
--> 3 | clip
--> 4 | NULL
--> 5 | NULL
SELECT max(id) AS top, (SELECT top) AS again FROM item;
--> ERROR 1247 42S22: Reference 'top' not supported (reference to group function)
-- Subqueries as rows.
SELECT (SELECT id, name FROM item WHERE id = 2) = (2, 'bolt') AS a, (SELECT 1, 2) < (SELECT 1, 3) AS b;
--> [a int | b int]
--> 1 | 1
SELECT (SELECT id, name FROM item WHERE id = 9) <=> (NULL, NULL) AS a;
--> [a int]
--> 1
SELECT id FROM item WHERE (SELECT id, 1) IN (SELECT id, shelf FROM item);
--> [id int]
--> 1
--> 2
SELECT (SELECT id, name FROM item) = (2, 'bolt') AS a;
--> ERROR 1242 21000: Subquery returns more than 1 row
SELECT (SELECT 1, 2) AS a;
--> ERROR 1241 21000: Operand should contain 1 column(s)
-- VALUES as a subquery.
SELECT id, (VALUES (8)) AS eight FROM item WHERE id IN (VALUES (1), (3));
--> [id int | eight int]
--> 1 | 8
--> 3 | 8
SELECT 1 AS n UNION (VALUES (2), (3) ORDER BY 1 DESC LIMIT 1) ORDER BY 1;
--> [n int]
--> 1
--> 3
INSERT INTO item (id, price) VALUES (4, 9) ON DUPLICATE KEY UPDATE price = (VALUES (price));
--> OK
-- Nested joins without parentheses, and predicates in a row.
SELECT a.id, c.id FROM item a LEFT JOIN item b JOIN item c ON c.shelf = b.id ON a.id = b.id;
--> [id int | id int]
--> 1 | 1
--> 1 | 2
--> 2 | NULL
--> 3 | NULL
--> 4 | NULL
SELECT 5 LIKE 5 IN (1) AS a, 2 BETWEEN 1 AND 3 IN (3) AS b, \N IS NULL AS c, 1 /*M!50701 + 1 */ /*!50701 + 5 */ AS d;
--> [a int | b int | c int | d int]
--> 1 | 0 | 1 | 2
-- The names of WITH and of windows ignore letter case.
WITH Item AS (SELECT id FROM item WHERE id < 3) SELECT item.id, sum(id) OVER W AS total FROM item WINDOW w AS (ORDER BY id) ORDER BY id;
--> [id int | total decimal]
--> 1 | 1
--> 2 | 3
-- GROUP_CONCAT.
SELECT group_concat(name ORDER BY 1 DESC) AS a, group_concat(shelf, name ORDER BY 2 DESC) AS b FROM item;
--> [a text | b text]
--> clip,Bolt,awl | 5clip,1Bolt,1awl
SELECT group_concat(name ORDER BY 2) AS a FROM item;
--> ERROR 1054 42S22: Unknown column '2' in 'ORDER BY'
SELECT group_concat(name ORDER BY name LIMIT 2) AS a, group_concat(DISTINCT shelf ORDER BY shelf SEPARATOR '+' LIMIT 1, 5) AS b FROM item;
--> [a text | b text]
--> awl,Bolt | 5
SELECT shelf, group_concat(name ORDER BY id LIMIT 1 OFFSET 1) AS a FROM item GROUP BY shelf;
--> [shelf int | a text]
--> NULL | NULL
--> 1 | Bolt
--> 5 | ""
SELECT group_concat(DISTINCT a, b) AS pairs FROM (SELECT 1 AS a, 23 AS b UNION ALL SELECT 12, 3 UNION ALL SELECT 1, 23) t;
--> [pairs text]
--> 123,123
-- Windows.
SELECT id, median(price) OVER (PARTITION BY shelf) AS a, percentile_cont(0.25) WITHIN GROUP (ORDER BY shelf DESC) OVER () AS b FROM item ORDER BY id;
--> [id int | a double | b double]
--> 1 | 1.8750000000 | 3.0000000000
--> 2 | 1.8750000000 | 3.0000000000
--> 3 | 4.0000000000 | 3.0000000000
--> 4 | 9.0000000000 | 3.0000000000
SELECT DISTINCT percentile_disc(0.5) WITHIN GROUP (ORDER BY name) OVER () AS a FROM item;
--> [a text]
--> Bolt
SELECT DISTINCT median(id / 3) OVER () AS a FROM item;
--> [a double]
--> 0.8333500000
SELECT median(name) OVER () AS a FROM item;
--> ERROR 4101 HY000: Numeric datatype is required for percentile_cont function
SELECT percentile_cont(price / 10) WITHIN GROUP (ORDER BY id) OVER () AS a FROM item;
--> ERROR 4102 HY000: Argument to the percentile_cont function is not a constant for a partition
SELECT id, lag(id, id - 2) OVER w AS a, ntile(1 + 1) OVER w AS b FROM item WINDOW w AS (ORDER BY id) ORDER BY id;
--> [id int | a int | b int]
--> 1 | 2 | 1
--> 2 | 2 | 1
--> 3 | 2 | 2
--> 4 | 2 | 2
SELECT id, sum(id) OVER (ORDER BY id ROWS BETWEEN 0 FOLLOWING AND 0 PRECEDING) AS own,
  sum(id) OVER (ORDER BY id ROWS BETWEEN 1 FOLLOWING AND 1 PRECEDING) AS nothing FROM item ORDER BY id;
--> [id int | own decimal | nothing]
--> 1 | 1 | NULL
--> 2 | 2 | NULL
--> 3 | 3 | NULL
--> 4 | 4 | NULL
SELECT sum(id) OVER (ORDER BY id ROWS BETWEEN 1 FOLLOWING AND CURRENT ROW) AS a FROM item;
--> ERROR 4014 HY000: Unacceptable combination of window frame bound specifications
-- DEFAULT() and LAST_VALUE().
SELECT default(shelf) AS a, default(name) = 'NONE' AS b, last_value(@seen := id, name) AS c FROM item WHERE id = 3;
--> [a int | b int | c text]
--> 7 | 1 | clip
SELECT @seen;
--> [@seen int]
--> 3
SELECT default(price) AS a FROM item;
--> ERROR 1364 HY000: Field 'price' doesn't have a default value
UPDATE item SET shelf = default(shelf) + 1 WHERE id = 4;
--> OK, 1 affected
INSERT INTO item (id, shelf, price) VALUES (5, price + 2, 1);
--> OK, 1 affected
SELECT id, shelf FROM item WHERE id > 3;
--> [id int | shelf int]
--> 4 | 8
--> 5 | 2
-- FOR loops.
CREATE FUNCTION digits(IN last int) RETURNS text BEGIN
    DECLARE found text DEFAULT '';
    up: FOR i IN 1..last DO
      IF i = 2 THEN ITERATE up; END IF;
      FOR j IN REVERSE 1..i DO SET found = concat(found, j); END FOR;
      IF i = 4 THEN LEAVE up; END IF;
    END FOR;
    RETURN found;
  END;
--> OK
SELECT digits(3) AS a, digits(9) AS b, digits(0) AS c;
--> [a text | b text | c text]
--> 1321 | 13214321 | ""
SELECT digits(NULL) AS d;
--> ERROR 1048 23000: Column '[target_bound]' cannot be null
-- A view outlives its function.
CREATE VIEW counted AS SELECT digits(1) AS a;
--> OK
DROP FUNCTION digits;
--> OK
SELECT * FROM counted;
--> ERROR 1356 HY000: View 'compat.counted' references invalid table(s) or column(s) or function(s) or definer/invoker of view lack rights to 
CREATE FUNCTION digits(last int) RETURNS text RETURN 'new';
--> OK
SELECT * FROM counted;
--> [a text]
--> new
-- No rows have no total.
SELECT shelf, count(*) AS n FROM item WHERE id > 9 GROUP BY shelf WITH ROLLUP;
--> [shelf | n]
SELECT max(DISTINCT shelf) OVER () AS a FROM item WHERE id < 3;
--> [a int]
--> 1
--> 1
-- A handler sees the warning of a write.
CREATE PROCEDURE restock(label text) BEGIN
    DECLARE EXIT HANDLER FOR SQLWARNING SET @outcome = 'warned';
    UPDATE IGNORE item SET name = label WHERE id = 1;
    SET @outcome = 'done';
  END;
--> OK
CALL restock('a name that is too long');
--> OK, 1 affected
SELECT @outcome, name FROM item WHERE id = 1;
--> [@outcome text | name text]
--> warned | a name th
CALL restock('short');
--> OK, 1 affected
SELECT @outcome, name FROM item WHERE id = 1;
--> [@outcome text | name text]
--> done | short
