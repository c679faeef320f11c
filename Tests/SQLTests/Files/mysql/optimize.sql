-- OPTIMIZE TABLE commits, and keeps rows, keys and counters.
CREATE TABLE note (id int AUTO_INCREMENT PRIMARY KEY, title varchar(20) UNIQUE, kind enum('a', 'b') DEFAULT 'b');
--> OK
INSERT INTO note (title) VALUES ('One'), ('Two'), ('Three');
--> OK, 3 affected, id 1
BEGIN;
--> OK
DELETE FROM note WHERE id = 3;
--> OK, 1 affected
OPTIMIZE TABLE note;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.note | optimize | note | Table does not support optimize, doing recreate + analyze instead
--> compat.note | optimize | status | OK
-- differs: no note that the table is made again
--< [Table text | Op text | Msg_type text | Msg_text text]
--< compat.note | optimize | status | OK
ROLLBACK;
--> OK
INSERT INTO note (title) VALUES ('Four');
--> OK, 1 affected, id 4
INSERT INTO note (title) VALUES ('ONE');
--> ERROR 1062 23000: Duplicate entry 'ONE' for key 'title'
SELECT * FROM note ORDER BY id;
--> [id int | title text | kind text]
--> 1 | One | b
--> 2 | Two | b
--> 4 | Four | b
