-- Dynamic columns, whose bytes must be MariaDB's.
CREATE TABLE part (id int PRIMARY KEY, more blob, colour varchar(9) AS (column_get(more, 'colour' AS char)) STORED);
--> OK
INSERT INTO part (id, more) VALUES (1, column_create('colour', 'grün', 'price', -19.90, 'box', column_create('depth', 2.5e0))),
  (2, column_create(30, -300, 4, 18446744073709551615, 500, TIME '-100:02:03')), (3, ''), (4, NULL),
  (5, column_create('day', DATE '2024-02-29', 'at', '2024-02-29 10:00:00.25' AS datetime, 'for', '1:30' AS time, 'n', '7' AS int));
--> OK, 5 affected
SELECT id, colour, hex(more) a, column_list(more) b, column_json(more) c, column_check(more) d, column_exists(more, 4) e FROM part;
--> [id int | colour text | a text | b text | c text | d int | e int]
--> 1 | grün | 0403000E0000000800030064010800A301626F787072696365636F6C6F75720401000500000002006465707468000000000000044002026CA52D6772C3BC6E | `box`,`price`,`colour` | {"box":{"depth":2.5},"price":-19.90,"colour":"grün"} | 1 | 0
--> 2 | NULL | 0003000400011E0040F40157FFFFFFFFFFFFFFFF5702000030086404 | `4`,`30`,`500` | {"4":18446744073709551615,"30":-300,"500":"-100:02:03"} | 1 | 1
--> 3 | NULL | "" | "" | "" | 1 | 0
--> 4 | NULL | NULL | NULL | NULL | NULL | NULL
--> 5 | NULL | 040400090000000000010015000300A6000600D7006E6174646179666F720E5DD00F90D003000A005DD00F801700 | `n`,`at`,`day`,`for` | {"n":7,"at":"2024-02-29 10:00:00.250000","day":"2024-02-29","for":"01:30:00"} | 1 | 0
SELECT column_get(more, 'price' AS decimal(6, 1)) a, column_get(more, 'price' AS int) b, column_get(more, 'price' AS unsigned) c,
  column_get(column_get(more, 'box' AS binary), 'depth' AS double) d, column_get(more, 'colour' AS char(3)) e,
  column_get(more, 'COLOUR' AS char) f FROM part WHERE column_get(more, 'colour' AS char) = 'GRUN';
--> [a decimal | b int | c int | d double | e text | f]
--> -19.9 | -20 | 0 | 2.5 | grü | NULL
SELECT column_get(more, 'at' AS date) a, column_get(more, 'at' AS time(1)) b, column_get(more, 'day' AS datetime) c,
  column_get(more, 'at' AS decimal(20, 2)) d, column_get(more, 'for' AS int) e, column_get(more, 'n' AS date) f FROM part WHERE id = 5;
--> [a date | b time | c datetime | d decimal | e int | f]
--> 2024-02-29 | 10:00:00.2 | 2024-02-29 00:00:00 | 20240229100000.25 | 13000 | NULL
UPDATE part SET more = column_add(column_delete(more, 30), 'colour', concat('c', id), 'price', NULL);
--> OK, 4 affected
SELECT id, colour, hex(more) a FROM part;
--> [id int | colour text | a text]
--> 1 | c1 | 04020009000000080003006301626F78636F6C6F7572040100050000000200646570746800000000000004402D6331
--> 2 | c2 | 0403000A0000000100010087000400E30034353030636F6C6F7572FFFFFFFFFFFFFFFF0000300864042D6332
--> 3 | c3 | 040100060000000300636F6C6F75722D6333
--> 4 | NULL | NULL
--> 5 | c5 | 0405000F0000000000010015000300A6000600D700090003016E6174646179666F72636F6C6F75720E5DD00F90D003000A005DD00F8017002D6335
CREATE VIEW counted AS SELECT id, column_get(more, 4 AS unsigned) n FROM part;
--> OK
SELECT * FROM counted WHERE n > 0;
--> [id int | n int]
--> 2 | 18446744073709551615
SELECT hex(column_create(1, convert('é' USING latin1), 2, 0xff, 3, 5 AS char CHARACTER SET utf8mb3)) a,
  hex(left(column_create(1, repeat('x', 29)), 7)) b, hex(left(column_create(1, repeat('x', 30)), 7)) c,
  length(column_get(column_create(1, repeat('x', 80000)), 1 AS char(70000))) d, column_check('junk') e;
--> [a text | b text | c text | d int | e int]
--> 00030001000302001303002308E93FFF2135 | 0001000100032D | 01010001000300 | 70000 | 0
SELECT column_list('junk');
--> ERROR 1919 HY000: Encountered illegal format of dynamic column string
SELECT column_create('a', 1, 'a', 2);
--> ERROR 1921 22007: Illegal value used as argument of dynamic column function
SELECT column_create(70000, 1);
--> ERROR 1921 22007: Illegal value used as argument of dynamic column function
SELECT column_get(0x0001000100033600E9, 1 AS char) a;
--> [a text]
--> é
-- differs: Kunlog has no utf16
--< ERROR 1235 42000: The character set of a dynamic column (collation 54) is not supported. Read the column AS BINARY
SET sql_mode = 'ALLOW_INVALID_DATES';
--> OK
SELECT column_get(column_create(1, '2023-02-30'), 1 AS date) a;
--> [a date]
--> 2023-02-30
-- differs: Kunlog has no such date
--< ERROR 1235 42000: The invalid date '2023-02-30' is not supported, even with ALLOW_INVALID_DATES
SET NAMES latin1;
--> OK
SELECT hex(column_create(1, 'x', 2, repeat('y', 2))) a;
--> [a text]
--> 0002000100030200130878087979
SELECT column_json(column_create('a"b', 1)) a;
--> [a text]
--> {"a"b":1}
-- differs: MariaDB writes invalid JSON
--< [a text]
--< {"a\"b":1}
