SELECT * FROM JSON_TABLE('[{"a":1,"b":[1,2],"c":[7]},{"a":"x"},{"a":null,"b":[]},{"a":[1]},{"a":true},{"a":1.6},5]', '$[*]' COLUMNS (
  n FOR ORDINALITY, a int PATH '$.a', s varchar(2) PATH '$.a' DEFAULT 'e' ON EMPTY DEFAULT 'r' ON ERROR, j json PATH '$.a',
  x int EXISTS PATH '$.a', NESTED PATH '$.b[*]' COLUMNS (k FOR ORDINALITY, b int PATH '$'),
  NESTED PATH '$.c[*]' COLUMNS (c decimal(4,1) PATH '$'))) j;
--> [n int | a int | s text | j text | x int | k int | b int | c decimal]
--> 1 | 1 | 1 | 1 | 1 | 1 | 1 | NULL
--> 1 | 1 | 1 | 1 | 1 | 2 | 2 | NULL
--> 1 | 1 | 1 | 1 | 1 | NULL | NULL | 7.0
--> 2 | 0 | x | "\"x\"" | 1 | NULL | NULL | NULL
--> 3 | NULL | NULL | null | 1 | NULL | NULL | NULL
--> 4 | NULL | r | [1] | 1 | NULL | NULL | NULL
--> 5 | 1 | tr | true | 1 | NULL | NULL | NULL
--> 6 | 2 | 1. | 1.6 | 1 | NULL | NULL | NULL
--> 7 | NULL | e | NULL | 0 | NULL | NULL | NULL
SELECT * FROM JSON_TABLE('[1,]', '$[*]' COLUMNS (a int PATH '$')) j;
--> ERROR 4038 HY000: Syntax error in JSON text in argument 1 to function 'JSON_TABLE' at position 4
SELECT * FROM JSON_TABLE('[{}]', '$[*]' COLUMNS (a int PATH '$.a' ERROR ON EMPTY)) j;
--> ERROR 4176 HY000: Field 'a' can't be set for JSON_TABLE 'j'.
SELECT * FROM JSON_TABLE('[{}]', '$[*]' COLUMNS (a int PATH '$' ERROR ON ERROR)) j;
--> ERROR 4178 HY000: Can't store an array or an object in the scalar column 'a' of JSON_TABLE 'j'.
SELECT * FROM JSON_TABLE('[1,2]', '$' COLUMNS (a int PATH '$[*]' ERROR ON ERROR)) j;
--> ERROR 4179 HY000: Can't store multiple matches of the path in the column 'a' of JSON_TABLE 'j'.
CREATE TABLE post (id int PRIMARY KEY, tags json);
--> OK
INSERT INTO post VALUES (1, '["Red", "a,\\"b", "NULL"]'), (2, '["red"]'), (3, NULL), (4, '[]');
--> OK, 4 affected
SELECT id, tag FROM post LEFT JOIN JSON_TABLE(tags, '$[*]' COLUMNS (tag text PATH '$')) AS j ON true;
--> [id int | tag text]
--> 1 | "NULL"
--> 1 | Red
--> 1 | a,"b
--> 2 | red
--> 3 | NULL
--> 4 | NULL
CREATE VIEW tagged AS SELECT id, j.* FROM post, JSON_TABLE(post.tags, '$[*]' COLUMNS (tag varchar(9) PATH '$')) j;
--> OK
SELECT lower(tag) AS name, count(*) AS n FROM tagged GROUP BY tag;
--> [name text | n int]
--> a,"b | 1
--> null | 1
--> red | 2
DELETE FROM post WHERE id IN (SELECT id FROM JSON_TABLE('[2,3]', '$[*]' COLUMNS (id int PATH '$')) j);
--> OK, 2 affected
