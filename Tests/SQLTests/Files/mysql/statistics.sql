-- ANALYZE TABLE counts the rows, and leaves no transaction open.
CREATE TABLE visit (id int PRIMARY KEY, page varchar(9));
--> OK
INSERT INTO visit VALUES (1, 'a'), (2, 'A'), (3, NULL);
--> OK, 3 affected
ANALYZE TABLE visit;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.visit | analyze | status | OK
SELECT table_rows FROM information_schema.tables WHERE table_schema = 'compat' AND table_name = 'visit';
--> [table_rows int]
--> 3
SELECT @@in_transaction, count(DISTINCT page) FROM visit;
--> [@@in_transaction int | count(DISTINCT page) int]
--> 0 | 1
