-- SET TRANSACTION also applies to a statement in autocommit mode.
CREATE TABLE t (id int PRIMARY KEY);
--> OK
SET TRANSACTION READ ONLY;
--> OK
SELECT * FROM t;
--> [id]
BEGIN;
--> OK
INSERT INTO t VALUES (1);
--> OK, 1 affected
-- A savepoint replaces an older one of its name.
SAVEPOINT a;
--> OK
INSERT INTO t VALUES (2);
--> OK, 1 affected
SAVEPOINT a;
--> OK
RELEASE SAVEPOINT a;
--> OK
ROLLBACK TO a;
--> ERROR 1305 42000: SAVEPOINT a does not exist
-- CHECK TABLE and the like commit.
CHECK TABLE t;
--> [Table text | Op text | Msg_type text | Msg_text text]
--> compat.t | check | status | OK
ROLLBACK;
--> OK
SELECT * FROM t;
--> [id int]
--> 1
--> 2
SET TRANSACTION READ ONLY;
--> OK
INSERT INTO t VALUES (3);
--> ERROR 1792 25006: Cannot execute statement in a READ ONLY transaction
